/** A law of the fake does not hold. The message says which, and with what was seen. */
export class LawBroken extends Error {
  override readonly name = 'LawBroken';
}

export function law(holds: boolean, text: string, seen?: unknown): asserts holds {
  if (!holds) throw new LawBroken(seen === undefined ? text : `${text}: ${JSON.stringify(seen)}`);
}
