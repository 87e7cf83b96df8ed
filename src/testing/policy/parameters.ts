import { isRecord } from '../../core/json.ts';
import type { HclPlain } from '../../hcl/decode-hcl.ts';
import { affixGlobMatches } from '../wire/affix-glob.ts';
import { type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';
import type { Json } from '../wire/json.ts';

/** Vault checks each item of a list, or of a string with commas. OpenBao checks the whole value. */
export function checksListItems(flavor: FakeFlavor): boolean {
  return vaultFlavors.includes(flavor);
}

/** Whether an allow list accepts a value. An empty list accepts everything. */
export function parameterAllowed(
  value: Json | undefined,
  listed: readonly HclPlain[],
  checksItems: boolean,
): boolean {
  if (listed.length === 0 || isListed(value, listed)) return true;
  const elements = checksItems ? elementsOf(value) : undefined;
  return elements?.every(element => isListed(element, listed)) ?? false;
}

/** Whether a deny list matches a value. An empty list denies every value. */
export function parameterDenied(
  value: Json | undefined,
  listed: readonly HclPlain[],
  checksItems: boolean,
): boolean {
  if (listed.length === 0 || isListed(value, listed)) return true;
  const elements = checksItems ? elementsOf(value) : undefined;
  return elements?.some(element => isListed(element, listed)) ?? false;
}

function elementsOf(value: Json | undefined): readonly Json[] | undefined {
  if (Array.isArray(value)) return value as readonly Json[];
  if (typeof value !== 'string') return undefined;
  return value === '' ? [] : value.split(',').map(part => part.trim());
}

function isListed(value: Json | undefined, listed: readonly HclPlain[]): boolean {
  return listed.some(each =>
    typeof each === 'string' && typeof value === 'string'
      ? affixGlobMatches(each, value)
      : isEqual(each, value),
  );
}

/**
 * Servers compare Go's types too. HCL and JSON decode to different ones for a number, and for an object directly inside
 * an object, so those never match.
 */
function isEqual(listed: unknown, value: unknown): boolean {
  if (Array.isArray(listed)) {
    return (
      Array.isArray(value) &&
      value.length === listed.length &&
      listed.every((each, index) => isEqual(each, value[index]))
    );
  }
  if (!isRecord(listed)) return typeof listed !== 'number' && listed === value;
  return (
    isRecord(value) &&
    Object.keys(value).length === Object.keys(listed).length &&
    Object.entries(listed).every(([name, member]) => !isRecord(member) && isEqual(member, value[name]))
  );
}
