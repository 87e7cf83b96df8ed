import type { VaultClient } from '../client.ts';
import { isVaultError, type VaultError } from '../core/errors.ts';
import { sleep } from '../core/wait.ts';
import type { ResponseError } from '../http/errors/error-from-response.ts';
import { isBlocked } from '../http/ignore-failure.ts';
import { addedCheck } from '../http/request/added-check.ts';
import { transportErrorCode } from '../http/transport.ts';
import type { CallOptions } from '../routes.ts';
import { type NodeCall, optionalRequest, queryNode, slowNodeTimeoutMs } from './query-nodes.ts';

/** The result of a check, or the error that blocked it. */
export type CheckResult<Value> =
  | { readonly value: Value; readonly blockedBy?: undefined }
  | { readonly value?: undefined; readonly blockedBy: VaultError };

type Read = (node: VaultClient, call: NodeCall) => Promise<object>;

/** Each procedure depends on one of these reads, so whatever blocks its checks lets that one pass. */
const controlReads: readonly Read[] = [
  (node, call) => node.sys.leader(call),
  (node, call) => node.raft.configuration(addedCheck(call)),
  (node, call) => node.sys.sealStatus(call),
];

const maxAttempts = 3;

/** A connection that breaks later than this may have been closed by a proxy because the server hangs. */
const atOnceMs = 1000;

/** A network breaks connections in bursts, so the attempts after these errors are spread over two seconds. */
const resetCodes: readonly unknown[] = ['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'];
const resetDelayMs = 1000;

/**
 * Runs a check that the client adds to a procedure. The check is blocked if it is denied, or if it keeps failing at once
 * while the same address serves other requests. The procedure then goes on, and reports what it has not verified.
 *
 * @param check - Is called again if it gets no response from the server.
 * @throws {@link VaultError} any other failure, such as a server error, a timeout, or that of a node that is down.
 */
export async function runCheck<Value>(
  node: VaultClient,
  check: () => Promise<Value>,
  signal: AbortSignal | undefined,
): Promise<CheckResult<Value>> {
  let control: Read | undefined;
  for (let attempt = 1; ; attempt++) {
    const startedMs = node.clock.monotonicMs();
    try {
      return { value: await check() };
    } catch (error) {
      if (!isVaultError(error)) throw error;
      if (isBlocked(error)) return { blockedBy: error };
      if (!mayBeGatewayRejection(error, node.clock.monotonicMs() - startedMs)) throw error;
      control ??= await findServedRead(node, signal);
      if (control === undefined) throw error;
      // The number of reads varies, or a round-robin load balancer could send just the checks to a dead node.
      for (let reads = 0; reads < attempt; reads++)
        if ((await optionalRequest(node, control, signal)) === undefined) throw error;
      if (attempt === maxAttempts) return { blockedBy: error };
      if (resetCodes.includes(transportErrorCode(error.cause)))
        await sleep(node.clock, resetDelayMs, { signal });
    }
  }
}

/** Runs an idempotent check. Backoff cannot help one that is blocked, so it begins only after another kind of failure. */
export async function runWithRetries<Value>(
  node: VaultClient,
  check: (call: CallOptions) => Promise<Value>,
  call: CallOptions,
): Promise<CheckResult<Value>> {
  const withoutBackoff = { ...call, retryWaits: false };
  try {
    return await runCheck(node, () => check(withoutBackoff), call.signal);
  } catch (error) {
    // A leader that cannot commit lets every attempt time out, and the caller has its own time limit.
    if (!isVaultError(error) || !error.retryable || error.code === 'TIMEOUT') throw error;
    return await runCheck(node, () => check(call), call.signal);
  }
}

type CheckOutcome<Value> =
  | { readonly response: Value; readonly error?: undefined; readonly isBlocked?: undefined }
  | { readonly response?: undefined; readonly error: VaultError; readonly isBlocked: boolean };

/** Like {@link runCheck}, for a poll: it has the time limit of a slow node, and returns the node's failure. */
export async function queryCheck<Value>(
  node: VaultClient,
  query: (node: VaultClient, call: NodeCall) => Promise<Value>,
  signal: AbortSignal | undefined,
): Promise<CheckOutcome<Value>> {
  const { response: result, error } = await queryNode(
    node,
    (_, call) => runCheck(node, () => query(node, call), call.signal),
    { signal, nodeTimeoutMs: slowNodeTimeoutMs },
  );
  if (error) return { error, isBlocked: false };
  return result.blockedBy ? { error: result.blockedBy, isBlocked: true } : { response: result.value };
}

/** Returns whether something in front of the server may have rejected the request. */
function mayBeGatewayRejection(error: VaultError, elapsedMs: number): boolean {
  const { unsent, hasServerEncoding } = error as Partial<ResponseError>;
  if (error.code === 'INVALID_REQUEST') return !hasServerEncoding;
  if (error.code !== 'NETWORK' || transportErrorCode(error.cause) === 'ETIMEDOUT') return false;
  return unsent === true || elapsedMs < atOnceMs;
}

async function findServedRead(node: VaultClient, signal: AbortSignal | undefined): Promise<Read | undefined> {
  for (const read of controlReads) if ((await optionalRequest(node, read, signal)) !== undefined) return read;
  return undefined;
}

/** Says why a check was blocked, as a clause for a report. `permission` is what a denied token lacks. */
export function whyBlocked(error: VaultError, permission: string): string {
  return error.code === 'PERMISSION_DENIED'
    ? `the check needs ${permission} (${error.message})`
    : `the check was blocked (${error.message})`;
}
