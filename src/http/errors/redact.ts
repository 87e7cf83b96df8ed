import { Secret } from '../../core/secret.ts';
import { hideCredentials } from './describe-request.ts';

const secretKeys = new Set([
  'id',
  'key',
  'token',
  'secret_id',
  'password',
  'jwt',
  'data',
  'answer',
  'otp',
  'role_id',
  'input', // of audit-hash
  'root_token_pgp_key',
]);

const secretHeaders = /token|auth|key|secret|password|cookie|jwt|mfa/i;

/**
 * Removes the secrets that we sent from the server's messages. Some servers echo a rejected value
 * (`expected type 'string', got ..., value: '...'`).
 */
export function redact(
  texts: readonly string[],
  headers: Readonly<Record<string, string>>,
  body: unknown,
  inPath: readonly unknown[] = [],
): string[] {
  if (texts.length === 0) return [];
  const secrets = new Set<string>();
  for (const [name, value] of Object.entries(headers))
    collect(value.replace(/^(?:Bearer|Basic) +/i, ''), secretHeaders.test(name), secrets);
  collect(body, false, secrets);
  collect(inPath, true, secrets);
  // Longer secrets are replaced first, because one secret can be a part of another.
  const longestFirst = [...secrets].sort((a, b) => b.length - a.length);
  return texts.map(text => {
    let clean = text.replace(/value: '.*'/gs, 'value: [not shown]');
    for (const secret of longestFirst) clean = clean.replaceAll(secret, '[not shown]');
    return hideCredentials(clean);
  });
}

/** Returns the strings and numbers at any depth of a value, also those in a `Secret`. */
export function allStrings(value: unknown): string[] {
  if (value instanceof Secret) return [value.reveal()];
  if (typeof value !== 'object') return value === undefined ? [] : [String(value)];
  return value === null || value instanceof Uint8Array ? [] : Object.values(value).flatMap(allStrings);
}

function collect(value: unknown, secret: boolean, into: Set<string>): void {
  if (typeof value === 'string') {
    // A message can contain the plain value, or the quoted form that JSON and Go print.
    if (secret && value.length >= 4) into.add(value).add(JSON.stringify(value));
  } else if (value instanceof Secret) {
    collect(value.reveal(), true, into);
  } else if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array)) {
    for (const [key, item] of Object.entries(value)) collect(item, secret || secretKeys.has(key), into);
  }
}
