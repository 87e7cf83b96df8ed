import { type Position, type Token, unknownPosition } from './hcl-token.ts';
import { HclError, type HclItem, type HclObject, type HclValue, positionText } from './hcl-tree.ts';

/**
 * A value of free-form HCL. Numbers are wrapped, because the server never treats them as equal to JSON
 * numbers.
 */
export type HclPlain =
  string | boolean | HclNumber | readonly HclPlain[] | { readonly [name: string]: HclPlain };

export interface HclNumber {
  readonly number: number;
  readonly integer: boolean;
}

const escapes: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

function unescaped(text: string): string {
  return text.replace(
    /\\(?:([abfnrtv])|([0-7]{3})|x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|(.))/gs,
    (all, letter: string, octal: string, hex: string, short: string, long: string, other: string) => {
      if (letter) return escapes[letter] ?? '';
      const code = octal || hex || short || long;
      if (!code) return other ?? '';
      const point = Number.parseInt(code, octal ? 8 : 16);
      // Servers drop the connection for such an escape, so there is no server message to imitate.
      if (point > (octal ? 0xff : 0x10ffff)) throw new HclError(`the escape ${all} is out of range`);
      return String.fromCodePoint(point);
    },
  );
}

/** Removes quotes and escapes. Leaves `${…}` unchanged, except in JSON. */
function unquote(token: Token): string {
  const inner = token.text.slice(1, -1);
  if (token.json) {
    try {
      return JSON.parse(token.text) as string;
    } catch {
      return unescaped(inner);
    }
  }
  if (!inner.includes('${')) return unescaped(inner);
  let text = '';
  let at = 0;
  for (;;) {
    const start = inner.indexOf('${', at);
    if (start < 0) return text + unescaped(inner.slice(at));
    let braces = 1;
    let stop = start + 2;
    while (stop < inner.length && braces > 0) {
      if (inner[stop] === '{') braces++;
      else if (inner[stop] === '}') braces--;
      stop++;
    }
    text += unescaped(inner.slice(at, start)) + inner.slice(start, stop);
    at = stop;
  }
}

function heredocText(text: string): string {
  const first = text.indexOf('\n');
  const lines = text.slice(first + 1).split('\n');
  lines.pop(); // the text after the last line break
  const marker = lines.pop() ?? '';
  const body = lines.map(line => `${line}\n`);
  if (text[2] !== '-') return body.join('');
  const indent = /^[ \t]*/.exec(marker)?.[0] ?? '';
  return body.map(line => (line.startsWith(indent) ? line.slice(indent.length) : line)).join('');
}

/** The content of a key or string token. */
export function tokenText(token: Token): string {
  if (token.text === '') return '';
  if (token.type === 'STRING') return unquote(token);
  return token.type === 'HEREDOC' ? heredocText(token.text) : token.text;
}

/** One of the keys of an item: `path "a" {}` has two. Empty if there are fewer. */
export function keyOf({ keys }: HclItem, index: number): string {
  const key = keys[index];
  return key === undefined ? '' : tokenText(key);
}

const goTypes: Readonly<Record<HclValue['kind'] | 'item', string>> = {
  literal: '*ast.LiteralType',
  list: '*ast.ListType',
  object: '*ast.ObjectType',
  item: '*ast.ObjectItem',
};

type AnyNode = HclValue | HclItem;

export function goTypeOf(node: AnyNode): string {
  return goTypes[node.kind];
}

function positionOf(node: AnyNode): Position {
  if (node.kind === 'literal') return node.token.position;
  if (node.kind === 'item') return node.keys[0]?.position ?? unknownPosition;
  return node.position;
}

/** Returns the error for a node of the wrong type. A group of items with the same name has no position. */
export function wrongNode(node: AnyNode | { readonly kind: 'objects' }, problem: string): HclError {
  const position = node.kind === 'objects' ? unknownPosition : positionOf(node);
  return new HclError(`At ${positionText(position)}: ${problem}`);
}

/** The values of a name in a block, in order. Case is ignored. */
export function valuesOf(block: readonly HclItem[], name: string): HclValue[] {
  const found: HclValue[] = [];
  for (const item of block) {
    const key = item.keys[0];
    if (key !== undefined && item.value && tokenText(key).toLowerCase() === name) found.push(item.value);
  }
  return found;
}

export function decodeString(name: string, node: AnyNode): string {
  if (node.kind === 'literal') {
    const { type, text } = node.token;
    if (type === 'NUMBER') return text;
    if (type === 'STRING' || type === 'HEREDOC') return tokenText(node.token);
  }
  throw wrongNode(node, `${name}: unknown type for string ${goTypeOf(node)}`);
}

export function decodeInt(name: string, node: AnyNode): number {
  if (node.kind === 'literal' && (node.token.type === 'NUMBER' || node.token.type === 'STRING')) {
    const text = tokenText(node.token);
    if (/^[+-]?(0[xX][0-9a-fA-F]+|0[bB][01]+|0[oO]?[0-7]*|[1-9][0-9_]*)$/.test(text)) {
      const octal = /^([+-]?)0([0-7]+)$/.exec(text);
      if (octal !== null) return Number.parseInt(`${octal[1]}${octal[2]}`, 8);
      const sign = text.startsWith('-') ? -1 : 1;
      return sign * Number(text.replace(/^[+-]/, '').replaceAll('_', ''));
    }
    throw new HclError(`strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`);
  }
  throw wrongNode(node, `${name}: unknown type ${goTypeOf(node)}`);
}

function elements(node: HclValue): readonly AnyNode[] {
  if (node.kind === 'list') return node.values;
  if (node.kind === 'object') return node.items;
  throw wrongNode(node, `unknown slice type: ${goTypeOf(node)}`);
}

export function decodeStrings(name: string, node: HclValue): string[] {
  return elements(node).map((element, index) => decodeString(`${name}[${index}]`, element));
}

/** Decodes a free-form value, as the server does into an `interface{}`. */
export function decodePlain(node: AnyNode): HclPlain {
  switch (node.kind) {
    case 'item':
      return decodePlain({ kind: 'object', position: positionOf(node), items: [node] });
    case 'list':
      return node.values.map(decodePlain);
    case 'object': {
      const plain: Record<string, HclPlain> = Object.create(null) as Record<string, HclPlain>;
      for (const item of node.items) {
        const key = item.keys[0];
        if (key !== undefined && item.value) plain[tokenText(key)] = decodePlain(item.value);
      }
      return plain;
    }
    case 'literal': {
      const { type, text } = node.token;
      if (type === 'BOOL') return text === 'true';
      if (type === 'NUMBER') return { number: decodeInt('', node), integer: true };
      if (type === 'FLOAT') return { number: Number.parseFloat(text), integer: false };
      return tokenText(node.token);
    }
  }
}

/** Decodes `{ name = [values] }`. Repeated names add their values. */
export function decodeParameters(name: string, node: HclValue, into: Map<string, HclPlain[]>): void {
  if (node.kind !== 'object')
    throw wrongNode(node, `${name}: not an object type for map (${goTypeOf(node)})`);
  for (const item of node.items) {
    const key = item.keys[0];
    if (key === undefined || !item.value) continue;
    const values = elements(item.value).map(decodePlain);
    const text = tokenText(key);
    const earlier = into.get(text);
    if (earlier === undefined) into.set(text, values);
    else for (const value of values) earlier.push(value);
  }
}

export function isObject(node: HclValue | undefined): node is HclObject {
  return node?.kind === 'object';
}
