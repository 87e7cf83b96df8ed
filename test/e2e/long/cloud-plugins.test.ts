import { beforeAll } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { installServer } from '../../servers/install-server.ts';
import { startClouds } from '../../support/logins/cloud-stand-ins.ts';
import { describeCloudLogins } from '../../support/logins/describe-cloud-logins.ts';
import type { LoginServer } from '../../support/logins/describe-login.ts';
import { fullVault } from '../../support/logins/plugin-server.ts';

// OpenBao has none of these methods built in, so every project runs them on the same Vault.
let server: LoginServer;
beforeAll(async () => {
  await installServer(fullVault);
  const clouds = await startClouds();
  const cluster = await startCluster({ flavor: fullVault, storage: 'inmem', env: clouds.env });
  const vault = new VaultClient({ address: cluster.first.address });
  server = { vault, root: vault.withToken((await initAndUnseal(cluster)).rootToken) };
  return () => cluster.stop().finally(clouds[Symbol.asyncDispose]);
}, 900_000);

describeCloudLogins(() => server);
