import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { type Clock, systemClock } from '../../../../src/core/clock.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { initCluster } from '../../../../src/lifecycle/bootstrap/init-cluster.ts';
import { rekeyCluster } from '../../../../src/seal/rekey/rekey-cluster.ts';
import { type ClusterKeys, type KeyStore, keysExist } from '../../../../src/seal/stores/key-store.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { saveKeys } from '../../../../src/seal/stores/save-keys.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { movingClock } from '../../../support/moving-clock.ts';

const keys = { keys: ['aa', 'bb'], root_token: 'root' };
const init = { secret_shares: 3, secret_threshold: 2 };
const reset = Object.assign(new Error('reset'), { code: 'ECONNRESET' });
/** Skips the pauses, and never reaches the time limit of `keyStores`. */
const clock: Clock = {
  ...systemClock,
  monotonicMs: () => 0,
  schedule: (delayMs, callback) => (delayMs < 30_000 ? systemClock.schedule(0, callback) : () => {}),
};

/** A store that fails with each of `errors`, and rejects any second write. */
function flaky(errors: unknown[], { applies = false, name = 'flaky' } = {}) {
  let stored: ClusterKeys | undefined;
  return {
    name,
    prepare: async () => {},
    load: async () => stored,
    save: vi.fn(async (given: ClusterKeys) => {
      if (stored !== undefined) throw keysExist(name);
      if (applies || errors.length === 0) stored = given;
      if (errors.length > 0) throw errors.shift();
    }),
  };
}

function asFunction({ prepare, save, load }: KeyStore) {
  return Object.assign((given: ClusterKeys) => save(given), { prepare, save, load });
}

function emptyNode() {
  const fake = createFakeVault({ state: 'uninitialized' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, clock: movingClock(fake) });
  return { id: 'node1', vault };
}

describe.each([false, true])('after a transient error (applied: %s)', applies => {
  it.each(['keyStore', 'onKeys'])('a bootstrap and a rekey store the keys in "%s"', async field => {
    const node = emptyNode();
    const [first, second] = [flaky([reset], { applies }), flaky([reset], { applies })];
    await bootstrapCluster([node], { init, [field]: asFunction(first) });
    const { keys: shares = [], root_token } = (await first.load()) ?? {};
    const plan = { ...init, shares, [field]: asFunction(second) };
    expect(await rekeyCluster(node.vault.withToken(root_token), plan)).toMatchObject({ valid: 'new' });
    expect((await second.load())?.keys).toHaveLength(3);
    for (const { save } of [first, second]) expect(save).toHaveBeenCalledTimes(2);
  });

  it('initCluster stores the keys', async () => {
    const store = flaky([reset], { applies });
    const created = await initCluster(emptyNode(), init, { onKeys: asFunction(store) });
    expect(await store.load()).toEqual(created);
  });

  it('keyStores retries only the store that failed', async () => {
    const [good, bad] = [flaky([], { name: 'good' }), flaky([reset], { applies })];
    await keyStores([good, bad], { clock }).save(keys);
    expect([good.save.mock.calls.length, await bad.load()]).toEqual([1, keys]);
  });
});

it.each([
  [{ retryable: true }, 6],
  [{ status: 503 }, 6],
  [{ statusCode: 429 }, 6],
  [new TypeError('fetch failed', { cause: reset }), 6],
  [{ status: 403 }, 1],
  [{ code: 'ENOSPC' }, 1],
  [{ retryable: false, cause: reset }, 1],
  [new Error('wrong'), 1],
])('saveKeys fails on %o after %i attempts', async (error, attempts) => {
  const store = flaky(Array(9).fill(error));
  await expect(saveKeys(store, keys, { clock })).rejects.toBe(error);
  expect(store.save).toHaveBeenCalledTimes(attempts);
});

it.each([undefined, { ...keys, keys: ['aa'] }, { keys: keys.keys }])(
  'saveKeys does not treat a rejected retry as success if the store returns %j',
  async stored => {
    const store = { ...flaky([reset], { applies: true }), load: async () => stored };
    expect((await failure(saveKeys(store, keys, { clock }))).name).toBe('KeysExistError');
  },
);

it('saveKeys makes one last attempt when it is aborted', async () => {
  const store = flaky([reset, reset, reset]);
  await expect(saveKeys(store, keys, { clock, signal: AbortSignal.abort() })).rejects.toBe(reset);
  expect(store.save).toHaveBeenCalledTimes(2);
});

it('bootstrapCluster does not retry an onKeys that is not a key store', async () => {
  const onKeys = vi.fn(() => Promise.reject(reset));
  expect((await failure(bootstrapCluster([emptyNode()], { init, onKeys }))).code).toBe(
    'KEYS_NOT_HANDED_OVER',
  );
  expect(onKeys).toHaveBeenCalledTimes(1);
});

it('keyStores clears keepsRootToken if only a store that drops the root token saved the keys', async () => {
  const envelopes = { ...flaky([], { name: 'envelopes' }), keepsRootToken: false };
  const both = keyStores([envelopes, flaky([new Error('full')])], { atLeast: 1, clock });
  expect(both.keepsRootToken).toBe(true);
  await both.save(keys);
  expect(both.keepsRootToken).toBe(false);
});

it('saveKeys makes one last attempt when the clock is frozen', async () => {
  const fake = createFakeVault();
  fake.clock.freeze();
  const store = flaky(Array(9).fill(reset));
  await expect(saveKeys(store, keys, { clock: fake.clock.forClient })).rejects.toBe(reset);
  expect(store.save).toHaveBeenCalledTimes(2);
});
