import { decodeText } from '../../core/decode-text.ts';
import { readSmallFileSync } from '../files/read-small-file.ts';

/** Reads a text file of up to 64 kB. Returns `undefined` if that fails with one of the `missing` codes. */
export function readOptionalText(
  path: string,
  where: string,
  missing: readonly unknown[] = ['ENOENT'],
): string | undefined {
  try {
    // A path that could be read is no credential, so an error may show it.
    return decodeText(
      readSmallFileSync(path, where, 65_536),
      where.includes(path) ? where : `${where}: ${path}`,
    );
  } catch (error) {
    if (missing.includes(((error as Error).cause as { code?: string } | undefined)?.code)) return undefined;
    throw error;
  }
}
