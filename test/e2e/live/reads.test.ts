import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, type ServerCluster, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { pairs, runPairs } from './read-pairs.ts';
import { startTcpBalancer } from './tcp-balancer.ts';

/**
 * Creates the mounts that the pairs need. Returns a token, and the addresses with a standby first and the leader last.
 */
async function prepare(cluster: ServerCluster): Promise<{ token: string; nodes: readonly string[] }> {
  const { rootToken: token } = await initAndUnseal(cluster);
  const all = cluster.nodes.map(({ address }) => address);
  const root = new VaultClient({ address: all[0] ?? '', nodes: all, token });
  const leads = async (address: string): Promise<boolean> =>
    (await root.withNode(address).sys.health()).state === 'active';
  let leader = '';
  await waitUntil('a node leads', async () => {
    for (const address of all) if (await leads(address)) leader = address;
    return leader !== '';
  });
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  await root.sys.mounts.enable('plain', { type: 'kv' });
  await root.sys.auth.enable('approle', { type: 'approle' });
  return { token, nodes: [...all.filter(address => address !== leader), leader] };
}

/** How often each kind of pair runs. */
const times = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 20);
const patience = { timeout: 120_000 + times * 1500 };

/** Runs every pair, and returns the error messages. */
async function runAll(vault: VaultClient, prefix: string): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const [index, [name, pair]] of Object.entries(pairs).entries()) {
    const failed = await runPairs(pair, vault, { times, atOnce: 4, prefix: `${prefix}-${index}` });
    wrong.push(...failed.map(message => `${name}: ${message}`));
  }
  return wrong;
}

describeOnServers('a client whose first address is a standby', flavor => {
  it('sees each of its writes in the request that follows it', patience, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const { token, nodes } = await prepare(cluster);
    const vault = new VaultClient({ address: nodes[0] ?? '', nodes, token });
    const large = vault.kv1('plain').write('large', { text: 'x'.repeat(1_200_000) });
    await expect(large).rejects.toMatchObject({ code: 'PAYLOAD_TOO_LARGE', attempts: 1 });
    expect(await runAll(vault, 'nodes')).toEqual([]);
    // Behind a load balancer, consistency needs a server that reports its index.
    if (!flavor.id.startsWith('openbao-2.7.')) return;
    await using balancer = await startTcpBalancer(nodes);
    const balanced = new VaultClient({ address: balancer.address, token });
    expect(await runAll(balanced, 'balanced')).toEqual([]);
  });

  it(
    'survives a killed leader, and keeps read-your-writes consistency during the election',
    patience,
    async () => {
      await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
      showLogsIfThisTestFails(cluster);
      const { token, nodes } = await prepare(cluster);
      const options = { address: nodes[0] ?? '', nodes, token };
      const [patient, counting] = [
        new VaultClient(options),
        new VaultClient({ ...options, retry: { attempts: 4 } }),
      ];
      for (const vault of [patient, counting]) await vault.kv('secret').write('first', { n: 0 });
      const ofSecrets = Object.entries(pairs).filter(([name]) => name.includes(' secret,'));
      const running = ofSecrets.map(([, pair], index) =>
        runPairs(pair, patient, { times, prefix: `during-${index}` }),
      );
      let alive = true;
      const forwarded = Array.from({ length: 48 }, (_, index) =>
        countWhile(() => alive, patient, `count-${index}`),
      );
      await setTimeout(1000);
      await cluster.nodes.find(({ address }) => address === nodes.at(-1))?.kill();
      alive = false;
      const [failed, failedByCount, ...wrong] = await Promise.all([
        keepWriting(patient, 'patient'),
        keepWriting(counting, 'counting'),
        ...running,
        ...forwarded,
        // These pairs have non-idempotent requests, which would fail if the kill dropped a response.
        ...Object.entries(pairs)
          .filter(([name]) => !name.includes(' secret,'))
          .map(([, pair], index) =>
            runPairs(pair, patient, { times, atOnce: 4, prefix: `election-${index}` }),
          ),
      ]);
      console.log(
        `${flavor.id}: of 50 writes ${failed.length} failed, and ${failedByCount.length} with four attempts`,
      );
      expect([failed, ...wrong].flat()).toEqual([]);
    },
  );
});

/**
 * Writes without a pause, so that the leader dies during a forwarded write. Reports writes that were lost or applied
 * twice.
 */
async function countWhile(
  shouldContinue: () => boolean,
  vault: VaultClient,
  path: string,
): Promise<readonly string[]> {
  let count = 0;
  while (shouldContinue()) await vault.kv('secret').write(path, { count: ++count });
  const { version } = (await vault.kv('secret').get(path)).metadata;
  return version === count ? [] : [`${count} writes created ${version} versions`];
}

/** Starts a write every 100 ms for five seconds. Returns the error messages. */
async function keepWriting(vault: VaultClient, prefix: string): Promise<readonly string[]> {
  const ends = await Promise.allSettled(
    Array.from({ length: 50 }, (_, n) =>
      setTimeout(100 * n).then(() => vault.kv('secret').write(`${prefix}-${n}`, { n })),
    ),
  );
  return ends.flatMap(end => (end.status === 'rejected' ? [String(end.reason)] : []));
}
