import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/optional-request.ts';
import { addedCheck } from '../../http/request/added-check.ts';

/**
 * Returns the addresses for the mark of the new key store. They include each node's `api_addr`, because the client may
 * know only a load balancer, whereas a bootstrap connects to each node.
 */
export async function readClusterAddresses(
  vault: VaultClient,
  leader: VaultClient,
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  const status = await optionalRequest(leader, ({ sys }, call) => sys.leader(addedCheck(call)), signal);
  // Unlike `sys/leader`, this needs a permission that the token may lack.
  const nodes = await optionalRequest(leader, ({ sys }, call) => sys.haStatus(addedCheck(call)), signal);
  const advertised = [status?.leader_address ?? '', ...(nodes ?? []).map(node => node.api_address)]
    .filter(address => /^https?:/.test(address) && URL.canParse(address))
    .map(address => new URL(address).origin);
  return [...new Set([...vault.nodes, ...advertised])];
}
