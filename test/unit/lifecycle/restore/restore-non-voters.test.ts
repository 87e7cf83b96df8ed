import { describe, expect, it, onTestFinished } from 'vitest';
import { demoteNode, restoreSnapshot } from '../../../../src/lifecycle/index.ts';
import { findRoleChanges } from '../../../../src/lifecycle/restore/role-changes.ts';
import { snapshotEntries, writeSnapshot } from '../../../../src/raft/archive/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { clusterWith, skippingClock, smallSnapshot } from '../snapshots/small-snapshots.ts';

const record = 'autopilot/non-voters';
const demotes = (ids: string) =>
  expect.stringMatching(new RegExp(`^call "raft.promote" for ${ids}, .*demotes`));
const promotes = (ids: string) =>
  expect.stringMatching(new RegExp(`^call "raft.demote" for ${ids}, .*promotes`));

/** The fake stores no list of non-voters, so `listing` returns its snapshot with this record added. */
async function setup() {
  const { fake: cluster, shares, connect } = unsealedCluster({ seed: 3 }, { shares: 1, threshold: 1 });
  cluster.elect('node1');
  const hurry = setInterval(() => cluster.clock.advance(100), 1);
  onTestFinished(() => clearInterval(hurry));
  const sent: string[] = [];
  const denied: string[] = [];
  const vault = connect({
    transport: async request => {
      const route = `${request.method} ${request.path}`;
      sent.push(route);
      return denied.includes(route)
        ? responseOf(403, '{"errors":["permission denied"]}')
        : await cluster.transport(request);
    },
  });
  const listing = async (text: string) => {
    const entries = [{ key: record, value: Buffer.from(text) as Uint8Array }];
    for await (const entry of snapshotEntries(
      await vault.withNode(cluster.node('node1').url).raft.snapshot(),
    ))
      entries.push(entry);
    const stream = writeSnapshot({
      flavor: 'openbao-2.7',
      meta: { index: 1, term: 1, configurationIndex: 1, servers: [] },
      entries: entries.sort((one, other) => (one.key < other.key ? -1 : 1)),
      unsealKey: Buffer.from(shares[0] as string, 'hex'),
      modifiedAtMs: cluster.clock.now(),
    });
    return new Uint8Array(await new Response(stream).arrayBuffer());
  };
  const restart = ({ id }: { readonly id: string }) => {
    sent.push('restart');
    cluster.restart(id);
  };
  return { vault, shares, listing, sent, denied, restart };
}

describe('restoreSnapshot with a snapshot that lists a voter as a permanent non-voter', () => {
  it('advises a promotion before the restarts, and seals no standby although it has the shares', async () => {
    const { vault, shares, listing, sent } = await setup();
    const report = await restoreSnapshot(vault, await listing('{"node2":true}'), { shares });
    expect(report).toMatchObject({
      state: 'restart-needed',
      nextSteps: [demotes('node2'), expect.stringMatching(/^restart and unseal/)],
    });
    expect(sent.filter(route => route.endsWith('sys/seal'))).toEqual([]);
  });

  it.each(['snapshot', 'configuration'])(
    'advises a promotion even if the token may not read sys/storage/raft/%s',
    async path => {
      const { vault, listing, denied } = await setup();
      const snapshot = await listing('{"node2":true}');
      denied.push(`GET /v1/sys/storage/raft/${path}`);
      expect((await restoreSnapshot(vault, snapshot)).nextSteps[0]).toEqual(demotes('node2'));
    },
  );

  it('with "restart", promotes it before the restarts', async () => {
    const { vault, shares, listing, sent, restart } = await setup();
    const { nextSteps } = await restoreSnapshot(vault, await listing('{"node2":true}'), { shares, restart });
    expect(nextSteps).toEqual([]);
    expect(sent.find(route => /promote|restart/.test(route))).toBe('POST /v1/sys/storage/raft/promote');
  });

  it('with "restart", restarts neither of the two voters that remain if the promotion is denied', async () => {
    const { vault, shares, listing, sent, denied, restart } = await setup();
    denied.push('POST /v1/sys/storage/raft/promote');
    const error = await failure(restoreSnapshot(vault, await listing('{"node3":true}'), { shares, restart }));
    expect(error.message).toMatch(/would cost the quorum.* remain: call "raft.promote" for node3/);
    expect(sent).not.toContain('restart');
  });

  it('advises a promotion in the error if the restore is aborted after the upload', async () => {
    const { vault, listing } = await setup();
    const abort = new AbortController();
    const { message } = await failure(
      restoreSnapshot(vault, await listing('{"node2":true}'), {
        signal: abort.signal,
        onProgress: ({ phase }) => phase === 'apply' && abort.abort(),
      }),
    );
    expect(message).toContain('If the snapshot was applied, call "raft.promote" for node2');
  });

  it('advises a promotion last if the nodes seal themselves, because it needs a leader', async () => {
    const cluster = clusterWith(await smallSnapshot({ 'core/root-key': 'key' }), 'leader');
    cluster.node(0).restore = () => {
      cluster.node(0).state = 'sealed';
      return { status: 204 };
    };
    const snapshot = await smallSnapshot({ [record]: '{"node1":true}' });
    const { nextSteps } = await restoreSnapshot(cluster.client({ clock: skippingClock() }), snapshot, {
      force: true,
    });
    expect(nextSteps[0]).toContain('unseal');
    expect(nextSteps.at(-1)).toEqual(demotes('node1'));
  });
});

describe("restoreSnapshot compares the snapshot's permanent non-voters with the cluster's", () => {
  const nextSteps = async (inCluster: string, inSnapshot: string) => {
    const cluster = clusterWith(
      await smallSnapshot({ 'core/root-key': 'key', [record]: inCluster }),
      'leader',
    );
    const snapshot = await smallSnapshot({ 'core/root-key': 'key', [record]: inSnapshot });
    return (await restoreSnapshot(cluster.client({ clock: skippingClock() }), snapshot)).nextSteps;
  };

  it('and names the nodes that autopilot will demote, and those that it will promote', async () => {
    expect(await nextSteps('{"a":true,"b":true}', '{"b":true,"c":true,"d":true}')).toEqual([
      demotes('c, d'),
      promotes('a'),
    ]);
  });

  it('and advises nothing if they are the same', async () => {
    expect(await nextSteps('{"a":true,"b":true}', '{"b":true,"a":true}')).toEqual([]);
  });

  it('and restores a snapshot whose list is not JSON', async () => {
    expect(await nextSteps('{}', 'not JSON')).toEqual([]);
  });
});

it('restoreSnapshot advises no promotion of a present non-voter that the snapshot lists, if the token may not read snapshots', async () => {
  const { vault, listing, denied } = await setup();
  await demoteNode(vault, 'node3');
  const snapshot = await listing('{"node3":true}');
  denied.push('GET /v1/sys/storage/raft/snapshot');
  expect((await restoreSnapshot(vault, snapshot)).nextSteps.join()).not.toContain('raft.promote');
});

it('restoreSnapshot advises a demotion of a non-voter that the snapshot does not list, if the token may not read snapshots', async () => {
  const { vault, listing, denied } = await setup();
  await demoteNode(vault, 'node3');
  const snapshot = await listing('{}');
  denied.push('GET /v1/sys/storage/raft/snapshot');
  expect((await restoreSnapshot(vault, snapshot)).nextSteps[0]).toEqual(promotes('node3'));
});

it('findRoleChanges predicts the demotion of a voter that an earlier restore has already put on the list of non-voters', async () => {
  const { servers } = await (await setup()).vault.raft.configuration();
  const records = new Map([[record, Buffer.from('{"node2":true}')]]);
  expect(findRoleChanges(records, records, servers)).toEqual({ demoted: ['node2'], promoted: [] });
});

it('findRoleChanges predicts no promotion for a removed member that the cluster still lists as a non-voter', async () => {
  const { servers } = await (await setup()).vault.raft.configuration();
  const cluster = new Map([[record, Buffer.from('{"removed":true,"node3":true}')]]);
  expect(findRoleChanges(new Map(), cluster, servers)).toEqual({ demoted: [], promoted: ['node3'] });
});

it('restoreSnapshot reloads the standbys, and advises nothing, if the non-voter in the snapshot is not a member', async () => {
  const { vault, shares, listing } = await setup();
  const report = await restoreSnapshot(vault, await listing('{"removed":true}'), { shares });
  expect(report).toMatchObject({ state: 'applied', nextSteps: [] });
});
