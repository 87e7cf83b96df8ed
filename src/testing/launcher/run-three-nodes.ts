import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createFakeCluster } from '../api/fake-cluster.ts';
import type { Facts } from '../wire/flavor.ts';
import { applyFixture } from './apply-fixture.ts';
import { writeClusterJson } from './cluster-json.ts';
import { slowDown } from './dev-latency.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { followFake } from './log-events.ts';
import type { ServerLog } from './log-line.ts';
import { loopbackOf } from './open-listeners.ts';
import { startedText, table } from './server-banner.ts';
import type { ServerOptions } from './server-options.ts';
import { storeToken } from './store-token.ts';
import { untilSignal } from './until-signal.ts';
import { commitOf, shortVersion } from './version-text.ts';

/** Runs `-dev-three-node`: three unsealed servers with TLS on consecutive ports. */
export async function runThreeNodes(
  options: ServerOptions,
  facts: Facts,
  io: LauncherIo,
  log: ServerLog,
): Promise<number> {
  const { host, port } = loopbackOf(options.devAddress, log);
  const cluster = createFakeCluster({ flavor: facts.flavor, nodes: 3, ui: true, unsupported: 'respond-501' });
  cluster['world'].host = 'command';
  const folder = mkdtempSync(join(tmpdir(), 'vault-test-cluster-'));
  try {
    const { urls, caPem = '' } = await cluster.listen({ host, port, portStep: 1, tls: true }).catch(error => {
      throw new LauncherProblem(`Error listening: ${(error as Error).message}`);
    });
    const caFile = join(folder, 'ca_cert.pem');
    writeFileSync(caFile, caPem);
    const { keysBase64, rootToken } = cluster.initAndUnseal({ shares: 3, threshold: 3 });
    followFake(cluster, log, io);
    const token = await prepare(cluster.lb(), rootToken, options);
    // The nodes needed their ports to form a cluster. Requests that arrive now wait for the fixture.
    await applyFixture(cluster, options);
    slowDown(cluster, options);
    storeToken(token, options.flags, io);
    writeClusterJson(options, urls, caFile, token);
    io.out(clusterText(facts, { folder, urls, caFile, keys: keysBase64, token }));
    io.out(`\n${startedText(facts)}`);
    log.line('info', 'core: vault is unsealed');
    return await untilSignal(cluster, facts, io, log);
  } finally {
    await cluster[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Mounts `secret/`, and replaces the root token by the chosen one. */
async function prepare(
  fetch: typeof globalThis.fetch,
  rootToken: string,
  { devKv: version, devRootToken }: ServerOptions,
): Promise<string> {
  const send = async (path: string, body: object): Promise<void> => {
    await fetch(path, {
      method: 'POST',
      headers: { 'X-Vault-Token': rootToken },
      body: JSON.stringify(body),
    });
  };
  if (version !== undefined)
    await send('/v1/sys/mounts/secret', {
      type: 'kv',
      options: { version },
      description: 'key/value secret storage',
    });
  if (devRootToken === undefined) return rootToken;
  await send('/v1/auth/token/create', {
    id: devRootToken,
    policies: ['root'],
    no_parent: true,
    no_default_policy: true,
  });
  await send('/v1/auth/token/revoke-self', {});
  return devRootToken;
}

function clusterText(
  facts: Facts,
  {
    folder,
    urls,
    caFile,
    keys,
    token,
  }: {
    readonly folder: string;
    readonly urls: readonly string[];
    readonly caFile: string;
    readonly keys: readonly string[];
    readonly token: string;
  },
): string {
  const prefix = facts.openbao ? 'BAO' : 'VAULT';
  const rows: (readonly [string, string])[] = [
    ['Cgo', 'disabled'],
    ['Cluster Parameters Path', folder],
    ['Log Level', 'info'],
    ...urls.map((url, index) => [`Node ${index} Api Address`, url] as const),
    ['Version', shortVersion(facts)],
    ...(facts.openbao ? [['Version Sha', commitOf(facts)] as const] : []),
  ];
  return `
==> ${facts.product} server configuration:

${table(rows)}
==> Three node dev mode is enabled

The unseal key and root token are reproduced below in case you
want to seal/unseal the Vault or play with authentication.

${keys.map((key, index) => `Unseal Key ${index + 1}: ${key}\n`).join('')}
Root Token: ${token}


Useful env vars:
${prefix}_TOKEN=${token}
${prefix}_ADDR=${urls[0] ?? ''}
${prefix}_CACERT=${caFile}
`;
}
