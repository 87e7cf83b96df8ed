import type { Transport } from '../../../src/http/transport.ts';
import type { BackupStore } from '../../../src/lifecycle/index.ts';
import { backupBucket } from '../../../src/node/bucket/backup-bucket.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { S3StandIn } from '../../unit/node/bucket/s3-stand-in.ts';
import { byHand } from '../../unit/node/bucket/tools.ts';
import type { Site } from './site.ts';

export type BackupStorageKind = 'memory' | 'bucket' | 'locked bucket';

/** It outlasts one month of a history, but not two. */
export const lockMs: number = 40 * 86_400_000;

/** Where the backups of a history are kept. */
export interface BackupStorage {
  /** Opens the store for a new process. Its requests go `through` that process, which may be killed. */
  open(through?: (transport: Transport) => Transport): BackupStore;
  /** Deletes a name as another program would. */
  deleteByHand(name: string): Promise<unknown>;
}

export function createBackupStorage(kind: BackupStorageKind, { clock }: Site): BackupStorage {
  if (kind === 'memory') {
    const store = new MemoryStore();
    return { open: () => store, deleteByHand: name => store.delete(name) };
  }
  const objectLock = kind === 'locked bucket';
  const bucket = new S3StandIn({ clock }).createBucket({ objectLock });
  return {
    open: (through = transport => transport) =>
      backupBucket({
        ...bucket,
        transport: through(bucket.transport as Transport),
        lock: objectLock ? { mode: 'COMPLIANCE', forMs: lockMs } : undefined,
      }),
    deleteByHand: name => byHand(bucket, { method: 'DELETE', name }),
  };
}
