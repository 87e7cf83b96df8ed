import type { VaultClient } from '../../client.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { applyAudit } from './changes/audit-devices.ts';
import { applyMounts } from './changes/mounts.ts';
import { applyPolicies } from './changes/policies.ts';
import { applyAppRoles } from './changes/roles.ts';
import { deliverCredentials } from './deliver-credentials.ts';

/**
 * Makes audit devices, engines, policies and roles as the plan has them, hands out credentials, and calls `configure`.
 *
 * @throws {@link NotConvergedError} with everything that cannot be made as the plan has it.
 */
export async function applyConfiguration(run: BootstrapRun, client: VaultClient): Promise<void> {
  // Old values from a standby would hide a difference.
  const vault = client.withReads('leader');
  const { audit, mounts, policies, appRoles, configure } = run.plan;
  const done = (step: 'audit' | 'mounts' | 'policies' | 'approle', names: readonly string[]): void =>
    run.report(step, 'done', undefined, names.join(', '));
  const { ledger } = run;
  if (audit !== undefined) {
    await applyAudit(run, vault, audit);
    if (!ledger.isStopped) done('audit', Object.keys(audit));
  }
  if (mounts !== undefined) {
    await applyMounts(run, vault, mounts);
    done('mounts', Object.keys(mounts));
  }
  if (policies !== undefined) {
    await applyPolicies(run, vault, policies);
    done('policies', Object.keys(policies));
  }
  if (appRoles !== undefined) {
    await applyAppRoles(run, vault, appRoles);
    done(
      'approle',
      Object.values(appRoles).flatMap(roles => Object.keys(roles)),
    );
  }
  // The root token stays alive: whoever fixes this needs it.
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
