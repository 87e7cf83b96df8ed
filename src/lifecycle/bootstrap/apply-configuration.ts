import type { VaultClient } from '../../client.ts';
import { NotConvergedError } from '../../seal/errors.ts';
import { applyAppRoles, applyAudit, applyMounts, applyPolicies } from './apply-plan.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { deliverCredentials } from './deliver-credentials.ts';

/**
 * Makes audit devices, engines, policies and roles as the plan has them, hands out credentials, and calls `configure`.
 *
 * @throws {@link NotConvergedError} with everything that is there and differs from the plan.
 */
export async function applyConfiguration(run: BootstrapRun, vault: VaultClient): Promise<void> {
  const { audit, mounts, policies, appRoles, configure } = run.plan;
  const done = (step: 'audit' | 'mounts' | 'policies' | 'approle', names: readonly string[]): void =>
    run.report(step, 'done', undefined, names.join(', '));
  const missing: string[] = [];
  if (audit !== undefined) {
    missing.push(...(await applyAudit(vault, audit, run.call)));
    if (missing.length === 0) done('audit', Object.keys(audit));
  }
  if (mounts !== undefined) {
    missing.push(...(await applyMounts(vault, mounts, run.call)));
    done('mounts', Object.keys(mounts));
  }
  if (policies !== undefined) {
    await applyPolicies(vault, policies, run.call);
    done('policies', Object.keys(policies));
  }
  if (appRoles !== undefined) {
    missing.push(...(await applyAppRoles(vault, appRoles, run.call)));
    done(
      'approle',
      Object.values(appRoles).flatMap(roles => Object.keys(roles)),
    );
  }
  // The root token stays alive: whoever fixes this needs it.
  if (missing.length > 0) throw new NotConvergedError('bootstrapCluster', missing);
  await deliverCredentials(run, vault, appRoles);
  if (configure !== undefined) {
    run.report('configure', 'started');
    await configure(vault);
    run.report('configure', 'done');
  }
}
