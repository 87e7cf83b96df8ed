import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { listBackups } from '../../../src/lifecycle/backups/list-backups.ts';
import { takeBackup } from '../../../src/lifecycle/backups/take-backup.ts';
import { planRecovery } from '../../../src/lifecycle/disaster-recovery/plan-recovery.ts';
import {
  type AuditOptions,
  auditCluster,
  type ClusterSurvey,
  type Finding,
  surveyCluster,
} from '../../../src/lifecycle/survey/index.ts';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { flavors, type ServerNode, unsealWith } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import { inDays, type SurveyedServers, startSurveyed } from '../../unit/lifecycle/survey/surveyed-servers.ts';

const patience = { timeout: 90_000, interval: 1000 };

// The tests take one cluster apart, step by step.
describeOnServers('auditCluster findings in a three-node cluster', flavor => {
  let servers: SurveyedServers;
  let earlier: ClusterSurvey;
  let sound: readonly Finding[];
  let standbys: [ServerNode, ServerNode];
  const changes = async (options?: AuditOptions): Promise<string[]> =>
    worsened(sound, await servers.audit(options));
  beforeAll(async () => {
    servers = await startSurveyed(flavor, { storage: 'raft', nodes: 3, timing: 'product' });
    await vi.waitFor(async () => {
      earlier = await servers.survey();
      expect(earlier.unseen.filter(({ code }) => code !== 'UNSUPPORTED_BY_SERVER')).toEqual([]);
      expect(earlier.autopilot.value?.failure_tolerance).toBe(1);
    }, patience);
    sound = auditCluster(earlier);
    standbys = servers.cluster.nodes.filter(({ address }) => address !== earlier.leader) as typeof standbys;
  }, 300_000);
  afterAll(() => servers?.cluster.stop());

  it('only RFT-5 reports the default autopilot configuration, and its fix resolves it', async () => {
    await servers.applyFix(finding(sound, 'RFT-5'));
    expect(worsened(await servers.audit(), sound)).toEqual(['RFT-5']);
  });

  it('only RFT-4 reports an unexpected or missing member', async () => {
    expect(await changes({ expectedMembers: ['node1', 'node2', 'node3'] })).toEqual([]);
    expect(await changes({ expectedMembers: ['node1', 'node2'] })).toEqual(['RFT-4']);
    expect(await changes({ expectedMembers: ['node1', 'node2', 'node3', 'node4'] })).toEqual(['RFT-4']);
  });

  it('only BKP-1 reports a missing backup, and only BKP-2 an old restore drill', async () => {
    expect(await changes({ backups: { backups: [] } })).toEqual(['BKP-1']);
    const store = backupFolder(join(servers.cluster.folder, 'backups'));
    await takeBackup(servers.root, store);
    const backups = await listBackups(store);
    expect(await changes({ backups, lastDrillAt: inDays(-1) })).toEqual([]);
    expect(await changes({ lastDrillAt: inDays(-100) })).toEqual(['BKP-2']);
  });

  it('RFT-7 reports a node of another cluster, and RFT-6 reports that its version differs', async () => {
    const other = flavors[flavor.id === 'openbao-2.7.2' ? 'openbao-2.6.2' : 'openbao-2.7.2'];
    await using stranger = await startSurveyed(other, {
      tls: servers.cluster.certificateAuthority,
      storage: 'raft',
    });
    const all = servers.root.withToken(undefined).withNodes([...servers.root.nodes, ...stranger.root.nodes]);
    const survey = await surveyCluster(all, { depth: 'status', timeoutMs: 60_000 });
    // The other node adds the known defects of its own version.
    expect(worsened(sound, auditCluster(survey))).toEqual(['RFT-6', 'RFT-7', 'VER-1']);
    expect(planRecovery(survey).action).toBe('separate-clusters');
  });

  it('NODE-1 reports a dead node, SEAL-4 reports a sealed node, and RFT-3 reports either as unhealthy', async () => {
    const [node] = standbys;
    await node.kill();
    await expect.poll(() => changes(), patience).toEqual(['NODE-1', 'RFT-3']);
    expect(planRecovery(await servers.survey(), { lost: [node.id] })).toMatchObject({
      action: 'replace',
      on: [node.id],
    });
    await node.start();
    expect(await changes()).toEqual(['RFT-3', 'SEAL-4']);
    expect(planRecovery(await servers.survey()).steps.join()).toContain(node.address);
  });

  it('only CFG-8 reports a standby with a different configuration, on OpenBao', async () => {
    const [node] = standbys;
    appendFileSync(node.configPath, 'max_lease_ttl = "100h"\n');
    await node.restart();
    await unsealWith(node, servers.keys.slice(0, 2));
    await expect.poll(() => changes(), patience).toEqual(flavor.product === 'openbao' ? ['CFG-8'] : []);
    expect(finding(await servers.audit(), 'CFG-8').result).not.toBe('pass');
  });

  it('after remove-peer, RFT-1 and RFT-2 report that only two voters remain, and NODE-1 the removed node', async () => {
    sound = await servers.audit();
    await servers.root.write('sys/storage/raft/remove-peer', { server_id: standbys[0].id });
    await expect.poll(() => changes(), patience).toEqual(['NODE-1', 'RFT-1', 'RFT-2', 'RFT-3']);
  });

  it('NODE-2 reports a lost quorum, and the plan of planRecovery recovers the cluster', async () => {
    const [, survivor] = standbys;
    const dead = servers.cluster.nodes.filter(node => node !== survivor);
    for (const node of dead) await node.kill();
    const survey = await surveyCluster(servers.root);
    expect(worsened(sound, auditCluster(survey))).toContain('NODE-2');
    expect(planRecovery(survey, { earlier }).action).toBe('restart');
    const plan = planRecovery(survey, { earlier, lost: dead.map(({ id }) => id) });
    expect(plan).toMatchObject({ action: 'peers-json', on: [survivor.id] });
    await survivor.kill();
    writeFileSync(join(survivor.dataDir, 'raft', 'peers.json'), plan.peersJson ?? '');
    await survivor.start();
    await unsealWith(survivor, servers.keys.slice(0, 2));
    await expect
      .poll(servers.survey, patience)
      .toMatchObject({ leader: survivor.address, clusterId: earlier.clusterId });
  });
});
