/**
 * The `X-Vault-Index` header of OpenBao 2.7 and later. Its value belongs to the storage backend and is opaque,
 * so the client relies on it only for the backends on which its effect is known.
 */
export interface ServerIndex {
  readonly cluster: string;
  readonly storage: Storage;
  readonly value: string;
}

export type Storage = 'raft' | 'postgresql' | 'other';

/** Values that no standby can have reached, so that each forwards the request to the active node. */
const unreachable: Readonly<Record<Storage, string | undefined>> = {
  raft: '18446744073709551615',
  postgresql: 'FFFFFFFF/FFFFFFFF',
  other: undefined,
};

/** Returns `undefined` if there is no header, or if it is not OpenBao's. */
export function parseServerIndex(header: string | undefined): ServerIndex | undefined {
  if (header === undefined) return undefined;
  try {
    const { cluster, value } = JSON.parse(atob(header)) as { cluster: unknown; value: unknown };
    if (typeof cluster !== 'string' || typeof value !== 'string') return undefined;
    return { cluster, storage: storageOf(value), value };
  } catch {
    return undefined;
  }
}

function storageOf(value: string): Storage {
  if (/^\d+$/.test(value)) return 'raft';
  return /^[\dA-F]+\/[\dA-F]+$/i.test(value) ? 'postgresql' : 'other';
}

/** Returns the index that makes every standby forward a request, if one is known for this storage backend. */
export function forwardingIndex(cluster: string, storage: Storage): ServerIndex | undefined {
  const value = unreachable[storage];
  return value === undefined ? undefined : { cluster, storage, value };
}

/** Returns whether `one` is known to be earlier than `other`. Only raft indexes can be compared. */
export function isEarlier(one: ServerIndex, other: ServerIndex): boolean {
  return one.storage === 'raft' && other.storage === 'raft' && BigInt(one.value) < BigInt(other.value);
}

/** Returns headers that make a standby forward the request unless it has reached `index`. */
export function headersForIndex({ cluster, value }: ServerIndex): Readonly<Record<string, string>> {
  return {
    'X-Vault-Index': btoa(JSON.stringify({ cluster, value })),
    'X-Vault-Inconsistent': 'forward-active-node',
  };
}
