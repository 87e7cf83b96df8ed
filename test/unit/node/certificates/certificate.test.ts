import { inspect } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { type CertificateEvent, certificate, pki } from '../../../../src/engines/pki/index.ts';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { leasedUser } from '../../../support/leased-user.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { onFake } from './on-fake.ts';
import { mountPki } from './tools.ts';

// One test needs a leased certificate.
allowWarnings(/encouraged to disable generate_lease/);

const minute = 60_000;

it('certificate() renews at two thirds of the lifetime, hides the private key, and stops when the session closes', async () => {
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

it('certificate() keeps its certificate while Vault is sealed, and replaces an expired one within 1 s of the unseal', async () => {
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

it('certificate() waits for the first certificate until openWithinMs elapses or the signal aborts', async () => {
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

it('certificate renewal recovers when a deleted PKI role is recreated', async () => {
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

it('a certificate renewal that gets no response times out and is retried', async () => {
  const { open, clock, fake } = await onFake();
  const events: CertificateEvent[] = [];
  await open({ onEvent: event => events.push(event) });
  fake.faults.on({ path: 'pki/*' }).hang().times(1);
  await clock.advance(42 * minute);
  expect(events).toMatchObject([{ type: 'issued' }, { code: 'TIMEOUT' }, { type: 'issued' }]);
});

it('an expired certificate is replaced within a minute after a system suspend', async () => {
  const { open, clock } = await onFake();
  const tls = await open();
  clock.sleepMachine(120 * minute);
  expect(tls.health().ready).toBe(false);
  await clock.advance(minute);
  expect(tls.health().ready).toBe(true);
});

it('the error of certificate() suggests clock skew when a newly issued certificate has already expired', async () => {
  const { open, clock } = await onFake();
  clock.sleepMachine(120 * minute);
  await expect(open()).rejects.toThrow('compare the clocks');
});

it('concurrent renew() calls issue one certificate', async () => {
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
])('certificate() rejects an invalid %s', async (where, options) => {
  await expect((await onFake()).open(options as never)).rejects.toMatchObject({
    code: 'INVALID_INPUT',
    where,
  });
});

it('certificate(session.vault) closes with the session, and certificate() throws SESSION_CLOSED afterwards', async () => {
  const { session, open } = await onFake();
  const tls = await certificate(session.vault, { role: 'web', request: { common_name: 'localhost' } });
  await session.close();
  await expect(tls.ready()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
  await expect(open()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
});

it('the fake Vault throws UNSUPPORTED_BY_FAKE for PKI and SSH routes and settings that it lacks', async () => {
  const { root, open } = await onFake();
  await root.sys.mounts.enable('ssh', { type: 'ssh' });
  await pki(root).writeRole('web', { allowed_domains_template: true, ttl: 0 });
  for (const call of [
    open,
    () => root.write('pki/root/rotate/internal'),
    () => root.patch('pki/roles/web', {}),
    () => root.withToken(undefined).read('pki/issuer/default/crl/delta'),
    () => root.write('ssh/creds/otp'),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
  }
});

it('certificate.ready() returns a new certificate after a system suspend, or times out with the cause if Vault is sealed', async () => {
  const { open, clock, fake } = await onFake();
  const tls = await open();
  const first = await tls.ready();
  clock.sleepMachine(120 * minute);
  clock.onMove();
  expect(Number((await tls.ready()).expiresAt) - Number(first.expiresAt)).toBe(120 * minute);
  fake.faults.on({ path: 'pki/*' }).respond(503, { errors: ['Vault is sealed'] });
  clock.sleepMachine(120 * minute);
  await Promise.all([
    expect(tls.ready({ timeoutMs: 2000 })).rejects.toThrow(/2000 ms.*sealed/),
    clock.advance(2000),
  ]);
});

it('certificate() retries a failing onChange listener, and reports not ready once the last certificate that the listener accepted has expired', async () => {
  const { open, clock } = await onFake();
  const tls = await open();
  const onError = vi.fn();
  const listener = vi.fn().mockRejectedValue(new Error('busy'));
  tls.onChange(listener, { onError });
  await clock.advance(41 * minute);
  expect(onError).toHaveBeenCalledWith(new Error('busy'));
  expect(tls.health().state).toBe('degraded');
  await clock.advance(20 * minute);
  expect(tls.health().ready).toBe(false);
  listener.mockResolvedValue(undefined);
  await clock.advance(minute);
  expect([tls.health().state, listener.mock.lastCall]).toEqual(['fresh', [tls.current]]);
});

it('a leased certificate is reported as not ready after its token is revoked, until a new certificate is issued', async () => {
  const { open, clock, fake, root, session } = await onFake();
  await pki(root).writeRole('web', { key_type: 'ec', ttl: '1h', generate_lease: true });
  const tls = await open();
  const { accessor } = await session.vault.auth.token.lookupSelf();
  await root.write('auth/token/revoke-accessor', { accessor });
  fake.faults.on({ path: 'pki/*' }).respond(503, { errors: ['Vault is sealed'] });
  await session.vault.auth.token.lookupSelf();
  expect(tls.health().ready).toBe(false);
  fake.faults.clear();
  const [{ serialNumber }] = await Promise.all([tls.ready(), clock.advance(2000)]);
  expect((await pki(root).readCertificate(serialNumber)).revocation_time).toBe(0);
});

it('certificate renewal does not flood the server while the CA expires, and recovers once the role has a new issuer', async () => {
  const { open, clock, root } = await onFake();
  const issueFrom = async (name: string, ttl: string) => {
    await pki(root).generateRoot({ common_name: name, issuer_name: name, key_type: 'ec', ttl });
    await pki(root).writeRole('web', { issuer_ref: name, key_type: 'ec', ttl: '1h' });
  };
  await issueFrom('old', '90m');
  const events: CertificateEvent[] = [];
  const tls = await open({ onEvent: event => events.push(event) });
  expect(events[0]).toMatchObject({ expiringAuthority: { name: 'old' } });
  await clock.advance(89 * minute);
  expect(tls.health().state).toBe('fresh');
  await clock.advance(2 * minute);
  expect(tls.health().state).toBe('expired');
  expect(events.length).toBeLessThan(40);
  await issueFrom('new', '700h');
  await clock.advance(minute);
  expect([tls.health().state, tls.current.warnings]).toEqual(['fresh', []]);
});

it.each(['transport', 'fetch', 'port'])(
  'the fake Vault sets the Date header from its own clock when a client connects through its %s',
  async adapter => {
    await using fake = createFakeVault();
    fake.clock.freeze();
    fake.clock.advance('48h');
    const vault = new VaultClient({
      address: adapter === 'port' ? (await fake.listen()).url : fake.url,
      ...{ transport: { transport: fake.transport }, fetch: { fetch: fake.fetch } }[adapter],
    });
    const reply = await vault.send({ route: 'GET /sys/seal-status' });
    expect(reply.header('date')).toBe(new Date(fake.clock.now()).toUTCString());
  },
);

describe('certificate.ready() after the process was suspended', () => {
  async function thawedWith(leftMs: number, latencyMs: number) {
    const { fake, clock, server, session, timed } = await leasedUser();
    fake.seed({ policies: { app: 'path "*" { capabilities = ["create", "read", "update"] }' } });
    await mountPki(session.vault, 'pki');
    const tls = await certificate(session, { role: 'web', request: { common_name: 'localhost' } });
    const first = tls.current;
    server.latencyMs = latencyMs;
    clock.freeze(first.expiresAt.getTime() - clock.nowMs() - leftMs);
    return (timeoutMs?: number) =>
      timed(tls.ready({ timeoutMs }).then(got => (got === first ? 'old' : 'new')));
  }

  it.each([
    ['waits for the new certificate if the old one expires within a minute', 2000, 200, ['new', 200]],
    ['does not wait if the old one has more than a minute left', 62_000, 200, ['old', 0]],
    ['waits for a slow replacement if the old one expires in the meantime', 3000, 8000, ['new', 8000]],
  ])('%s', async (_, leftMs, latencyMs, expected) => {
    const ready = await thawedWith(leftMs, latencyMs);
    expect(await ready()).toEqual(expected);
  });

  it('returns the old, still valid certificate if the renewal outlasts timeoutMs or a 5 s limit shared by all calls', async () => {
    const ready = await thawedWith(30_000, 20_000);
    expect([await ready(300), await ready(), await ready()]).toEqual([
      ['old', 300],
      ['old', 4700],
      ['old', 0],
    ]);
  });
});
