import { randomBytes } from 'node:crypto';
import { open, readFile, realpath, stat, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncFile, syncFolder } from './disk-file.ts';
import { renameWithRetry } from './locked-file.ts';
import { explainDenial } from './permission-model.ts';

/**
 * Atomically replaces the content of a file, and keeps its owner and mode. The old content stays in place
 * until the new one has been read back.
 */
export async function replaceFile(path: string, text: string): Promise<void> {
  const target = await realpath(path);
  const { mode, uid, gid, ino, size, mtimeMs } = await stat(target);
  const partial = `${target}.${randomBytes(4).toString('hex')}.partial`;
  const file = await open(partial, 'wx', 0o600);
  try {
    try {
      const created = await stat(partial);
      if (created.uid !== uid || created.gid !== gid) await file.chown(uid, gid);
      if (created.mode !== mode) await file.chmod(mode);
      await file.writeFile(text);
      await syncFile(file);
    } finally {
      await file.close();
    }
    if ((await readFile(partial, 'utf8')) !== text)
      throw new Error(`${partial} does not read back as it was written`);
    await renameWithRetry(partial, target, async isRetry => {
      if (!isRetry) return;
      // The process that had the file open may have written other keys to it.
      const now = await stat(target);
      if (now.ino !== ino || now.size !== size || now.mtimeMs !== mtimeMs)
        throw new Error(`${target} was changed by another process, so it was not replaced`);
    });
  } catch (error) {
    await unlink(partial).catch(() => {});
    throw explainDenial(error);
  }
  await syncFolder(dirname(target)).catch(() => {});
}
