import type { Json, JsonObject } from '../wire/json.ts';

/** The types of an endpoint's fields, named after Vault's. They determine how input is converted and validated. */
export type FieldType =
  | 'string'
  | 'lower-string'
  | 'name'
  | 'int'
  | 'int64'
  | 'float'
  | 'bool'
  /** Seconds: a number, digits, or a string such as `1h`. */
  | 'duration'
  /** The same, also negative. */
  | 'signed-duration'
  /** A list of strings. A single string becomes a list. */
  | 'strings'
  /** A list of strings. A single string is split at commas. */
  | 'comma-strings'
  | 'comma-ints'
  | 'map'
  /** An object of strings, or `["k=v"]`. */
  | 'kv-pairs'
  | 'slice'
  | 'time'
  | 'any';

export type Fields = Readonly<Record<string, FieldType>>;

export type FieldValue<T extends FieldType> = T extends 'string' | 'lower-string' | 'name' | 'time'
  ? string
  : T extends 'int' | 'int64' | 'float' | 'duration' | 'signed-duration'
    ? number
    : T extends 'bool'
      ? boolean
      : T extends 'strings' | 'comma-strings'
        ? readonly string[]
        : T extends 'comma-ints'
          ? readonly number[]
          : T extends 'map'
            ? JsonObject
            : T extends 'kv-pairs'
              ? Readonly<Record<string, string>>
              : T extends 'slice'
                ? readonly Json[]
                : Json;

/** Only the fields that were sent. */
export type InputOf<F extends Fields> = { readonly [K in keyof F]?: FieldValue<F[K]> };
