import { decodeBase64 } from '../../wire/go-base64.ts';

import { type ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';

/**
 * An error from a key operation. In a batch, it is the `error` of one item. Otherwise it becomes the response:
 * unchanged, or as a multierror with status 500 if it is `internal`.
 */
export class KeyFailure {
  readonly text: string;
  readonly internal: boolean;
  /** The server does not count it as a failure, so it does not change the status of a batch. */
  readonly quiet: boolean;

  constructor(text: string, internal = false, quiet = false) {
    this.text = text;
    this.internal = internal;
    this.quiet = quiet;
  }

  toErrorResponse(): ErrorResponse {
    return this.internal ? multiErrorResponse(this.text) : errorResponse(this.text);
  }
}

/** The result of `work`, or its failure. */
export function attempt<T>(work: () => T): T | KeyFailure {
  try {
    return work();
  } catch (error) {
    if (error instanceof KeyFailure) return error;
    throw error;
  }
}

/** Returns the result of `work`, and throws a `KeyFailure` as an `ErrorResponse`. */
export function orErrorResponse<T>(work: () => T): T {
  const result = attempt(work);
  if (result instanceof KeyFailure) throw result.toErrorResponse();
  return result;
}

/** Decodes base64. Throws a failure with Go's message after `before`. */
export function base64OrFail(text: string, before = ''): Uint8Array {
  const decoded = decodeBase64(text);
  if (decoded instanceof Uint8Array) return decoded;
  throw new KeyFailure(`${before}illegal base64 data at input byte ${decoded.badByte}`);
}
