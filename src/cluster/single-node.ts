import type { VaultClient } from '../client.ts';
import { InvalidInputError } from '../core/errors.ts';

/**
 * Returns the address of a single-node client, and rejects any other client. Each node has its own seal, so a
 * client that can fail over might send some key shares to one node and the rest to another.
 */
export function singleNodeAddress(vault: VaultClient, where: string): string {
  const [address, ...others] = vault.nodes;
  if (address !== undefined && others.length === 0) return address;
  throw new InvalidInputError(
    'vault',
    `${where} works on a single node; this client has ${vault.nodes.length}: use vault.withNode(address)`,
  );
}
