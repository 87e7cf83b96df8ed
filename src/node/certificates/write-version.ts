import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmod, mkdtemp, open, readdir, readlink, rm, symlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import type { CertificateVersion } from '../../engines/pki/certificate-types.ts';
import { createFolder, diskError, findExisting, syncFile, syncFolder } from '../files/disk-file.ts';
import { renameWithRetry } from '../files/locked-file.ts';
import { redactPath } from '../files/redact-path.ts';

const prefix = '.certificate-';
const versionName = /^\.certificate-[A-Za-z0-9]{6}$/;

/** Writes the files into a new folder, and then atomically points the symbolic link `current` at it. */
export async function writeVersion(folder: string, version: CertificateVersion): Promise<void> {
  checkPair(version);
  try {
    await createFolder(folder, 0o755);
    const link = join(folder, 'current');
    const previous = await linkedVersion(link);
    // The previous version is kept, because a reader may have followed the link a moment ago.
    for (const name of await readdir(folder)) {
      if (versionName.test(name) && name !== previous)
        await rm(join(folder, name), { recursive: true, force: true });
    }
    const versionFolder = await mkdtemp(join(folder, prefix));
    await writePemFiles(versionFolder, version);
    await symlink(basename(versionFolder), join(versionFolder, 'link'), 'dir');
    await renameWithRetry(join(versionFolder, 'link'), link);
    await syncFolder(folder);
  } catch (error) {
    if (isVaultError(error)) throw error;
    const { message, cause } = diskError(`cannot write to ${redactPath(folder)}`, error);
    throw new InvalidInputError('folder', message, { cause });
  }
}

function checkPair({ cert, key }: CertificateVersion): void {
  let cause: unknown;
  try {
    if (new X509Certificate(cert).checkPrivateKey(createPrivateKey(key.reveal()))) return;
  } catch (error) {
    cause = error;
  }
  throw new VaultError(
    'PROTOCOL',
    'certificateFiles: the key does not match the certificate; nothing was written',
    { cause },
  );
}

async function linkedVersion(link: string): Promise<string | undefined> {
  const existing = await findExisting('folder', link);
  if (existing === undefined) return undefined;
  const name = existing.isSymbolicLink() ? await readlink(link) : '';
  if (versionName.test(name)) return name;
  throw new InvalidInputError(
    'folder',
    `${redactPath(link)} belongs to something else; choose another folder`,
  );
}

async function writePemFiles(folder: string, { cert, key, ca }: CertificateVersion): Promise<void> {
  const files = [
    ['cert.pem', cert, 0o644],
    ['ca.pem', ca, 0o644],
    ['key.pem', key.reveal(), 0o600],
    ['bundle.pem', cert + key.reveal(), 0o600],
  ] as const;
  for (const [name, text, mode] of files) {
    const file = await open(join(folder, name), 'wx', mode);
    try {
      await file.writeFile(text);
      await syncFile(file);
    } finally {
      await file.close();
    }
  }
  await chmod(folder, 0o755);
  await syncFolder(folder);
}
