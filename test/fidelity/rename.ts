import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { insideText, isRaftIndex, isUnixTime, labelOf, type Place, timeForm } from './classes.ts';
import { type JsonTree, readJson, writeJson } from './json-tree.ts';
import type { Exchange, Played } from './play.ts';

/** An exchange with symbols in place of what no two servers share: `<token-s#1>` wherever that token stands. */
export interface RenamedExchange {
  readonly step: number;
  readonly what: string;
  readonly status: number;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** JSON text, or the text as it is. */
  readonly body: string;
  /** What stands behind the JSON. */
  readonly rest: string;
  /** Seconds since the scenario began. */
  readonly elapsed: number;
}

/** Status, headers and what stands in the body, with an empty list or object as one leaf. */
export interface LeafCount {
  readonly leaves: number;
  readonly renamed: number;
  /** Those of the bodies alone. */
  readonly bodyLeaves: number;
  readonly bodyRenamed: number;
}

/** Renames what one run of one scenario gave. */
export function rename(
  played: Played,
  flavor: FakeFlavor,
): { exchanges: RenamedExchange[]; count: LeafCount } {
  const renamer = new Renamer(flavor, played.startedMs, played.saved);
  const exchanges = played.exchanges.map(exchange => renamer.exchange(exchange));
  return { exchanges, count: renamer.count };
}

class Renamer {
  readonly #flavor: FakeFlavor;
  readonly #startedMs: number;
  readonly #symbols = new Map<string, string>();
  readonly #used = new Map<string, number>();
  /** Saved secrets, which are never to show even where no class fits. */
  readonly #saved: ReadonlyMap<string, string>;
  /** Whether the body at hand had anything renamed. */
  #touched = false;
  /** Keys of the body at hand whose values are left as they are. */
  #exact: readonly string[] = [];
  #bodyLeaves = 0;
  #bodyRenamed = 0;
  #otherLeaves = 0;
  #otherRenamed = 0;

  constructor(flavor: FakeFlavor, startedMs: number, saved: ReadonlyMap<string, string>) {
    this.#flavor = flavor;
    this.#startedMs = startedMs;
    this.#saved = saved;
  }

  get count(): LeafCount {
    return {
      leaves: this.#bodyLeaves + this.#otherLeaves,
      renamed: this.#bodyRenamed + this.#otherRenamed,
      bodyLeaves: this.#bodyLeaves,
      bodyRenamed: this.#bodyRenamed,
    };
  }

  exchange({ step, what, answer, exact, elapsedMs }: Exchange): RenamedExchange {
    const read = readJson(answer.text);
    const place = { flavor: this.#flavor, what, key: '' };
    this.#touched = false;
    this.#exact = exact ?? [];
    const body =
      read === undefined ? this.#text(answer.text, place) : writeJson(this.#tree(read.tree, place));
    const bodyRenamed = this.#touched || body.startsWith('<pem-');
    this.#otherLeaves += 1 + answer.headers.length;
    const headers = answer.headers.map(([name, value]): readonly [string, string] => {
      const hidden = name === 'content-length' && (bodyRenamed || answer.text === '') && value !== '0';
      // The length of what was renamed says nothing; that there is one does.
      const shown = hidden ? '<length@0>' : this.#text(value, { ...place, key: name });
      if (shown !== value) this.#otherRenamed++;
      return [name, shown];
    });
    return {
      step,
      what,
      status: answer.status,
      headers,
      body,
      rest: read?.rest ?? '',
      elapsed: Math.round(elapsedMs / 100) / 10,
    };
  }

  #tree(tree: JsonTree, place: Place): JsonTree {
    if (tree.kind === 'object') {
      if (tree.entries.length === 0) this.#bodyLeaves++;
      const entries = tree.entries.map(([key, value]): readonly [string, JsonTree] => {
        const shown = this.#key(key, place);
        if (shown !== key) this.#touched = true;
        return [shown, this.#tree(value, { ...place, key })];
      });
      return { kind: 'object', entries };
    }
    if (tree.kind === 'array') {
      if (tree.items.length === 0) this.#bodyLeaves++;
      return { kind: 'array', items: tree.items.map(item => this.#tree(item, place)) };
    }
    this.#bodyLeaves++;
    if (this.#exact.includes(place.key)) return tree;
    if (tree.kind === 'string') {
      const text = this.#text(tree.text, place);
      if (text !== tree.text) this.#leafRenamed();
      return { kind: 'string', text };
    }
    if (tree.kind !== 'number') return tree;
    const mark = isUnixTime(tree.text, place)
      ? `<unix@${this.#offset(Number(tree.text) * 1000)}>`
      : isRaftIndex(tree.text, place)
        ? '<index@0>'
        : undefined;
    if (mark === undefined) return tree;
    this.#leafRenamed();
    return { kind: 'string', text: mark };
  }

  #leafRenamed(): void {
    this.#bodyRenamed++;
    this.#touched = true;
  }

  /** A key names a thing by its accessor, its id or its address. */
  #key(key: string, place: Place): string {
    return this.#text(key, { ...place, key: 'accessor' });
  }

  #text(value: string, place: Place): string {
    const known = this.#symbols.get(value);
    if (known !== undefined) return known;
    if (
      timeForm.test(value) &&
      !value.startsWith('0001-') &&
      place.key !== 'commit_date' &&
      place.key !== 'build_date'
    ) {
      const offset = this.#offset(Date.parse(value));
      return value.includes('.')
        ? `<time-ns#${this.#idOf('time-ns', value)}@${offset}>`
        : `<time-s@${offset}>`;
    }
    const label = labelOf(value, place);
    // it has a raft index in it
    if (label === 'replication-state') return `<${label}@0>`;
    return label === undefined ? this.#inside(value) : this.#symbolFor(label, value);
  }

  /** Symbols for what is volatile inside a longer text. */
  #inside(value: string): string {
    let text = value;
    for (const { form, label } of insideText) {
      text = text.replace(form, found => this.#symbols.get(found) ?? this.#symbolFor(label(found), found));
    }
    for (const [known, symbol] of this.#symbols) {
      if (known.length >= 12 && known.length <= text.length && text.includes(known)) {
        text = text.replaceAll(known, symbol);
      }
    }
    for (const [name, secret] of this.#saved) {
      if (secret.length >= 20 && text.includes(secret)) text = text.replaceAll(secret, `<saved-${name}#1>`);
    }
    return text;
  }

  #symbolFor(label: string, value: string): string {
    const symbol = `<${label}#${this.#idOf(label, value)}>`;
    this.#symbols.set(value, symbol);
    return symbol;
  }

  readonly #ids = new Map<string, number>();

  #idOf(label: string, value: string): number {
    const key = `${label} ${value}`;
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = (this.#used.get(label) ?? 0) + 1;
      this.#used.set(label, id);
      this.#ids.set(key, id);
    }
    return id;
  }

  /** Seconds since the scenario began. How long before it a server was started differs. */
  #offset(ms: number): number {
    return Math.max(0, Math.round((ms - this.#startedMs) / 1000));
  }
}
