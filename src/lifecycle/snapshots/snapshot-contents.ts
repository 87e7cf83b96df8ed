import { noteOrigin, type SnapshotOrigin } from '../../raft/archive/snapshot-origin.ts';
import { type StateReader, stateReader } from '../../raft/archive/state-entries.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import { isKeyRecord, keyGenerationOfRecords } from '../../seal/key-generation/key-records.ts';

/**
 * Collects the information that can be read from a snapshot without a key, while a verifier reads it. It
 * never reports a problem, because the records are not a public format, and an unknown record must not fail a
 * backup.
 */
export class SnapshotContents implements StateReader {
  readonly origin: SnapshotOrigin = { product: undefined, versions: [] };
  readonly keyRecords: Map<string, Uint8Array> = new Map();
  /** Records are sorted by name, so the data of the secrets engines need not be parsed. */
  #pastCore = false;
  readonly #reader = stateReader({
    wanted: isKeyRecord,
    maxValueBytes: 1 << 20,
    onRecord: ({ key, value }) => {
      noteOrigin(this.origin, key);
      if (value !== undefined) this.keyRecords.set(key, value);
      this.#pastCore = key > 'core/' && !key.startsWith('core/');
    },
  });

  push(bytes: Uint8Array): undefined {
    if (!this.#pastCore) this.#reader.push(bytes);
  }

  end(): undefined {}

  mark(clusterId?: string): KeyMark | undefined {
    return keyGenerationOfRecords(this.keyRecords, clusterId);
  }
}
