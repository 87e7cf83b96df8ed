import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { insideText, isRaftIndex, isUnixTime, labelOf, type Place, timeForm } from './classes.ts';
import { type JsonTree, readJson, writeJson } from './json-tree.ts';
import type { Exchange, Played } from './play.ts';

/** An exchange with symbols in place of volatile values: `<token-s#1>` wherever that token occurs. */
export interface RenamedExchange {
  readonly step: number;
  readonly what: string;
  readonly status: number;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** JSON text, or the text as it is. */
  readonly body: string;
  /** The text after the JSON. */
  readonly rest: string;
  /** Seconds since the scenario began. */
  readonly elapsed: number;
}

/** Counts the status, the headers and the values in the body. An empty list or object is one leaf. */
export interface LeafCount {
  readonly leaves: number;
  readonly renamed: number;
  /** The counts for the bodies alone. */
  readonly bodyLeaves: number;
  readonly bodyRenamed: number;
}

/** Replaces the volatile values in one run of a scenario with symbols. */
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
  /** Saved secrets, which must be redacted even if no class matches. */
  readonly #saved: ReadonlyMap<string, string>;
  /** Whether anything in the current body was renamed. */
  #touched = false;
  /** Keys of the current body whose values are not renamed. */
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

  exchange({ step, what, response, exact, elapsedMs }: Exchange): RenamedExchange {
    const read = readJson(response.text);
    const place = { flavor: this.#flavor, what, key: '' };
    this.#touched = false;
    this.#exact = exact ?? [];
    const body =
      read === undefined ? this.#text(response.text, place) : writeJson(this.#tree(read.tree, place));
    const bodyRenamed = this.#touched || body.startsWith('<pem-');
    this.#otherLeaves += 1 + response.headers.length;
    const headers = response.headers.map(([name, value]): readonly [string, string] => {
      const hidden = name === 'content-length' && (bodyRenamed || response.text === '') && value !== '0';
      // The length of a renamed body is meaningless, but the presence of the header is compared.
      const shown = hidden ? '<length@0>' : this.#text(value, { ...place, key: name });
      if (shown !== value) this.#otherRenamed++;
      return [name, shown];
    });
    return {
      step,
      what,
      status: response.status,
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

  /** A key can be an accessor, an ID or an address. */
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
    // This value contains a raft index.
    if (label === 'replication-state') return `<${label}@0>`;
    return label === undefined ? this.#inside(value) : this.#symbolFor(label, value);
  }

  /** Replaces the volatile values inside a longer string. */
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

  /**
   * Returns the seconds since the scenario began. Earlier times become 0, because servers take varying time to start.
   */
  #offset(ms: number): number {
    return Math.max(0, Math.round((ms - this.#startedMs) / 1000));
  }
}
