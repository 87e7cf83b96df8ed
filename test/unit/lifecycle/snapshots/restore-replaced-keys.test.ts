import { describe, expect, it } from 'vitest';
import { restoreSnapshot } from '../../../../src/lifecycle/snapshots/restore-snapshot.ts';
import { snapshotEntries, writeSnapshot } from '../../../../src/raft/archive/index.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { archive, broken, pieces, ScriptedCluster } from '../scripted-cluster.ts';

/** A real snapshot of OpenBao in which these records have other contents. */
async function snapshotWith(changes: Readonly<Record<string, string>>): Promise<Uint8Array> {
  const records = new Map<string, Uint8Array>();
  for await (const { key, value } of snapshotEntries(archive)) records.set(key, value);
  for (const [key, text] of Object.entries(changes)) records.set(key, Buffer.from(text));
  const entries = [...records]
    .map(([key, value]) => ({ key, value }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const { flavor, unsealKey } = fixture('openbao-2.7');
  const meta = { index: 40, term: 3, configurationIndex: 1, servers: [] };
  const stream = writeSnapshot({ flavor, meta, entries, unsealKey, modifiedAtMs: 0 });
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** The scheme that a scripted node reports, which is all that can be compared without the cluster's records. */
const twoOfThree = { 'core/seal-config': '{"type":"shamir","secret_shares":3,"secret_threshold":2}' };
const otherTlsKey = await snapshotWith({ 'core/raft/tls': 'another key' });
const restartsAll = expect.stringMatching(/^restart every node, the standbys first and the leader last/);
const checksAll = expect.stringContaining('raft_applied_index');
const replacesThird = expect.stringMatching(
  /^http:..10.0.0.3:8200 .*Do not unseal it.* empty data directory/,
);

/** Runs a restore that takes up to a minute of the client's time. */
async function restoreSlowly(cluster: ScriptedCluster, snapshot: Uint8Array, options = {}) {
  const clock = new VirtualClock(0);
  let done = false;
  const restoring = restoreSnapshot(cluster.client({ clock }), snapshot, options).finally(() => {
    done = true;
  });
  while (cluster.uploads.length === 0) await clock.settle();
  await clock.advanceUntil(() => done, 60_000);
  return await restoring;
}

describe('restoreSnapshot with a snapshot that has another raft TLS key', () => {
  it.each([[['leader']], [['leader', 'standby', 'standby']]] as const)(
    'says to restart every node of %j',
    async states => {
      const report = await restoreSnapshot(new ScriptedCluster(...states).client(), otherTlsKey);
      expect(report).toMatchObject({ state: 'restart-needed', nextSteps: [restartsAll, checksAll] });
    },
  );

  it.each(['dead', 'sealed'] as const)(
    'says to replace a node that was %s, after the restart',
    async state => {
      const cluster = new ScriptedCluster('leader', 'standby', state);
      const { nextSteps } = await restoreSnapshot(cluster.client(), otherTlsKey);
      expect(nextSteps).toEqual([restartsAll, checksAll, replacesThird]);
    },
  );

  it('does not say that a node will catch up which failed during the restore', async () => {
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    const { restore } = cluster.node(0);
    cluster.node(0).restore = (...upload) => {
      cluster.node(2).state = 'dead';
      return restore(...upload);
    };
    const { nextSteps } = await restoreSlowly(cluster, otherTlsKey);
    expect(nextSteps).toEqual([
      expect.stringMatching(/10.0.0.3.*start it if it is down$/),
      restartsAll,
      checksAll,
    ]);
  });

  it.each([
    ['the same shares', {}, /^unseal http:..10.0.0.1:8200, http:..10.0.0.2:8200 with/],
    ['other shares', { 'core/shamir-kek': 'other' }, /^restart every node \(http:..10.0.0.1:8200, [^,]*\)/],
  ])(
    'says to replace a node that was down, if the others seal themselves under %s',
    async (_, more, step) => {
      const cluster = new ScriptedCluster('leader', 'standby', 'dead');
      cluster.node(0).restore = () => {
        cluster.node(0).state = cluster.node(1).state = 'sealed';
        return { status: 204 };
      };
      const snapshot = await snapshotWith({ 'core/raft/tls': 'another key', ...more });
      const { nextSteps } = await restoreSlowly(cluster, snapshot, { force: true });
      expect(nextSteps).toContainEqual(expect.stringMatching(step));
      expect(nextSteps.filter(one => one.includes('10.0.0.3'))).toEqual([replacesThird]);
    },
  );

  it('says to restart every node if one stays unsealed while the others seal themselves', async () => {
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    cluster.node(0).restore = () => {
      cluster.node(0).state = cluster.node(1).state = 'sealed';
      return { status: 204 };
    };
    const { nextSteps } = await restoreSlowly(cluster, otherTlsKey, { force: true });
    expect(nextSteps.slice(-2)).toEqual([restartsAll, checksAll]);
  });

  it('names the restart in the error if the outcome is unknown', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).restore = () => {
      throw broken();
    };
    const { message } = await failure(restoreSnapshot(cluster.client(), otherTlsKey));
    expect(message).toContain('If the snapshot was applied, restart every node');
  });

  it('names the restart once in the error if the probe fails', async () => {
    const options = { timeoutMs: 1, probe: async () => false };
    const { message } = await failure(
      restoreSnapshot(new ScriptedCluster('leader').client(), otherTlsKey, options),
    );
    expect(message.match(/restart every node/g)).toHaveLength(1);
  });
});

it("restoreSnapshot says to restart every node if it cannot read the cluster's keys", async () => {
  const cluster = new ScriptedCluster('leader', 'standby', 'dead');
  cluster.node(0).snapshot = () => pieces(archive.subarray(0, 100));
  const { state, nextSteps } = await restoreSnapshot(cluster.client(), await snapshotWith(twoOfThree));
  expect([state, ...nextSteps]).toEqual(['restart-needed', restartsAll, checksAll, replacesThird]);
});

it('restoreSnapshot names the shares of a node that missed a restore across a rekey, if it can catch up', async () => {
  const cluster = new ScriptedCluster('leader', 'standby', 'dead');
  const snapshot = await snapshotWith({ 'core/shamir-kek': 'before the rekey' });
  const { nextSteps } = await restoreSnapshot(cluster.client(), snapshot, { force: true });
  expect(nextSteps[0]).toContain(
    '10.0.0.3:8200 may have missed the restore: unseal it with the key shares that it had before',
  );
});

describe('restoreSnapshot with a namespace that has its own seal', () => {
  const withNamespace = (keyring: string) =>
    snapshotWith({
      ...twoOfThree,
      'core/namespaces/4f2a': 'its name',
      // Enough secrets that the records of the namespace arrive in a later chunk.
      ...Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`logical/${at}`, 'x'.repeat(1000)])),
      'namespaces/4f2a/core/keyring': keyring,
    });
  const sealsIt = expect.stringMatching(/^seal every namespace/);
  const unsealsIt = expect.stringMatching(/^unseal every namespace/);
  function clusterWith(data: Uint8Array): ScriptedCluster {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = () => pieces(data);
    return cluster;
  }

  it('needs force if the keyring of the namespace differs, and then says to seal it first', async () => {
    const cluster = clusterWith(await withNamespace('rotated'));
    const snapshot = await withNamespace('first');
    const error = await failure(restoreSnapshot(cluster.client(), snapshot));
    expect(error).toMatchObject({
      code: 'RESTORE_NOT_APPLIED',
      message: expect.stringContaining('UUID 4f2a'),
    });
    expect(cluster.uploads).toEqual([]);

    const { state, nextSteps } = await restoreSnapshot(cluster.client(), snapshot, { force: true });
    expect([state, ...nextSteps]).toEqual(['restart-needed', sealsIt, restartsAll, unsealsIt]);
  });

  it("says to seal it first if the cluster's keys cannot be read", async () => {
    const { nextSteps } = await restoreSnapshot(
      clusterWith(new Uint8Array()).client(),
      await withNamespace('first'),
    );
    expect(nextSteps).toEqual([sealsIt, restartsAll, checksAll, unsealsIt]);
  });

  it.each([
    ['has the same keyring', true, true, ['applied', unsealsIt]],
    ['is only in the cluster', true, false, ['applied']],
    ['is only in the snapshot', false, true, ['restart-needed', sealsIt, restartsAll, unsealsIt]],
  ])('needs no force if the namespace %s', async (_, inCluster, inSnapshot, expected) => {
    const [data, plain] = await Promise.all([withNamespace('first'), snapshotWith(twoOfThree)]);
    const report = await restoreSnapshot(
      clusterWith(inCluster ? data : plain).client(),
      inSnapshot ? data : plain,
    );
    expect([report.state, ...report.nextSteps]).toEqual(expected);
  });
});
