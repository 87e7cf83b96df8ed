// Bootstraps a server into envelopes: `envelopes.ts FOLDER AGE_KEY AGE_KEY`.
import { equal } from 'node:assert/strict';
import { VaultClient } from '@org/vault-lifecycle';
import { bootstrapCluster } from '@org/vault-lifecycle/lifecycle';
import { fromEnv, holderFiles } from '@org/vault-lifecycle/node';

const [folder = '', alice = '', bob = ''] = process.argv.slice(2);
const holders = [
  { name: 'Alice', age: alice },
  { name: 'Bob', age: bob },
];
const keyStore = holderFiles(folder, holders, { threshold: 2, rootTokenTo: 'Alice' });
await bootstrapCluster([{ id: 'node1', vault: new VaultClient(fromEnv()) }], {
  keyStore,
  init: keyStore.init,
});
equal((await keyStore.loadMark!())?.threshold, 2);
