import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport, TransportResponse } from '../../../../src/http/transport.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { checkStoreScheme } from '../../../../src/seal/stores/store-scheme.ts';
import { vaultKeyStore } from '../../../../src/seal/stores/vault-key-store.ts';
import { failure, failureOf } from '../../../support/failure.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { responseOf } from '../../../support/response-of.ts';
import { memoryStore } from '../memory-store.ts';
import { openCluster } from '../open-cluster.ts';

describe('vaultKeyStore', () => {
  async function responding(route: string, status: number, body: object = { errors: ['refused'] }) {
    const { vault, keys, options } = openCluster();
    await vault.sys.mounts.enable('safe', { type: 'kv', options: { version: '2' } });
    const client = new VaultClient({
      ...options,
      address: vault.nodes[0] as string,
      transport: async request =>
        `${request.method} ${request.path}` === route
          ? responseOf(status, JSON.stringify(body))
          : await options.transport(request),
    });
    const store = vaultKeyStore(client, 'safe', 'keys');
    await store.excludeCluster?.('another cluster');
    return { store, keys };
  }

  it('does not mistake a denied read for an empty store', async () => {
    const { store } = await responding('GET /v1/safe/data/keys', 403);
    expect((await failure(store.load())).code).toBe('PERMISSION_DENIED');
  });

  it('fails when the write is denied', async () => {
    const { store, keys } = await responding('POST /v1/safe/data/keys', 403);
    expect((await failure(store.save({ keys }))).code).toBe('PERMISSION_DENIED');
  });

  it('fails when a confirmed write cannot be read back', async () => {
    const { store, keys } = await responding('POST /v1/safe/data/keys', 200, {
      data: { version: 1, deletion_time: '' },
    });
    await expect(store.save({ keys })).rejects.toThrow('does not return what was written');
  });

  it.each([
    [403, { errors: [] }],
    [404, { errors: [] }],
    [403, {}],
    [404, { message: 'no route' }],
  ])('saves the keys if a gateway responds to sys/seal-status with %i %j', async (status, body) => {
    const { store, keys } = await responding('GET /v1/sys/seal-status', status, body);
    await store.save({ keys });
    expect(await store.load()).toMatchObject({ keys });
  });

  it('saves nothing if the seal status, which identifies the cluster, fails with a 500', async () => {
    const { store, keys } = await responding('GET /v1/sys/seal-status', 500);
    expect((await failure(store.save({ keys }))).code).toBe('SERVER_ERROR');
    expect(await store.load()).toBeUndefined();
  });
});

describe('a write of vaultKeyStore', () => {
  const keys = { keys: ['aa'.repeat(33)] };
  const mark = { seal: 'shamir', shares: 1, threshold: 1 };

  /** `state.onWrite` runs in place of each write of the store. `apply` sends that write. */
  async function setUp() {
    const fake = createFakeVault({ rootToken: 'root' });
    const options = { address: fake.url, token: 'root', clock: movingClock(fake) };
    const other = new VaultClient({ ...options, transport: fake.transport });
    await other.sys.mounts.enable('safe', { type: 'kv', options: { version: '2' } });
    const state = { writes: 0, onWrite: (apply: () => Promise<TransportResponse>) => apply() };
    const transport: Transport = request => {
      if (request.method === 'GET') return fake.transport(request);
      state.writes++;
      return state.onWrite(() => fake.transport(request));
    };
    const store = vaultKeyStore(new VaultClient({ ...options, transport }), 'safe', 'keys');
    return { store, state, kv: other.kv('safe') };
  }

  it('succeeds, and is not sent again, if it was applied and its response was lost', async () => {
    const { store, state } = await setUp();
    state.onWrite = apply => apply().then(() => responseOf(500, '{"errors":["internal error"]}'));
    await store.save(keys);
    expect([state.writes, await store.load()]).toMatchObject([1, keys]);
  });

  it.each([
    [3, 400, 'check-and-set parameter did not match the current version'],
    [1, 403, 'permission denied'],
  ])('fails after %i attempts that get %i "%s"', async (attempts, status, message) => {
    const { store, state } = await setUp();
    state.onWrite = async () => responseOf(status, JSON.stringify({ errors: [message] }));
    await expect(store.save(keys)).rejects.toThrow(message);
    expect(state.writes).toBe(attempts);
  });

  it('in prepare() fails if someone else stores keys at the same time', async () => {
    const { store, state, kv } = await setUp();
    state.onWrite = apply => kv.write('keys', keys).then(apply);
    expect((await failure(store.prepare())).name).toBe('KeysExistError');
  });

  it('that records the key generation does not overwrite keys that were stored concurrently', async () => {
    const { store, state, kv } = await setUp();
    await store.save(keys);
    const newer = { keys: ['bb'.repeat(33)] };
    state.onWrite = apply => kv.write('keys', newer).then(apply);
    await failureOf(Promise.resolve(store.saveMark?.(mark)));
    expect(await store.load()).toMatchObject(newer);
  });

  it('that records the key generation is skipped while the path has no keys', async () => {
    const { store, state } = await setUp();
    await store.saveMark?.(mark);
    expect([state.writes, await store.loadMark?.()]).toEqual([0, undefined]);
  });
});

describe('keyStores', () => {
  const mark = { seal: 'shamir', shares: 5, threshold: 3 };

  it('exposes the optional methods and properties of a store that is passed as a promise', async () => {
    const saveMark = vi.fn(async () => {});
    const store = keyStores([
      Promise.resolve({
        ...memoryStore(),
        keepsRootToken: false,
        saveMark,
        loadMark: async () => mark,
        hasOtherHolders: async () => true,
      }),
    ]);
    await store.saveMark?.(mark);
    expect(saveMark).toHaveBeenCalledWith(mark);
    expect(await store.loadMark?.()).toEqual(mark);
    expect(await store.hasOtherHolders?.()).toBe(true);
    expect(store.keepsRootToken).toBe(false);
  });

  it('loads no key generation record if the records of its stores differ', async () => {
    const stores = [2, 3].map(threshold => ({
      ...memoryStore(),
      name: `store ${threshold}`,
      loadMark: async () => ({ ...mark, threshold }),
    }));
    expect(await keyStores(stores).loadMark?.()).toBeUndefined();
  });
});

it("checkStoreScheme rejects PGP keys in a different order than the store's holders", () => {
  const init = { secret_shares: 2, secret_threshold: 2, pgp_keys: ['alice', 'bob'] };
  const store = { ...memoryStore(), init };
  expect(() => checkStoreScheme(store, init)).not.toThrow();
  expect(() => checkStoreScheme(store, { ...init, pgp_keys: ['bob', 'alice'] })).toThrow('in their order');
});

it('checkStoreScheme takes the PGP keys of recovery shares from "recovery_pgp_keys"', () => {
  const store = { ...memoryStore(), init: { secret_shares: 1, secret_threshold: 1, pgp_keys: ['alice'] } };
  const request = { recovery_shares: 1, recovery_threshold: 1 };
  const check = (more: object) => () => checkStoreScheme(store, { ...request, ...more }, 'recovery');
  expect(check({ recovery_pgp_keys: ['alice'] })).not.toThrow();
  expect(check({ pgp_keys: ['alice'] })).toThrow('recovery_pgp_keys: must be the keys of the holders');
});
