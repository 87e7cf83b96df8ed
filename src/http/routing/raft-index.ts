/** A position in the log of a cluster: the `X-Vault-Index` header of OpenBao 2.7 and later. */
export interface RaftIndex {
  readonly cluster: string;
  readonly value: bigint;
}

/**
 * Higher than any real index. No standby can have reached it, so each forwards the request to the active
 * node.
 */
export const maxIndex: bigint = 2n ** 64n - 1n;

/**
 * Parses the header. Returns `undefined` if there is none, or if it comes from a server with another format.
 */
export function parseRaftIndex(header: string | undefined): RaftIndex | undefined {
  if (header === undefined) return undefined;
  try {
    const { cluster, value } = JSON.parse(atob(header)) as { cluster: unknown; value: unknown };
    if (typeof cluster !== 'string' || typeof value !== 'string') return undefined;
    return { cluster, value: BigInt(value) };
  } catch {
    return undefined;
  }
}

/**
 * Returns headers that make a standby respond only if its log has reached `index`, and forward the request
 * otherwise.
 */
export function headersForIndex({ cluster, value }: RaftIndex): Readonly<Record<string, string>> {
  return {
    'X-Vault-Index': btoa(JSON.stringify({ cluster, value: String(value) })),
    'X-Vault-Inconsistent': 'forward-active-node',
  };
}
