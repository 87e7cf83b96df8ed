/** Advice for gateways that reject a password, or lack a part of HTTP. It changes only the message of an error. */
import type { Received } from './intermediary.ts';

export const http2Advice: string =
  'if the gateway speaks only HTTP/2, enable HTTP/1.1 there, or pass a "fetch" with HTTP/2';

export function adviceOnGateway(
  method: string,
  { responder, response: { status, addedHeaders } }: Received,
): string | undefined {
  if (responder === 'vault' || responder === 'lost-route') return undefined;
  if (status === 401 && addedHeaders?.['password'] !== undefined)
    return 'the address has a wrong password or user name for this gateway; correct it, and percent-encode special characters';
  if (status === 505) return http2Advice;
  return method === 'PATCH' && [403, 405, 501].includes(status)
    ? 'if the gateway rejects PATCH, allow it there, or read the data and write it back, with "cas" in KV'
    : undefined;
}
