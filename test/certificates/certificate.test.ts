import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { type CertificateEvent, certificate, pki } from '../../src/engines/pki/index.ts';
import { onFake } from './on-fake.ts';

const minute = 60_000;

it('is replaced after two thirds of its life, shows no key, and ends with its session', async () => {
  const { open, clock, session } = await onFake();
  const events: CertificateEvent[] = [];
  const tls = await open({ onEvent: event => events.push(event) });
  await clock.advance(125 * minute);
  expect(inspect([tls, tls.current, events], { depth: 9 })).not.toContain('PRIVATE');
  await session.close();
  const startMs = Number(events[0]?.at);
  expect(events.map(({ type, at }) => `${type} ${Math.round((Number(at) - startMs) / minute)}`)).toEqual([
    'issued 0',
    'issued 40',
    'issued 80',
    'issued 120',
    'closed 125',
  ]);
  expect(clock.timers).toBe(0);
  await expect(tls.renew()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
});

it('stays in use while the server is sealed, and is replaced within a second once it has expired', async () => {
  const { open, clock, fake } = await onFake();
  const tls = await open();
  const first = tls.current;
  const types: string[] = [];
  tls.onEvent(({ type }) => types.push(type));
  fake.faults.on({ path: 'pki/*' }).respond(503, { errors: ['Vault is sealed'] });
  await clock.advance(59 * minute);
  expect(tls.health()).toMatchObject({ ready: true, state: 'degraded' });
  expect(types.length).toBeLessThan(100);
  await clock.advance(minute);
  expect(tls.health()).toMatchObject({ ready: false, state: 'expired' });
  expect(tls.current).toBe(first);
  fake.faults.clear();
  await clock.advance(1000);
  expect(tls.health()).toMatchObject({ ready: true, state: 'fresh' });
  expect([...new Set(types)]).toEqual(['issue-failed', 'expired', 'issued']);
});

it('waits for the first certificate until openWithinMs or the signal', async () => {
  const { open, clock, fake } = await onFake();
  fake.faults.on({ path: 'pki/*' }).respond(503, { errors: ['Vault is sealed'] });
  const stop = new AbortController();
  const all = Promise.allSettled([
    open({ openWithinMs: 2000 }),
    open({ signal: stop.signal }),
    open({ signal: AbortSignal.abort() }),
    open(),
  ]);
  await clock.advance(5000);
  stop.abort();
  fake.faults.clear();
  await clock.advance(1000);
  expect((await all).map(each => (each.status === 'rejected' ? each.reason.code : 'issued'))).toEqual([
    'SEALED',
    'ABORTED',
    'ABORTED',
    'issued',
  ]);
});

it('goes on when a deleted role is written again', async () => {
  const { open, clock, root } = await onFake();
  const tls = await open();
  const role = await pki(root).readRole('web');
  await pki(root).deleteRole('web');
  await expect(tls.renew()).rejects.toThrow('unknown role');
  await clock.advance(45 * minute);
  await pki(root).writeRole('web', role);
  await clock.advance(30_000);
  expect(tls.health().state).toBe('fresh');
});

it('gives up an attempt that gets no answer, and tries again', async () => {
  const { open, clock, fake } = await onFake();
  const events: CertificateEvent[] = [];
  await open({ onEvent: event => events.push(event) });
  fake.faults.on({ path: 'pki/*' }).hang().times(1);
  await clock.advance(42 * minute);
  expect(events).toMatchObject([{ type: 'issued' }, { code: 'TIMEOUT' }, { type: 'issued' }]);
});

it('is replaced within a minute after the machine slept', async () => {
  const { open, clock } = await onFake();
  const tls = await open();
  clock.sleepMachine(120 * minute);
  expect(tls.health().ready).toBe(false);
  await clock.advance(minute);
  expect(tls.health().ready).toBe(true);
});

it('names the clocks when a new certificate has already expired', async () => {
  const { open, clock } = await onFake();
  clock.sleepMachine(120 * minute);
  await expect(open()).rejects.toThrow('compare the clocks');
});

it('makes one certificate for calls of renew at the same time', async () => {
  const tls = await (await onFake()).open();
  expect(new Set([tls.current, ...(await Promise.all([tls.renew(), tls.renew()]))]).size).toBe(2);
});

it.each([
  ['role', { role: undefined }],
  ['request', { request: undefined }],
  ['ttl', { request: { ttl: '500ms' } }],
  ['alt_names', { request: { alt_names: ['a.example.com,b.example.com'] } }],
  ['request.format', { request: { format: 'pem_bundle' } }],
  ['openWithinMs', { openWithinMs: -1 }],
])('refuses a bad %s', async (where, options) => {
  await expect((await onFake()).open(options as never)).rejects.toMatchObject({
    code: 'INVALID_INPUT',
    where,
  });
});

it('refuses a client in place of a session, and a closed session', async () => {
  const { root, session, open } = await onFake();
  await expect(certificate(root as never, { role: 'web', request: {} })).rejects.toThrow('openSession');
  await session.close();
  await expect(open()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
});

it('the fake fails loudly for routes and settings that it lacks', async () => {
  const { root, open } = await onFake();
  await root.sys.mounts.enable('ssh', { type: 'ssh' });
  await pki(root).writeRole('web', { allowed_domains_template: true });
  for (const call of [
    open,
    () => root.write('pki/tidy'),
    () => root.patch('pki/roles/web', {}),
    () => root.withToken(undefined).read('pki/issuer/default/pem'),
    () => root.write('ssh/creds/otp'),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
  }
});
