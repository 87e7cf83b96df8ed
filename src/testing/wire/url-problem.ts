import { goQuote } from './go-quote.ts';

/**
 * The error of Go's `url.Parse`, which accepts much that `new URL` rejects, such as a bare word. With
 * `strictColons`, the port of an HTTP URL starts at the first colon of the host instead of the last.
 */
export function urlProblem(url: string, strictColons: boolean = false): string | undefined {
  const reason = reasonOf(url, strictColons && /^https?:/i.test(url));
  return reason && `parse ${goQuote(url)}: ${reason}`;
}

function reasonOf(url: string, strictColons: boolean): string | undefined {
  if (/[^ -~\u0080-\uffff]/.test(url)) return 'net/url: invalid control character in URL';
  if (url.startsWith(':')) return 'missing protocol scheme';
  const [, scheme, authority, path = ''] = /^([a-z][a-z\d+.-]*:)?(?:\/\/([^/?#]*))?([^?#]*)/i.exec(url) ?? [];
  if (authority === undefined && !path.startsWith('/')) {
    if (scheme) return undefined;
    if (/^[^/]*:/.test(path)) return 'first path segment in URL cannot contain colon';
  }
  const host = authority?.replace(/.*@/, '') ?? '';
  if (/\[[^\]]*$/.test(host)) return "missing ']' in host";
  const [port] = (strictColons || host.startsWith('[') ? /:[^\]]*$/ : /:[^:\]]*$/).exec(host) ?? [];
  if (port && !/^:\d*$/.test(port)) return `invalid port ${goQuote(port)} after host`;
  const [character] = /[ \\^`{|}]/.exec(host) ?? [];
  if (character) return `invalid character ${goQuote(character)} in host name`;
  const [badEscape] = /%(?![\da-f]{2}).{0,2}/i.exec(host + path) ?? [];
  return badEscape && `invalid URL escape ${goQuote(badEscape)}`;
}
