import assert from 'node:assert';
import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import { watchSecret } from '../../../src/secrets/index.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { createFakeCluster, createFakeVault } from '../../support/fakes.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

it('watchSecret keeps polling after an outage and after its listener throws, and closes with its session', async () => {
  const clock = new VirtualClock();
  const { fake, root, vault } = hookedFake(undefined, { clock, retry: { attempts: 1 } });
  const session = await openSession(vault, tokenMethod(fake.keys.root));
  const errors: unknown[] = [];
  await watchSecret(
    session,
    { mount: 'secret', path: 'a', onChange: secret => Promise.reject(secret?.data) },
    {
      onError: error => errors.push(error),
    },
  );
  for (const n of [1, 2]) await root.kv('secret').write('a', { n });
  fake.faults
    .on({ path: 'secret/*' })
    .respond(503, { errors: ['Vault is sealed'] })
    .times(2);
  await clock.advance(100_000);
  expect(errors).toMatchObject([{ code: 'SEALED' }, { code: 'SEALED' }, { n: 1 }, { n: 2 }]);
  await session.close();
  await clock.settle();
  expect(clock.timers).toBe(0);
});

it('watchSecret reports a deletion by delete_version_after, and no change after close()', async () => {
  const { fake, root } = hookedFake();
  const kv = root.kv('secret');
  await kv.writeMetadata('a', { delete_version_after: '1h' });
  await kv.write('a', { n: 1 });
  const seen: unknown[] = [];
  const watch = await watchSecret(root, {
    mount: 'secret',
    path: 'a',
    onChange: secret => {
      if (seen.push(secret?.data) === 2) watch.close();
    },
  });
  await watch.check();
  fake.clock.advance(3_700_000);
  await watch.check();
  for (const n of [2, 3]) await kv.write('a', { n });
  await watch.check();
  expect(seen).toEqual([undefined, { n: 2 }]);
});

it('watchSecret reports a failed check in its events and health(), and is closed by `await using`', async () => {
  const { fake, root, vault } = hookedFake(undefined, { retry: { attempts: 1 } });
  const types: string[] = [];
  {
    await using watch = await watchSecret(
      vault,
      { mount: 'secret', path: 'a', onChange: () => types.push('onChange') },
      { onEvent: ({ type }) => types.push(type) },
    );
    await root.kv('secret').write('a', { n: 1 });
    fake.faults
      .on({ path: 'secret/*' })
      .respond(500, { errors: ['broken'] })
      .times(1);
    await expect(watch.check()).rejects.toThrow('broken');
    expect(watch.health().state).toBe('degraded');
    await watch.check();
    expect(watch.health().state).toBe('fresh');
  }
  expect(types).toEqual(['check-failed', 'changed', 'onChange', 'closed']);
});

it('watchSecret on session.vault without onError warns once of an outage, and closes with the session', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const clock = new VirtualClock();
  const { fake, vault } = hookedFake(undefined, { clock, retry: { attempts: 1 } });
  const session = await openSession(vault, tokenMethod(fake.keys.root));
  const watch = await watchSecret(session.vault, { mount: 'secret', path: 'a', onChange() {} });
  fake.faults.on({ path: 'secret/*' }).respond(500, { errors: ['broken'] });
  await clock.advance(100_000);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('broken')]]);
  await session.close();
  expect([watch.health().state, clock.timers]).toEqual(['closed', 0]);
});

it.each([{ intervalMs: Number.NaN }, { intervalMs: '5s' }, { timeoutMs: Number.NaN }, { wrapTtl: 60 }])(
  'watchSecret rejects the option %o in its second or third argument, and sends nothing',
  async options => {
    const { fake, root } = hookedFake();
    const secret = { mount: 'secret', path: 'a', onChange() {} };
    const error = { code: 'INVALID_INPUT', where: Object.keys(options)[0] };
    await expect(watchSecret(root, secret, options as never)).rejects.toMatchObject(error);
    await expect(watchSecret(root, { ...secret, ...(options as object) })).rejects.toMatchObject(error);
    expect(fake.requests.match({})).toEqual([]);
  },
);

it('watchSecret ignores an older version from a lagging OpenBao 2.6 standby, unless polls keep returning it', async () => {
  const clock = new VirtualClock();
  const cluster = createFakeCluster({ flavor: 'openbao-2.6' });
  const { rootToken: token } = cluster.initAndUnseal();
  cluster.elect('node1');
  cluster.seed({ mounts: { secret: { type: 'kv', options: { version: '2' } } } });
  cluster.clock.advance('5s');
  const [leader, standby] = [cluster.node('node1'), cluster.node('node2')];
  let origin = leader.url;
  const vault = new VaultClient({
    address: 'http://127.0.0.1:8100',
    token,
    clock,
    transport: request => cluster.transport({ ...request, origin }),
  });
  await vault.kv('secret').write('a', { n: 1 });
  cluster.clock.advance('5s');
  cluster.lag('node2', Number.POSITIVE_INFINITY);
  await vault.kv('secret').write('a', { n: 2 });
  const seen: unknown[] = [];
  await using _watch = await watchSecret(vault, {
    mount: 'secret',
    path: 'a',
    onChange: secret => seen.push(secret?.data),
  });
  for (const node of [standby, leader, standby]) {
    origin = node.url;
    await clock.advance(55_000);
  }
  expect(seen).toEqual([]);
  await clock.advance(30_000);
  expect(seen).toEqual([{ n: 1 }]);
});

it.each<[string, () => never | Response]>([
  ['responds with 400', () => Response.json({ errors: ['not mocked'] }, { status: 400 })],
  ['responds with 500', () => Response.json({ errors: ['not mocked'] }, { status: 500 })],
  ['fails an assertion', () => assert.fail('not mocked')],
  ['throws a TypeError', () => Object(undefined).handler()],
])('watchSecret reports a deletion even if its mocked check for standby nodes %s', async (_, unmocked) => {
  const fake = createFakeVault({ rootToken: 'root' });
  const transport = fetchTransport(async (url, init) =>
    /sys\/(leader|health)/.test(String(url)) ? unmocked() : await fake.fetch(url, init),
  );
  const vault = new VaultClient({ address: fake.url, token: 'root', transport });
  await vault.kv('secret').write('a', { n: 1 });
  const onChange = vi.fn();
  await using watch = await watchSecret(vault, { mount: 'secret', path: 'a', onChange });
  await vault.kv('secret').delete('a');
  await watch.check();
  expect(onChange.mock.calls).toEqual([[undefined]]);
});

/** A mount of any type, which counts its reads. `lookupStatus` decides the status of each mount lookup. */
function mountOfType(type: string, lookupStatus: (lookup: number) => number = () => 200) {
  const counts = { lookups: 0, reads: 0 };
  const response = { lease_id: '', data: { n: 1 } as object };
  const transport = fetchTransport(async url => {
    if (String(url).includes('/sys/internal/ui/mounts/')) {
      const status = lookupStatus(++counts.lookups);
      const errors = ['Vault is sealed'];
      return Response.json(status === 200 ? { data: { type } } : { errors }, { status });
    }
    if (String(url).includes('/team/data/')) return Response.json({ errors: [] }, { status: 404 });
    if (String(url).includes('/team/')) counts.reads++;
    return Response.json(response);
  });
  const vault = new VaultClient({ address: 'https://vault.test', token: 'token', transport });
  return { counts, response, vault };
}

it.each([
  ['aws', 'creds/app'],
  ['aws', 'sts/app'],
  ['database', '/creds/app'],
  ['rabbitmq', 'creds/app'],
  ['ldap', 'creds/app'],
  ['gcp', 'static-account/app/key'],
  ['gcp', 'roleset/app/key'],
  ['gcp', 'key/app'],
])('watchSecret rejects a mount of type %s before it reads %s', async (type, path) => {
  const { vault, counts } = mountOfType(type);
  await expect(watchSecret(vault, { mount: 'team', path, onChange() {} })).rejects.toThrow('LeaseSet');
  expect(counts.reads).toBe(0);
});

it.each([
  ['generic', 'creds/app'],
  ['ns_cubbyhole', 'token'],
  ['vault-plugin-secrets-kv', 'creds/app'],
  ['aws', 'static-creds/app'],
  ['pki', 'cert/ca'],
  ['pki', 'key/default'],
  ['transit', 'keys/app'],
  ['database', 'static-creds/creds'],
  ['ldap', 'static-cred/creds/app'],
  ['ad', 'creds/app'],
  ['terraform', 'creds/team'],
  ['totp', 'code/app'],
  ['identity', 'oidc/token/app'],
  ['gcp', 'token/key'],
  ['gcp', 'roleset/key/token'],
  ['gcp', 'static-account/app/token'],
  ['gcp', 'impersonated-account/app/token'],
])('watchSecret follows what a mount of type %s returns without a lease at %s', async (type, path) => {
  const { vault, counts } = mountOfType(type);
  await using watch = await watchSecret(vault, { mount: 'team', path, onChange() {} });
  await watch.check();
  expect([watch.current?.data, counts]).toEqual([{ n: 1 }, { lookups: 1, reads: 2 }]);
});

it.each([
  ['terraform', 'creds/user'],
  ['some-plugin', 'token/app'],
])('watchSecret stops reading a mount of type %s once %s has returned a lease', async (type, path) => {
  const { vault, counts, response } = mountOfType(type);
  await using watch = await watchSecret(vault, { mount: 'team', path, onChange() {} });
  response.lease_id = `team/${path}/1`;
  for (const _ of [1, 2]) await expect(watch.check()).rejects.toThrow('LeaseSet');
  expect(counts.reads).toBe(2);
  await expect(watchSecret(vault, { mount: 'team', path, onChange() {} })).rejects.toThrow('LeaseSet');
});

it.each([
  ['database', 'static-creds/app', ['new']],
  ['ldap', 'static-cred/app', ['new']],
  ['kv', 'static-creds/app', ['old', 'new', 'new']],
  ['pki', 'roles/app', ['old', 'new', 'new']],
])('watchSecret ignores ttl only as the countdown of a static role: %s, %s', async (type, path, changes) => {
  const { vault, response } = mountOfType(type);
  response.data = { password: 'old', ttl: 60 };
  const seen: unknown[] = [];
  await using watch = await watchSecret(vault, {
    mount: 'team',
    path,
    onChange: secret => seen.push(secret?.data.password),
  });
  for (const [ttl, password] of ['old', 'new', 'new'].entries()) {
    response.data = { password, ttl };
    await watch.check();
    expect(watch.current?.data).toEqual({ password, ttl });
  }
  expect(seen).toEqual(changes);
});

it('watchSecret rejects a dynamic role whose path begins in the mount', async () => {
  const { vault } = mountOfType('database');
  await expect(watchSecret(vault, { mount: 'team/creds', path: 'app', onChange() {} })).rejects.toThrow(
    'LeaseSet',
  );
});

it.each([1, 2, 3])('watchSecret rejects a dynamic role after %i failed mount lookups', async failures => {
  const { vault, counts } = mountOfType('database', lookup => (lookup > failures ? 200 : 503));
  await expect(watchSecret(vault, { mount: 'team', path: 'creds/app', onChange() {} })).rejects.toThrow(
    'LeaseSet',
  );
  expect(counts.reads).toBeLessThanOrEqual(1);
});

it('watchSecret follows a secret that is named like a dynamic role if the mount lookup is denied', async () => {
  const { fake, root, vault } = hookedFake();
  await root.kv('secret').write('creds/app', { n: 1 });
  fake.faults
    .on({ path: 'sys/internal/ui/mounts/*' })
    .respond(403, { errors: ['permission denied'] })
    .times(100);
  await using watch = await watchSecret(vault, { mount: 'secret', path: 'creds/app', onChange() {} });
  expect(watch.current?.data).toEqual({ n: 1 });
});

it.each([
  ['totp', 1],
  ['kv', 2],
])('watchSecret ignores the field generated only in a TOTP code: %s', async (type, count) => {
  const { vault, response } = mountOfType(type);
  const seen: unknown[] = [];
  await using watch = await watchSecret(vault, {
    mount: 'team',
    path: 'code/app',
    onChange: secret => seen.push(secret),
  });
  for (const generated of [1, 2]) {
    response.data = { code: '123456', generated };
    await watch.check();
  }
  expect(seen).toHaveLength(count);
});
