import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { appRole, type VaultClient } from '../../../../src/index.ts';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { backupFolder, fileSink, keyFile } from '../../../../src/node/index.ts';
import { versionsOf } from '../../../interop/libraries/upgraded-cluster.ts';
import { flavors, waitUntil } from '../../../servers/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../../servers/vitest/index.ts';
import { prepareUpgrader } from '../../../unit/lifecycle/upgrade/upgrader.ts';
import { keepWriting } from '../keep-writing.ts';
import { AgedCluster, distantId, size } from './aged-cluster.ts';

const slow = { timeout: 1_800_000, retry: 0 };
const previous = { openbao: flavors['openbao-2.6.2'], vault: flavors['vault-1.21.4'] };
const totalBytes = size.secrets * size.secretBytes;

// Each test goes on with the cluster that the one before it left. No procedure gets a timeout or another option that helps it.
describeOnServers('an aged cluster', flavor => {
  let cluster: AgedCluster;
  let backups: lifecycle.BackupStore;
  let upgrader: Awaited<ReturnType<typeof prepareUpgrader>>;
  showLogsOfFailedTests(() => cluster.servers, 12);
  beforeAll(async () => {
    cluster = await AgedCluster.start(previous[flavor.product]);
    backups = backupFolder(cluster.path('backups'));
    upgrader = await prepareUpgrader(cluster.vault);
  }, slow.timeout);
  afterAll(() => cluster?.stop());

  /** Defines a test that runs beside a writer, and ends with three healthy voters that have lost no write. */
  function besideWriter(name: string, work: (vault: VaultClient) => Promise<void>): void {
    it(name, slow, async () => {
      await using writer = keepWriting(cluster.vault.kv('secret'));
      await work(cluster.vault);
      await writer.expectNothingLost();
      await expectHealthyVoters();
    });
  }

  async function expectHealthyVoters(): Promise<void> {
    const isHealthy = async (): Promise<boolean> => {
      const state = await cluster.vault.raft.autopilot.state();
      return state?.healthy === true && state.voters.length === 3;
    };
    await waitUntil('three voters are healthy', isHealthy, { timeoutMs: 120_000 });
    const { servers } = await cluster.vault.raft.configuration();
    expect(servers.map(({ node_id }) => node_id).sort()).toEqual([...cluster.members].sort());
  }

  const hasLastSecret = async (vault: VaultClient): Promise<boolean> =>
    String((await vault.kv('secret').get(`old/${size.secrets - 1}`)).data['value']).length ===
    size.secretBytes;

  async function rollBack(): Promise<void> {
    const { vault, restart, unseal } = cluster;
    const { snapshot } = await lifecycle.takeBackup(vault, backups);
    await vault.kv('secret').write('damage', { done: true });
    const report = await lifecycle.restoreSnapshot(vault, () => backups.read(snapshot), {
      restart,
      ...unseal,
      rejectOtherCluster: true,
    });
    expect(report).toMatchObject({ state: 'applied', nodes: Array(3).fill({ state: 'applied' }) });
    await expect(vault.kv('secret').get('damage')).rejects.toMatchObject({ code: 'NOT_FOUND' });
    expect(await hasLastSecret(vault)).toBe(true);
  }

  async function cutPower(): Promise<void> {
    const servers = cluster.members.map(id => cluster.servers.node(id));
    await Promise.all(servers.map(server => server.kill()));
    await Promise.all(servers.map(server => server.start()));
  }

  it('takes 200 MB of secrets', slow, async () => {
    await cluster.addSecrets();
    expect(await hasLastSecret(cluster.vault)).toBe(true);
  });

  besideWriter('rotates its keyring and is rekeyed', async vault => {
    for (let round = 0; round < 3; round++) await lifecycle.rotateKeyring(vault);
    expect((await vault.sys.keyStatus()).term).toBe(4);
    expect(await cluster.rekey()).toBe('new');
  });

  besideWriter('replaces a node, which replays the log from before the rekey', async () => {
    await cluster.replaceStandby('node4');
    expect(readFileSync(cluster.servers.node('node4').logPath, 'utf8')).not.toContain(
      'installed remote snapshot',
    );
  });

  it('takes 10,000 tokens, and compacts its log', slow, async () => {
    await cluster.addTokens();
    expect((await cluster.vault.auth.token.accessors()).length).toBeGreaterThan(size.tokens);
    const isCompacted = (id: string): boolean =>
      readFileSync(cluster.servers.node(id).logPath, 'utf8').includes('compacting logs');
    await waitUntil('every log is compacted', async () => cluster.members.every(isCompacted), {
      timeoutMs: 120_000,
    });
  });

  besideWriter('is upgraded', async vault => {
    const report = await lifecycle.upgradeCluster(vault.withToken(upgrader.token), {
      to: flavor.version,
      shares: cluster.shares,
      backup: backups,
      admin: appRole(upgrader.admin),
      restart(node) {
        cluster.servers.node(node.id).install(flavor.id);
        return cluster.restart(node);
      },
    });
    cluster.installed = flavor.id;
    expect(report.downtime).toBe(false);
    expect(await versionsOf(vault)).toEqual(Array(3).fill(flavor.version));
  });

  besideWriter('is inspected', async vault => {
    const findings = lifecycle.auditCluster(await lifecycle.surveyCluster(vault));
    expect(findings.find(({ id }) => id === 'TOK-1')).toMatchObject({ result: 'fail' });
    expect(await lifecycle.findRootTokens(vault)).toHaveLength(1);
    expect(await lifecycle.readKeyAges(vault)).toMatchObject({ encryptionKey: { term: 4 } });
    expect(await lifecycle.rehearseShares(vault, cluster.shares)).toMatchObject({ wrong: [] });
  });

  besideWriter('is backed up, and gets a secret back from the backup', async vault => {
    const older = await lifecycle.takeBackup(vault, backups);
    const manifest = await lifecycle.takeBackup(vault, backups);
    expect(manifest.bytes).toBeGreaterThan(totalBytes);
    expect(await lifecycle.verifyBackup(backups, manifest)).toMatchObject({ ok: true });
    expect((await lifecycle.findGoodBackup(backups)).manifest.snapshot).toBe(manifest.snapshot);
    expect(await lifecycle.pruneBackups(backups, { last: 1 })).toContain(older.snapshot);
    const saved = await lifecycle.saveSnapshot(vault, fileSink(cluster.path('raft.snap')));
    expect(saved.bytes).toBeGreaterThan(totalBytes);

    const kv = vault.kv('secret');
    const { data } = await kv.get('old/0');
    await kv.write('old/0', { value: 'damaged' });
    await using backup = await lifecycle.openSnapshot(() => backups.read(manifest.snapshot), cluster.unseal);
    await lifecycle.recoverSecrets(vault, backup, { mount: 'secret', path: 'old/0', overwrite: true });
    expect((await kv.get('old/0')).data).toEqual(data);
  });

  // A drill's servers must not reach the original cluster, and Vault's would mark themselves as removed.
  it('passes a drill of its backup on two servers', slow, async () => {
    const members = cluster.members.map(id => cluster.servers.node(id));
    await Promise.all(members.map(server => server.kill()));
    const ids = ['node6', 'node7'];
    const { snapshot } = (await lifecycle.findGoodBackup(backups)).manifest;
    const report = await lifecycle.restoreDrill({
      source: () => backups.read(snapshot),
      start: async () => ({
        nodes: await Promise.all(
          ids.map(async id => ({
            ...(await cluster.startSpare(id)),
            restart: () => cluster.restart({ id }),
          })),
        ),
        stop: async () => void (await Promise.all(ids.map(id => cluster.erase(id)))),
      }),
      shares: cluster.shares,
      login: node => node.withToken(cluster.token),
      canary: hasLastSecret,
    });
    expect(report.nodes).toEqual(ids.map(id => cluster.servers.node(id).address));
    await Promise.all(members.map(server => server.start()));
    await lifecycle.unsealCluster(cluster.vault, cluster.shares);
    await expectHealthyVoters();
  });

  besideWriter('adds a node over a slow link, and removes it', async vault => {
    const node = await cluster.startSpare(distantId);
    const reports: unknown[] = [];
    await lifecycle.addNode(vault, node, cluster.unseal, { onProgress: report => reports.push(report) });
    expect(cluster.link.receivedBytes).toBeGreaterThan(totalBytes);
    expect(reports.length).toBeGreaterThan(8);
    expect(await hasLastSecret(node.vault.withToken(cluster.token))).toBe(true);
    if (flavor.product === 'openbao') {
      await lifecycle.demoteNode(vault, distantId);
      await lifecycle.promoteNode(vault, distantId);
    }
    await lifecycle.removeNode(vault, distantId);
    await cluster.erase(distantId);
  });

  besideWriter('gets a further node from a bootstrap', async vault => {
    const keyStore = await keyFile(cluster.path('keys-1.json'));
    const plan = { init: { secret_shares: 5, secret_threshold: 3 }, keyStore, revokeRootToken: false };
    const nodes = [...cluster.nodes, await cluster.startSpare('node6')];
    const report = await lifecycle.bootstrapCluster(nodes, plan, { token: cluster.token });
    expect(report.nodes.map(({ voter }) => voter)).toEqual([true, true, true, true]);
    await lifecycle.removeNode(vault, 'node6');
    await cluster.erase('node6');
  });

  besideWriter('issues and revokes credentials', async vault => {
    const policies = await lifecycle.withRootToken(vault, cluster.shares, root => root.sys.policies.list());
    expect(policies).toContain('upgrade');
    const { mount, roleId } = upgrader.admin;
    let secretId = '';
    await lifecycle.rotateSecretId(vault, {
      mount,
      role: 'admin',
      store(issued) {
        secretId = issued.reveal();
      },
    });
    expect((await vault.auth.approle(mount).login({ roleId, secretId })).policies).toContain('admin');
  });

  besideWriter('is unsealed after a power cut', async vault => {
    await cutPower();
    await lifecycle.unsealCluster(vault, cluster.shares);
    expect(await hasLastSecret(vault)).toBe(true);
  });

  besideWriter('is kept unsealed through a restart', async vault => {
    const stop = new AbortController();
    const unsealing = lifecycle.keepUnsealed(vault, {
      shares: cluster.shares,
      hold: () => false,
      signal: stop.signal,
    });
    const [{ id, vault: node }] = cluster.nodes as [lifecycle.ClusterNode];
    await cluster.restart({ id });
    await waitUntil(`${id} is unsealed`, async () => !(await node.sys.sealStatus()).sealed, {
      timeoutMs: 120_000,
    });
    stop.abort();
    await unsealing;
  });

  // A rollback drops the writes since its backup, so it has a writer that is not read back.
  it('is rolled back', slow, async () => {
    await using writer = keepWriting(cluster.vault.kv('secret'));
    await rollBack();
    await writer.untilAcknowledged();
    await expectHealthyVoters();
  });

  besideWriter('migrates to auto-unseal', async () => {
    const report = await lifecycle.migrateSeal(cluster.nodes, {
      backup: false,
      from: 'shamir',
      to: 'transit',
      shares: cluster.shares,
      restart(node) {
        cluster.configure(node.id, true);
        return cluster.restart(node);
      },
    });
    cluster.isAutoUnsealed = true;
    expect(report.shares).toBe('recovery');
  });

  besideWriter('with auto-unseal, is rekeyed and replaces a node', async () => {
    expect(await cluster.rekey()).toBe('new');
    await cluster.replaceStandby('node7');
  });

  besideWriter('with auto-unseal, restarts node by node, and after a power cut', async vault => {
    expect(await lifecycle.upgradeCluster(vault, { restart: cluster.restart })).toMatchObject({
      downtime: false,
    });
    await cutPower();
    await lifecycle.unsealCluster(vault, cluster.shares);
    expect(await hasLastSecret(vault)).toBe(true);
  });

  it('with auto-unseal, is rolled back', slow, async () => {
    await using writer = keepWriting(cluster.vault.kv('secret'));
    await rollBack();
    await writer.untilAcknowledged();
    await expectHealthyVoters();
  });

  besideWriter('revokes the root token with its 10,000 children', async vault => {
    await lifecycle.revokeRootToken(vault.withToken(cluster.initialRootToken), { successor: vault });
    expect((await vault.auth.token.accessors()).length).toBeLessThan(10);
  });
});
