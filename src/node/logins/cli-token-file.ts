import { randomBytes } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { InvalidInputError } from '../../core/errors.ts';
import { readOptionalText } from '../environment/read-optional-text.ts';
import { renameWithRetry } from '../files/locked-file.ts';
import { redactPath, withoutPath } from '../files/redact-path.ts';

/** Where the CLIs keep the user's token. */
export interface TokenHelper {
  /** What errors call it. */
  readonly name: string;
  /** Returns an empty string if no token is stored. */
  get(): Promise<string>;
  store(token: string): Promise<void>;
  erase(): Promise<void>;
}

/** The CLIs' default helper, which keeps the token in a file. */
export function fileTokenHelper(path: string): TokenHelper {
  const name = `token file ${redactPath(path)}`;
  const fail = (action: string, error: unknown): never => {
    const cause = withoutPath(error);
    throw new InvalidInputError(name, `cannot be ${action}: ${cause.message}`, { cause });
  };
  return {
    name,
    get: async () => readOptionalText(path, name) ?? '',
    async store(token) {
      // Writing in place would keep the mode of an existing file, and let a reader see half a token.
      const partial = `${path}.${randomBytes(4).toString('hex')}.partial`;
      try {
        await writeFile(partial, token, { flag: 'wx', mode: 0o600, flush: true });
        await renameWithRetry(partial, path);
      } catch (error) {
        await rm(partial).catch(() => {});
        fail('written', error);
      }
    },
    erase: () => rm(path, { force: true }).catch((error: unknown) => fail('deleted', error)),
  };
}
