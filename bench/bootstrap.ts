import { fileURLToPath } from 'node:url';
import { VaultClient } from '../src/client.ts';
import { bootstrapCluster } from '../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import {
  plainRequest,
  type ServerCluster,
  startCluster,
  unsealWith,
  waitUntil,
} from '../test/servers/index.ts';

const policy = 'path "secret/data/app" { capabilities = ["read"] }';
const rounds = 3;

/** The steps of `bootstrapCluster` as bare HTTP with polls every 50 ms. */
async function bare(cluster: ServerCluster): Promise<void> {
  const { first, nodes } = cluster;
  const call = async (method: string, path: string, body?: object, node = first) => {
    const response = await plainRequest(node, method, path, { token, ...(body !== undefined && { body }) });
    if (response.status >= 400) throw new Error(`${method} ${path}: ${response.status}`);
    return response.body as Record<string, never>;
  };
  let token = '';
  const init = (await call('PUT', 'sys/init', { secret_shares: 5, secret_threshold: 3 })) as unknown as {
    keys: string[];
    root_token: string;
  };
  const keys = init.keys.slice(0, 3);
  token = init.root_token;
  await unsealWith(first, keys);
  await waitUntil('active', async () => (await plainRequest(first, 'GET', 'sys/health')).status === 200);
  await call('POST', 'sys/storage/raft/autopilot/configuration', { server_stabilization_time: '1s' });
  await Promise.all(
    nodes.slice(1).map(async node => {
      await call('POST', 'sys/storage/raft/join', { leader_api_addr: first.address }, node);
      await unsealWith(node, keys);
    }),
  );
  await waitUntil('three healthy voters', async () => {
    const { body } = await plainRequest(first, 'GET', 'sys/storage/raft/autopilot/state', { token });
    const state = (body as { data?: { healthy: boolean; voters: string[] } } | undefined)?.data;
    return state?.healthy === true && state.voters.length === nodes.length;
  });
  await call('POST', 'sys/mounts/secret', { type: 'kv', options: { version: '2' } });
  await call('POST', 'sys/policies/acl/app', { policy });
  await call('POST', 'sys/auth/approle', { type: 'approle' });
  await call('POST', 'auth/approle/role/app', { token_policies: ['app'] });
  await call('POST', 'auth/token/revoke-self');
}

async function ours(cluster: ServerCluster): Promise<void> {
  await bootstrapCluster(
    cluster.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) })),
    {
      init: { secret_shares: 5, secret_threshold: 3 },
      onKeys: () => {},
      autopilot: { server_stabilization_time: '1s' },
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      policies: { app: policy },
      appRoles: { approle: { app: { token_policies: ['app'] } } },
    },
  );
}

/** Alternating bootstraps of three real nodes, as table rows. The fastest run counts, because election times vary. */
export async function bootstrapRows(): Promise<readonly object[]> {
  const seconds: Record<'bare' | 'ours', number[]> = { bare: [], ours: [] };
  for (let round = 0; round < rounds; round++) {
    for (const [name, work] of [
      ['bare', bare],
      ['ours', ours],
    ] as const) {
      await using cluster = await startCluster({ nodes: 3 });
      const startedMs = performance.now();
      await work(cluster);
      seconds[name].push((performance.now() - startedMs) / 1000);
    }
  }
  const least = { bare: Math.min(...seconds.bare), ours: Math.min(...seconds.ours) };
  const ratio = least.ours / least.bare;
  return [
    {
      what: 'bare HTTP',
      seconds: seconds.bare.map(value => value.toFixed(2)).join(' '),
      least: least.bare.toFixed(2),
    },
    {
      what: 'bootstrapCluster',
      seconds: seconds.ours.map(value => value.toFixed(2)).join(' '),
      least: least.ours.toFixed(2),
      ratio: `${ratio.toFixed(2)}x`,
      goal: '<= 1.2x',
      holds: ratio <= 1.2,
    },
  ];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.table(await bootstrapRows());
