import type { JsonObject } from './json.ts';

/**
 * Thrown by an endpoint to answer with an error. `text` becomes the only item of `errors`; `null` leaves it empty.
 * Not an `Error`, because thousands are thrown in normal use, and a stack would be slow.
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

/** How the server wraps errors from inside its code. */
export function multiError(...texts: string[]): string {
  const head = texts.length === 1 ? '1 error' : `${texts.length} errors`;
  return `${head} occurred:\n\t* ${texts.join('\n\t* ')}\n\n`;
}

/** An error in the endpoint's own words. Default status 400. */
export function errorResponse(text: string, status = 400): ErrorResponse {
  return new ErrorResponse(status, text);
}

/** An error from inside the server's code, wrapped. Default status 500. */
export function multiErrorResponse(text: string, status = 500): ErrorResponse {
  return new ErrorResponse(status, multiError(text));
}
