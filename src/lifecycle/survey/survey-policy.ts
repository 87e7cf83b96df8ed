import type { SurveyOptions } from './survey-cluster.ts';

/**
 * Returns the text of an ACL policy for {@link surveyCluster}. It can change nothing and read no secret. It covers AppRole
 * at any mount of one segment, and transit and PKI at `transit/` and `pki/`: a wildcard there would also match KV secrets.
 */
export function surveyPolicy({ lookUpTokens }: Pick<SurveyOptions, 'lookUpTokens'> = {}): string {
  const rules = (capabilities: readonly string[], paths: readonly string[]): readonly string[] =>
    paths.map(path => `path "${path}" { capabilities = ["${capabilities.join('", "')}"] }\n`);
  const folders = [
    'auth/token/roles',
    'auth/+/role',
    'identity/mfa/login-enforcement',
    'transit/keys',
    'pki/roles',
  ];
  return [
    ...rules(
      ['read'],
      [
        'auth/token/lookup-self',
        'sys/auth',
        'sys/config/state/sanitized',
        'sys/ha-status',
        'sys/host-info',
        'sys/key-status',
        'sys/leases/count',
        'sys/loggers',
        'sys/metrics',
        'sys/mounts',
        'sys/policies/acl/*',
        'sys/rekey/backup',
        'sys/rekey/recovery-key-backup',
        'sys/storage/raft/autopilot/configuration',
        'sys/storage/raft/autopilot/state',
        'sys/storage/raft/configuration',
        ...folders.map(folder => `${folder}/+`),
      ],
    ),
    ...rules(
      ['read', 'sudo'],
      [
        'sys/audit',
        'sys/config/cors',
        'sys/generate-root/attempt',
        'sys/generate-root-token/attempt',
        'sys/rekey/init',
        'sys/rekey-recovery-key/init',
        'sys/rotate/config',
        'sys/rotate/recovery/backup',
        'sys/rotate/recovery/init',
        'sys/rotate/root/backup',
        'sys/rotate/root/init',
      ],
    ),
    ...rules(
      ['list'],
      ['sys/policies/acl/', 'sys/quotas/rate-limit/', ...folders.map(folder => `${folder}/`)],
    ),
    ...rules(['list', 'sudo'], lookUpTokens ? ['auth/token/accessors/'] : []),
    ...rules(['update'], lookUpTokens ? ['auth/token/lookup-accessor'] : []),
  ].join('');
}
