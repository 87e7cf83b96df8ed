import { expect, it, onTestFinished, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import {
  auditCluster,
  type ClusterSurvey,
  type Finding,
  surveyCluster,
} from '../../../src/lifecycle/survey/index.ts';
import { type FlavorId, flavors, unsealWith } from '../../servers/index.ts';
import { installServer } from '../../servers/install-server.ts';
import { ServerNode } from '../../servers/server-node.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import { startSurveyed } from '../../unit/lifecycle/survey/surveyed-servers.ts';
import { startFaultyCluster } from './faulty-cluster.ts';

const slow = { timeout: 600_000 };
const patience = { timeout: 90_000, interval: 1000 };
const upgrades: Partial<Record<FlavorId, FlavorId>> = {
  'openbao-2.6.2': 'openbao-2.7.2',
  'vault-1.21.0': 'vault-2.0.1',
  'vault-1.21.4': 'vault-2.0.1',
};

const surveyStatus = (vault: VaultClient): Promise<ClusterSurvey> =>
  surveyCluster(vault, { depth: 'status', timeoutMs: 60_000 });

/** Waits until these checks have these results. */
function until(vault: VaultClient, results: Record<string, string>): Promise<readonly Finding[]> {
  return vi.waitFor(async () => {
    const findings = auditCluster(await surveyStatus(vault));
    expect(Object.fromEntries(findings.map(({ id, result }) => [id, result]))).toMatchObject(results);
    return findings;
  }, patience);
}

describeOnServers('auditCluster findings for a standby that differs from its leader', flavor => {
  const healthy = { 'NODE-1': 'pass', 'RFT-3': 'pass' };

  it('only RFT-6 reports that a partitioned node falls over 1000 entries behind', slow, async () => {
    const { root, nodes, network, stop } = await startFaultyCluster(flavor, 'pipe');
    onTestFinished(stop);
    await until(root, healthy);
    const { leader = '' } = await surveyStatus(root);
    const id = nodes.find(({ address }) => address !== leader)?.id ?? '';
    network.delayMs = (...ends) =>
      ends.includes(id) && !ends.includes('client') ? Number.POSITIVE_INFINITY : 0;
    // Only a Vault standby reports that it is cut off from the leader.
    const cutOff = { 'NODE-1': flavor.product === 'vault' ? 'fail' : 'pass', 'RFT-3': 'fail' };
    const before = await until(root, { ...cutOff, 'RFT-6': 'pass' });

    for (let count = 0; count <= 1000; count++) await root.withNode(leader).write('cubbyhole/a', { count });
    const after = auditCluster(await surveyStatus(root));
    expect(worsened(before, after)).toEqual(['RFT-6']);
    const seen = finding(after, 'RFT-6').evidence.filter(line => !line.startsWith('not seen'));
    expect(seen).toEqual([expect.stringMatching(/ is 10\d\d entries behind/)]);
    network.heal();
    await until(root, { ...healthy, 'RFT-6': 'pass' });
  });

  const next = upgrades[flavor.id];
  if (next === undefined) return;

  it('only RFT-6 reports a partial upgrade, and VER-1 reports fewer defects after it', slow, async () => {
    const { path: binary } = await installServer(next);
    await using servers = await startSurveyed(flavor, { storage: 'raft', nodes: 3, timing: 'product' });
    const { root, cluster, keys } = servers;
    const before = await until(root, healthy);
    const { leader } = await surveyStatus(root);
    const old = cluster.nodes.find(({ address }) => address !== leader) as ServerNode;
    await old.stop();
    const { id, folder, address, clusterAddress, caPem } = old;
    const ports = {
      apiPort: Number(new URL(address).port),
      clusterPort: Number(new URL(clusterAddress).port),
    };
    const upgraded = new ServerNode(
      { id, folder, address, clusterAddress, ...ports },
      { binary, caPem, secrets: new Set(keys) },
    );
    try {
      await upgraded.start();
      await unsealWith(upgraded, keys.slice(0, 2));
      const after = await until(root, healthy);
      expect(worsened(before, after)).toEqual(['RFT-6']);
      expect(finding(after, 'RFT-6').evidence).toContainEqual(
        expect.stringContaining(`runs ${flavors[next].version}`),
      );
      expect(worsened(after, before)).toEqual(['VER-1']);
    } finally {
      await upgraded.kill();
    }
  });
});
