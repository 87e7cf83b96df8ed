import { type HclItem, type HclValue, isObject, keyOf, valuesOf } from '../../hcl/index.ts';
import { boolean, duration, integer, lastValue, strings, wrongShapes } from './values.ts';

const operations = ['create', 'read', 'update', 'delete', 'list', 'scan', 'patch'];
const noFactor = '"control_group" needs blocks such as factor "name" { … }';

/** Returns the reasons why OpenBao rejects this `control_group` item. */
export function openbaoGroupProblems(group: HclItem, needsControlledCapabilities: boolean): string[] {
  const members = itemsOf(group.value);
  return [
    ...unknownKeys(members, ['ttl', 'factor', 'self_auth_allowed']),
    ...wrongShapes(members, { self_auth_allowed: boolean }),
    ...groupProblems(members, factor => [
      ...unknownKeys(factor, ['controlled_capabilities', 'identity']),
      ...(needsControlledCapabilities && controlledBy(factor).length === 0
        ? ['before 2.7.3, a factor needs "controlled_capabilities"']
        : []),
      ...factorProblems(factor, operations, ['group_names']),
    ]),
  ];
}

/** Returns the reasons why Vault rejects this `control_group` item in a block with these capabilities. */
export function vaultGroupProblems(group: HclItem, capabilities: readonly string[]): string[] {
  return groupProblems(membersOf(group, 1), factor =>
    factorProblems(factor, capabilities, ['group_names', 'group_ids']),
  );
}

function groupProblems(
  members: readonly HclItem[],
  ofFactor: (factor: readonly HclItem[]) => string[],
): string[] {
  const factors = members.filter(item => keyOf(item, 0) === 'factor');
  if (factors.length === 0 || factors.some(({ keys }) => keys.length < 2)) return [noFactor];
  return [
    ...wrongShapes(members, { ttl: duration }),
    ...factors.flatMap(factor => ofFactor(membersOf(factor, 2))),
  ];
}

function factorProblems(
  factor: readonly HclItem[],
  controllable: readonly string[],
  groupKeys: readonly string[],
): string[] {
  const identity = valuesOf(factor, 'identity').flatMap(itemsOf);
  const problems = wrongShapes(factor, { controlled_capabilities: strings });
  if (controlledBy(factor).some(name => !controllable.includes(name)))
    problems.push(`"controlled_capabilities" can only have ${controllable.join(', ')}`);
  const hasGroups = groupKeys.some(key => lastValue(identity, key, strings)?.length);
  if (!hasGroups || (lastValue(identity, 'approvals', integer) ?? 0) < 1)
    problems.push('a factor needs an "identity" with a list of "group_names", and "approvals" of 1 or more');
  return problems;
}

function controlledBy(factor: readonly HclItem[]): string[] {
  return lastValue(factor, 'controlled_capabilities', strings) ?? [];
}

function unknownKeys(items: readonly HclItem[], known: readonly string[]): string[] {
  return items
    .map(item => keyOf(item, 0))
    .filter(key => !known.includes(key))
    .map(key => `unknown key ${JSON.stringify(key)} in "control_group"; use one of ${known.join(', ')}`);
}

/**
 * Returns the items nested below the first `keys` keys of an item. The JSON parser flattens objects that
 * contain only objects into one item with several keys.
 */
function membersOf(item: HclItem, keys: number): readonly HclItem[] {
  return item.keys.length > keys ? [{ ...item, keys: item.keys.slice(keys) }] : itemsOf(item.value);
}

function itemsOf(value: HclValue | undefined): readonly HclItem[] {
  return isObject(value) ? value.items : [];
}
