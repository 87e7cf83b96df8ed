import { type JsonTree, readJson, writeJson } from './json-tree.ts';
import type { RenamedExchange } from './rename.ts';

/** Returns a seeded random number in [0, 1). */
export type Draw = () => number;

/** The context of the response that a mutator changes. */
interface Around {
  readonly draw: Draw;
  /** How often each symbol occurs in the scenario. */
  readonly seen: ReadonlyMap<string, number>;
  readonly others: readonly RenamedExchange[];
}

/** Returns a mutated response, or undefined if the mutation does not apply. */
export type Mutator = (exchange: RenamedExchange, around: Around) => RenamedExchange | undefined;

type Spot = { readonly tree: JsonTree; readonly path: readonly (string | number)[] };
type Entries = readonly (readonly [string, JsonTree])[];

const symbolForm = /<([a-zA-Z][\w-]*)#(\d+)(@-?\d+)?>/g;
const text = (value: string): JsonTree => ({ kind: 'string', text: value });
const nothing: JsonTree = { kind: 'null', text: 'null' };
const noItems: JsonTree = { kind: 'array', items: [] };
const noEntries: JsonTree = { kind: 'object', entries: [] };

function spots(tree: JsonTree, path: readonly (string | number)[] = []): Spot[] {
  const below =
    tree.kind === 'object'
      ? tree.entries.flatMap(([, value], index) => spots(value, [...path, index]))
      : tree.kind === 'array'
        ? tree.items.flatMap((value, index) => spots(value, [...path, index]))
        : [];
  return [{ tree, path }, ...below];
}

function replaced(tree: JsonTree, path: readonly (string | number)[], by: JsonTree): JsonTree {
  const [index, ...rest] = path;
  if (index === undefined) return by;
  if (tree.kind === 'object') {
    const entries = tree.entries.map(
      ([key, value], at) => [key, at === index ? replaced(value, rest, by) : value] as const,
    );
    return { kind: 'object', entries };
  }
  if (tree.kind !== 'array') return tree;
  return {
    kind: 'array',
    items: tree.items.map((value, at) => (at === index ? replaced(value, rest, by) : value)),
  };
}

function pick<T>(from: readonly T[], draw: Draw): T | undefined {
  return from[Math.floor(draw() * from.length)];
}

/** Changes one value of the body for which `change` returns a replacement. */
function inBody(change: (tree: JsonTree, key: string, around: Around) => JsonTree | undefined): Mutator {
  return (exchange, around) => {
    const root = readJson(exchange.body)?.tree;
    if (root === undefined) return undefined;
    const possible = spots(root).flatMap(spot => {
      const by = change(spot.tree, keyOf(root, spot.path), around);
      return by === undefined ? [] : [{ path: spot.path, by }];
    });
    const chosen = pick(possible, around.draw);
    return chosen && { ...exchange, body: writeJson(replaced(root, chosen.path, chosen.by)) };
  };
}

function keyOf(root: JsonTree, path: readonly (string | number)[]): string {
  let tree = root;
  let key = '';
  for (const index of path) {
    if (tree.kind === 'object') {
      const entry = tree.entries[Number(index)];
      if (entry === undefined) return key;
      [key, tree] = entry;
    } else if (tree.kind === 'array') tree = tree.items[Number(index)] ?? nothing;
  }
  return key;
}

const inObject = (change: (entries: Entries, around: Around) => Entries | undefined): Mutator =>
  inBody((tree, _key, around) => {
    const entries = tree.kind === 'object' ? change(tree.entries, around) : undefined;
    return entries && { kind: 'object', entries };
  });
const inTop =
  (change: (entries: Entries, around: Around) => Entries | undefined): Mutator =>
  (exchange, around) => {
    const root = readJson(exchange.body)?.tree;
    const entries = root?.kind === 'object' ? change(root.entries, around) : undefined;
    return entries && { ...exchange, body: writeJson({ kind: 'object', entries }) };
  };
const inList = (
  change: (items: readonly JsonTree[], around: Around) => readonly JsonTree[] | undefined,
): Mutator =>
  inBody((tree, _key, around) => {
    const items = tree.kind === 'array' ? change(tree.items, around) : undefined;
    return items && { kind: 'array', items };
  });
const inText = (change: (value: string, key: string) => string | undefined): Mutator =>
  inBody((tree, key) => {
    const by = tree.kind === 'string' ? change(tree.text, key) : undefined;
    return by === undefined || (tree.kind === 'string' && by === tree.text) ? undefined : text(by);
  });
const inNumber = (change: (value: number, key: string) => string | undefined): Mutator =>
  inBody((tree, key) => {
    const by = tree.kind === 'number' ? change(Number(tree.text), key) : undefined;
    return by === undefined ? undefined : { kind: 'number', text: by };
  });
const inErrors = (change: (value: string) => string | undefined): Mutator => {
  const edit = inText((value, key) => (key === 'errors' ? change(value) : undefined));
  return (exchange, around) => (exchange.status >= 400 ? edit(exchange, around) : undefined);
};
const status =
  (change: (now: number) => number | undefined): Mutator =>
  exchange => {
    const by = change(exchange.status);
    return by === undefined ? undefined : { ...exchange, status: by };
  };
const headers =
  (
    change: (now: RenamedExchange['headers'], draw: Draw) => RenamedExchange['headers'] | undefined,
  ): Mutator =>
  (exchange, { draw }) => {
    const by = change(exchange.headers, draw);
    return by && { ...exchange, headers: by };
  };
/** Changes one symbol that also occurs elsewhere. */
const inSymbol = (
  change: (label: string, id: number, around: Around) => string | undefined,
  often = 1,
): Mutator =>
  inBody((tree, _key, around) => {
    if (tree.kind !== 'string') return undefined;
    const found = [...tree.text.matchAll(symbolForm)].find(
      one => (around.seen.get(`<${one[1]}#${one[2]}>`) ?? 0) > often,
    );
    if (found === undefined) return undefined;
    const by = change(found[1] ?? '', Number(found[2]), around);
    return by === undefined ? undefined : text(tree.text.replace(found[0], by));
  });
const isKind = (tree: JsonTree, kind: 'object' | 'array'): boolean =>
  tree.kind === kind &&
  (tree.kind === 'object' ? tree.entries : tree.kind === 'array' ? tree.items : []).length === 0;
const without = <T>(list: readonly T[], at: number): T[] => list.filter((_, index) => index !== at);
const swapped = <T>(list: readonly T[], at: number): T[] => {
  const copy = [...list];
  [copy[at], copy[at + 1]] = [copy[at + 1] as T, copy[at] as T];
  return copy;
};
const running = /^(ttl|lease_duration|secret_id_ttl)$/;
const plain = (value: string): boolean => value !== '' && !value.includes('<');

/** Each is a way in which a fake has been wrong, or could be. */
export const mutators: Readonly<Record<string, Mutator>> = {
  'a key is dropped': inObject((entries, { draw }) =>
    entries.length === 0 ? undefined : without(entries, Math.floor(draw() * entries.length)),
  ),
  'a top-level key is dropped': inTop((entries, { draw }) =>
    entries.length === 0 ? undefined : without(entries, Math.floor(draw() * entries.length)),
  ),
  'a key is added': inObject(entries => [...entries, ['extra', nothing]]),
  'a top-level key is added': inTop(entries => [['extra', text('')], ...entries]),
  'a key is misspelt': inObject(entries =>
    entries.length === 0 ? undefined : entries.map(([key, value], at) => [at === 0 ? `${key}s` : key, value]),
  ),
  'a key comes twice': inObject(entries => (entries[0] ? [...entries, entries[0]] : undefined)),
  'two keys change places': inObject((entries, { draw }) => {
    const plainKeys = entries.every(([key]) => !key.includes('<'));
    return entries.length < 2 || !plainKeys
      ? undefined
      : swapped(entries, Math.floor(draw() * (entries.length - 1)));
  }),
  'null becomes absent': inObject(entries => {
    const at = entries.findIndex(([, value]) => value.kind === 'null');
    return at === -1 ? undefined : entries.filter((_, index) => index !== at);
  }),
  'null becomes an empty text': inBody(tree => (tree.kind === 'null' ? text('') : undefined)),
  'null becomes an empty list': inBody(tree => (tree.kind === 'null' ? noItems : undefined)),
  'null becomes an empty object': inBody(tree => (tree.kind === 'null' ? noEntries : undefined)),
  'an empty text becomes null': inBody(tree =>
    tree.kind === 'string' && tree.text === '' ? nothing : undefined,
  ),
  'an empty list becomes null': inBody(tree => (isKind(tree, 'array') ? nothing : undefined)),
  'an empty object becomes null': inBody(tree => (isKind(tree, 'object') ? nothing : undefined)),
  'an empty list becomes an empty object': inBody(tree => (isKind(tree, 'array') ? noEntries : undefined)),
  'a number becomes a text': inBody(tree => (tree.kind === 'number' ? text(tree.text) : undefined)),
  'a number is written with a point': inNumber(value => `${value}.0`),
  'a text becomes a number': inBody(tree =>
    tree.kind === 'string'
      ? { kind: 'number', text: String(Number.parseInt(tree.text, 10) || 0) }
      : undefined,
  ),
  'true becomes false': inBody(tree =>
    tree.kind === 'boolean' ? { kind: 'boolean', text: String(tree.text !== 'true') } : undefined,
  ),
  'true becomes a text': inBody(tree => (tree.kind === 'boolean' ? text(tree.text) : undefined)),
  'true becomes a number': inBody(tree =>
    tree.kind === 'boolean' ? { kind: 'number', text: tree.text === 'true' ? '1' : '0' } : undefined,
  ),
  'a count is one more': inNumber((value, key) => (running.test(key) ? undefined : String(value + 1))),
  'a count is one less': inNumber((value, key) => (running.test(key) ? undefined : String(value - 1))),
  'a TTL is an hour more': inNumber((value, key) => (running.test(key) ? String(value + 3600) : undefined)),
  'a TTL is a tenth less': inNumber((value, key) =>
    running.test(key) && value > 100 ? String(Math.floor(value * 0.9)) : undefined,
  ),
  'a TTL is zero': inNumber((value, key) => (running.test(key) && value !== 0 ? '0' : undefined)),
  'a TTL is below the real one': inNumber((value, key) =>
    running.test(key) ? String(value - 1) : undefined,
  ),
  'a list is reordered': inList((items, { draw }) => {
    const at = Math.floor(draw() * (items.length - 1));
    const [one, other] = [items[at], items[at + 1]];
    if (one === undefined || other === undefined || writeJson(one) === writeJson(other)) return undefined;
    return writeJson(one).includes('<') ? undefined : swapped(items, at);
  }),
  'a list loses an item': inList(items => (items.length === 0 ? undefined : items.slice(1))),
  'a list has an item twice': inList(items => (items[0] ? [items[0], ...items] : undefined)),
  'a list has one more item': inList(items => [...items, text('more')]),
  'a list of one becomes its item': inBody(tree =>
    tree.kind === 'array' && tree.items.length === 1 ? tree.items[0] : undefined,
  ),
  'a value becomes a list of one': inBody(tree =>
    'text' in tree ? { kind: 'array', items: [tree] } : undefined,
  ),
  'a text changes its case': inText(value => (plain(value) ? swapCase(value) : undefined)),
  'a text has a trailing space': inText(value => (plain(value) ? `${value} ` : undefined)),
  'a text is cut short': inText(value => (plain(value) ? value.slice(0, -1) : undefined)),
  'a text is another one': inText(value => (plain(value) ? 'something' : undefined)),
  'a word of an error is another': inErrors(value => value.replace(/[a-z]{3,}/, 'other')),
  'an error loses its frame': inErrors(value =>
    value.includes('occurred:') ? value.replace(/^\d+ errors? occurred:\n\t\* /, '').trimEnd() : undefined,
  ),
  'an error has a trailing period': inErrors(value => `${value}.`),
  'the errors are emptied': inBody((tree, key) =>
    key === 'errors' && tree.kind === 'array' && tree.items.length > 0 ? noItems : undefined,
  ),
  'an error comes twice': inBody((tree, key) =>
    key === 'errors' && tree.kind === 'array' && tree.items.length > 0
      ? { kind: 'array', items: [...tree.items, ...tree.items] }
      : undefined,
  ),
  '204 becomes 200': status(now => (now === 204 ? 200 : undefined)),
  '200 becomes 204 without a body': exchange =>
    exchange.status === 200 ? { ...exchange, status: 204, body: '', rest: '' } : undefined,
  '404 becomes 200': status(now => (now === 404 ? 200 : undefined)),
  '403 becomes 404': status(now => (now === 403 ? 404 : undefined)),
  '400 becomes 500': status(now => (now === 400 ? 500 : undefined)),
  '405 becomes 404': status(now => (now === 405 ? 404 : undefined)),
  'a header is dropped': headers((now, draw) => {
    const at = Math.floor(draw() * now.length);
    return now.length === 0 ? undefined : now.filter((_, index) => index !== at);
  }),
  'a header is added': headers(now => [...now, ['x-extra', '1']]),
  'Cache-Control has another value': headers(now =>
    now.map(([name, value]) => [name, name === 'cache-control' ? 'no-cache' : value]),
  ),
  'Content-Type names a charset': headers(now =>
    now.some(([name]) => name === 'content-type')
      ? now.map(([name, value]) => [name, name === 'content-type' ? `${value}; charset=utf-8` : value])
      : undefined,
  ),
  'the new line at the end changes': exchange => ({ ...exchange, rest: exchange.rest === '' ? '\n' : '' }),
  'the body is empty': exchange => (exchange.body === '' ? undefined : { ...exchange, body: '', rest: '' }),
  'the body is a text': exchange =>
    exchange.body === '' ? undefined : { ...exchange, body: JSON.stringify(exchange.body) },
  'a request id is used again': (exchange, around) => {
    const own = /"request_id":"(<uuid#\d+>)"/.exec(exchange.body)?.[1];
    const earlier = around.others
      .filter(({ step }) => step < exchange.step)
      .flatMap(({ body }) => /"request_id":"(<uuid#\d+>)"/.exec(body)?.[1] ?? []);
    const other = pick(earlier, around.draw);
    return own && other ? { ...exchange, body: exchange.body.replace(own, other) } : undefined;
  },
  'an id is that of another thing': inSymbol((label, id, { seen, draw }) => {
    const known = [...seen.keys()].filter(one => one.startsWith(`<${label}#`) && one !== `<${label}#${id}>`);
    return label.startsWith('time')
      ? undefined
      : pick(
          known.filter(one => (seen.get(one) ?? 0) > 1),
          draw,
        );
  }),
  'an id is replaced by a new one': inSymbol(label =>
    label.startsWith('time') ? undefined : `<${label}#99999>`,
  ),
  'an id is cut short': inSymbol(
    label => (label.startsWith('time') ? undefined : 'AbCdEfGhIjKlMnOpQrStUvW'),
    0,
  ),
  'an id has another form': inSymbol((label, id) => `<${label === 'uuid' ? 'accessor' : 'uuid'}#${id}>`, 0),
  'a time is an hour later': inText(value =>
    value.includes('@')
      ? value.replace(/@(-?\d+)>/, (_all, at: string) => `@${Number(at) + 3600}>`)
      : undefined,
  ),
  'a time has whole seconds': inText(value =>
    value.startsWith('<time-ns#') ? value.replace(/^<time-ns#\d+/, '<time-s') : undefined,
  ),
  'a time is a number': inBody(tree =>
    tree.kind === 'string' && tree.text.startsWith('<time-')
      ? { kind: 'number', text: '1700000000' }
      : undefined,
  ),
  'the warnings are lost': inBody((tree, key) =>
    key === 'warnings' && tree.kind === 'array' ? nothing : undefined,
  ),
  'there is a warning': inBody((tree, key) =>
    key === 'warnings' && tree.kind === 'null' ? { kind: 'array', items: [text('careful')] } : undefined,
  ),
  'auth is lost': inBody((tree, key) => (key === 'auth' && tree.kind === 'object' ? nothing : undefined)),
  'data is also at the top level': inTop(entries => {
    const data = entries.find(([key]) => key === 'data')?.[1];
    return data?.kind === 'object' && data.entries.length > 0 ? [...data.entries, ...entries] : undefined;
  }),
  'data is lost': inTop(entries =>
    entries.some(([key, value]) => key === 'data' && value.kind === 'object')
      ? entries.map(([key, value]) => [key, key === 'data' ? nothing : value])
      : undefined,
  ),
  'the response is that of another step': (exchange, around) => {
    const other = pick(
      around.others.filter(({ body }) => shapeOf(body) !== shapeOf(exchange.body)),
      around.draw,
    );
    return other && { ...exchange, body: other.body };
  },
};

function swapCase(value: string): string | undefined {
  const at = value.search(/[a-zA-Z]/);
  const letter = value[at];
  if (letter === undefined) return undefined;
  const other = letter === letter.toLowerCase() ? letter.toUpperCase() : letter.toLowerCase();
  return value.slice(0, at) + other + value.slice(at + 1);
}

function shapeOf(body: string): string {
  return body.replace(symbolForm, '<$1>');
}

/** Counts how often each symbol occurs in the responses of a scenario. */
export function countSymbols(exchanges: readonly RenamedExchange[]): Map<string, number> {
  const seen = new Map<string, number>();
  for (const { body } of exchanges) {
    for (const [, label, id] of body.matchAll(symbolForm)) {
      const symbol = `<${label}#${id}>`;
      seen.set(symbol, (seen.get(symbol) ?? 0) + 1);
    }
  }
  return seen;
}
