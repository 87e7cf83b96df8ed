import { InvalidInputError } from '../core/errors.ts';
import { revealIfSecret } from '../core/secret.ts';

/** Throws unless `key` is a non-empty string or `Secret`. The server checks its format. */
export function checkShare(key: unknown): void {
  const text = revealIfSecret(key);
  if (typeof text !== 'string' || text.trim() === '')
    throw new InvalidInputError('key', 'must be a key share in hex or base64');
}
