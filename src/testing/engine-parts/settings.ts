import type { Call } from '../endpoint/engine.ts';
import type { Fields, FieldValue, InputOf } from '../endpoint/fields.ts';
import type { FakeFlavor } from '../wire/flavor.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

/** A value for every field. */
export type Settings<F extends Fields> = { readonly [Name in keyof F]: FieldValue<F[Name]> };

export type FieldsOnly = Readonly<Record<string, readonly FakeFlavor[]>>;

export const openbao: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6'];

const zeroes: Readonly<Record<string, Json>> = { string: '', bool: false, int: 0, duration: 0, map: {} };

/** Gives the fields that are missing Go's zero values. */
export function withZeroes<F extends Fields>(fields: F, given: InputOf<F>): Settings<F> {
  const empty = Object.entries(fields).map(([name, type]) => [name, zeroes[type] ?? []]);
  return { ...Object.fromEntries(empty), ...given };
}

/** Leaves out the settings that this flavor does not have. */
export function shownSettings({ core }: Call<unknown>, settings: JsonObject, only: FieldsOnly): JsonObject {
  return Object.fromEntries(
    Object.entries(settings).filter(([name]) => only[name]?.includes(core.facts.flavor) !== false),
  );
}

/** Fails the test if a setting that the fake does not apply would change a certificate on a real server. */
export function requireDefaults({ mount }: Call<unknown>, given: JsonObject, defaults: JsonObject): void {
  for (const [name, value] of Object.entries(defaults)) {
    if (JSON.stringify(given[name] ?? value) === JSON.stringify(value)) continue;
    throw new UnsupportedByFake(`"${name}" of the ${mount.type} engine`);
  }
}

/** For `Engine.unmatched`. */
export function unsupportedRoute({ mount, request }: Call): never {
  throw new UnsupportedByFake(`${request.operation} ${request.path} of the ${mount.type} engine`);
}

/** The items of a string with commas: sorted, and each once. */
export function splitList(text = ''): string[] {
  return [...new Set(text.split(',').map(item => item.trim()))].filter(Boolean).sort();
}
