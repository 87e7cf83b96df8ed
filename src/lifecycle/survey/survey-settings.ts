import type { VaultClient } from '../../client.ts';
import { type Duration, durationMs } from '../../core/duration.ts';
import { readKeyGeneration } from '../../seal/key-generation/read-key-generation.ts';
import type { KeyStatus } from '../../sys/routes.ts';
import { lacksNamespaces } from './scope.ts';
import { notAsked, type SeenList } from './seen.ts';
import { surveyNamespace, surveyNamespaces } from './survey-namespace.ts';
import { allFields, pickFields, type SurveyReader } from './survey-reader.ts';
import { maxSecretIds } from './survey-secret-ids.ts';
import { surveyedToken } from './survey-tokens.ts';
import type { ClusterSettings, LeaseTimes, NamespaceSettings } from './types/settings.ts';
import type { SurveyedNode } from './types/survey.ts';

interface Metrics {
  readonly Counters: readonly { readonly Name: string; readonly Sum: number }[];
  readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
}

export async function surveySettings(
  vault: VaultClient,
  reader: SurveyReader,
  { lookUpTokens, node }: { readonly lookUpTokens: boolean; readonly node: SurveyedNode },
): Promise<ClusterSettings> {
  // OpenBao 2.6 has both sets of endpoints, but sys/rekey responds with 500 for a backup that sys/rotate
  // wrote.
  const backups =
    node.product === 'openbao'
      ? ['sys/rotate/root/backup', 'sys/rotate/recovery/backup']
      : ['sys/rekey/backup', 'sys/rekey/recovery-key-backup'];
  const hasBackup = async (path: string): Promise<SeenList<boolean>[number]> => ({
    path,
    ...(await reader.read(vault, path, (): boolean => true, { absent: { statuses: [400], value: false } })),
  });
  const ownToken = reader.read(vault, 'auth/token/lookup-self', surveyedToken);
  const rotation = reader.read(
    vault,
    'sys/rotate/config',
    (data: { enabled: boolean; interval: Duration }) => ({
      enabled: data.enabled,
      seconds: durationMs(data.interval) / 1000,
    }),
  );
  const lookups = lookUpTokens ? { limit: maxSecretIds, used: 0 } : undefined;
  const root = allFields<NamespaceSettings>(surveyNamespace(vault, reader, lookups));
  const rest = allFields<Omit<ClusterSettings, keyof NamespaceSettings>>({
    namespaces: lacksNamespaces(node)
      ? []
      : ownToken.then(({ value }) => surveyNamespaces(vault, reader, { lookups, home: value?.namespace })),
    ownToken,
    // The sys/ mount cannot be tuned, so it always reports the system's default TTLs.
    leaseTimes: reader.read(
      vault,
      'sys/mounts/sys/tune',
      pickFields<LeaseTimes>('default_lease_ttl', 'max_lease_ttl'),
      {
        needs: ['data.default_lease_ttl', 'data.max_lease_ttl'],
      },
    ),
    shareBackups: Promise.all(backups.map(hasBackup)),
    // A rekey that keeps the number of shares can only be detected in a snapshot.
    keyMark: lookUpTokens
      ? reader.attempt(vault, 'sys/storage/raft/snapshot', ({ signal }) => readKeyGeneration(vault, signal))
      : notAsked('the generation of the key shares is in a snapshot; allow reading one with lookUpTokens'),
    keyInstalledAt: reader.read(vault, 'sys/key-status', (key: KeyStatus) =>
      new Date(key.install_time).toISOString(),
    ),
    rotatesKey: rotation.then(seen => (seen.unseen === undefined ? { value: seen.value.enabled } : seen)),
    keyRotationSeconds: rotation.then(({ value }) => value?.seconds),
    corsOrigins: reader.read(
      vault,
      'sys/config/cors',
      (data: { allowed_origins?: string[] }) => data.allowed_origins ?? [],
    ),
    rateLimits: reader.list(vault, 'sys/quotas/rate-limit'),
    rateLimitPaths: reader.readAll(vault, 'sys/quotas/rate-limit', (quota: { path: string }) => quota.path),
    irrevocableLeases: reader.read(
      vault,
      'sys/leases/count',
      (data: { lease_count: number }) => data.lease_count,
      { query: { type: 'irrevocable' } },
    ),
    metrics: reader.read(vault, 'sys/metrics', ({ Counters, Gauges }: Metrics) => ({
      auditFailures: Counters.filter(({ Name }) =>
        /\.audit\.(?:log_(?:request|response)_|sink[._])failure$/.test(Name),
      ).reduce((sum, { Sum }) => sum + Sum, 0),
      leases: Gauges.find(({ Name }) => Name.endsWith('.expire.num_leases'))?.Value,
    })),
  });
  return { ...(await root), ...(await rest) };
}
