import { expect, it } from 'vitest';
import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import { activeNode } from '../../../src/cluster/active-node.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { withRootToken } from '../../../src/seal/root-token/with-root-token.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { initAndUnseal, type ServerCluster, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failureOf } from '../../support/failure.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';

const timeout = 170_000;
/** An election of these servers takes 2 to 6 s; the machine may be busy. */
const electionMs = 20_000;

describeOnServers('a rekey of three nodes from 5 shares, threshold 3, to 7, threshold 4', flavor => {
  it('loses no write at 10 writes a second, and delays no write for longer than an election', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const { keys, client } = await ready(cluster);
    const writes = await startWriting(client());
    const store = memoryStore();
    const plan = {
      backup: false as const,
      shares: keys,
      secret_shares: 7,
      secret_threshold: 4,
      keyStore: store,
    };
    expect((await rekeyCluster(client(), plan)).valid).toBe('new');
    const { longestMs, lost } = await writes.stop();
    expect(lost).toEqual([]);
    expect(longestMs).toBeLessThan(electionMs);
    await restartAll(cluster, client(), store.keys?.keys ?? [], keys);
  });

  it.each([
    ['before', 'old'],
    ['after', 'new'],
  ] as const)(
    'reports which shares are valid if the leader is killed %s the last new share is verified',
    {
      timeout,
    },
    async (when, expected) => {
      await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
      showLogsIfThisTestFails(cluster);
      const { keys, client } = await ready(cluster);
      const writes = await startWriting(client());
      const store = memoryStore();
      const killing = client({ transport: killsLeaderAtVerification(cluster, 4, when) });
      const plan = {
        backup: false as const,
        shares: keys,
        secret_shares: 7,
        secret_threshold: 4,
        keyStore: store,
      };
      const report = await rekeyCluster(killing, plan);
      expect(report.valid).toBe(expected);
      const { longestMs, lost } = await writes.stop();
      expect(lost).toEqual([]);
      expect(longestMs).toBeLessThan(electionMs);
      const created = store.keys?.keys ?? [];
      const [valid, other] = report.valid === 'new' ? [created, keys] : [keys, created];
      await restartAll(cluster, client(), valid, other);
    },
  );
});

describeOnServers('a cluster with transit auto-unseal', flavor => {
  it('accepts its recovery shares in rehearseShares, rekeyCluster and withRootToken', {
    timeout,
  }, async () => {
    await using kms = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const { rootToken } = await initAndUnseal(kms);
    const transit = new VaultClient({ address: kms.first.address, token: rootToken });
    await transit.sys.mounts.enable('transit', { type: 'transit' });
    await transit.send({ route: 'POST /transit/keys/{name}', params: { name: 'unseal' }, body: {} });

    const settings = {
      address: kms.first.address,
      token: rootToken,
      key_name: 'unseal',
      mount_path: 'transit/',
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} = "${value}"`);
    await using cluster = await startCluster({
      flavor: flavor.id,
      extra: `seal "transit" {\n${lines.join('\n')}\ndisable_renewal = "true"\n}`,
    });
    showLogsIfThisTestFails(cluster);
    const vault = new VaultClient({ address: cluster.first.address });
    const created = await vault.sys.init({ recovery_shares: 5, recovery_threshold: 3 });
    const root = vault.withToken(created.root_token);
    await waitUntil('it is active', async () => (await root.sys.health()).state === 'active');
    const old = created.recovery_keys ?? [];
    expect((await rehearseShares(root, old)).proven).toHaveLength(5);

    const keyStore = memoryStore();
    const plan = { backup: false as const, shares: old, secret_shares: 7, secret_threshold: 4, keyStore };
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    expect(keyStore.keys).not.toHaveProperty('keys');
    const shares = keyStore.keys?.recovery_keys ?? [];
    expect((await rehearseShares(root, shares)).proven).toHaveLength(7);
    expect((await rehearseShares(root, old)).proven).toEqual([]);
    await withRootToken(root, shares, async token => {
      expect((await token.auth.token.lookupSelf()).policies).toEqual(['root']);
    });
  });
});

interface Ready {
  readonly keys: readonly string[];
  client(options?: Partial<VaultClientOptions>): VaultClient;
}

async function ready(cluster: ServerCluster): Promise<Ready> {
  const { keys, rootToken } = await initAndUnseal(cluster, { shares: 5, threshold: 3 });
  const [address = '', ...nodes] = cluster.nodes.map(node => node.address);
  const client = (options: Partial<VaultClientOptions> = {}): VaultClient =>
    new VaultClient({ address, nodes, token: rootToken, ...options });
  const leader = await activeNode(client(), { where: 'test' });
  await leader.sys.mounts.enable('kv', { type: 'kv', options: { version: '1' } });
  await waitUntil('it can be written', async () => {
    await leader.kv1('kv').write('first', { value: 0 });
    return true;
  });
  return { keys, client };
}

/** Kills the leader right before or right after it receives the new share that completes the rekey. */
function killsLeaderAtVerification(
  cluster: ServerCluster,
  last: number,
  when: 'before' | 'after',
): Transport {
  const send = nodeTransport();
  let verified = 0;
  return async request => {
    const isVerification =
      request.method === 'POST' && /\/(?:rekey|rotate\/root)\/verify$/.test(request.path);
    if (!isVerification || ++verified !== last) return await send(request);
    const leader = cluster.nodes.find(node => node.address === request.origin);
    if (when === 'before') {
      await leader?.kill();
      return await send(request);
    }
    await (await send(request)).text();
    await leader?.kill();
    throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
  };
}

/** Writes a new secret every 100 ms, and retries each write until it succeeds, as a service would. */
async function startWriting(vault: VaultClient) {
  const kv = vault.kv1('kv');
  const running: Promise<void>[] = [];
  const written: number[] = [];
  let longestMs = 0;
  const writeOne = async (number: number): Promise<void> => {
    const sinceMs = performance.now();
    while ((await failureOf(kv.write(`write-${number}`, { number }))) !== undefined)
      await new Promise(resolve => setTimeout(resolve, 50));
    longestMs = Math.max(longestMs, performance.now() - sinceMs);
    written.push(number);
  };
  const timer = setInterval(() => running.push(writeOne(running.length)), 100);
  await new Promise(resolve => setTimeout(resolve, 1000));
  return {
    async stop() {
      await new Promise(resolve => setTimeout(resolve, 1000));
      clearInterval(timer);
      await Promise.all(running);
      const leader = await activeNode(vault, { where: 'test' });
      const lost: number[] = [];
      for (const number of written) {
        const found = await leader.kv1('kv').read(`write-${number}`);
        if ((found as { number?: unknown } | undefined)?.number !== number) lost.push(number);
      }
      return { longestMs, lost };
    },
  };
}

/** Restarts every node, and checks that the `valid` shares unseal it and the `other` shares do not. */
async function restartAll(
  cluster: ServerCluster,
  vault: VaultClient,
  valid: readonly string[],
  other: readonly string[],
): Promise<void> {
  await Promise.all(cluster.nodes.map(node => node.kill()));
  for (const node of cluster.nodes) {
    await node.start();
    const at = vault.withNode(node.address);
    expect(await failureOf(unsealNode(at, other))).toMatchObject({ code: 'SHARES_REJECTED' });
    expect((await unsealNode(at, valid)).sealed).toBe(false);
  }
  expect((await rehearseShares(vault, valid)).proven).toHaveLength(valid.length);
}
