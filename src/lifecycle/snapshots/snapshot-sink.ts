import { checkMethods } from '../../core/check-methods.ts';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { isError } from '../../core/is-error.ts';
import { formOf } from '../../core/options/form.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';

/** The properties of a snapshot that was fully verified. */
export interface SnapshotFacts {
  readonly bytes: number;
  /** The SHA-256 of the whole archive, in lowercase hex. */
  readonly sha256: string;
  /** The index of the last raft entry in the snapshot. */
  readonly index: number;
  readonly term: number;
  /** The version of the server that created the snapshot. */
  readonly version: string;
  readonly clusterId: string | undefined;
  /** The address of the node that the snapshot came from. */
  readonly leader: string;
  /**
   * The raft members at that time, each as `id@address`. A restored copy of the cluster has different
   * members. It is missing in older manifests.
   */
  readonly members?: readonly string[] | undefined;
  /**
   * The seal and the generation of key shares that the snapshot needs. It is missing if they are unknown, as
   * in older manifests.
   */
  readonly mark?: KeyMark | undefined;
}

/** The destination of a snapshot. It is opened again for each attempt. */
export interface SnapshotSink {
  /** Opens the target. Called once for each attempt, before the first byte. */
  open(): Promise<SnapshotWriting>;
}

/** The writer for one attempt to store a snapshot. */
export interface SnapshotWriting {
  /**
   * Writes a chunk, and resolves when the sink is ready for the next one. The sink owns the chunk from then
   * on, and the caller does not modify it.
   */
  write(chunk: Uint8Array): Promise<void>;
  /** Makes the verified snapshot durable. Returns its location, if it has one. */
  commit(facts: SnapshotFacts): Promise<string | undefined>;
  /**
   * Deletes everything that was written, because the snapshot is damaged or incomplete. It is also called if
   * `commit` fails.
   */
  discard(reason: unknown): Promise<void>;
}

/**
 * Creates a snapshot sink from a `WritableStream`, for storage of any kind. The stream is closed if the
 * snapshot is verified, and aborted otherwise. An aborted stream must discard what it has received.
 *
 * @param open - A function that creates the stream for each attempt. A stream that is passed directly can be
 *   used for one attempt only.
 *
 * @example
 * ```ts
 * declare function startUpload(): WritableStream<Uint8Array>;
 *
 * await saveSnapshot(vault, streamSink(startUpload));
 * ```
 */
export function streamSink(
  open: WritableStream<Uint8Array> | (() => WritableStream<Uint8Array>),
): SnapshotSink {
  rejectExtra('streamSink', arguments[1]);
  if (typeof open !== 'function') checkStream(open);
  let used = false;
  return {
    async open() {
      if (typeof open !== 'function' && used) {
        throw new InvalidInputError(
          'sink',
          'this stream was consumed by the first attempt; pass a function that opens a new one',
        );
      }
      used = true;
      const stream = typeof open === 'function' ? open() : open;
      checkStream(stream);
      const writer = stream.getWriter();
      writer.closed.catch(() => {});
      writer.ready.catch(() => {});
      return {
        async write(chunk) {
          await writer.ready;
          await writer.write(chunk);
        },
        async commit() {
          await writer.close();
          return undefined;
        },
        async discard(reason) {
          await writer.abort(reason);
        },
      };
    },
  };
}

function checkStream(stream: unknown): void {
  checkMethods(
    'stream',
    stream,
    ['getWriter'],
    'a WritableStream; convert a Node.js stream with Writable.toWeb()',
  );
}

function checkSink(sink: SnapshotSink): void {
  const expected = 'a snapshot sink, such as fileSink(path) or streamSink(stream)';
  checkMethods('sink', sink, ['open'], expected);
  // The file streams of Node.js have an `open` method too.
  if (formOf(sink) === 'a stream' && 'fd' in sink)
    throw new InvalidInputError('sink', `must be ${expected}, but is a file stream`);
}

/**
 * Combines several sinks into one. If any sink fails to write a chunk, all of them discard the snapshot. If
 * one fails to commit the verified snapshot, the others keep their copies, and the error says where those
 * are.
 */
export function combineSinks(sinks: readonly SnapshotSink[]): SnapshotSink {
  if (sinks.length === 0) throw new InvalidInputError('sink', 'must have at least one sink');
  for (const sink of sinks) checkSink(sink);
  const [only] = sinks;
  if (sinks.length === 1 && only !== undefined) return only;
  return {
    async open() {
      const opened = await Promise.allSettled(sinks.map(sink => sink.open()));
      const writers = opened.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []));
      const committed = new Set<SnapshotWriting>();
      const discard = async (reason: unknown): Promise<void> => {
        const open = writers.filter(writing => !committed.has(writing));
        await Promise.allSettled(open.map(writing => writing.discard(reason)));
      };
      const failed = opened.find(result => result.status === 'rejected');
      if (failed !== undefined) {
        await discard(failed.reason);
        throw failed.reason;
      }
      return {
        async write(chunk) {
          // Each sink gets its own copy, since it may transfer the memory. `slice` would not copy a Buffer.
          const copies = writers.map((_, at) => (at === 0 ? chunk : new Uint8Array(chunk)));
          await Promise.all(writers.map((writing, at) => writing.write(copies[at] as Uint8Array)));
        },
        async commit(facts) {
          const results = await Promise.allSettled(
            writers.map(async writing => {
              const location = await writing.commit(facts);
              committed.add(writing);
              return location;
            }),
          );
          const locations = results.flatMap(result =>
            result.status === 'fulfilled' && result.value !== undefined ? [result.value] : [],
          );
          const [failure, ...more] = results.flatMap((result, at) =>
            result.status === 'rejected' ? [{ at, reason: result.reason as unknown }] : [],
          );
          if (failure === undefined) return locations[0];
          if (committed.size === 0) throw failure.reason;
          throw new VaultError(
            'SNAPSHOT_NOT_TAKEN',
            `saveSnapshot: the snapshot is verified, and ${committed.size} of ${sinks.length} sinks have it` +
              `${locations.length > 0 ? ` (${locations.join(', ')})` : ''}; sink ${failure.at + 1} failed at the end` +
              `${more.length > 0 ? `, and ${more.length} more` : ''}: ${isError(failure.reason) ? failure.reason.message : 'no reason given'}`,
            { cause: failure.reason },
          );
        },
        discard,
      };
    },
  };
}
