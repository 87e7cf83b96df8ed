import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { takeBackup } from '../../../src/lifecycle/backups/take-backup.ts';
import { restoreSnapshot } from '../../../src/lifecycle/restore/restore-snapshot.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import type { SnapshotFacts, SnapshotWriting } from '../../../src/lifecycle/snapshots/snapshot-sink.ts';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { partialPath } from '../../../src/node/files/partial-file.ts';
import { fileSink, fileSource } from '../../../src/node/files/snapshot-file.ts';
import { spool } from '../../../src/node/files/spool.ts';
import { failure } from '../../support/failure.ts';
import { needsPosix, needsSymlinks, notRun } from '../../support/needs-program.ts';
import { archive, pieces, reusing, ScriptedCluster } from '../lifecycle/scripted-cluster.ts';
import { withoutLinks } from './without-links.ts';

let folder: string;
const disks: string[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'snapshot-file-'));
});
afterEach(() => {
  for (const disk of disks.splice(0)) execFileSync('umount', [disk]);
  rmSync(folder, { recursive: true, force: true });
});

const facts: SnapshotFacts = {
  bytes: 0,
  sha256: '00'.repeat(32),
  index: 1,
  term: 1,
  version: '2.7.2',
  clusterId: undefined,
  leader: 'http://10.0.0.1:8200',
};

async function bytesOf(source: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for await (const piece of source) parts.push(piece);
  return Buffer.concat(parts);
}

/** A disk of half a megabyte; `undefined` where this user may not mount one. */
function tinyDisk(): string | undefined {
  const place = join(folder, 'disk');
  mkdirSync(place);
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=512k', 'tmpfs', place], { stdio: 'ignore' });
  } catch {
    return undefined;
  }
  disks.push(place);
  return place;
}

describe('fileSink', () => {
  it('writes the snapshot with mode 0600 and leaves no other file', async context => {
    const path = join(folder, 'raft.snap');
    const saved = await saveSnapshot(new ScriptedCluster('leader').client(), fileSink(path));
    expect(saved.path).toBe(path);
    expect(readFileSync(path).equals(archive)).toBe(true);
    expect(readdirSync(folder)).toEqual(['raft.snap']);
    needsPosix(context, 'file modes');
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('writes to a partial file until the snapshot is verified', async () => {
    const path = join(folder, 'raft.snap');
    const seen: string[][] = [];
    await saveSnapshot(new ScriptedCluster('leader').client(), fileSink(path), {
      onProgress: () => seen.push(readdirSync(folder)),
    });
    expect(seen.length).toBeGreaterThan(5);
    for (const names of seen) expect(names).toEqual([expect.stringMatching(/^\.raft\.snap\..+\.partial$/)]);
  });

  it('rejects an existing file before requesting a snapshot', async () => {
    const path = join(folder, 'raft.snap');
    writeFileSync(path, 'older');
    const cluster = new ScriptedCluster('leader');
    const error = await failure(saveSnapshot(cluster.client(), fileSink(path)));
    expect(error.message).toBe(`path: ${path} already exists; a snapshot is never overwritten`);
    expect(cluster.requests('raft/snapshot')).toEqual([]);
    expect(readFileSync(path, 'utf8')).toBe('older');
  });

  it('does not overwrite a file that appeared during the write', async () => {
    const path = join(folder, 'raft.snap');
    const writing = await fileSink(path).open();
    await writing.write(archive);
    writeFileSync(path, 'quicker');
    const error = await failure(writing.commit(facts));
    await writing.discard(error);
    expect(error.message).toContain('already exists');
    expect(readFileSync(path, 'utf8')).toBe('quicker');
    expect(readdirSync(folder)).toEqual(['raft.snap']);
  });

  it.for<[string, (place: string) => string, string]>([
    ['a directory', (place: string) => place, 'is a directory; give the name of a file in it'],
    ['in a missing folder', (place: string) => join(place, 'no', 'x.snap'), 'ENOENT, it does not exist'],
    [
      'below a file',
      (place: string) => join(place, 'file', 'x.snap'),
      process.platform === 'win32' ? 'ENOENT' : 'ENOTDIR',
    ],
    ['a dangling symlink', (place: string) => join(place, 'link'), 'already exists'],
    ['a new name with a trailing slash', (place: string) => join(place, 'new/'), 'must name a file'],
    ['empty', () => '', 'must name a file'],
  ])('rejects a path that is %s', async ([what, pathIn, words], context) => {
    writeFileSync(join(folder, 'file'), '');
    if (what === 'a dangling symlink') {
      needsSymlinks(context);
      symlinkSync(join(folder, 'stick', 'x.snap'), join(folder, 'link'));
    }
    const before = readdirSync(folder);
    const error = await failure(fileSink(pathIn(folder)).open());
    expect(error.code).toBe('INVALID_INPUT');
    expect(error.message).toContain(words);
    expect(readdirSync(folder)).toEqual(before);
  });

  it('reports ENOSPC when the disk fills up, and frees the space', async context => {
    const disk = tinyDisk();
    if (disk === undefined) return notRun(context, 'permission to mount a tmpfs');
    const writing = await fileSink(join(disk, 'raft.snap')).open();
    const error = await failure(
      (async () => {
        for (let at = 0; at < 40; at++) await writing.write(new Uint8Array(100_000));
        await writing.commit(facts);
      })(),
    );
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toBe(
      `${join(disk, 'raft.snap')} could not be written and was not kept: ENOSPC, the disk is full; free some space or choose another place`,
    );
    expect((error.cause as { code: string }).code).toBe('ENOSPC');
    await writing.discard(error);
    expect(readdirSync(disk)).toEqual([]);
  });

  it('fails saveSnapshot on a full disk and leaves no file', async context => {
    const disk = tinyDisk();
    if (disk === undefined) return notRun(context, 'permission to mount a tmpfs');
    writeFileSync(join(disk, 'ballast'), new Uint8Array(500_000));
    const path = join(disk, 'raft.snap');
    const error = await failure(saveSnapshot(new ScriptedCluster('leader').client(), fileSink(path)));
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toContain('the disk is full');
    expect(readdirSync(disk)).toEqual(['ballast']);
  });

  it('fails takeBackup on a full disk with advice to run pruneBackups', async context => {
    const disk = tinyDisk();
    if (disk === undefined) return notRun(context, 'permission to mount a tmpfs');
    writeFileSync(join(disk, 'ballast'), new Uint8Array(500_000));
    const error = await failure(takeBackup(new ScriptedCluster('leader').client(), backupFolder(disk)));
    expect(error.message).toMatch(/the disk is full.*run pruneBackups/);
  });

  it('reports EROFS when the disk becomes read-only', async () => {
    const path = join(folder, 'raft.snap');
    const writing = await fileSink(path).open();
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { writev: unknown };
    await handle.close();
    const readOnly = Object.assign(new Error('EROFS: read-only file system, write'), { code: 'EROFS' });
    const spy = vi.spyOn(prototype as { writev(): Promise<unknown> }, 'writev').mockRejectedValue(readOnly);
    onTestFinished(() => spy.mockRestore());
    await writing.write(archive);
    const error = await failure(writing.commit(facts));
    expect(error.message).toContain('EROFS, the disk has become read-only; check its health');
    await writing.discard(error);
    expect(readdirSync(folder)).toEqual(['other']);
  });

  it('throws if the directory fsync fails, with an error that says the file was written, and keeps the file', async () => {
    const path = join(folder, 'raft.snap');
    const writing = await fileSink(path).open();
    await writing.write(archive);
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { sync(): Promise<void> };
    await handle.close();
    const broken = Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' });
    const spy = vi.spyOn(prototype, 'sync').mockResolvedValueOnce().mockRejectedValueOnce(broken);
    onTestFinished(() => spy.mockRestore());
    const error = await failure(writing.commit(facts));
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toBe(
      `${path} was written and verified, but its name may not survive a power failure: EIO, the disk is failing; do not trust it`,
    );
    await writing.discard(error);
    expect(readFileSync(path).equals(archive)).toBe(true);
    expect(readdirSync(folder)).toEqual(['other', 'raft.snap']);
  });

  it('saves the snapshot on a file system without hard links or directory fsync', async () => {
    withoutLinks('EPERM');
    const path = join(folder, 'raft.snap');
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { sync(): Promise<void> };
    await handle.close();
    const cannot = Object.assign(new Error('EINVAL: invalid argument, fsync'), { code: 'EINVAL' });
    const spy = vi.spyOn(prototype, 'sync').mockResolvedValueOnce().mockRejectedValueOnce(cannot);
    onTestFinished(() => spy.mockRestore());
    const saved = await saveSnapshot(new ScriptedCluster('leader').client(), fileSink(path));
    expect(saved.path).toBe(path);
    expect(readFileSync(path).equals(archive)).toBe(true);
    expect(readdirSync(folder)).toEqual(['other', 'raft.snap']);
  });

  it('does not overwrite a file that appeared during the write, even without hard links', async () => {
    withoutLinks('ENOTSUP');
    const path = join(folder, 'raft.snap');
    const writing = await fileSink(path).open();
    await writing.write(archive);
    writeFileSync(path, 'quicker');
    const error = await failure(writing.commit(facts));
    await writing.discard(error);
    expect(error.message).toContain('already exists');
    expect(readFileSync(path, 'utf8')).toBe('quicker');
    expect(readdirSync(folder)).toEqual(['raft.snap']);
  });

  it('leaves no file when aborted during the commit', async () => {
    const control = new AbortController();
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { sync(): Promise<void> };
    await handle.close();
    const spy = vi
      .spyOn(prototype, 'sync')
      .mockResolvedValueOnce()
      .mockImplementationOnce(async () => {
        expect(readdirSync(folder)).toEqual(['other', 'raft.snap']);
        control.abort();
        await new Promise(resolve => setTimeout(resolve, 20));
      });
    onTestFinished(() => spy.mockRestore());
    const sink = fileSink(join(folder, 'raft.snap'));
    const { signal } = control;
    const error = await failure(saveSnapshot(new ScriptedCluster('leader').client(), sink, { signal }));
    expect(error.code).toBe('ABORTED');
    expect(readdirSync(folder)).toEqual(['other']);
  });

  it('keeps the file if a timeout calls discard() during the final fsync of the commit', async () => {
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { sync(): Promise<void> };
    await handle.close();
    let discarded: Promise<void> | undefined;
    const spy = vi
      .spyOn(prototype, 'sync')
      .mockResolvedValueOnce()
      .mockImplementationOnce(async () => {
        discarded = writing.discard(new VaultError('SNAPSHOT_NOT_TAKEN', 'too slow'));
      });
    onTestFinished(() => spy.mockRestore());
    const writing = await fileSink(join(folder, 'raft.snap')).open();
    await writing.write(archive);
    await writing.commit(facts);
    await discarded;
    expect(discarded).toBeDefined();
    expect(readdirSync(folder)).toEqual(['other', 'raft.snap']);
  });

  it('writes the remaining bytes when the file system accepts only part of a chunk', async () => {
    const path = join(folder, 'raft.snap');
    const writing = await fileSink(path).open();
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { writev: Writev };
    await handle.close();
    const original = prototype.writev;
    const spy = vi.spyOn(prototype, 'writev').mockImplementation(function short(this: unknown, buffers) {
      const [first] = buffers;
      return original.call(this, [(first as Uint8Array).subarray(0, 777)]);
    });
    onTestFinished(() => spy.mockRestore());
    for (const piece of pieces(archive, 5000)) await writing.write(piece);
    await writing.commit(facts);
    expect(readFileSync(path).equals(archive)).toBe(true);
  });

  it('leaves no file when aborted at any byte', async () => {
    for (let at = 0; at <= archive.length; at += Math.ceil(archive.length / 25)) {
      const control = new AbortController();
      const saving = saveSnapshot(
        new ScriptedCluster('leader').client(),
        fileSink(join(folder, 'raft.snap')),
        {
          signal: control.signal,
          onProgress: ({ transferredBytes }) => void (transferredBytes >= at && control.abort()),
        },
      );
      expect((await failure(saving)).code).toBe('ABORTED');
      expect(readdirSync(folder)).toEqual([]);
    }
  });
});

describe('fileSink, which flushes a large file while it grows,', () => {
  const mebibyte = new Uint8Array(1 << 20);

  /** Opens a sink whose writes and flushes do not reach the disk. */
  async function openMocked() {
    const writing = await fileSink(join(folder, 'raft.snap')).open();
    const handle = await open(join(folder, 'other'), 'w');
    const prototype = Object.getPrototypeOf(handle) as { writev: Writev; sync(): Promise<void> };
    await handle.close();
    const sync = vi.spyOn(prototype, 'sync').mockResolvedValue();
    const writev = vi.spyOn(prototype, 'writev').mockResolvedValue({ bytesWritten: mebibyte.length });
    onTestFinished(() => {
      sync.mockRestore();
      writev.mockRestore();
    });
    const write = async (mebibytes: number): Promise<void> => {
      for (let at = 0; at < mebibytes; at++) await writing.write(mebibyte);
    };
    return { writing, write, sync };
  }

  it('flushes every 16 MiB, and again before the file gets its name', async () => {
    const { writing, write, sync } = await openMocked();
    await write(40);
    expect(sync).toHaveBeenCalledTimes(2);
    const wasNamed: boolean[] = [];
    sync.mockImplementation(async () => void wasNamed.push(readdirSync(folder).includes('raft.snap')));
    await writing.commit(facts);
    expect(wasNamed).toEqual([false, true]);
  });

  it('discards the file without waiting for a slow flush', async () => {
    const { writing, write, sync } = await openMocked();
    sync.mockReturnValueOnce(new Promise(resolve => onTestFinished(() => resolve())));
    await write(20);
    await writing.discard(new Error('stopped'));
    expect(readdirSync(folder)).toEqual(['other']);
  });

  it.each(['download', 'commit'])(
    'keeps no file if an early flush fails during the %s, although later flushes would succeed',
    async during => {
      const { writing, write, sync } = await openMocked();
      let fail = (): void => {};
      const broken = Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' });
      sync.mockReturnValueOnce(
        new Promise((_, reject) => {
          fail = () => reject(broken);
        }),
      );
      await write(20);
      if (during === 'download') {
        fail();
        await expect(write(2)).rejects.toThrow('could not be written');
      } else await write(40);
      setImmediate(fail);
      const error = await failure(writing.commit(facts));
      expect(error).toMatchObject({ code: 'SNAPSHOT_NOT_TAKEN', cause: { code: 'EIO' } });
      await writing.discard(error);
      expect(readdirSync(folder)).toEqual(['other']);
    },
  );
});

type Writev = (this: unknown, buffers: readonly Uint8Array[]) => Promise<{ bytesWritten: number }>;

describe('fileSource', () => {
  it('supplies the complete snapshot file to restoreSnapshot', async () => {
    const path = join(folder, 'raft.snap');
    writeFileSync(path, archive);
    const cluster = new ScriptedCluster('leader');
    expect((await restoreSnapshot(cluster.client(), fileSource(path))).state).toBe('applied');
    expect(Buffer.from(cluster.uploads[0]?.bytes ?? []).equals(archive)).toBe(true);
  });

  it.each([
    ['is a directory', () => folder, /is a directory$/],
    ['does not exist', () => join(folder, 'none'), /cannot be read: ENOENT$/],
  ])('throws INVALID_INPUT if the path %s', async (_, pathOf, words) => {
    const error = await failure(
      restoreSnapshot(new ScriptedCluster('leader').client(), fileSource(pathOf())),
    );
    expect(error.code).toBe('INVALID_INPUT');
    expect(error.message).toMatch(words);
  });

  it('fails a restore with SNAPSHOT_INVALID if the file is empty', async () => {
    const path = join(folder, 'raft.snap');
    writeFileSync(path, '');
    const error = await failure(restoreSnapshot(new ScriptedCluster('leader').client(), fileSource(path)));
    expect(error.code).toBe('SNAPSHOT_INVALID');
  });
});

describe('spool, which buffers a snapshot stream on disk,', () => {
  it('lets a stream be read several times, from a temporary file that is already unlinked', async context => {
    const stream = new Blob([archive as Uint8Array<ArrayBuffer>]).stream();
    await using spooled = await spool(stream, { folder });
    const listed = readdirSync(folder);
    expect(spooled.bytes).toBe(archive.length);
    const cluster = new ScriptedCluster('leader');
    expect((await restoreSnapshot(cluster.client(), spooled.open)).state).toBe('applied');
    expect((await bytesOf(spooled.open())).equals(archive)).toBe(true);
    needsPosix(context, 'deletion of open files');
    expect(listed).toEqual([]);
  });

  it('stores the correct bytes if the stream reuses one buffer for all chunks', async () => {
    await using spooled = await spool(reusing(archive), { folder });
    expect((await bytesOf(spooled.open())).equals(archive)).toBe(true);
  });

  it('rethrows a stream error and leaves no file', async () => {
    const failing = async function* () {
      yield archive.subarray(0, 100);
      throw new Error('the bucket is gone');
    };
    await expect(spool(failing(), { folder })).rejects.toThrow('the bucket is gone');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('reports ENOSPC on a full disk', async context => {
    const disk = tinyDisk();
    if (disk === undefined) return notRun(context, 'permission to mount a tmpfs');
    const endless = async function* () {
      for (;;) yield new Uint8Array(100_000);
    };
    const error = await failure(spool(endless(), { folder: disk }));
    expect(error.message).toBe(
      `spool: the stream could not be written to ${disk}: ENOSPC, the disk is full; free some space or choose another place`,
    );
  });

  it('throws ABORTED if its signal aborts between two chunks', async () => {
    const control = new AbortController();
    const stopping = async function* () {
      yield archive;
      control.abort();
      yield archive;
    };
    expect((await failure(spool(stopping(), { folder, signal: control.signal }))).code).toBe('ABORTED');
  });

  it('throws ABORTED if its signal aborts while the stream is stalled', async () => {
    const control = new AbortController();
    const stalled = async function* () {
      yield archive;
      setTimeout(() => control.abort(), 20);
      await new Promise(() => {});
    };
    const spooling = failure(spool(stalled(), { folder, signal: control.signal }));
    expect(await spooling).toMatchObject({ code: 'ABORTED' });
  });

  it.each([
    ['bytes', archive],
    ['nothing', undefined],
  ])('rejects %s in place of a stream', async (_, source) => {
    const error = await failure(spool(source as unknown as ReadableStream<Uint8Array>, { folder }));
    expect(error.message).toBe('source: must be a stream of bytes');
  });
});

describe('backupFolder', () => {
  const put = async (name: string, bytes: Uint8Array): Promise<SnapshotWriting> => {
    const writing = await backupFolder(join(folder, 'a', 'b'))
      .put(name)
      .open();
    await writing.write(bytes);
    return writing;
  };

  it('creates the folder on demand, and lists only committed files', async () => {
    const store = backupFolder(join(folder, 'a', 'b'));
    expect(await store.list()).toEqual([]);
    await store.delete('none.snap');
    await (await put('one.snap', archive)).commit(facts);
    const half = await put('two.snap', archive);
    expect(await store.list()).toEqual(['one.snap']);
    await half.discard(undefined);
    expect((await bytesOf(store.read('one.snap'))).equals(archive)).toBe(true);
    await store.delete('one.snap');
    await store.delete('one.snap');
    expect(await store.list()).toEqual([]);
  });

  it('sweep() deletes the partial file of a dead process once it is older than the given age', async () => {
    const store = backupFolder(join(folder, 'a', 'b'));
    mkdirSync(join(folder, 'a', 'b'), { recursive: true });
    writeFileSync(partialPath(join(folder, 'a', 'b', 'dead.snap')), archive);
    expect(await store.sweep?.(60_000)).toEqual([]);
    await new Promise(resolve => setTimeout(resolve, 20));
    expect(await store.sweep?.(10)).toEqual([expect.stringMatching(/^\.dead\.snap\..+\.partial$/)]);
    expect(readdirSync(join(folder, 'a', 'b'))).toEqual([]);
  });

  it('rejects invalid names and path traversal', async () => {
    const store = backupFolder(folder);
    for (const name of ['../x', 'a/b', '.hidden', '', 'a\0b']) {
      expect(() => store.put(name)).toThrow(/is not a valid backup name/);
      expect((await failure(store.delete(name))).code).toBe('INVALID_INPUT');
    }
  });

  it('reports a folder that cannot be created', async () => {
    writeFileSync(join(folder, 'file'), '');
    const sink = backupFolder(join(folder, 'file', 'sub')).put('x.snap');
    const error = await failure(sink.open());
    expect(error.message).toMatch(/^folder: .*file.sub cannot be created: ENOTDIR$/);
  });
});
