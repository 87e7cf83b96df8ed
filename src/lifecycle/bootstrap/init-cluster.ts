import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { InitHalfDoneError } from '../../cluster/init-half-done-error.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { sleep } from '../../core/wait.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { checkPgpKey } from '../../seal/check-pgp-key.ts';
import { reserveSpace } from '../../seal/stores/reserve-space.ts';
import { callOnKeys } from '../../seal/stores/save-keys.ts';
import { checkInit } from '../../sys/check-init.ts';
import type { InitRequest, InitResult } from '../../sys/routes.ts';
import { InitResultLostError, KeysNotHandedOverError } from './errors.ts';

/** Stores the keys of a new cluster. What it returns is awaited; nothing else happens before that. */
export type KeySink = (keys: InitResult) => void | Promise<void>;

/** Finds, before the one request that cannot be repeated, whatever would make it lose the keys. */
export function checkInitPlan(request: InitRequest): void {
  checkInit(request);
  for (const where of ['pgp_keys', 'recovery_pgp_keys'] as const) {
    for (const [index, key] of (request[where] ?? []).entries()) checkPgpKey(key, `${where}[${index}]`);
  }
  if (request.root_token_pgp_key !== undefined) checkPgpKey(request.root_token_pgp_key, 'root_token_pgp_key');
}

/**
 * Initializes one node, hands its keys to `onKeys`, and returns them when that is done. The request is sent once;
 * when its answer is lost, this finds out what the node made of it.
 *
 * Wire: `PUT /sys/init`, and `GET /sys/seal-status` when the answer was lost. Token: none. Retried: never.
 *
 * @throws {@link InitHalfDoneError}, {@link InitResultLostError}, {@link KeysNotHandedOverError}: each says what to do.
 */
export async function initCluster(
  node: ClusterNode,
  request: InitRequest,
  options: { readonly onKeys: KeySink; readonly signal?: AbortSignal | undefined },
): Promise<InitResult> {
  checkInitPlan(request);
  for (const argument of [request, options]) checkOptions(argument, { rejects: ['planOnly', 'wrapTtl'] });
  await reserveSpace(options.onKeys);
  if (options.signal?.aborted) throw abortedError(options.signal, 'initCluster');
  let keys: InitResult;
  try {
    // Without the signal: an init that is aborted continues inside the server and loses its keys.
    keys = await node.vault.sys.init(request);
  } catch (error) {
    throw await whatBecameOf(node, error);
  }
  try {
    await callOnKeys(options, keys, { clock: node.vault.clock, signal: options.signal });
  } catch (cause) {
    throw new KeysNotHandedOverError(addressOf(node), keys, cause);
  }
  return keys;
}

async function whatBecameOf(node: ClusterNode, error: unknown): Promise<unknown> {
  if (!isVaultError(error)) return error;
  if (/cluster already has state/.test(error.message))
    return new InitHalfDoneError(addressOf(node), { cause: error });
  // Only the server's own 4xx says that nothing was made; a 5xx may come from a proxy that gave up waiting.
  const { status = 0 } = error as VaultError & { status?: number };
  const refused =
    status >= 400 && status < 500 && !/setting up encryption|parsing given PGP key/.test(error.message);
  const unsent = status === 0 && (error as VaultError & { unsent?: boolean }).unsent === true;
  if (refused || unsent || error.code === 'INVALID_INPUT') return error;
  // A server finishes an init whose client has gone; that takes up to 10 s on raft.
  const { clock } = node.vault;
  const endsMs = clock.monotonicMs() + 20_000;
  do {
    try {
      const { initialized, sealed } = await node.vault.sys.sealStatus();
      if (initialized) return new InitResultLostError(addressOf(node), { sealed, cause: error });
    } catch {
      // it may be restarting; the end of the wait decides
    }
    await sleep(clock, 500);
  } while (clock.monotonicMs() < endsMs);
  return error;
}
