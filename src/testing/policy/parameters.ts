import type { HclPlain } from '../../hcl/decode-hcl.ts';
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
  return listed.some(each => isSame(each, value));
}

function isSame(listed: HclPlain, value: Json | undefined): boolean {
  if (typeof listed === 'string') return typeof value === 'string' && globMatches(listed, value);
  if (typeof listed === 'boolean') return listed === value;
  if (Array.isArray(listed)) {
    return (
      Array.isArray(value) &&
      value.length === listed.length &&
      listed.every((each, index) =>
        typeof each === 'string' ? each === value[index] : isSame(each, value[index] as Json),
      )
    );
  }
  return false; // on these servers, a number in a policy never equals a number in a request
}

/** Compares a string with a pattern that has `*` at its start, its end, or both. */
export function globMatches(glob: string, text: string): boolean {
  if (glob === '*') return true;
  const starts = glob.startsWith('*');
  const ends = glob.endsWith('*');
  if (starts && ends) return text.includes(glob.slice(1, -1));
  if (starts) return text.endsWith(glob.slice(1));
  if (ends) return text.startsWith(glob.slice(0, -1));
  return glob === text;
}
