import type { PlainResponse } from './plain-request.ts';
import { plainRequest } from './plain-request.ts';
import type { ServerNode } from './server-node.ts';
import type { ServerCluster } from './start-cluster.ts';
import { waitUntil } from './wait-until.ts';

export interface InitializedCluster {
  /** Key shares as hex. */
  readonly keys: readonly string[];
  readonly keysBase64: readonly string[];
  readonly rootToken: string;
}

/**
 * Sets up a started cluster over plain HTTP, for tests that are not about bootstrap. It initializes and unseals the
 * first node, joins and unseals the others, and waits until all are healthy voters. Autopilot's stabilization time is
 * zero during the setup, and back at its default of 10 s afterwards.
 */
export async function initAndUnseal(
  cluster: ServerCluster,
  options: { shares?: number; threshold?: number; autoUnseal?: boolean } = {},
): Promise<InitializedCluster> {
  const { shares = 1, threshold = 1, autoUnseal = false } = options;
  const { first, nodes } = cluster;
  const response = expectSuccess(
    'init',
    await plainRequest(first, 'PUT', 'sys/init', {
      body: autoUnseal
        ? { recovery_shares: shares, recovery_threshold: threshold }
        : { secret_shares: shares, secret_threshold: threshold },
    }),
  ) as Record<`${'' | 'recovery_'}keys${'' | '_base64'}`, string[]> & { root_token: string };
  const field = autoUnseal ? 'recovery_keys' : 'keys';
  const initialized = {
    keys: response[field],
    keysBase64: response[`${field}_base64`],
    rootToken: response.root_token,
  };
  cluster.hide(...initialized.keys, ...initialized.keysBase64, initialized.rootToken);
  const enough = autoUnseal ? [] : initialized.keys.slice(0, threshold);
  await unsealWith(first, enough);
  await waitUntil(`${first.id} is active`, async () => {
    return (await plainRequest(first, 'GET', 'sys/health')).status === 200;
  });
  if (nodes.length > 1) await formCluster(cluster, enough, initialized.rootToken);
  return initialized;
}

/** Submits key shares to a sealed node and waits until it is unsealed. */
export async function unsealWith(node: ServerNode, keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    expectSuccess(`unseal ${node.id}`, await plainRequest(node, 'PUT', 'sys/unseal', { body: { key } }));
  }
  await waitUntil(`${node.id} is unsealed`, async () => {
    return (await plainRequest(node, 'GET', 'sys/seal-status')).body?.['sealed'] === false;
  });
}

async function formCluster(cluster: ServerCluster, keys: readonly string[], token: string): Promise<void> {
  const { first, nodes, caPem } = cluster;
  const autopilot = 'sys/storage/raft/autopilot/configuration';
  const stabilize = async (time: string): Promise<void> => {
    const body = { server_stabilization_time: time };
    expectSuccess('autopilot', await plainRequest(first, 'POST', autopilot, { token, body }));
  };
  await stabilize('0s');
  await Promise.all(
    nodes.slice(1).map(async node => {
      const body = {
        leader_api_addr: first.address,
        ...(caPem === undefined ? {} : { leader_ca_cert: caPem }),
      };
      expectSuccess(`join ${node.id}`, await plainRequest(node, 'POST', 'sys/storage/raft/join', { body }));
      await unsealWith(node, keys);
    }),
  );
  await waitUntil('every node is a healthy voter', async () => {
    const { body } = await plainRequest(first, 'GET', 'sys/storage/raft/autopilot/state', { token });
    const state = body?.['data'] as { healthy?: boolean; voters?: string[] } | undefined;
    return state?.healthy === true && state.voters?.length === nodes.length;
  });
  await stabilize('10s');
}

function expectSuccess(what: string, response: PlainResponse): Record<string, unknown> {
  if (response.status === 200 || response.status === 204) return response.body ?? {};
  throw new Error(`${what}: ${response.status} ${JSON.stringify(response.body?.['errors'] ?? '')}`);
}
