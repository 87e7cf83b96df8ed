import type { AppRoleApi } from '../../auth/approle.ts';
import type { VaultClient } from '../../client.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { isLeaderUnavailable } from '../../cluster/find-leader.ts';
import { isVaultError } from '../../core/errors.ts';
import { pollCall, pollUntil } from '../../core/poll.ts';
import type { AnyBootstrapPlan } from './bootstrap-plan.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { roleName } from './changes/roles.ts';

/**
 * Passes the credentials of each role that has no secret_id yet to the plan's `deliver`. A secret_id is
 * registered with the server only after it has been stored. An interrupted run therefore leaves no valid
 * secret_id that nobody has, and the next run creates a new one.
 *
 * Request: `LIST /auth/{approle}/role/{role}/secret-id`, `GET .../role-id`, `POST .../custom-secret-id`.
 */
export async function deliverCredentials(
  run: BootstrapRun,
  root: VaultClient,
  appRoles: AnyBootstrapPlan['appRoles'] = {},
): Promise<void> {
  const { deliver } = run.plan;
  const { ledger } = run;
  if (!deliver || ledger.isStopped) return;
  for (const [mount, roles] of Object.entries(appRoles)) {
    const approle = root.auth.approle(mount);
    for (const [role, request] of Object.entries(roles)) {
      if (request.bind_secret_id === false) continue;
      const name = roleName(mount, role);
      const exists = !ledger.isOnlyPlanned({ kind: 'role', name });
      if (exists && (await approle.listSecretIdAccessors(role, run.call)).length > 0) continue;
      await ledger.apply({ action: 'create', kind: 'secret-id', name, fields: {} }, async () => {
        const role_id = await approle.readRoleId(role, run.call);
        const secret_id = crypto.randomUUID();
        await deliver({ mount, role, role_id, secret_id });
        await register(run, approle, role, secret_id);
        run.report('approle', 'progress', undefined, `the credentials of ${role} were delivered`);
      });
    }
  }
}

/**
 * Registers a secret_id, retrying through an election. "Already registered" means that an attempt whose
 * response was lost has succeeded.
 */
async function register(
  run: BootstrapRun,
  approle: AppRoleApi,
  role: string,
  secret_id: string,
): Promise<void> {
  await pollUntil(
    async (signal, failed) => {
      try {
        await approle.createCustomSecretId(role, { secret_id }, pollCall(signal, failed));
        return true;
      } catch (error) {
        if (isVaultError(error) && /already registered/.test(error.message)) return true;
        if (!isLeaderUnavailable(error)) throw error;
        failed(error);
        return false;
      }
    },
    registered => registered,
    {
      ...run.pollOptions(run.nodes[0] as ClusterNode, 500),
      missing: () =>
        `the secret_id of role ${role}, which was delivered and does not work yet; run this again for another one`,
    },
  );
}
