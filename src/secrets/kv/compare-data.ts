import { isRecord, isSame } from '../../core/json.ts';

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
