/** After a restore with `restart`, and any step that it leaves to the operator, every voter can restart and lead. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  addNode,
  demoteNode,
  findLeader,
  promoteNode,
  type RestoreSnapshotOptions,
  rekeyCluster,
  removeNode,
  restoreSnapshot,
} from '../../../src/lifecycle/index.ts';
import { fillDisk } from '../../servers/full-disk.ts';
import {
  type Flavor,
  initAndUnseal,
  type ServerNode,
  startCluster,
  unsealWith,
} from '../../servers/index.ts';
import { createUserSql, startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';
import { startTransitSeal, type TransitSeal } from '../live/transit-seal.ts';

const tlsRecord = 'sys/raw/core/raft/tls';
const polling = { timeout: 60_000, interval: 250 };

async function startKms(flavor: Flavor): Promise<TransitSeal> {
  const kms = await startTransitSeal(flavor);
  onTestFinished(() => kms.stop());
  return kms;
}

function sealStanza({ seal: { type, ...fields } }: TransitSeal): string {
  return [
    `seal "${type}" {`,
    ...Object.entries(fields).map(([key, value]) => `${key} = "${value}"`),
    '}',
  ].join('\n');
}

async function start(flavor: Flavor, kms: TransitSeal | undefined, count = 3) {
  const extra = `raw_storage_endpoint = true\n${kms ? sealStanza(kms) : ''}`;
  const servers = await startCluster({
    flavor: flavor.id,
    nodes: count,
    tls: true,
    timing: 'restore',
    extra,
    env: kms?.env,
  });
  onTestFinished(() => servers.stop());
  showLogsIfThisTestFails(servers);
  const { nodes, caPem: ca = '' } = servers;
  const { keys, rootToken } = await initAndUnseal(servers, {
    shares: 3,
    threshold: 2,
    autoUnseal: kms !== undefined,
  });
  const vault = new VaultClient({
    address: servers.first.address,
    nodes: nodes.map(({ address }) => address),
    token: rootToken,
    tls: { ca },
  });
  const own = { token: rootToken, shares: kms ? [] : keys.slice(0, 2) };
  let valid = own;
  const leader = () => findLeader(vault.withToken(valid.token), { timeoutMs: 60_000 });
  const leaderNode = async () => {
    const [address] = (await leader()).nodes;
    return nodes.find(node => node.address === address) as ServerNode;
  };
  const standby = async () => {
    const active = await leaderNode();
    return nodes.findLast(node => node !== active) as ServerNode;
  };
  const probe = async (node: VaultClient) =>
    (await node.withToken(valid.token).read('secret/app'))?.data !== undefined;

  /** Returns a backup with an engine that the cluster then loses. */
  async function backUp() {
    await vault.sys.mounts.enable('secret', { type: 'kv' });
    await vault.write('secret/app', { a: 1 });
    const snapshot = new Uint8Array(await new Response(await (await leader()).raft.snapshot()).arrayBuffer());
    await vault.sys.mounts.disable('secret');
    return { ...own, snapshot };
  }

  function restore(backup: Awaited<ReturnType<typeof backUp>>, more: RestoreSnapshotOptions = {}) {
    valid = backup;
    return restoreSnapshot(vault, backup.snapshot, {
      restart: ({ id }) => servers.node(id).restart(),
      shares: backup.shares,
      probe,
      ...more,
    });
  }

  async function restart(node: ServerNode) {
    await node.restart();
    await unsealWith(node, valid.shares);
  }

  async function replace(node: ServerNode) {
    await node.kill();
    await expect.poll(() => removeNode(vault, node.id), polling).toBeDefined();
    rmSync(node.dataDir, { recursive: true });
    mkdirSync(node.dataDir);
    await node.start();
    await addNode(
      vault,
      { id: node.id, vault: vault.withNode(node.address) },
      { ...(!kms && { shares: valid.shares }), tls: { leader_ca_cert: ca } },
    );
  }

  async function expectAllFollow() {
    const write = async () => {
      const active = await leader();
      await active.write('secret/later', { a: 1 });
      return Number((await active.sys.leader()).raft_committed_index);
    };
    await expect.poll(write, polling).toBeGreaterThan(0);
    const index = await write();
    for (const node of nodes.map(({ address }) => vault.withNode(address))) {
      await expect
        .poll(async () => Number((await node.sys.leader()).raft_applied_index), polling)
        .toBeGreaterThanOrEqual(index);
      await expect.poll(() => probe(node), polling).toBe(true);
    }
  }

  /** Restarts the leader until each node has led. A standby that has led misses a write, so that it cannot win again. */
  async function expectEachRestartsAndLeads() {
    await expectAllFollow();
    for (const led = new Set<ServerNode>(); led.size < nodes.length; await expectAllFollow()) {
      const active = await leaderNode();
      led.add(active);
      const rivals = led.size === 2 ? [...led].filter(node => node !== active) : [];
      for (const rival of rivals) await rival.stop();
      await (await leader()).write('secret/later', { a: 2 });
      await (rivals.length > 0 ? active.kill() : active.stop());
      for (const rival of rivals) await restart(rival);
      await leader();
      await restart(active);
    }
  }

  return {
    flavor,
    kms,
    servers,
    vault,
    keys,
    standby,
    backUp,
    restore,
    restart,
    replace,
    expectAllFollow,
    expectEachRestartsAndLeads,
  };
}

type Cluster = Awaited<ReturnType<typeof start>>;

async function backUpAnother(flavor: Flavor, kms: TransitSeal | undefined) {
  const other = await start(flavor, kms, 1);
  const backup = { ...(await other.backUp()), tlsKey: await tlsKeyOf(other) };
  await other.servers.first.kill();
  return backup;
}

async function tlsKeyOf({ vault }: Cluster): Promise<string> {
  return Object((await vault.read(tlsRecord))?.data).value;
}

/**
 * Servers rotate their raft TLS key once a day, so the backup gets another cluster's key instead. With the counter 0,
 * which is their own, running nodes never load it, and lock out every node that restarts.
 */
async function backUpWithOtherTlsKey(cluster: Cluster, counter: number) {
  const { tlsKey } = await backUpAnother(cluster.flavor, undefined);
  const current = await tlsKeyOf(cluster);
  await cluster.vault.write(tlsRecord, { value: tlsKey.replace('"term":0', `"term":${counter}`) });
  const backup = await cluster.backUp();
  await cluster.vault.write(tlsRecord, { value: current });
  // Standbys load the record every ten seconds.
  if (counter !== 0) await setTimeout(11_000);
  return backup;
}

const finished = { state: 'applied', nextSteps: [] };
const starting = (...words: string[]) => words.map(first => expect.stringMatching(new RegExp(`^${first}`)));
const shareNotes = starting('the key shares of', 'keep the shares', 'if a holder has left');

async function withBrokenVoter(cluster: Cluster, damage: (node: ServerNode) => unknown) {
  const backup = await backUpWithOtherTlsKey(cluster, 0);
  const broken = await cluster.standby();
  // A server whose disk fills up right after a write tends to exit, and not to get stuck.
  await setTimeout(3000);
  await damage(broken);
  expect(await failure(cluster.restore(backup))).toMatchObject({ code: 'QUORUM_AT_RISK' });
  await cluster.vault.write('cubbyhole/app', { a: 1 });
  expect((await cluster.restore(backup, { allowDowntime: true })).nextSteps).toEqual(
    starting(`${broken.address} .* replace it`),
  );
  await cluster.replace(broken);
}

/** Ends a restore while its `at`th node is stopped, or with 0 right after the upload. */
async function interrupt(cluster: Cluster, at: number) {
  const backup = await backUpWithOtherTlsKey(cluster, 0);
  const abort = new AbortController();
  let count = 0;
  const { code, message } = await failure(
    cluster.restore(backup, {
      signal: abort.signal,
      onProgress: ({ phase }) => at === 0 && phase === 'apply' && abort.abort(),
      async restart({ id }) {
        await cluster.servers.node(id).stop();
        await (++count === at ? abort.abort() : cluster.servers.node(id).start());
      },
    }),
  );
  expect(code).toBe('ABORTED');
  // No operator is quicker than the servers are to apply the snapshot.
  if (at === 0) await setTimeout(10_000);
  return { backup, message };
}

/** Replaces the audit block of every OpenBao node, and reloads the configuration. */
function declareAudit({ servers }: Cluster, name: string, file: string) {
  for (const node of servers.nodes) {
    const rest = readFileSync(node.configPath, 'utf8').replace(/^audit .*$/m, '');
    writeFileSync(node.configPath, `${rest}\naudit "file" "${name}" { options { file_path = "${file}" } }\n`);
    node.signal('SIGHUP');
  }
}

async function movedAuditFile(cluster: Cluster, hasDeadVoter = false) {
  const { flavor, kms, servers, vault, backUp, restore } = cluster;
  const pathOf = (file: string) => join(dirname(servers.first.configPath), file);
  const devices = async () => Object.keys(await vault.withReads('leader').sys.audit.list());
  async function auditTo(name: string, file: string) {
    if (flavor.product === 'openbao') declareAudit(cluster, name, pathOf(file));
    else {
      for (const device of await devices()) await vault.sys.audit.disable(device);
      await vault.sys.audit.enable(name, { type: 'file', options: { file_path: pathOf(file) } });
    }
    await expect.poll(devices, polling).toEqual([`${name}/`]);
  }
  await auditTo('file-1', 'old.log');
  const backup = await backUp();
  await auditTo('moving', 'moving.log');
  await auditTo('file-1', 'new.log');
  if (flavor.product === 'openbao') {
    // With auto-unseal, the devices cannot be compared.
    if (kms) await expect(restore(backup)).rejects.toThrow('set "allowAuditMismatch"');
    const options = { timeoutMs: 30_000, allowAuditMismatch: kms !== undefined };
    const { code, message } = await failure(restore(backup, options));
    expect(message).toContain('audit configuration');
    // If that is overruled, the cluster stops until the error's advice is followed.
    expect(code).toBe(kms ? 'NOT_CONVERGED' : 'RESTORE_NOT_APPLIED');
    declareAudit(cluster, 'file-1', pathOf('old.log'));
    if (kms) {
      for (const node of servers.nodes) await cluster.restart(node);
      return;
    }
    await expect(restore(backup)).rejects.toThrow('set "allowAuditMismatch"');
    if (hasDeadVoter) {
      const dead = await cluster.standby();
      await dead.kill();
      const { nodes } = await restore(backup, { allowAuditMismatch: true, allowDowntime: true });
      expect(nodes.filter(({ state }) => state === 'applied')).toHaveLength(2);
      return await cluster.replace(dead);
    }
    await auditTo('renamed', 'old.log');
  }
  expect(await restore(backup)).toMatchObject(finished);
}

async function postgresRoles({ vault, backUp, restore }: Cluster) {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  const loginAt = async (path: string) => Object((await vault.withReads('leader').read(`db/${path}`))?.data);
  await vault.sys.mounts.enable('db', { type: 'database' });
  await vault.write('db/config/shop', { ...postgres.connection, allowed_roles: ['*'] });
  await vault.write('db/roles/app', { db_name: 'shop', creation_statements: [createUserSql] });
  await vault.write('db/static-roles/legacy', {
    db_name: 'shop',
    username: 'legacy',
    rotation_period: '24h',
  });
  const backup = await backUp();
  await vault.write('db/rotate-role/legacy', {});
  const user = await loginAt('creds/app');
  await vault.write('db/rotate-root/shop', {});

  const nextSteps = starting('reconcile db/, .* root password .* Rotate each static role .* Drop the users');
  expect(await restore(backup)).toMatchObject({ ...finished, nextSteps });
  await expect(vault.write('db/rotate-role/legacy', {})).rejects.toThrow('password authentication failed');
  expect(await postgres.canLogIn(await loginAt('static-creds/legacy'))).toBe(false);
  await postgres.sql("ALTER ROLE vault PASSWORD 'reset'");
  await vault.write('db/config/shop', { ...postgres.connection, password: 'reset' });
  await vault.write('db/rotate-role/legacy', {});
  expect(await postgres.canLogIn(await loginAt('static-creds/legacy'))).toBe(true);
  await vault.write('sys/leases/revoke-prefix/db/creds/app', { sync: true });
  expect(await postgres.canLogIn(user)).toBe(true);
}

const rows: Record<string, (cluster: Cluster) => Promise<void>> = {
  async 'a backup from before a rotation of the raft TLS key'(cluster) {
    expect(await cluster.restore(await backUpWithOtherTlsKey(cluster, 2))).toMatchObject(finished);
  },
  async 'a backup from before a rekey'({ vault, keys, backUp, restore }) {
    const backup = await backUp();
    await rekeyCluster(vault, {
      backup: false,
      shares: keys,
      secret_shares: 5,
      secret_threshold: 3,
      keyStore: memoryStore(),
    });
    expect(await restore(backup, { force: true })).toMatchObject({ ...finished, nextSteps: shareNotes });
  },
  async "another cluster's backup, at first with wrong shares or a wrong KMS key"({
    flavor,
    kms,
    keys,
    restore,
  }) {
    const backup = await backUpAnother(flavor, kms);
    const wrong = kms
      ? await backUpAnother(flavor, await startKms(flavor))
      : { ...backup, shares: [...keys] };
    expect((await failure(restore(wrong, { force: true }))).code).toBe(
      kms ? 'RESTORE_NOT_APPLIED' : 'SHARES_REJECTED',
    );
    const nextSteps = [...starting('if .* nothing but its KMS'), ...shareNotes];
    expect(await restore(backup, { force: true })).toMatchObject({ ...finished, nextSteps });
  },
  'a moved audit file': movedAuditFile,
  'changes to PostgreSQL roles': postgresRoles,
  'a node that is down': cluster => withBrokenVoter(cluster, node => node.kill()),
  'a voter with a full disk': cluster => withBrokenVoter(cluster, fillDisk),
  async "an abort at each step, and the error's steps"(cluster) {
    for (const at of [0, 1, 2, 3]) {
      if (at > 0) await cluster.vault.sys.mounts.disable('secret');
      const { message } = await interrupt(cluster, at);
      for (const address of /in this order \((.*?)\)/.exec(message)?.[1]?.split(', ') ?? [])
        await cluster.restart(cluster.servers.nodes.find(node => node.address === address) as ServerNode);
      await cluster.expectAllFollow();
    }
  },
  async 'a kill at each step, and a second run'(cluster) {
    const restart = cluster.kms ? 'restart' : 'restart and unseal';
    for (const at of [0, 1, 2, 3]) {
      if (at > 0) await cluster.vault.sys.mounts.disable('secret');
      const { backup } = await interrupt(cluster, at);
      for (const node of cluster.servers.nodes) if (node.pid === undefined) await cluster.restart(node);
      await expect
        .poll(() => cluster.vault.write('cubbyhole/app', { a: 1 }).then(() => true), polling)
        .toBe(true);
      const { nextSteps } = await cluster.restore(backup, { allowDowntime: true });
      // After two restarts, the old leader is locked out, and looks like any other voter that applies no writes.
      expect(nextSteps).toEqual(at === 2 ? starting(`.* behind: ${restart} it, .* then restart it`) : []);
      for (const node of cluster.servers.nodes.filter(({ address }) => nextSteps[0]?.startsWith(address))) {
        await cluster.restart(node);
        await cluster.expectAllFollow();
        await cluster.restart(node);
      }
      await cluster.expectAllFollow();
    }
  },
};

async function changedRoles({ vault, standby, backUp, restore }: Cluster) {
  const { id } = await standby();
  const roleOf = async () => (await vault.raft.autopilot.state())?.servers[id]?.node_type;
  const asVoter = await backUp();
  await demoteNode(vault, id);
  const asNonVoter = await backUp();
  expect(await restore(asVoter, { allowDowntime: true })).toMatchObject(finished);
  await expect.poll(roleOf, polling).toBe('non-voter');
  await expect.poll(() => promoteNode(vault, id), polling).toBeDefined();
  expect(await restore(asNonVoter)).toMatchObject(finished);
  await expect.poll(roleOf, polling).toBe('voter');
}

describeOnServers('restoreSnapshot with "restart"', flavor => {
  const table = Object.entries({
    ...rows,
    ...(flavor.product === 'openbao' && {
      'changed roles': changedRoles,
      'an audit file that was moved back, with a dead voter': (cluster: Cluster) =>
        movedAuditFile(cluster, true),
    }),
  });
  describe.each(['shamir', 'transit'])('and a %s seal', seal => {
    it.for(table)('leaves the cluster ready after %s', { timeout: 600_000, retry: 0 }, async ([, run]) => {
      const cluster = await start(flavor, seal === 'shamir' ? undefined : await startKms(flavor));
      await run(cluster);
      await cluster.expectEachRestartsAndLeads();
    });
  });
});
