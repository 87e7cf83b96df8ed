import type { VaultClient } from '../client.ts';
import {
  eachNode,
  optionalRequest,
  type QueryNodesOptions,
  slowNodeTimeoutMs,
} from '../cluster/query-nodes.ts';
import { queryCheck } from '../cluster/run-check.ts';
import { isShamir } from '../cluster/seal-type.ts';
import { isVaultError } from '../core/errors.ts';
import { undefinedIf } from '../http/ignore-failure.ts';
import { addedCheck } from '../http/request/added-check.ts';
import type { CallOptions } from '../routes.ts';
import { type NodeSeal, sealFromError } from './node-seal.ts';

/**
 * Says why the key shares must not change now, if a node has a pending migration from Shamir. Such a node keeps the key
 * that it was unsealed with, and makes it the recovery key when it is elected.
 *
 * @param seal - The seal type of the active node. It reports none after the restore of another seal's snapshot, when
 *   every node looks as if it were migrating.
 */
export async function describePendingMigration(
  vault: VaultClient,
  seal: string | undefined,
  limits: QueryNodesOptions,
): Promise<string | undefined> {
  if (seal !== 'shamir') return undefined;
  const addresses = await Promise.all(
    eachNode(vault).map(async node => ((await isLeavingShamir(node, limits)) ? node.nodes : [])),
  );
  const pending = addresses.flat().join(', ');
  if (pending === '') return undefined;
  return `a seal migration is pending on ${pending}, and the next election could undo a change of the key shares`;
}

async function isLeavingShamir(node: VaultClient, limits: QueryNodesOptions): Promise<boolean> {
  const seal = await confirmSeal(node, await checkSeal(node, limits), limits.signal);
  return seal?.migration === true && !isShamir(seal);
}

/** A node that a migration has left on the old seal has the same error as a migrating one. This tells them apart. */
export async function confirmSeal(
  node: VaultClient,
  seal: NodeSeal | undefined,
  signal: AbortSignal | undefined,
): Promise<NodeSeal | undefined> {
  if (seal?.storedType === undefined) return seal;
  const isPending = (_: VaultClient, call: CallOptions): Promise<boolean> =>
    hasPendingMigration(node, addedCheck(call));
  return { ...seal, migration: (await optionalRequest(node, isPending, signal)) !== false };
}

/** Returns `undefined` for a node that does not show its seal. One that is down holds no key, so that stops no procedure. */
export async function checkSeal(
  node: VaultClient,
  { signal, nodeTimeoutMs: timeoutMs = slowNodeTimeoutMs }: QueryNodesOptions,
): Promise<NodeSeal | undefined> {
  const { response, error } = await queryCheck(
    node,
    (_, call) => node.sys.sealStatus(addedCheck({ ...call, timeoutMs })).catch(undefinedIf(isUnreachable)),
    signal,
  );
  return response ?? sealFromError(error);
}

/** Only a connection that breaks is worth another attempt. */
function isUnreachable(error: unknown): boolean {
  return isVaultError(error, 'NETWORK') && 'unsent' in error && error.unsent === true;
}

/**
 * While its seal differs from the stored one, an OpenBao standby reports no status. It still checks `migrate`
 * before it looks at a key, and this key is too short to be counted as a share.
 */
export async function hasPendingMigration(node: VaultClient, call: CallOptions): Promise<boolean> {
  try {
    return (await node.sys.unseal({ key: 'AA==', migrate: true }, call)).migration;
  } catch (error) {
    if (isVaultError(error) && /no migration seal found/.test(error.message)) return false;
    if (sealFromError(error) !== undefined) return true;
    throw error;
  }
}
