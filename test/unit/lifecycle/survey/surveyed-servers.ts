import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { VaultClient } from '../../../../src/client.ts';
import type { Clock } from '../../../../src/core/clock.ts';
import {
  type AuditOptions,
  auditCluster,
  type ClusterSurvey,
  type Finding,
  surveyCluster,
} from '../../../../src/lifecycle/survey/index.ts';
import {
  type CertificateAuthority,
  createCertificateAuthority,
  type Flavor,
  initAndUnseal,
  type ServerCluster,
  type StartOptions,
  serverAvailable,
  startCluster,
} from '../../../servers/index.ts';

export interface SurveyedServers extends AsyncDisposable {
  readonly cluster: ServerCluster;
  readonly root: VaultClient;
  readonly rootToken: string;
  readonly keys: readonly string[];
  survey(): Promise<ClusterSurvey>;
  audit(options?: AuditOptions): Promise<readonly Finding[]>;
  /** Runs the `fix` of a finding in a shell, with the product's own command line. Commands in comments are run too. */
  applyFix(finding: Finding): Promise<void>;
}

export const inDays = (days: number): Date => new Date(Date.now() + days * 86_400_000);

/** Settings that no check objects to. */
export const soundConfig = 'default_lease_ttl = "1h"\ntelemetry { prometheus_retention_time = "1m" }\n';

export function lastingAuthority(name?: string): CertificateAuthority {
  const authority = createCertificateAuthority(name);
  return { ...authority, issue: request => authority.issue({ notAfter: inDays(800), ...request }) };
}

export function binaryOf(flavor: Flavor): string {
  const server = serverAvailable(flavor.id);
  if (!server.ok) throw new Error(server.reason);
  return server.path;
}

export function clientOf({ first, nodes, caPem }: ServerCluster, token?: string, clock?: Clock): VaultClient {
  return new VaultClient({
    address: first.address,
    nodes: nodes.map(node => node.address),
    token,
    clock,
    ...(caPem && { tls: { ca: caPem } }),
  });
}

export async function startSurveyed(
  flavor: Flavor,
  { shares = 3, threshold = 2, ...options }: StartOptions & { shares?: number; threshold?: number } = {},
): Promise<SurveyedServers> {
  const cluster = await startCluster({
    flavor: flavor.id,
    storage: 'inmem',
    tls: lastingAuthority(),
    extra: soundConfig,
    ...options,
  });
  const { keys, rootToken } = await initAndUnseal(cluster, { shares, threshold });
  const root = clientOf(cluster, rootToken);
  const survey = (): Promise<ClusterSurvey> => surveyCluster(root, { timeoutMs: 60_000, lookUpTokens: true });
  return {
    cluster,
    root,
    rootToken,
    keys,
    survey,
    audit: async more => auditCluster(await survey(), more),
    async applyFix({ fix = 'false' }) {
      const env = {
        PATH: dirname(binaryOf(flavor)),
        HOME: cluster.folder,
        VAULT_ADDR: cluster.first.address,
        VAULT_TOKEN: rootToken,
        VAULT_CACERT: join(cluster.folder, 'ca.pem'),
      };
      writeFileSync(env.VAULT_CACERT, cluster.caPem ?? '');
      await promisify(execFile)('/bin/sh', ['-ec', fix.replace(/^# Only if [^:]+: /gm, '')], {
        env,
        cwd: cluster.folder,
      });
    },
    [Symbol.asyncDispose]: cluster.stop,
  };
}
