import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';

/** Something that a server writes to, and that a test can fill up. */
export interface Fillable {
  readonly path: string;
  fill(): void;
  free(): void;
  close(): void;
}

/** A file system of 64 MB in a mount namespace of its own. It is unmounted when this process exits. Linux only. */
export async function smallDisk(mountPoint: string): Promise<Fillable> {
  mkdirSync(mountPoint);
  const script = 'mount -t tmpfs -o size=64m tmpfs "$0" && echo ready && exec cat';
  const namespaces = process.getuid?.() === 0 ? ['--mount'] : ['--mount', '--map-root-user'];
  const holder = spawn('unshare', [...namespaces, 'sh', '-c', script, mountPoint], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const [first] = await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
  if (String(first) !== 'ready\n') throw new Error('this test needs a machine that allows "unshare --mount"');
  const path = `/proc/${holder.pid}/root${mountPoint}`;
  const ballast = join(path, 'ballast');
  return {
    path,
    fill: () => loopUntilError('ENOSPC', () => appendFileSync(ballast, Buffer.alloc(1 << 20))),
    free: () => rmSync(ballast, { force: true }),
    close: () => void holder.stdin.end(),
  };
}

/** A named pipe with a reader, like a log shipper's. While it is full, writes to it block. */
export function logPipe(path: string): Fillable {
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  const buffer = Buffer.alloc(1 << 16);
  let full = false;
  const reader = setInterval(() => full || loopUntilError('EAGAIN', () => readSync(fd, buffer)), 20);
  return {
    path,
    fill() {
      full = true;
      loopUntilError('EAGAIN', () => writeSync(fd, buffer));
    },
    free() {
      full = false;
    },
    close() {
      clearInterval(reader);
      closeSync(fd);
    },
  };
}

function loopUntilError(code: string, act: () => void): void {
  try {
    for (let times = 0; times < 1000; times++) act();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === code) return;
    throw error;
  }
  throw new Error(`expected ${code}`);
}
