import type { Product } from './testbed.ts';

export interface RequestHead {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, unknown>>;
}

/** Identifies a call, so that its attempts can be counted. */
export const callHeader = 'x-test-call';

/** For how long the testbed holds the response back. Each request has its own delay, so rows can share a cluster. */
export const delayHeader = 'x-test-delay-ms';

/** Each node responds to these by itself. */
const statusPath = /^\/v1\/sys\/(?:health|leader|seal-status)\b/;

export function requestedDelayMs({ headers }: RequestHead): number {
  return Number(headers[delayHeader] ?? 0);
}

/** No caller sends a status request, or any other request without a token except for a login. */
export function isProbe(request: RequestHead): boolean {
  const { path } = request;
  return statusPath.test(path) || !(hasHeader(request, /^x-vault-token$/i) || path.endsWith('/login'));
}

export function forbidsForwarding(request: RequestHead): boolean {
  return hasHeader(request, /no-request-forwarding/i);
}

/** Returns whether a standby passes this request on to the leader. */
export function isForwarded(product: Product, request: RequestHead): boolean {
  if (statusPath.test(request.path) || forbidsForwarding(request)) return false;
  return product === 'vault' || request.method !== 'GET';
}

function hasHeader({ headers }: RequestHead, pattern: RegExp): boolean {
  return Object.keys(headers).some(name => pattern.test(name));
}
