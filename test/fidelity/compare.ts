import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { isRemainingTtl, isUnordered } from './classes.ts';
import { type JsonTree, readJson } from './json-tree.ts';
import type { RenamedExchange } from './rename.ts';

type DifferenceKind = 'status' | 'header' | 'shape' | 'value' | 'error' | 'order' | 'text';

/** One difference between two responses. Both sides have placeholders, so it contains no secret. */
export interface Difference {
  readonly kind: DifferenceKind;
  /** The location in the response: `status`, `header cache-control`, `data.keys.0`. */
  readonly path: string;
  readonly fake: string;
  readonly real: string;
}

/** The value for a side that lacks the header. */
export const noHeader = '(none)';

/** Compares a scenario step by step. Once two symbols have been paired, they must stay paired. */
export class Comparison {
  readonly #flavor: FakeFlavor;
  readonly #toFake = new Map<string, string>();
  readonly #toReal = new Map<string, string>();

  constructor(flavor: FakeFlavor) {
    this.#flavor = flavor;
  }

  exchange(fake: RenamedExchange, real: RenamedExchange): Difference[] {
    const found: Difference[] = [];
    const at = new Walk(this, found, {
      flavor: this.#flavor,
      what: real.what,
      slackSeconds: 2 + Math.max(0, real.elapsed - fake.elapsed),
    });
    if (fake.status !== real.status) {
      found.push({ kind: 'status', path: 'status', fake: String(fake.status), real: String(real.status) });
    }
    at.headers(fake.headers, real.headers);
    const [left, right] = [readJson(fake.body), readJson(real.body)];
    if (left !== undefined && right !== undefined) at.trees(left.tree, right.tree, '');
    else if (!at.texts(fake.body, real.body)) {
      found.push({ kind: 'text', path: 'body', fake: fake.body, real: real.body });
    }
    if (fake.rest !== real.rest) {
      found.push({
        kind: 'text',
        path: 'end of body',
        fake: JSON.stringify(fake.rest),
        real: JSON.stringify(real.rest),
      });
    }
    return found;
  }

  /** Whether two symbols stand for the same thing; binds them when neither was seen. */
  same(fake: string, real: string): boolean {
    const bound = this.#toFake.get(real);
    if (bound !== undefined) return bound === fake;
    if (this.#toReal.has(fake)) return false;
    this.#toFake.set(real, fake);
    this.#toReal.set(fake, real);
    return true;
  }

  bound(real: string): string | undefined {
    return this.#toFake.get(real);
  }
}

interface Where {
  readonly flavor: FakeFlavor;
  readonly what: string;
  readonly slackSeconds: number;
}

/** `<label#id>`, `<label#id@offset>` or `<label@offset>`. */
const symbol = /<([a-zA-Z][\w-]*)(?:#(\d+))?(?:@(-?\d+))?>/g;
const anySymbol = /<[a-zA-Z][\w-]*[#@]/;

class Walk {
  readonly #all: Comparison;
  readonly #found: Difference[];
  readonly #where: Where;

  constructor(all: Comparison, found: Difference[], where: Where) {
    this.#all = all;
    this.#found = found;
    this.#where = where;
  }

  headers(fake: RenamedExchange['headers'], real: RenamedExchange['headers']): void {
    const names = new Set([...fake, ...real].map(([name]) => name));
    for (const name of names) {
      const left = fake.filter(([each]) => each === name).map(([, value]) => value);
      const right = real.filter(([each]) => each === name).map(([, value]) => value);
      if (!this.texts(left.join('\n'), right.join('\n')) || left.length !== right.length) {
        const side = (values: readonly string[]): string =>
          values.length === 0 ? noHeader : values.join(' | ');
        this.#add('header', `header ${name}`, side(left), side(right));
      }
    }
  }

  trees(fake: JsonTree, real: JsonTree, path: string): void {
    if (fake.kind !== real.kind) this.#add('shape', path, show(fake), show(real));
    else if (fake.kind === 'object' && real.kind === 'object')
      this.#objects(fake.entries, real.entries, path);
    else if (fake.kind === 'array' && real.kind === 'array') this.#arrays(fake.items, real.items, path);
    else if ('text' in fake && 'text' in real && !this.#leaves(fake, real, path)) {
      this.#add(path.startsWith('errors') ? 'error' : 'value', path, show(fake), show(real));
    }
  }

  #leaves(fake: JsonTree & { text: string }, real: JsonTree & { text: string }, path: string): boolean {
    if (fake.kind === 'number' && isRemainingTtl(lastKey(path)) && isCount(fake.text) && isCount(real.text)) {
      const later = Number(fake.text) - Number(real.text);
      return later >= 0 && later <= this.#where.slackSeconds;
    }
    return this.texts(fake.text, real.text);
  }

  #objects(
    fake: readonly (readonly [string, JsonTree])[],
    real: readonly (readonly [string, JsonTree])[],
    path: string,
  ): void {
    const pairs: [string, JsonTree, JsonTree][] = [];
    const left = [...fake];
    const missing: (readonly [string, JsonTree])[] = [];
    for (const entry of real) {
      const wanted = anySymbol.test(entry[0]) ? (this.#all.bound(entry[0]) ?? undefined) : entry[0];
      const index = left.findIndex(([key]) => key === wanted);
      if (wanted === undefined || index === -1) missing.push(entry);
      else pairs.push([entry[0], left.splice(index, 1)[0]?.[1] as JsonTree, entry[1]]);
    }
    for (const [key, value] of missing) {
      const index = left.findIndex(([other]) => anySymbol.test(key) && this.texts(other, key));
      if (index === -1) this.#add('shape', join(path, key), '(absent)', show(value));
      else pairs.push([key, left.splice(index, 1)[0]?.[1] as JsonTree, value]);
    }
    for (const [key, value] of left) this.#add('shape', join(path, key), show(value), '(absent)');
    const order = (entries: readonly (readonly [string, JsonTree])[]): string =>
      fixedOrder(entries, path).join(',');
    if (missing.length === 0 && left.length === 0 && order(fake) !== order(real)) {
      this.#add('order', `${path === '' ? 'body' : path} (keys)`, order(fake), order(real));
    }
    for (const [key, one, other] of pairs) this.trees(one, other, join(path, key));
  }

  #arrays(fake: readonly JsonTree[], real: readonly JsonTree[], path: string): void {
    if (fake.length !== real.length) {
      const all = (items: readonly JsonTree[]): string => show({ kind: 'array', items });
      this.#add(path === 'errors' ? 'error' : 'shape', path, all(fake), all(real));
      return;
    }
    if (!isUnordered({ ...this.#where, key: lastKey(path) })) {
      for (const [index, item] of real.entries()) {
        this.trees(fake[index] as JsonTree, item, join(path, String(index)));
      }
      return;
    }
    const left = [...fake];
    // Match the symbols that are already paired first, because the remaining ones are interchangeable.
    const known = (item: JsonTree): boolean =>
      item.kind === 'string' && this.#all.bound(item.text) !== undefined;
    for (const item of [...real.filter(known), ...real.filter(each => !known(each))]) {
      const index = left.findIndex(
        one => one.kind === 'string' && item.kind === 'string' && this.texts(one.text, item.text),
      );
      if (index === -1) this.#add('value', path, '(absent)', show(item));
      else left.splice(index, 1);
    }
  }

  /** Compares two texts with symbols in them. */
  texts(fake: string, real: string): boolean {
    if (!anySymbol.test(fake) && !anySymbol.test(real)) return fake === real;
    if (fake.replace(symbol, '<$1>') !== real.replace(symbol, '<$1>')) return false;
    const left = [...fake.matchAll(symbol)];
    const right = [...real.matchAll(symbol)];
    return left.every((one, index) => {
      const other = right[index];
      if (other === undefined) return false;
      const offset = Number(other[3] ?? 0) - Number(one[3] ?? 0);
      if (Math.abs(offset) > this.#where.slackSeconds) return false;
      if (one[2] === undefined || other[2] === undefined) return one[2] === other[2];
      return this.#all.same(`<${one[1]}#${one[2]}>`, `<${other[1]}#${other[2]}>`);
    });
  }

  #add(kind: DifferenceKind, path: string, fake: string, real: string): void {
    this.#found.push({ kind, path, fake, real });
  }
}

/**
 * Returns the keys whose order is stable. Keys that appear both at the top level and in `data`, as in `sys/mounts`,
 * come in random order.
 */
function fixedOrder(entries: readonly (readonly [string, JsonTree])[], path: string): string[] {
  const keys = entries.map(([key]) => (anySymbol.test(key) ? '*' : key));
  const data = path === '' ? entries.find(([key]) => key === 'data')?.[1] : undefined;
  if (data?.kind !== 'object') return keys;
  const twice = new Set(data.entries.map(([key]) => (anySymbol.test(key) ? '*' : key)));
  const envelope = keys.indexOf('request_id');
  return keys.filter((key, index) => index >= envelope || !twice.has(key));
}

/** Zero means that there is no TTL, not that it has run out. */
function isCount(text: string): boolean {
  return /^[1-9]\d*$/.test(text);
}

function join(path: string, key: string): string {
  return path === '' ? key : `${path}.${key}`;
}

function lastKey(path: string): string {
  const names = path.split('.').filter(name => !/^\d+$/.test(name));
  return names[names.length - 1] ?? '';
}

function show(tree: JsonTree): string {
  if (tree.kind === 'string') return JSON.stringify(tree.text);
  if (tree.kind === 'array') return `[${tree.items.map(show).join(', ')}]`;
  if (tree.kind === 'object')
    return `{${tree.entries.map(([key, value]) => `${key}: ${show(value)}`).join(', ')}}`;
  return tree.text;
}
