import {
  decodeInt,
  decodeStrings,
  goTypeOf,
  isObject,
  tokenText,
  valuesOf,
  wrongNode,
} from '../../hcl/decode-hcl.ts';
import { HclError, type HclItem, type HclValue } from '../../hcl/hcl-tree.ts';
import { type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import { multiError } from '../wire/server-error.ts';
import type { Capability } from './policy.ts';

/**
 * Checks a `control_group` block as each server does, and returns what must be approved. OpenBao 2.7 has control
 * groups; Vault ignores them without a license.
 */
export function readControlGroup(
  group: HclValue | undefined,
  where: string,
  capabilities: ReadonlySet<Capability>,
  flavor: FakeFlavor,
): ReadonlySet<string> | undefined {
  if (group === undefined) return undefined;
  if (vaultFlavors.includes(flavor)) {
    checkAsVault(group, where, capabilities);
    return undefined;
  }
  const handling = (problem: string): HclError =>
    new HclError(`error handling control_group: ${multiError(problem)}`);
  if (!isObject(group)) throw handling(`cannot check HCL keys of type ${goTypeOf(group)}`);
  const unknown = group.items.flatMap(({ keys }) => keys[0] ?? []).find(key => !members.has(tokenText(key)));
  if (unknown) {
    throw handling(`invalid key ${goQuote(tokenText(unknown))} on line ${unknown.position.line}`);
  }
  const factors = factorsOf(group.items);
  if (factors.length === 0) throw handling('requires at least one factor but had none');
  const controlled = factors.map(members => capabilitiesOf(members));
  const missing = controlled.findIndex(names => names.length === 0);
  if (missing !== -1) throw handling(`factor ${missing}: missing controlled capabilities`);
  const wrong = controlled.flat().filter(name => !operations.has(name));
  if (wrong.length > 0) throw handling(`path control_group Operation(s) not valid: ${wrong.join(', ')}`);
  const unapproved = factors.findIndex(factor => approvalsOf(factor) <= 0);
  if (unapproved !== -1) throw handling(`factor ${unapproved}: missing required approvals`);
  return new Set(controlled.flat());
}

function checkAsVault(group: HclValue, where: string, capabilities: ReadonlySet<Capability>): void {
  if (!isObject(group)) {
    const { message } = wrongNode(
      group,
      `root.control_group: not an object type for struct (${goTypeOf(group)})`,
    );
    throw new HclError(`${where} ${message}`);
  }
  const factors = factorsOf(group.items);
  if (factors.length === 0) throw new HclError('no control group factors provided');
  for (const factor of factors) {
    if (valuesOf(factor, 'identity').length === 0) throw new HclError('no control_group factor provided');
    if (approvalsOf(factor) <= 0) {
      throw new HclError('must provide more than one identity group and approvals > 0');
    }
    if (capabilitiesOf(factor).some(capability => !capabilities.has(capability as Capability))) {
      throw new HclError("control group factor capabilities must be a subset of the policy's capabilities");
    }
  }
}

const members = new Set(['ttl', 'factor']);
const operations = new Set(['create', 'read', 'update', 'delete', 'list', 'scan', 'patch', 'sudo']);

/** How many people must approve. */
function approvalsOf(factor: readonly HclItem[]): number {
  const identity = valuesOf(factor, 'identity').at(-1);
  const approvals = isObject(identity) ? valuesOf(identity.items, 'approvals').at(-1) : undefined;
  return approvals === undefined ? 0 : decodeInt('root.approvals', approvals);
}

/** The fields of each factor. */
function factorsOf(items: readonly HclItem[]): readonly (readonly HclItem[])[] {
  return items
    .filter(({ keys }) => keys[0] && tokenText(keys[0]) === 'factor')
    .map(({ value }) => (isObject(value) ? value.items : []));
}

function capabilitiesOf(members: readonly HclItem[]): readonly string[] {
  return valuesOf(members, 'controlled_capabilities').flatMap(value =>
    decodeStrings('root.controlled_capabilities', value),
  );
}
