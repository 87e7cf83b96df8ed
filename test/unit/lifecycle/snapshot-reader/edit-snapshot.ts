import { snapshotEntries } from '../../../../src/raft/archive/snapshot-entries.ts';
import { writeSnapshot } from '../../../../src/raft/archive/write-snapshot.ts';
import { readBlob } from '../../../../src/testing/storage/protobuf.ts';
import { openBytes, sealRecord } from '../../../../src/testing/storage/seal-bytes.ts';

/** The records of a snapshot with a Shamir seal, to be changed with the key of its first term. */
export interface SnapshotEditor {
  /** The records as they are stored. */
  readonly records: Map<string, Uint8Array>;
  readonly rootKey: Uint8Array;
  nameLike(pattern: RegExp): string;
  read(name: string): Buffer;
  write(name: string, plain: Uint8Array | string): void;
  /** Returns a snapshot with correct checksums. */
  pack(sealedWith?: Uint8Array): Promise<Uint8Array>;
}

export async function editSnapshot(file: Uint8Array, unsealKey: Uint8Array): Promise<SnapshotEditor> {
  const records = new Map<string, Uint8Array>();
  const entries = snapshotEntries(file);
  let next = await entries.next();
  for (; !next.done; next = await entries.next()) records.set(next.value.key, next.value.value);
  const {
    meta: { index, term, configurationIndex, servers },
  } = next.value;
  const stored = (name: string) => records.get(name) as Uint8Array;
  const open = (key: Uint8Array, name: string) => openBytes(key, stored(name).subarray(5), name) as Buffer;
  const [rootKey] = JSON.parse(
    `${openBytes(unsealKey, readBlob(stored('core/hsm/barrier-unseal-keys')) as Uint8Array)}`,
  );
  const key = Buffer.from(
    JSON.parse(`${open(Buffer.from(rootKey, 'base64'), 'core/keyring')}`).Keys.find(
      ({ Term }: { Term: number }) => Term === 1,
    ).Value,
    'base64',
  );
  return {
    records,
    rootKey: Buffer.from(rootKey, 'base64'),
    nameLike(pattern) {
      const name = [...records.keys()].find(one => pattern.test(one));
      if (name === undefined) throw new Error(`no record matches ${pattern}`);
      return name;
    },
    read: name => open(key, name),
    write: (name, plain) => void records.set(name, sealRecord(key, 1, name, Buffer.from(plain))),
    async pack(sealedWith = unsealKey) {
      const stream = writeSnapshot({
        flavor: 'openbao-2.7',
        meta: { index, term, configurationIndex, servers },
        entries: [...records.keys()].sort().map(name => ({ key: name, value: stored(name) })),
        unsealKey: sealedWith,
        modifiedAtMs: 0,
      });
      return new Uint8Array(await new Response(stream).arrayBuffer());
    },
  };
}
