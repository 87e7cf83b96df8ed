import type { VaultClient } from '../../../client.ts';
import { isBlocked } from '../../../http/ignore-failure.ts';
import type { RaftConfiguration } from '../../../raft/routes.ts';
import { readShareDate } from '../../../seal/shares/share-date.ts';
import type { MountTable } from '../../../sys/routes.ts';
import type { BootstrapRun } from '../bootstrap-run.ts';
import { emergencyPlan } from '../emergency-login.ts';
import { type Subject, slashed } from './change.ts';
import { builtInPolicies, policyName } from './policies.ts';
import { roleName } from './roles.ts';

const builtInType = /^(?:ns_)?(?:system|identity|cubbyhole|token|agent_registry)$/;

/** Returns the resources that the cluster has and the plan does not, except for built-in ones. */
export async function findUnplanned(
  run: BootstrapRun,
  vault: VaultClient,
  raft: RaftConfiguration | undefined,
): Promise<Subject[]> {
  const { plan, nodes, call } = run;
  const parts = plan.emergencyLogin ? [plan, emergencyPlan] : [plan];
  const appRoles = parts.flatMap(part => Object.entries(part.appRoles ?? {}));
  // The plan does not declare what its `configure` function creates, so those resources count as unplanned.
  const planned = {
    member: nodes.map(node => run.memberOf(node, raft)?.node_id ?? node.id),
    audit: Object.keys(plan.audit ?? {}).map(slashed),
    mount: Object.keys(plan.mounts ?? {}).map(slashed),
    policy: [...builtInPolicies, ...parts.flatMap(part => Object.keys(part.policies ?? {}).map(policyName))],
    auth: appRoles.map(([mount]) => slashed(mount)),
    role: appRoles.flatMap(([mount, roles]) => Object.keys(roles).map(role => roleName(mount, role))),
  };
  const others = (kind: keyof typeof planned, present: readonly string[]): Subject[] =>
    present
      .filter(name => !planned[kind].includes(name))
      .sort()
      .map(name => ({ kind, name }));

  const methods = await vault.sys.auth.list(call);
  const roles: string[] = [];
  for (const mount of new Set(planned.auth)) {
    if (methods[mount]?.type !== 'approle') continue;
    for (const role of await vault.auth.approle(mount).listRoles(call)) roles.push(roleName(mount, role));
  }
  const policies: Subject[] = [];
  for (const policy of others('policy', await vault.sys.policies.list(call)))
    if (!(await isDatePolicy(vault, policy.name, call.signal))) policies.push(policy);
  return [
    ...others('member', raft?.servers.map(({ node_id }) => node_id) ?? []),
    // Only the root namespace has audit devices.
    ...others('audit', vault.requestNamespace ? [] : Object.keys(await vault.sys.audit.list(call))),
    ...others('mount', userMounts(await vault.sys.mounts.list(call))),
    ...policies,
    ...others('auth', userMounts(methods)),
    ...others('role', roles),
  ];
}

/**
 * Returns whether this is the comment-only policy in which a rekey records its date. No plan can contain it.
 */
async function isDatePolicy(
  vault: VaultClient,
  name: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  try {
    const { policy } = await vault.sys.policies.read(name, { signal });
    return /^(?:#.*\n)+$/.test(policy) && (await readShareDate(vault, name, signal)) !== undefined;
  } catch (error) {
    if (isBlocked(error)) return false;
    throw error;
  }
}

function userMounts(table: MountTable): string[] {
  return Object.entries(table).flatMap(([path, { type }]) => (builtInType.test(type) ? [] : [path]));
}
