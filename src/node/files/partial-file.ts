import { createHash, randomBytes } from 'node:crypto';
import { futimes, readFileSync, readlinkSync } from 'node:fs';
import { type FileHandle, readdir, stat, unlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';

/** How often a file that is being written gets a sign of life, also while nothing comes. */
const signEveryMs = 60_000;
/** A run on another machine, or in another container, that gave none for so long is dead. */
export const silentMs: number = 15 * signEveryMs;

/** The name that a file has until it is complete: hidden, beside its own, with the run that writes it. */
export function partialPath(path: string): string {
  const run = [machine(), process.pid, startOf(process.pid) ?? 0, randomBytes(4).toString('hex')].join('-');
  return join(dirname(path), `.${basename(path)}.${run}.partial`);
}

/** Shows runs on other machines that this file is still being written. Returns the way to stop. */
export function giveSigns(file: FileHandle): () => void {
  const timer = setInterval(() => {
    const now = new Date();
    // `file.utimes` throws under Yarn's Plug'n'Play.
    promisify(futimes)(file.fd, now, now).catch(() => {});
  }, signEveryMs).unref();
  return () => clearInterval(timer);
}

/**
 * Removes what runs that were killed have left of a file, or of any file in a folder. What a living run writes stays.
 * Nothing here is worth an error: the file can be written all the same.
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
  /** The name that it gets when it is complete. */
  readonly of: string;
  /** Whether its run has ended. Unknown for a run on another machine. */
  readonly ended: boolean | undefined;
}

/** The second form is that of 0.1.0. Both are matched exactly, because other tools also write `.partial` files. */
const partialName =
  /^\.(.+)\.([0-9a-f]{8}-\d+-\d+-[0-9a-f]{8}|[0-9a-z]{1,6}-[a-z][0-9a-z]{7}-[0-9a-z]{1,4})\.partial$/;

/** Reads a name that {@link partialPath} made. */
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
    process.kill(pid, 0); // asks whether it is there
  } catch (error) {
    return (error as { code?: string }).code !== 'ESRCH';
  }
  const now = startOf(pid); // after a restart of a container, its first process has the same number
  return now === undefined || now === started;
}

/** When a process began, in ticks since the machine did; only Linux tells. */
function startOf(pid: number): string | undefined {
  const fields = read(() => readFileSync(`/proc/${pid}/stat`, 'latin1').replace(/^.*\)\s/s, ''));
  return fields?.split(' ')[19];
}

let known: string | undefined;

/** Where process numbers mean the same: a machine since it was started, and a container in it. */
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
