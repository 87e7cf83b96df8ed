import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { isError } from '../../core/is-error.ts';
import type { KeyMark } from '../../seal/marks/key-mark.ts';

/** What is known of a snapshot that was verified to its last byte. */
export interface SnapshotFacts {
  readonly bytes: number;
  /** Of the whole archive, lower-case hex. */
  readonly sha256: string;
  /** The last raft entry in it. */
  readonly index: number;
  readonly term: number;
  /** Of the server that made it. */
  readonly version: string;
  readonly clusterId: string | undefined;
  /** Address of the node that it came from. */
  readonly leader: string;
  /** The raft members at that time, each as `id@address`. A restored copy has others. Missing in older manifests. */
  readonly members?: readonly string[] | undefined;
  /** The seal and the generation of key shares that it needs. Missing when that is unknown, as in older manifests. */
  readonly mark?: KeyMark | undefined;
}

/** Where a snapshot goes. Opened anew for each try. */
export interface SnapshotSink {
  /** Opens the target. Called once for each attempt, before the first byte. */
  open(): Promise<SnapshotWriting>;
}

/** One try. */
export interface SnapshotWriting {
  /** Resolves when the next piece may come. A piece is the sink's own from then on; nobody changes it. */
  write(piece: Uint8Array): Promise<void>;
  /** The snapshot is verified: make it last. Gives the place where it is, if that has a name. */
  commit(facts: SnapshotFacts): Promise<string | undefined>;
  /** The snapshot is no good, or not whole: leave nothing behind. Also called when `commit` failed. */
  discard(reason: unknown): Promise<void>;
}

/**
 * A sink on Web Streams, for storage of any kind. The stream is closed for a verified snapshot and aborted for
 * any other; what it received until then must not be kept then.
 *
 * @param open - makes the stream of each try. A stream given directly can serve for one try only.
 */
export function streamSink(
  open: WritableStream<Uint8Array> | (() => WritableStream<Uint8Array>),
): SnapshotSink {
  let used = false;
  return {
    async open() {
      if (typeof open !== 'function' && used) {
        throw new InvalidInputError(
          'sink',
          'this stream was used up by the first try; pass a function that opens a new one',
        );
      }
      used = true;
      const writer = (typeof open === 'function' ? open() : open).getWriter();
      writer.closed.catch(() => {});
      writer.ready.catch(() => {});
      return {
        async write(piece) {
          await writer.ready;
          await writer.write(piece);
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

/**
 * Several sinks as one. All of them must take every piece: when one fails, none keeps anything. Only at the very
 * end, when the snapshot is verified, does one that fails leave those alone that have it: a good copy is never
 * thrown away, and the error says where it is.
 */
export function everySink(sinks: readonly SnapshotSink[]): SnapshotSink {
  if (sinks.length === 0) throw new InvalidInputError('sink', 'must be at least one');
  const [only] = sinks;
  if (sinks.length === 1 && only !== undefined) return only;
  return {
    async open() {
      const opened = await Promise.allSettled(sinks.map(sink => sink.open()));
      const writings = opened.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []));
      const committed = new Set<SnapshotWriting>();
      const discard = async (reason: unknown): Promise<void> => {
        const open = writings.filter(writing => !committed.has(writing));
        await Promise.allSettled(open.map(writing => writing.discard(reason)));
      };
      const failed = opened.find(result => result.status === 'rejected');
      if (failed !== undefined) {
        await discard(failed.reason);
        throw failed.reason;
      }
      return {
        async write(piece) {
          // Each its own, since it may hand the memory on. Not by `slice`, which of a Buffer is no copy.
          const own = writings.map((_, at) => (at === 0 ? piece : new Uint8Array(piece)));
          await Promise.all(writings.map((writing, at) => writing.write(own[at] as Uint8Array)));
        },
        async commit(facts) {
          const results = await Promise.allSettled(
            writings.map(async writing => {
              const place = await writing.commit(facts);
              committed.add(writing);
              return place;
            }),
          );
          const places = results.flatMap(result =>
            result.status === 'fulfilled' && result.value !== undefined ? [result.value] : [],
          );
          const [failure, ...more] = results.flatMap((result, at) =>
            result.status === 'rejected' ? [{ at, reason: result.reason as unknown }] : [],
          );
          if (failure === undefined) return places[0];
          if (committed.size === 0) throw failure.reason;
          throw new VaultError(
            'SNAPSHOT_NOT_TAKEN',
            `saveSnapshot: the snapshot is verified, and ${committed.size} of ${sinks.length} sinks have it` +
              `${places.length > 0 ? ` (${places.join(', ')})` : ''}; sink ${failure.at + 1} failed at the end` +
              `${more.length > 0 ? `, and ${more.length} more` : ''}: ${isError(failure.reason) ? failure.reason.message : 'no reason given'}`,
            { cause: failure.reason },
          );
        },
        discard,
      };
    },
  };
}
