import type { ClusterKeys } from './key-store.ts';

const lists = { keys: 'key shares', recovery_keys: 'recovery keys' } as const;

/**
 * Describes how `other` differs from `keys`, ignoring the order of the shares. Returns `undefined` if they
 * match.
 */
export function compareKeys(keys: ClusterKeys, other: ClusterKeys): string | undefined {
  for (const name of ['keys', 'recovery_keys'] as const) {
    const [mine, theirs] = [new Set(keys[name]), new Set(other[name])];
    if (mine.size === theirs.size && [...mine].every(share => theirs.has(share))) continue;
    const common = [...theirs].filter(share => mine.has(share)).length;
    return common > 0 && common === theirs.size
      ? `has only ${theirs.size} of ${mine.size} ${lists[name]}`
      : `has other ${lists[name]}`;
  }
  // A missing root token is no difference, because it may have been removed from one store after it was
  // revoked.
  const tokens = [keys.root_token, other.root_token];
  return !tokens.includes(undefined) && tokens[0] !== tokens[1] ? 'has another root token' : undefined;
}
