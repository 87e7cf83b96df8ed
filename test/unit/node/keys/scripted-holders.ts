export const holderNames: readonly string[] = ['Alice', 'Bob', 'Carol', 'Dan', 'Eve'];
const ctrlC = '\u0003';

/** Changes one digit, so that the share is still well-formed. */
export const mistyped = (share: string): string => `${share.startsWith('0') ? '1' : '0'}${share.slice(1)}`;

export interface Attendance {
  /** Returns the share of one set that a holder has. */
  readonly shareOf: (set: string, holder: string) => string;
  /** The holders who are present. Default: all. */
  readonly present?: readonly string[];
  /** The holders who are present to enter a new share. Default: `present`. */
  readonly presentForNew?: readonly string[];
  /** The entries that are mistyped the first time, such as `Bob current`. */
  readonly typos?: readonly string[];
  /** The number of the prompt, from 1, at which they press Ctrl-C. */
  readonly interruptAt?: number;
}

/** Key holders who know nothing about the procedure, and do what each prompt says. */
export class ScriptedHolders {
  /** The holder and the set of each prompt, such as `Bob current`. */
  readonly prompted: string[] = [];
  readonly #attendance: Attendance;
  readonly #skipped = new Set<string>();

  constructor(attendance: Attendance) {
    this.#attendance = attendance;
  }

  /** Returns what they type. It throws if the prompt leaves out something that they need to know. */
  respond(prompt: string): string {
    const {
      shareOf,
      present = holderNames,
      presentForNew = present,
      typos = [],
      interruptAt,
    } = this.#attendance;
    const [, name = '', set] = /^([\w ]+), paste your (current|new) key share/m.exec(prompt) ?? [];
    const needed = /(\d+|No) more key shares? (?:is|are) needed/.exec(prompt)?.[1];
    const enter = /Enter alone (asks the next holder|goes on without|keeps)/.exec(prompt)?.[1];
    if (
      set === undefined ||
      needed === undefined ||
      enter === undefined ||
      !prompt.includes('Ctrl-C cancels')
    )
      throw new Error(`the prompt does not name the set, the missing shares and how to finish: ${prompt}`);
    // Holders without names take their turns in order.
    const holder = holderNames[Number(/^holder (\d+)$/.exec(name)?.[1]) - 1] ?? name;
    const entry = `${holder} ${set}`;
    const isFirst = !this.prompted.includes(entry);
    if (this.prompted.push(entry) === interruptAt) return ctrlC;
    if (this.prompted.length > 40) throw new Error(`the prompts do not end: ${this.prompted.join(', ')}`);
    if ((set === 'new' ? presentForNew : present).includes(holder)) {
      const share = shareOf(set, holder);
      return `${isFirst && typos.includes(entry) ? mistyped(share) : share}\r`;
    }
    // They press Ctrl-C when the same absent holder is prompted again for a required share.
    if (this.#skipped.has(entry) && enter === 'asks the next holder') return ctrlC;
    this.#skipped.add(entry);
    return '\r';
  }
}
