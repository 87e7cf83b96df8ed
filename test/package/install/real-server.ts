import { readFileSync } from 'node:fs';
import { VaultClient } from '../../../src/index.ts';
import { bootstrapCluster } from '../../../src/lifecycle/index.ts';
import { startCluster } from '../../servers/index.ts';
import { installServer } from '../../servers/install-server.ts';

export interface RealServer extends AsyncDisposable {
  /** What `useClient` of the fixtures takes, as JSON. */
  readonly settings: string;
}

/** Starts the OpenBao that the programs of all cases talk to. */
export async function startRealServer(): Promise<RealServer> {
  const flavor = 'openbao-2.7.2';
  await installServer(flavor, console.log);
  const cluster = await startCluster({ flavor });
  const { id, address } = cluster.first;
  let settings = '';
  await bootstrapCluster([{ id, vault: new VaultClient({ address }) }], {
    ...JSON.parse(readFileSync(new URL('fixtures/plan.json', import.meta.url), 'utf8')),
    onKeys: () => {},
    deliver: ({ role_id, secret_id }) => {
      settings = JSON.stringify({ address, credentials: { role_id, secret_id } });
    },
    configure: async vault => {
      await vault.write('sys/config/cors', {
        allowed_origins: '*',
        allowed_headers: 'X-Vault-Request,X-Vault-Namespace,X-Vault-Index,X-Vault-Inconsistent',
      });
    },
  });
  return { settings, [Symbol.asyncDispose]: () => cluster.stop() };
}
