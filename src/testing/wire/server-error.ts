import type { JsonObject } from './json.ts';

/**
 * Thrown by an endpoint to respond with an error. `text` becomes the only item of `errors`; `null` leaves it empty.
 * It is not an `Error`, because thousands are thrown in normal use, and capturing a stack would be slow.
 */
export class ErrorResponse {
  readonly status: number;
  readonly text: string | null;
  /** A few errors also have data. */
  readonly data: JsonObject | undefined;

  constructor(status: number, text: string | null, data?: JsonObject) {
    this.status = status;
    this.text = text;
    this.data = data;
  }
}

/** Formats messages as go-multierror does, which the server uses for errors from inside its code. */
export function multiError(...texts: string[]): string {
  const head = texts.length === 1 ? '1 error' : `${texts.length} errors`;
  return `${head} occurred:\n\t* ${texts.join('\n\t* ')}\n\n`;
}

/** An error with the endpoint's own message, like Vault's `logical.ErrorResponse`. The default status is 400. */
export function errorResponse(text: string, status = 400): ErrorResponse {
  return new ErrorResponse(status, text);
}

/** An error from inside the server's code, formatted as a multierror. The default status is 500. */
export function multiErrorResponse(text: string, status = 500): ErrorResponse {
  return new ErrorResponse(status, multiError(text));
}
