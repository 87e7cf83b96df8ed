import type { TransportRequest } from '../../../http/transport.ts';
import type { NodeAddress } from '../node-address.ts';
import { userAgent } from '../user-agent.ts';

/**
 * Matches the header names that a caller may set. This excludes the headers that control framing and the
 * connection.
 */
const allowedHeaderName =
  /^(?!(?:connection|content-length|expect|host|keep-alive|te|trailer|transfer-encoding|upgrade)$)[!#$%&'*+.^`|~\w-]+$/i;
const value = /^[\t\x20-\x7e]*$/;
const method = /^[A-Z]+$/;
const path = /^[\x21-\x7e]+$/;

/**
 * Serializes a request whose body is a string or absent. It returns `undefined` for a request that must go
 * through `node:http`: one with a binary or streamed body, unusual characters in its head, or its own framing
 * headers.
 */
export function writeRequest(request: TransportRequest, address: NodeAddress): string | undefined {
  const { headers, body } = request;
  if (typeof body === 'object' || !method.test(request.method) || !path.test(request.path)) return undefined;
  let head = `${request.method} ${address.prefix}${request.path} HTTP/1.1\r\nHost: ${address.authority}\r\n`;
  let hasUserAgent = false;
  for (const name in headers) {
    const text = headers[name] as string;
    if (!allowedHeaderName.test(name) || !value.test(text)) return undefined;
    head += `${name}: ${text}\r\n`;
    hasUserAgent ||= /^user-agent$/i.test(name);
  }
  if (!hasUserAgent) head += `User-Agent: ${userAgent}\r\n`;
  if (body !== undefined) head += `Content-Length: ${Buffer.byteLength(body)}\r\n`;
  else if (!/^(?:GET|HEAD|DELETE)$/.test(request.method)) head += 'Content-Length: 0\r\n';
  return `${head}Connection: keep-alive\r\n\r\n${body ?? ''}`;
}
