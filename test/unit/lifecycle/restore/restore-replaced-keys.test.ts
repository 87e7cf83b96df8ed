import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../../src/core/clock.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { snapshotEntries, writeSnapshot } from '../../../../src/raft/archive/index.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { archive, broken, pieces, ScriptedCluster } from '../scripted-cluster.ts';

/** A real snapshot of OpenBao in which these records have other contents, or are missing. */
async function snapshotWith(changes: Readonly<Record<string, string | undefined>>): Promise<Uint8Array> {
  const records = new Map<string, Uint8Array>();
  for await (const { key, value } of snapshotEntries(archive)) records.set(key, value);
  for (const [key, text] of Object.entries(changes)) {
    if (text === undefined) records.delete(key);
    else records.set(key, Buffer.from(text));
  }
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
    'advises restarting every node of a cluster whose nodes have the roles %j',
    async states => {
      const report = await restoreSnapshot(new ScriptedCluster(...states).client(), otherTlsKey);
      expect(report).toMatchObject({ state: 'restart-needed', nextSteps: [restartsAll, checksAll] });
    },
  );

  it.each(['dead', 'sealed'] as const)(
    'advises restarting the other nodes, and then replacing a node that was %s during the restore',
    async state => {
      const cluster = new ScriptedCluster('leader', 'standby', state);
      const { nextSteps } = await restoreSnapshot(cluster.client(), otherTlsKey);
      expect(nextSteps).toEqual([restartsAll, checksAll, replacesThird]);
      expect(nextSteps[0]).toContain('Leave out http://10.0.0.3:8200');
    },
  );

  it('does not advise replacing unreachable nodes if the cluster could have no quorum without them', async () => {
    const cluster = new ScriptedCluster('leader', 'dead', 'dead');
    const { nextSteps } = await restoreSnapshot(cluster.client(), otherTlsKey);
    expect(nextSteps.join()).not.toMatch(/Leave out|Do not unseal/);
    expect(nextSteps.slice(-2)).toEqual([restartsAll, checksAll]);
  });

  it('does not promise that a node that failed during the restore will catch up', async () => {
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
    ['the current key shares', {}, /^unseal http:..10.0.0.1:8200, http:..10.0.0.2:8200 with/],
    ['other shares', { 'core/shamir-kek': 'other' }, /^restart every node \(http:..10.0.0.1:8200, [^,]*\)/],
  ])(
    'advises replacing a node that missed a restore which sealed the other nodes (snapshot with %s)',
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

  it('advises restarting every node if one stays unsealed while the other nodes seal themselves', async () => {
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    cluster.node(0).restore = () => {
      cluster.node(0).state = cluster.node(1).state = 'sealed';
      return { status: 204 };
    };
    const { nextSteps } = await restoreSlowly(cluster, otherTlsKey, { force: true });
    expect(nextSteps.slice(-2)).toEqual([restartsAll, checksAll]);
  });

  it('advises restarting every node in the error if the outcome is unknown', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).restore = () => {
      throw broken();
    };
    const { message } = await failure(restoreSnapshot(cluster.client(), otherTlsKey));
    expect(message).toMatch(/If the snapshot was applied, restart every node.*raft_applied_index/);
  });

  it('advises restarting every node only once in the error if the "probe" callback fails', async () => {
    const options = { timeoutMs: 1, probe: async () => false };
    const { message } = await failure(
      restoreSnapshot(new ScriptedCluster('leader').client(), otherTlsKey, options),
    );
    expect(message.match(/restart every node/g)).toHaveLength(1);
  });
});

it('restoreSnapshot advises restarting every node if it cannot tell whether the restore changes the raft TLS key', async () => {
  const cluster = new ScriptedCluster('leader', 'standby', 'dead');
  cluster.node(0).snapshot = () => pieces(archive.subarray(0, 100));
  const { state, nextSteps } = await restoreSnapshot(cluster.client(), await snapshotWith(twoOfThree));
  expect([state, ...nextSteps]).toEqual(['restart-needed', restartsAll, checksAll, replacesThird]);
});

it.each([
  [
    'advises a restart when the entry persists, a sign of an earlier restore',
    Number.POSITIVE_INFINITY,
    [restartsAll, checksAll],
  ],
  ['advises no restart when the entry soon disappears, as after an election', 1, []],
])(
  "restoreSnapshot, if the cluster's storage has a former leader's core/leader/ entry, %s",
  async (_, reads, nextSteps) => {
    const cluster = new ScriptedCluster('leader');
    const withTwo = await snapshotWith({ 'core/leader/earlier': 'another leader' });
    cluster.node(0).snapshot = () => pieces(reads-- > 0 ? withTwo : archive);
    const clock = {
      ...systemClock,
      schedule: (ms: number, run: () => void) => systemClock.schedule(ms / 100, run),
    };
    expect((await restoreSnapshot(cluster.client({ clock }), archive)).nextSteps).toEqual(nextSteps);
  },
);

it('restoreSnapshot needs no restart for a snapshot without a raft TLS key, which the fake of SDK 0.4.0 wrote', async () => {
  const snapshot = await snapshotWith({ 'core/raft/tls': undefined });
  expect((await restoreSnapshot(new ScriptedCluster('leader').client(), snapshot)).state).toBe('applied');
});

it('restoreSnapshot advises a restart before any backup if the snapshot lacks the stored unseal key (core/shamir-kek)', async () => {
  const snapshot = await snapshotWith({
    'core/shamir-kek': undefined,
    'core/recovery-key': 'before the migration',
  });
  const { state, nextSteps } = await restoreSnapshot(new ScriptedCluster('leader').client(), snapshot, {
    force: true,
  });
  expect(state).toBe('restart-needed');
  expect(nextSteps.at(-1)).toMatch(/^restart every node.*before any backup/);
});

it('restoreSnapshot of a snapshot from before a rekey says that a node that was down still needs its previous shares', async () => {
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
  const sealsNamespace = expect.stringMatching(/^seal every namespace/);
  const unsealsNamespace = expect.stringMatching(/^unseal every namespace/);
  function clusterWith(data: Uint8Array): ScriptedCluster {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = () => pieces(data);
    return cluster;
  }

  async function rotated(sealed: boolean | undefined) {
    const cluster = clusterWith(await withNamespace('rotated'));
    cluster.responses.set('sys/namespaces', {
      request_id: '1',
      data: { key_info: { 'a/b/': { uuid: '4f2a', path: 'a/b/' } } },
    });
    if (sealed !== undefined)
      cluster.responses.set('a/sys/namespaces/b/seal-status', { request_id: '2', data: { sealed } });
    const snapshot = await withNamespace('first');
    return { cluster, restore: (force: boolean) => restoreSnapshot(cluster.client(), snapshot, { force }) };
  }

  it.each([
    ['is unsealed', false, false, /namespace a\/b\/ .*retry the restore$/],
    ['is unsealed, even with force', false, true, /namespace a\/b\/ .*retry the restore$/],
    ['may be unsealed', undefined, false, /set "force".*may be another cluster's/],
  ])('rejects a snapshot with another keyring while the namespace %s', async (_, sealed, force, message) => {
    const { cluster, restore } = await rotated(sealed);
    const error = await failure(restore(force));
    expect(error).toMatchObject({ code: 'RESTORE_NOT_APPLIED', message: expect.stringMatching(message) });
    expect(cluster.uploads).toEqual([]);
  });

  it.each([
    ['if the namespace is sealed', true, false],
    ['with force if its seal status cannot be read', undefined, true],
  ])('accepts a snapshot with another keyring %s, and advises a restart', async (_, sealed, force) => {
    const { state, nextSteps } = await (await rotated(sealed)).restore(force);
    expect([state, ...nextSteps]).toEqual(['restart-needed', sealsNamespace, restartsAll, unsealsNamespace]);
  });

  it('does not seal and unseal the standbys with "shares" if every node needs a restart anyway', async () => {
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    const plain = await snapshotWith(twoOfThree);
    cluster.node(0).snapshot = () => pieces(plain);
    const report = await restoreSnapshot(cluster.client(), await withNamespace('first'), {
      shares: ['unused'],
    });
    expect(report.nextSteps).toEqual([sealsNamespace, restartsAll, unsealsNamespace]);
  });

  it('advises unsealing the namespace after the nodes have sealed themselves', async () => {
    const snapshot = await withNamespace('first');
    const cluster = clusterWith(snapshot);
    cluster.node(0).restore = () => {
      cluster.node(0).state = 'sealed';
      return { status: 204 };
    };
    expect((await restoreSlowly(cluster, snapshot)).nextSteps.at(-1)).toEqual(unsealsNamespace);
  });

  it('lists the steps to seal, reconfigure, restart and unseal in the error if the outcome is unknown', async () => {
    const cluster = clusterWith(archive);
    cluster.node(0).restore = () => {
      throw broken();
    };
    const snapshot = await snapshotWith({
      'core/seal-config': '{"type":"transit"}',
      'core/recovery-config': '{"secret_shares":1,"secret_threshold":1}',
      'core/namespaces/4f2a': 'its name',
      'namespaces/4f2a/core/keyring': 'first',
    });
    const { message } = await failure(restoreSnapshot(cluster.client(), snapshot, { force: true }));
    expect(message).toMatch(
      /applied, if .*its KMS.*; seal every namespace.*configure the seal "transit".*restart every node.*unseal every namespace/,
    );
  });

  it('advises sealing the namespace before restarting the nodes if the keyrings cannot be compared', async () => {
    const { nextSteps } = await restoreSnapshot(
      clusterWith(new Uint8Array()).client(),
      await withNamespace('first'),
    );
    expect(nextSteps).toEqual([sealsNamespace, restartsAll, checksAll, unsealsNamespace]);
  });

  it.each([
    ['has the same keyring', true, true, ['applied', unsealsNamespace]],
    ['is only in the cluster', true, false, ['applied']],
    [
      'is only in the snapshot',
      false,
      true,
      ['restart-needed', sealsNamespace, restartsAll, unsealsNamespace],
    ],
  ])('needs no force if the namespace %s', async (_, inCluster, inSnapshot, expected) => {
    const [data, plain] = await Promise.all([withNamespace('first'), snapshotWith(twoOfThree)]);
    const report = await restoreSnapshot(
      clusterWith(inCluster ? data : plain).client(),
      inSnapshot ? data : plain,
    );
    expect([report.state, ...report.nextSteps]).toEqual(expected);
  });
});
