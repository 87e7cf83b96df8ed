import { warn } from '#platform';
import { type Clock, systemClock } from '../core/clock.ts';
import { notify } from '../core/notify.ts';
import { abortedError } from '../core/on-abort.ts';
import { type ByteSource, piecesOf } from '../raft/archive/byte-source.ts';
import { isIncomplete, markIncomplete, mayLoseEntry } from './data-loss.ts';
import type { AuditLogEntry } from './entry.ts';
import { LogParser, lineLimit, noEntryError, type SkippedLine } from './log-parser.ts';
import { plainBytes } from './plain-bytes.ts';

export interface AuditLogOptions {
  /** A longer line is skipped. Default 32 MiB, at most 256 MiB. */
  readonly maxLineBytes?: number | undefined;
  /** Called for each line that is skipped. Without it, the first line that may have been an entry is a process warning. */
  readonly onEvent?: ((event: SkippedLine & { readonly at: string }) => void) | undefined;
  /** `done` is the number of bytes taken from the source. */
  readonly onProgress?: ((progress: { readonly done: number }) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly clock?: Clock | undefined;
}

export interface AuditLog extends AsyncGenerator<AuditLogEntry, void, undefined> {
  /** The entries that were read so far, and the lines that were skipped. Empty lines are neither. */
  readonly counts: { readonly entries: number; readonly skipped: number };
}

const where = 'readAuditLog';

/**
 * Yields an entry for each line of an audit log of Vault or OpenBao, in constant memory. It reads gzip, UTF-16, CRLF, a
 * device's `prefix`, the wrappers of syslog and containers, and the JSON records of log shippers and exports. Other
 * lines are counted, and reported to `onEvent` by their number. Sends nothing.
 *
 * @throws {@link InvalidInputError} at the end of a log without any entry, for damaged gzip data, and for formats such as zstd.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * const log = readAuditLog(createReadStream('audit.log.2.gz'));
 * for await (const { request, error } of log) if (error) console.log({ path: request.path });
 * console.log(log.counts);
 * ```
 */
export function readAuditLog(source: ByteSource, options: AuditLogOptions = {}): AuditLog {
  const { signal, onEvent, clock = systemClock } = options;
  const counts = { entries: 0, skipped: 0 };
  const parser = new LogParser(lineLimit(options.maxLineBytes), skipped => {
    counts.skipped += 1;
    notify(onEvent, { ...skipped, at: new Date(clock.nowMs()).toISOString() });
    if (!mayLoseEntry(skipped) || isIncomplete(log)) return;
    markIncomplete(log);
    if (onEvent !== undefined) return;
    const what = `line ${skipped.line}: ${skipped.reason}`;
    warn(
      `${where}: entries may be missing (${what}), so results are incomplete; pass onEvent to list all such lines`,
    );
  });

  async function* batches(): AsyncGenerator<Iterable<AuditLogEntry>> {
    for await (const bytes of plainBytes(countedPieces(source, options), 'source')) yield parser.push(bytes);
    yield parser.end();
  }

  async function* entries(): AsyncGenerator<AuditLogEntry, void, undefined> {
    for await (const batch of batches()) {
      for (const entry of batch) {
        if (signal?.aborted) throw abortedError(signal, where);
        counts.entries += 1;
        yield entry;
      }
    }
    if (counts.entries === 0) throw noEntryError('source', parser.line);
  }

  const log: AuditLog = Object.assign(entries(), { counts });
  return log;
}

async function* countedPieces(
  source: ByteSource,
  { signal, onProgress }: AuditLogOptions,
): AsyncGenerator<Uint8Array> {
  let done = 0;
  for await (const piece of piecesOf(source, { signal, where })) {
    yield piece;
    done += piece.length;
    notify(onProgress, { done });
  }
}
