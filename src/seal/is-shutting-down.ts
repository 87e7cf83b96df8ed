import type { VaultClient } from '../client.ts';
import { isVaultError } from '../core/errors.ts';
import { transportErrorCode } from '../http/transport.ts';

/**
 * Tells a restart from a deliberate seal, for a node that has just reported `sealed`.
 *
 * After SIGTERM, Vault's leader closes its port, seals itself, and responds on open connections until it exits. A node that
 * a person sealed keeps its port open. So only a refused connection counts: after any other outcome, the seal may be deliberate.
 */
export async function isShuttingDown(node: VaultClient, signal: AbortSignal | undefined): Promise<boolean> {
  const isRefused = async (): Promise<boolean> => {
    try {
      // `onCertificate` makes the transport open a new connection.
      await node.send({
        route: 'GET /sys/seal-status',
        signal,
        timeoutMs: 3000,
        repeat: 'never',
        onCertificate() {},
      });
      return false;
    } catch (error) {
      if (!isVaultError(error)) throw error;
      return transportErrorCode(error.cause) === 'ECONNREFUSED';
    }
  };
  // `fetch` ignores `onCertificate`, but only one of two concurrent requests can reuse the connection of the last poll.
  return (await Promise.all([isRefused(), isRefused()])).includes(true);
}
