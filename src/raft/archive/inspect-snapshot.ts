import { checkInteger } from '../../core/check-number.ts';
import { parseJson } from '../../core/json.ts';
import { readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import type { ByteSource } from './byte-source.ts';
import { noteOrigin, type SnapshotOrigin } from './snapshot-origin.ts';
import { archiveReader } from './snapshot-verifier.ts';
import { type StateRecord, stateReader } from './state-entries.ts';
import type { SnapshotVerdict } from './verdict.ts';
import { readThrough, type VerifySnapshotOptions, verifyOptions } from './verify-snapshot.ts';

export interface InspectSnapshotOptions extends VerifySnapshotOptions {
  /** How many path segments of a key form its prefix, or 0 for complete keys. Default 2. */
  readonly depth?: number | undefined;
  /** Counts only the keys that begin with this string. */
  readonly filter?: string | undefined;
  /**
   * The maximum number of prefixes. Further ones are counted together in `others`, so that memory use is
   * bounded. Default 10,000.
   */
  readonly maxPrefixes?: number | undefined;
}

export const inspectOptions: OptionTable<InspectSnapshotOptions> = {
  depth: 'value',
  filter: 'value',
  maxPrefixes: 'value',
  ...verifyOptions,
};

export interface KeyCount {
  readonly count: number;
  /**
   * The size of the complete records, including keys and values, as `vault operator raft snapshot inspect`
   * counts it.
   */
  readonly bytes: number;
}

export interface PrefixCount extends KeyCount {
  readonly prefix: string;
}

export interface SnapshotInspection {
  /** The result of the verification. Do not trust the other fields unless it is `ok`. */
  readonly verdict: SnapshotVerdict;
  /** All keys that passed the filter. */
  readonly total: KeyCount;
  /** Sorted by the number of keys in descending order, and then by name. */
  readonly prefixes: readonly PrefixCount[];
  readonly others: KeyCount;
  /**
   * The seal that a cluster has after this snapshot is restored, as far as the snapshot stores it in plain
   * text.
   */
  readonly seal: SnapshotSeal | undefined;
  /** The product that wrote the snapshot, identified by the name of one storage key. */
  readonly product: 'openbao' | 'vault' | undefined;
  /**
   * The versions that have run on this storage, as the server recorded them. They are not in chronological
   * order.
   */
  readonly versions: readonly string[];
  /** Whether the snapshot contains a keyring, without which no server can decrypt the other data. */
  readonly hasKeyring: boolean;
}

export interface SnapshotSeal {
  /** `shamir`, or the kind of auto-unseal. */
  readonly type: string;
  readonly secretShares: number;
  readonly secretThreshold: number;
}

interface Counter {
  count: number;
  bytes: number;
}

const sealConfigKey = 'core/seal-config';

/**
 * Returns what a snapshot contains: its metadata, and the number of keys and bytes under each prefix, as
 * `vault operator raft snapshot inspect` does. The snapshot is verified in the same pass.
 *
 * Values are encrypted, and a mount appears as a UUID (`logical/<uuid>`). Many names are in plain text: the
 * paths of KV 1, users, roles, policies and transit keys.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * const { verdict, product, total } = await inspectSnapshot(createReadStream('raft.snap'));
 * console.log(verdict.ok, product, total);
 * ```
 */
export async function inspectSnapshot(
  source: ByteSource,
  options: InspectSnapshotOptions = {},
): Promise<SnapshotInspection> {
  const own = readOptions('inspectSnapshot', options, inspectOptions, arguments[2]);
  const { depth = 2, filter = '', maxPrefixes = 10_000 } = own;
  checkInteger('depth', depth, { min: 0 });
  const counts = new Map<string, Counter>();
  const total = { count: 0, bytes: 0 };
  const others = { count: 0, bytes: 0 };
  const origin: SnapshotOrigin = { product: undefined, versions: [] };
  let seal: SnapshotSeal | undefined;
  let hasKeyring = false;
  let last: { readonly prefix: string; readonly counter: Counter } | undefined;

  function note({ key, value }: StateRecord): void {
    if (key === sealConfigKey && value !== undefined) seal = parseSealConfig(value);
    else if (key === 'core/keyring') hasKeyring = true;
    else noteOrigin(origin, key);
  }

  function onRecord(record: StateRecord): void {
    if (record.key.startsWith('core/')) note(record);
    if (!record.key.startsWith(filter)) return;
    add(total, record.bytes);
    const prefix = prefixOf(record.key, depth);
    // Keys are sorted, so most have the same prefix as the previous one.
    if (prefix !== last?.prefix) last = { prefix, counter: counterOf(prefix) };
    add(last.counter, record.bytes);
  }

  function counterOf(prefix: string): Counter {
    if (!counts.has(prefix) && counts.size < maxPrefixes) counts.set(prefix, { count: 0, bytes: 0 });
    return counts.get(prefix) ?? others;
  }

  const state = stateReader({ onRecord, wanted: key => key === sealConfigKey, maxValueBytes: 1 << 20 });
  const verdict = await readThrough(source, archiveReader(own, state), own, 'inspectSnapshot');
  const prefixes = [...counts]
    .map(([prefix, { count, bytes }]) => ({ prefix, count, bytes }))
    .sort((a, b) => b.count - a.count || (a.prefix < b.prefix ? -1 : 1));
  return { verdict, total, prefixes, others, seal, ...origin, hasKeyring };
}

function add(to: Counter, bytes: number): void {
  to.count++;
  to.bytes += bytes;
}

function prefixOf(key: string, depth: number): string {
  let end = -1;
  for (let part = 0; part < depth; part++) {
    end = key.indexOf('/', end + 1);
    if (end < 0) return key;
  }
  return depth === 0 ? key : key.slice(0, end);
}

/**
 * Parses the seal configuration, which is stored as plain JSON. For an unknown format it returns `undefined`
 * instead of guessing.
 */
function parseSealConfig(value: Uint8Array): SnapshotSeal | undefined {
  try {
    const config = parseJson(new TextDecoder().decode(value)) as Record<string, unknown> | null;
    const { type, secret_shares: secretShares, secret_threshold: secretThreshold } = config ?? {};
    if (typeof type !== 'string' || typeof secretShares !== 'number' || typeof secretThreshold !== 'number') {
      return undefined;
    }
    return { type, secretShares, secretThreshold };
  } catch {
    return undefined;
  }
}
