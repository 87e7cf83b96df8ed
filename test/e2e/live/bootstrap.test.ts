import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { addNode } from '../../../src/lifecycle/members/add-node.ts';
import { joinNode } from '../../../src/lifecycle/members/join-node.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import type { InitResult } from '../../../src/sys/routes.ts';
import { initAndUnseal, type ServerCluster, type ServerNode, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure as failureOf } from '../../support/failure.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const clusterNode = ({ id, address }: ServerNode): ClusterNode => ({
  id,
  vault: new VaultClient({ address }),
});

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'bootstrap-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the example, and kills it as soon as it has printed `killAt`. */
async function runScript(
  cluster: ServerCluster,
  killAt?: string,
): Promise<{ code: number | null; output: string }> {
  const nodes = cluster.nodes.map(node => `${node.id}=${node.address}`);
  const args = ['--import', 'tsx', 'examples/01-bootstrap.ts', join(folder, 'keys.json'), ...nodes];
  const child: ChildProcess = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const onOutput = (piece: Buffer): void => {
    output += piece.toString();
    if (killAt !== undefined && output.includes(killAt)) child.kill('SIGKILL');
  };
  child.stdout?.on('data', onOutput);
  child.stderr?.on('data', onOutput);
  const code = await new Promise<number | null>(resolve => child.once('exit', resolve));
  return { code, output };
}

describeOnServers('a bootstrap script', flavor => {
  it('resumes after being killed, and ends with the keys stored and working AppRole logins', {
    timeout: 300_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const kills = [
      'keys done',
      'join started',
      'mounts done',
      'deliver progress',
      'admin started',
      'revoke-root started',
    ];
    for (const step of kills) expect(await runScript(cluster, step), step).toMatchObject({ code: null });
    for (const run of ['the last run', 'one more']) {
      const { code, output } = await runScript(cluster);
      expect({ run, code, output }).toMatchObject({ code: 0 });
    }

    const keys = JSON.parse(readFileSync(join(folder, 'keys.json'), 'utf8')) as InitResult;
    const [, second] = cluster.nodes as readonly [ServerNode, ServerNode];
    await second.restart();
    const vault = new VaultClient({ address: second.address });
    await unsealNode(vault, keys.keys);
    const dead = await failureOf(vault.withToken(keys.root_token).auth.token.lookupSelf());
    expect(dead).toMatchObject({ code: 'PERMISSION_DENIED' });
    for (const role of ['admin', 'app']) {
      const credentials = JSON.parse(readFileSync(join(folder, `keys.json.${role}`), 'utf8'));
      const { policies } = await vault.auth.approle().login(credentials);
      expect(policies).toContain(role);
    }

    // Wiped servers must not be initialized again while the key file of the old cluster exists.
    for (const node of cluster.nodes) await wipe(node);
    const { code, output } = await runScript(cluster);
    expect(code).toBe(1);
    expect(output).toContain('keys.json holds the keys of a cluster. Nothing was changed');
    expect(await vault.sys.initialized()).toBe(false);
  });

  it('initializes only once if two concurrent runs list the nodes by different addresses', {
    timeout: 120_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    let initCount = 0;
    const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys: () => void initCount++ };
    const elsewhere = cluster.nodes
      .map(({ id, address }) => ({
        id,
        vault: new VaultClient({ address: address.replace('127.0.0.1', 'localhost') }),
      }))
      .reverse();
    const outcomes = await Promise.allSettled([
      bootstrapCluster(cluster.nodes.map(clusterNode), plan),
      bootstrapCluster(elsewhere, plan),
    ]);
    const failures = outcomes.flatMap(outcome => (outcome.status === 'rejected' ? [outcome.reason] : []));
    expect(failures).toEqual([expect.objectContaining({ code: 'ALREADY_INITIALIZED' })]);
    expect(initCount).toBe(1);
  });
});

describeOnServers('a server that is killed while it joins', flavor => {
  it('is reported as INIT_HALF_DONE at once, and joins after its disk is wiped', {
    timeout: 120_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2 });
    showLogsIfThisTestFails(cluster);
    const [leader, joining] = cluster.nodes as readonly [ServerNode, ServerNode];
    const { keys, rootToken } = await initAndUnseal({ ...cluster, nodes: [leader] });
    const member = new VaultClient({ address: leader.address, token: rootToken });
    const node = clusterNode(joining);
    const plan = { member, shares: keys };

    await node.vault.raft.join({ leader_api_addr: leader.address });
    await node.vault.sys.unseal({ key: keys[0] as string });
    await joining.kill();
    await joining.start();
    const started = performance.now();
    const error = await failureOf(joinNode(node, plan));
    expect(error).toMatchObject({ code: 'INIT_HALF_DONE', node: joining.address });
    expect(error.message).toContain(
      'Stop this node, move its data directory aside, start it with an empty one, and run this again',
    );
    expect(performance.now() - started).toBeLessThan(10_000);
    const again = { init: { secret_shares: 5, secret_threshold: 3 }, onKeys: () => expect.unreachable() };
    for (const procedure of [
      () => addNode(member, node, { shares: keys }),
      () => bootstrapCluster([clusterNode(leader), node], again, { shares: keys, token: rootToken }),
    ]) {
      expect(await failureOf(procedure())).toMatchObject({ code: 'INIT_HALF_DONE', node: joining.address });
    }

    await wipe(joining);
    expect(await joinNode(node, plan)).toMatchObject({ node_id: joining.id, leader: false });
  });
});

async function wipe(node: ServerNode): Promise<void> {
  await node.kill();
  rmSync(node.dataDir, { recursive: true });
  mkdirSync(node.dataDir);
  await node.start();
}
