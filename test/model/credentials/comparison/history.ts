import { Chance } from '../../fake/chance.ts';

const logins = ['reusable', 'single-use', 'ldap', 'supplied', 'per-job'] as const;
const handles = ['none', 'lease', 'static', 'rotate-on-read', 'certificate', 'watch', 'cache'] as const;
const gateways = ['shared', 'shared, with request IDs', 'per-job', 'per-job, with request IDs'] as const;
const ttls = [60, 300, 900, 3600, 3600, 4 * 3600, 86_400];

const incidentWeights = {
  'Vault outage': 3,
  'directory outage': 12,
  'password change': 2,
  'shorter TTLs': 1,
  'longer TTLs': 1,
  'manual rotation': 2,
  'token revocation': 1,
  suspend: 2,
  freeze: 1,
  'clock step forward': 2,
  'clock step back': 1,
};
const withoutDirectory = { ...incidentWeights, 'directory outage': 0, 'password change': 0 };

export interface Incident {
  readonly type: keyof typeof incidentWeights | 'gateway outage';
  /** The running time of the process since the previous incident began. */
  readonly afterMs: number;
  /** The length of an outage or a pause, or the size of a clock step. */
  readonly lengthMs: number;
}

/** A service, and what happens to it. TTLs are in seconds, and a limit of 0 means none, as on the server. */
export interface History {
  readonly seed: number;
  readonly flavor: 'vault-2.0' | 'openbao-2.7';
  readonly login: (typeof logins)[number];
  readonly tokenTtl: number;
  readonly tokenMaxTtl: number;
  readonly tokenUses: number;
  readonly handle: (typeof handles)[number];
  readonly handleTtl: number;
  readonly handleMaxTtl: number;
  /** Whether the service tells the handle of a rejected credential. That would hide a wrong schedule. */
  readonly reportsRejections: boolean;
  /** Whether a gateway drops the server's warnings, including the one about the maximum TTL. */
  readonly dropsWarnings: boolean;
  /** The credential that a `headers` function sends to a gateway. In its outage, the gateway rejects all with 401. */
  readonly gateway?: (typeof gateways)[number];
  /** Decides the client's random numbers, so that a build that draws one more still gets the same. */
  readonly jitter: number;
  readonly incidents: readonly Incident[];
}

/** Any 35 consecutive seeds combine each login with each handle. */
export function historyOf(seed: number): History {
  const chance = new Chance(seed);
  const login = logins[seed % logins.length]!;
  // A cache rejects a client whose token changes with each job.
  const turn = handles[seed % handles.length]!;
  const handle = login === 'per-job' && turn === 'cache' ? 'none' : turn;
  // These two retry every few seconds once their token has ended, which is too slow to play for days.
  const tokenTtl = chance.pick(login === 'per-job' || handle === 'certificate' ? ttls.slice(0, 4) : ttls);
  const handleTtl = chance.pick(ttls.filter(ttl => ttl >= tokenTtl / 6 && ttl <= tokenTtl * 24));
  const share = (from: number, to: number) =>
    Math.round(tokenTtl * (from + chance.next() * (to - from))) * 1000;
  return {
    seed,
    // OpenBao 2.7 needs a plugin for LDAP.
    flavor: chance.odds(0.5) || login === 'ldap' ? 'vault-2.0' : 'openbao-2.7',
    login,
    tokenTtl,
    tokenMaxTtl: tokenTtl * chance.pick([0, 0, 1, 3]),
    tokenUses: chance.pick([0, 0, 0, 0, 50]),
    handle,
    handleTtl,
    handleMaxTtl: handleTtl * chance.pick([0, 1, 3]),
    reportsRejections: chance.odds(0.5),
    dropsWarnings: chance.odds(0.25),
    jitter: chance.below(100) / 100,
    incidents: Array.from({ length: chance.pick(tokenTtl === 86_400 ? [1] : [0, 1, 1, 1, 2, 2, 3]) }, () => {
      const type = chance.weighted(login === 'ldap' ? incidentWeights : withoutDirectory);
      // Half of the incidents begin just before a renewal is due.
      const afterMs = chance.odds(0.5) ? share(0.55, 0.6) : share(0, 1.5);
      const lengthMs = chance.pick([share(0.01, 0.1), share(0.2, 0.3), share(0.2, 0.3), share(0.5, 2.5)]);
      // Retries during an outage of Vault take most of the CPU time, so its length is limited.
      return { type, afterMs, lengthMs: type === 'Vault outage' ? Math.min(lengthMs, 1_800_000) : lengthMs };
    }),
  };
}

/** Returns the history of a seed behind a gateway, which has an outage before the other incidents. */
export function gatewayHistoryOf(seed: number): History {
  const history = historyOf(seed);
  const chance = new Chance(seed + 1_000_000);
  const share = () => Math.round(history.tokenTtl * chance.next() * 1.5) * 1000;
  return {
    ...history,
    // A session works outside of jobs, so it needs a shared credential.
    gateway: chance.pick(history.login === 'per-job' ? gateways : gateways.slice(0, 2)),
    incidents: [
      { type: 'gateway outage', afterMs: share(), lengthMs: Math.min(share(), 1_800_000) },
      ...history.incidents.slice(0, 1),
    ],
  };
}

/**
 * Returns the history with other jitter. After an incident, two builds may renew at different times, so that the next
 * one hits only one of them. Later incidents therefore move too.
 */
export function variantsOf(history: History, count: number): History[] {
  const chance = new Chance(-history.seed);
  return Array.from({ length: count }, (_, variant) => ({
    ...history,
    jitter: (variant + 0.5) / count,
    incidents: history.incidents.map((incident, index) =>
      index === 0 ? incident : { ...incident, afterMs: Math.round(incident.afterMs * (0.5 + chance.next())) },
    ),
  }));
}
