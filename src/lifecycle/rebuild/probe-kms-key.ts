import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { gzipChunks } from '../../raft/archive/gzip-writer.ts';
import { sha256 } from '../../raft/archive/sha256.ts';
import { formatSha256Sums } from '../../raft/archive/sha256sums.ts';
import { tarEnd, tarHeader, tarPadding } from '../../raft/archive/tar-writer.ts';

/**
 * Returns whether a server says that its KMS cannot decrypt a snapshot's sealed checksums. It decrypts them only after
 * a whole upload, so it gets them in an archive without data. With the right key, it rejects that for its checksums.
 */
export async function lacksKmsKey(
  leader: VaultClient,
  sealedSums: Uint8Array,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  try {
    await leader.raft.restore(() => gzipChunks(emptyArchive(sealedSums), { stored: false }), { signal });
    return false;
  } catch (error) {
    if (!isVaultError(error) || error.code === 'ABORTED') throw error;
    return error.message.includes('could not verify hash file');
  }
}

async function* emptyArchive(sealedSums: Uint8Array): AsyncGenerator<Uint8Array, void, undefined> {
  const encoder = new TextEncoder();
  const files = [
    ['meta.json', encoder.encode('{}')],
    ['state.bin', new Uint8Array()],
  ] as const;
  const sums = files.map(([name, bytes]) => {
    const hash = sha256();
    hash.update(bytes);
    return [name, hash.digest().toHex()] as const;
  });
  for (const [name, bytes] of [
    ...files,
    ['SHA256SUMS', encoder.encode(formatSha256Sums(sums))],
    ['SHA256SUMS.sealed', sealedSums],
  ] as const)
    yield* [tarHeader({ name, bytes: bytes.length, modifiedAt: 0 }), bytes, tarPadding(bytes.length)];
  yield tarEnd();
}
