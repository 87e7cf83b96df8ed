/** Samples which nodes respond at one address. A sample can reveal a load balancer, but never rules one out. */
import type { VaultClient } from '../client.ts';
import { addedCheck } from '../http/request/added-check.ts';
import type { Leader } from '../sys/routes.ts';
import { isActive } from './no-leader.ts';
import { queryNode, slowNodeTimeoutMs } from './query-nodes.ts';

type Role = 'active' | 'standby' | 'sealed';

export interface AddressSample {
  readonly roles: ReadonlySet<Role>;
  /** Whether the roles keep alternating. A node that steps down and is elected again changes its role only twice. */
  readonly isBalanced: boolean;
}

interface SampleOptions {
  readonly signal: AbortSignal | undefined;
  /** Sends one request after another on the client's connection, which a TCP load balancer keeps at one node. */
  readonly reuseConnection?: boolean;
}

/** Round robin over a cluster of up to this size reaches every node in one round. */
export const requestsPerRound = 7;

/** Queries `sys/leader` in rounds, until two rounds have each shown a single role, or three have shown several. */
export async function sampleAddress(node: VaultClient, options: SampleOptions): Promise<AddressSample> {
  const roles = new Set<Role>();
  const rounds = { uniform: 0, mixed: 0 };
  while (rounds.uniform < 2 && rounds.mixed < 3) {
    const seen = new Set((await queryRound(node, options)).filter(role => role !== undefined));
    if (seen.size === 0) break;
    rounds[seen.size === 1 ? 'uniform' : 'mixed']++;
    for (const role of seen) roles.add(role);
  }
  return { roles, isBalanced: rounds.mixed === 3 };
}

async function queryRound(node: VaultClient, options: SampleOptions): Promise<(Role | undefined)[]> {
  if (!options.reuseConnection)
    return await Promise.all(Array.from({ length: requestsPerRound }, () => queryRole(node, options)));
  const roles: (Role | undefined)[] = [];
  while (roles.length < requestsPerRound && !roles.includes(undefined))
    roles.push(await queryRole(node, options));
  return roles;
}

async function queryRole(
  node: VaultClient,
  { signal, reuseConnection }: SampleOptions,
): Promise<Role | undefined> {
  // A TCP load balancer picks another node only for a new connection, which `onCertificate` requests.
  const request = { route: 'GET /sys/leader', onCertificate: reuseConnection ? undefined : (): void => {} };
  const { response, error } = await queryNode(
    node,
    (_, call) => node.send(addedCheck({ ...call, ...request })),
    {
      signal,
      nodeTimeoutMs: slowNodeTimeoutMs,
    },
  );
  if (!response?.body) return error?.code === 'SEALED' ? 'sealed' : undefined;
  return isActive(response.body as Leader) ? 'active' : 'standby';
}
