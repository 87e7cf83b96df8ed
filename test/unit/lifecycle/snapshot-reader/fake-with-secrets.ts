import { VaultClient } from '../../../../src/client.ts';
import type { FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { enableKv, snapshotOf } from './random-tree.ts';

export interface FakeWithSecrets {
  readonly fake: FakeVault;
  readonly vault: VaultClient;
  /** Three, of which two are needed. */
  readonly shares: readonly string[];
  readonly file: Uint8Array;
}

/** A fake with `app/db` and `app/mail` in `secret/` (KV 2) and `one/` (KV 1), and its snapshot. */
export async function fakeWithSecrets(seed = 1): Promise<FakeWithSecrets> {
  const fake = createFakeVault({ storage: 'raft', seed, shares: 3, threshold: 2 });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  await enableKv(vault, 'one', 1);
  for (const mount of ['secret', 'one'])
    for (const path of ['app/db', 'app/mail']) await vault.secrets(mount).write(path, { word: 'hunter2' });
  return { fake, vault, shares: fake.keys.unseal, file: await snapshotOf(vault) };
}
