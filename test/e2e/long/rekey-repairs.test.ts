/** Cuts a rekey after one of the server's writes, and follows "A rekey stopped halfway" of the manual. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { Transport } from '../../../src/http/transport.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { fileSink, fileSource, keyFile } from '../../../src/node/index.ts';
import * as archive from '../../../src/raft/archive/index.ts';
import * as shamir from '../../../src/shamir/index.ts';
import { runProgram } from '../../interop/libraries/manual-reader.ts';
import { type Flavor, initAndUnseal, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';
import { type CuttableCluster, startCuttableCluster } from './cut-requests/cuttable-cluster.ts';
import { hasLogged, restartAndUnseal } from './cut-requests/plain-node.ts';

const { openSnapshot, rehearseShares, rekeyCluster, restoreSnapshot, saveSnapshot, unsealNode } = lifecycle;
const slow = { timeout: 300_000, retry: 0 };
const verify = /^(PUT|POST) .*\/verify$/;
const scheme = { secret_shares: 3, secret_threshold: 2 };
const halfway = { code: 'NOT_CONVERGED', message: expect.stringContaining('#a-rekey-stopped-halfway') };

function works(vault: VaultClient, shares: readonly string[]): Promise<boolean> {
  return rehearseShares(vault, shares).then(
    ({ proven }) => proven.length === shares.length,
    error => (error.code === 'SHARES_REJECTED' ? false : Promise.reject(error)),
  );
}

/** Takes a backup, writes a value, and runs a rekey whose leader is replaced after so many writes. */
async function cutRekey(cluster: CuttableCluster, afterWrites: number, secret_threshold = 2) {
  const vault = cluster.client();
  const backup = join(cluster.servers.folder, 'before-rekey.snap');
  await saveSnapshot(vault, fileSink(backup));
  await vault.sys.policies.write('later', '# Written after the backup.');
  const leader = await cluster.leader();
  // If it were elected again, the client would repeat the writes by itself.
  const onCut = (): void => {
    leader.pause();
    const others = cluster.servers.nodes.filter(node => node !== leader).map(({ address }) => address);
    void lifecycle.findLeader(vault.withNodes(others), { timeoutMs: 60_000 }).then(resume, resume);
  };
  const resume = (): void => leader.resume();
  const cut = cluster.cut({ request: verify, nth: secret_threshold, fault: 'stall', afterWrites, onCut });
  const keyStore = await keyFile(join(cluster.servers.folder, 'new-keys.json'));
  const plan = { backup: false as const, ...scheme, secret_threshold, shares: cluster.shares, keyStore };
  const outcome = await rekeyCluster(cluster.client(cut), plan, { timeoutMs: 30_000 }).catch(error => error);
  await cut.over();
  const { keys = [], recovery_keys = keys } = (await keyStore.load()) ?? {};
  const newShares = keys.length > 0 ? keys : recovery_keys;
  cluster.servers.hide(...newShares);
  return { vault, backup, plan, outcome, newShares };
}

/** Cuts after the second write. An unrelated write can shift that, so it aims again unless the logs show a hit. */
async function cutAtKeyring(flavor: Flavor, clusters: AsyncDisposableStack) {
  for (let aim = 0; aim < 3; aim++) {
    const cluster = clusters.use(await startCuttableCluster(flavor));
    const rekey = await cutRekey(cluster, 2);
    if (cluster.servers.nodes.some(node => hasLogged(node, 'error reloading keyring')))
      return { cluster, ...rekey };
  }
  throw new Error('no cut fell after the write of the keyring');
}

async function expectNoSetToWork({ vault, plan, outcome, newShares }: Awaited<ReturnType<typeof cutRekey>>) {
  expect(outcome).toMatchObject(halfway);
  expect(await failure(rekeyCluster(vault, plan))).toMatchObject(halfway);
  expect([await works(vault, plan.shares), await works(vault, newShares)]).toEqual([false, false]);
}

/** Ends a repair as the manual says, and checks that no write was lost. */
async function expectRepaired(cluster: CuttableCluster, shares: readonly string[]): Promise<void> {
  const vault = cluster.client();
  const keyStore = memoryStore();
  const { valid, nextSteps } = await rekeyCluster(vault, { backup: false, ...scheme, shares, keyStore });
  expect([valid, nextSteps?.[0]]).toEqual(['new', expect.stringMatching(/^Take a backup/)]);
  const { keys = [], recovery_keys } = keyStore.keys ?? {};
  if (recovery_keys === undefined) expect(await cluster.unsealsRestartedStandby(keys)).toBe(true);
  else expect(await works(vault, recovery_keys)).toBe(true);
  expect(await vault.sys.policies.list()).toContain('later');
}

describeOnServers('after a rekey has stopped halfway,', (flavor: Flavor) => {
  if (flavor.product === 'vault')
    it('the same plan finishes it if its process was killed', slow, async () => {
      await using cluster = await startCuttableCluster(flavor);
      const plan = { backup: false as const, ...scheme, shares: cluster.shares };
      const keyStore = memoryStore();
      const death = new AbortController();
      const onCut = (): void => death.abort();
      const cut = cluster.cut({
        request: verify,
        nth: 2,
        fault: 'stall',
        afterWrites: 1,
        stallMs: 400,
        onCut,
      });
      // Vault stops between its writes when the connection closes.
      const transport: Transport = request =>
        cut.transport({ ...request, signal: death.signal }).catch(() => new Promise<never>(() => {}));
      void rekeyCluster(cluster.client({ ...cut, transport }), {
        ...plan,
        onKeys: keys => keyStore.save(keys),
      });
      await waitUntil('the request is cut', () => cut.happened);
      await cut.over();

      const vault = cluster.client();
      const snapshot = await buffer(await vault.raft.snapshot());
      await expect(openSnapshot(snapshot, { shares: cluster.shares })).rejects.toThrow();
      await expect(rehearseShares(vault, cluster.shares)).rejects.toThrow(
        'finish it by running its plan again',
      );
      expect((await rekeyCluster(vault, { ...plan, keyStore })).valid).toBe('new');
      expect(await cluster.unsealsRestartedStandby(keyStore.keys?.keys ?? [])).toBe(true);
    });

  if (flavor.product === 'openbao')
    it.for(['keyring', 'seal-config'])(
      'the same plan ends it once the storage of the %s works again',
      slow,
      async record => {
        // Later versions have no file storage, whose writes a test can make fail one by one.
        await using cluster = await startCluster({ flavor: 'openbao-2.6.2', storage: 'file' });
        const { keys: shares, rootToken: token } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
        const { address, dataDir } = cluster.first;
        const vault = new VaultClient({ address, token });
        const obstacle = join(dataDir, 'core', `_${record}.temp`);
        const keyStore = memoryStore();
        const plan = { backup: false as const, ...scheme, shares, keyStore };
        const onKeys = (): void => void mkdirSync(join(obstacle, 'full'), { recursive: true });
        const first = await rekeyCluster(vault, { ...plan, onKeys }, { takeOver: true }).catch(
          error => error,
        );
        // The last record has only the scheme, so the new shares work without it.
        expect(first).toMatchObject(record === 'keyring' ? halfway : { valid: 'new' });

        rmSync(obstacle, { recursive: true });
        expect((await rekeyCluster(vault, plan)).valid).toBe('new');
        expect(await restartAndUnseal(cluster.first, keyStore.keys?.keys ?? [])).toBe(true);
      },
    );

  it.concurrent.for([
    ['auto', 1],
    ['shamir', 4],
  ] as const)(
    'the new key works with the old threshold (seal %s, %i writes)',
    slow,
    async ([seal, writes]) => {
      await using cluster = await startCuttableCluster(flavor, { seal });
      const rekey = await cutRekey(cluster, writes, 3);
      await expectNoSetToWork(rekey);
      const key = shamir.combine(rekey.newShares.map(shamir.parseShare), { threshold: 3 });
      const shares = shamir
        .split(key, { shares: 2, threshold: 2 })
        .map(one => shamir.formatShare(one, 'hex'));
      await expectRepaired(cluster, shares);
    },
  );

  if (flavor.product === 'openbao')
    it.concurrent('a rotation of the root key makes a set valid', slow, async () => {
      await using cluster = await startCuttableCluster(flavor);
      const rekey = await cutRekey(cluster, 1);
      await expectNoSetToWork(rekey);
      await rekey.vault.write('sys/rotate/root', {});
      await expectRepaired(
        cluster,
        (await works(rekey.vault, cluster.shares)) ? cluster.shares : rekey.newShares,
      );
    });

  it("the manual's program restores the data with the earlier root key", slow, async () => {
    await using cluster = await startCuttableCluster(flavor, { timing: 'restore' });
    const rekey = await cutRekey(cluster, 1);
    await expectNoSetToWork(rekey);
    const { vault, backup } = rekey;
    const { shares } = cluster;

    // An OpenBao standby serves a snapshot of its own, and the former leader holds the new unseal key.
    const damaged = await buffer(await (await lifecycle.findLeader(vault)).raft.snapshot());
    const unsealKey = shamir.combine(shares.map(shamir.parseShare), { threshold: 2 });
    expect((await archive.verifySnapshot(damaged, { unsealKey })).ok).toBe(true);
    for (const set of [shares, rekey.newShares])
      await expect(openSnapshot(damaged, { shares: set })).rejects.toThrow();

    const restart = ({ id }: lifecycle.ClusterNode) => cluster.servers.node(id).restart();
    await runProgram('reference/recovery-steps', 'writeSnapshot(', {
      given: { vault, shares, restart },
      edits: [[/before-rekey\.snap/, backup]],
    });
    await expectRepaired(cluster, shares);
  });

  it.concurrent('a second rekey finishes it if the key generation has not changed', slow, async () => {
    await using cluster = await startCuttableCluster(flavor);
    const { vault, plan, outcome, newShares } = await cutRekey(cluster, 3);
    for (const { valid, nextSteps } of [outcome, await rekeyCluster(vault, plan)])
      expect([valid, nextSteps?.[0]]).toEqual(['new', expect.stringContaining('left the rekey unfinished')]);
    await expectRepaired(cluster, newShares);
  });

  it.concurrent(
    'the backup restores on an empty server if every elected node seals itself',
    slow,
    async () => {
      await using clusters = new AsyncDisposableStack();
      const { cluster, outcome, backup } = await cutAtKeyring(flavor, clusters);
      expect(outcome).toMatchObject(halfway);
      for (const node of cluster.servers.nodes) await node.kill();

      await using empty = await startCluster({ flavor: flavor.id, timing: 'restore' });
      const { rootToken: token } = await initAndUnseal(empty, { shares: 3, threshold: 2 });
      const vault = new VaultClient({ address: empty.first.address, token });
      await restoreSnapshot(vault, fileSource(backup), { force: true });
      await empty.first.restart();
      await unsealNode(vault, cluster.shares);
      const policies = await waitUntil('the token of the backup works', () =>
        vault.withToken(cluster.token).sys.policies.list(),
      );
      expect(policies).not.toContain('later');
    },
  );
});
