import { DuplicateArgumentError } from '../../hcl/hcl-tree.ts';
import { type HclItem, keyOf } from '../../hcl/index.ts';
import { blockKeys, capabilityNames } from '../../hcl/policy-keywords.ts';
import type { PolicyFinding, Product } from '../finding.ts';
import type { ParsedPolicy, PolicyBlock } from '../read-policy.ts';
import { openbaoGroupProblems, vaultGroupProblems } from './control-group.ts';
import { keysFilterProblem } from './keys-filter.ts';
import { duration, integer, lastValue, parameters, string, strings, time, wrongShapes } from './values.ts';

/** Vault 2.0 parses policies as 1.21 does, so one entry covers both. */
const servers = [
  { id: 'openbao-2.6', product: 'openbao', name: 'OpenBao 2.6' },
  { id: 'openbao-2.7', product: 'openbao', name: 'OpenBao 2.7' },
  { id: 'openbao-2.7', product: 'openbao', name: 'OpenBao 2.7', since: '2.7.3' },
  { id: 'vault-1.21', product: 'vault', name: 'Vault' },
] as const;

type Server = (typeof servers)[number];
type Rejection = Pick<PolicyFinding, 'path' | 'line' | 'message'>;

const keysFilter = 'list_scan_response_keys_filter_path';

const shapes = {
  denied_parameters: parameters,
  required_parameters: strings,
  mfa_methods: strings,
  subscribe_event_types: strings,
  pagination_limit: integer,
  expiration: time,
  [keysFilter]: string,
};

/**
 * Returns the reasons why servers would reject a policy. They are errors if all candidate servers reject it,
 * and warnings otherwise.
 */
export function findRejections(
  text: string,
  policy: ParsedPolicy,
  product: Product | undefined,
): PolicyFinding[] {
  const candidates = servers.filter(server => server.product === (product ?? server.product));
  const found = new Map<string, Rejection & { readonly by: Set<string> }>();
  // A key with the path itself would copy it for each rejection.
  const pathIds = new Map<string, number>();
  const rejectingServers = new Set<Server>();
  for (const server of candidates) {
    for (const rejection of [
      ...textRejections(text, policy, server),
      ...policy.blocks.flatMap(block => blockRejections(block, server)),
    ]) {
      const { path, line, message } = rejection;
      if (!pathIds.has(path)) pathIds.set(path, pathIds.size);
      const key = `${pathIds.get(path)} ${line} ${message}`;
      found.set(key, { ...rejection, by: new Set(found.get(key)?.by).add(server.name) });
      rejectingServers.add(server);
    }
  }
  return [...found.values()].map(({ by, message, ...place }) => ({
    rule: 'refused',
    severity: rejectingServers.size === candidates.length ? 'error' : 'warning',
    ...place,
    message: `refused by ${servers.every(({ name }) => by.has(name)) ? 'every server' : [...by].join(' and ')}: ${message}`,
  }));
}

function textRejections(text: string, { items, duplicate }: ParsedPolicy, { product }: Server): Rejection[] {
  const at = (line: number, message: string): Rejection => ({ path: '', line, message });
  if (text === '') return [at(1, 'the policy is empty; write a comment if it should allow nothing')];
  if (duplicate && product === 'vault')
    return [at(duplicate instanceof DuplicateArgumentError ? duplicate.line : 0, duplicate.message)];
  return wrongShapes(items, { name: string }).map(problem => at(1, problem));
}

function blockRejections(block: PolicyBlock, server: Server): Rejection[] {
  const { path, line, items } = block;
  const capabilities = [...new Set(block.capabilities)];
  // After a "deny", servers skip the remaining capabilities and most constraints.
  const denies = capabilities.includes('deny');
  const read = denies ? capabilities.slice(0, capabilities.indexOf('deny')) : capabilities;
  const groups = items.filter(item => keyOf(item, 0) === 'control_group');
  const problems = [
    ...unsupported(
      'key',
      items.map(item => keyOf(item, 0)),
      blockKeys[server.id],
    ),
    ...unsupported('capability', read, capabilityNames[server.id]),
    ...wrongShapes(items, shapes),
    ...(denies ? [] : limitProblems(items, capabilities)),
    ...(server.id === 'openbao-2.7'
      ? groups.flatMap(group => openbaoGroupProblems(group, !('since' in server)))
      : []),
    ...(server.product === 'vault' && !denies
      ? groups.flatMap(group => vaultGroupProblems(group, capabilities))
      : []),
  ];
  return problems.map(message => ({ path, line, message }));
}

function unsupported(kind: string, words: readonly string[], known: readonly string[]): string[] {
  return words
    .filter(word => !known.includes(word))
    .map(word => `the ${kind} "${word}" is not supported; remove it`);
}

function limitProblems(items: readonly HclItem[], capabilities: readonly string[]): string[] {
  const problems = wrongShapes(items, { min_wrapping_ttl: duration, max_wrapping_ttl: duration });
  const min = lastValue(items, 'min_wrapping_ttl', duration);
  const max = lastValue(items, 'max_wrapping_ttl', duration);
  if (min && max && max < min) problems.push('"max_wrapping_ttl" must not be less than "min_wrapping_ttl"');
  const template = lastValue(items, keysFilter, string);
  const filterProblem = template && keysFilterProblem(template, capabilities);
  return filterProblem ? [...problems, `"${keysFilter}" ${filterProblem}`] : problems;
}
