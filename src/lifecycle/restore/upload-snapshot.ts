import { nativeChecksums } from '#platform';
import type { VaultClient } from '../../client.ts';
import { kmsAdvice } from '../../cluster/seal-health.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import type { ResponseErrorFields } from '../../http/errors/error-from-response.ts';
import { sha256 } from '../../raft/archive/sha256.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import { forceWarning } from './key-change.ts';
import { type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';

const where = 'restoreSnapshot';

export interface UploadOptions extends RestoreSnapshotOptions {
  /** The upload is not forced, whatever the caller has passed. */
  readonly provesKmsKey?: boolean;
  /** Why the cluster cannot use its KMS. */
  readonly sealProblem?: string | undefined;
}

/**
 * The minimum idle timeout of an upload. It is long because the server responds only after it has written the whole
 * snapshot to disk.
 */
const uploadIdleMs = 300_000;

/** Uploads the snapshot, and aborts the upload if its bytes are not those that were verified. */
export async function upload(
  leader: VaultClient,
  open: () => AsyncIterable<Uint8Array>,
  verified: GoodSnapshot,
  options: UploadOptions,
): Promise<void> {
  const { force = false, signal, timeoutMs = 0 } = options;
  let isComplete = false;
  // A transport may report the failure of the source as a broken connection, as `fetch` does.
  let sourceError: VaultError | undefined;
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    const report = (bytes: number): void => reportProgress(options, 'upload', bytes, verified.archiveBytes);
    try {
      yield* verifiedChunks(open(), verified, report);
    } catch (cause) {
      const problem = 'its source could not be read to the end; the request was aborted';
      sourceError = isVaultError(cause) ? cause : new InvalidInputError('body', problem, { cause });
      throw cause;
    }
  }
  async function* counted(): AsyncGenerator<Uint8Array, void, undefined> {
    let bytes = 0;
    for await (const chunk of read()) {
      bytes += chunk.length;
      isComplete ||= bytes === verified.archiveBytes;
      yield chunk;
    }
  }
  try {
    await leader.raft.restore(counted, { force, signal, timeoutMs: Math.max(uploadIdleMs, timeoutMs) });
  } catch (error) {
    if (!isVaultError(error)) throw error;
    if (sourceError !== undefined && error.code !== 'ABORTED') throw sourceError;
    if (isSelfExplanatory(error)) throw error;
    // A server restores nothing before it has verified the last byte.
    const mayBeApplied = isComplete && error.code !== 'REDIRECT_REFUSED' && !isRejectedByServer(error);
    const advice = mayBeApplied
      ? 'the response to the upload was lost; it is unknown whether the server restored the snapshot, so check its data before you continue'
      : adviceFor(error, options);
    const code = mayBeApplied ? 'NOT_CONVERGED' : 'RESTORE_NOT_APPLIED';
    const limit =
      error.code === 'TIMEOUT' ? '. The idle timeout of an upload is "timeoutMs", but at least 300 s' : '';
    throw new VaultError(code, `${where}: ${advice} (${error.message})${limit}`, { cause: error });
  }
}

/** Explains an upload that changed nothing. */
function adviceFor(error: VaultError, { provesKmsKey, sealProblem }: UploadOptions): string {
  if (error.code === 'REDIRECT_REFUSED')
    return "the upload was redirected, as by a standby behind a load balancer; nothing was changed. Give the client each node's own address";
  if (error.code === 'SEALED')
    return 'the leader was sealed, or a load balancer sent the upload to another node; nothing was changed';
  const hasOtherKeys = /could not verify hash file/.test(error.message);
  if (hasOtherKeys && sealProblem)
    return `${sealProblem}, so it rejects its own snapshots too; nothing was changed. ${kmsAdvice}`;
  if (hasOtherKeys && provesKmsKey)
    return `the snapshot needs another KMS key than this cluster has, and recovery shares cannot replace it; nothing was changed. If you have that key, take a backup, and restore with "force" and without "restart". ${forceWarning}`;
  if (hasOtherKeys)
    return `the snapshot was taken under other unseal keys than this cluster has now; nothing was changed. "force" restores it anyway, and then only the key shares and the seal of the snapshot can unseal this cluster. Make sure that you have them, and take a backup first. With auto-unseal it needs another KMS key, which recovery shares cannot replace. ${forceWarning}`;
  const remedy =
    'Download the snapshot first and restore it from a machine near the leader, or raise http_read_timeout of the listener ("httpReadTimeout" of renderServerConfig) and restart the nodes';
  if (!isRejectedByServer(error))
    return `the connection broke before the end of the upload; nothing was changed. Servers close it after http_read_timeout, 30 s by default, and proxies have limits of their own. ${remedy}`;
  if (/i\/o timeout/.test(error.message))
    return `the upload took longer than the server's http_read_timeout, 30 s by default; nothing was changed. ${remedy}`;
  return 'the server rejected the snapshot; nothing was changed';
}

/**
 * Returns whether the server itself rejected the upload. A 5xx without error messages comes from a proxy that
 * timed out, while the server may continue.
 */
function isRejectedByServer(error: VaultError): boolean {
  const { status = 0, errors = [] } = error as VaultError & Partial<ResponseErrorFields>;
  return errors.length > 0 || (status >= 400 && status < 500);
}

/** Returns whether an error needs no further explanation. */
function isSelfExplanatory(error: VaultError): boolean {
  return error.code === 'ABORTED' || error.code === 'PERMISSION_DENIED' || error.code === 'INVALID_INPUT';
}

/**
 * Passes the chunks on, but withholds the last one until the hash shows that they are the bytes that were
 * verified.
 */
async function* verifiedChunks(
  chunks: AsyncIterable<Uint8Array>,
  verified: GoodSnapshot,
  onSent: (bytes: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = (nativeChecksums.hasher ?? sha256)();
  let bytes = 0;
  let held: Uint8Array | undefined;
  for await (const chunk of chunks) {
    if (held !== undefined) {
      yield held;
      onSent(bytes);
    }
    hash.update(chunk);
    bytes += chunk.length;
    // The chunk is copied, because the source may read the next one into the same buffer.
    held = new Uint8Array(chunk);
  }
  if (bytes !== verified.archiveBytes || hash.digest().toHex() !== verified.sha256) {
    throw new InvalidInputError(
      'source',
      'returned other bytes for the upload than for the verification; the upload was aborted and nothing was restored',
    );
  }
  // A server can apply the snapshot as soon as it has the last chunk, so the caller hears of the upload first.
  onSent(bytes);
  if (held !== undefined) yield held;
}
