import { expect, it, onTestFinished, vi } from 'vitest';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { unsealKeyOf } from '../../../src/lifecycle/snapshots/unseal-key.ts';
import { askShares, type ShareQuestion } from '../../../src/seal/stores/ask-shares.ts';
import { keyStores } from '../../../src/seal/stores/key-stores.ts';
import { type InterceptedCluster, interceptedCluster, singleNode } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

/**
 * Records the byte arrays that are allocated from now on, except by the fake. The returned function lists the
 * given hex shares that one of them still contains.
 */
function watchAllocations(cluster?: InterceptedCluster): (shares: readonly string[]) => string[] {
  const allocated: Uint8Array[] = [];
  let requests = 0;
  cluster?.intercept(/./, send => {
    requests++;
    return send().finally(() => requests--);
  });
  const construct: ProxyHandler<typeof Uint8Array>['construct'] = (target, args, newTarget) => {
    const bytes = Reflect.construct(target, args, newTarget);
    if (requests === 0) allocated.push(bytes);
    return bytes;
  };
  vi.stubGlobal('Uint8Array', new Proxy(Uint8Array, { construct }));
  onTestFinished(() => void vi.unstubAllGlobals());
  return shares => {
    expect(allocated).not.toEqual([]);
    return shares.filter(share => allocated.some(bytes => Buffer.from(bytes).includes(share, 0, 'hex')));
  };
}

const scheme = { secret_shares: 3, secret_threshold: 2 };

it('rekeyCluster zeroes the bytes of the shares that holders have retyped', async () => {
  const cluster = singleNode();
  const keyStore = memoryStore();
  const holders = ['A', 'B', 'C'];
  const retyped: string[] = [];
  const ask = async ({ holder, problem }: ShareQuestion): Promise<string> => {
    const share = keyStore.keys?.keys?.[holders.indexOf(holder)] ?? '';
    if (problem !== undefined) retyped.push(share);
    const isMistyped = holder === 'B' && problem === undefined;
    return isMistyped ? `${share.startsWith('0') ? '1' : '0'}${share.slice(1)}` : share;
  };
  const newShares = askShares({ threshold: 2, holders, ask });
  const inMemory = watchAllocations(cluster);
  await rekeyCluster(cluster.vault, { backup: false, ...scheme, shares: cluster.keys, keyStore, newShares });
  expect([retyped.length, inMemory(retyped)]).toEqual([3, []]);
});

it('a rerun of a finished rekey zeroes the bytes of the old shares that it compares with the new ones', async () => {
  const cluster = singleNode();
  const plan = { backup: false as const, ...scheme, shares: cluster.keys, keyStore: memoryStore() };
  await rekeyCluster(cluster.vault, plan);
  const inMemory = watchAllocations(cluster);
  await rekeyCluster(cluster.vault, plan);
  expect(inMemory(cluster.keys)).toEqual([]);
});

it('bootstrapCluster zeroes the unseal key that it combines from the stored shares to test them', async () => {
  const cluster = interceptedCluster({ nodes: 1 });
  const keyStore = {
    ...memoryStore(),
    load: async () => ({ keys: cluster.keys }),
    loadMark: async () => undefined,
  };
  const unsealKey = Buffer.from(unsealKeyOf(cluster.keys)).toString('hex');
  const inMemory = watchAllocations(cluster);
  const { nextSteps } = await bootstrapCluster(
    [{ id: 'node1', vault: cluster.vault }],
    {
      init: { secret_shares: 5, secret_threshold: 3 },
      keyStore,
      revokeRootToken: false,
    },
    { token: (await cluster.direct.auth.token.lookupSelf()).id },
  );
  // Without a test of the shares, a next step would say that the store may be outdated.
  expect([nextSteps, inMemory([unsealKey])]).toEqual([[], []]);
});

it("keyStores zeroes the bytes of the share that it compares with a store's checksums", async () => {
  const keys = [`${'5a'.repeat(32)}01`];
  const loadChecks = vi.fn(async () => ['0000']);
  const store = keyStores([memoryStore(), { ...memoryStore(), name: 'checked', loadChecks }]);
  await store.save({ keys });
  const inMemory = watchAllocations();
  await store.saveMark?.({ clusterId: 'cluster', seal: 'shamir', shares: 1, threshold: 1 });
  expect([loadChecks.mock.calls.length > 0, inMemory(keys)]).toEqual([true, []]);
});
