/**
 * Says which cluster, seal and generation of key shares a backup or a key store belongs to. It is made without any share
 * and is not secret. A field that is missing is unknown.
 */
export interface KeyMark {
  /** The `cluster_id` of `sys/seal-status`. */
  readonly clusterId?: string | undefined;
  /** `shamir`, or the type of auto-unseal. */
  readonly seal: string;
  /** With auto-unseal, the key or key version that the KMS needs, such as `v2`. */
  readonly sealKey?: string | undefined;
  /** How many shares there are. With auto-unseal, these are the recovery shares. */
  readonly shares: number;
  readonly threshold: number;
  /**
   * Equal generations have the same shares. Every rekey changes it. A migration to auto-unseal and a new version of the KMS
   * key change its second half, although the shares stay. Reading it needs raft storage and the right to take a snapshot.
   */
  readonly generation?: string | undefined;
}

/** Returns whether two marks belong to the same key shares. */
export function compareShares(one?: KeyMark, other?: KeyMark): 'same' | 'different' | 'unknown' {
  if (one === undefined || other === undefined) return 'unknown';
  if (one.shares !== other.shares || one.threshold !== other.threshold) return 'different';
  if (one.generation !== undefined && one.generation === other.generation) return 'same';
  if (one.clusterId && other.clusterId && one.clusterId !== other.clusterId) return 'different';
  if (one.generation === undefined || other.generation === undefined) return 'unknown';
  if (one.generation.split('-')[0] !== other.generation.split('-')[0]) return 'different';
  // Only the stored recovery key differs. Another seal or KMS key encrypts it again, with or without a rekey.
  const hasSameKms = one.seal !== 'shamir' && one.seal === other.seal && one.sealKey === other.sealKey;
  return hasSameKms ? 'different' : 'unknown';
}

/** For messages: `3 of 5 unseal shares, generation 1f0c9a7e-00000000`. */
export function describeMark({ seal, shares, threshold, generation }: KeyMark): string {
  const kind = seal === 'shamir' ? 'unseal' : 'recovery';
  return `${threshold} of ${shares} ${kind} shares${generation ? `, generation ${generation}` : ''}`;
}

/** Reads a mark from parsed JSON. A missing or damaged one is `undefined`: it must never keep a file from opening. */
export function parseMark(value: unknown): KeyMark | undefined {
  const { clusterId, seal, sealKey, shares, threshold, generation } = Object(value) as Record<
    string,
    unknown
  >;
  if (!isLine(seal) || typeof shares !== 'number' || typeof threshold !== 'number') return undefined;
  return {
    ...(isLine(clusterId) && { clusterId }),
    seal,
    ...(isLine(sealKey) && { sealKey }),
    shares,
    threshold,
    ...(isLine(generation) && { generation }),
  };
}

const isLine = (value: unknown): value is string =>
  typeof value === 'string' && /^\P{C}{1,2048}$/u.test(value);
