import { afterEach, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { isVaultError } from '../../src/core/errors.ts';
import { findLeader, openSnapshot, recoverSecrets, restoreSnapshot } from '../../src/lifecycle/index.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadyOptions, type ReadySubject, startReady } from './shared.ts';
import { type SubjectNode, target } from './target.ts';

let subject: ReadySubject;
afterEach(async () => await subject.stop());

/** Starts three nodes, and returns a root client that waits by their clock. */
async function startThree(options: ReadyOptions = {}): Promise<VaultClient> {
  subject = await startReady({ nodes: 3, ...options });
  return subject.connect({ token: subject.rootToken, clock: subject.clock });
}

/** The leader does not respond while it restores, so the fake's time has to pass during a request too. */
async function whileTimePasses<Result>(work: Promise<Result>): Promise<Result> {
  const ticker = setInterval(() => subject.fake?.clock.advance(100), 1);
  return await work.finally(() => clearInterval(ticker));
}

async function snapshotOf(vault: VaultClient): Promise<Uint8Array> {
  const leader = await findLeader(vault, { timeoutMs: 30_000 });
  return new Uint8Array(await new Response(await leader.raft.snapshot()).arrayBuffer());
}

async function restart(node: SubjectNode): Promise<void> {
  await node.kill();
  await node.start();
  await subject.unseal(node);
}

const restored = { payroll: 403, team: 200 };
const mistaken = { payroll: 200, team: 404 };

/** Takes a snapshot, then widens a policy and disables an engine. `served` reads through each node with an ordinary token. */
async function makeMistakes(
  vault: VaultClient,
): Promise<{ readonly snapshot: Uint8Array; served(): Promise<unknown[]> }> {
  const allow = (...paths: string[]): Promise<void> =>
    vault.sys.policies.write(
      'app',
      paths.map(path => `path "${path}/*" { capabilities = ["read"] }`).join('\n'),
    );
  for (const mount of ['payroll', 'team']) {
    await vault.sys.mounts.enable(mount, { type: 'kv' });
    await vault.kv1(mount).write('db', { word: 'x' });
  }
  await allow('team');
  const { client_token: token } = await vault.auth.token.create({ policies: ['app'] });
  const snapshot = await snapshotOf(vault);
  await allow('team', 'payroll');
  await vault.sys.mounts.disable('team');

  const read = (address: string, mount: string): Promise<unknown> =>
    subject
      .connect({ token })
      .withNode(address)
      .read(`${mount}/db`)
      .then(
        () => 200,
        (error: unknown) => (isVaultError(error) && 'status' in error ? error.status : error),
      );
  const served = (): Promise<unknown[]> =>
    Promise.all(
      vault.nodes.map(async node => ({
        payroll: await read(node, 'payroll'),
        team: await read(node, 'team'),
      })),
    );
  await subject.eventually('every node serves the mistakes', async () =>
    (await served()).every(one => JSON.stringify(one) === JSON.stringify(mistaken)),
  );
  return { snapshot, served };
}

it('restoreSnapshot with "rejectOtherCluster" rejects the snapshot of another cluster, and accepts its own after a rotation and a restart', async () => {
  subject = await startReady({ timing: 'restore' });
  const foreign = await snapshotOf(subject.connect({ token: subject.rootToken, clock: subject.clock }));
  await subject.stop();
  subject = await startReady({ timing: 'restore' });
  const vault = subject.connect({ token: subject.rootToken, clock: subject.clock });
  const own = await snapshotOf(vault);
  await vault.write('sys/rotate', {});
  await restart(subject.nodes[0] as SubjectNode);
  const options = { rejectOtherCluster: true, force: true, timeoutMs: 30_000 };
  expect((await failure(restoreSnapshot(vault, foreign, options))).code).toBe('CLUSTER_MISMATCH');
  const report = await whileTimePasses(restoreSnapshot(vault, own, options));
  expect(report.nodes).toMatchObject([{ state: 'applied' }]);
});

it('restoreSnapshot reports standbys that still serve pre-restore policies and mounts, and refreshes those standbys if given the key shares', async () => {
  const vault = await startThree({ timing: 'restore' });
  const { snapshot, served } = await makeMistakes(vault);
  const standby = fact('standbyAfterRestore');

  const plain = await whileTimePasses(restoreSnapshot(vault, snapshot));
  expect(plain.nodes.map(({ state, stale }) => (stale ? 'stale' : state)).sort()).toEqual([
    'applied',
    standby,
    standby,
  ]);
  expect(await served()).toEqual(plain.nodes.map(({ stale }) => (stale ? mistaken : restored)));
  expect(plain.state).toBe(standby === 'stale' ? 'restart-needed' : 'applied');
  for (const { address, stale } of plain.nodes)
    expect(plain.nextSteps.join().includes(address)).toBe(stale === true);

  const complete = await whileTimePasses(restoreSnapshot(vault, snapshot, { shares: subject.unsealKeys }));
  expect(complete).toMatchObject({ state: 'applied', leader: plain.leader, nextSteps: [] });
  expect(await served()).toEqual([restored, restored, restored]);
});

it('restoreSnapshot advises an extra restart for a node that was down, because on OpenBao it rejoins with pre-restore mounts', async () => {
  const vault = await startThree({ timing: 'restore' });
  const { snapshot, served } = await makeMistakes(vault);
  const [down] = (await subject.standbys()) as [SubjectNode];
  const at = vault.nodes.indexOf(down.address);
  const isStale = fact('standbyAfterRestore') === 'stale';
  await down.kill();

  const { leader, nodes, nextSteps } = await whileTimePasses(restoreSnapshot(vault, snapshot));
  expect(nodes[at]).toEqual({ address: down.address, state: 'away' });
  const steps = nextSteps.filter(step => step.includes(down.address));
  expect(steps.map(step => step.includes('then restart it'))).toEqual([true]);

  const caughtUp = async (): Promise<unknown> => {
    const { raft_committed_index: goal = 0 } = await vault.withNode(leader).sys.leader();
    await subject.eventually('the node has the restored data', async () => {
      const { raft_applied_index = 0, leader_address } = await vault.withNode(down.address).sys.leader();
      return leader_address === leader && raft_applied_index >= goal;
    });
    return (await served())[at];
  };
  await down.start();
  await subject.unseal(down);
  expect(await caughtUp()).toEqual(isStale ? { ...restored, team: 404 } : restored);
  await restart(down);
  expect(await caughtUp()).toEqual(restored);
});

it('standbys with disable_standby_reads serve the restored data after restoreSnapshot, without a restart', async () => {
  const vault = await startThree({ timing: 'restore', disableStandbyReads: true });
  const { snapshot, served } = await makeMistakes(vault);
  const report = await whileTimePasses(restoreSnapshot(vault, snapshot));
  expect(report).toMatchObject({ state: 'applied', nextSteps: [] });
  expect(await served()).toEqual([restored, restored, restored]);
});

it('restoreSnapshot needs force: true if snapshot and cluster have different encryption keys for the same key term, and the same shares unseal the nodes afterwards', async () => {
  const vault = await startThree({ timing: 'restore' });
  const older = await snapshotOf(vault);
  await vault.request('POST /sys/rotate');
  const { snapshot, served } = await makeMistakes(vault);
  await whileTimePasses(restoreSnapshot(vault, older));
  // This key has the same term as that of the snapshot.
  await (await findLeader(vault)).request('POST /sys/rotate');

  // A standby of Vault polls for a new key every ten seconds.
  await subject.passTime(11_000);

  const rejection = await failure(restoreSnapshot(vault, snapshot));
  expect(rejection.code).toBe('RESTORE_NOT_APPLIED');
  expect(rejection.message).toContain('this restore would seal every node; nothing was changed');

  const report = await whileTimePasses(restoreSnapshot(vault, snapshot, { force: true }));
  expect(report.state).toBe('restart-needed');
  expect(report.nodes.map(({ state, stale }) => (stale ? 'stale' : state))).toEqual([
    'sealed',
    'sealed',
    'sealed',
  ]);
  expect(report.nextSteps[0]).toContain('with the same key shares as before');
  for (const node of subject.nodes) await subject.unseal(node);
  await subject.eventually('every node serves the snapshot', async () =>
    (await served()).every(one => JSON.stringify(one) === JSON.stringify(restored)),
  );
});

/** Starts one node whose keyring is at term 2. `first` is a snapshot at term 1, and `second` one at term 2. */
async function startRotated(): Promise<{ vault: VaultClient; first: Uint8Array; second: Uint8Array }> {
  subject = await startReady({ timing: 'restore' });
  const vault = subject.connect({ token: subject.rootToken, clock: subject.clock });
  const first = await snapshotOf(vault);
  await vault.request('POST /sys/rotate');
  return { vault, first, second: await snapshotOf(vault) };
}

it("restoreSnapshot needs force: true if an earlier restore discarded the snapshot's encryption key, even though the cluster has since rotated to a higher key term", async () => {
  const { vault, first, second } = await startRotated();
  await whileTimePasses(restoreSnapshot(vault, first));
  await vault.request('POST /sys/rotate');
  await vault.request('POST /sys/rotate');

  const rejection = await failure(whileTimePasses(restoreSnapshot(vault, second)));
  expect(rejection.code).toBe('RESTORE_NOT_APPLIED');
  expect(rejection.message).toContain('this restore would seal every node; nothing was changed');

  const { nodes } = await whileTimePasses(restoreSnapshot(vault, second, { force: true }));
  expect(nodes.map(({ state }) => state)).toEqual(['sealed']);
});

it('restoreSnapshot needs no force if the keyring was only rotated since the snapshot, even across a restart', async () => {
  const { vault, second } = await startRotated();
  const rotateAndRestore = async (): Promise<string> => {
    await vault.request('POST /sys/rotate');
    return (await whileTimePasses(restoreSnapshot(vault, second))).state;
  };
  expect(await rotateAndRestore()).toBe('applied');
  expect(await rotateAndRestore()).toBe('applied');
  await restart(subject.nodes[0] as SubjectNode);
  await findLeader(vault, { timeoutMs: 30_000 });
  expect(await rotateAndRestore()).toBe('applied');
});

it('recoverSecrets writes back every deleted secret, and reports no conflict, when the client knows only a standby', async () => {
  const vault = await startThree();
  const names = Array.from({ length: 12 }, (_, at) => `app/s${at}`);
  const mounts = { one: '1', two: '2', gone: '2' };
  for (const [mount, version] of Object.entries(mounts)) {
    await vault.sys.mounts.enable(mount, { type: 'kv', options: { version } });
    for (const name of names)
      await (version === '1' ? vault.kv1(mount) : vault.kv(mount)).write(name, { name });
  }
  await vault.kv('gone').writeConfig({ max_versions: 3 });
  await vault.kv('two').writeMetadata('app/s0', { custom_metadata: { a: 'b' }, delete_version_after: '1h' });
  await using backup = await openSnapshot(await snapshotOf(vault), { shares: subject.unsealKeys });
  for (const name of names) {
    await vault.kv1('one').delete(name);
    await vault.kv('two').deleteMetadata(name);
  }
  await vault.sys.mounts.disable('gone');
  const [address] = (await subject.standbys()).map(node => node.address) as [string];
  const standby = subject.connect({ address, nodes: [], token: subject.rootToken, clock: subject.clock });
  await subject.eventually(
    'the standby has the deletions',
    async () => !('gone/' in (await standby.sys.mounts.list())),
  );

  const forwards = target().line !== 'openbao-2.6';
  if (!forwards) {
    await expect(recoverSecrets(standby, backup, { mount: 'one', path: 'app/' })).rejects.toThrow(
      /0 done.*List every node in "nodes"/,
    );
  }
  const client = forwards ? standby : standby.withNodes(subject.nodes.map(node => node.address));
  for (const mount of Object.keys(mounts)) {
    const { secrets, nextSteps } = await recoverSecrets(client, backup, { mount, path: 'app/' });
    expect(secrets.map(({ action }) => action)).toEqual(names.map(() => 'write'));
    expect(nextSteps).toEqual([]);
  }
  const leader = await findLeader(vault);
  expect(await leader.kv1('one').read('app/s11')).toEqual({ name: 'app/s11' });
  expect((await leader.kv('gone').get('app/s11')).data).toEqual({ name: 'app/s11' });
  expect(await leader.kv('two').readMetadata('app/s0')).toMatchObject({ delete_version_after: '1h0m0s' });
});
