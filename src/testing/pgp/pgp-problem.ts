/**
 * An error of the servers' OpenPGP library about a key. It is not an `Error`, because it becomes part of a
 * response.
 */
export class PgpProblem {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Thrown for a packet type that the library ignores. */
export class IgnoredPacket {}

export function invalidData(text: string): PgpProblem {
  return new PgpProblem(`openpgp: invalid data: ${text}`);
}

export function invalidSignature(text: string): PgpProblem {
  return new PgpProblem(`openpgp: invalid signature: ${text}`);
}

export function invalidArgument(text: string): PgpProblem {
  return new PgpProblem(`openpgp: invalid argument: ${text}`);
}
