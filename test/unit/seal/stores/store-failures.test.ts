import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { checkStoreScheme } from '../../../../src/seal/stores/store-scheme.ts';
import { vaultKeyStore } from '../../../../src/seal/stores/vault-key-store.ts';
import { failure } from '../../../support/failure.ts';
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
  ])('saves behind a gateway that responds %i %j for the seal status', async (status, body) => {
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

describe('keyStores', () => {
  const mark = { seal: 'shamir', shares: 5, threshold: 3 };

  it('keeps the optional methods and properties of a store that is passed as a promise', async () => {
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

  it('returns no key generation if the stores disagree', async () => {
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
