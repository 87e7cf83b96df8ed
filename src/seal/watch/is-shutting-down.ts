import type { VaultClient } from '../../client.ts';
import { transportErrorCode } from '../../http/transport.ts';
import { pollNode } from './poll-node.ts';

/**
 * Checks whether a node that has just reported `sealed` is shutting down.
 *
 * After SIGTERM, Vault's leader closes its port, seals itself, and responds on open connections until it exits.
 * A node that a person sealed keeps its port open. A proxy hides the closed port, so a request that it could not
 * deliver gives `maybe`.
 */
export async function isShuttingDown(
  node: VaultClient,
  signal: AbortSignal | undefined,
): Promise<'yes' | 'maybe' | 'no'> {
  // `onCertificate` makes the transport open a new connection. `fetch` ignores it, but only one of two
  // concurrent requests can reuse the connection of the last poll.
  const call = { signal, onCertificate(): void {} };
  const polls = await Promise.all([pollNode(node, call), pollNode(node, call)]);
  if (polls.some(({ error }) => transportErrorCode(error?.cause) === 'ECONNREFUSED')) return 'yes';
  return polls.some(({ outcome }) => outcome === 'undelivered') ? 'maybe' : 'no';
}
