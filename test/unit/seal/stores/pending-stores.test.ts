import { expect, it, vi } from 'vitest';
import { type ClusterKeys, type KeyStore, keyStores } from '../../../../src/seal/stores/index.ts';
import { stepsForMissingCopies } from '../../../../src/seal/stores/store-copies.ts';

const keys = { keys: ['01'.repeat(32)], root_token: 'root' };
const opening = async (name: string, held?: ClusterKeys): Promise<KeyStore> => ({
  name,
  prepare: async () => {},
  save: async () => {},
  load: async () => held,
});

it('keyStores names the stores with and without the keys, although they were still opening at the load', async () => {
  const store = keyStores([opening('usb'), opening('safe', keys)], { onProblem: vi.fn() });
  await store.load();
  expect(stepsForMissingCopies(store)).toEqual([expect.stringContaining('in safe is missing: usb:')]);
});

it('keyStores knows that the root token is stored, although the stores were still opening at the save', async () => {
  const store = keyStores([opening('usb'), opening('safe')]);
  await store.save(keys);
  expect([store.keepsRootToken, stepsForMissingCopies(store)]).toEqual([true, []]);
});
