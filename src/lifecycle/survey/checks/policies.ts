import { isVaultError } from '../../../core/errors.ts';
import { Grants } from '../../../policy/grants.ts';
import { anyName } from '../../../policy/patterns.ts';
import { powerOf } from '../../../policy/powers.ts';
import { type PolicyBlock, readPolicy } from '../../../policy/read-policy.ts';
import type { Check, Inspection } from '../inspection.ts';

/** What the `default` policy of either product allows when it is new. */
const shipped = [
  [/^(?:auth\/token\/lookup-self|sys\/internal\/ui\/resultant-acl)$/, ['read']],
  [/^identity\/entity\/(id|name)\/\{\{identity\.entity\.\1\}\}$/, ['read']],
  [/^auth\/token\/(?:renew|revoke)-self$/, ['update']],
  [/^sys\/(?:capabilities-self|renew|leases\/(?:renew|lookup)|control-group\/request)$/, ['update']],
  [/^sys\/(?:wrapping\/(?:wrap|lookup|unwrap)|tools\/hash(?:\/\*)?)$/, ['update']],
  [/^identity\/oidc\/provider\/\+\/authorize$/, ['read', 'update']],
  [/^cubbyhole\/\*$/, ['create', 'read', 'update', 'delete', 'list']],
] as const;

export const policyChecks: readonly Check[] = [
  {
    id: 'POL-1',
    severity: 'high',
    title: "Only your administrators' policies have their power",
    advice: 'Narrow the policy. If it is meant for administrators, name it in adminPolicies.',
    run(it) {
      for (const [name, power] of powerfulPolicies(it)) it.fail(`the policy "${name}" ${power}`);
    },
  },
  {
    id: 'POL-2',
    severity: 'medium',
    title: 'The default policy allows no more than it came with',
    advice: 'Move these rules into a policy of their own.',
    run(it) {
      for (const { path, capabilities } of policies(it).get('default') ?? []) {
        const usual: readonly string[] = shipped.find(([pattern]) => pattern.test(path))?.[1] ?? [];
        const added = capabilities.filter(capability => !usual.includes(capability));
        if (added.length > 0 && !added.includes('deny'))
          it.fail(`every token has ${added.join(', ')} on ${path}`);
      }
    },
  },
  {
    id: 'POL-3',
    severity: 'medium',
    title: 'No AppRole reads a whole KV mount',
    advice: 'Give each service a folder, and allow only that.',
    run(it) {
      const all = policies(it);
      const mounts = it.see(it.settings?.mounts)?.filter(({ type }) => type === 'kv') ?? [];
      for (const [role, { token_policies }] of it.each(it.settings?.appRoles)) {
        const rules = (token_policies ?? []).flatMap(name =>
          isAdmin(it, name) ? [] : (all.get(name) ?? []),
        );
        const grants = new Grants(rules);
        for (const { path, version } of mounts)
          if (grants.at(path + (version === '2' ? 'data/' : '') + anyName)?.capabilities.has('read'))
            it.fail(`${role} can read all of ${path}`);
      }
    },
  },
];

/** The policies that have an administrator's power and are not meant to, each with what it can do. */
export function powerfulPolicies(it: Inspection): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const [name, rules] of policies(it)) {
    if (isAdmin(it, name)) continue;
    const grants = new Grants(rules);
    for (const block of rules) {
      const power = powerOf(block, grants, name);
      if (power !== undefined && !found.has(name)) found.set(name, `lets a token ${power} (${block.path})`);
    }
  }
  return found;
}

function isAdmin(it: Inspection, name: string): boolean {
  return it.options.adminPolicies?.includes(name) === true;
}

function policies(it: Inspection): ReadonlyMap<string, readonly PolicyBlock[]> {
  const found = new Map<string, readonly PolicyBlock[]>();
  for (const [path, text] of it.each(it.settings?.policies)) {
    try {
      if (text !== '') found.set(path.slice('sys/policies/acl/'.length), readPolicy(text));
    } catch (error) {
      if (!isVaultError(error)) throw error;
      it.unknown(`${path}: ${error.message}`);
    }
  }
  return found;
}
