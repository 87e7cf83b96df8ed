import type { LintContext, Problem } from '../finding.ts';
import { anyName, covers } from '../patterns.ts';
import type { PolicyBlock } from '../read-policy.ts';

interface Power {
  readonly paths: readonly string[];
  readonly needs: readonly string[];
  readonly what: string;
  /** The parameter that carries the rights. `allowed_parameters` can limit it. */
  readonly parameter: string;
}

const powers: readonly Power[] = [
  {
    paths: [
      'sys/policies/acl/default',
      'sys/policy/default',
      `sys/policies/acl/${anyName}`,
      `sys/policy/${anyName}`,
    ],
    needs: ['update'],
    what: 'rewrite its own policies',
    parameter: 'policy',
  },
  {
    paths: ['auth/token/create', 'auth/token/create-orphan'],
    needs: ['update', 'sudo'],
    what: 'create tokens with any policy but root',
    parameter: 'policies',
  },
  {
    paths: [`auth/token/roles/${anyName}`],
    needs: ['update'],
    what: 'add any policy to a token role',
    parameter: 'allowed_policies',
  },
  {
    paths: ['identity/entity', 'identity/group'].flatMap(kind => [
      kind,
      `${kind}/id/${anyName}`,
      `${kind}/name/${anyName}`,
    ]),
    needs: ['update'],
    what: 'add any policy to an entity or a group',
    parameter: 'policies',
  },
];

/** A block with which a token can hand out rights that it does not have. */
export function escalation(block: PolicyBlock, { grants }: LintContext): Problem | undefined {
  const power = powers.find(
    ({ paths, needs, parameter }) =>
      needs.some(name => block.capabilities.includes(name)) &&
      needs.every(name => grants.of(block.path).has(name)) &&
      !limits(block, parameter) &&
      paths.some(path => covers(block.path, path) && grants.at(path)?.path === block.path),
  );
  return (
    power && {
      rule: 'escalation',
      severity: 'warning',
      message: `lets a token ${power.what}; grant this to administrators only`,
    }
  );
}

/** An empty list of values allows any value. */
function limits({ allowedParameters: allowed }: PolicyBlock, parameter: string): boolean {
  return allowed !== undefined && (allowed[parameter] ?? allowed['*'])?.length !== 0;
}
