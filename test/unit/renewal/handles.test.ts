import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { certificate } from '../../../src/engines/pki/index.ts';
import { appRole, openSession, tokenMethod } from '../../../src/index.ts';
import { LeaseSet, loadConfig, secretCache } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { onFake } from '../node/certificates/on-fake.ts';
import { slowFake } from '../secrets/slow-fake.ts';

const hourMs = 3_600_000;
const config = { from: 'secret/a', schema: z.object({ n: z.number() }) };
const web = { role: 'web', request: { common_name: 'localhost' } };

/** A lease and a certificate of one hour each. */
async function running() {
  const all = await onFake();
  const { fake, root } = all;
  let users = 0;
  fake.stubEngine('database', { handle: () => ({ data: { user: ++users }, lease: { ttl: '1h' } }) });
  const events: unknown[] = [];
  const leases = new LeaseSet(root, { onEvent: event => events.push(event) });
  return {
    ...all,
    events,
    lease: await leases.issue('database/creds/app'),
    tls: await certificate(root, web),
  };
}

describe('on a sealed server', () => {
  const sealed = expect.stringContaining('sealed');

  it("every wait names the last failure at its caller's deadline", async () => {
    const { fake, clock, root, lease, tls, events } = await running();
    fake.faults.on({ path: '*' }).respond(503, { errors: ['Vault is sealed'] });
    clock.sleepMachine(2 * hourMs);
    await clock.advance(120_000);
    const method = appRole({ roleId: 'app', secretId: 'app-secret' });
    await using session = await openSession(root, method, { openWithinMs: 0 });
    const deadline = new AbortController();
    const { signal } = deadline;
    const waits = Object.entries<Promise<unknown>>({
      openSession: openSession(root, method, { signal }),
      currentToken: session.currentToken({ signal }),
      certificate: certificate(root, { ...web, signal }),
      'certificate with a session': certificate(session, { ...web, signal }),
      'certificate.ready': tls.ready({ signal }),
      'lease.ready': lease.ready({ signal }),
      secretCache: secretCache(session).kv('secret').get('a', { signal }),
      loadConfig: loadConfig(session, { ...config, signal, fallback: () => Promise.reject(), onError() {} }),
    }).map(async ([name, wait]) => [name, await failure(wait)] as const);
    const impatient = failure(tls.ready({ timeoutMs: 1 }));
    await clock.advance(1000);
    deadline.abort(new DOMException('', 'TimeoutError'));
    for (const [name, { code, message, cause }] of await Promise.all(waits))
      expect
        .soft({ code, message, cause }, name)
        .toEqual({ code: 'ABORTED', message: sealed, cause: signal.reason });
    expect(await impatient).toMatchObject({ code: 'TIMEOUT', cause: { code: 'SEALED' } });
    expect(events.at(-1)).toMatchObject({ type: 'issue-failed', message: sealed });
  });
});

it('a fallback names the failure that the client is still retrying', async () => {
  const { fake, clock, vault } = slowFake(0, { forMs: 60_000 });
  await vault.kv('secret').get('a');
  fake.faults.on({ path: '*' }).respond(503, { errors: ['no active Vault instance found'] });
  const events: unknown[] = [];
  const [fallback, onEvent] = [{ n: 0 }, (event: unknown) => void events.push(event)];
  const reads = [
    secretCache(vault, { onEvent }).kv('secret').get('a', { fallback }),
    loadConfig(vault, { ...config, fallback, onEvent }),
  ];
  await clock.advance(5500);
  await Promise.all(reads);
  expect(events).toMatchObject(
    Array(2).fill({ code: 'TIMEOUT', message: expect.stringContaining('no active Vault') }),
  );
});

it.each([
  ['ahead', 1000 * hourMs],
  ['back', -1000 * hourMs],
])(
  'a session, a lease and a certificate work after the wall clock was set %s and corrected',
  async (_, byMs) => {
    const { fake, clock, session, lease, tls } = await running();
    const startMs = fake.clock.now();
    clock.onMove = () => fake.clock.advance(Math.max(0, startMs + clock.monotonicMs() - fake.clock.now()));
    for (const jumpMs of [byMs, -byMs]) {
      clock.sleepMachine(jumpMs);
      await clock.advance(jumpMs > 0 ? 120_000 : 2 * hourMs);
      await session.vault.auth.token.lookupSelf();
      expect([session.health().state, lease.usable]).toEqual(['fresh', true]);
    }
    expect(tls.health().state).toBe('fresh');
    expect(tls.current.expiresAt.getTime()).toBeGreaterThan(fake.clock.now());
  },
);

it.each([
  ['expires if it replaces one that did', [1, 0], false, false],
  ['otherwise has no limit', [0], false, true],
  ['has no limit even if it is renewable', [0], true, true],
])('a lease with a lease_duration of 0 %s', async (_, durations, renewable, usable) => {
  const { fake, clock, vault } = slowFake(0);
  fake.faults.on({ path: '*' }).respond(403, { errors: ['permission denied'] });
  const left = [...durations];
  const lease = await new LeaseSet(vault).issue({
    name: 'user',
    async issue() {
      if (left.length === 0) throw new Error('the token has expired');
      return { lease_id: `user/${left.length}`, lease_duration: left.shift(), renewable, data: {} } as never;
    },
  });
  await clock.advance(5000);
  expect(lease.usable).toBe(usable);
});

it('a first lease with a lease_duration of 0 expires with its batch token', async () => {
  const { clock, root } = await onFake();
  const { client_token } = await root.auth.token.create({ type: 'batch', ttl: '10s', policies: ['app'] });
  await using session = await openSession(root, tokenMethod(client_token));
  await clock.advance(9600);
  const responses = [{ lease_id: 'user/1', lease_duration: 0, renewable: true, data: {} } as never];
  const issue = async () => responses.pop() ?? Promise.reject(new Error('the token has expired'));
  const lease = await new LeaseSet(session).issue({ name: 'user', issue });
  expect(lease.usable).toBe(true);
  await clock.advance(1000);
  expect(lease.usable).toBe(false);
});
