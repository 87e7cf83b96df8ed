import type { Duration } from '../../src/core/duration.ts';
import type { TransportRequest } from '../../src/http/transport.ts';
import { appRole, openSession, type Session, VaultClient } from '../../src/index.ts';
import { type Lease, type LeaseEvent, LeaseSet, type LeaseSetOptions } from '../../src/secrets/index.ts';
import type { FakeVault } from '../../src/testing/index.ts';
import { PausingClock } from '../model/credentials/pausing-clock.ts';
import { createFakeVault } from './fakes.ts';

interface Options extends LeaseSetOptions {
  readonly ttl?: Duration;
  readonly maxTtl?: Duration;
  readonly tokenTtl?: Duration;
}

export interface LeasedUser {
  readonly fake: FakeVault;
  readonly clock: PausingClock;
  readonly server: { issued: number; latencyMs: number; isDown: boolean; denies: boolean };
  readonly users: Set<string>;
  readonly session: Session;
  readonly leases: LeaseSet;
  readonly user: Lease<{ username: string; password: string }>;
  readonly events: LeaseEvent[];
  rotate(): Promise<void>;
  timed<Value>(work: Promise<Value>): Promise<[Value | string, number]>;
}

/** A session and a leased database user on the fake, on virtual time. Users are called `user-1`, `user-2` and so on. */
export async function leasedUser({
  ttl = '1h',
  maxTtl = '24h',
  tokenTtl = '48h',
  ...options
}: Options = {}): Promise<LeasedUser> {
  const fake = createFakeVault({ seed: 1 });
  const clock = new PausingClock(fake);
  fake.clock.advance(1000 - (fake.clock.now() % 1000)); // The server rounds to seconds.
  // The fake revokes what has expired only when it is used.
  const users = new (class extends Set<string> {
    override has(name: string): boolean {
      return [...this].includes(name);
    }
    override [Symbol.iterator](): SetIterator<string> {
      fake.inspect.tokens();
      return this.values();
    }
  })();
  const server = { issued: 0, latencyMs: 0, isDown: false, denies: false };
  fake.stubEngine('database', {
    handle() {
      const username = `user-${++server.issued}`;
      users.add(username);
      return { data: { username, password: 'password' }, lease: { ttl, maxTtl, internal: { username } } };
    },
    revoke: ({ internal }) => void users.delete(String(internal['username'])),
  });
  const rule = (path: string): string => `path "${path}" { capabilities = ["read", "update"] }\n`;
  const role = { role_id: 'app', secret_id: 'app', token_ttl: tokenTtl, token_max_ttl: tokenTtl };
  fake.seed({
    policies: { app: rule('database/creds/app') + rule('sys/leases/revoke') },
    approle: { app: { ...role, token_policies: ['app'] } },
  });
  async function transport(request: TransportRequest) {
    if (server.isDown) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    if (server.latencyMs > 0) await clock.sleep(server.latencyMs);
    const path = server.denies ? request.path.replace('creds/app', 'creds/denied') : request.path;
    return await fake.transport({ ...request, path });
  }
  const vault = new VaultClient({ address: fake.url, transport, clock, random: () => 0.5 });
  const session = await openSession(vault, appRole({ roleId: 'app', secretId: 'app' }));
  const events: LeaseEvent[] = [];
  const leases = new LeaseSet(session, { ...options, onEvent: event => events.push(event) });
  const user = await leases.issue<{ username: string; password: string }>('database/creds/app');

  /** Replaces the token, and with it the user. */
  async function rotate(): Promise<void> {
    await session.login();
    await clock.advance(0);
  }

  /** Lets time pass until `work` has ended, and returns its value or error code, and how long it took. */
  async function timed<Value>(work: Promise<Value>): Promise<[Value | string, number]> {
    const fromMs = clock.monotonicMs();
    let outcome: [Value | string, number] | undefined;
    const end = (result: Value | string): void => {
      outcome = [result, clock.monotonicMs() - fromMs];
    };
    work.then(end, error => end(error.code ?? error.message));
    await clock.advance(0);
    while (outcome === undefined) {
      if (clock.monotonicMs() - fromMs > 120_000) throw new Error('still pending after two minutes');
      await clock.advance(100);
    }
    return outcome;
  }

  return { fake, clock, server, users, session, leases, user, events, rotate, timed };
}
