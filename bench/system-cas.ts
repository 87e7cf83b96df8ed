// The first read of a new client from a real server, whose CA is in VAULT_CACERT or among the system's CAs.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { VaultClient } from '../src/index.ts';
import { fromEnv } from '../src/node/index.ts';
import { initAndUnseal, startCluster } from '../test/servers/index.ts';

const rounds = 51;

await using cluster = await startCluster({ tls: true, storage: 'inmem' });
const { rootToken } = await initAndUnseal(cluster);
const [ca, bundle] = [join(cluster.folder, 'own-ca.pem'), join(cluster.folder, 'bundle.pem')];
writeFileSync(ca, String(cluster.caPem));
writeFileSync(bundle, [...rootCertificates, cluster.caPem].join('\n'));

async function firstReadMs(trust: Readonly<Record<string, string>>): Promise<number> {
  const startMs = performance.now();
  const options = fromEnv(trust, { address: cluster.first.address, token: rootToken });
  await new VaultClient(options).auth.token.lookupSelf();
  return performance.now() - startMs;
}

const trusts = [{ VAULT_CACERT: ca }, { SSL_CERT_FILE: bundle }].map(trust => ({
  trust,
  times: [] as number[],
}));
for (let round = 0; round <= rounds; round++)
  for (const { trust, times } of trusts) times.push(await firstReadMs(trust));
for (const { trust, times } of trusts) {
  const [first, ...later] = times;
  const median = later.toSorted((a, b) => a - b)[rounds >> 1];
  const [one, two, rest] = [first, later[0], median].map(ms => ms?.toFixed(1));
  console.log(
    `${Object.keys(trust)}: first client ${one} ms, second ${two} ms, median of later ones ${rest} ms`,
  );
}
