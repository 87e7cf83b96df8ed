import type { BackupStore } from '../../../src/lifecycle/backups/backup-store.ts';
import type { SnapshotSink } from '../../../src/lifecycle/snapshots/snapshot-sink.ts';

/** An in-memory `BackupStore` that follows the contract of the interface, and counts unfinished writes. */
export class MemoryStore implements BackupStore {
  readonly files: Map<string, Uint8Array> = new Map();
  /** Puts that were neither committed nor discarded yet. */
  open = 0;
  /** Called with each name before it is committed. If it throws, the commit fails. */
  onCommit: (name: string) => void | Promise<void> = () => {};

  async list(): Promise<readonly string[]> {
    return [...this.files.keys()];
  }

  put(name: string): SnapshotSink {
    return {
      open: async () => {
        if (this.files.has(name)) throw new Error(`${name} is there already`);
        const parts: Uint8Array[] = [];
        this.open++;
        return {
          write: async piece => void parts.push(piece),
          commit: async () => {
            await this.onCommit(name);
            this.open--;
            this.files.set(name, new Uint8Array(Buffer.concat(parts)));
            return `memory:${name}`;
          },
          discard: async () => void this.open--,
        };
      },
    };
  }

  async *read(name: string): AsyncGenerator<Uint8Array, void, undefined> {
    const bytes = this.files.get(name);
    if (bytes === undefined) throw new Error(`${name} is not there`);
    for (let at = 0; at < bytes.length; at += 4096) yield bytes.subarray(at, at + 4096);
  }

  async delete(name: string): Promise<void> {
    this.files.delete(name);
  }
}
