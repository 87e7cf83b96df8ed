import { readOptions } from '../../core/options/read-options.ts';
import { archiveReader, type SnapshotReadOptions, verifierOptions } from './snapshot-verifier.ts';
import { type GoodSnapshot, SnapshotInvalidError } from './verdict.ts';

/**
 * The result of {@link verifyThrough}: a pair of streams for `pipeThrough`, and the outcome of the
 * verification.
 */
export interface VerifyingTransform {
  readonly writable: WritableStream<Uint8Array>;
  readonly readable: ReadableStream<Uint8Array>;
  /** Resolves when the stream completes, or rejects with the stream's error. You do not have to await it. */
  readonly verified: Promise<GoodSnapshot>;
}

/**
 * Returns a transform stream that passes an archive through unchanged, and completes only if the archive is
 * intact.
 *
 * `body.pipeThrough(verifyThrough()).pipeTo(sink)` therefore closes `sink` for a verified snapshot. Otherwise
 * it aborts `sink` with a {@link SnapshotInvalidError} as soon as the damage is detected. As after any abort,
 * the sink must discard what it has received.
 *
 * @example
 * ```ts
 * declare const upload: WritableStream<Uint8Array>;
 *
 * const snapshot = await vault.raft.snapshot();
 * await snapshot.pipeThrough(verifyThrough()).pipeTo(upload);
 * ```
 */
export function verifyThrough(options: SnapshotReadOptions = {}): VerifyingTransform {
  const verifier = archiveReader(readOptions('verifyThrough', options, verifierOptions, arguments[1]));
  let settle: { resolve(good: GoodSnapshot): void; reject(error: unknown): void };
  const verified = new Promise<GoodSnapshot>((resolve, reject) => {
    settle = { resolve, reject };
  });
  verified.catch(() => {});

  /** Throws unless the snapshot is good, which makes the stream fail. */
  async function requireValid(): Promise<GoodSnapshot> {
    const verdict = await verifier.finish();
    if (!verdict.ok) throw new SnapshotInvalidError(verdict);
    return verdict;
  }

  async function settled(): Promise<void> {
    try {
      settle.resolve(await requireValid());
    } catch (error) {
      settle.reject(error);
      throw error;
    }
  }

  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>({
    async transform(chunk, controller) {
      verifier.write(chunk);
      if (verifier.stopped) await settled();
      controller.enqueue(chunk);
    },
    flush: settled,
  });
  // Not every platform notifies a transformer that its stream was aborted or cancelled, but all of them
  // notify its writer.
  const writer = writable.getWriter();
  const input = new WritableStream<Uint8Array>({
    start(controller) {
      writer.closed.catch((reason: unknown) => {
        settle.reject(reason);
        controller.error(reason);
      });
    },
    async write(chunk) {
      await writer.ready;
      await writer.write(chunk);
    },
    close: () => writer.close(),
    abort: reason => writer.abort(reason),
  });
  return { readable, writable: input, verified };
}
