import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { initCluster } from '../../src/lifecycle/bootstrap/init-cluster.ts';
import { holderFiles } from '../../src/node/keys/holder-files.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import { Gpg, skipWithoutGpg } from '../unit/testing/pgp/gpg.ts';
import { start } from './target.ts';

skipWithoutGpg();

it('holderFiles writes one PGP-encrypted key share file per holder, and the decrypted shares unseal the node', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'envelopes-'));
  const gpg = new Gpg();
  const subject = await start({ storage: 'inmem' });
  try {
    const holders: { name: string; pgp: string }[] = [];
    for (const name of ['Alice', 'Bob']) {
      const { publicKey } = await gpg.makeKey(name, 'ed25519', { algorithm: 'cv25519' });
      holders.push({ name, pgp: publicKey });
    }
    const options = { threshold: 2, rootTokenTo: 'nobody', cluster: 'prod' };
    const [alice, bob] = holders as [{ name: string; pgp: string }, { name: string; pgp: string }];
    expect(() => holderFiles(folder, [alice, { ...bob, pgp: alice.pgp }], options)).toThrow(
      'Bob: has the same public key as Alice',
    );
    expect(() => holderFiles(folder, holders, { ...options, rootTokenTo: 'Bob' })).toThrow('Bob uses PGP');
    const store = holderFiles(folder, holders, options);
    await store.prepare();
    const vault = subject.vault.withNode(subject.nodes[0]?.address ?? '');
    await initCluster({ id: 'node1', vault }, store.init, { onKeys: store.save });
    expect(readdirSync(folder).sort()).toEqual(['holders.json', 'key-share-Alice.asc', 'key-share-Bob.asc']);
    const files = ['Alice', 'Bob'].map(name => readFileSync(join(folder, `key-share-${name}.asc`)));
    expect(files[0]?.toString()).toContain('gpg -d key-share-Alice.asc');
    const shares = await Promise.all(files.map(file => gpg.decrypt(file)));
    expect((await unsealNode(vault, shares)).sealed).toBe(false);
  } finally {
    await subject.stop();
    await gpg.stop();
    rmSync(folder, { recursive: true });
  }
});
