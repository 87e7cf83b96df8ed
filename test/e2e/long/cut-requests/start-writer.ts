import { keepWriting, type Writer } from '../keep-writing.ts';
import type { CuttableCluster } from './cuttable-cluster.ts';

/** Mounts a KV engine, and returns once a writer has its first acknowledgement. */
export async function startWriter(cluster: CuttableCluster): Promise<Writer> {
  const vault = cluster.client();
  await vault.write('sys/mounts/secret', { type: 'kv', options: { version: '2' } });
  const writer = keepWriting(vault.kv('secret'));
  await writer.untilAcknowledged();
  return writer;
}
