import { isInTable, StorageFailure } from '../server/storage-failure.ts';
import { writeGoJson } from '../wire/go-json-write.ts';
import type { LogicalExchange } from './logical-exchange.ts';
import { isSnapshotPath } from './write-response.ts';

/** Go's JSON stores a `<` as `\u003c`. */
const maxGrowth = 6;

/**
 * Serves a request whose writes must each fit into a raft entry. Only the value counts, whereas servers add up to a
 * few hundred bytes for its key and its encryption.
 */
export function withEntryLimit<T>(exchange: LogicalExchange, serve: () => T): T {
  const { group, world, facts } = exchange.node;
  // Seeding occupies `beforeWrite`, and is exempt as it is from disk faults.
  if (group === undefined || group.store.beforeWrite || !mayExceedLimit(exchange)) return serve();
  const max = world.maxEntryBytes;
  group.store.checkValue = (key, value) => {
    const size = Buffer.byteLength(writeGoJson(value));
    // Vault compresses its mount table.
    if (size <= max || (isInTable(key) && !facts.openbao)) return;
    // The rest of a key may contain a token.
    const folder = key.split('/', 2).join('/');
    const detail = facts.openbao
      ? `; got ${size} bytes, max: ${max} bytes`
      : `, max value size for key ${folder} is ${max}, got ${size}`;
    const text = `put failed due to value being too large${detail}`;
    throw new StorageFailure('too-large', { key, text, isLog: true });
  };
  try {
    return serve();
  } finally {
    group.store.checkValue = undefined;
  }
}

/** Measuring a value is slow, so ordinary requests are not measured. */
function mayExceedLimit({ input, mount, node: { world }, wire }: LogicalExchange): boolean {
  if (world.storageType !== 'raft') return false;
  // Servers compress identities, and restore a snapshot without the log.
  if (mount?.type === 'identity' || isSnapshotPath(input.path)) return false;
  // A patch and a wrapped response store more than the request contains.
  return (
    input.operation === 'patch' || input.wrapTtl > 0 || wire.body.length * maxGrowth > world.maxEntryBytes
  );
}
