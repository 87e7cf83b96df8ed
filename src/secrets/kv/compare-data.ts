import { isRecord } from '../../core/json.ts';

/** Returns whether two JSON values are equal, whatever the order of their fields. */
export function isSame(one: unknown, other: unknown): boolean {
  if (Array.isArray(one))
    return (
      Array.isArray(other) &&
      one.length === other.length &&
      one.every((item, index) => isSame(item, other[index]))
    );
  if (!isRecord(one)) return one === other;
  const names = Object.keys(one);
  return (
    isRecord(other) &&
    names.length === Object.keys(other).length &&
    names.every(name => Object.hasOwn(other, name) && isSame(one[name], other[name]))
  );
}

/** Returns whether a merge patch turns `before` into `after`. */
export function isPatched(before: unknown, patch: unknown, after: unknown): boolean {
  // Servers also drop a `null` field of an object inside an array, which the standard would keep.
  return isSame(withoutNulls(merge(before, patch)), withoutNulls(after));
}

function merge(before: unknown, patch: unknown): unknown {
  if (!isRecord(patch)) return patch;
  const fields = new Map(isRecord(before) ? Object.entries(before) : []);
  for (const [name, value] of Object.entries(patch)) fields.set(name, merge(fields.get(name), value));
  return Object.fromEntries(fields);
}

function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).filter(([, item]) => item !== null);
  return Object.fromEntries(fields.map(([name, item]) => [name, withoutNulls(item)]));
}
