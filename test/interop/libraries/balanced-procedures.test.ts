/** Through a round-robin HAProxy, each procedure works, or names the load balancer and leaves every node unharmed. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { initAndUnseal, plainRequest, startCluster, unsealWith, waitUntil } from '../../servers/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { snapshotOf } from '../../unit/lifecycle/snapshot-reader/random-tree.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';
import { startHaproxy } from './start-proxies.ts';

const init = { secret_shares: 3, secret_threshold: 2 };

/** Starts three voters and a spare node. */
async function startSite(flavor: 'openbao-2.7.2' | 'vault-2.0.1') {
  const cluster = await startCluster({ flavor, nodes: 4, timing: 'restore' });
  const members = cluster.nodes.slice(0, 3);
  const { rootToken: token, keys } = await initAndUnseal(
    { ...cluster, nodes: members },
    { shares: 3, threshold: 2 },
  );
  const connect = (address: string, ...nodes: string[]) => new VaultClient({ address, nodes, token });
  const direct = connect(cluster.first.address, ...members.map(({ address }) => address)).withReads('leader');
  await direct.sys.mounts.enable('plain', { type: 'kv' });
  await direct.sys.auth.enable('approle', { type: 'approle' });
  await direct.write('auth/approle/role/app', { token_ttl: '1h' });
  await direct.raft.autopilot.configure({ server_stabilization_time: '1s' });
  const restart = ({ id }: { readonly id: string }) => cluster.node(id).restart();
  const spare = { id: 'node4', vault: connect(cluster.node('node4').address) };
  return { cluster, members, token, shares: [...keys], connect, direct, restart, spare };
}

type Site = Awaited<ReturnType<typeof startSite>>;
type Procedure = (vault: VaultClient, site: Site) => Promise<unknown>;

async function damagedSince({ direct }: Site): Promise<Uint8Array> {
  await direct.write('plain/app', { value: 'backup' });
  const snapshot = await snapshotOf(await lifecycle.findLeader(direct));
  await direct.write('plain/app', { value: 'damaged' });
  return snapshot;
}

async function expectRestored({ direct }: Site): Promise<void> {
  expect(await direct.read('plain/app')).toMatchObject({ data: { value: 'backup' } });
}

const procedures: Readonly<Record<string, Procedure>> = {
  findLeader: vault => lifecycle.findLeader(vault, { timeoutMs: 3000 }),
  surveyCluster: vault => lifecycle.surveyCluster(vault),
  findRootTokens: vault => lifecycle.findRootTokens(vault),
  readKeyAges: vault => lifecycle.readKeyAges(vault),
  rotateSecretId: vault => lifecycle.rotateSecretId(vault, { role: 'app', store: id => void id.reveal() }),
  saveSnapshot: vault => lifecycle.saveSnapshot(vault, new MemoryStore().put('a')),
  takeBackup: vault => lifecycle.takeBackup(vault, new MemoryStore()),
  async recoverSecrets(vault, site) {
    await using backup = await lifecycle.openSnapshot(await damagedSince(site), { shares: site.shares });
    await lifecycle.recoverSecrets(vault, backup, { mount: 'plain', path: 'app', overwrite: true });
    await expectRestored(site);
  },
  rotateKeyring: vault => lifecycle.rotateKeyring(vault, { timeoutMs: 3000 }),
  withRootToken: (vault, { shares }) =>
    lifecycle.withRootToken(vault, shares, root => root.sys.keyStatus(), { timeoutMs: 3000 }),
  rehearseShares: (vault, { shares }) => lifecycle.rehearseShares(vault, shares, { timeoutMs: 3000 }),
  async rekeyCluster(vault, site) {
    const keyStore = memoryStore();
    await lifecycle.rekeyCluster(
      vault,
      { backup: false, ...init, shares: site.shares, keyStore },
      { timeoutMs: 3000 },
    );
    site.shares = [...keyStore.keys!.keys];
  },
  bootstrapCluster: (vault, { token }) =>
    lifecycle.bootstrapCluster(
      [{ id: 'node1', vault }],
      { init, onKeys() {}, mounts: { more: { type: 'kv' } } },
      { token, timeoutMs: 5000 },
    ),
  upgradeCluster: (vault, { shares, restart }) =>
    lifecycle.upgradeCluster(vault, { shares, restart }, { timeoutMs: 5000 }),
  migrateSeal: (vault, { shares, restart }) =>
    lifecycle.migrateSeal(
      [{ id: 'node1', vault }],
      { backup: false, from: 'shamir', to: 'transit', shares, restart },
      { timeoutMs: 5000 },
    ),
  async 'a membership change'(vault, { spare, shares, cluster }) {
    await lifecycle.addNode(vault, spare, { shares });
    if (cluster.flavor.product === 'openbao') {
      await lifecycle.demoteNode(vault, spare.id);
      await lifecycle.promoteNode(vault, spare.id);
    }
    await lifecycle.removeNode(vault, spare.id);
    const node = cluster.node(spare.id);
    await node.kill();
    const data = join(cluster.folder, node.id, 'data');
    rmSync(data, { recursive: true });
    mkdirSync(data);
    await node.start();
  },
  async 'removeNode of the leader'(vault, { direct }) {
    const { servers } = await direct.raft.configuration();
    await lifecycle.removeNode(vault, servers.find(({ leader }) => leader)!.node_id, { stepDown: true });
  },
  async revokeRootToken(vault, { direct }) {
    const { client_token } = await direct.auth.token.create({ policies: ['root'] });
    await direct.sys.policies.write('admin', 'path "*" { capabilities = ["read", "update"] }');
    const admin = await direct.auth.token.create({ policies: ['admin'] }, { orphan: true });
    await lifecycle.revokeRootToken(vault.withToken(client_token), {
      successor: vault.withToken(admin.client_token),
    });
  },
  async unsealNode(vault, { members, shares }) {
    await Promise.all(members.map(node => node.restart()));
    try {
      await lifecycle.unsealNode(vault, shares, { timeoutMs: 5000 });
    } finally {
      for (const node of members) await unsealWith(node, shares);
    }
  },
  async restoreSnapshot(vault, site) {
    await lifecycle.restoreSnapshot(vault, await damagedSince(site), { timeoutMs: 20_000 });
    await expectRestored(site);
  },
};

async function expectUnharmed({ cluster, members, token, direct, shares }: Site): Promise<void> {
  await lifecycle.findLeader(direct, { timeoutMs: 60_000 });
  const ceremonies =
    cluster.flavor.product === 'openbao'
      ? ['sys/rotate/root/init', 'sys/generate-root-token/attempt']
      : ['sys/rekey/init', 'sys/generate-root/attempt'];
  for (const node of members) {
    expect((await plainRequest(node, 'GET', 'sys/seal-status')).body).toMatchObject({ sealed: false });
    for (const path of ceremonies) {
      const { text } = await waitUntil(`${node.id} serves ${path}`, async () => {
        const response = await plainRequest(node, 'GET', path, { token });
        return response.status < 400 && response;
      });
      expect(text, `${node.id}: ${path}`).not.toContain('"started":true');
    }
  }
  const { servers } = await direct.raft.configuration();
  expect(servers.map(({ voter }) => voter)).toEqual([true, true, true]);
  expect((await lifecycle.rehearseShares(direct, shares)).wrong).toEqual([]);
}

/** Without the HTTP health check, sealed nodes stay in the pool. */
const withSealedNodes = (config: string): string => config.replace(/ *option httpchk.*\n/, '');

const needLeader = ['findLeader', 'readKeyAges', 'rotateKeyring', 'withRootToken', 'rehearseShares'];
/** A rekey reads only the start of a snapshot, which can close its connection to the leader. */
const mayReconnect = ['rekeyCluster'];
const needOwnAddress = ['upgradeCluster', 'migrateSeal', 'restoreSnapshot', 'removeNode of the leader'];

describe.each([
  ['openbao-2.7.2', 'http', ['unsealNode', 'rehearseShares', 'rekeyCluster']],
  ['openbao-2.7.2', 'tcp', mayReconnect],
  ['vault-2.0.1', 'http', ['unsealNode']],
  ['vault-2.0.1', 'tcp', mayReconnect],
] as const)('on %s behind HAProxy in mode %s,', (flavor, mode, failing) => {
  let site: Site;
  beforeAll(async () => {
    site = await startSite(flavor);
    return () => site.cluster.stop();
  });

  it.for(Object.entries(procedures))(
    '%s works, or names the balancer',
    { timeout: 300_000 },
    async ([name, run]) => {
      // The procedure begins once at each node, the last time at the leader.
      for (const turns of [0, 1, 2]) {
        // A new proxy has no connections to reuse.
        await using proxy = await startHaproxy(site.cluster, mode, withSealedNodes);
        const isLeaderTurn = async () =>
          (await plainRequest(proxy, 'GET', 'sys/leader')).body?.['is_self'] === true;
        await waitUntil('the balancer reaches the leader', isLeaderTurn);
        for (let turn = 0; turn < turns; turn++) await isLeaderTurn();
        const mayFail = [...needOwnAddress, ...failing, ...(mode === 'tcp' && turns < 2 ? needLeader : [])];
        const outcome = await run(site.connect(proxy.address), site).then(() => 'works', String);
        expect(outcome).toMatch(mayFail.includes(name) ? /^works$|load balancer/ : /^works$/);
        await expectUnharmed(site);
      }
    },
  );

  it.for(['initCluster', 'bootstrapCluster', 'restoreDrill'] as const)(
    '%s of empty nodes initializes only one, and works or names the balancer',
    async name => {
      await using cluster = await startCluster({ flavor, nodes: 3, timing: 'restore' });
      await using proxy = await startHaproxy(cluster, mode, withSealedNodes);
      const restart = async () => void (await Promise.all(cluster.nodes.map(one => one.restart())));
      const node = { id: 'node1', vault: new VaultClient({ address: proxy.address }), restart };
      const [keyStore, options] = [memoryStore(), { timeoutMs: 15_000 }];
      const drill = {
        source: await damagedSince(site),
        shares: site.shares,
        start: async () => ({ nodes: [node], stop: async () => {} }),
        login: (vault: VaultClient) => vault.withToken(site.token),
        canary: async (vault: VaultClient) => Boolean(await vault.read('plain/app')),
      };
      const running: Promise<unknown> = {
        initCluster: () => lifecycle.initCluster(node, init, { onKeys: keys => keyStore.save(keys) }),
        bootstrapCluster: () =>
          lifecycle.bootstrapCluster([node], { init, keyStore, revokeRootToken: false }, options),
        restoreDrill: () => lifecycle.restoreDrill(drill, options),
      }[name]();
      expect(await running.then(() => 'works', String)).toMatch(/^works$|load balancer/);
      const states = await Promise.all(cluster.nodes.map(one => plainRequest(one, 'GET', 'sys/init')));
      expect(states.filter(({ body }) => body?.['initialized'])).toHaveLength(1);
      if (name !== 'restoreDrill') expect(keyStore.keys?.keys).toHaveLength(3);
    },
  );

  // This is the last test, because it changes the members.
  it('replaceNode of a standby works', async () => {
    const { cluster, direct, spare, shares } = site;
    await using proxy = await startHaproxy(cluster, mode);
    const members = async () => (await direct.raft.configuration()).servers;
    const oldId = (await members()).find(({ leader }) => !leader)!.node_id;
    await lifecycle.replaceNode(site.connect(proxy.address), { oldId, node: spare, join: { shares } });
    const voters = (await members()).filter(({ voter }) => voter).map(({ node_id }) => node_id);
    expect(voters.sort()).toEqual(cluster.nodes.map(({ id }) => id).filter(id => id !== oldId));
  });
});

it.for(['http', 'tcp'] as const)(
  'saveSnapshot finds the leader of Vault with redact_addresses in mode %s',
  async mode => {
    await using cluster = await startCluster({
      flavor: 'vault-2.0.1',
      nodes: 3,
      extraListener: 'redact_addresses = true',
    });
    const { rootToken: token } = await initAndUnseal(cluster);
    // The check that the proxy has started takes the turn of the leader.
    await using proxy = await startHaproxy(cluster, mode);
    const saving = lifecycle.saveSnapshot(
      new VaultClient({ address: proxy.address, token }),
      new MemoryStore().put('a'),
    );
    expect(await saving).toMatchObject({ attempts: 1 });
  },
);

it('a rehearsal works through round robin if the standbys of OpenBao forward every request', async () => {
  await using cluster = await startCluster({ nodes: 3, disableStandbyReads: true });
  const { rootToken: token, keys } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
  await using proxy = await startHaproxy(cluster, 'http');
  const { proven } = await lifecycle.rehearseShares(new VaultClient({ address: proxy.address, token }), keys);
  expect(proven).toHaveLength(3);
});
