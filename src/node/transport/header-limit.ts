/** Node's own limit of 16 kB is too small for the session cookies and security headers of some gateways. */
const maxHeadBytes: number = 64 * 1024;

export const headerLimitAdvice: string =
  'the response has more than 64 kB of headers, so it was discarded; whether the request was applied is unknown. Make the gateway add fewer headers or cookies';

/** Returns the limit for `node:http`, which a process may have raised with `--max-http-header-size`. */
export function nodeHeaderLimit(): number {
  return Math.max(maxHeadBytes, process.getBuiltinModule('node:http').maxHeaderSize || 0);
}
