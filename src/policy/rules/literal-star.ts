import type { Problem } from '../finding.ts';
import type { PolicyBlock } from '../read-policy.ts';

/** Settings in which `*` stands for everything, so that a policy has a reason to deny exactly that value. */
const wildcardSetting =
  /^allowed_(domains|entity_aliases|extensions|origins|policies_glob|roles|users|\w+_sans)$|^bound_service_account/;

/**
 * Reports a lone `*` as the value of a parameter, which is not a wildcard. It is a warning, because a literal star may
 * be meant.
 */
export function literalStars({ capabilities, allowedParameters, deniedParameters }: PolicyBlock): Problem[] {
  if (capabilities.includes('deny')) return [];
  const denied = withStar(deniedParameters).filter(name => !wildcardSetting.test(name));
  return [
    ...report('allowed_parameters', withStar(allowedParameters)),
    ...report('denied_parameters', denied),
  ];
}

function withStar(rules: PolicyBlock['allowedParameters'] = {}): string[] {
  // Servers ignore the values of the name `*`.
  return Object.keys(rules).filter(name => name !== '*' && rules[name]?.includes('*'));
}

function report(key: string, parameters: readonly string[]): Problem[] {
  if (parameters.length === 0) return [];
  const names = parameters.map(name => JSON.stringify(name)).join(', ');
  const message = `in ${key}, "*" as a value of ${names} matches only a literal star; write [] for any value`;
  return [{ rule: 'literal-star', severity: 'warning', message }];
}
