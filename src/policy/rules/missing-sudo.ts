import type { LintContext, Problem } from '../finding.ts';
import { allowsAnything } from '../grants.ts';
import { covers, exampleOf } from '../patterns.ts';
import type { PolicyBlock } from '../read-policy.ts';

/** Paths that need `sudo` on every server that has them. A live test compares them with the servers. */
export const sudoPaths: readonly string[] = [
  'auth/token/accessors',
  'auth/token/accessors/',
  'auth/token/revoke-orphan',
  'sys/activation-flags/oauth-resource-server/*',
  'sys/audit',
  'sys/audit/*',
  'sys/auth/*',
  'sys/config/auditing/*',
  'sys/config/cors',
  'sys/config/oauth-resource-server/*',
  'sys/config/ui/headers/*',
  'sys/internal/counters/activity/export',
  'sys/internal/inspect/*',
  'sys/leases',
  'sys/leases/lookup/*',
  'sys/leases/revoke-force/*',
  'sys/leases/revoke-prefix/*',
  'sys/plugins/catalog/*',
  'sys/plugins/runtimes/catalog/*',
  'sys/raw',
  'sys/raw/*',
  'sys/remount',
  'sys/replication/+/primary/secondary-token',
  'sys/replication/primary/secondary-token',
  'sys/replication/reindex',
  'sys/reporting/scan',
  'sys/revoke-force/*',
  'sys/revoke-prefix/*',
  'sys/rotate',
  'sys/rotate/keyring',
  'sys/rotate/root',
  'sys/seal',
  'sys/step-down',
  'sys/storage/raft/snapshot-auto/config/*',
];

export const ofPki: readonly string[] = ['root', 'root/sign-self-issued'];

/** A block for a root-protected path, without `sudo`. A broader block may leave such paths out on purpose. */
export function missingSudo(
  { path, capabilities }: PolicyBlock,
  { grants, mounts = [] }: LintContext,
): Problem | undefined {
  if (!allowsAnything(capabilities) || grants.of(path).has('sudo')) return undefined;
  const example = exampleOf(path);
  // next to other capabilities, "list" is often there by habit
  const asked =
    capabilities.every(name => name === 'list') && !example.endsWith('/')
      ? [example, `${example}/`]
      : [example];
  const ofMounts = mounts.flatMap(mount =>
    mount.type === 'pki' ? ofPki.map(rest => mount.path + rest) : [],
  );
  if (![...sudoPaths, ...ofMounts].some(pattern => asked.some(each => covers(pattern, each))))
    return undefined;
  return {
    rule: 'missing-sudo',
    severity: 'error',
    message: 'the server refuses this path without "sudo"; add it to this block',
  };
}
