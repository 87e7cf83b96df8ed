import { propertiesOf } from '../../core/properties-of.ts';

/**
 * Identifies the cluster, seal and key generation that a backup or a key store belongs to. It is computed
 * without any key share and is not secret. A missing field means that its value is unknown.
 */
export interface KeyMark {
  /** The `cluster_id` of `sys/seal-status`. */
  readonly clusterId?: string | undefined;
  /** In some key stores: the addresses of the nodes when the shares were created. Only messages show them. */
  readonly addresses?: readonly string[] | undefined;
  /** In the `holderFiles` of a bootstrap: the accessor of the initial root token, by which a rerun revokes it. */
  readonly rootAccessor?: string | undefined;
  /** `shamir`, or the type of auto-unseal. */
  readonly seal: string;
  /** With auto-unseal, the key or key version that the KMS needs, such as `v2`. */
  readonly sealKey?: string | undefined;
  /** How many shares there are. With auto-unseal, these are the recovery shares. */
  readonly shares: number;
  readonly threshold: number;
  /**
   * Identifies the set of key shares: equal generations have the same shares, and every rekey changes it. A
   * migration to auto-unseal or a new version of the KMS key changes its second half, although the shares
   * stay the same. Reading it requires raft storage and permission to take a snapshot.
   *
   * Its halves are hashes of two encrypted records in a snapshot. A rekey of unseal shares changes the first,
   * and a rekey of recovery shares the second. A restart, a rehearsal, a rotation of the keyring or the root
   * key, and a migration to Shamir change neither.
   */
  readonly generation?: string | undefined;
  /**
   * In a key store whose rekey has not finished: identifies that rekey, so that a later run can tell whether
   * the one that is pending on the server created these shares.
   */
  readonly pendingRekey?: string | undefined;
  /** With `pendingRekey`: the generation that it replaces. While the cluster has that one, the rekey has not finished. */
  readonly previousGeneration?: string | undefined;
  /** With `pendingRekey`: that rekey was cancelled while it was pending, so these shares never became valid. */
  readonly cancelled?: boolean | undefined;
}

/** Returns whether two marks belong to the same key shares. */
export function compareKeyGenerations(one?: KeyMark, other?: KeyMark): 'same' | 'different' | 'unknown' {
  if (one === undefined || other === undefined) return 'unknown';
  if (one.shares !== other.shares || one.threshold !== other.threshold) return 'different';
  if (one.generation !== undefined && one.generation === other.generation) return 'same';
  if (one.clusterId && other.clusterId && one.clusterId !== other.clusterId) return 'different';
  if (one.generation === undefined || other.generation === undefined) return 'unknown';
  if (one.generation.split('-')[0] !== other.generation.split('-')[0]) return 'different';
  // Only the stored recovery key differs. A new seal or KMS key re-encrypts that record even without a rekey,
  // so the difference proves a rekey only if the KMS key is the same.
  const hasSameKms = one.seal !== 'shamir' && one.seal === other.seal && one.sealKey === other.sealKey;
  return hasSameKms ? 'different' : 'unknown';
}

/** Formats a mark for messages, such as `3 of 5 unseal shares, generation 1f0c9a7e-00000000`. */
export function describeKeyGeneration({ seal, shares, threshold, generation }: KeyMark): string {
  const kind = seal === 'shamir' ? 'unseal' : 'recovery';
  return `${threshold} of ${shares} ${kind} shares${generation ? `, generation ${generation}` : ''}`;
}

/** Describes the seal that a snapshot needs, including its KMS key. */
export function describeSeal({ seal, sealKey }: KeyMark): string {
  return `the seal "${seal}"${sealKey === undefined ? '' : ` (key ${sealKey})`}`;
}

/**
 * Reads a mark from parsed JSON. Returns `undefined` for a missing or corrupt one, because that must never
 * make a key file or backup unreadable.
 */
export function parseMark(value: unknown): KeyMark | undefined {
  const fields = propertiesOf(value);
  const { clusterId, seal, sealKey, shares, threshold, generation } = fields;
  const { addresses, rootAccessor, pendingRekey, previousGeneration, cancelled } = fields;
  if (!isLine(seal) || typeof shares !== 'number' || typeof threshold !== 'number') return undefined;
  return {
    ...(isLine(clusterId) && { clusterId }),
    ...(Array.isArray(addresses) && addresses.every(isLine) && { addresses }),
    ...(isLine(rootAccessor) && { rootAccessor }),
    seal,
    ...(isLine(sealKey) && { sealKey }),
    shares,
    threshold,
    ...(isLine(generation) && { generation }),
    ...(isLine(pendingRekey) && { pendingRekey }),
    ...(isLine(previousGeneration) && { previousGeneration }),
    ...(cancelled === true && { cancelled }),
  };
}

const isLine = (value: unknown): value is string =>
  typeof value === 'string' && /^\P{C}{1,2048}$/u.test(value);
