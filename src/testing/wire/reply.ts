import { struct, writeGoJson } from './go-json-write.ts';
import type { Json } from './json.ts';
import type { WireResponse } from './message.ts';
import type { ErrorResponse } from './server-error.ts';

const nothing = new Uint8Array();

const noStore = ['Cache-Control', 'no-store'] as const;
const json = ['Content-Type', 'application/json'] as const;
const transportSecurity = ['Strict-Transport-Security', 'max-age=31536000; includeSubDomains'] as const;

/** A JSON body with the usual headers. Go streams bodies that are longer than its buffer. */
export function jsonReply(status: number, body: Json): WireResponse {
  return textReply(status, `${writeGoJson(body)}\n`);
}

export function textReply(status: number, text: string): WireResponse {
  const body = Buffer.from(text);
  return {
    status,
    headers: [noStore, json, transportSecurity],
    body,
    ...(body.length > 2048 && { chunked: true }),
  };
}

export function emptyReply(status: number): WireResponse {
  return { status, headers: [noStore, json, transportSecurity], body: nothing };
}

export function redirectReply(status: number, location: string): WireResponse {
  return { status, headers: [noStore, ['Location', location], transportSecurity], body: nothing };
}

export function errorReply(error: ErrorResponse): WireResponse {
  const errors = error.text === null ? [] : [error.text];
  return jsonReply(error.status, struct({ errors, data: error.data }));
}

export function errorsReply(status: number, ...errors: string[]): WireResponse {
  return jsonReply(status, struct({ errors }));
}

/** A body that is not JSON: a snapshot, a certificate, metrics. */
export interface RawBody {
  readonly contentType: string;
  readonly body: Uint8Array;
  readonly headers?: readonly (readonly [string, string])[];
  readonly chunked?: boolean;
}

export function rawReply(status: number, raw: RawBody): WireResponse {
  return {
    status,
    headers: [noStore, ['Content-Type', raw.contentType], transportSecurity, ...(raw.headers ?? [])],
    body: raw.body,
    ...(raw.chunked && { chunked: true }),
  };
}
