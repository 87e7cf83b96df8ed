import { parseJson, stringifyJson } from '../../core/json.ts';
import type { Kv2Secret, Kv2VersionInfo, SecretInput } from '../routes.ts';

/** A write whose answer was lost. */
export interface LostWrite {
  readonly data: SecretInput;
  /** The version that the caller passed as `cas`. */
  readonly cas: number | undefined;
  /** `patch` changes some fields, `write` replaces all of them. */
  readonly kind: 'patch' | 'write';
}

/**
 * Finds out from the stored data whether a write was carried out. Returns the answer that was lost, or `undefined` if
 * the write can be sent again.
 */
export function findLostWrite(
  { data, cas, kind }: LostWrite,
  newest: Kv2Secret<object> | undefined,
): Kv2VersionInfo | undefined {
  if (newest === undefined || newest.data === null) return undefined;
  if (cas !== undefined && newest.metadata.version !== cas + 1) return undefined;
  // As it was sent: without undefined fields, and with the content of each `Secret`.
  const sent = parseJson(stringifyJson(data));
  const isThere = kind === 'patch' ? isApplied(sent, newest.data) : isSame(sent, newest.data);
  return isThere ? newest.metadata : undefined;
}

type Fields = Readonly<Record<string, unknown>>;

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns whether a merge patch would change nothing. */
function isApplied(patch: unknown, stored: unknown): boolean {
  if (!isFields(patch)) return isSame(patch, stored);
  return (
    isFields(stored) &&
    Object.entries(patch).every(([name, value]) =>
      value === null ? !Object.hasOwn(stored, name) : isApplied(value, ownValue(stored, name)),
    )
  );
}

/** Returns whether two JSON values are equal, whatever the order of their fields. */
export function isSame(one: unknown, other: unknown): boolean {
  if (Array.isArray(one))
    return (
      Array.isArray(other) &&
      one.length === other.length &&
      one.every((item, index) => isSame(item, other[index]))
    );
  if (!isFields(one)) return one === other;
  const names = Object.keys(one);
  return (
    isFields(other) &&
    names.length === Object.keys(other).length &&
    names.every(name => Object.hasOwn(other, name) && isSame(one[name], other[name]))
  );
}

function ownValue(fields: Fields, name: string): unknown {
  return Object.hasOwn(fields, name) ? fields[name] : undefined;
}
