import { describe, expect, it } from 'vitest';
import type { RestoreSnapshotOptions } from '../../../../src/lifecycle/restore/restore-options.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { writeSnapshot } from '../../../../src/raft/archive/index.ts';
import { failure } from '../../../support/failure.ts';
import { clusterWith, takenAtMs } from '../snapshots/small-snapshots.ts';

/** A cluster at one moment. */
interface State {
  /** Stands for the keys that encrypt its records. */
  readonly keys?: string;
  readonly records?: Readonly<Record<string, string>>;
  readonly members?: readonly string[];
  readonly index?: number;
  readonly term?: number;
  readonly configurationIndex?: number;
}

interface Case {
  readonly snapshot?: State;
  readonly cluster?: State;
  /** For how many minutes the current leader had led when the snapshot was taken. Default: it was elected later. */
  readonly ledMinutes?: number;
  /** What the leader's `sys/leader` reports, if not the index of its snapshot. */
  readonly committedIndex?: number;
  readonly isDenied?: boolean;
}

async function archiveOf(state: State): Promise<Uint8Array> {
  const { keys = 'production', members = ['a@one', 'b@two', 'c@three'] } = state;
  const { index = 100, term = 5, configurationIndex = 30 } = state;
  const servers = members.map(member => {
    const [id = '', address = ''] = member.split('@');
    return { id, address, suffrage: 'voter' as const };
  });
  const records = {
    'core/cluster/local/info': `ID of ${keys}`,
    'core/recovery-key': `recovery key of ${keys}`,
    'core/seal-config': '{"type":"transit"}',
    'core/versions/2.7.2': `version of ${keys}`,
    ...state.records,
  };
  const stream = writeSnapshot({
    flavor: 'openbao-2.7',
    meta: { index, term, configurationIndex, servers },
    entries: Object.entries(records).map(([key, text]) => ({ key, value: Buffer.from(text) })),
    unsealKey: new Uint8Array(32),
    modifiedAtMs: takenAtMs,
  });
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

async function setUp({ snapshot = {}, cluster = {}, ledMinutes = -60, committedIndex, isDenied }: Case) {
  const current = { index: 200, ...cluster };
  const scripted = clusterWith(await archiveOf(current), 'leader');
  scripted.node(0).sealType = 'transit';
  scripted.node(0).appliedIndex = committedIndex ?? current.index;
  scripted.responses.set('sys/storage/raft/configuration', {
    data: { config: { servers: [{ node_id: 'a', address: 'one', voter: true, leader: true }] } },
  });
  const vault = scripted.client({
    async transport(request) {
      const response = await scripted.transport(request);
      if (isDenied && request.method === 'GET' && request.path.endsWith('/snapshot'))
        return {
          ...response,
          status: 403,
          header: name => (name === 'content-type' ? 'application/json' : undefined),
          text: async () => '{"errors":["permission denied"]}',
        };
      if (!request.path.endsWith('/leader')) return response;
      const active_time = new Date(takenAtMs - ledMinutes * 60_000).toISOString();
      const body = JSON.stringify({ ...JSON.parse(await response.text()), active_time });
      return { ...response, text: async () => body };
    },
  });
  const source = await archiveOf(snapshot);
  const restore = (options?: RestoreSnapshotOptions) => restoreSnapshot(vault, source, options);
  return { restore, uploads: scripted.uploads };
}

const elsewhere = ['x@seven', 'y@eight', 'z@nine'];
const readdressed = ['a@seven', 'b@eight', 'c@nine'];

describe.each<[string, Case]>([
  ['another cluster', { snapshot: { keys: 'staging', members: elsewhere } }],
  ['another cluster with the same node IDs and addresses', { snapshot: { keys: 'staging' } }],
  ['a copy on other machines', { snapshot: { members: elsewhere, term: 3 } }],
  ['a copy with the same node IDs', { snapshot: { members: readdressed, term: 3 } }],
  [
    'a copy of a single node with the same node ID',
    {
      snapshot: { members: ['a@seven'], configurationIndex: 1 },
      cluster: { members: ['a@one'], configurationIndex: 1 },
    },
  ],
  [
    'a copy of a single node with another node ID',
    {
      snapshot: { members: ['x@seven'], configurationIndex: 1, term: 3 },
      cluster: { members: ['a@one'], configurationIndex: 1 },
    },
  ],
  ['a copy with the same addresses and a later index', { snapshot: { index: 300 }, ledMinutes: 0 }],
  ['a copy with the same addresses and a later term', { snapshot: { term: 6 }, ledMinutes: 0 }],
  ['a copy with the same addresses and an earlier term', { snapshot: { term: 3 }, ledMinutes: 60 }],
  [
    'other machines, if the token may not read a snapshot',
    { snapshot: { members: elsewhere }, isDenied: true },
  ],
])('the snapshot of %s', (_, given) => {
  it('is rejected by default, and restored if "rejectOtherCluster" is false', async () => {
    const { restore, uploads } = await setUp(given);
    const { code, message } = await failure(restore());
    expect([code, message, uploads]).toEqual(['CLUSTER_MISMATCH', expect.stringContaining('to false'), []]);
    await restore({ rejectOtherCluster: false });
    expect(uploads).toHaveLength(1);
  });

  it('is rejected with "rejectOtherCluster", also with "force"', async () => {
    const { restore, uploads } = await setUp(given);
    for (const force of [false, true])
      expect((await failure(restore({ rejectOtherCluster: true, force }))).code).toBe('CLUSTER_MISMATCH');
    expect(uploads).toEqual([]);
  });

  it('is restored without a warning with "force", as in a disaster recovery', async () => {
    const { restore, uploads } = await setUp(given);
    await restore({ force: true });
    expect(uploads).toHaveLength(1);
  });
});

it.each<[string, Case]>([
  ['under the same leader', { ledMinutes: 60 }],
  ['after an election', { cluster: { term: 6 } }],
  ["after an election, if the previous leader's clock was ahead", { cluster: { term: 6 }, ledMinutes: 1 }],
  [
    'if the index of a new snapshot has fallen back',
    { cluster: { index: 90 }, committedIndex: 100, ledMinutes: 60 },
  ],
  ['after a rekey', { cluster: { records: { 'core/recovery-key': 'new' } } }],
  [
    'after a rekey and a new cluster name',
    { cluster: { records: { 'core/recovery-key': 'new', 'core/cluster/local/info': 'renamed' } } },
  ],
  [
    'after a node was replaced',
    { cluster: { members: ['a@one', 'b@two', 'd@four'], configurationIndex: 150 } },
  ],
  ['after every node was replaced', { cluster: { members: elsewhere, configurationIndex: 150, term: 6 } }],
  [
    'after peers.json gave new addresses',
    { cluster: { members: readdressed, configurationIndex: 1, term: 6 } },
  ],
  [
    'after a recovery from a survivor that was behind',
    { cluster: { members: ['a@one'], configurationIndex: 1, term: 6, index: 90 } },
  ],
  ['after it was rebuilt at the same addresses', { cluster: { term: 3, configurationIndex: 150 } }],
])("restoreSnapshot accepts the cluster's own snapshot %s", async (_, given) => {
  const { restore, uploads } = await setUp(given);
  for (const rejectOtherCluster of [undefined, true]) await restore({ rejectOtherCluster });
  expect(uploads).toHaveLength(2);
});

it('a snapshot that cannot be compared is rejected with "rejectOtherCluster", and restored quietly without it', async () => {
  const { restore, uploads } = await setUp({ isDenied: true });
  expect(await failure(restore({ rejectOtherCluster: true }))).toMatchObject({
    code: 'CLUSTER_MISMATCH',
    cause: { code: 'PERMISSION_DENIED' },
  });
  await restore();
  expect(uploads).toHaveLength(1);
});

it('names the denied read if all members are new and nothing else can be compared', async () => {
  const { restore } = await setUp({ snapshot: { members: elsewhere }, isDenied: true });
  await expect(restore()).rejects.toThrow(/cannot be compared.*permission denied/);
});

it('an error that advises "force" says that the snapshot is of another cluster, but only if it is', async () => {
  const records = { 'core/seal-config': '{"type":"shamir"}' };
  for (const keys of ['staging', 'production']) {
    const { restore } = await setUp({ snapshot: { keys, records } });
    const { code, message } = await failure(restore());
    expect([code, message.includes('another cluster ID')]).toEqual([
      'RESTORE_NOT_APPLIED',
      keys === 'staging',
    ]);
  }
});
