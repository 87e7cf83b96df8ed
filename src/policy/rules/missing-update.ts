import type { LintContext, Problem } from '../finding.ts';
import { covers, exampleOf } from '../patterns.ts';
import type { BlockAccess } from '../read-policy.ts';
import { updateOnlyEnginePaths, updateOnlyPaths } from '../update-only-paths.ts';

/**
 * Reports `create` without `update` on a path where `create` allows nothing. It is a warning, because another policy of
 * the token may grant `update`, as `default` does for `sys/leases/renew`.
 */
export function missingUpdate(
  { path, capabilities }: BlockAccess,
  { grants, mounts }: LintContext,
): Problem | undefined {
  const merged = grants.of(path);
  if (!capabilities.includes('create') || merged.has('update') || merged.has('deny')) return undefined;
  const mount = mounts?.find(each => path.startsWith(each.path));
  const ofEngine = mount && updateOnlyEnginePaths.get(mount.type)?.map(rest => mount.path + rest);
  const example = exampleOf(path);
  if (!(ofEngine ?? updateOnlyPaths).some(pattern => covers(pattern, example))) return undefined;
  return {
    rule: 'missing-update',
    severity: 'warning',
    message:
      '"create" has no effect on this path, where even the first write is an update; grant "update" instead',
  };
}
