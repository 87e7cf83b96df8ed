import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { appRole } from '../../../src/index.ts';
import {
  findLeader,
  migrateSeal,
  renderSealConfig,
  unsealNode,
  upgradeCluster,
} from '../../../src/lifecycle/index.ts';
import { backupFolder } from '../../../src/node/index.ts';
import { prepareService } from '../../interop/libraries/service.ts';
import { clientOfAll, underLoad } from '../../interop/libraries/upgraded-cluster.ts';
import { fillDisk } from '../../servers/full-disk.ts';
import { flavors, initAndUnseal, selectedFlavors, startCluster, waitUntil } from '../../servers/index.ts';
import type { ServerNode } from '../../servers/server-node.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import { prepareUpgrader } from '../../unit/lifecycle/upgrade/upgrader.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

const slow = { timeout: 300_000, retry: 0 };
const procedures = ['a rolling restart', 'an upgrade', 'a seal migration'] as const;
const previous = { 'openbao-2.7.2': 'openbao-2.6.2', 'vault-2.0.1': 'vault-1.21.4' } as const;

type Change = (node: ServerNode) => void;

const blockAuditFile: Change = ({ auditLogPath }) => {
  rmSync(auditLogPath, { force: true, recursive: true });
  mkdirSync(auditLogPath);
};
const freeAuditFile: Change = ({ auditLogPath }) => rmSync(auditLogPath, { force: true, recursive: true });

async function startSite(flavor: keyof typeof previous, procedure: (typeof procedures)[number]) {
  const kms = procedure === 'a seal migration' ? await startTransitSeal(flavors[flavor]) : undefined;
  onTestFinished(() => kms?.stop());
  const isUpgrade = procedure === 'an upgrade';
  const cluster = await startCluster({
    flavor: isUpgrade ? previous[flavor] : flavor,
    nodes: 3,
    audit: true,
    env: kms?.env,
  });
  onTestFinished(() => cluster.stop());
  showLogsIfThisTestFails(cluster, 15);
  const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
  const root = clientOfAll(cluster).withToken(rootToken);
  if (flavor === 'vault-2.0.1')
    await root.write('sys/audit/file', { type: 'file', options: { file_path: 'audit.log' } });
  const { token, admin } = await prepareUpgrader(root);
  const configs = new Map(cluster.nodes.map(node => [node, readFileSync(node.configPath, 'utf8')]));
  const restarted: string[] = [];

  async function restartWith(change: Change, id: string): Promise<void> {
    const node = cluster.node(id);
    await node.stop();
    writeFileSync(node.configPath, configs.get(node) + (kms ? renderSealConfig(kms.seal) : ''));
    change(node);
    node.install(flavor);
    await node.start();
  }

  function run({ change = freeAuditFile, shares = keys, timeoutMs = 60_000, takeOver = false } = {}) {
    restarted.length = 0;
    const restart = ({ id }: { readonly id: string }): Promise<void> => {
      restarted.push(id);
      return restartWith(change, id);
    };
    const nodes = cluster.nodes.map(({ id, address }) => ({ id, vault: root.withNode(address) }));
    if (kms)
      return migrateSeal(
        nodes,
        { backup: false, from: 'shamir', to: 'transit', shares, restart },
        { timeoutMs },
      );
    const upgrade = isUpgrade && {
      to: `${flavors[flavor].version}-1`,
      backup: backupFolder(join(cluster.folder, 'backups')),
      admin: appRole(admin),
    };
    return upgradeCluster(
      root.withToken(token),
      { ...upgrade, shares, restart },
      { timeoutMs, takeOver, pauseMs: 0 },
    );
  }

  async function expectWrite(): Promise<void> {
    await (await findLeader(root, { timeoutMs: 15_000 })).write('cubbyhole/probe', { written: true });
  }

  /** Repairs, restarts and unseals the nodes that an error names, the last one first. */
  async function repair({ message }: Error): Promise<void> {
    const named = /Restarted nodes: ([^.]+)/.exec(message)?.[1]?.split(', ') ?? [];
    expect(named).toEqual([...new Set(restarted)]);
    for (const id of named.reverse()) {
      await restartWith(freeAuditFile, id);
      const node = root.withNode(cluster.node(id).address);
      await unsealNode(node, keys, { migrate: (await node.sys.sealStatus()).migration });
    }
  }

  async function finish(): Promise<void> {
    await run({ takeOver: true });
    await expectWrite();
    for (const address of root.nodes)
      expect(await root.withNode(address).sys.sealStatus()).toMatchObject({
        sealed: false,
        version: flavors[flavor].version,
        type: kms ? 'transit' : 'shamir',
      });
  }
  return { cluster, root, keys, restarted, run, expectWrite, repair, finish };
}

for (const flavor of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  if (!selectedFlavors().includes(flavor)) continue;

  describeOnServer(flavor, 'a planned change', ({ product }) => {
    it.for(procedures)(
      '%s restarts no node with a mistyped share, or while a disk is full',
      slow,
      async procedure => {
        const { cluster, keys, restarted, run, expectWrite, finish } = await startSite(flavor, procedure);
        const mistyped = await failure(run({ shares: [keys[0] as string, wrongShare(...keys)] }));
        expect([mistyped.code, restarted]).toEqual(['SHARES_REJECTED', []]);
        await expectWrite();

        // A server that is in the middle of a write exits, instead of getting stuck.
        await sleep(3000);
        const free = fillDisk(cluster.node('node3'));
        expect([(await failure(run({ timeoutMs: 3000 }))).code, restarted]).toEqual(['NOT_CONVERGED', []]);
        await expectWrite();
        free();
        await finish();
      },
    );

    it.for(procedures)('%s stops if restarted nodes cannot open the audit file', slow, async procedure => {
      const { restarted, run, expectWrite, repair, finish } = await startSite(flavor, procedure);
      const error = await failure(
        run({ change: blockAuditFile, timeoutMs: product === 'vault' ? 20_000 : 8000 }),
      );
      expect(error.message).toContain('post-unseal setup failed');
      // Vault shows the failure only when a node takes over, and by then the new version has changed the data.
      if (product === 'vault' && procedure === 'an upgrade')
        expect(error.message).toContain('A run needs an active node');
      else {
        expect(restarted).not.toContain('node1');
        await expectWrite();
      }
      if (product === 'vault' || procedure !== 'an upgrade') await repair(error);
      await expectWrite();
      await finish();
    });

    it(
      'a rolling restart returns the leadership to the last member, which raft passes over',
      slow,
      async () => {
        const { cluster, root, keys, restarted, run, expectWrite, repair } = await startSite(
          flavor,
          'a rolling restart',
        );
        const [second, last] = [cluster.node('node2'), cluster.node('node3')];
        await second.restart();
        await expectWrite();
        await root.sys.stepDown();
        await waitUntil(
          'node3 leads',
          async () => (await root.withNode(last.address).sys.leader()).is_self === true,
        );
        await unsealNode(root.withNode(second.address), keys);
        // An OpenBao standby serves reads with this device, because only the active node opens a new one.
        const addDirectory: Change = ({ configPath }) =>
          appendFileSync(configPath, 'audit "file" "new" { options = { file_path = "data" } }');
        const error = await failure(run({ change: product === 'vault' ? blockAuditFile : addDirectory }));
        expect(error.message).toContain('from node3, which is active again');
        expect(restarted).not.toContain('node3');
        await expectWrite();
        await repair(error);
        await expectWrite();
      },
    );

    it('an audit file can be moved as the manual says', slow, async () => {
      const { cluster, root, run, expectWrite } = await startSite(flavor, 'a rolling restart');
      const expectLoggedIn = async (file: string): Promise<void> => {
        await expectWrite();
        expect(Object.values((await (await findLeader(root)).read<object>('sys/audit')).data)).toMatchObject([
          { options: { file_path: file } },
        ]);
        const paths = cluster.nodes.map(({ folder }) => join(folder, file)).filter(path => existsSync(path));
        expect(paths.some(path => readFileSync(path, 'utf8').includes('cubbyhole/probe'))).toBe(true);
      };
      const edit =
        (from: RegExp, to: string): Change =>
        ({ configPath }) =>
          writeFileSync(configPath, readFileSync(configPath, 'utf8').replace(from, to));
      if (product === 'vault') {
        await root.write('sys/audit/moved', { type: 'file', options: { file_path: 'moved.log' } });
        await root.delete('sys/audit/file');
      } else {
        const device = /^audit .*?^}/ms;
        const page = readFileSync(
          new URL('../../../docs/reference/recovery-steps.md', import.meta.url),
          'utf8',
        );
        const [temporary = ''] = /^audit "file" "moving".*?^}/ms.exec(page) ?? [];
        await run({ change: edit(device, temporary.replace('/var/log/openbao/', '')) });
        await expectLoggedIn('moving.log');
        await run({ change: edit(/audit\.log/, 'moved.log') });
      }
      await expectLoggedIn('moved.log');
    });

    it('a healthy rolling restart fails no request and costs one election', slow, async () => {
      const { cluster, root, run } = await startSite(flavor, 'a rolling restart');
      const elections = (): number =>
        cluster.nodes.flatMap(
          ({ logPath }) => readFileSync(logPath, 'utf8').match(/acquired lock, enabling active/g) ?? [],
        ).length;
      const before = elections();
      // Such a standby forwards reads, like one whose setup has failed.
      const change: Change = ({ id, configPath }) => {
        if (product === 'openbao' && id === 'node3')
          appendFileSync(configPath, 'disable_standby_reads = true');
      };
      await underLoad(clientOfAll(cluster), await prepareService(root), async () =>
        expect(await run({ change })).toMatchObject({ unchecked: [] }),
      );
      expect(elections() - before).toBe(1);
    });
  });
}
