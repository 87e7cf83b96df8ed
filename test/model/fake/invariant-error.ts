/** An invariant of the fake does not hold. The message names it and has the observed values. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

export function invariant(holds: boolean, text: string, seen?: unknown): asserts holds {
  if (!holds) throw new InvariantError(seen === undefined ? text : `${text}: ${JSON.stringify(seen)}`);
}
