import { compareVersions } from '../../core/compare-versions.ts';
import { isVaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { isGatewayFailure } from '../../http/errors/intermediary.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import { transportErrorCode } from '../../http/transport.ts';
import type { CallOptions, Requester } from '../../routes.ts';

/**
 * Who serves the reads that a client directs to the active node.
 *
 * - `active`: the active node.
 * - `any`: perhaps a standby, from its own copy of the data.
 * - `unknown`: the status endpoints are blocked, or a mock lacks them.
 */
export type ReadSource = 'active' | 'any' | 'unknown';

/** The fields of `sys/leader` and `sys/health` that are used here. */
interface Status {
  readonly ha_enabled?: boolean;
  readonly is_self?: boolean;
  readonly leader_address?: string;
  readonly version?: string;
  /** Only Vault sends it. */
  readonly performance_standby?: boolean;
  readonly enterprise?: boolean;
}

const timeoutMs = 2000;

/** Queries the status of the client's nodes. A failed query is not an error. */
export async function findReadSource(
  vault: Requester & { readonly nodes?: readonly string[] },
  { signal }: CallOptions,
): Promise<ReadSource> {
  const { nodes = [] } = vault;
  let hasFailed = false;
  const query = async (route: string, node: string): Promise<Status> => {
    try {
      const authority = { current: () => undefined };
      const call = { route, origins: [node], authority, signal, timeoutMs, repeat: 'never' } as const;
      // The status code of `sys/health` only says what role the node has.
      const { body } = await vault.send({ ...call, accept: status => [429, 472, 473].includes(status) });
      return propertiesOf(body);
    } catch (error) {
      if (signal?.aborted) throw error;
      hasFailed ||= isNodeOrNetworkFailure(error);
      return {};
    }
  };
  const [leaders, healths] = await Promise.all([
    Promise.all(nodes.map(node => query('GET /sys/leader', node))),
    Promise.all(nodes.map(node => query('GET /sys/health', node))),
  ]);
  if (leaders.some(status => isActiveNode(status, nodes))) return 'active';
  const known = healths.filter(({ version }) => typeof version === 'string');
  if (known.length > 0) return known.every(standbysForward) ? 'active' : 'any';
  return hasFailed ? 'any' : 'unknown';
}

/** Whether a node or the network has failed. A mock fails in other ways for a path that it does not know. */
function isNodeOrNetworkFailure(error: unknown): boolean {
  if (!isVaultError(error) || isBlocked(error)) return false;
  if (error.code === 'NETWORK')
    return ![undefined, 'ERR_ASSERTION'].includes(transportErrorCode(error.cause));
  return (
    ['TIMEOUT', 'SEALED', 'NO_ACTIVE_NODE', 'RATE_LIMITED'].includes(error.code) || isGatewayFailure(error)
  );
}

/** A single address may be that of a load balancer, which has passed this query to the active node by chance. */
function isActiveNode({ ha_enabled, is_self, leader_address }: Status, nodes: readonly string[]): boolean {
  if (ha_enabled === false) return true;
  return is_self === true && (nodes.length > 1 || leader_address?.replace(/\/$/, '') === nodes[0]);
}

/** Standbys of Vault's community edition forward every read, and those of OpenBao 2.7 do so on request. */
function standbysForward({ version = '', performance_standby, enterprise }: Status): boolean {
  if (performance_standby !== undefined) return !(enterprise ?? version.includes('+ent'));
  return compareVersions(version, '2.7') >= 0 || compareVersions(version, '2.5') < 0;
}
