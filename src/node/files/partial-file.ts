import { createHash, randomBytes } from 'node:crypto';
import { futimes, readFileSync, readlinkSync } from 'node:fs';
import { type FileHandle, readdir, stat, unlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { startInterval, stopInterval, unrefTimer } from '../../core/timers.ts';

/**
 * How often the modification time of a partial file is updated as a heartbeat, even while no data arrives.
 */
const heartbeatIntervalMs = 60_000;
/**
 * A writer on another machine or in another container is considered dead after this long without a heartbeat.
 */
export const heartbeatTimeoutMs: number = 15 * heartbeatIntervalMs;

/**
 * Returns the temporary path that a file has until it is complete. It is a hidden file in the same folder,
 * whose name identifies the writing process.
 */
export function partialPath(path: string): string {
  const run = [
    machineId(),
    process.pid,
    processStartTime(process.pid) ?? 0,
    randomBytes(4).toString('hex'),
  ].join('-');
  return join(dirname(path), `.${basename(path)}.${run}.partial`);
}

/**
 * Starts the heartbeat that shows other machines that this file is still being written. Returns a function
 * that stops it.
 */
export function startHeartbeat(file: FileHandle): () => void {
  const timer = startInterval(() => {
    const now = new Date();
    // `file.utimes` throws under Yarn's Plug'n'Play.
    promisify(futimes)(file.fd, now, now).catch(() => {});
  }, heartbeatIntervalMs);
  unrefTimer(timer);
  return () => stopInterval(timer);
}

/**
 * Removes the partial files that killed processes left behind, for one file name or for the entire folder.
 * The files of running processes are kept. Errors are ignored, because they do not prevent writing the new
 * file.
 */
export async function removeLeftovers(folder: string, name?: string): Promise<void> {
  for (const entry of await readdir(folder).catch(() => [])) {
    const partial = readPartialName(entry);
    if (partial === undefined || (name !== undefined && partial.finalName !== name)) continue;
    const path = join(folder, entry);
    if (partial.writerExited ?? (await isStale(path))) await unlink(path).catch(() => {});
  }
}

export interface PartialName {
  /** The name that the file gets when it is complete. */
  readonly finalName: string;
  /** Whether the writing process has exited. It is `undefined` for a process on another machine. */
  readonly writerExited: boolean | undefined;
}

/**
 * Matches the name of a partial file. The second form is the one that 0.1.0 wrote. Both are matched exactly,
 * because other tools also write `.partial` files.
 */
const partialName =
  /^\.(.+)\.([0-9a-f]{8}-\d+-\d+-[0-9a-f]{8}|[0-9a-z]{1,6}-[a-z][0-9a-z]{7}-[0-9a-z]{1,4})\.partial$/;

/** Parses a name that {@link partialPath} created. */
export function readPartialName(entry: string): PartialName | undefined {
  const [, finalName, run = ''] = partialName.exec(entry) ?? [];
  if (finalName === undefined) return undefined;
  const [where, pid, started, random] = run.split('-');
  const isHere = random !== undefined && where === machineId();
  return { finalName, writerExited: isHere ? !isRunning(Number(pid), started) : undefined };
}

async function isStale(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && Date.now() - found.mtimeMs > heartbeatTimeoutMs;
}

function isRunning(pid: number, started: string | undefined): boolean {
  try {
    // Signal 0 only tests whether the process exists.
    process.kill(pid, 0);
  } catch (error) {
    return (error as { code?: string }).code !== 'ESRCH';
  }
  // The start time is compared because process ids are reused, for example after a container restarts.
  const now = processStartTime(pid);
  return now === undefined || now === started;
}

/** Returns the start time of a process in clock ticks since boot. It is only available on Linux. */
function processStartTime(pid: number): string | undefined {
  const fields = tryRead(() => readFileSync(`/proc/${pid}/stat`, 'latin1').replace(/^.*\)\s/s, ''));
  return fields?.split(' ')[19];
}

let cachedMachineId: string | undefined;

/**
 * Returns an id for the scope in which process ids are comparable: one boot of one machine, and one PID
 * namespace.
 */
function machineId(): string {
  cachedMachineId ??= createHash('sha256')
    .update(hostname())
    .update(tryRead(() => readFileSync('/proc/sys/kernel/random/boot_id', 'latin1')) ?? '')
    .update(tryRead(() => readlinkSync('/proc/self/ns/pid')) ?? '')
    .digest('hex')
    .slice(0, 8);
  return cachedMachineId;
}

function tryRead(reader: () => string): string | undefined {
  try {
    return reader();
  } catch {
    return undefined;
  }
}
