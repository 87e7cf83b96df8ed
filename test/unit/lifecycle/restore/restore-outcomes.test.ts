import { describe, expect, it } from 'vitest';
import { InvalidInputError, VaultError } from '../../../../src/core/errors.ts';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import { type Transport, type TransportRequest, TransportTimeout } from '../../../../src/http/transport.ts';
import type { RestoreSnapshotOptions } from '../../../../src/lifecycle/restore/restore-options.ts';
import type { RestoreReport } from '../../../../src/lifecycle/restore/restore-report.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { failure } from '../../../support/failure.ts';
import type { ScriptedCluster, ScriptedNode } from '../scripted-cluster.ts';
import { clusterWith, skippingClock, smallSnapshot } from '../snapshots/small-snapshots.ts';

const snapshot = await smallSnapshot();

type States = readonly ScriptedNode['state'][];

interface Script {
  /** The states of the nodes before the upload. Default: a leader and two standbys. */
  readonly before?: States;
  /** The states of the nodes, by the number of seconds since the upload. */
  readonly after?: Readonly<Record<number, States>>;
  /** When the leader has the restored data, in seconds since the upload. Default: never. */
  readonly appliedAt?: number;
  /** Is called before each request. The status that it returns replaces that of the response. */
  readonly intercept?: (request: TransportRequest, cluster: ScriptedCluster) => number | undefined;
}

function restore(script: Script, options: RestoreSnapshotOptions = {}): Promise<RestoreReport> {
  const { before = ['leader', 'standby', 'standby'], after = {}, appliedAt = Infinity, intercept } = script;
  const cluster = clusterWith(snapshot, ...before);
  cluster.node(0).restore = () => ({ status: 204 });
  const clock = skippingClock();
  const startMs = clock.nowMs();
  const transport: Transport = async request => {
    const seconds = cluster.uploads.length === 0 ? -1 : (clock.nowMs() - startMs) / 1000;
    const states = Object.entries(after).findLast(([at]) => Number(at) <= seconds)?.[1] ?? [];
    for (const [at, state] of states.entries()) cluster.node(at).state = state;
    if (appliedAt <= seconds) cluster.markers.clear();
    const status = intercept?.(request, cluster);
    const response = await cluster.transport(request);
    return status === undefined ? response : { ...response, status, text: async () => '{"errors":["no"]}' };
  };
  return restoreSnapshot(cluster.client({ clock, transport }), snapshot, { timeoutMs: 20_000, ...options });
}

const states = ({ nodes }: RestoreReport): string[] => nodes.map(({ state }) => state);
const denyMarker = ({ path }: TransportRequest): number | undefined =>
  path.includes('wrapping/lookup') ? 403 : undefined;

describe('restoreSnapshot keeps waiting', () => {
  const healthy: States = ['leader', 'standby', 'standby'];

  it.each<[string, States, number]>([
    ['the leader applies the snapshot and a standby is sealed', ['dead', 'sealed', 'standby'], 15],
    ['the leader is sealed and the others can elect another', ['sealed', 'standby', 'standby'], 15],
    ['no node responds', ['dead', 'dead', 'dead'], 15],
    ['too few nodes are unsealed for a moment', ['sealed', 'dead', 'standby'], 5],
    ['another leader has the old data for a moment', ['dead', 'leader', 'standby'], 5],
  ])('while %s', async (_, meanwhile, seconds) => {
    const report = await restore({ after: { 0: meanwhile, [seconds]: healthy }, appliedAt: seconds });
    expect([report.state, ...states(report)]).toEqual(['applied', 'applied', 'applied', 'applied']);
  });

  it('while a follower does not respond for a moment', async () => {
    const report = await restore({ after: { 0: ['leader', 'standby', 'dead'], 5: healthy }, appliedAt: 0 });
    expect(states(report)).toEqual(['applied', 'applied', 'applied']);
  });

  it('only until the followers reach the index of the restore, although the leader goes on writing', async () => {
    const report = await restore({
      appliedAt: 0,
      intercept({ origin, path }, { nodes }) {
        if (origin === nodes[0]?.address && path.endsWith('/leader'))
          for (const node of nodes) node.appliedIndex += node.state === 'leader' ? 2 : 1;
        return undefined;
      },
    });
    expect(states(report)).toEqual(['applied', 'applied', 'applied']);
  });
});

describe('restoreSnapshot reports a sealed cluster', () => {
  it.each<[string, Script, readonly string[]]>([
    [
      'the leader is sealed and a standby has died',
      { after: { 0: ['sealed', 'dead', 'standby'] } },
      ['sealed', 'away', 'away'],
    ],
    [
      'the leader of two nodes is sealed',
      { before: ['leader', 'standby'], after: { 0: ['sealed'] } },
      ['sealed', 'away'],
    ],
    [
      'sealed nodes respond to sys/seal-status with 500',
      {
        after: { 0: ['sealed', 'sealed', 'sealed'] },
        intercept: ({ path }, { uploads }) =>
          uploads.length > 0 && path.endsWith('seal-status') ? 500 : undefined,
      },
      ['sealed', 'sealed', 'sealed'],
    ],
    [
      'the only unsealed node has the snapshot, but the old keyring in memory',
      { after: { 0: ['leader', 'standby', 'dead'], 5: ['sealed', 'standby', 'sealed'] }, appliedAt: 0 },
      ['sealed', 'away', 'sealed'],
    ],
  ])('if %s', async (_, script, expected) => {
    const report = await restore(script);
    expect([report.state, ...states(report)]).toEqual(['restart-needed', ...expected]);
  });
});

describe('restoreSnapshot does not report the snapshot as applied', () => {
  it.each([403, 404, 500, 503])('if reading its marker, which a restore erases, gets a %i', async status => {
    const intercept: Script['intercept'] = ({ path }, { uploads }) =>
      uploads.length > 0 && path.includes('wrapping/lookup') ? status : undefined;
    const error = await failure(restore({ before: ['leader'], intercept }));
    expect(error.message).toContain('applied on no node');
  });

  it('if the leader is down for a while, and returns with its previous data', async () => {
    const error = await failure(restore({ before: ['leader'], after: { 0: ['dead'], 5: ['leader'] } }));
    expect(error.code).toBe('NOT_CONVERGED');
  });

  it('if the "probe" callback returns false and the marker that detects a restore could not be written', async () => {
    const probe = async (): Promise<boolean> => false;
    const error = await failure(restore({ before: ['leader'], intercept: denyMarker }, { probe }));
    expect(error.message).toContain('20 s: the probe did not succeed');
  });
});

it('restoreSnapshot uploads nothing without a "probe" if its marker is blocked, and restores with one', async () => {
  let uploads = 0;
  const intercept: Script['intercept'] = (request, cluster) => {
    if (request.method === 'POST' && request.path.endsWith('snapshot')) uploads++;
    return request.path.includes('wrapping/lookup') && cluster.markers.size > 0 ? 403 : undefined;
  };
  expect(await failure(restore({ intercept }))).toMatchObject({ code: 'INVALID_INPUT', where: 'probe' });
  expect(uploads).toBe(0);
  expect((await restore({ intercept }, { probe: async () => uploads > 0 })).state).toBe('applied');
});

it('restoreSnapshot restores a cluster whose leader responds to sys/seal-status with 500', async () => {
  const intercept: Script['intercept'] = ({ origin, path }, { nodes }) =>
    origin === nodes[0]?.address && path.endsWith('seal-status') ? 500 : undefined;
  const report = await restore({ appliedAt: 0, intercept });
  expect([report.shares?.valid, ...states(report)]).toEqual(['unknown', 'applied', 'applied', 'applied']);
});

it('restoreSnapshot says that nodes with auto-unseal will unseal themselves if the restore sealed them', async () => {
  const ofTransit = await smallSnapshot({ 'core/seal-config': '{"type":"transit"}' });
  const cluster = clusterWith(ofTransit, 'leader');
  cluster.node(0).restore = () => {
    cluster.node(0).state = 'sealed';
    return { status: 204 };
  };
  const { nextSteps } = await restoreSnapshot(cluster.client(), ofTransit);
  expect(nextSteps).toContainEqual(expect.stringContaining('each unseals itself if it reaches that key'));
});

it.each<[string, number, boolean]>([
  ['keeps advancing', Infinity, false],
  ['advanced only at first', 3, true],
  ['stands still', 0, true],
])(
  'a restore that times out advises SIGKILL only without progress: the log %s',
  async (_, polls, isAdvised) => {
    let left = polls;
    const intercept: Script['intercept'] = ({ origin, path }, { nodes, uploads }) => {
      if (uploads.length > 0 && origin === nodes[0]?.address && path.endsWith('/leader') && left-- > 0)
        for (const node of nodes) node.appliedIndex++;
      return undefined;
    };
    const { code, message } = await failure(restore({ intercept }));
    expect([code, /SIGKILL/.test(message)]).toEqual(['NOT_CONVERGED', isAdvised]);
  },
);

it('restoreSnapshot waits beyond "timeoutMs" while one node after another applies the snapshot', async () => {
  let polls = 0;
  const intercept: Script['intercept'] = ({ origin, path }, { nodes, uploads }) => {
    if (uploads.length === 0 || origin !== nodes[0]?.address || !path.endsWith('/seal-status'))
      return undefined;
    // A poll takes 2.5 s, so a further node has the snapshot every 15 s.
    for (const node of nodes.slice(0, 1 + Math.floor(polls++ / 6))) node.appliedIndex = 50;
    return undefined;
  };
  expect(states(await restore({ appliedAt: 0, intercept }))).toEqual(['applied', 'applied', 'applied']);
});

it('restoreSnapshot names the sealed nodes when it times out', async () => {
  const error = await failure(restore({ after: { 0: ['leader', 'sealed'] } }));
  expect(error.message).toMatch(
    /; sealed: http:\/\/10.0.0.2:8200; the last failure was: .*sealed.*\. The server accepted the snapshot/,
  );
});

it('restoreSnapshot that is aborted after the upload says what to do if the snapshot was applied', async () => {
  const control = new AbortController();
  const onProgress: RestoreSnapshotOptions['onProgress'] = ({ phase }) =>
    void (phase === 'apply' && control.abort());
  const before: States = ['leader', 'standby', 'dead'];
  const error = await failure(restore({ before }, { signal: control.signal, onProgress }));
  expect(error.code).toBe('ABORTED');
  expect(error.message).toContain(
    'If the snapshot was applied, http://10.0.0.3:8200 was sealed or unreachable',
  );
});

it('restoreSnapshot adds no next steps to the error of a restore that was not applied', async () => {
  const before: States = ['leader', 'standby', 'dead'];
  const error = await failure(restore({ before, after: { 0: ['standby', 'leader'] } }));
  expect(error.message).toMatch(/can lose its quorum$/);
});

it.each([
  ['a TypeError', new TypeError('greeting is undefined')],
  ['an InvalidInputError', new InvalidInputError('path', 'is empty')],
  ['an ABORTED error', new VaultError('ABORTED', 'aborted')],
])('restoreSnapshot rethrows at once if the "probe" callback throws %s', async (_, error) => {
  let calls = 0;
  const probe = async (): Promise<boolean> => {
    calls++;
    throw error;
  };
  await expect(restore({ before: ['leader'], appliedAt: 0 }, { probe })).rejects.toBe(error);
  expect(calls).toBe(1);
});

describe('a failed upload of restoreSnapshot', () => {
  it('is reported as ABORTED if the snapshot source throws because the caller aborted', async () => {
    const control = new AbortController();
    let opened = 0;
    async function* source(): AsyncGenerator<Uint8Array, void, undefined> {
      if (++opened === 2) control.abort();
      control.signal.throwIfAborted();
      yield snapshot;
    }
    const vault = clusterWith(snapshot, 'leader').client();
    expect((await failure(restoreSnapshot(vault, source, { signal: control.signal }))).code).toBe('ABORTED');
  });

  it.each([
    [500, ['no space left'], 'RESTORE_NOT_APPLIED', 'the server rejected the snapshot; nothing was changed'],
    [500, ['read tcp: i/o timeout'], 'RESTORE_NOT_APPLIED', "longer than the server's http_read_timeout"],
    [400, undefined, 'RESTORE_NOT_APPLIED', 'the server rejected the snapshot; nothing was changed'],
    [413, undefined, 'RESTORE_NOT_APPLIED', 'the server rejected the snapshot; nothing was changed'],
    [500, undefined, 'NOT_CONVERGED', 'it is unknown whether the server restored the snapshot'],
  ])('with status %i and the errors %j fails with %s', async (status, errors, code, advice) => {
    const cluster = clusterWith(snapshot, 'leader');
    cluster.node(0).restore = () => ({ status, body: errors && { errors } });
    expect(await failure(restoreSnapshot(cluster.client(), snapshot))).toMatchObject({
      code,
      message: expect.stringContaining(advice),
      cause: { status },
    });
  });

  it.each([
    ['a VaultError', new VaultError('CREDENTIALS_REJECTED', 'expired'), { code: 'CREDENTIALS_REJECTED' }],
    ['another error', new Error('EIO'), { code: 'INVALID_INPUT', cause: { message: 'EIO' } }],
  ])('blames the source, not the connection, if reopening it throws %s', async (_, error, expected) => {
    let opened = 0;
    async function* source(): AsyncGenerator<Uint8Array, void, undefined> {
      if (++opened === 2) throw error;
      yield snapshot;
    }
    const cluster = clusterWith(snapshot, 'leader');
    const uploading = fetchTransport(async (_url, init) => {
      await new Response(init?.body).arrayBuffer().catch((cause: unknown) => {
        throw new TypeError('fetch failed', { cause });
      });
      return new Response(null, { status: 204 });
    });
    const transport: Transport = request =>
      typeof request.body === 'object' ? uploading(request) : cluster.transport(request);
    const thrown = await failure(restoreSnapshot(cluster.client({ transport }), source));
    expect(thrown.message).not.toContain('http_read_timeout');
    expect(thrown).toMatchObject(expected);
  });
});

it('restoreSnapshot fails if the old leader is sealed and the new leader has the data from before the restore', async () => {
  const error = await failure(restore({ after: { 0: ['sealed', 'leader', 'dead'] } }));
  expect(error.message).toContain('leads now, with the data from before');
});

describe('restoreSnapshot says what became of a leader that has restored nothing', () => {
  const sealed: States = ['sealed', 'standby', 'standby'];

  it.each<[string, NonNullable<Script['after']>, string]>([
    ['is sealed', { 0: ['sealed', 'leader'] }, 'sealed itself'],
    ['was unsealed meanwhile', { 0: sealed, 2: ['standby', 'leader'] }, 'sealed itself'],
    ['was unsealed and elected meanwhile', { 0: sealed, 2: ['leader'] }, 'sealed itself'],
    ['is down', { 0: ['dead', 'leader'] }, 'became unreachable'],
    ['is a standby', { 0: ['standby', 'leader'] }, 'lost the leadership'],
  ])('if it %s', async (_, after, event) => {
    const { message } = await failure(restore({ after }));
    expect(message).toContain(`http://10.0.0.1:8200 accepted the snapshot and ${event}`);
    expect(message.includes('disk is full')).toBe(event === 'sealed itself');
  });

  it.each<[string, boolean, NonNullable<Script['after']>]>([
    ['is sealed', true, { 0: ['sealed', 'leader'] }],
    ['is down', true, { 0: ['dead', 'leader'] }],
    ['is a standby', true, { 0: ['standby', 'leader'] }],
    ['was unsealed and elected meanwhile', false, { 0: sealed, 2: ['leader'] }],
  ])('if it %s, whether it may have to be replaced (%s)', async (_, mayHoldSnapshot, after) => {
    const { message } = await failure(restore({ after }));
    expect(/"restored user snapshot".* replace it/.test(message)).toBe(mayHoldSnapshot);
  });
});

it.each<[string, States, boolean]>([
  ['only the leader has sealed itself', ['sealed', 'standby', 'dead'], true],
  ['a standby has sealed itself too', ['sealed', 'sealed', 'dead'], false],
])(
  'the first step after a restore says whether its outcome is unknown, if %s',
  async (_, after, isUnknown) => {
    const { nextSteps } = await restore({ before: ['leader', 'standby', 'dead'], after: { 0: after } });
    expect(nextSteps[0]?.startsWith('it is unknown whether anything was restored')).toBe(isUnknown);
  },
);

it.each<[string, Script]>([
  ['the leader has sealed itself', { after: { 0: ['sealed', 'standby', 'dead'] } }],
  ['it became unreachable later', { after: { 0: ['leader', 'dead', 'dead'] }, appliedAt: 0 }],
])('the steps after a restore do not call a node sealed that was available, if %s', async (_, script) => {
  const { nextSteps } = await restore({ before: ['leader', 'standby', 'dead'], ...script });
  expect(nextSteps.filter(step => step.startsWith('http')).map(step => step.split(': ')[0])).toEqual([
    'http://10.0.0.2:8200 became unreachable, or was not seen to load the snapshot',
    'http://10.0.0.3:8200 was sealed or unreachable',
  ]);
});

it.each<[States, boolean]>([
  [['sealed', 'standby', 'sealed'], true],
  [['sealed', 'sealed', 'sealed'], false],
])('the advice to unseal nodes that are %j says to skip unsealed ones: %s', async (after, skips) => {
  const { nextSteps } = await restore({ after: { 0: after } });
  expect(nextSteps.find(step => step.startsWith('unseal'))?.includes('skip a node that is unsealed')).toBe(
    skips,
  );
});

it('restoreSnapshot does not blame the disk of a sealed leader whose successor has the snapshot', async () => {
  const restoring = restore(
    { after: { 0: ['sealed', 'leader'] }, appliedAt: 0 },
    { probe: async () => false },
  );
  const { message } = await failure(restoring);
  expect(message).toContain('the snapshot was applied, but');
  expect(message).not.toContain('disk');
});

it.each([
  [undefined, 300_000],
  [1000, 300_000],
  [900_000, 900_000],
])(
  'with the timeoutMs %s, restoreSnapshot waits %i ms for the response to its upload',
  async (timeoutMs, expected) => {
    let limitMs: number | undefined;
    const intercept: Script['intercept'] = request => {
      if (request.method === 'POST' && request.path.endsWith('snapshot')) limitMs = request.timeoutMs;
      return undefined;
    };
    await restore({ before: ['leader'], appliedAt: 0, intercept }, { timeoutMs });
    expect(limitMs).toBe(expected);
  },
);

it('restoreSnapshot gives a large cluster "timeoutMs" to become active, and to begin the snapshot that it compares', async () => {
  const cluster = clusterWith(snapshot, 'standby', 'standby');
  const clock = skippingClock();
  const activeAtMs = clock.nowMs() + 60_000;
  const transport: Transport = async request => {
    if (clock.nowMs() >= activeAtMs) cluster.node(0).state = 'leader';
    if (request.method === 'GET' && request.path.endsWith('snapshot') && (request.timeoutMs ?? 0) < 100_000)
      throw new TransportTimeout(request.timeoutMs ?? 0, false);
    return await cluster.transport(request);
  };
  const options = { timeoutMs: 100_000, rejectOtherCluster: true };
  await restoreSnapshot(cluster.client({ clock, transport }), snapshot, options);
  expect(cluster.uploads).toHaveLength(1);
});
