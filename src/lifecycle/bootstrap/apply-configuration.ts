import type { VaultClient } from '../../client.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { applyAudit } from './changes/audit-devices.ts';
import { applyMounts } from './changes/mounts.ts';
import { applyPolicies } from './changes/policies.ts';
import { applyAppRoles } from './changes/roles.ts';
import { deliverCredentials } from './deliver-credentials.ts';

/**
 * Applies the plan's audit devices, secrets engines, policies and roles, delivers credentials, and calls
 * `configure`.
 *
 * @throws {@link NotConvergedError} listing the differences from the plan that cannot be resolved.
 */
export async function applyConfiguration(run: BootstrapRun, client: VaultClient): Promise<void> {
  // Stale reads from a standby could hide a difference.
  const vault = client.withReads('leader');
  const { audit, mounts, policies, appRoles, configure } = run.plan;
  const done = (step: 'audit' | 'mounts' | 'policies' | 'approle', names: readonly string[]): void =>
    run.report(step, 'done', undefined, names.join(', '));
  const { ledger } = run;
  if (audit !== undefined) {
    run.advance('audit');
    await applyAudit(run, vault, audit);
    if (!ledger.isStopped) done('audit', Object.keys(audit));
  }
  if (mounts !== undefined) {
    run.advance('mounts');
    await applyMounts(run, vault, mounts);
    done('mounts', Object.keys(mounts));
  }
  if (policies !== undefined) {
    run.advance('policies');
    await applyPolicies(run, vault, policies);
    done('policies', Object.keys(policies));
  }
  if (appRoles !== undefined) {
    run.advance('approle');
    await applyAppRoles(run, vault, appRoles);
    done(
      'approle',
      Object.values(appRoles).flatMap(roles => Object.keys(roles)),
    );
  }
  // Throwing here leaves the root token valid, because the operator needs it to resolve the conflict.
  ledger.throwIfStopped();
  await deliverCredentials(run, vault, appRoles);
  if (configure === undefined) return;
  if (ledger.planOnly) ledger.notes.push('a run also calls "configure", whose changes a dry run cannot show');
  else {
    run.report('configure', 'started');
    await configure(client);
    run.report('configure', 'done');
  }
}
