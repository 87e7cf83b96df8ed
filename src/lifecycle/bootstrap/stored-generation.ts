import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { isVaultError } from '../../core/errors.ts';
import { reveal } from '../../core/secret.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import { decryptChecksums, importUnsealKey } from '../../raft/archive/sealed-checksums.ts';
import {
  compareKeyGenerations,
  describeKeyGeneration,
  type KeyMark,
} from '../../seal/key-generation/key-mark.ts';
import { readCoreRecords, readKeyGeneration } from '../../seal/key-generation/read-key-generation.ts';
import type { ClusterKeys } from '../../seal/stores/key-store.ts';
import { nameOfCopies } from '../../seal/stores/store-copies.ts';
import { unsealKeyOf } from '../snapshots/unseal-key.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { isTokenValid, type Login } from './find-login.ts';
import { keyStoreOf, keyStoresOf } from './init-seed.ts';
import type { KnownKeys } from './known-keys.ts';
import { rejectOtherCluster, warnOfUnmarkedStore } from './store-cluster.ts';

/** Records the cluster ID and key generation in each key store. Returns next steps for the stores that failed. */
export async function recordKeyGeneration(run: BootstrapRun, leader: VaultClient): Promise<string[]> {
  const stores = keyStoresOf(run.plan).filter(store => store.saveMark !== undefined);
  if (stores.length === 0 || run.ledger.planOnly) return [];
  const { signal } = run.call;
  // A rerun cannot read the root token from a store whose keys are encrypted for their holders.
  const own = stores.some(({ init }) => init !== undefined)
    ? await optionalRequest(leader, ({ auth }, call) => auth.token.lookupSelf(addedCheck(call)), signal)
    : undefined;
  const mark = { ...(await readKeyGeneration(leader, signal)), ...(own && { rootAccessor: own.accessor }) };
  const saved = await Promise.allSettled(stores.map(async store => await store.saveMark?.(mark)));
  return stores
    .filter((_, at) => saved[at]?.status === 'rejected')
    .map(
      ({ name }) =>
        `${name} has the keys, but could not record their key generation. Note it there: ${describeKeyGeneration(mark)}`,
    );
}

/**
 * Returns a next step if the plan's store does not hold the cluster's current shares. Nobody would otherwise
 * notice before a restart.
 */
export async function reviewStoredKeys(
  run: BootstrapRun,
  { vault: leader, hasGivenToken }: Login,
  { stored, token }: KnownKeys,
): Promise<string[]> {
  const store = keyStoreOf(run.plan);
  const { mark } = run;
  if (store === undefined || run.isOtherCluster) return [];
  if (stored === undefined && mark === undefined) {
    // A store that only its holders can read looks empty too, unless it can keep a mark.
    if (store.loadMark === undefined) return [];
    warnOfUnmarkedStore(run);
    return [
      `no keys could be read from ${store.name}. Unless only their holders can decrypt them, check its name, and find this cluster's keys before any node restarts`,
    ];
  }
  const present = await readKeyGeneration(leader, run.call.signal);
  const byGeneration = compareKeyGenerations(mark, present);
  const compared =
    byGeneration === 'unknown' ? await testStoredShares(run, leader, present, stored) : byGeneration;
  if (compared === 'same') return [];
  // Another cluster would reject the store's own token.
  const usesStoredToken = hasGivenToken && token !== undefined && reveal(token) === stored?.root_token;
  if (compared === 'unknown') {
    // Without snapshots, or with a store that cannot keep a mark, this warning would appear on every run.
    if (present.generation === undefined || store.loadMark === undefined) return [];
    if (!mark?.clusterId && !usesStoredToken) warnOfUnmarkedStore(run);
    return [
      `${nameOfCopies(store)} may be outdated: it does not say whether it has the cluster's shares (${describeKeyGeneration(present)}). Verify them with rehearseShares`,
    ];
  }
  const problem = `${nameOfCopies(store)} is outdated, or belongs to another cluster: this one has other shares (${describeKeyGeneration(present)})`;
  // With the same cluster ID, a rekey or a rollback has outdated the store. Without an ID, only its token shows that.
  if (!mark?.clusterId && !(usesStoredToken && (await isTokenValid(run, leader)))) {
    rejectOtherCluster(run, `${problem}. After a rekey, put its store into the plan`);
    return [];
  }
  return [
    `${problem}. Before any node restarts, find those, verify them with rehearseShares, and put their store into the plan. Keep this one for the backups that were taken with its shares`,
  ];
}

/**
 * Tests the stored shares locally when the marks are inconclusive. With a Shamir seal, the correct shares
 * decrypt the root key in a snapshot. No share is sent.
 */
async function testStoredShares(
  run: BootstrapRun,
  leader: VaultClient,
  present: KeyMark,
  stored: ClusterKeys | undefined,
): Promise<ReturnType<typeof compareKeyGenerations>> {
  const shares = stored?.keys?.length ? stored.keys : (stored?.recovery_keys ?? []);
  if (shares.length > present.shares) return 'different';
  if (present.seal !== 'shamir' || present.generation === undefined || run.plan.openShares !== undefined)
    return 'unknown';
  // A store may hold only some of the shares on purpose.
  if (shares.length < Math.min(present.threshold, run.plan.init.secret_threshold ?? present.threshold))
    return 'unknown';
  const rootKey = (await readCoreRecords(leader, run.call.signal))?.get('core/hsm/barrier-unseal-keys');
  if (rootKey === undefined) return 'unknown';
  try {
    const bytes = unsealKeyOf(shares);
    const unsealKey = await importUnsealKey(bytes).finally(() => bytes.fill(0));
    const opened = await decryptChecksums(rootKey, unsealKey);
    if ('code' in opened) return opened.code === 'sealed-sums-refused' ? 'different' : 'unknown';
    opened.fill(0); // This is the plaintext root key.
    return 'same';
  } catch (error) {
    if (!isVaultError(error)) throw error;
    return 'unknown'; // These are not plaintext shares, so they cannot be tested.
  }
}
