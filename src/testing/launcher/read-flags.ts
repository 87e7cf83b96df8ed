import { DurationError, fieldSeconds } from '../wire/go-duration.ts';

/** A flag that the command rejects, with the server's message. */
export class FlagError extends Error {
  override readonly name = 'FlagError';
}

/** A `pairs` flag takes `key=value`, and may be given several times. */
export type FlagKinds = Readonly<
  Record<string, 'bool' | 'string' | 'strings' | 'int' | 'pairs' | 'duration'>
>;

export interface ReadFlags {
  readonly flags: ReadonlyMap<string, string>;
  readonly lists: ReadonlyMap<string, readonly string[]>;
  readonly rest: readonly string[];
}

/** Parses arguments like Go's flag package: `-f`, `--f`, `-f=v`, `-f v`. The first other word ends the flags. */
export function readFlags(args: readonly string[], kinds: FlagKinds): ReadFlags {
  const flags = new Map<string, string>();
  const lists = new Map<string, string[]>();
  let at = 0;
  for (; at < args.length; at++) {
    const match = /^--?([^=-][^=]*)(?:=([\s\S]*))?$/.exec(args[at] as string);
    if (match === null) {
      if (args[at] === '--') at++;
      break;
    }
    const [, name = ''] = match;
    let value = match[2];
    const kind = Object.hasOwn(kinds, name) ? kinds[name] : undefined;
    if (kind === undefined) throw new FlagError(`flag provided but not defined: -${name}`);
    if (kind === 'bool') value = boolText(name, value);
    else if (value === undefined) {
      at++;
      value = args[at];
      if (value === undefined) throw new FlagError(`flag needs an argument: -${name}`);
    }
    if (kind === 'int' || kind === 'pairs' || kind === 'duration') checkValue(name, kind, value);
    flags.set(name, value);
    if (kind === 'strings' || kind === 'pairs') lists.set(name, [...(lists.get(name) ?? []), value]);
  }
  return { flags, lists, rest: args.slice(at) };
}

function boolText(name: string, value: string | undefined): string {
  if (value === undefined || /^(?:1|t|T|true|TRUE|True)$/.test(value)) return 'true';
  if (/^(?:0|f|F|false|FALSE|False)$/.test(value)) return 'false';
  const quoted = JSON.stringify(value);
  throw new FlagError(
    `invalid boolean value ${quoted} for -${name}: strconv.ParseBool: parsing ${quoted}: invalid syntax`,
  );
}

function checkValue(name: string, kind: 'int' | 'pairs' | 'duration', value: string): void {
  const problem = problemOf(kind, value);
  if (problem !== undefined)
    throw new FlagError(`invalid value ${JSON.stringify(value)} for flag -${name}: ${problem}`);
}

function problemOf(kind: 'int' | 'pairs' | 'duration', value: string): string | undefined {
  const quoted = JSON.stringify(value);
  switch (kind) {
    case 'int':
      return /^[-+]?\d+$/.test(value) ? undefined : `strconv.ParseInt: parsing ${quoted}: invalid syntax`;
    case 'pairs':
      return value.includes('=') ? undefined : `missing = in KV pair: ${quoted}`;
    case 'duration':
      try {
        fieldSeconds(value);
        return undefined;
      } catch (error) {
        if (!(error instanceof DurationError)) throw error;
        return error.message;
      }
  }
}
