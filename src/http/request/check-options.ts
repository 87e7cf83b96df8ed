import { InvalidInputError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';

/** Options that are dangerous to ignore, each with the advice for a call that does not support it. */
const advice = {
  wrapTtl: 'this call cannot return a wrapping token; pass it to vault.read or vault.write instead',
  cas: 'this call cannot check and set; for secrets, use write or patch of a KV engine of version 2',
  planOnly: 'this call has no dry run, and would make the change; leave the option out to make it',
  version:
    'this call cannot select a version; in a KV engine of version 2, get takes "version" and delete "versions"',
  versions: 'this call would delete the whole secret; use delete or destroy of a KV engine of version 2',
} as const;

type ProtectiveOption = keyof typeof advice;

/** The protective options by their normalized name: in lower case, without `_` and `-`. */
const spellings: ReadonlyMap<string, string> = new Map([
  ...Object.keys(advice).map(name => [name.toLowerCase(), name] as const),
  ['dryrun', 'planOnly'],
]);

/** What a call does with the options in one of its arguments. */
export type OptionRules =
  | {
      /** The call supports these options, but only in this spelling. */
      readonly obeys?: readonly ProtectiveOption[];
      /** The call does not support these options. */
      readonly rejects?: readonly ProtectiveOption[];
      /** Set for a KV call, where other client libraries take a version number in place of the options. */
      readonly kv?: true;
      readonly argument?: undefined;
    }
  | {
      /** The name of an argument that is not the one for options. */
      readonly argument: string;
      /** Options that callers put there by mistake. */
      readonly misplaced: readonly string[];
      /** The argument is sent to the server, which has fields such as `dry_run` of its own. */
      readonly exactSpelling?: true;
    };

/**
 * The rules for an extra argument after a method's last one. Callers put options there because
 * `vault.read(path, fields, options)` takes them in that position.
 */
export const afterLastArgument: OptionRules = {
  argument: 'last argument',
  misplaced: ['wrapTtl', 'cas', 'planOnly'],
};

/**
 * Throws if a call would silently ignore an option that protects data. Types are not enough, because scripts
 * run without a type check. Option names are compared ignoring case, `_` and `-`. Other keys are ignored.
 */
export function checkOptions(given: unknown, rules: OptionRules): void {
  if (given === undefined || given === null) return;
  if (rules.argument !== undefined) {
    for (const name of rules.misplaced) {
      const key = rules.exactSpelling && !isSet(given, name) ? undefined : keyFor(given, name);
      if (key === undefined) continue;
      const problem = 'has no effect here; pass it with the options of the call';
      throw new InvalidInputError(`${rules.argument}.${key}`, problem);
    }
    return;
  }
  if (rules.kv) checkKvShape(given);
  for (const name of rules.rejects ?? []) {
    const key = keyFor(given, name);
    if (key !== undefined) throw new InvalidInputError(key, advice[name]);
  }
  for (const name of rules.obeys ?? []) {
    const key = keyFor(given, name) ?? name;
    if (key !== name) throw new InvalidInputError(key, `has no effect; the option is called "${name}"`);
  }
}

function checkKvShape(given: unknown): void {
  if (typeof given === 'number' || Array.isArray(given))
    throw new InvalidInputError(
      'options',
      'must be an object, such as { version: 2 }, { cas: 2 } or { versions: [2] }',
    );
  // The HTTP API takes `cas` inside `options`, and callers copy that shape.
  const { options: nested, cas } = propertiesOf(given);
  if (propertiesOf(nested).cas !== undefined && cas === undefined)
    throw new InvalidInputError(
      'options.cas',
      'has no effect here; pass { cas } without "options" around it',
    );
}

/** Returns the key under which an option is set, in any spelling. */
function keyFor(given: unknown, name: string): string | undefined {
  if (isSet(given, name)) return name;
  if (typeof given !== 'object') return undefined;
  for (const key in given) if (optionMeantBy(key) === name && isSet(given, key)) return key;
  return undefined;
}

/**
 * Every request passes the same few keys, so each is normalized once. `''` stands for no protective option.
 */
const normalizedKeys = new Map<string, string>();

function optionMeantBy(key: string): string {
  let name = normalizedKeys.get(key);
  if (name === undefined) {
    name = spellings.get(key.toLowerCase().replace(/[_-]/g, '')) ?? '';
    if (normalizedKeys.size < 1000) normalizedKeys.set(key, name);
  }
  return name;
}

function isSet(given: unknown, key: string): boolean {
  const value = (given as Readonly<Record<string, unknown>>)[key];
  return value !== undefined && value !== null && value !== false;
}
