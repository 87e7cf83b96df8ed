import { VaultError } from '../../core/errors.ts';
import { parseShare } from '../../shamir/share-text.ts';
import { compareKeys } from './compare-keys.ts';
import type { ClusterKeys, KeyStore } from './key-store.ts';
import { shareCheck } from './share-check.ts';
import { type KeyStoreProblem, listProblems } from './store-problem.ts';

export interface StoredKeys {
  readonly store: string;
  readonly keys: ClusterKeys;
}

/** Returns the keys on which all stores agree, or at least `atLeast` of them, and the stores that differ. */
export function chooseKeys(
  found: readonly StoredKeys[],
  atLeast: number,
): { readonly keys: ClusterKeys; readonly others: readonly KeyStoreProblem[] } {
  const groups: StoredKeys[][] = [];
  for (const one of found) {
    const group = groups.find(([first]) => compareKeys((first as StoredKeys).keys, one.keys) === undefined);
    if (group === undefined) groups.push([one]);
    else group.push(one);
  }
  groups.sort((one, other) => other.length - one.length);
  const [best = [], second] = groups;
  const [first] = best as [StoredKeys];
  const others = found
    .filter(one => !best.includes(one))
    .map(({ store, keys }) => ({ store, problem: compareKeys(first.keys, keys) as string }));
  if (second !== undefined && (best.length < atLeast || best.length === second.length)) {
    throw new VaultError(
      'SHARES_INCONSISTENT',
      `keyStores: the stores hold different keys. Compared with ${first.store}: ${listProblems(others)}. ` +
        'Find out which set unseals the cluster, and move the others away',
    );
  }
  const token = best.find(({ keys }) => keys.root_token !== undefined)?.keys.root_token;
  return { keys: { ...first.keys, ...(token !== undefined && { root_token: token }) }, others };
}

/** Returns whether the check codes of a store show that it does not have these keys. */
export async function holdsOtherShares(store: KeyStore, keys: ClusterKeys): Promise<boolean> {
  const share = keys.keys?.[0] ?? keys.recovery_keys?.[0];
  const checks = await store.loadChecks?.();
  if (share === undefined || !checks?.length) return false;
  const bytes = parseShare(share);
  return !checks.includes(await shareCheck(bytes).finally(() => bytes.fill(0)));
}
