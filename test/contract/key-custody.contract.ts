import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { bootstrapCluster } from '../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { holderFiles } from '../../src/node/keys/holder-files.ts';
import { keyFile } from '../../src/node/keys/key-file.ts';
import { keyStores } from '../../src/seal/stores/key-stores.ts';
import { storedShares } from '../../src/seal/stores/stored-shares.ts';
import { vaultKeyStore } from '../../src/seal/stores/vault-key-store.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import { allowWarnings } from '../support/process-warnings.ts';
import { failure } from './errors.ts';
import { sharedNode, unique } from './shared.ts';
import { type Subject, type SubjectNode, start } from './target.ts';

allowWarnings(/has key shares in plaintext/);

/** Public keys from age-keygen. */
const holders = [
  { name: 'Alice', age: 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws' },
  { name: 'Bob', age: 'age12zu3jnlclnfmg3hjuxsylvaxejln42mrlg5wexu7tyddddd68ass67mhsk' },
  { name: 'Carol', age: 'age1pfepkl2j6pa8vv5xskajgtjh56enwlwtz3espsnwdcg2hvw3ua9sddrzx3' },
];

it('bootstrapCluster saves the key shares in three key stores, and unseals from them after a restart', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'custody-'));
  const other = await sharedNode();
  const mount = unique('keys');
  await other.root.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
  const subject = await start();
  const [node] = subject.nodes as [SubjectNode];
  const envelopes = join(folder, 'envelopes');
  const stores = async (letters: string) => {
    const people = holderFiles(letters, holders, { threshold: 2, rootTokenTo: 'nobody' });
    const places = [
      await keyFile(join(folder, 'keys.json')),
      vaultKeyStore(other.root, mount, 'prod'),
      people,
    ];
    return { keyStore: keyStores(places, { atLeast: 2 }), init: people.init };
  };
  const script = async (on: Subject, letters = envelopes) =>
    await bootstrapCluster(
      on.nodes.map(({ id, address }) => ({ id, vault: on.connect({ clock: on.clock }).withNode(address) })),
      { ...(await stores(letters)), autopilot: { server_stabilization_time: '1s' }, revokeRootToken: false },
    );
  try {
    expect((await script(subject)).initialized).toBe(true);
    expect(readdirSync(folder).sort()).toEqual(['envelopes', 'keys.json']);
    expect(readdirSync(envelopes)).toHaveLength(7);

    await node.kill();
    await node.start();
    expect((await script(subject)).initialized).toBe(false);

    await node.kill();
    await node.start();
    const { keyStore } = await stores(envelopes);
    const vault = subject.vault.withNode(node.address);
    expect((await unsealNode(vault, storedShares(keyStore))).sealed).toBe(false);

    // A wiped node is not initialized as a new cluster, even with an empty folder for the holders' files.
    await node.wipe();
    expect((await failure(script(subject, join(folder, 'second')))).code).toBe('NOT_INITIALIZED');
    expect((await vault.sys.sealStatus()).initialized).toBe(false);
  } finally {
    await subject.stop();
    rmSync(folder, { recursive: true });
  }
});
