import type { VaultClient } from '../../client.ts';
import type { BootstrapPlan } from './bootstrap-plan.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { applyPolicies } from './changes/policies.ts';
import { applyAppRoles } from './changes/roles.ts';
import { deliverCredentials } from './deliver-credentials.ts';

const policyName = 'emergency-generate-root';

const policy = `# May generate a root token, which also takes a threshold of key shares.
# OpenBao
path "sys/generate-root-token/attempt" { capabilities = ["create", "read", "update", "delete"] }
path "sys/generate-root-token/update"  { capabilities = ["create", "update"] }
# Vault
path "sys/generate-root/attempt" { capabilities = ["create", "read", "update", "delete"] }
path "sys/generate-root/update"  { capabilities = ["create", "update"] }

path "auth/token/lookup-self" { capabilities = ["read"] }
path "auth/token/renew-self"  { capabilities = ["update"] }
path "auth/token/revoke-self" { capabilities = ["update"] }
`;

/** The role has its own mount, so that it still works if someone disables the administrator's auth method. */
const roles = {
  emergency: {
    emergency: {
      token_policies: [policyName],
      token_no_default_policy: true,
      token_ttl: '4h',
      secret_id_ttl: 0,
      secret_id_num_uses: 0,
    },
  },
};

const policies = { [policyName]: policy };

/** What `emergencyLogin` adds to a plan. */
export const emergencyPlan: Pick<BootstrapPlan, 'policies' | 'appRoles'> = { policies, appRoles: roles };

/** Creates the break-glass login if the plan asks for it, and delivers its credentials. */
export async function applyEmergencyLogin(run: BootstrapRun, vault: VaultClient): Promise<void> {
  if (run.plan.emergencyLogin !== true) return;
  await applyPolicies(run, vault, policies);
  await applyAppRoles(run, vault, roles);
  run.ledger.throwIfStopped();
  await deliverCredentials(run, vault, roles);
  run.hasEmergencyLogin = true;
}
