import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { type Clock, systemClock } from '../../../../src/core/clock.ts';
import { InvalidInputError, VaultError } from '../../../../src/core/errors.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { initCluster } from '../../../../src/lifecycle/bootstrap/init-cluster.ts';
import { rekeyCluster } from '../../../../src/lifecycle/index.ts';
import { type ClusterKeys, type KeyStore, keysExist } from '../../../../src/seal/stores/key-store.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { reservesSpace } from '../../../../src/seal/stores/reserve-space.ts';
import { saveKeys } from '../../../../src/seal/stores/save-keys.ts';
import { failure, failureOf } from '../../../support/failure.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';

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

describe.each([false, true])('after a transient key store error (write applied: %s)', applies => {
  it.each(['keyStore', 'onKeys'])(
    'bootstrapCluster and rekeyCluster retry a store passed as "%s"',
    async field => {
      const node = emptyNode();
      const [first, second] = [flaky([reset], { applies }), flaky([reset], { applies })];
      await bootstrapCluster([node], { init, [field]: asFunction(first) });
      const { keys: shares = [], root_token } = (await first.load()) ?? {};
      const plan = { backup: false as const, ...init, shares, [field]: asFunction(second) };
      expect(await rekeyCluster(node.vault.withToken(root_token), plan)).toMatchObject({ valid: 'new' });
      expect((await second.load())?.keys).toHaveLength(3);
      for (const { save } of [first, second]) expect(save).toHaveBeenCalledTimes(2);
    },
  );

  it('initCluster retries and stores the keys', async () => {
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
  [{ name: 'TimeoutError' }, 6],
  [new VaultError('NOT_CONVERGED', 'busy', { retryable: true }), 6],
  [null, 1],
  [{ status: 403 }, 1],
  [{ code: 'ENOSPC' }, 1],
  [{ retryable: false, cause: reset }, 1],
  [new Error('wrong'), 1],
])('saveKeys rethrows the store error %o after %i attempts', async (error, attempts) => {
  const store = flaky(Array(9).fill(error));
  await expect(saveKeys(store, keys, { clock })).rejects.toBe(error);
  expect(store.save).toHaveBeenCalledTimes(attempts);
});

it.each([undefined, { ...keys, keys: ['aa'] }, { keys: keys.keys }])(
  'saveKeys throws KeysExistError if a retry finds keys in the store that it cannot confirm as its own (load() returns %j)',
  async stored => {
    const store = { ...flaky([reset], { applies: true }), load: async () => stored };
    expect((await failure(saveKeys(store, keys, { clock }))).name).toBe('KeysExistError');
  },
);

it("saveKeys retries once more, and then throws the store's error, if its signal is aborted", async () => {
  const store = flaky([reset, reset, reset]);
  await expect(saveKeys(store, keys, { clock, signal: AbortSignal.abort() })).rejects.toBe(reset);
  expect(store.save).toHaveBeenCalledTimes(2);
});

it('bootstrapCluster does not retry a failed "onKeys" callback that is a plain function and not a key store', async () => {
  const onKeys = vi.fn(() => Promise.reject(reset));
  expect((await failure(bootstrapCluster([emptyNode()], { init, onKeys }))).code).toBe(
    'KEYS_NOT_HANDED_OVER',
  );
  expect(onKeys).toHaveBeenCalledTimes(1);
});

it('keyStores clears keepsRootToken if only a store that drops the root token saved the keys', async () => {
  const envelopes = { ...flaky([], { name: 'envelopes' }), keepsRootToken: false };
  const both = keyStores([envelopes, flaky([new Error('full')])], { atLeast: 1, clock, onProblem() {} });
  expect(both.keepsRootToken).toBe(true);
  await both.save(keys);
  expect(both.keepsRootToken).toBe(false);
});

it("saveKeys retries only once, instead of hanging in its backoff, if the fake server's clock is frozen", async () => {
  const fake = createFakeVault();
  fake.clock.freeze();
  const store = flaky(Array(9).fill(reset));
  await expect(saveKeys(store, keys, { clock: fake.clock.forClient })).rejects.toBe(reset);
  expect(store.save).toHaveBeenCalledTimes(2);
});

it('saveKeys rethrows the store\'s error, and does not hang, if the error\'s "cause" chain is circular', async () => {
  const error = new Error('wrong');
  error.cause = error;
  await expect(saveKeys(flaky([error]), keys, { clock })).rejects.toBe(error);
});

it('saveKeys stops at a permanent error that follows a transient one', async () => {
  const store = flaky([reset, new Error('full')]);
  await expect(saveKeys(store, keys, { clock })).rejects.toThrow('full');
  expect(store.save).toHaveBeenCalledTimes(2);
});

it('saveKeys fails if every save gets a transient error, even though load() returns the keys', async () => {
  const store = { ...flaky(Array(9).fill(reset)), load: async () => keys };
  await expect(saveKeys(store, keys, { clock })).rejects.toBe(reset);
});

it('saveKeys succeeds if a retry finds the shares already saved in a store that drops the root token', async () => {
  const load = async () => ({ keys: keys.keys });
  const store = { ...flaky([reset], { applies: true }), keepsRootToken: false, load };
  await expect(saveKeys(store, keys, { clock })).resolves.toBeUndefined();
});

it('saveKeys stops retrying once a minute has passed', async () => {
  const store = flaky(Array(9).fill(reset));
  const slow = { ...clock, monotonicMs: () => 30_000 * store.save.mock.calls.length };
  await expect(saveKeys(store, keys, { clock: slow })).rejects.toBe(reset);
  expect(store.save).toHaveBeenCalledTimes(3);
});

it('saveKeys retries at once if it is aborted during its backoff, saves the keys, and leaves no timer', async () => {
  const [store, stop, stopped] = [flaky([reset]), new AbortController(), new VirtualClock()];
  const saved = saveKeys(store, keys, { clock: stopped, signal: stop.signal });
  await stopped.settle();
  stop.abort();
  await stopped.settle();
  expect([await store.load(), stopped.timers]).toEqual([keys, 0]);
  await saved;
});

it('keyStores retries until enough stores have the keys, and then returns without another backoff', async () => {
  const virtual = new VirtualClock();
  const stores = [flaky([reset, reset], { name: 'a' }), flaky(Array(9).fill(reset), { name: 'b' })];
  let isSaved = false;
  const saved = keyStores(stores, { atLeast: 1, clock: virtual, onProblem() {} })
    .save(keys)
    .then(() => {
      isSaved = true;
    });
  await virtual.advance(1500);
  expect([isSaved, ...stores.map(({ save }) => save.mock.calls.length)]).toEqual([true, 3, 3]);
  await saved;
});

it('keyStores save() throws if one of two required stores fails permanently, even if the other succeeds on a retry', async () => {
  const stores = [flaky([reset]), flaky([new Error('full')], { name: 'full' })];
  expect(await failure(keyStores(stores, { clock }).save(keys))).toMatchObject({ stored: ['flaky'] });
});

it.each([
  ['generates no keys if the disk is full', new InvalidInputError('flaky', 'no space left'), false],
  ['still initializes the cluster if the key file already exists', keysExist('flaky'), true],
])('initCluster with a key store that reserves disk space in advance %s', async (_, error, initialized) => {
  const node = emptyNode();
  const store = asFunction({ ...flaky([]), prepare: () => Promise.reject(error) });
  await failureOf(initCluster(node, init, { onKeys: Object.assign(store, { [reservesSpace]: true }) }));
  expect(await node.vault.sys.sealStatus()).toMatchObject({ initialized });
});
