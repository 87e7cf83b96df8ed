import { nativeChecksums } from '#platform';
import { InvalidInputError } from '../core/errors.ts';
import { type GzipReader, gzipReader } from '../raft/archive/gzip-reader.ts';
import { DamagedArchiveError } from '../raft/archive/problem.ts';

/** Deflate expands data by a factor of about 1,000 at most, so one step yields no more than 9 MB. */
const stepBytes = 8192;

export function isGzip([first, second]: Uint8Array): boolean {
  return first === 0x1f && second === 0x8b;
}

/**
 * Decompresses a gzip file, or several concatenated ones. If the data is damaged, everything before the
 * damage is yielded before the error is thrown.
 */
export async function* gunzip(chunks: AsyncIterable<Uint8Array>, where: string): AsyncGenerator<Uint8Array> {
  const members = new GzipMembers();
  try {
    for await (const chunk of chunks) {
      for (let at = 0; at < chunk.length; at += stepBytes) {
        members.push(chunk.subarray(at, at + stepBytes));
        yield* members.unpacked.splice(0);
      }
    }
    if (members.isComplete()) return;
  } catch (error) {
    if (!(error instanceof DamagedArchiveError)) throw error;
    yield* members.unpacked;
  }
  throw new InvalidInputError(where, 'the gzip data is cut off or damaged; get another copy of the log');
}

class GzipMembers {
  readonly unpacked: Uint8Array[] = [];
  #reader = this.#newReader();
  #pushedBytes = 0;

  push(bytes: Uint8Array): void {
    try {
      this.#reader.push(bytes);
      this.#pushedBytes += bytes.length;
    } catch (error) {
      if (!(error instanceof DamagedArchiveError) || error.problem.code !== 'gzip-concatenated') throw error;
      // The reader has consumed the two magic bytes of the next member, and the first of them may have been
      // in the previous chunk. They are therefore passed to the new reader separately.
      const rest = bytes.subarray(error.problem.archiveOffset + 2 - this.#pushedBytes);
      this.#reader = this.#newReader();
      this.#pushedBytes = 0;
      this.push(Uint8Array.of(0x1f, 0x8b));
      this.push(rest);
    }
  }

  isComplete(): boolean {
    return this.#reader.truncatedWithin() === undefined;
  }

  #newReader(): GzipReader {
    return gzipReader({
      crc32: nativeChecksums.crc32,
      emit: bytes => this.unpacked.push(new Uint8Array(bytes)),
      report(problem) {
        if (problem.code !== 'gzip-header') throw new DamagedArchiveError(problem);
      },
    });
  }
}
