import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VaultClient } from '../../../src/client.ts';
import type { SealConfig } from '../../../src/lifecycle/config/index.ts';
import { type Flavor, initAndUnseal, type ServerCluster, startCluster } from '../../servers/index.ts';

export interface TransitSeal extends ServerCluster {
  readonly seal: SealConfig & { readonly type: 'transit' };
  /** What a server needs in its environment to use the seal. */
  readonly env: Readonly<Record<string, string>>;
}

/** Starts a server whose transit key can unseal others. */
export async function startTransitSeal(flavor: Flavor): Promise<TransitSeal> {
  const server = await startCluster({ flavor: flavor.id, storage: 'inmem', tls: true });
  const { rootToken: token } = await initAndUnseal(server);
  const { address, folder, caPem: ca = '' } = server.first;
  const vault = new VaultClient({ address, token, tls: { ca } });
  await vault.write('sys/mounts/transit', { type: 'transit' });
  await vault.write('transit/keys/unseal', {});
  const caFile = join(folder, 'ca.pem');
  writeFileSync(caFile, ca);
  return {
    ...server,
    seal: { type: 'transit', address, mount_path: 'transit/', key_name: 'unseal', tls_ca_cert: caFile },
    env: { VAULT_TOKEN: token },
  };
}
