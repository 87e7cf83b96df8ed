import { stat, writeFile } from 'node:fs/promises';
import { parseObject } from '../../audit/unwrap-line.ts';
import { decodeText } from '../../core/decode-text.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { retryWhileLocked } from '../files/locked-file.ts';
import { readSmallFile } from '../files/read-small-file.ts';
import { withoutPath } from '../files/redact-path.ts';
import { replaceFile } from '../files/replace-file.ts';
import type { FileIdentity } from './log-file.ts';

/**
 * A checkpoint in a log: everything before it has been processed. An empty `firstEntry` means that the reader
 * is waiting for a file that starts after `firstEntryMs`.
 */
export interface Position extends FileIdentity {
  /** The offset in the decompressed bytes. */
  readonly offset: number;
  readonly line: number;
}

const where = 'positionFile';

export function startOf({ firstEntry, firstEntryMs }: FileIdentity): Position {
  return { firstEntry, firstEntryMs, offset: 0, line: 0 };
}

/**
 * Returns the saved position, or `undefined` if the file is missing or empty. It throws for any other
 * content, which must not be overwritten.
 */
export async function readPosition(path: string): Promise<Position | undefined> {
  // The read below reports any other error.
  const isEmpty = await stat(path).then(
    ({ size }) => size === 0,
    ({ code }) => code === 'ENOENT',
  );
  if (isEmpty) return undefined;
  const text = decodeText(await readSmallFile(path, where, 1 << 16), where);
  const { format, firstEntry, firstEntryMs, offset, line } = parseObject(text.trim()) ?? {};
  if (
    format === 1 &&
    typeof firstEntry === 'string' &&
    typeof firstEntryMs === 'number' &&
    isCount(offset) &&
    isCount(line)
  )
    return { firstEntry, firstEntryMs, offset, line };
  throw new InvalidInputError(where, 'holds something other than a position; choose another file');
}

export async function writePosition(path: string, position: Position): Promise<void> {
  try {
    await retryWhileLocked(() => writeFile(path, '', { flag: 'a', mode: 0o600 }));
    await replaceFile(path, `${JSON.stringify({ format: 1, ...position })}\n`);
  } catch (error) {
    const cause = withoutPath(error);
    throw new InvalidInputError(where, `cannot be written: ${cause.message}; check its folder`, { cause });
  }
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
