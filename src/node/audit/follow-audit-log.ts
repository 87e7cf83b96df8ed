import { realpath } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { markIncomplete, mayLoseEntry } from '../../audit/data-loss.ts';
import type { AuditLogEntry } from '../../audit/entry.ts';
import { lineLimit } from '../../audit/log-parser.ts';
import type { AuditLog, AuditLogOptions } from '../../audit/read-audit-log.ts';
import { checkNumber } from '../../core/check-number.ts';
import { systemClock } from '../../core/clock.ts';
import { type ClosableLoop, closableLoop } from '../../core/closable-loop.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { unreadable } from '../files/read-small-file.ts';
import { shownPath } from '../files/shown-path.ts';
import { type FileEvent, LogFollower } from './log-follower.ts';
import { readPosition } from './position-file.ts';

export interface FollowAuditLogOptions extends Omit<AuditLogOptions, 'onEvent' | 'onProgress'> {
  /** Keeps the position for the next start. Without a position, reading begins at the top of the present file. */
  readonly positionFile?: string | undefined;
  /** Where rotated files are, if not beside the log: `olddir` of logrotate. */
  readonly rotatedFolder?: string | undefined;
  /** Time between two polls for new lines. Default 250. */
  readonly intervalMs?: number | undefined;
  /** Called for skipped lines and rotations. Without it, whatever may have lost an entry is a process warning. */
  readonly onEvent?: ((event: FileEvent & { readonly at: string }) => void) | undefined;
}

interface FollowedLog extends ClosableLoop<AuditLogEntry>, Pick<AuditLog, 'counts'> {
  /** Whether reading began at a saved position. Known from the first entry on. */
  readonly resumed: boolean;
}

/**
 * Yields the entries of an audit file as the server writes them, through rotations and restarts of the reader. It keeps
 * the process alive until the signal fires, you call `close()`, or your loop ends. Sends nothing.
 *
 * An entry counts as handled when your loop asks for the next. So a crash can repeat entries, but loses none. Neither
 * does rotation by renaming, as long as the rotated files are kept, plain or as gzip.
 *
 * @throws {@link InvalidInputError} if the file cannot be read or is no audit log, or the position cannot be kept.
 *
 * @example
 * ```ts
 * await using log = followAuditLog('audit.log', { positionFile: 'position.json' });
 * const alerts = auditAlerts(log);
 * for await (const alert of alerts) console.log(alert.message);
 * ```
 */
export function followAuditLog(path: string, options: FollowAuditLogOptions = {}): FollowedLog {
  const { positionFile, onEvent = warnOfLoss, clock = systemClock } = options;
  checkPaths(path, options);
  const counts = { entries: 0, skipped: 0 };
  const settings = {
    positionFile,
    clock,
    maxLineBytes: lineLimit(options.maxLineBytes),
    intervalMs: checkNumber('intervalMs', options.intervalMs ?? 250, { unit: 'milliseconds' }),
    report(event: FileEvent): void {
      if (event.type === 'skipped') counts.skipped += 1;
      if (isLoss(event)) markIncomplete(log);
      notify(onEvent, { ...event, at: new Date(clock.nowMs()).toISOString() });
    },
  };

  async function* entries(signal: AbortSignal): AsyncGenerator<AuditLogEntry, void, undefined> {
    const saved = positionFile === undefined ? undefined : await readPosition(positionFile);
    log.resumed = saved !== undefined;
    // Rotated files lie beside the target of a link.
    const target = await realpath(path).catch(() => path);
    const rotatedFolder = options.rotatedFolder ?? dirname(target);
    const follower = new LogFollower({ ...settings, path: target, rotatedFolder, signal });
    try {
      for await (const entry of follower.entriesFrom(saved)) {
        counts.entries += 1;
        yield entry;
      }
    } catch (error) {
      const { syscall, path: failed = path } = error as NodeJS.ErrnoException;
      throw syscall === undefined ? error : unreadable(shownPath(failed), error);
    }
  }

  const log = Object.assign(closableLoop(options.signal, entries), { counts, resumed: false as boolean });
  return log;
}

function checkPaths(path: string, { positionFile, rotatedFolder }: FollowAuditLogOptions): void {
  for (const [name, value] of Object.entries({ path: path ?? '', positionFile, rotatedFolder })) {
    if (value !== undefined && (typeof value !== 'string' || value === ''))
      throw new InvalidInputError(name, 'must be a path, as a string');
  }
  if (positionFile !== undefined && resolve(positionFile) === resolve(path))
    throw new InvalidInputError('positionFile', 'is the log itself; choose another file');
}

function isLoss(event: FileEvent): boolean {
  return event.type === 'skipped' ? mayLoseEntry(event) : event.type !== 'rotated';
}

function warnOfLoss(event: FileEvent): void {
  if (!isLoss(event)) return;
  const what = event.type === 'skipped' ? `line ${event.line}: ${event.reason}` : event.type;
  process.emitWarning(`followAuditLog: entries of ${event.file} may be missing (${what})`);
}
