import { hclString } from '../../hcl/hcl-string.ts';

/** The attributes of a block. Those that are `undefined` are left out. */
export type Attributes = Readonly<Record<string, Value>>;

type Value = string | number | boolean | readonly string[] | undefined;

function literal(value: Value): string {
  if (typeof value === 'object') return `[${value.map(literal).join(', ')}]`;
  return typeof value === 'string' ? hclString(value) : String(value);
}

/** Writes attributes, one to a line, with their equals signs aligned. */
export function attributes(values: Attributes): string {
  const present = Object.entries(values).filter(([, value]) => value !== undefined);
  const width = Math.max(...present.map(([name]) => name.length));
  return present.map(([name, value]) => `${name.padEnd(width)} = ${literal(value)}\n`).join('');
}

/** Writes a block with its attributes and inner blocks. `head` must not contain a user's string. */
export function block(head: string, values: Attributes, inner: readonly string[] = []): string {
  return `${head} {\n${sections([attributes(values), ...inner]).replace(/^(?=.)/gm, '  ')}}\n`;
}

/** Joins the parts that are not empty, with a blank line between them. */
export function sections(parts: readonly string[]): string {
  return parts.filter(part => part !== '').join('\n');
}
