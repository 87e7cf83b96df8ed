import { InvalidInputError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import { warnIfPlaceholder } from './placeholder.ts';

type HeaderValues = Readonly<Record<string, string>>;

const printable = /^[\x21-\x7e]+$/;
const headerName = /^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/;
const headerValue = /^[\x20-\x7e\t]*$/;

/**
 * Returns the token, or throws if it is empty or contains characters that a header cannot contain. The error
 * does not show it.
 */
export function checkToken(token: unknown, where = 'token'): string {
  if (typeof token === 'string' && printable.test(token)) return token;
  throw new InvalidInputError(
    where,
    strayProblem(token) ??
      'must be a non-empty string of printable characters, without spaces or line breaks',
  );
}

/** Returns the namespace without slashes at its ends. `''` is the root namespace. */
export function checkNamespace(namespace: unknown, where = 'namespace'): string {
  if (namespace === '') return namespace;
  if (typeof namespace === 'string') {
    const text = namespace.replace(/^\/+|\/+$/g, '');
    if (!headerValue.test(text))
      throw new InvalidInputError(where, strayProblem(text) ?? 'must contain only ASCII characters');
    if (text === '' || !/(^|\/)\.{0,2}(\/|$)/.test(text)) return text;
  }
  throw new InvalidInputError(where, 'must be a path such as "team" or "org/team", without dot segments');
}

/** Headers that only the client may set, with what to do instead. */
const reserved: Readonly<Record<string, string>> = {
  'x-vault-token': 'pass the token to withToken',
  'x-vault-namespace': 'pass the namespace to withNamespace',
  host: 'the client sets it from the address',
  'content-length': 'the client sets it from the body',
  'transfer-encoding': 'the client sets it from the body',
  connection: 'the transport sets it',
};

/** Returns whether the caller requested a wrapped response. */
export function requestsWrapping(headers: Readonly<Record<string, string>> | undefined): boolean {
  return hasHeader(headers, 'X-Vault-Wrap-TTL');
}

/** Returns whether there is a header with this name, ignoring case. */
export function hasHeader(headers: HeaderValues | undefined, name: string): boolean {
  return headers !== undefined && Object.keys(headers).some(one => one.toLowerCase() === name.toLowerCase());
}

/** Throws for headers that are malformed or that only the client may set. */
export function checkHeaders(headers: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(headers)) {
    if (!headerName.test(name))
      throw new InvalidInputError('headers', 'has a name with characters that a header cannot contain');
    const instead = reserved[name.toLowerCase()];
    if (instead !== undefined)
      throw new InvalidInputError(`headers.${name}`, `cannot be set here; ${instead}`);
    if (typeof value !== 'string') throw new InvalidInputError(`headers.${name}`, 'must be a string');
    warnIfPlaceholder(`the header ${name}`, value);
    if (!headerValue.test(value)) {
      throw new InvalidInputError(
        `headers.${name}`,
        'has a value with characters that a header cannot contain',
      );
    }
  }
}

/** Checks the `headers` of a client, and returns a copy. */
export function clientHeaders(given: Readonly<Record<string, string | Secret>>): HeaderValues {
  // A `Headers` or a `Map` has no enumerable properties, so none of its entries would be sent.
  if (typeof given !== 'object' || given === null || Symbol.iterator in given)
    throw new InvalidInputError('headers', 'must be a plain object with a string for each header');
  const headers = Object.fromEntries(
    Object.entries(given).map(([name, value]) => [name, value instanceof Secret ? value.reveal() : value]),
  );
  checkHeaders(headers);
  if (requestsWrapping(headers))
    throw new InvalidInputError(
      'headers',
      'would wrap every response; pass "wrapTtl" with the call that needs it',
    );
  return headers;
}

/**
 * Merges two sets of headers. A header in `later` replaces the one in `earlier` with the same name, ignoring
 * case.
 */
export function mergeHeaders(earlier: HeaderValues | undefined, later: HeaderValues): HeaderValues {
  if (earlier === undefined) return later;
  const replaced = new Set(Object.keys(later).map(name => name.toLowerCase()));
  const kept = Object.entries(earlier).filter(([name]) => !replaced.has(name.toLowerCase()));
  return { ...Object.fromEntries(kept), ...later };
}

/**
 * Checks the `headers` of one call. Servers treat `Authorization` as a token, and the token may be set only
 * on the client.
 */
export function checkCallHeaders(headers: HeaderValues): void {
  checkHeaders(headers);
  const name = Object.keys(headers).find(one => one.toLowerCase() === 'authorization');
  if (name === undefined) return;
  const instead = 'pass the token to withToken, or the credentials of a gateway as "headers" of the client';
  throw new InvalidInputError(`headers.${name}`, `cannot be set here; ${instead}`);
}
