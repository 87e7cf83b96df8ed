import type { VaultClient } from '../../client.ts';
import type { KeyStatus, MountInfo, MountTable, Policy } from '../../sys/routes.ts';
import { allFields, type Look } from './look.ts';
import type { Seen, SeenList } from './seen.ts';
import { type SurveyedToken, surveyedToken, surveyTokens } from './survey-tokens.ts';
import {
  type SurveyedAppRole,
  type SurveyedMfa,
  type SurveyedTokenRole,
  surveyedAppRole,
  surveyedMfa,
  surveyedTokenRole,
} from './surveyed-roles.ts';

/** A secrets engine or an auth method. */
export interface SurveyedMount extends Pick<MountInfo, 'type' | 'accessor' | 'config'> {
  /** Such as `secret/` or `auth/approle/`. */
  readonly path: string;
  /** Its option `version`. */
  readonly version: string | undefined;
}

/** What is the same on all nodes, in the root namespace. */
export interface ClusterSettings {
  readonly mounts: Seen<readonly SurveyedMount[]>;
  readonly authMethods: Seen<readonly SurveyedMount[]>;
  /** The text of each ACL policy. */
  readonly policies: SeenList<string>;
  readonly ownToken: Seen<SurveyedToken>;
  /** Root tokens, and tokens that need never end. */
  readonly tokens: SeenList<SurveyedToken>;
  readonly tokenRoles: SeenList<SurveyedTokenRole>;
  readonly appRoles: SeenList<SurveyedAppRole>;
  readonly mfa: SeenList<SurveyedMfa>;
  /** For each transit key and PKI role: its risky options that are on. */
  readonly transitKeys: SeenList<readonly string[]>;
  readonly pkiRoles: SeenList<readonly string[]>;
  /** Whether encrypted key shares of a rekey are still in storage. */
  readonly shareBackups: SeenList<boolean>;
  readonly keyInstalledAt: Seen<string>;
  readonly rotatesKey: Seen<boolean>;
  readonly corsOrigins: Seen<readonly string[]>;
  readonly rateLimits: Seen<readonly string[]>;
  readonly irrevocableLeases: Seen<number>;
  /** From the leader's last interval of 10 seconds. */
  readonly metrics: Seen<{ readonly auditFailures: number; readonly leases: number | undefined }>;
}

interface Metrics {
  readonly Counters: readonly { readonly Name: string; readonly Sum: number }[];
  readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
}

export function surveySettings(
  vault: VaultClient,
  look: Look,
  { lookUpTokens, isOpenBao }: { readonly lookUpTokens: boolean; readonly isOpenBao: boolean },
): Promise<ClusterSettings> {
  const mounts = look.read(vault, 'sys/mounts', mountsBelow(''));
  const authMethods = look.read(vault, 'sys/auth', mountsBelow('auth/'));
  const inEach = async <Data, Value>(
    type: string,
    folder: string,
    keep: (data: Data) => Value,
  ): Promise<SeenList<Value>> => {
    const [path, table] = type === 'approle' ? ['sys/auth', await authMethods] : ['sys/mounts', await mounts];
    if (table.unseen !== undefined) return [{ path, unseen: table.unseen }];
    const lists: SeenList<Value>[] = [];
    for (const mount of table.value)
      if (mount.type === type) lists.push(await look.readAll(vault, mount.path + folder, keep));
    return lists.flat();
  };
  // OpenBao 2.6 has both, but answers 500 at sys/rekey for a backup that sys/rotate wrote.
  const backups = isOpenBao
    ? ['sys/rotate/root/backup', 'sys/rotate/recovery/backup']
    : ['sys/rekey/backup', 'sys/rekey/recovery-key-backup'];
  const hasBackup = async (path: string): Promise<SeenList<boolean>[number]> => ({
    path,
    ...(await look.read(vault, path, (): boolean => true, { absent: { statuses: [400], value: false } })),
  });
  return allFields<ClusterSettings>({
    mounts,
    authMethods,
    policies: look.readAll(vault, 'sys/policies/acl', ({ policy }: Policy) => policy),
    ownToken: look.read(vault, 'auth/token/lookup-self', surveyedToken),
    tokens: surveyTokens(vault, look, lookUpTokens),
    tokenRoles: look.readAll(vault, 'auth/token/roles', surveyedTokenRole),
    appRoles: inEach('approle', 'role', surveyedAppRole),
    mfa: look.readAll(vault, 'identity/mfa/login-enforcement', surveyedMfa),
    transitKeys: inEach(
      'transit',
      'keys',
      switchedOn('exportable', 'allow_plaintext_backup', 'deletion_allowed'),
    ),
    pkiRoles: inEach('pki', 'roles', switchedOn('allow_any_name')),
    shareBackups: Promise.all(backups.map(hasBackup)),
    keyInstalledAt: look.read(vault, 'sys/key-status', (key: KeyStatus) =>
      new Date(key.install_time).toISOString(),
    ),
    rotatesKey: look.read(vault, 'sys/rotate/config', (data: { enabled: boolean }) => data.enabled),
    corsOrigins: look.read(
      vault,
      'sys/config/cors',
      (data: { allowed_origins?: string[] }) => data.allowed_origins ?? [],
    ),
    rateLimits: look.list(vault, 'sys/quotas/rate-limit'),
    irrevocableLeases: look.read(
      vault,
      'sys/leases/count',
      (data: { lease_count: number }) => data.lease_count,
      { query: { type: 'irrevocable' } },
    ),
    metrics: look.read(vault, 'sys/metrics', ({ Counters, Gauges }: Metrics) => ({
      auditFailures: Counters.filter(({ Name }) =>
        /\.audit\.(?:log_(?:request|response)_|sink[._])failure$/.test(Name),
      ).reduce((sum, { Sum }) => sum + Sum, 0),
      leases: Gauges.find(({ Name }) => Name.endsWith('.expire.num_leases'))?.Value,
    })),
  });
}

function mountsBelow(prefix: string): (table: MountTable) => readonly SurveyedMount[] {
  return table =>
    Object.entries(table).map(([path, { type, accessor, config, options }]) => ({
      path: prefix + path,
      type,
      accessor,
      config: { ...config },
      version: options?.['version'],
    }));
}

function switchedOn(
  ...names: readonly string[]
): (data: Readonly<Record<string, unknown>>) => readonly string[] {
  return data => names.filter(name => data[name] === true);
}
