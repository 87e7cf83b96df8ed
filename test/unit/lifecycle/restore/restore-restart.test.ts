import { describe, expect, it } from 'vitest';
import type { VaultClient } from '../../../../src/client.ts';
import type { Clock } from '../../../../src/core/clock.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { findLeader, type RestoreSnapshotOptions, restoreSnapshot } from '../../../../src/lifecycle/index.ts';
import { openSession, tokenMethod } from '../../../../src/session/index.ts';
import { userpass } from '../../../../src/session/methods/index.ts';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';

const transit = { seal: { type: 'transit' } } as const;

/** Returns a cluster that is led by node1, and has lost the policy `canary` since its snapshot. */
async function setup(options: FakeClusterOptions = {}) {
  const timing = { restoreMs: 0, leaseMs: 0 };
  const cluster = unsealedCluster({ seed: 3, timing, ...options }, { shares: 3, threshold: 2 });
  const { fake, shares, token, clock: moving } = cluster;
  fake.elect('node1');
  // The long timers of a session must not move the time.
  const clock: Clock = {
    ...moving,
    schedule: (ms, callback) => (ms > 2000 ? () => {} : moving.schedule(ms, callback)),
  };
  const uploads: string[] = [];
  const hooks: { respond?: (path: string) => ReturnType<typeof responseOf> | undefined } = {};
  const transport: Transport = async request => {
    const { method, origin, path } = request;
    if (method === 'POST' && path.includes('raft/snapshot')) uploads.push(origin + path);
    return hooks.respond?.(path) ?? (await fake.transport(request));
  };
  const urls = fake.nodes.map(({ url }) => url);
  const client = (nodes = urls, through = transport) =>
    cluster.connect({ address: nodes[0] as string, nodes, clock, transport: through });
  const vault = client();
  const save = async () =>
    new Uint8Array(await new Response(await (await findLeader(vault)).raft.snapshot()).arrayBuffer());
  await vault.write('sys/policies/acl/canary', { policy: '# empty' });
  const snapshot = await save();
  await vault.delete('sys/policies/acl/canary');
  const probed: string[] = [];
  const probe = async (node: VaultClient) => {
    probed.push(...node.nodes);
    return (await node.withToken(token).sys.policies.list()).includes('canary');
  };
  const restarted: string[] = [];
  const restart = async ({ id }: { readonly id: string }) => {
    restarted.push(id);
    fake.kill(id);
    await new Promise<void>(resolve => clock.schedule(500, resolve));
    fake.restart(id);
  };
  /** Returns a `restart` that does something else to the cluster after one node's restart. */
  const restartAnd = (id: string, act: () => void) => async (node: { readonly id: string }) => {
    await restart(node);
    if (node.id === id) act();
  };
  const restore = (more: RestoreSnapshotOptions = {}, source = snapshot, through = vault) =>
    restoreSnapshot(through, source, { restart, shares, probe, timeoutMs: 30_000, ...more });
  return {
    fake,
    vault,
    client,
    urls,
    shares,
    snapshot,
    save,
    hooks,
    uploads,
    probe,
    probed,
    restarted,
    restartAnd,
    restore,
  };
}

type Setup = Awaited<ReturnType<typeof setup>>;
const all = ['node2', 'node3', 'node1'];
const denied = () => responseOf(403, '{"errors":["permission denied"]}');

describe.each<FakeClusterOptions>([
  {},
  transit,
  { flavor: 'vault-2.0' },
  { flavor: 'vault-2.0', ...transit },
])('restoreSnapshot with "restart" on a cluster with %j', options => {
  it('restarts the leader last, probes every node, and reads the source twice', async () => {
    const { vault, snapshot, shares, restartAnd, probe, probed, restarted, urls } = await setup(options);
    let reads = 0;
    const shown: unknown[] = [];
    async function* source() {
      reads++;
      yield snapshot;
    }
    const report = await restoreSnapshot(vault, source, {
      restart: restartAnd('', () => {}),
      shares,
      probe,
      onProgress: ({ restarting }) => restarting && shown.push(restarting),
    });
    expect(report).toMatchObject({ state: 'applied', nextSteps: [] });
    expect(report.nodes).toEqual(urls.map(address => ({ address, state: 'applied' })));
    expect({ restarted, probed, reads }).toEqual({ restarted: all, probed: urls, reads: 2 });
    expect(shown).toEqual(all.map((id, done) => ({ id, done, total: 3 })));
  });

  it("finishes with another cluster's snapshot, in which its token is invalid", async () => {
    const { snapshot, shares, probe, probed } = await setup({ ...options, seed: 4, basePort: 9200 });
    const { restore, restarted, urls } = await setup(options);
    const { state, nextSteps } = await restore({ shares, probe, force: true }, snapshot);
    expect([state, restarted.toSorted(), probed]).toEqual(['applied', all.toSorted(), urls]);
    expect(nextSteps[0]).toMatch(/^if .* must reach nothing but its KMS: .* databases/);
    expect(nextSteps.join()).not.toMatch(/restart|check/);
  });
});

describe('restoreSnapshot with "restart" uploads nothing', () => {
  const other = () => setup({ seed: 4 });
  const given = (act: (fake: Setup['fake']) => void) => (cluster: Setup) => {
    act(cluster.fake);
    return cluster.restore();
  };

  it.each<[string, (cluster: Setup) => Promise<unknown>, string]>([
    ['without shares', ({ restore }) => restore({ shares: undefined }), 'INVALID_INPUT'],
    ['if "restart" is no function', ({ restore }) => restore({ restart: true as never }), 'INVALID_INPUT'],
    [
      'with wrong shares',
      async ({ restore }) => restore({ shares: (await other()).shares }),
      'SHARES_REJECTED',
    ],
    [
      "with the cluster's shares for another's snapshot",
      async ({ restore }) => restore({ force: true }, (await other()).snapshot),
      'SHARES_REJECTED',
    ],
    [
      'if the snapshot has another seal',
      async ({ restore }) => restore({ force: true }, (await setup(transit)).snapshot),
      'RESTORE_NOT_APPLIED',
    ],
    ['if a voter is down', given(fake => fake.kill('node3')), 'QUORUM_AT_RISK'],
    ['if a voter applies no writes', given(fake => fake.lag('node3', Infinity)), 'QUORUM_AT_RISK'],
    [
      'if neither a marker nor a probe can confirm the restore',
      ({ restore, hooks }) => {
        hooks.respond = path => (path.includes('wrapping/lookup') ? denied() : undefined);
        return restore({ probe: undefined });
      },
      'INVALID_INPUT',
    ],
    [
      "without a member's address",
      ({ restore, client, urls }) => restore({}, undefined, client(urls.slice(0, 2))),
      'CLUSTER_MISMATCH',
    ],
    [
      'if a voter fails while the holders type',
      ({ restore, fake, shares }) => {
        async function* typed() {
          fake.kill('node3');
          yield* shares;
        }
        return restore({ shares: typed() });
      },
      'QUORUM_AT_RISK',
    ],
  ])('%s', async (_, run, code) => {
    const cluster = await setup();
    expect(await failure(run(cluster))).toMatchObject({ code });
    expect([cluster.uploads, cluster.restarted]).toEqual([[], []]);
  });
});

describe('restoreSnapshot with "restart"', () => {
  it('reads each share once and before the upload, which goes to the node that leads by then', async () => {
    const { fake, shares, restore, uploads, urls } = await setup();
    const uploadsAtPrompt: number[] = [];
    async function* typed() {
      fake.elect('node2');
      for (const share of shares) {
        uploadsAtPrompt.push(uploads.length);
        yield share;
      }
    }
    await restore({ shares: typed() });
    expect([uploadsAtPrompt, uploads]).toEqual([[0, 0], [`${urls[1]}/v1/sys/storage/raft/snapshot`]]);
  });

  it('uploads only after the token of its replication check has expired', async () => {
    const { fake, restore, hooks, uploads } = await setup();
    let [wrappedMs, sentMs] = [Number.NaN, Number.NaN];
    hooks.respond = (path): undefined => {
      if (uploads.length > 0) return;
      sentMs = fake.clock.now();
      if (path.endsWith('wrapping/wrap')) wrappedMs = sentMs;
    };
    await restore();
    expect(sentMs - wrappedMs).toBeGreaterThanOrEqual(2000);
  });

  it('stops while the leader still runs if a restarted standby fails its setup', async () => {
    const { restore, hooks, restarted, urls } = await setup();
    const redirect = {
      ...responseOf(307, ''),
      header: (name: string) => (/^location$/i.test(name) ? `${urls[0]}/v1/sys` : undefined),
    };
    hooks.respond = path => (restarted.length > 0 && path.endsWith('ui/mounts') ? redirect : undefined);
    expect((await failure(restore())).message).toMatch(/node2 .* does not finish its setup.* steps remain/);
    expect(restarted).toEqual(['node2']);
  });

  it('does not restart the leader if no restarted node takes over', async () => {
    const { restore, hooks, restarted, urls } = await setup({ flavor: 'vault-2.0' });
    hooks.respond = path => (path.endsWith('step-down') ? responseOf(204, '') : undefined);
    expect((await failure(restore())).message).toMatch(
      new RegExp(
        `take over from node1.* steps remain: read the logs of ${urls[1]}, ${urls[2]} first.* order \\(${urls[0]}\\)`,
      ),
    );
    expect(restarted).toEqual(['node2', 'node3']);
  });

  it('finishes with a token that may not step down', async () => {
    const { restore, hooks, restarted } = await setup();
    hooks.respond = path => (path.endsWith('step-down') ? denied() : undefined);
    expect([(await restore()).nextSteps, restarted]).toEqual([[], all]);
  });

  it('says so if both of its test writes are blocked', async () => {
    const { restore, hooks } = await setup();
    hooks.respond = path => (/wrapping\/wrap|ui\/mounts$/.test(path) ? denied() : undefined);
    expect((await restore()).nextSteps).toEqual([expect.stringMatching(/not verified.*403/)]);
  });

  it('lets the server check the KMS key, even with "force"', async () => {
    const { restore, uploads } = await setup(transit);
    await restore({ force: true, shares: undefined });
    expect(uploads).toEqual([expect.stringMatching(/snapshot$/)]);
  });

  it.each([4, 5])(
    'goes on while restarted and running nodes lock each other out (%i voters)',
    async nodes => {
      const { snapshot, probe } = await setup({ ...transit, seed: 4 });
      const { restore, restarted } = await setup({ ...transit, nodes });
      await restore({ probe, rejectOtherCluster: false }, snapshot);
      expect(restarted).toHaveLength(nodes);
    },
  );

  it.each(['mount', 'user', 'token'])(
    'finishes with a session whose %s is not in the snapshot',
    async missing => {
      const { vault, save, snapshot, shares, restartAnd, restarted } = await setup();
      await vault.write('sys/auth/userpass', { type: 'userpass' });
      const source = missing === 'mount' ? snapshot : await save();
      await vault.write('sys/policies/acl/admin', {
        policy: 'path "*" { capabilities = ["read", "update", "sudo"] }',
      });
      await vault.write('auth/userpass/users/ann', {
        password: 'right',
        token_policies: ['admin'],
        token_ttl: '1h',
      });
      const { auth } = Object(await vault.write('auth/userpass/login/ann', { password: 'right' }));
      const method =
        missing === 'token'
          ? tokenMethod(auth.client_token)
          : userpass({ username: 'ann', password: 'right' });
      await using session = await openSession(vault, method);
      const report = await restoreSnapshot(session, source, { shares, restart: restartAnd('', () => {}) });
      expect([report.nextSteps, restarted]).toEqual([[], all]);
    },
  );

  it('restarts a node last that receives the snapshot only after the restarts of the others', async () => {
    const { fake, vault, urls, hooks, restore, restarted, restartAnd } = await setup();
    // A leader does not list a node that it has never heard from.
    const nodes = (await vault.sys.haStatus()).filter(({ api_address }) => api_address !== urls[1]);
    hooks.respond = path =>
      path.endsWith('ha-status') ? responseOf(200, JSON.stringify({ data: { nodes } })) : undefined;
    fake.partition(['node1', 'node3'], ['node2']);
    const { nextSteps } = await restore({
      allowDowntime: true,
      restart: restartAnd('node1', () => fake.heal()),
    });
    expect([nextSteps, restarted]).toEqual([[], ['node3', 'node1', 'node2']]);
  });

  it('is not blocked by a slow standby', async () => {
    const { fake, restore, restarted } = await setup();
    fake.lag('node3', '8s');
    expect((await restore()).nextSteps).toEqual([]);
    expect(restarted).toEqual(all);
  });

  it.each([
    [3, true],
    [5, false],
  ])('leaves a node of %i that is down to the operator (allowDowntime: %s)', async (nodes, allowDowntime) => {
    const { fake, restore, restarted, urls } = await setup({ nodes });
    fake.kill('node3');
    expect((await restore({ allowDowntime })).nextSteps).toEqual([expect.stringContaining(`${urls[2]} was`)]);
    expect(restarted).toHaveLength(nodes - 1);
    expect(restarted).not.toContain('node3');
  });

  it.each<[string, (fake: Setup['fake']) => void]>([
    ['another voter fails', fake => fake.kill('node1')],
    ['a restarted node does not catch up', fake => fake.lag('node2', Infinity)],
  ])('stops while there is a quorum if %s', async (_, act) => {
    const { fake, restore, restarted, restartAnd, urls } = await setup();
    const { code, message } = await failure(restore({ restart: restartAnd('node2', () => act(fake)) }));
    expect([code, restarted]).toEqual(['QUORUM_AT_RISK', ['node2']]);
    expect(message).toContain(`restart every node that is left, in this order (${urls[2]}, ${urls[0]})`);
  });

  it('stops at a restarted node that is cut off, also if its token is not in the snapshot', async () => {
    const { fake, vault, restore, restarted, restartAnd } = await setup();
    const newer = vault.withToken((await vault.auth.token.create()).client_token);
    const restart = restartAnd('node2', () => fake.partition(['node2'], ['node1', 'node3']));
    const { code } = await failure(restore({ restart }, undefined, newer));
    expect([code, restarted]).toEqual(['QUORUM_AT_RISK', ['node2']]);
  });

  it.each<[string, string, (fake: Setup['fake']) => void]>([
    ['restart-needed', 'runs with its old data', fake => fake.lag('node5', Infinity)],
    ['applied', 'is down', fake => fake.kill('node5')],
  ])('reports "%s" if a member %s', async (state, _, act) => {
    const { fake, restore } = await setup({ nodes: 5 });
    act(fake);
    expect((await restore()).state).toBe(state);
  });

  it('needs no confirmation of a restart that it did not see, if it has unsealed the node', async () => {
    const { fake, restore, client } = await setup();
    // Like `fetch`, this transport does not report its connections.
    const blind = client(undefined, request => fake.transport({ ...request, connectionWatch: undefined }));
    expect(await restore({ restart: ({ id }) => fake.restart(id) }, undefined, blind)).toMatchObject({
      state: 'applied',
      nextSteps: [],
    });
  });

  it('does not take an unreadable seal status for a restart', async () => {
    const { restore, hooks } = await setup(transit);
    let isFailing = false;
    hooks.respond = path => (isFailing && path.endsWith('seal-status') ? responseOf(502, '') : undefined);
    const { state } = await restore({
      allowDowntime: true,
      probe: undefined,
      onProgress({ restarting }) {
        isFailing = restarting !== undefined;
      },
      restart() {
        isFailing = false;
      },
    });
    expect(state).toBe('restart-needed');
  });

  it.each([
    [false, 'NOT_CONVERGED'],
    [true, 'applied'],
  ])(
    'needs a probe if the sentinel cannot be read after the nodes sealed themselves (probe: %s)',
    async (hasProbe, outcome) => {
      const { snapshot, shares, probe } = await setup({ seed: 4 });
      const { restore, hooks, restarted } = await setup();
      hooks.respond = path =>
        restarted.length > 0 && path.includes('wrapping/lookup') ? responseOf(500, '') : undefined;
      const [seen, text] = await restore(
        { shares, force: true, probe: hasProbe ? probe : undefined },
        snapshot,
      ).then(
        ({ state, nextSteps }) => [state, nextSteps.join()],
        ({ code, message }) => [code, message],
      );
      expect([seen, text.includes('check the data')]).toEqual([outcome, !hasProbe]);
    },
  );

  it.each([0, 1, 2])('names the steps that remain after an abort during restart %i', async at => {
    const { fake, restore, restartAnd } = await setup();
    const abort = new AbortController();
    const restart = restartAnd(all[at] as string, () => abort.abort());
    const { code, message } = await failure(restore({ restart, signal: abort.signal }));
    const left = all.slice(at).map(id => fake.node(id).url);
    expect(code).toBe('ABORTED');
    expect(message).toMatch(
      new RegExp(`steps remain: restart .*\\(${left.join(', ')}\\).*; wait for a leader`),
    );
  });

  it('fails if someone else has stopped a restarted node by the end', async () => {
    const { fake, restore, restartAnd } = await setup();
    const restoring = restore({ probe: undefined, restart: restartAnd('node1', () => fake.kill('node2')) });
    await expect(restoring).rejects.toThrow('every restarted node must reach raft index');
  });

  it('fails if the last node applies no entry after its restart', async () => {
    const { fake, restore, restartAnd, urls } = await setup();
    const restart = restartAnd('node1', () => fake.partition(['node1'], ['node2', 'node3']));
    const { message } = await failure(restore({ restart, probe: undefined }));
    expect(message).toMatch(
      new RegExp(
        `but ${urls[0]} .* steps remain: read the logs .*post-unseal setup failed.*; wait for a leader`,
      ),
    );
  });

  it('does not report success for a "restart" that does nothing, with auto-unseal', async () => {
    const { restore } = await setup(transit);
    const { state, nextSteps } = await restore({ restart() {}, probe: undefined });
    expect([state, nextSteps[0]]).toEqual(['restart-needed', expect.stringMatching(/^check that "restart"/)]);
  });

  it('restarts no node until the probe confirms a restore that nothing else can', async () => {
    const { restore, hooks, restarted } = await setup();
    hooks.respond = path => (path.includes('wrapping/lookup') ? denied() : undefined);
    const { message } = await failure(restore({ probe: async () => false, timeoutMs: 2000 }));
    expect([message, restarted]).toEqual([expect.stringContaining('If the snapshot was applied'), []]);
  });

  it('fails if the nodes sealed themselves without applying the snapshot', async () => {
    const { fake, restore, hooks, uploads } = await setup();
    hooks.respond = () => {
      if (uploads.pop() === undefined) return undefined;
      for (const id of all) fake.seal(id);
      return responseOf(204, '');
    };
    expect(await failure(restore({ probe: undefined }))).toMatchObject({ code: 'RESTORE_NOT_APPLIED' });
  });

  it('first brings back a node that was sealed during the restore', async () => {
    const { fake, restore, restarted } = await setup();
    const { nextSteps } = await restore({
      onProgress: ({ phase }) => phase === 'upload' && fake.seal('node3'),
    });
    expect([nextSteps, restarted]).toEqual([[], ['node3', ...all]]);
  });
});

it.each([true, false])(
  'restoreSnapshot names an address that is no member only as one to add (restart: %s)',
  async restarts => {
    const { snapshot, shares, probe } = await setup({ seed: 4 });
    const { fake, restore, client, urls } = await setup({ nodes: 1 });
    const empty = fake.add();
    fake.kill(empty.id);
    const options = {
      shares,
      probe,
      force: true,
      allowDowntime: true,
      ...(!restarts && { restart: undefined }),
    };
    const { nextSteps } = await restore(options, snapshot, client([...urls, empty.url]));
    expect(nextSteps.filter(step => step.includes(empty.url))).toEqual([expect.stringMatching(/^add /)]);
  },
);
