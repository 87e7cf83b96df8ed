import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/optional-request.ts';
import { addedCheck } from '../../http/request/added-check.ts';

/**
 * Returns the addresses for the mark of the new key store. They include the leader's `api_addr`, because the client may
 * know only a load balancer, whereas a bootstrap connects to each node.
 */
export async function readClusterAddresses(
  vault: VaultClient,
  leader: VaultClient,
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  const status = await optionalRequest(leader, ({ sys }, call) => sys.leader(addedCheck(call)), signal);
  const advertised = status?.leader_address ?? '';
  const isUrl = /^https?:/.test(advertised) && URL.canParse(advertised);
  return [...new Set([...vault.nodes, ...(isUrl ? [new URL(advertised).origin] : [])])];
}
