import type { HclNumber, HclPlain } from '../../hcl/decode-hcl.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import type { Rule } from './acl-rule.ts';
import type { ParameterRules } from './policy.ts';

/** A rule as the web interface gets it: its capabilities and limits. */
export function shownRule(rule: Rule, capabilities: readonly string[]): JsonObject {
  return {
    capabilities,
    allowed_parameters: parameters(rule.allowedParameters),
    denied_parameters: parameters(rule.deniedParameters),
    required_parameters: rule.requiredParameters.length > 0 ? rule.requiredParameters : undefined,
    min_wrapping_ttl: rule.minWrappingSeconds || undefined,
    max_wrapping_ttl: rule.maxWrappingSeconds || undefined,
  };
}

function parameters(rules: ParameterRules | undefined): JsonObject | undefined {
  if (rules === undefined || rules.size === 0) return undefined;
  return Object.fromEntries([...rules].map(([name, values]) => [name, values.map(plain)]));
}

function plain(value: HclPlain): Json {
  if (typeof value !== 'object') return value;
  if (Array.isArray(value)) return (value as readonly HclPlain[]).map(plain);
  if (isNumber(value as HclNumber)) return (value as HclNumber).number;
  const members = value as { readonly [name: string]: HclPlain };
  return Object.fromEntries(Object.entries(members).map(([name, member]) => [name, plain(member)]));
}

function isNumber({ number, integer }: Partial<HclNumber>): boolean {
  return typeof number === 'number' && typeof integer === 'boolean';
}
