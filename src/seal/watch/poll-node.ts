import type { VaultClient } from '../../client.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { isError } from '../../core/is-error.ts';
import { sessionOf } from '../../core/session-link.ts';
import type { Call } from '../../http/request/call.ts';
import type { SealStatus } from '../../sys/routes.ts';

/** The result of one request for a node's seal status. */
export type Poll =
  | { readonly outcome: 'unsealed' | 'sealed'; readonly status: SealStatus; readonly error?: undefined }
  | { readonly outcome: PollFailure; readonly status?: undefined; readonly error: VaultError };

type PollFailure =
  /** No process listens, the host is down, or its name no longer resolves (a deleted pod). */
  | 'down'
  /** A proxy could not pass the request on. A TCP proxy shows that by closing the connection. */
  | 'undelivered'
  /** No connection was established, as when a rebooting host drops packets. */
  | 'unreachable'
  /** The request timed out, perhaps after it had arrived. A node does not respond while it seals itself. */
  | 'unresponsive'
  /** The failure says nothing about the node's process. */
  | 'inconclusive';

const downCodes: readonly unknown[] = ['ECONNREFUSED', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENOTFOUND'];
const undeliveredCodes: readonly unknown[] = ['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET', 'PROXY_REFUSED'];

/** Returns a client for requests that need no token. A session's would wait for a login, which needs a leader. */
export function withoutSession(node: VaultClient): VaultClient {
  return sessionOf(node) === undefined ? node : node.withToken(undefined);
}

/** Requests the seal status once, without a retry. */
export async function pollNode(
  node: VaultClient,
  options: Pick<Call, 'signal' | 'connectionWatch' | 'onCertificate'>,
): Promise<Poll> {
  try {
    const call = { ...options, timeoutMs: 3000, repeat: 'never' } as const;
    const status = await node.request('GET /sys/seal-status', call);
    return { outcome: status.sealed ? 'sealed' : 'unsealed', status };
  } catch (error) {
    if (!isVaultError(error)) throw error;
    return { outcome: classifyFailure(error), error };
  }
}

function classifyFailure(error: VaultError): PollFailure {
  if (error.code === 'INVALID_INPUT' || error.code === 'ABORTED') return 'inconclusive';
  const { status, unsent } = error as { readonly status?: number; readonly unsent?: boolean };
  if (status === 502 || status === 503) return 'undelivered';
  // Other statuses of gateways, such as 504, do not say that the node's port is closed.
  if (status !== undefined) return status > 503 ? 'unreachable' : 'inconclusive';
  if (hasCode(error, downCodes)) return 'down';
  if (hasCode(error, undeliveredCodes)) return 'undelivered';
  return error.code === 'TIMEOUT' && unsent !== true ? 'unresponsive' : 'unreachable';
}

function hasCode(error: unknown, codes: readonly unknown[]): boolean {
  for (let at = error; isError(at); at = at.cause)
    if (codes.includes((at as { code?: unknown }).code)) return true;
  return false;
}
