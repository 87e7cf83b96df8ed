import { InvalidInputError } from '../../core/errors.ts';
import { checkEndpoint, checkKeys, checkLine, type Endpoint } from './check-settings.ts';
import type { ConfiguredNode } from './server-config.ts';

export interface NodeEndpoints {
  readonly id: string;
  readonly api: Endpoint;
  readonly cluster: Endpoint;
}

/** Returns both addresses of every node. Rejects an ID or an address that is used twice. */
export function configuredNodes(nodes: readonly ConfiguredNode[]): readonly NodeEndpoints[] {
  if (!Array.isArray(nodes) || nodes.length === 0)
    throw new InvalidInputError('nodes', 'must name at least one node');
  const users = new Map<string, string>();
  const claim = (where: string, value: string): void => {
    const user = users.get(value);
    if (user !== undefined) throw new InvalidInputError(where, `must differ from ${user}: both are ${value}`);
    users.set(value, where);
  };
  return nodes.map((node: ConfiguredNode, index) => {
    const where = `nodes[${index}]`;
    checkKeys(where, node, ['id', 'apiAddress', 'clusterAddress']);
    const id = checkLine(`${where}.id`, node.id);
    const api = checkEndpoint(`${where}.apiAddress`, node.apiAddress);
    const clusterAddress = node.clusterAddress ?? `https://${api.host}:${api.port + 1}`;
    const cluster = checkEndpoint(`${where}.clusterAddress`, clusterAddress);
    claim(`${where}.id`, id);
    claim(`${where}.apiAddress`, api.url);
    claim(`${where}.clusterAddress`, cluster.url);
    return { id, api, cluster };
  });
}
