import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { changesBetween } from '../../../src/cluster/version-changes.ts';
import { openSession, VaultClient } from '../../../src/index.ts';
import {
  addNode,
  type BackupStore,
  findLeader,
  restoreDrill,
  restoreSnapshot,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import { upgradeCluster } from '../../../src/lifecycle/upgrade/upgrade-cluster.ts';
import type { UpgradePlan } from '../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { startHaproxy } from '../../interop/libraries/start-proxies.ts';
import {
  clientOfAll,
  startOldCluster,
  underLoad,
  versionsOf,
} from '../../interop/libraries/upgraded-cluster.ts';
import { freePort } from '../../servers/free-port.ts';
import { flavors, selectedFlavors, startCluster } from '../../servers/index.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { createTemplatedIdentities } from '../../unit/lifecycle/upgrade/templated-identities.ts';

const timeout = 600_000;
const quickly = { pauseMs: 0 };
const upgrades = [
  ['openbao-2.6.2', 'openbao-2.7.2'],
  ['vault-1.21.4', 'vault-2.0.1'],
] as const;

// The tests of an upgrade are split between the runs of its two servers.
for (const [from, to] of upgrades) {
  const { version, product } = flavors[to];

  if (selectedFlavors().includes(to))
    describeOnServer(to, `an upgrade from ${from} under load`, () => {
      it.for([
        ['three nodes with Shamir', { nodes: 3, autoUnseal: false }],
        ['five nodes with auto-unseal', { nodes: 5, autoUnseal: true }],
      ] as const)('loses no write and fails no read on %s', { timeout }, async ([, shape]) => {
        const { cluster, upgrader, login, plan, restarted } = await startOldCluster(from, to, shape);
        const { staleReads } = await underLoad(clientOfAll(cluster), login, () =>
          upgradeCluster(upgrader, plan),
        );
        expect(staleReads).toBe(0);
        expect(restarted).toHaveLength(shape.nodes);
        expect(await versionsOf(upgrader)).toEqual(Array(shape.nodes).fill(version));
      });

      it('loses no write and fails no read behind HAProxy', { timeout }, async () => {
        const { cluster, upgrader, login, plan } = await startOldCluster(from, to);
        await using proxy = await startHaproxy(cluster, 'http');
        // A standby of OpenBao 2.6 can return old data, so only "any" reads through it after a write.
        const reads = product === 'openbao' ? 'any' : undefined;
        const { staleReads } = await underLoad(
          new VaultClient({ address: proxy.address, reads }),
          login,
          () => upgradeCluster(upgrader, plan),
        );
        if (product === 'vault') expect(staleReads).toBe(0);
        expect(await versionsOf(upgrader)).toEqual([version, version, version]);
      });
    });

  if (selectedFlavors().includes(from))
    describeOnServer(from, `an upgrade to ${to}`, old => {
      it('stops at a partitioned node, can be rolled back, and resumes after interruptions', {
        timeout,
      }, async () => {
        const { cluster, root, upgrader, keys, plan, restarted } = await startOldCluster(from, to);
        const configs = new Map(cluster.nodes.map(node => [node, readFileSync(node.configPath, 'utf8')]));
        const wrongPort = `cluster_address = "127.0.0.1:${await freePort()}"`;
        const cutOffSecond: UpgradePlan['restart'] = (member, options) => {
          const node = cluster.node(member.id);
          if (restarted.length === 1)
            writeFileSync(
              node.configPath,
              configs.get(node)?.replace(/cluster_address = ".*"/, wrongPort) ?? '',
            );
          return plan.restart(member, options);
        };
        const error = await failure(
          upgradeCluster(upgrader, { ...plan, restart: cutOffSecond }, { ...quickly, timeoutMs: 30_000 }),
        );
        expect(error.message).toMatch(new RegExp(`must reach raft index.*Rollback: ${version} has not led`));
        expect(restarted).toHaveLength(2);

        for (const node of restarted.splice(0).reverse().map(cluster.node)) {
          writeFileSync(node.configPath, configs.get(node) ?? '');
          node.install(from);
          await node.restart();
          await unsealNode(root.withNode(node.address), keys);
          const { nextSteps } = await upgradeCluster(upgrader, plan, { planOnly: true });
          const isMixed = (await versionsOf(root)).includes(version);
          expect(nextSteps.join().includes(`${version} has not led`)).toBe(isMixed);
        }
        // After a rolling restart, one of the rolled-back nodes is the leader.
        await upgradeCluster(
          upgrader,
          { shares: keys, restart: ({ id }) => cluster.node(id).restart() },
          quickly,
        );
        expect(await versionsOf(root)).toEqual([old.version, old.version, old.version]);

        const stopOnly: UpgradePlan['restart'] = ({ id }) => cluster.node(id).stop();
        for (const last of [plan.restart, stopOnly]) {
          const stop = new AbortController();
          const restart: UpgradePlan['restart'] = async (member, options) => {
            await last(member, options);
            stop.abort();
          };
          const aborted = await failure(
            upgradeCluster(upgrader, { ...plan, restart }, { ...quickly, signal: stop.signal }),
          );
          expect(aborted.code).toBe('ABORTED');
        }
        await upgradeCluster(upgrader, plan, quickly);
        expect(restarted.sort()).toEqual(['node1', 'node2', 'node3']);
        expect(await versionsOf(root)).toEqual([version, version, version]);
      });

      it('can be rolled back from its backup if it fails after a new-version node was leader', {
        timeout,
      }, async () => {
        const { cluster, root, upgrader, keys, plan, restarted } = await startOldCluster(from, to);
        await root.kv('secret').write('canary', { alive: true });
        const { id: rootToken } = await root.auth.token.lookupSelf();
        const restart: UpgradePlan['restart'] = async (member, options) => {
          if (restarted.length < 2) return await plan.restart(member, options);
          await cluster.node(member.id).stop();
          await findLeader(root, { timeoutMs: 60_000 });
          throw new Error('the package could not be installed');
        };
        const { message } = await failure(upgradeCluster(upgrader, { ...plan, restart }, quickly));
        expect(message).toContain(`Rollback: ${version} has led already, so never start ${old.version}`);
        const downgrade = await failure(upgradeCluster(upgrader, { ...plan, to: old.version }));
        expect(downgrade.message).toContain(`Rollback: ${version} has led already`);
        for (const node of cluster.nodes) await node.stop();

        await using empty = await startCluster({ flavor: from, nodes: 3, timing: 'restore' });
        const [first, ...others] = empty.nodes.map(({ id, address }) => ({
          id,
          vault: new VaultClient({ address }),
        }));
        const vault = first?.vault as VaultClient;
        const temporary = await vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
        await unsealNode(vault, temporary.keys);
        await findLeader(vault, { timeoutMs: 60_000 });
        const snapshot = /restore (\S+) by force/.exec(message)?.[1] ?? '';
        await restoreSnapshot(
          vault.withToken(temporary.root_token),
          () => (plan.backup as BackupStore).read(snapshot),
          { force: true },
        );
        await empty.first.restart();
        await unsealNode(vault, keys);
        const restored = vault.withToken(rootToken);
        for (const other of others) await addNode(restored, other, { shares: keys });
        for (const { address } of empty.nodes) {
          const node = new VaultClient({ address, token: rootToken });
          expect((await node.sys.sealStatus()).version).toBe(old.version);
          expect((await node.kv('secret').get('canary')).data).toEqual({ alive: true });
        }
      });

      it('names in its dry run exactly the identities that lose access', { timeout }, async () => {
        const { root, upgrader, plan } = await startOldCluster(from, to, { nodes: 1 });
        const { expected, namedIn, denied } = await createTemplatedIdentities(root, product);
        expect(await denied()).toEqual(product === 'openbao' ? expect.not.arrayContaining(['shop/api']) : []);
        const { nextSteps, unchecked } = await upgradeCluster(upgrader, plan, { planOnly: true });
        expect([namedIn(nextSteps), unchecked]).toEqual([expected, []]);
        const { message } = await failure(upgradeCluster(upgrader, { ...plan, allowDowntime: true }));
        expect([namedIn([message]), await versionsOf(root)]).toEqual([expected, [old.version]]);
        const done = await upgradeCluster(upgrader, {
          ...plan,
          allowDowntime: true,
          allowAccessChanges: true,
        });
        expect([namedIn(done.nextSteps), await denied()]).toEqual([expected, expected]);
      });

      it('of a single node drops only the expected plugins, and its backup restores on both versions', {
        timeout,
      }, async () => {
        const { root, keys, login, plan } = await startOldCluster(from, to, { nodes: 1 });
        const catalog = async () =>
          (await root.read<Record<'auth' | 'secret' | 'database', string[]>>('sys/plugins/catalog')).data;
        const before = await catalog();
        await root.kv('secret').write('canary', { alive: true });
        await using admin = await openSession(root, plan.admin as NonNullable<UpgradePlan['admin']>);
        expect((await failure(upgradeCluster(admin, plan))).code).toBe('QUORUM_AT_RISK');
        const { backup, unchecked, nextSteps } = await upgradeCluster(admin, {
          ...plan,
          admin: undefined,
          allowDowntime: true,
        });
        expect(unchecked).toEqual([]);
        expect(nextSteps.join()).not.toContain('does not work');

        const after = await catalog();
        const removedPlugins = (kind: keyof typeof after) =>
          before[kind].filter(name => !after[kind].includes(name));
        const { auth = [], secret = [] } = changesBetween(product, old.version, version)[0]?.removed ?? {};
        expect([removedPlugins('auth'), removedPlugins('secret'), removedPlugins('database')]).toEqual([
          auth,
          secret,
          [],
        ]);

        for (const flavor of [from, to]) {
          await using empty = await startCluster({ flavor, timing: 'restore' });
          const node = { id: 'node1', vault: clientOfAll(empty), restart: () => empty.first.restart() };
          await restoreDrill({
            source: () => (plan.backup as BackupStore).read(backup?.snapshot ?? ''),
            start: async () => ({ nodes: [node], stop: () => empty.first.kill() }),
            shares: keys,
            login: async vault =>
              vault.withToken(
                (await vault.auth.approle().login({ role_id: login.roleId, secret_id: login.secretId }))
                  .client_token,
              ),
            canary: async vault => (await vault.kv('secret').get('canary')).data['alive'] === true,
          });
        }
      });
    });
}
