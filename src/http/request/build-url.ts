import { InvalidInputError } from '../../core/errors.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import type { ParsedRoute } from './route.ts';

/** A segment that needs no encoding, and a path of them. */
const plain = /^[\w~!$&'()*+,;=:@-][\w.~!$&'()*+,;=:@-]*$/;
const plainPath = /^(?![./])(?:[\w.~!$&'()*+,;=:@-]|\/(?![./]|$))+$/;

/** Servers reject any other character with a 400 that gives no reason. */
const unprintable = '[^\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}\\p{Cs} ]';
/** Characters that modify the preceding character, such as variation selectors. */
const modifier =
  '[\\u034f\\u115f\\u1160\\u17b4\\u17b5\\u180b-\\u180d\\u180f\\ufe00-\\ufe0f\\u{e0100}-\\u{e01ef}]';
/** Such a character is invisible after letters of these scripts. Keycap emoji are the exception. */
const afterUnmodifiableLetter =
  '(?<![^\\p{ASCII}\\p{Script=Latin}\\p{Script=Greek}\\p{Script=Cyrillic}])(?!\\ufe0f\\u20e3)';
/** Compiled lazily for the first name that is not plain ASCII, because compiling takes a millisecond. */
let invisible: RegExp | undefined;

/**
 * Builds the encoded path and query of a request, from `/v1` on.
 *
 * Rejects values that a server or a proxy would read as another path: empty segments, `.` and `..`, control
 * characters, and slashes in a single segment. Rejects invisible characters too, because two names could look
 * the same.
 */
export function buildPath(
  route: ParsedRoute,
  params: Readonly<Record<string, unknown>> | undefined,
  query: object | undefined,
): string {
  let path = '/v1';
  for (const part of route.parts) {
    path += part.name === undefined ? part.text : encodeParameter(part.name, params?.[part.name], part.many);
  }
  const search = buildQuery(route.flag, query);
  return search === '' ? path : `${path}?${search}`;
}

function encodeParameter(name: string, value: unknown, many: boolean): string {
  if (typeof value !== 'string') throw new InvalidInputError(name, 'must be a string');
  if ((many ? plainPath : plain).test(value)) return value;
  // Vault prints the paths of mounts with a slash at the end, and users copy them.
  const text = many ? value.replace(/^\/|\/$/g, '') : value;
  if (text === '') throw new InvalidInputError(name, 'must not be empty');
  if (!many) {
    if (text.includes('/')) throw new InvalidInputError(name, 'must not contain a slash');
    return encodeSegment(name, text);
  }
  return text
    .split('/')
    .map((segment, index, all) =>
      encodeSegment(name, segment, all.length > 1 ? ` of segment ${index + 1}` : ''),
    )
    .join('/');
}

function encodeSegment(name: string, segment: string, where = ''): string {
  if (plain.test(segment)) return segment;
  if (segment === '') throw new InvalidInputError(name, 'has an empty segment ("//")');
  if (segment === '.' || segment === '..') {
    throw new InvalidInputError(name, 'has a "." or ".." segment, which would name another path');
  }
  for (let at = 0; at < segment.length; at++) {
    const code = segment.charCodeAt(at);
    if (code < 0x20 || code === 0x7f) {
      const kind = code === 0x0d ? ' (a carriage return)' : code === 0x0a ? ' (a line break)' : '';
      throw new InvalidInputError(name, `has a control character at position ${at + 1}${kind}`);
    }
  }
  invisible ??= new RegExp(
    `${unprintable}|(?!${modifier})\\p{Default_Ignorable_Code_Point}|${afterUnmodifiableLetter}${modifier}`,
    'u',
  );
  const invisibleMatch = invisible.exec(segment);
  if (invisibleMatch !== null) {
    const code = (invisibleMatch[0].codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
    const position = [...segment.slice(0, invisibleMatch.index)].length + 1;
    const problem = `has an invisible character (U+${code}) at position ${position}${where}; type the name again`;
    throw new InvalidInputError(name, problem);
  }
  return encodeText(name, segment);
}

function encodeText(name: string, text: string): string {
  try {
    return encodeURIComponent(text);
  } catch {
    throw new InvalidInputError(name, 'is not well-formed Unicode');
  }
}

function buildQuery(flag: string | undefined, query: object | undefined): string {
  const pairs: string[] = flag === undefined ? [] : [flag];
  if (query !== undefined) {
    for (const [key, value] of Object.entries(query) as [string, unknown][]) {
      if (value === undefined) continue;
      for (const item of Array.isArray(value) ? (value as unknown[]) : [value]) {
        if (typeof item !== 'string' && typeof item !== 'number' && typeof item !== 'boolean') {
          throw new InvalidInputError(key, 'must be a string, a number or a boolean');
        }
        pairs.push(`${encodeText(key, key)}=${encodeText(key, String(item))}`);
      }
    }
  }
  return pairs.join('&');
}

/**
 * Checks an address and returns its origin, including the path prefix if a proxy serves Vault under one.
 * Rejects credentials, a query and a fragment.
 */
export function parseAddress(address: unknown, where = 'address'): string {
  if (typeof address !== 'string' || address === '') {
    throw new InvalidInputError(where, 'must be a URL such as https://vault.example:8200');
  }
  if (address.startsWith('unix://')) {
    if (!/^unix:\/\/\/[^\0\r\n]+$/.test(address)) {
      throw new InvalidInputError(where, strayProblem(address) ?? 'must have the form unix:///absolute/path');
    }
    return address;
  }
  let url: URL;
  try {
    // `new URL` would remove spaces and line breaks, and accept "https:host".
    if (/[\s\0-\x1f\\]/.test(address) || !address.includes('://')) throw new TypeError();
    url = new URL(address);
  } catch {
    const advice = /^https?:\/\//i.test(address)
      ? 'check its host and port, as in'
      : 'write it with its scheme, such as';
    throw new InvalidInputError(
      where,
      strayProblem(address) ?? `is not a URL; ${advice} https://vault.example:8200`,
    );
  }
  if (url.protocol !== 'https:' && url.protocol !== 'http:') {
    throw new InvalidInputError(where, 'must start with https://, http:// or unix:///');
  }
  if (url.username !== '' || url.password !== '') {
    throw new InvalidInputError(
      where,
      'must not contain a user name or password; pass "Authorization" in "headers"',
    );
  }
  if (hasPasswordWithSlash(address)) {
    throw new InvalidInputError(
      where,
      'seems to contain a password with a "/"; percent-encode that as %2F, or an "@" in a path prefix as %40',
    );
  }
  const path = url.pathname.replace(/\/+$/, '');
  if (url.search !== '' || url.hash !== '' || /\/v1(?:\/|$)/.test(path)) {
    throw new InvalidInputError(
      where,
      'must not contain a query, a fragment or /v1, which is added to every request',
    );
  }
  return url.origin + path;
}

/**
 * `https://user:12/34@host` is a valid URL, whose host is the user and whose path has the password. A path prefix may
 * have an "@" too, so one sign that a prefix could also have is not enough.
 */
function hasPasswordWithSlash(address: string): boolean {
  const [, before = '', digits, middle = '', after = ''] =
    /^\w+:\/\/([^/]*):(\d*)\/(.*)@([^/]*)/.exec(address) ?? [];
  const neverUser = /^localhost$|^\[|^(?:\d+\.){3}\d+$/i;
  if (digits === undefined || neverUser.test(before)) return false;
  const port = Number(digits);
  if (port < 80 || /:\d+$/.test(after)) return true;
  const isHost = (name: string): boolean => neverUser.test(name) || /\.[a-z]/i.test(name);
  const signs = [
    port < 3000 && port !== 80 && port !== 443,
    /[^/][A-Z]/.test(middle),
    isHost(after) && !isHost(before),
  ];
  return signs.filter(Boolean).length >= 2;
}
