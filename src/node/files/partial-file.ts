import { createHash, randomBytes } from 'node:crypto';
import { futimes, readFileSync, readlinkSync } from 'node:fs';
import { type FileHandle, readdir, stat, unlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';

/**
 * How often the modification time of a partial file is updated as a heartbeat, even while no data arrives.
 */
const signEveryMs = 60_000;
/**
 * A writer on another machine or in another container is considered dead after this long without a heartbeat.
 */
export const silentMs: number = 15 * signEveryMs;

/**
 * Returns the temporary path that a file has until it is complete. It is a hidden file in the same folder,
 * whose name identifies the writing process.
 */
export function partialPath(path: string): string {
  const run = [machine(), process.pid, startOf(process.pid) ?? 0, randomBytes(4).toString('hex')].join('-');
  return join(dirname(path), `.${basename(path)}.${run}.partial`);
}

/**
 * Starts the heartbeat that shows other machines that this file is still being written. Returns a function
 * that stops it.
 */
export function giveSigns(file: FileHandle): () => void {
  const timer = setInterval(() => {
    const now = new Date();
    // `file.utimes` throws under Yarn's Plug'n'Play.
    promisify(futimes)(file.fd, now, now).catch(() => {});
  }, signEveryMs).unref();
  return () => clearInterval(timer);
}

/**
 * Removes the partial files that killed processes left behind, for one file name or for the entire folder.
 * The files of running processes are kept. Errors are ignored, because they do not prevent writing the new
 * file.
 */
export async function removeLeftovers(folder: string, name?: string): Promise<void> {
  for (const entry of await readdir(folder).catch(() => [])) {
    const partial = readPartialName(entry);
    if (partial === undefined || (name !== undefined && partial.of !== name)) continue;
    const path = join(folder, entry);
    if (partial.ended ?? (await isSilent(path))) await unlink(path).catch(() => {});
  }
}

export interface PartialName {
  /** The name that the file gets when it is complete. */
  readonly of: string;
  /** Whether the writing process has exited. It is `undefined` for a process on another machine. */
  readonly ended: boolean | undefined;
}

/**
 * Matches the name of a partial file. The second form is the one that 0.1.0 wrote. Both are matched exactly,
 * because other tools also write `.partial` files.
 */
const partialName =
  /^\.(.+)\.([0-9a-f]{8}-\d+-\d+-[0-9a-f]{8}|[0-9a-z]{1,6}-[a-z][0-9a-z]{7}-[0-9a-z]{1,4})\.partial$/;

/** Parses a name that {@link partialPath} created. */
export function readPartialName(entry: string): PartialName | undefined {
  const [, of, run = ''] = partialName.exec(entry) ?? [];
  if (of === undefined) return undefined;
  const [where, pid, started, random] = run.split('-');
  const isHere = random !== undefined && where === machine();
  return { of, ended: isHere ? !isRunning(Number(pid), started) : undefined };
}

async function isSilent(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && Date.now() - found.mtimeMs > silentMs;
}

function isRunning(pid: number, started: string | undefined): boolean {
  try {
    // Signal 0 only tests whether the process exists.
    process.kill(pid, 0);
  } catch (error) {
    return (error as { code?: string }).code !== 'ESRCH';
  }
  // The start time is compared because process ids are reused, for example after a container restarts.
  const now = startOf(pid);
  return now === undefined || now === started;
}

/** Returns the start time of a process in clock ticks since boot. It is only available on Linux. */
function startOf(pid: number): string | undefined {
  const fields = read(() => readFileSync(`/proc/${pid}/stat`, 'latin1').replace(/^.*\)\s/s, ''));
  return fields?.split(' ')[19];
}

let known: string | undefined;

/**
 * Returns an id for the scope in which process ids are comparable: one boot of one machine, and one PID
 * namespace.
 */
function machine(): string {
  known ??= createHash('sha256')
    .update(hostname())
    .update(read(() => readFileSync('/proc/sys/kernel/random/boot_id', 'latin1')) ?? '')
    .update(read(() => readlinkSync('/proc/self/ns/pid')) ?? '')
    .digest('hex')
    .slice(0, 8);
  return known;
}

function read(look: () => string): string | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}
