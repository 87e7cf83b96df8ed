import { expect, it } from 'vitest';
import { type SecretCacheOptions, secretCache } from '../../../src/secrets/index.ts';
import { knownMount } from '../../../src/secrets/kv/known-versions.ts';
import { failure } from '../../support/failure.ts';
import { openCluster } from '../seal/open-cluster.ts';
import { kvOnFake } from './kv-on-fake.ts';

async function cached(version: '1' | '2', options?: SecretCacheOptions) {
  const fake = await kvOnFake(version);
  return { ...fake, cache: secretCache(fake.vault, options) };
}

it.each(['objects', 'bytes'] as const)(
  'a cache with the option keep: "%s" reflects its own writes, patches and deletes in KV v2',
  async keep => {
    const kv = (await cached('2', { keep })).cache.kv('kv');
    await kv.get('app');
    await kv.write('app', { a: 2 });
    expect((await kv.get('app')).data).toEqual({ a: 2 });
    await kv.patch('app', { b: 3 });
    expect(await kv.get('app')).toMatchObject({ data: { a: 2, b: 3 }, from: 'server' });
    expect(await kv.get('app')).toMatchObject({ data: { a: 2, b: 3 }, from: 'cache' });
    await kv.delete('app');
    expect((await kv.read('app')).data).toBeNull();
    await expect(kv.get('app')).rejects.toThrow('deleted');
  },
);

it('a cache reflects its own writes and deletes in KV v1', async () => {
  const kv = (await cached('1')).cache.kv1('kv');
  await kv.get('app');
  await kv.write('app', { a: 2 });
  expect((await kv.get('app')).data).toEqual({ a: 2 });
  await kv.delete('app');
  expect((await failure(kv.get('app'))).code).toBe('NOT_FOUND');
});

it('a cache does not keep the older version that a standby returns after a write', async () => {
  const { cache, vault, overrides } = await cached('2');
  const data = await vault.kv('kv').read('app');
  await cache.kv('kv').write('app', { a: 2 });
  overrides.set('GET kv/data/app', [200, { data }]);
  expect((await cache.kv('kv').get('app')).data).toEqual({ a: 1 });
  overrides.clear();
  expect((await cache.kv('kv').get('app')).data).toEqual({ a: 2 });
});

it('a cache evicts a secret when its read is denied', async () => {
  const { cache, clock, overrides } = await cached('2', { ttlMs: 1000, maxAgeMs: 60_000 });
  await cache.kv('kv').get('app');
  await clock.advance(2000);
  overrides.set('GET kv/data/app', [403, { errors: ['permission denied'] }]);
  expect((await failure(cache.kv('kv').get('app'))).code).toBe('PERMISSION_DENIED');
  expect(cache.size).toBe(0);
});

it('a cache created with an aborted signal is already closed', async () => {
  const { cache } = await cached('2', { signal: AbortSignal.abort() });
  await expect(cache.kv('kv').get('app')).rejects.toThrow('this cache is closed');
});

it('a cache throws the same APPROVAL_PENDING error for a second read while control group approval is pending', async () => {
  const { cache, overrides } = await cached('2');
  const wrap_info = { token: 'wrapping', accessor: 'accessor', ttl: 600, creation_path: 'kv/data/app' };
  overrides.set('GET kv/data/app', [200, { wrap_info }]);
  const pending = await failure(cache.kv('kv').get('app'));
  expect(pending.code).toBe('APPROVAL_PENDING');
  expect(await failure(cache.kv('kv').get('app'))).toBe(pending);
});

it('a cache stores a secret even if another secret is written during its read', async () => {
  let arrive = (): void => {};
  const arrived = new Promise<void>(resolve => {
    arrive = resolve;
  });
  const { vault } = openCluster(send => async request => {
    if (request.method === 'GET' && request.path === '/v1/kv/data/app') await arrived;
    return await send(request);
  });
  await vault.sys.mounts.enable('kv', { type: 'kv', options: { version: '2' } });
  await vault.kv('kv').write('app', { a: 1 });
  const kv = secretCache(vault).kv('kv');
  const reading = kv.get('app');
  await kv.write('other', { b: 2 });
  arrive();
  await reading;
  expect((await kv.get('app')).from).toBe('cache');
});

it.each([
  ['a secret', { data: { data: { a: 1 }, metadata: { version: 1 } } }],
  [
    'a pending approval',
    { wrap_info: { token: 't', accessor: 'a', ttl: 600, creation_path: 'kv/data/app' } },
  ],
])("a cache does not keep %s that arrives after the session's identity has changed", async (_, body) => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET kv/data/app', [200, body]);
  const session = { vault, identity: 'alice', signal: new AbortController().signal, onEvent: () => () => {} };
  const cache = secretCache(session);
  const reading = cache.kv('kv').get('app');
  session.identity = 'bob';
  await Promise.allSettled([reading]);
  expect(cache.size).toBe(0);
});

it('knownMount evicts old entries, so that its cache of KV versions per mount stays bounded', async () => {
  const { vault } = await kvOnFake('2');
  expect(knownMount(vault, 'kv')).toBe(knownMount(vault, 'kv'));
  const first = knownMount(vault, 'kv');
  for (let n = 0; n < 10_000; n++) knownMount(vault, `tenant-${n}`);
  expect(knownMount(vault, 'kv')).not.toBe(first);
});
