import { InvalidInputError } from '../../core/errors.ts';
import { parseJson } from '../../core/json.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { redactPath } from './redact-path.ts';
import { readSettledFile } from './settled-file.ts';

const maxBytes = 1_048_576;

/**
 * Returns a `fallback` for a cached read, which reads the secret from a file while the server is unavailable.
 * The file contains one JSON object with the data of the secret. It is read each time it is needed, so you
 * can replace it while the service is running. It may have up to 1 MB of UTF-8.
 *
 * ```ts
 * const { data, from } = await secrets.read('app/db', { fallback: fallbackFile('/etc/app/db.json') });
 * ```
 *
 * This stores a secret on disk. Use it only for secrets that the service cannot start without, and make the
 * file readable only by that service.
 *
 * @throws {@link InvalidInputError} from the returned function, if the file cannot be read or does not
 *   contain a JSON object. The error never quotes the file. The cache then reports `fallback-failed` and
 *   fails as it would without a fallback.
 */
export function fallbackFile<Data extends object = Readonly<Record<string, unknown>>>(
  path: string,
): () => Promise<Data> {
  rejectExtra('fallbackFile', arguments[1]);
  if (typeof path !== 'string' || path === '') {
    throw new InvalidInputError('path', 'must name the file of the fallback');
  }
  return async () => {
    const value = parsed(await readSettledFile(path, maxBytes));
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new InvalidInputError(redactPath(path), 'must hold one JSON object, the data of the secret');
    }
    return value as Data;
  };
}

/** Returns `undefined` for invalid JSON, because a SyntaxError would quote the text. */
function parsed(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
