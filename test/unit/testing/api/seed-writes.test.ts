import { inspect } from 'node:util';
import { describe, expect, expectTypeOf, it } from 'vitest';
import type { FakeVault, SeedFixture, SeedState } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';
import fixture from './fixture.json' with { type: 'json' };

const start = (): FakeVault => createFakeVault({ rootToken: 'root' });

describe('fake.seed() with writes', () => {
  it.each(['openbao-2.7', 'vault-2.0'] as const)(
    'applies an imported JSON file on %s, without logs or faults',
    async flavor => {
      const fake = createFakeVault({ flavor, rootToken: 'root' });
      fake.faults.on({}).respond(500);
      const seeding = fake.seed(fixture);
      expectTypeOf(seeding).toEqualTypeOf<Promise<void>>();
      await seeding;
      fake.faults.clear();
      expect(fake.requests.all()).toEqual([]);
      expect(fake.inspect.tokens()).toHaveLength(1);
      expect((await send(fake, 'GET database/creds/app')).body.data).toHaveProperty('password');
      expect((await send(fake, 'POST pki/issue/web', { common_name: 'a' })).body.data).toHaveProperty(
        'certificate',
      );
      expect((await send(fake, 'GET transit/keys/orders')).status).toBe(200);
    },
  );

  it('creates an SSH role for one-time passwords', async () => {
    const fake = start();
    const data = {
      key_type: 'otp',
      default_user: 'ada',
      cidr_list: '10.0.0.0/8',
      exclude_cidr_list: '10.1.0.0/16',
      port: 2222,
    };
    await fake.seed({ mounts: { ssh: 'ssh' }, writes: [{ path: 'ssh/roles/otp', data }] });
    expect((await send(fake, 'GET ssh/roles/otp')).body.data).toMatchObject(data);
  });

  it('reaches the standbys of a cluster', async () => {
    const cluster = createFakeCluster();
    const headers = { 'X-Vault-Token': cluster.initAndUnseal().rootToken };
    await cluster.seed({ ...fixture, kv: {} });
    for (const node of cluster.nodes)
      expect((await node.fetch('/v1/transit/keys/orders', { headers })).status).toBe(200);
  });

  it('takes paths with /v1/ and with a namespace', async () => {
    const fake = start();
    await fake.seed({
      writes: [
        { path: '/v1/sys/namespaces/shop' },
        { path: 'shop/sys/mounts/own', data: { type: 'kv' } },
        { path: 'v1/shop/own/app', data: { n: 1 } },
      ],
    });
    expect((await send(fake, 'GET shop/own/app')).body.data).toEqual({ n: 1 });
  });

  it('accepts fields that servers know, but that the path replaces or the fake ignores', async () => {
    const fake = start();
    const ca = { common_name: 'CA', key_type: 'ec', signature_bits: 256 };
    await fake.seed({
      mounts: { pki: 'pki' },
      auth: { userpass: 'userpass' },
      writes: [
        { path: 'auth/userpass/users/al', data: { username: 'al', password: 'secret' } },
        { path: 'pki/root/generate/internal', data: ca },
        { path: 'pki/intermediate/generate/internal', data: { ...ca, add_basic_constraints: true } },
      ],
    });
    expect((await send(fake, 'GET auth/userpass/users/al')).status).toBe(200);
  });

  it.each<[unknown, string]>([
    ['hunter2', 'seed.writes[1]: must be an object'],
    [{ data: { key: 'hunter2' } }, 'seed.writes[1].path: must be a non-empty string'],
    [{ path: 'a', body: {} }, 'seed.writes[1].body: is not an option of seed; it takes path, data here'],
    [{ path: 'a', data: 'hunter2' }, 'seed.writes[1].data: must be an object'],
    [{ path: 'none/a' }, 'seed.writes[1] (none/a): the server responded with 404 no handler'],
    [{ path: 'secret/a' }, 'Invalid path for a versioned K/V'],
    [
      { path: 'pki/roles/a', data: { tll: 'hunter2' } },
      'seed.writes[1] (pki/roles/a): the fake has no field "tll"',
    ],
    [
      { path: 'pki/config/crl' },
      'seed.writes[1] (pki/config/crl): update pki/config/crl of the pki engine: the fake does not',
    ],
    [{ path: 'pki/roles/a', data: { ttl: '1hunter2' } }, 'for field "ttl"'],
    [{ path: 'pki/roles/a', data: { policy_identifiers: '1.2,hunter2' } }, 'which is not an OID'],
    [{ path: 'transit/keys/a', data: { type: 'Hunter2' } }, 'unknown key type [redacted]'],
    [
      { path: 'database/config/a', data: { ...fixture.writes[0]?.data, password: ['a"\nhunter2'] } },
      "'password' expected type 'string'",
    ],
  ])('names the bad entry %j without its values', async (entry, text) => {
    const error = await failure(
      start().seed({ ...fixture, writes: [{ path: 'transit/keys/good' }, entry] } as SeedFixture),
    );
    expect(error.message).toContain(text);
    expect(inspect(error)).not.toMatch(/hunter/i);
  });
});

describe('a seed with writes that is not awaited', () => {
  it('is applied before a request is served', async () => {
    const fake = start();
    void fake.seed(fixture);
    expect((await send(fake, 'GET transit/keys/orders')).status).toBe(200);
  });

  it('fails a waiting request with its own error, and leaves the fake usable', async () => {
    const fake = start();
    const seeding = failure(fake.seed({ writes: [{ path: 'none/a' }] }));
    expect(await failure(send(fake, 'GET secret/data/a'))).toBe(await seeding);
    expect((await send(fake, 'GET secret/data/a')).status).toBe(404);
  });

  it.each<[string, (fake: FakeVault) => unknown]>([
    ['mark', fake => fake.mark()],
    ['reset', fake => fake.reset()],
    ['seal', fake => fake.seal()],
    ['seed', fake => fake.seed({})],
    ['clock.advance', fake => fake.clock.advance('1h')],
    ['inspect', fake => fake.inspect.tokens()],
  ])('makes %s throw until it has finished', async (name, call) => {
    const fake = start();
    const seeding = fake.seed({ writes: [] });
    expect(() => call(fake)).toThrow(`${name}: a seed with "writes" has not finished; await`);
    await seeding;
    expect(() => call(fake)).not.toThrow();
  });
});

describe('fake.seed() without writes', () => {
  it('is synchronous, also for a mount whose engine loads on demand', () => {
    const fake = start();
    expect(fake.seed({ mounts: fixture.mounts, tokens: { app: {} } })).toBeUndefined();
    expect(fake.inspect.tokens()).toHaveLength(2);
  });

  it('keeps its type for parsed JSON, subclasses and test doubles', () => {
    const seedText = (text: string): void => start().seed(JSON.parse(text));
    expect(seedText('{}')).toBeUndefined();
    expectTypeOf<{ seed(state: SeedState): void }>().toExtend<Pick<FakeVault, 'seed'>>();
  });

  it('does not mistake a mount named v1 for the API prefix', async () => {
    const fake = start();
    fake.seed({ mounts: { v1: 'kv-v2' }, kv: { 'v1/secret/a': { n: 1 } } });
    expect((await send(fake, 'GET v1/data/secret/a')).status).toBe(200);
    expect(fake.requests.match({ path: 'v1/secret/a' })).toHaveLength(1);
  });

  it.each<[object, string]>([
    [{ kv: { 'secret/a': 'hunter2' } }, 'seed.kv["secret/a"]: must be an object'],
    [{ mounts: { a: null } }, 'seed: sys/mounts/a: must be an object'],
    [{ approle: { a: null } }, 'seed.approle["a"]: must be an object'],
    [{ approle: { a: { secret_id: ['hunter2'] } } }, 'seed: auth/approle/role/a/custom-secret-id: '],
    [{ tokens: { a: {}, hunter2: { ttl: 'soon' } } }, 'seed.tokens (entry 2): '],
  ])('names the bad entry of %j without its secret', (state, text) => {
    expect(() => start().seed(state)).toThrow(text);
    expect(() => start().seed(state)).not.toThrow('hunter2');
  });
});

it('fake.seed() does not replace a secret/ that has data', () => {
  const fake = start();
  fake.seed({ kv: { 'secret/app': { mode: 'test' } } });
  expect(() => fake.seed({ mounts: { secret: 'kv-v2' } })).toThrow('already in use');
});
