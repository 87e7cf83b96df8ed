/** Each case ends healthy, or rejected with nothing changed, or healthy after doing what the error says. */

import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  addNode,
  findLeader,
  type RebuildOptions,
  type RebuildPlan,
  rebuildCluster,
  removeNode,
  renderSealConfig,
  saveSnapshot,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import { fileSink, fileSource } from '../../../src/node/index.ts';
import { previousVersion } from '../../model/cluster/compare-history.ts';
import { programIn } from '../../package/examples/run-operator.ts';
import { initAndUnseal, type ServerNode, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { restartCommand } from '../../support/restart-command.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

const startOver = 'stop every server, empty its data directory, start it, and run this again';

async function empty(...nodes: ServerNode[]) {
  for (const node of nodes) {
    await node.kill();
    rmSync(node.dataDir, { recursive: true });
    mkdirSync(node.dataDir);
  }
  for (const node of nodes) await node.start();
}

describeOnServers('rebuildCluster on three nodes with TLS', flavor => {
  describe.each(['shamir', 'transit'] as const)('with a %s seal', { timeout: 600_000 }, seal => {
    let kms: Awaited<ReturnType<typeof startTransitSeal>> | undefined;
    afterAll(() => kms?.stop());

    async function startKms() {
      if (seal === 'transit') kms ??= await startTransitSeal(flavor);
      return { env: kms?.env };
    }

    async function startServers() {
      const cluster = await startHardenedCluster(flavor, {
        ...(await startKms()),
        config: { retryJoin: false, seal: kms?.seal },
      });
      onTestFinished(() => cluster.stop());
      return cluster;
    }

    /** Takes a snapshot of a cluster that has a secret, and this many further megabytes. */
    async function backUp(megabytes = 0, prepare = async (_: VaultClient) => {}) {
      const cluster = await startServers();
      const plan = kms && { init: { recovery_shares: 5, recovery_threshold: 3 } };
      const { keys, root_token: token } = await cluster.bootstrap(plan);
      const root = cluster.vault.withToken(token);
      await root.sys.mounts.enable('kv', { type: 'kv' });
      for (let at = 0; at < megabytes * 2; at++)
        await root.write(`kv/bulk/${at}`, { text: randomBytes(375_000).toString('base64') });
      await root.write('kv/app', { word: 'saved' });
      await prepare(root);
      const file = join(cluster.folder, 'raft.snap');
      await saveSnapshot(root, fileSink(file));
      const shares = kms ? undefined : keys.slice(0, 3);
      const ca = cluster.caPem;
      const restart: RebuildPlan['restart'] = ({ id }) => cluster.node(id).restart();
      return {
        cluster,
        root,
        file,
        shares,
        rebuild: (changes: Partial<RebuildPlan> = {}, options: RebuildOptions = {}) =>
          rebuildCluster(
            cluster.members,
            fileSource(file),
            { restart, shares, join: { leader_ca_cert: ca }, ...changes },
            options,
          ),
        initialized: () =>
          Promise.all(cluster.members.map(async ({ vault }) => (await vault.sys.sealStatus()).initialized)),
        /** Expects three voters, each of which serves the secret, and then a new write. */
        async expectHealthy() {
          const readAll = () =>
            Promise.all(root.nodes.map(async node => (await root.withNode(node).read('kv/app')).data));
          await expect.poll(readAll, { timeout: 30_000 }).toEqual(Array(3).fill({ word: 'saved' }));
          await root.write('kv/app', { word: 'later' });
          await expect.poll(readAll, { timeout: 10_000 }).toEqual(Array(3).fill({ word: 'later' }));
          expect((await root.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([
            true,
            true,
            true,
          ]);
        },
      };
    }

    async function messageOf(call: Promise<unknown>) {
      const { message } = await failure(call);
      console.info(message);
      expect(message.length).toBeLessThan(700);
      expect(message).not.toMatch(/"force"|"allowDowntime"|"tls"|"leaderApiAddress"|restoreSnapshot/);
      return message;
    }

    it('changes nothing beside a surviving node, or with wrong shares, and then rebuilds without retry_join', async () => {
      const { cluster, rebuild, shares, initialized, expectHealthy } = await backUp();
      await empty(cluster.node('node1'), cluster.node('node2'));
      expect(await messageOf(rebuild())).toMatch(/needs empty servers.*No server was changed.*planRecovery/);
      expect(await initialized()).toEqual([false, false, true]);
      await empty(cluster.node('node3'));
      if (shares) {
        const wrong = [...shares.slice(0, 2), `${'5a'.repeat(32)}01`];
        expect(await messageOf(rebuild({ shares: wrong }))).toMatch(/mistyped.*No server was changed$/);
        expect(await initialized()).toEqual([false, false, false]);
      }
      const phases = new Set<string>();
      const startedMs = Date.now();
      await rebuild({}, { onProgress: ({ phase, node = '' }) => phases.add(`${phase} ${node}`.trim()) });
      console.info(`rebuilt in ${Date.now() - startedMs} ms`);
      expect([...phases]).toEqual([
        'verify',
        'initialize node1',
        'join node2',
        'join node3',
        'join',
        'upload',
        'apply',
      ]);
      await expectHealthy();
    });

    it('advises a restart if "restart" does nothing, and waits for one that returns early', async () => {
      const { cluster, root, rebuild, shares, expectHealthy } = await backUp();
      await empty(...cluster.nodes);
      const message = await messageOf(rebuild({ restart() {} }));
      expect(message).toMatch(/"restart".*empty no server, but fix that, then restart each node/);
      for (const { id, vault } of cluster.members) {
        await cluster.node(id).restart();
        if (shares) await unsealNode(vault, shares);
      }
      await findLeader(root, { timeoutMs: 60_000 });
      await expectHealthy();

      await empty(...cluster.nodes);
      await rebuild({ restart: ({ id }) => void setTimeout(2000).then(() => cluster.node(id).restart()) });
      await expectHealthy();
    });

    it('names a missing CA, and then rebuilds with retry_join', async () => {
      const { cluster, rebuild, initialized, expectHealthy } = await backUp();
      await empty(...cluster.nodes);
      const message = await messageOf(rebuild({ join: undefined }));
      expect(message).toMatch(/join of node2 failed.*"leader_ca_cert" in "join"/);
      expect(message).toContain(startOver);
      expect(await initialized()).toEqual([true, false, false]);
      for (const { id } of cluster.nodes) await cluster.restartWith(id, { retryJoin: true });
      await empty(...cluster.nodes);
      await rebuild({ join: undefined });
      await expectHealthy();
    });

    if (seal === 'transit')
      it('finds a wrong KMS key before any node joins', async () => {
        const { cluster, rebuild, initialized, expectHealthy } = await backUp();
        const { seal, env, first } = kms!;
        const server = new VaultClient({
          address: first.address,
          token: env['VAULT_TOKEN'],
          tls: { ca: first.caPem },
        });
        await server.write('transit/keys/other', {});
        const useKey = async (key_name: string) => {
          await empty(...cluster.nodes);
          for (const { id } of cluster.nodes) await cluster.restartWith(id, { seal: { ...seal, key_name } });
        };
        await useKey('other');
        expect(await messageOf(rebuild())).toMatch(
          /node1 cannot decrypt the snapshot.*KMS key of the lost cluster/,
        );
        expect(await initialized()).toEqual([true, false, false]);
        await useKey('unseal');
        await rebuild();
        await expectHealthy();
      });

    it('needs only a fix and a restart for an audit path that cannot be written', async () => {
      const cluster = await startCluster({
        flavor: flavor.id,
        nodes: 3,
        timing: 'restore',
        allowApiAudit: true,
        ...(await startKms()),
        extra: kms && renderSealConfig(kms.seal),
      });
      onTestFinished(() => cluster.stop());
      const nodes = cluster.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) }));
      const first = nodes[0]!.vault;
      const init = await first.sys.init(
        kms ? { recovery_shares: 1, recovery_threshold: 1 } : { secret_shares: 1, secret_threshold: 1 },
      );
      const shares = kms ? undefined : init.keys;
      if (shares) await unsealNode(first, shares);
      const root = await findLeader(first.withToken(init.root_token), { timeoutMs: 60_000 });
      const [folder, file] = [join(cluster.folder, 'audit'), join(cluster.folder, 'raft.snap')];
      await root.sys.audit.enable('file', {
        type: 'file',
        options: { file_path: join(folder, 'audit.log') },
      });
      await saveSnapshot(root, fileSink(file));
      await empty(cluster.first);
      rmSync(folder, { recursive: true });
      writeFileSync(folder, '');

      const plan: RebuildPlan = { shares, restart: ({ id }) => cluster.node(id).restart() };
      const message = await messageOf(rebuildCluster(nodes, fileSource(file), plan, { timeoutMs: 30_000 }));
      expect(message).toMatch(/audit.*empty no server, but fix that, then restart each node/);
      rmSync(folder);
      for (const { id, vault } of nodes) {
        await cluster.node(id).restart();
        if (shares) await unsealNode(vault, shares);
      }
      const all = root.withNodes(cluster.nodes.map(({ address }) => address));
      const state = async () => (await all.raft.autopilot.state())?.failure_tolerance;
      await expect.poll(state, { timeout: 60_000 }).toBe(1);
      expect(await all.sys.audit.list()).toHaveProperty('file/');
    });

    if (flavor.product === 'openbao')
      it('names an "audit" block that cannot be written, right after the init', async () => {
        const { cluster, file, rebuild, expectHealthy } = await backUp();
        const configure = async (auditFiles?: string[]) => {
          await empty(...cluster.nodes);
          for (const { id } of cluster.nodes) await cluster.restartWith(id, auditFiles ? { auditFiles } : {});
        };
        await configure([join(file, 'audit.log')]);
        const message = await messageOf(rebuild({}, { timeoutMs: 20_000 }));
        expect(message).toContain('audit');
        expect(message).toContain(startOver);
        await configure();
        await rebuild();
        await expectHealthy();
      });

    it('restores 100 MB, and names a follower that is frozen during the upload', async () => {
      const { cluster, root, rebuild, shares, expectHealthy } = await backUp(100);
      await empty(...cluster.nodes);
      await rebuild();
      await expectHealthy();

      await empty(...cluster.nodes);
      const frozen = cluster.node('node3');
      const restart: RebuildPlan['restart'] = async ({ id }) => {
        await cluster.node(id).kill();
        await cluster.node(id).start();
      };
      let isFrozen = false;
      const onProgress: RebuildOptions['onProgress'] = ({ phase }) => {
        if (phase === 'upload' && !isFrozen) frozen.pause();
        isFrozen ||= phase === 'upload';
      };
      const message = await messageOf(rebuild({ restart }, { onProgress, timeoutMs: 30_000 }));
      expect(message).toMatch(/node3 has missed the snapshot.*The other nodes are fine.*replace node3/);
      await frozen.stop();
      await removeNode(root, 'node3');
      await empty(frozen);
      await addNode(root, cluster.members[2]!, { shares, tls: { leader_ca_cert: cluster.caPem } });
      await expectHealthy();
    });

    it('after a SIGKILL at any stage, says when to empty the servers', async () => {
      const { cluster, file, rebuild, shares, expectHealthy } = await backUp();
      await using restarts = await restartCommand(id => cluster.node(id).restart());
      const program = programIn(
        cluster.folder,
        `import { VaultClient } from '@org/vault-lifecycle';
        import { rebuildCluster } from '@org/vault-lifecycle/lifecycle';
        import { fileSource } from '@org/vault-lifecycle/node';
        const { nodes, ca, file, shares } = ${JSON.stringify({ nodes: cluster.nodes.map(({ id, address }) => ({ id, address })), ca: cluster.caPem, file, shares })};
        await rebuildCluster(
          nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address, tls: { ca } }) })),
          fileSource(file),
          { shares, join: { leader_ca_cert: ca }, restart: ({ id }) => fetch('${restarts.url}/' + id) },
          { onProgress: ({ phase, node }) => (node ?? phase) === process.argv[2] && process.kill(process.pid, 'SIGKILL') },
        );`,
      );
      // These events follow the init, the first join and the upload.
      for (const event of ['node2', 'node3', 'apply']) {
        await empty(...cluster.nodes);
        expect((await program.run([event])).code).toBe('SIGKILL');
        expect(await messageOf(rebuild())).toMatch(
          `Only if an interrupted rebuild has left that data, and no client has used it, ${startOver}`,
        );
      }
      await empty(...cluster.nodes);
      await rebuild();
      await expectHealthy();
    });
  });

  if (flavor.product === 'vault')
    it('names the original cluster if the nodes reach it, and rebuilds once they do not', {
      timeout: 300_000,
    }, async () => {
      await using original = await startCluster({ flavor: flavor.id });
      const { keys: shares, rootToken: token } = await initAndUnseal(original);
      const file = join(original.folder, 'raft.snap');
      await saveSnapshot(new VaultClient({ address: original.first.address, token }), fileSink(file));
      await using copy = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'restore' });
      const nodes = copy.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) }));
      // A standby looks for its leader every 2.5 s.
      const restart: RebuildPlan['restart'] = ({ id }) =>
        setTimeout(4000).then(() => copy.node(id).restart());
      const rebuild = () => rebuildCluster(nodes, fileSource(file), { shares, restart });
      expect((await failure(rebuild())).message).toMatch(/marked itself as removed.*Cut the network/);
      await original.first.kill();
      await empty(...copy.nodes);
      await rebuild();
    });

  if (flavor.id in previousVersion)
    it('changes nothing on servers that are older than the snapshot', async () => {
      await using lost = await startCluster({ flavor: flavor.id });
      const { keys: shares, rootToken: token } = await initAndUnseal(lost);
      const file = join(lost.folder, 'raft.snap');
      await saveSnapshot(new VaultClient({ address: lost.first.address, token }), fileSink(file));
      await using older = await startCluster({ flavor: previousVersion[flavor.id], nodes: 3 });
      const nodes = older.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) }));
      const { message } = await failure(rebuildCluster(nodes, fileSource(file), { shares, restart() {} }));
      expect(message).toMatch(/^rebuildCluster: the snapshot was written by.*No server was changed$/);
      for (const { vault } of nodes) expect((await vault.sys.sealStatus()).initialized).toBe(false);
    });
});
