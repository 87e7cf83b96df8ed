import { randomBytes } from 'node:crypto';
import { systemClock } from '../../../../src/core/clock.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import type { BackupStore } from '../../../../src/lifecycle/backups/backup-store.ts';
import type { SnapshotFacts, SnapshotWriting } from '../../../../src/lifecycle/snapshots/snapshot-sink.ts';
import { backupBucket } from '../../../../src/node/bucket/backup-bucket.ts';
import { BucketClient, type BucketRequest } from '../../../../src/node/bucket/bucket-client.ts';
import type { BackupBucketOptions } from '../../../../src/node/bucket/bucket-options.ts';
import { listPages } from '../../../../src/node/bucket/list-pages.ts';
import { elementsOf } from '../../../../src/node/bucket/xml.ts';
import { nodeTransport } from '../../../../src/node/transport/node-transport.ts';
import { type UnsealedCluster, unsealedCluster } from '../../../support/fake-cluster.ts';
import { bytesOf } from './s3-stand-in.ts';

export const partBytes: number = 5 << 20;
export const small: Buffer = Buffer.from('a few bytes');
/** Two parts. */
export const large: Buffer = randomBytes(partBytes + 1000);
export const sizes: [string, Buffer][] = [
  ['small', small],
  ['large', large],
];
/** No store reads them. */
export const facts = {} as SnapshotFacts;

/** Writes in pieces that do not divide a part, and does not commit. */
export async function begin(store: BackupStore, name: string, bytes: Uint8Array): Promise<SnapshotWriting> {
  const writing = await store.put(name).open();
  for (let at = 0; at < bytes.length; at += 65_000) await writing.write(bytes.subarray(at, at + 65_000));
  return writing;
}

/** Commits, and discards after a failure, as `saveSnapshot` does. */
export async function finish(writing: SnapshotWriting): Promise<string | undefined> {
  try {
    return await writing.commit(facts);
  } catch (error) {
    await writing.discard(error);
    throw error;
  }
}

export async function put(
  store: BackupStore,
  name: string,
  bytes: Uint8Array = small,
): Promise<string | undefined> {
  return await finish(await begin(store, name, bytes));
}

export async function holds(store: BackupStore, name: string, bytes: Uint8Array): Promise<boolean> {
  return (await bytesOf(store.read(name))).equals(bytes);
}

/** Sends a request directly to the bucket, as another program would. */
export async function byHand(
  options: BackupBucketOptions,
  request: Omit<BucketRequest, 'permission'> & { readonly permission?: string },
): Promise<TransportResponse> {
  return (await new BucketClient(options).send({ permission: 's3:*', ...request })).response;
}

/** Returns the keys that the server itself lists. */
export async function keysOf(
  options: BackupBucketOptions,
  kind: 'objects' | 'versions' | 'uploads',
): Promise<string[]> {
  return elementsOf(await listPages(new BucketClient(options), kind), 'Key').sort();
}

/** Returns a store with `fault` between it and its server. It retries without backoff. */
export function storeBehind(
  options: BackupBucketOptions,
  fault: (request: TransportRequest, send: Transport) => Promise<TransportResponse>,
): BackupStore {
  const send = options.transport ?? nodeTransport();
  return backupBucket({ ...options, partBytes, random: () => 0, transport: request => fault(request, send) });
}

export function connectionReset(): Error {
  return Object.assign(new Error('reset'), { code: 'ECONNRESET' });
}

/** One node whose client is on real time, as the stores and schedules are. */
export function runningVault(): UnsealedCluster {
  const cluster = unsealedCluster({ nodes: 1 });
  return { ...cluster, vault: cluster.connect({ clock: systemClock }) };
}
