import type { Grants } from './grants.ts';
import { anyName, covers } from './patterns.ts';
import type { PolicyBlock } from './read-policy.ts';

interface Power {
  readonly paths: readonly string[];
  readonly needs: readonly string[];
  readonly what: string;
  /** The parameter that carries the rights. `allowed_parameters` can limit it. */
  readonly parameter?: string;
}

const rewrite = (...names: readonly string[]): Power => ({
  paths: names.flatMap(name => [`sys/policies/acl/${name}`, `sys/policy/${name}`]),
  needs: ['update'],
  what: 'rewrite its own policies',
  parameter: 'policy',
});

/** The rights that lead to all others. `lintPolicy` and `auditCluster` both go by this list. */
const powers: readonly Power[] = [
  rewrite('default', anyName),
  { ...rewrite(anyName), needs: ['create'], what: 'create any policy' },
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
  ...['create', 'update'].flatMap(write => [
    { paths: [`sys/auth/${anyName}`], needs: [write], what: 'write to the auth methods' },
    { paths: [`sys/raw/${anyName}`], needs: [write], what: 'write to the raw storage' },
  ]),
  { paths: [`sys/${anyName}`], needs: ['sudo'], what: 'use sudo on all of sys/' },
];

/**
 * Returns what a block lets a token do that only administrators should, such as `rewrite its own policies`.
 *
 * @param policy - The name of the block's policy, if it is known.
 */
export function powerOf(block: PolicyBlock, grants: Grants, policy?: string): string | undefined {
  return [...powers, ...(policy === undefined ? [] : [rewrite(policy)])].find(
    ({ paths, needs, parameter }) =>
      needs.some(name => block.capabilities.includes(name)) &&
      needs.every(name => grants.of(block.path).has(name)) &&
      (parameter === undefined || !limits(block, parameter)) &&
      paths.some(path => covers(block.path, path) && grants.at(path)?.path === block.path),
  )?.what;
}

/** An empty list of values allows any value. */
function limits({ allowedParameters: allowed }: PolicyBlock, parameter: string): boolean {
  return allowed !== undefined && (allowed[parameter] ?? allowed['*'])?.length !== 0;
}
