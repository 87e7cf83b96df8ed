// @module-tag heavy

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { watchSilence } from '../../../src/cluster/report-silence.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { sleep } from '../../../src/core/wait.ts';
import { pulledStream } from '../../../src/http/pulled-stream.ts';
import type { Transport } from '../../../src/http/transport.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { type UnsealedCluster, unsealedCluster } from '../../support/fake-cluster.ts';
import { memoryStore } from '../seal/memory-store.ts';
import { MemoryStore } from './memory-store.ts';
import { snapshotOf } from './snapshot-reader/random-tree.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.setTimerTickMode('manual');
  vi.useRealTimers();
  vi.restoreAllMocks();
});

interface Observer {
  readonly signal?: AbortSignal;
  onProgress(progress: { readonly problem?: string | undefined }): void;
}

function observer(): { readonly problems: string[]; readonly options: Observer } {
  const problems: string[] = [];
  return { problems, options: { onProgress: ({ problem }) => void (problem && problems.push(problem)) } };
}

const leader = 'http://127.0.0.1:8200';
const silent = (seconds: number): string => `${leader} has not responded for ${seconds} s`;
const init = { secret_shares: 5, secret_threshold: 3 };
const members = 'sys/storage/raft/configuration';

type Run = (cluster: UnsealedCluster, options: Observer) => Promise<unknown>;

const migrate: Run = ({ fake, allNodes, token, shares }, options) =>
  lifecycle.migrateSeal(
    allNodes({ token }),
    {
      backup: false,
      from: 'shamir',
      to: 'transit',
      shares,
      restart: ({ id }) => fake.restart(id, { seal: { type: 'transit' } }),
    },
    options,
  );
const rekey: Run = ({ vault, shares }, options) =>
  lifecycle.rekeyCluster(vault, { backup: false, ...init, shares, keyStore: memoryStore() }, options);

const procedures: readonly (readonly [name: string, slowPath: string, run: Run])[] = [
  [
    'removeNode',
    'sys/storage/raft/remove-peer',
    ({ vault }, options) => lifecycle.removeNode(vault, 'node3', options),
  ],
  ['demoteNode', members, ({ vault }, options) => lifecycle.demoteNode(vault, 'node3', options)],
  [
    'addNode',
    members,
    ({ fake, vault, nodeOf, shares }, options) =>
      lifecycle.addNode(vault, nodeOf(fake.add().id), { shares }, options),
  ],
  [
    'joinNode',
    members,
    ({ fake, vault, nodeOf, shares }, options) =>
      lifecycle.joinNode(nodeOf(fake.add().id), { member: vault, shares }, options),
  ],
  [
    'replaceNode',
    members,
    ({ fake, vault, nodeOf, shares }, options) =>
      lifecycle.replaceNode(
        vault,
        { oldId: 'node3', node: nodeOf(fake.add().id), join: { shares } },
        options,
      ),
  ],
  [
    'upgradeCluster',
    members,
    ({ fake, vault, shares }, options) =>
      lifecycle.upgradeCluster(vault, { shares, restart: ({ id }) => fake.restart(id) }, options),
  ],
  [
    'takeBackup',
    'sys/storage/raft/snapshot',
    ({ vault }, options) => lifecycle.takeBackup(vault, new MemoryStore(), options),
  ],
  [
    'restoreSnapshot',
    'sys/storage/raft/snapshot-force',
    async ({ vault }, options) =>
      lifecycle.restoreSnapshot(vault, await snapshotOf(vault), { force: true, ...options }),
  ],
  [
    'restoreDrill',
    'sys/storage/raft/snapshot-force',
    async ({ fake, vault, allNodes, shares }, options) => {
      const source = await snapshotOf(vault);
      for (const { id } of fake.nodes) fake.wipe(id);
      const nodes = [{ ...allNodes()[0]!, restart: async () => fake.restart('node1') }];
      const start = async () => ({ nodes, stop: async () => {} });
      await lifecycle.restoreDrill(
        { source, shares, start, login: node => node, canary: async () => true },
        options,
      );
    },
  ],
  [
    'unsealNode',
    'sys/unseal',
    ({ fake, vault, shares }, options) => {
      fake.restart('node1');
      return lifecycle.unsealNode(vault.withNode(leader), shares, options);
    },
  ],
  [
    'unsealCluster',
    'sys/unseal',
    ({ fake, vault, shares }, options) => {
      fake.restart('node1');
      return lifecycle.unsealCluster(vault, shares, options);
    },
  ],
  ['migrateSeal', 'sys/step-down', migrate],
  ['rekeyCluster', 'sys/rotate/root/update', rekey],
  ['rekeyCluster', 'sys/rotate/root/verify', rekey],
  [
    'findRootTokens',
    'auth/token/lookup-self',
    ({ vault }, options) => lifecycle.findRootTokens(vault, options),
  ],
  [
    'bootstrapCluster',
    members,
    ({ allNodes, token }, options) =>
      lifecycle.bootstrapCluster(allNodes(), { init, onKeys() {} }, { token, ...options }),
  ],
  [
    'recoverSecrets',
    'old/copy',
    async ({ vault, shares }, options) => {
      await vault.sys.mounts.enable('old', { type: 'kv' });
      await vault.kv1('old').write('app', { a: 1 });
      await using backup = await lifecycle.openSnapshot(await snapshotOf(vault), { shares });
      await lifecycle.recoverSecrets(
        vault,
        backup,
        { mount: 'old', path: 'app', to: { path: 'copy' } },
        options,
      );
    },
  ],
];

/** Delays the first request for a path, on the system clock. The clients' own clock advances with each timer. */
function slowCluster(path: string, delayMs: number): UnsealedCluster {
  const cluster = unsealedCluster({ timing: { restoreMs: 0 } });
  let count = 0;
  const transport: Transport = async request => {
    if (request.path === `/v1/${path}` && count++ === 0) await vi.advanceTimersByTimeAsync(delayMs);
    return await cluster.fake.transport(request);
  };
  return {
    ...cluster,
    vault: cluster.connect({ transport }),
    allNodes: options => cluster.allNodes({ ...options, transport }),
  };
}

describe('a node that keeps a procedure waiting', () => {
  it.each(procedures)('is reported by %s at %s, which still succeeds', async (_, path, run) => {
    const { problems, options } = observer();
    await run(slowCluster(path, 4000), options);
    expect(problems.filter(problem => problem.includes('not responded'))).toEqual([silent(3)]);
  });

  it.each(procedures.filter(([name]) => /^(unsealNode|joinNode|findRootTokens|recoverSecrets)$/.test(name)))(
    'makes no percentage of %s NaN',
    async (_, path, run) => {
      const onProgress = vi.fn();
      await run(slowCluster(path, 4000), { onProgress });
      const report = onProgress.mock.calls.flat().find(({ problem }) => problem);
      const { done, total, looked = done, tokens = total, progress = done, threshold = total } = report;
      expect([done / total, looked / tokens, progress / threshold]).toEqual([0, 0, 0]);
    },
  );

  it.each([
    [11_000, []],
    [20_000, [silent(13)]],
  ])('while a drill initializes it for %i ms causes the reports %j', async (delayMs, expected) => {
    const [, , drill] = procedures.find(([name]) => name === 'restoreDrill')!;
    const { problems, options } = observer();
    await drill(slowCluster('sys/init', delayMs), options);
    expect(problems).toEqual(expected);
  });

  it.each([
    [2900, []],
    [25_000, [3, 13, 23]],
  ])('for %i ms is reported at the seconds %j, with the last step', async (delayMs, seconds) => {
    const onProgress = vi.fn();
    await lifecycle.removeNode(slowCluster('sys/storage/raft/remove-peer', delayMs).vault, 'node3', {
      onProgress,
    });
    expect(onProgress.mock.calls.flat().filter(({ problem }) => problem)).toEqual(
      seconds.map(at => ({ step: 'change', id: 'node3', done: 2, total: 3, problem: silent(at) })),
    );
  });

  it('is reported under the step "checking" of migrateSeal, and not on the console', async () => {
    using warn = vi.spyOn(console, 'warn');
    const onProgress = vi.fn();
    await migrate(slowCluster(members, 4000), { onProgress });
    const checking = { step: 'checking', node: 'node1', done: 0 };
    expect(onProgress.mock.calls.flat().slice(0, 3)).toMatchObject([
      checking,
      { ...checking, problem: silent(3) },
      { step: 'shares-proven', done: 1 },
    ]);
    expect(warn).not.toHaveBeenCalled();
  });

  it.each([
    [6000, []],
    [20_000, [silent(13)]],
  ])('while it applies a snapshot for %i ms causes the reports %j', async (pauseMs, expected) => {
    const { fake, vault, connect } = unsealedCluster({ nodes: 1, timing: { restoreMs: 0 } });
    const snapshot = await snapshotOf(vault);
    vi.setTimerTickMode('nextTimerAsync');
    let applied: Promise<void> | undefined;
    const transport: Transport = async request => {
      await applied;
      const response = await fake.transport(request);
      if (request.method === 'POST' && request.path.includes('snapshot'))
        applied = sleep(systemClock, pauseMs);
      return response;
    };
    const { problems, options } = observer();
    await lifecycle.restoreSnapshot(connect({ transport }), snapshot, options);
    expect(problems).toEqual(expected);
  });

  it('does not prevent an abort', async () => {
    const controller = new AbortController();
    const search = lifecycle.findRootTokens(slowCluster('auth/token/lookup-self', 50_000).vault, {
      signal: controller.signal,
      onProgress: () => controller.abort('enough'),
    });
    await expect(search).rejects.toMatchObject({ code: 'ABORTED', cause: 'enough' });
  });

  it('is not reported while the procedure restarts it', async () => {
    const { fake, connect, shares } = unsealedCluster();
    vi.setTimerTickMode('nextTimerAsync');
    const booting = new Map<string, Promise<void>>();
    const vault = connect({
      async transport(request) {
        await booting.get(request.origin);
        return await fake.transport(request);
      },
    });
    const { problems, options } = observer();
    const restart: lifecycle.UpgradePlan['restart'] = ({ id, address }) => {
      fake.restart(id);
      booting.set(address, sleep(systemClock, 20_000));
    };
    await lifecycle.upgradeCluster(vault, { shares, restart }, options);
    expect(problems).toEqual([]);
  });
});

it.each([members, 'sys/storage/raft/remove-peer'])(
  "a timeout at %s names the client's timeoutMs, not the procedure's",
  async path => {
    vi.setTimerTickMode('nextTimerAsync');
    const { fake, connect } = unsealedCluster();
    fake.faults.on({ path }).hang();
    const vault = connect({ timeoutMs: 100, retry: { attempts: 1 }, clock: systemClock });
    await expect(lifecycle.removeNode(vault, 'node3', { timeoutMs: 30_000 })).rejects.toThrow(
      /within 100 ms.*"timeoutMs" of the client/,
    );
  },
);

it('a procedure with onProgress obeys a planOnly that its options inherit', async () => {
  const options = Object.assign(Object.create({ planOnly: true }), observer().options);
  expect((await lifecycle.removeNode(unsealedCluster().vault, 'node3', options)).changed).toBe(false);
});

it('procedures read options that are a class with private fields', async () => {
  class Options {
    readonly #isDry = true;
    get planOnly() {
      return this.#isDry;
    }
    onProgress() {}
  }
  const { vault, shares } = unsealedCluster();
  expect((await lifecycle.removeNode(vault, 'node3', new Options())).changed).toBe(false);
  const joining = lifecycle.joinNode(
    { id: 'node3', vault: vault.withNode(vault.nodes[2]!) },
    { member: vault, shares },
    new Options(),
  );
  await expect(joining).rejects.toThrow('planOnly');
});

describe('watchSilence', () => {
  async function problemsOf(work: (signal: AbortSignal | undefined) => Promise<unknown>): Promise<string[]> {
    vi.setTimerTickMode('nextTimerAsync');
    const problems: string[] = [];
    await watchSilence(undefined, problem => problems.push(problem), work);
    return problems;
  }

  it('ignores the requests of others who share the client', async () => {
    const { vault } = slowCluster(members, 4000);
    expect(await problemsOf(() => vault.raft.configuration())).toEqual([]);
  });

  it('adds up polls that each time out before the first report', async () => {
    const { fake, vault } = unsealedCluster();
    fake.faults.on({ path: 'sys/leader' }).hang().times(3);
    const limits = { timeoutMs: 60_000, nodeTimeoutMs: 1200 };
    expect(
      await problemsOf(signal => lifecycle.findLeader(vault.withNode(leader), { ...limits, signal })),
    ).toEqual([silent(3)]);
  });

  it.each([
    ['nothing for a long transfer that makes progress', 2000, 0, 0],
    ['nothing for a slow source or sink', 0, 4000, 0],
    ['each chunk at which a transfer stalls', 4000, 0, 6],
  ])('reports %s', async (_, nodeMs, callerMs, reports) => {
    async function* chunks(delayMs: number): AsyncGenerator<Uint8Array> {
      for (let count = 0; count < 3; count++)
        yield await sleep(systemClock, delayMs).then(() => Uint8Array.of(1));
    }
    const transport: Transport = async ({ body }) => {
      for await (const _ of body as AsyncIterable<Uint8Array>) await sleep(systemClock, nodeMs);
      const download = chunks(nodeMs);
      return {
        status: 200,
        header: name => ({ 'cache-control': 'no-store', 'content-type': 'application/gzip' })[name],
        text: async () => '',
        stream: () =>
          pulledStream(
            () => download.next(),
            () => {},
          ),
      };
    };
    const vault = new VaultClient({ address: leader, transport });
    const problems = await problemsOf(async signal => {
      const { stream } = await vault.send({
        route: 'POST /a',
        rawBody: () => chunks(callerMs),
        expect: 'stream',
        signal,
      });
      for await (const _ of stream ?? []) await sleep(systemClock, callerMs);
    });
    expect(problems).toEqual(Array(reports).fill(silent(3)));
  });
});
