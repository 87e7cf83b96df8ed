import { InvalidInputError } from '../../core/errors.ts';
import { parseJson } from '../../core/json.ts';
import { readSettledFile } from './settled-file.ts';
import { shownPath } from './shown-path.ts';

const largestBytes = 1_048_576;

/**
 * Reads a secret from a file while the server is down, for the `fallback` of a cached read. The file holds one JSON
 * object, the data of the secret. It is read each time it is needed, so you can replace it while the service runs.
 *
 * ```ts
 * const { data, from } = await secrets.read('app/db', { fallback: fallbackFile('/etc/app/db.json') });
 * ```
 *
 * The secret then lies on a disk: fit for what the service cannot start without, in a file that only it may read.
 *
 * @throws {@link InvalidInputError} from the returned function when the file cannot be read or holds no JSON object. The
 * error never quotes the file. The cache then reports `fallback-failed` and fails as without a fallback.
 */
export function fallbackFile<Data extends object = Readonly<Record<string, unknown>>>(
  path: string,
): () => Promise<Data> {
  if (typeof path !== 'string' || path === '') {
    throw new InvalidInputError('path', 'must name the file of the fallback');
  }
  return async () => {
    const value = parsed(await readSettledFile(path, largestBytes));
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new InvalidInputError(shownPath(path), 'must hold one JSON object, the data of the secret');
    }
    return value as Data;
  };
}

/** `undefined` for what is no JSON: a SyntaxError would quote it. */
function parsed(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
