import type { Decision } from './decision.ts';
import type { Capability, ParameterRules, Permissions } from './policy.ts';

/** A decision with its reason. */
export interface Verdict extends Decision {
  readonly reason: string;
  /** Whether a control group must approve it first. */
  readonly needsApproval?: boolean;
}

/** One path pattern, with the merged permissions of all policies. */
export interface Rule {
  readonly pattern: string;
  capabilities: Set<Capability>;
  readonly granting: Map<Capability, string[]>;
  minWrappingSeconds: number;
  maxWrappingSeconds: number;
  allowedParameters: ParameterRules | undefined;
  deniedParameters: ParameterRules | undefined;
  requiredParameters: readonly string[];
  paginationLimit: number;
  keysFilter: string | undefined;
  /** What a control group must approve first. */
  controlled: ReadonlySet<string>;
  /** The policies that contain this pattern. */
  readonly policies: string[];
  /** A description of the rule, for the reason of a verdict. */
  where: string;
  /** Positive verdicts are cached: they never differ. */
  readonly verdicts: Map<Capability, Verdict>;
}

/** The settings of a rule that hide keys of a list or a scan (OpenBao). */
export type ListLimits = Readonly<Pick<Rule, 'paginationLimit' | 'keysFilter'>>;

export function firstRule(pattern: string, rules: Permissions, policy: string): Rule {
  return {
    pattern,
    capabilities: new Set(rules.capabilities),
    granting: new Map([...rules.capabilities].map(capability => [capability, [policy]])),
    minWrappingSeconds: rules.minWrappingSeconds,
    maxWrappingSeconds: rules.maxWrappingSeconds,
    allowedParameters: rules.allowedParameters,
    deniedParameters: rules.deniedParameters,
    requiredParameters: rules.requiredParameters,
    paginationLimit: rules.paginationLimit,
    keysFilter: rules.keysFilter,
    controlled: rules.controlled ?? new Set(),
    policies: [policy],
    where: `path "${pattern}" of ${policy}`,
    verdicts: new Map(),
  };
}

export function mergeRule(rule: Rule, more: Permissions, policy: string): void {
  if (!rule.policies.includes(policy)) {
    rule.policies.push(policy);
    rule.where += `, ${policy}`;
  }
  if (rule.capabilities.has('deny')) return;
  if (more.capabilities.has('deny')) {
    rule.capabilities = new Set<Capability>(['deny']);
    rule.allowedParameters = undefined;
    rule.deniedParameters = undefined;
    return;
  }
  for (const capability of more.capabilities) {
    rule.capabilities.add(capability);
    const names = rule.granting.get(capability);
    if (names === undefined) rule.granting.set(capability, [policy]);
    else names.push(policy);
  }
  rule.maxWrappingSeconds = smaller(rule.maxWrappingSeconds, more.maxWrappingSeconds);
  rule.minWrappingSeconds = smaller(rule.minWrappingSeconds, more.minWrappingSeconds);
  rule.controlled = new Set([...rule.controlled, ...(more.controlled ?? [])]);
  rule.paginationLimit = smaller(rule.paginationLimit, more.paginationLimit);
  rule.keysFilter ??= more.keysFilter;
  rule.allowedParameters = mergeParameters(rule.allowedParameters, more.allowedParameters);
  rule.deniedParameters = mergeParameters(rule.deniedParameters, more.deniedParameters);
  rule.requiredParameters = [...new Set([...rule.requiredParameters, ...more.requiredParameters])];
}

/** The smaller of two limits. 0 means none. */
function smaller(a: number, b: number): number {
  if (b <= 0) return a;
  return a === 0 ? b : Math.min(a, b);
}

function mergeParameters(
  known: ParameterRules | undefined,
  more: ParameterRules | undefined,
): ParameterRules | undefined {
  if (more === undefined || more.size === 0) return known;
  if (known === undefined) return more;
  const merged = new Map(known);
  for (const [name, values] of more) {
    const before = merged.get(name);
    const any = values.length === 0 || (before !== undefined && before.length === 0);
    merged.set(name, any ? [] : [...values, ...(before ?? [])]);
  }
  return merged;
}
