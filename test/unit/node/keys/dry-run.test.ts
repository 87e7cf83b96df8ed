import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { holderFiles, keyFile } from '../../../../src/node/keys/index.ts';
import { type KeyStore, keyStores } from '../../../../src/seal/stores/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';

const holders = [
  { name: 'Alice', age: 'age1tfnnydkv4fgysflxmrj6mtts5et4ful4u8q7tqp9aeuhx8ed0unqwpxd0d' },
  { name: 'Bob', age: 'age1m07q6cvcdlvnxqwpf7rp30vh438plvw77079pndg4smap696r3lssq8req' },
];
const envelopes = (path: string): KeyStore =>
  holderFiles(path, holders, { threshold: 2, rootTokenTo: 'nobody' });

it.each<[string, (path: string) => KeyStore | Promise<KeyStore>]>([
  ['keyFile', keyFile],
  ['holderFiles', envelopes],
  ['keyStores', path => keyStores([keyFile(`${path}.json`), envelopes(path)])],
])('bootstrapCluster with planOnly and %s leaves no file', async (_, open) => {
  const folder = mkdtempSync(join(tmpdir(), 'dry-run-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { url: address, transport } = createFakeVault({ state: 'uninitialized' });
  const nodes = [{ id: 'node1', vault: new VaultClient({ address, transport }) }];
  const plan = {
    init: { secret_shares: 2, secret_threshold: 2 },
    keyStore: await open(join(folder, 'keys')),
  };
  const { changes } = await bootstrapCluster(nodes, plan, { planOnly: true });
  expect(changes).toContainEqual(expect.objectContaining({ kind: 'cluster' }));
  expect(readdirSync(folder)).toEqual([]);
});
