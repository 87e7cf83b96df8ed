/** Plays every sequence of failed attempts against the fake, and keeps what the fake really applied. */
import { type Transport, type TransportRequest, TransportTimeout } from '../../../src/http/transport.ts';
import type { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

const refused = () => networkError('ECONNREFUSED', 'connect');
const vaultError = (status: number, error: string) => ({ status, body: { errors: [error] } });
const nodes = ['http://node1:8200', 'http://node2:8200', 'http://node3:8200'];

/** These prove that the request was not applied. */
const harmless: Record<string, Step> = {
  refused,
  429: vaultError(429, 'rate limit quota exceeded'),
  sealed: vaultError(503, 'Vault is sealed'),
  election: vaultError(500, 'local node not active but active cluster node not found'),
};

/** Each of these is played before the commit, and with `!` after it. A client cannot tell the two apart. */
const ambiguous: Record<string, Step> = {
  reset: () => networkError('ECONNRESET'),
  307: ({ path }) => ({ status: 307, headers: { location: nodes[2] + path } }),
  502: { status: 502 },
  504: { status: 504 },
  timeout: () => new TransportTimeout(1000),
};

const faults = [...Object.keys(harmless), ...Object.keys(ambiguous).flatMap(name => [name, `${name}!`])];

const ours = { colour: 'red' };

type Operation = 'read' | 'write' | 'write-cas' | 'patch' | 'patch-cas' | 'idempotent' | 'other' | 'once';

/** The secret at `path` has version 1 when one of these begins, unless a rival was earlier. */
const operations: Record<Operation, (vault: VaultClient, path: string) => Promise<unknown>> = {
  read: (vault, path) => vault.kv('secret').read(path),
  write: (vault, path) => vault.kv('secret').write(path, ours),
  'write-cas': (vault, path) => vault.kv('secret').write(path, ours, { cas: 1 }),
  patch: (vault, path) => vault.kv('secret').patch(path, ours),
  'patch-cas': (vault, path) => vault.kv('secret').patch(path, ours, { cas: 1 }),
  idempotent: (vault, path) => vault.kv('secret').writeMetadata(path, { max_versions: 5 }),
  other: (vault, path) => vault.write(`secret/data/${path}`, { data: ours }),
  once: (vault, path) => vault.write(`secret/data/${path}`, { data: ours }, { repeat: 'never' }),
};

export interface Scenario {
  readonly operation: Operation;
  /** `during`: changes another field after the first failure. `earlier`: wrote equal data shortly before the call. */
  readonly rival: 'none' | 'during' | 'earlier';
  readonly addresses: 1 | 3;
}

export const isKvWrite = ({ operation }: Scenario): boolean => /^(?:write|patch)/.test(operation);

export const scenarios: readonly Scenario[] = (Object.keys(operations) as Scenario['operation'][]).flatMap(
  operation =>
    (['none', 'during', 'earlier'] as const).flatMap(rival =>
      ([1, 3] as const).map(addresses => ({ operation, rival, addresses })),
    ),
);

export const nameOf = ({ operation, rival, addresses }: Scenario): string =>
  `${operation}, rival: ${rival}, addresses: ${addresses}`;

export interface Run {
  readonly faults: string;
  /** In order: each attempt as `node:fault`, each lookup as `?`, and each other request that the client adds as `+`. */
  readonly requests: readonly string[];
  /** `ok`, `ok v2`, or the error's code, with ` unsent` if it says so. */
  readonly result: string;
  /** The versions that this call created; 0 for an applied request that creates none. */
  readonly applied: readonly number[];
}

/** Returns a run for each sequence of up to `depth` faults that the client gets to see. */
export async function playAll(Client: typeof VaultClient, scenario: Scenario, depth: number): Promise<Run[]> {
  const fake = createFakeVault({ seed: 7 });
  fake.clock.freeze();
  const runs: Run[] = [];
  const pending: string[][] = [[]];
  for (const [index, sequence] of pending.entries()) {
    const { run, attempts } = await play(Client, fake, scenario, sequence, `app-${index}`);
    runs.push(run);
    if (sequence.length < depth && attempts > sequence.length)
      pending.push(...faults.map(fault => [...sequence, fault]));
  }
  return runs;
}

async function play(
  Client: typeof VaultClient,
  fake: ReturnType<typeof createFakeVault>,
  scenario: Scenario,
  sequence: readonly string[],
  path: string,
) {
  const token = fake.keys.root;
  const other = new Client({ address: fake.url, transport: fake.transport, token });
  const rivalWrites = (data: object) => other.patch(`secret/data/${path}`, { data });
  const requests: string[] = [];
  const applied: number[] = [];
  let attempts = 0;
  let isRedirected = false;

  const serve = (request: TransportRequest) => fake.transport({ ...request, origin: fake.url });
  const apply = async (request: TransportRequest) => {
    const response = await serve(request);
    const text = await response.text();
    if (response.status < 300) applied.push((text && JSON.parse(text).data.version) || 0);
    return scriptedTransport({ status: response.status, body: text })(request);
  };
  const attempt: Transport = async request => {
    if (isRedirected) {
      isRedirected = false;
      throw refused();
    }
    const fault = sequence[attempts++];
    // A standby that redirects a request with forwarding disabled has not forwarded it.
    const isLocal = 'X-Vault-No-Request-Forwarding' in request.headers && fault?.startsWith('307');
    requests.push(`${nodes.indexOf(request.origin) + 1}:${isLocal ? 'local-307' : (fault ?? 'served')}`);
    if (fault === undefined) return await apply(request);
    if (fault.endsWith('!') && !isLocal) await apply(request);
    if (attempts === 1 && scenario.rival === 'during') await rivalWrites({ size: 2 });
    isRedirected = fault.startsWith('307') && scenario.addresses === 3;
    return await scriptedTransport(harmless[fault] ?? ambiguous[fault.replace('!', '')]!)(request);
  };
  const transport: Transport = request => {
    const isOfSecret = request.path.includes(path);
    if (isOfSecret && (request.method !== 'GET' || scenario.operation === 'read')) return attempt(request);
    requests.push(isOfSecret ? '?' : '+');
    return serve(request);
  };

  await other.write(`secret/data/${path}`, { data: { colour: 'blue' } });
  fake.clock.advance('10s');
  if (scenario.rival === 'earlier') await rivalWrites(ours);
  fake.clock.advance('1234ms');
  // The earlier rival is the harder case if the client's clock is behind: its version then looks new.
  const behindMs = scenario.rival === 'earlier' ? 60_000 : 0;
  const clock = { ...movingClock(fake), nowMs: () => fake.clock.now() - behindMs };
  const [address = '', ...more] = nodes.slice(0, scenario.addresses);
  const vault = new Client({ address, nodes: more, transport, token, clock, random: () => 0.5 });
  await vault.sys.mounts.list(); // A client retries for longer at an address that has responded before.
  requests.length = 0;
  const result = await operations[scenario.operation](vault, path).then(
    value => (isKvWrite(scenario) ? `ok v${Object(value).version}` : 'ok'),
    error => error.code + (error.unsent === true ? ' unsent' : ''),
  );
  return { run: { faults: sequence.join(), requests, result, applied }, attempts };
}

const isAmbiguous = (request: string): boolean => request.replace(/^\d:|!$/g, '') in ambiguous;

/** Returns the invariants that the result of a run violates. */
export function violations(scenario: Scenario, { requests, result, applied }: Run): string[] {
  const firstLookup = requests.indexOf('?');
  const attempts = requests.filter(request => request.includes(':'));
  const broken = {
    'success, but not applied': result.startsWith('ok') && applied.length === 0,
    'more than one version': isKvWrite(scenario) && applied.length > 1,
    "another call's version": result.startsWith('ok v') && result !== `ok v${applied[0]}`,
    'a conflict with its own write': result === 'CHECK_AND_SET_FAILED' && applied.length > 0,
    'unsent without proof': result.endsWith('unsent') && requests.some(isAmbiguous),
    'a lookup without a reason': firstLookup >= 0 && !requests.slice(0, firstLookup).some(isAmbiguous),
    'a once-only request was retried': scenario.operation === 'once' && attempts.length > 1,
  };
  return Object.entries(broken).flatMap(([name, isBroken]) => (isBroken ? [name] : []));
}
