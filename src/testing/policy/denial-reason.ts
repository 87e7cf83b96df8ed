import type { FakeFlavor } from '../wire/flavor.ts';
import type { JsonObject } from '../wire/json.ts';
import type { Rule } from './acl-rule.ts';
import type { AclRequest, Operation } from './decision.ts';
import { pageSize } from './page-size.ts';
import { checksListItems, parameterAllowed, parameterDenied } from './parameters.ts';
import type { Capability } from './policy.ts';

/** The operations whose parameters are checked. */
const checksParameters: ReadonlySet<Operation> = new Set<Operation>(['read', 'update', 'create', 'patch']);

/** Why a rule denies a request, or `undefined` if it allows it. */
export function denialReason(
  rule: Rule,
  needed: Capability,
  { operation, data, wrapTtl, hasWrapHeader = wrapTtl > 0 }: AclRequest,
  flavor: FakeFlavor,
): string | undefined {
  const where = rule.where;
  if (rule.capabilities.has('deny')) return `${where} denies`;
  if (!rule.capabilities.has(needed)) return `${where} does not grant ${needed}`;
  const { minWrappingSeconds: min, maxWrappingSeconds: max } = rule;
  if (max > 0 && (!hasWrapHeader || wrapTtl > max))
    return `${where} wants the answer wrapped for at most ${max} s`;
  if (min > 0 && wrapTtl < min) return `${where} wants the answer wrapped for at least ${min} s`;
  if (min !== 0 && max !== 0 && max < min) return `${where} allows no wrapping TTL at all`;
  if (rule.paginationLimit > 0 && (operation === 'list' || operation === 'scan')) {
    if (data['limit'] === undefined && rule.requiredParameters.some(name => name.toLowerCase() === 'limit'))
      return `${where} requires the parameter "limit"`;
    if (pageSize(data['limit'], rule.paginationLimit) === undefined) {
      return `${where} allows at most ${rule.paginationLimit} entries a page`;
    }
  }
  if (!checksParameters.has(operation)) return undefined;
  for (const name of rule.requiredParameters) {
    if (data[name.toLowerCase()] === undefined) return `${where} requires the parameter "${name}"`;
  }
  return parameterDenialReason(rule, data, where, flavor);
}

function parameterDenialReason(
  rule: Rule,
  data: JsonObject,
  where: string,
  flavor: FakeFlavor,
): string | undefined {
  const names = Object.keys(data);
  if (names.length === 0) return undefined;
  const checksItems = checksListItems(flavor);
  const { deniedParameters: denied, allowedParameters: allowed } = rule;
  if (denied !== undefined && denied.size > 0) {
    if (denied.has('*')) return `${where} denies every parameter`;
    for (const name of names) {
      const values = denied.get(name.toLowerCase());
      if (values !== undefined && parameterDenied(data[name], values, checksItems)) {
        return `${where} denies the parameter "${name}"`;
      }
    }
  }
  if (allowed === undefined || allowed.size === 0) return undefined;
  const anyName = allowed.has('*');
  if (anyName && allowed.size === 1) return undefined;
  for (const name of names) {
    const values = allowed.get(name.toLowerCase());
    if (values === undefined ? !anyName : !parameterAllowed(data[name], values, checksItems)) {
      return `${where} does not allow the parameter "${name}"`;
    }
  }
  return undefined;
}
