// The four ways in which shares go wrong in real life, drawn from a seeded source.

/** Seeded uniform integers below 2^32 (xorshift). They are reproducible, and not for secrets. */
export class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = (seed | 0) ^ 0x9e3779b9 || 1;
    for (let warm = 0; warm < 8; warm++) this.next();
  }

  next(): number {
    let state = this.#state;
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    this.#state = state;
    return state >>> 0;
  }

  below(limit: number): number {
    return Math.floor((this.next() / 0x1_0000_0000) * limit);
  }

  /** For `split`: fills bytes. */
  readonly fill = (bytes: Uint8Array): void => {
    for (let at = 0; at < bytes.length; at++) bytes[at] = this.next() >>> 13;
  };

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    this.fill(bytes);
    return bytes;
  }

  choose(count: number, size: number): number[] {
    const all = Array.from({ length: count }, (_, at) => at);
    return Array.from({ length: size }, () => all.splice(this.below(all.length), 1)[0]!);
  }
}

export type Accident = 'mistyped byte' | 'other generation' | 'wrong x' | 'random bytes';
export const accidents: readonly Accident[] = [
  'mistyped byte',
  'other generation',
  'wrong x',
  'random bytes',
];

/** The share after the accident. `older` is the share of the same holder from another split of another key. */
export function corrupt(accident: Accident, share: Uint8Array, older: Uint8Array, dice: Dice): Uint8Array {
  const length = share.length - 1;
  const changed = share.slice();
  switch (accident) {
    case 'mistyped byte': {
      const at = dice.below(length);
      changed[at] = changed[at]! ^ (1 + dice.below(255));
      return changed;
    }
    case 'other generation':
      return older.slice();
    case 'wrong x': {
      changed[length] = changed[length]! ^ (1 + dice.below(255));
      return changed;
    }
    case 'random bytes': {
      changed.set(dice.bytes(length));
      return changed;
    }
  }
}
