import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, type ServerCluster, startCluster } from '../../servers/index.ts';
import { installServer } from '../../servers/install-server.ts';

export interface Server extends AsyncDisposable {
  readonly cluster: ServerCluster;
  /** A client on Linux with the root token. */
  readonly vault: VaultClient;
  /** The settings with which `fromEnv()` reaches the server, without a token. */
  readonly env: Readonly<Record<string, string>>;
  readonly rootToken: string;
}

/** Starts an OpenBao with TLS, an audit log, and the secret `app/db`, which the policy `app` may read. */
export async function startServer(): Promise<Server> {
  const flavor = 'openbao-2.7.2';
  await installServer(flavor, console.log);
  const cluster = await startCluster({ flavor, tls: true, audit: true });
  const { rootToken } = await initAndUnseal(cluster);
  const { address } = cluster.first;
  const ca = cluster.caPem!;
  const vault = new VaultClient({ address, token: rootToken, tls: { ca } });
  await vault.write('sys/mounts/secret', { type: 'kv-v2' });
  await vault.write('sys/policies/acl/app', { policy: 'path "secret/*" { capabilities = ["read"] }' });
  await vault.kv('secret').write('app/db', { user: 'shop' });
  const env = { VAULT_ADDR: address, VAULT_CACERT_BYTES: ca };
  return { cluster, vault, env, rootToken, [Symbol.asyncDispose]: () => cluster.stop() };
}
