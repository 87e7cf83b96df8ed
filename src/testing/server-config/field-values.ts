import { tokenText } from '../../hcl/decode-hcl.ts';
import type { HclItem, HclValue } from '../../hcl/hcl-tree.ts';
import { DurationError, parseServerDuration } from '../wire/go-duration.ts';
import { goQuote } from '../wire/go-quote.ts';
import { ServerConfigError } from './server-config.ts';

/** The name of an item: its first key. */
export function nameOf(item: HclItem): string {
  const [key] = item.keys;
  return key === undefined ? '' : tokenText(key);
}

/** The labels between name and block: `"tcp"`, or `"file" "to-stdout"`. */
export function labelsOf(item: HclItem): string[] {
  return item.keys.slice(1).map(tokenText);
}

/** The last value of a name in a block. It replaces earlier ones. */
export function lastOf(items: readonly HclItem[], name: string): HclValue | undefined {
  return items.findLast(item => item.keys.length === 1 && nameOf(item).toLowerCase() === name)?.value;
}

export function blockOf(value: HclValue | undefined): readonly HclItem[] {
  if (value?.kind === 'object') return value.items;
  if (value?.kind === 'list')
    return value.values.flatMap(inner => (inner.kind === 'object' ? inner.items : []));
  return [];
}

export function textOf(value: HclValue | undefined, name: string): string | undefined {
  if (value === undefined) return undefined;
  if (value.kind === 'literal') return tokenText(value.token);
  throw new ServerConfigError(`error parsing ${goQuote(name)}: expected a string`);
}

/** `true`, `"true"`, `1`, `"1"` and their opposites. */
export function boolOf(value: HclValue | undefined, name: string): boolean | undefined {
  const text = textOf(value, name);
  if (text === undefined) return undefined;
  if (/^(?:1|t|T|true|TRUE|True)$/.test(text)) return true;
  if (/^(?:0|f|F|false|FALSE|False|)$/.test(text)) return false;
  throw new ServerConfigError(
    `invalid value for ${name}: strconv.ParseBool: parsing ${goQuote(text)}: invalid syntax`,
  );
}

/** Seconds from a number or a string such as `1h`. */
export function secondsOf(value: HclValue | undefined, name: string): number | undefined {
  const text = textOf(value, name);
  if (text === undefined) return undefined;
  try {
    return parseServerDuration(text);
  } catch (error) {
    if (error instanceof DurationError) throw new ServerConfigError(error.message);
    throw error;
  }
}
