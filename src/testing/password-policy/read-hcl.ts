import { decodeString, goTypeOf, tokenText, wrongNode } from '../../hcl/decode-hcl.ts';
import { HclError, type HclItem, type HclValue } from '../../hcl/hcl-tree.ts';
import { parseHcl } from '../../hcl/parse-hcl.ts';
import { goQuote } from '../wire/go-quote.ts';
import type { GoInt, GoMap, GoSlice, GoValue } from './go-value.ts';

/** Items with the same name, without the name. */
interface ObjectList {
  readonly kind: 'objects';
  readonly items: readonly HclItem[];
}

type Node = HclValue | HclItem | ObjectList;

/**
 * Parses HCL 1 or its JSON form without a schema, as the server does: blocks become lists of maps, and a duplicate
 * name has the type of its first value.
 */
export function readHcl(text: string): GoMap {
  return mapOf('root', { kind: 'objects', items: parseHcl(text, false) });
}

function mapOf(name: string, node: Node): GoMap {
  const items = itemsOf(node);
  if (items === undefined) throw wrongNode(node, `${name}: not an object type for map (${typeOf(node)})`);
  const members = new Map<string, GoValue>();
  const done = new Set<string>();
  for (const { keys, value } of items) {
    if (value === undefined) continue;
    const [key] = keys;
    if (key === undefined) throw new HclError(`At -: ${name}: map must have string keys`);
    const own = tokenText(key);
    if (done.has(own)) continue;
    if (keys.length > 1) done.add(own);
    const node = keys.length > 1 ? below(items, own) : value;
    members.set(own, decode(`${name}.${own}`, node, members.get(own), false));
  }
  return { kind: 'map', members };
}

function itemsOf(node: Node): readonly HclItem[] | undefined {
  if (node.kind === 'item') return [node];
  return node.kind === 'object' || node.kind === 'objects' ? node.items : undefined;
}

/** The items of a name in any case, and all others. */
function below(items: readonly HclItem[], name: string): ObjectList {
  const wanted = name.toLowerCase();
  const under = items.filter(({ keys: [first] }) => first && tokenText(first).toLowerCase() === wanted);
  return { kind: 'objects', items: under.map(item => ({ ...item, keys: item.keys.slice(1) })) };
}

function decode(name: string, node: Node, before: GoValue | undefined, inSlice: boolean): GoValue {
  if (before !== undefined) return valueLike(name, node, before);
  switch (node.kind) {
    case 'list':
      return sliceOf(name, node, { kind: 'slice', ofMaps: false, items: [] });
    case 'literal':
      return literalOf(name, node);
    case 'item':
      throw new HclError(`${name}: cannot decode into interface: ${typeOf(node)}`);
    default:
      return inSlice ? mapOf(name, node) : sliceOf(name, node, { kind: 'slice', ofMaps: true, items: [] });
  }
}

/** Reads a value with the type of an earlier one. */
function valueLike(name: string, node: Node, before: GoValue): GoValue {
  if (typeof before === 'string') {
    if (node.kind === 'objects') throw wrongNode(node, `${name}: unknown type for string ${typeOf(node)}`);
    return decodeString(name, node);
  }
  if (typeof before === 'object' && before.kind === 'slice') return sliceOf(name, node, before);
  const type = node.kind === 'literal' ? node.token.type : undefined;
  if (typeof before === 'boolean' && type === 'BOOL') return tokenOf(node) === 'true';
  if (typeof before === 'object' && before.kind === 'int' && (type === 'NUMBER' || type === 'STRING'))
    return goInt(tokenOf(node));
  if (typeof before === 'object' && before.kind === 'float64' && (type === 'NUMBER' || type === 'FLOAT'))
    return goFloat(tokenOf(node));
  throw wrongNode(node, `${name}: unknown type ${typeOf(node)}`);
}

function literalOf(name: string, node: HclValue & { readonly kind: 'literal' }): GoValue {
  switch (node.token.type) {
    case 'BOOL':
      return node.token.text === 'true';
    case 'NUMBER':
      return goInt(node.token.text);
    case 'FLOAT':
      return goFloat(node.token.text);
    default:
      return decodeString(name, node);
  }
}

function sliceOf(name: string, node: Node, before: GoSlice): GoSlice {
  const added =
    node.kind === 'list'
      ? node.values
      : node.kind === 'objects'
        ? node.items
        : node.kind === 'object'
          ? [node]
          : undefined;
  if (added === undefined) throw wrongNode(node, `unknown slice type: ${typeOf(node)}`);
  const items = added.map((item, index) => {
    const own = `${name}[${index}]`;
    return before.ofMaps ? mapOf(own, item) : decode(own, item, undefined, true);
  });
  return { ...before, items: [...before.items, ...items] };
}

function tokenOf(node: Node): string {
  return node.kind === 'literal' ? tokenText(node.token) : '';
}

function typeOf(node: Node): string {
  return node.kind === 'objects' ? '*ast.ObjectList' : goTypeOf(node);
}

const integerForm = /^[+-]?(0[xX][0-9a-fA-F]+|0[bB][01]+|0[oO]?[0-7]*|[1-9](_?[0-9])*)$/;

function goInt(text: string): GoInt {
  const fails = (why: string): HclError => new HclError(`strconv.ParseInt: parsing ${goQuote(text)}: ${why}`);
  if (!integerForm.test(text)) throw fails('invalid syntax');
  const digits = text
    .replace(/^[+-]/, '')
    .replaceAll('_', '')
    .replace(/^0[oO]?(?=[0-7])/, '0o');
  const value = BigInt(digits) * (text.startsWith('-') ? -1n : 1n);
  if (BigInt.asIntN(64, value) !== value) throw fails('value out of range');
  return { kind: 'int', value };
}

function goFloat(text: string): GoValue {
  const value = Number(text);
  if (!Number.isFinite(value))
    throw new HclError(`strconv.ParseFloat: parsing ${goQuote(text)}: value out of range`);
  return { kind: 'float64', value };
}
