import { type Duration, durationMs } from '../../../core/duration.ts';
import { isVaultError } from '../../../core/errors.ts';
import type { Fields } from './change.ts';

/** Normalizes a value, so that equivalent spellings compare as equal. */
type Normalizer = (value: unknown) => unknown;
/**
 * The normalizers by field name. Only these fields are shown in reports. Any other is compared unchanged and
 * hidden, because it may be a secret.
 */
export type Normalizers = Readonly<Record<string, Normalizer>>;

/**
 * Returns the fields that `wanted` sets and that differ from `found`. Without `found`, it returns all of
 * them.
 */
export function compareFields(normalizers: Normalizers, wanted: object, found?: object): Fields {
  const old = new Map(Object.entries(found ?? {}));
  const different = Object.entries(wanted).flatMap(([name, value]) => {
    if (value === undefined) return [];
    const normalize = Object.hasOwn(normalizers, name) ? normalizers[name] : undefined;
    const to = (normalize ?? asIs)(value);
    const from = found && (normalize ?? asIs)(old.get(name));
    if (canonical(from) === canonical(to)) return [];
    const show = (each: unknown): unknown => (normalize ? each : '(hidden)');
    return [[name, { ...(from !== undefined && { from: show(from) }), to: show(to) }]];
  });
  return Object.fromEntries(different);
}

/** Splits an object into the fields whose names pass a test, and the others. */
export function splitFields<Value>(
  fields: Readonly<Record<string, Value>>,
  test: (name: string) => boolean,
): [Record<string, Value>, Record<string, Value>] {
  const where = (passes: boolean): Record<string, Value> =>
    Object.fromEntries(Object.entries(fields).filter(([name]) => test(name) === passes));
  return [where(true), where(false)];
}

/** `{ version: '2' }` becomes `{ 'options.version': '2' }`. */
export function optionFields<Value>(
  options: Readonly<Record<string, Value>> | null | undefined,
): Record<string, Value> {
  return Object.fromEntries(Object.entries(options ?? {}).map(([name, value]) => [`options.${name}`, value]));
}

export function text(value: unknown): string {
  return String(value ?? '');
}

export function flag(value: unknown): unknown {
  if (/^(?:1|t|true)$/i.test(text(value))) return true;
  return /^(?:0|f|false|)$/i.test(text(value)) ? false : value;
}

export function count(value: unknown): unknown {
  return Number.isSafeInteger(Number(value ?? 0)) ? Number(value ?? 0) : text(value);
}

/**
 * Normalizes a duration to whole seconds, as servers do. An invalid one is left unchanged for the server to
 * reject.
 */
export function seconds(value: unknown): unknown {
  try {
    return Math.trunc(durationMs((value || 0) as Duration) / 1000);
  } catch (error) {
    if (!isVaultError(error, 'INVALID_INPUT')) throw error;
    return value;
  }
}

/** Returns a normalizer for an unordered list. Servers also accept a comma-separated string. */
export function setOf(each: (item: string) => string = text): Normalizer {
  return value => {
    const items: unknown[] = Array.isArray(value) ? value : text(value).split(',');
    return [...new Set(items.map(item => each(text(item).trim())))].filter(item => item !== '').sort();
  };
}

function asIs(value: unknown): unknown {
  return value;
}

function canonical(value: unknown): string | undefined {
  if (typeof value === 'object' && value !== null) return JSON.stringify(Object.entries(value).sort());
  return value === undefined ? undefined : text(value);
}
