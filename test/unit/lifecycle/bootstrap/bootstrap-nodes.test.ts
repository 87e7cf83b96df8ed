import { describe, expect, it } from 'vitest';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { demoteNode } from '../../../../src/lifecycle/members/change-member.ts';
import { failure } from '../../../support/failure.ts';
import { emptyServers, init, type RunningServers, runningServers } from './servers.ts';

const sealStatus = { path: '/v1/sys/seal-status' };
const soon = { timeoutMs: 1000 };

describe('bootstrapCluster, when it first contacts the nodes,', () => {
  it('initializes nothing while a node is down, and names that node', async () => {
    const { fake, run, sent } = emptyServers({ nodes: 2 });
    fake.kill('node2');
    expect((await failure(run({}, soon))).message).toContain(`no response from ${fake.node('node2').url} (`);
    expect(sent.filter(({ method }) => method !== 'GET')).toEqual([]);
  });

  it('waits for a node behind a proxy that responds with 502', async () => {
    const { fake, run } = runningServers();
    fake.faults.on(sealStatus).respond(502, 'Bad Gateway').times(2);
    expect((await run()).nodes).toHaveLength(1);
  });

  it('fails at once on a 403, which waiting cannot fix', async () => {
    const { fake, run } = emptyServers();
    fake.faults.on(sealStatus).respond(403);
    expect((await failure(run({}, soon))).code).toBe('PERMISSION_DENIED');
  });
});

describe('concurrent runs of bootstrapCluster', () => {
  it('initialize the node whose ID sorts first, in whatever order the nodes are listed', async () => {
    const { fake, nodes } = emptyServers({ nodes: 2 });
    const stop = new AbortController();
    const plan = { init, onKeys: () => stop.abort() };
    await failure(bootstrapCluster([...nodes].reverse(), plan, { signal: stop.signal }));
    expect(fake.requests.match({ path: '/v1/sys/init' }).map(({ node }) => node)).toEqual(['node1']);
  });

  it('tell the caller who lost the race that someone else has the keys', async () => {
    const { fake, run } = emptyServers();
    const losing = run({}, { onEvent: ({ step }) => step === 'init' && fake.initAndUnseal() });
    expect(await failure(losing)).toMatchObject({
      code: 'ALREADY_INITIALIZED',
      message: expect.stringContaining('someone else initialized'),
    });
  });
});

describe('the unsealing of members by bootstrapCluster', () => {
  const unseal = { path: '/v1/sys/unseal' };

  it.each([
    [500, 'internal error'],
    [503, 'Vault is sealed'],
  ])('is retried later in the run if a member responds to sys/unseal with %i', async (status, text) => {
    const { fake, run, shares } = runningServers({ nodes: 3 });
    fake.restart('node3');
    fake.faults
      .on(unseal)
      .respond(status, { errors: [text] })
      .times(1);
    await run({}, { shares });
    expect(fake.node('node3').sealed).toBe(false);
  });

  it('fails with the error of the server if no member can be unsealed', async () => {
    const { fake, run, shares } = runningServers();
    fake.restart('node1');
    fake.faults.on(unseal).respond(500);
    expect((await failure(run({}, { shares, ...soon }))).code).toBe('SERVER_ERROR');
  });

  it('waits for a node with auto-unseal that is still starting', async () => {
    const { run, edit } = runningServers({ seal: { type: 'transit' } });
    let polls = 0;
    edit(sealStatus.path, status => Object.assign(status, { sealed: polls++ < 3 }));
    expect((await run({}, soon)).nodes).toMatchObject([{ state: 'active' }]);
  });

  it('requests no shares with auto-unseal, and names a node that stays sealed', async () => {
    const { fake, run } = runningServers({ seal: { type: 'transit' } });
    fake.seal('node1');
    expect((await failure(run({}, soon))).message).toContain('has not unsealed itself');
  });

  it('throws ALREADY_INITIALIZED if the caller has no keys and someone else has initialized only the first node', async () => {
    const { nodes, run } = emptyServers({ nodes: 2 });
    await nodes[0]?.vault.sys.init(init);
    expect((await failure(run())).code).toBe('ALREADY_INITIALIZED');
  });
});

it('a bootstrap times out while a standby cannot serve a new KV v2 engine', async () => {
  const { fake, run } = runningServers({ nodes: 2 });
  const errors = ['no handler for route "kv/config"'];
  fake.faults.on({ path: '/v1/kv/config', node: 'node2' }).respond(404, { errors });
  const error = await failure(run({ mounts: { kv: { type: 'kv-v2' } } }, soon));
  expect(error.message).toContain(`${fake.node('node2').url} does not have kv yet`);
});

it('bootstrapCluster passes its abort signal to every request except sys/init, whose keys an abort would lose', async () => {
  const { run, sent } = emptyServers();
  const plan = { mounts: { kv: { type: 'kv-v2' } }, appRoles: { approle: { app: {} } }, deliver() {} };
  await run({ ...plan, configure() {}, revokeRootToken: true }, { signal: new AbortController().signal });
  expect(sent.filter(({ signal }) => signal === undefined).map(({ path }) => path)).toEqual(['/v1/sys/init']);
});

describe('the raft joins of bootstrapCluster', () => {
  it('time out if a joined node does not become a voter', async () => {
    const { run, root } = runningServers({ nodes: 2 });
    await demoteNode(root, 'node2');
    expect((await failure(run({}, soon))).message).toContain('node2 not voting yet');
  });

  it('time out while autopilot reports the cluster as unhealthy', async () => {
    const { run, edit } = runningServers();
    edit('autopilot/state', ({ data }) => Object.assign(data, { healthy: false }));
    expect((await failure(run({}, soon))).message).toContain('autopilot reports the cluster as unhealthy');
  });

  it('do not wait for autopilot if it is disabled', async () => {
    const { fake, run } = runningServers();
    fake.faults.on({ path: /autopilot\/state/ }).respond(404, { errors: [] });
    expect((await run({}, soon)).nodes).toMatchObject([{ state: 'active', voter: true }]);
  });

  it("use the leader's apiAddress as the join address, since the client's address may be a forwarded port", async () => {
    const { fake, nodes } = emptyServers({ nodes: 2 });
    const [join, apiAddress] = [{ path: /raft\/join/ }, 'http://127.0.0.1:9200'];
    fake.faults.on(join).respond(400);
    const named = nodes.map(node => (node.id === 'node1' ? { ...node, apiAddress } : node));
    await failure(bootstrapCluster(named, { init, onKeys() {} }));
    expect(fake.requests.match(join)[0]?.body).toContain(apiAddress);
  });

  it('continue on the other nodes if one node fails', async () => {
    const { fake, run } = emptyServers({ nodes: 3 });
    fake.faults.on({ path: /raft\/join/, node: 'node2' }).respond(400);
    expect((await failure(run())).code).toBe('INVALID_REQUEST');
    expect(fake.node('node3').sealed).toBe(false);
  });

  it("all stop early if one node's node_id differs from the ID that was passed for it", async () => {
    const { fake, nodes } = emptyServers({ nodes: 3 });
    fake.faults.on({ path: /raft\/join/, node: 'node2' }).respond(500);
    const named = nodes.map(node => (node.id === 'node3' ? { ...node, id: 'node9' } : node));
    const startedMs = fake.clock.now();
    expect((await failure(bootstrapCluster(named, { init, onKeys() {} }))).message).toContain(
      'does not list node9',
    );
    expect(fake.clock.now() - startedMs).toBeLessThan(60_000);
  });
});

it('bootstrapCluster completes on a running cluster if it is given only a standby, not the leader', async () => {
  const { nodes, token } = runningServers({ nodes: 2 });
  const report = await bootstrapCluster(nodes.slice(1), { init, onKeys() {} }, { token, ...soon });
  expect(report.nodes).toMatchObject([{ id: 'node2', state: 'standby', voter: true }]);
});

describe('a dry run of bootstrapCluster reports as a conflict', () => {
  const conflictsOf = async ({ run }: RunningServers): Promise<unknown> =>
    (await run({}, { planOnly: true })).conflicts?.map(({ message }) => message);

  it('a node that is a permanent non-voter', async () => {
    const servers = runningServers({ nodes: 2 });
    await demoteNode(servers.root, 'node2');
    expect(await conflictsOf(servers)).toEqual([expect.stringContaining('is a permanent non-voter')]);
  });

  it('a Vault node that was removed from the raft cluster', async () => {
    const servers = runningServers({ nodes: 2, flavor: 'vault-2.0' });
    await servers.root.raft.removePeer('node2');
    servers.fake.clock.advance('10s');
    expect(await conflictsOf(servers)).toEqual([expect.stringContaining('it reports that it was removed')]);
  });
});

describe('bootstrapCluster with shared storage such as Consul', () => {
  function onConsul(): RunningServers {
    const servers = runningServers({ nodes: 2 });
    servers.edit(sealStatus.path, status => Object.assign(status, { storage_type: 'consul' }));
    return servers;
  }

  it('unseals the nodes without a raft join, even if one reports itself initialized only after the run began', async () => {
    const { fake, run, shares, edit } = onConsul();
    fake.restart('node2');
    let polls = 0;
    edit(sealStatus.path, (status, id) =>
      Object.assign(status, { storage_type: 'consul', initialized: id === 'node1' || polls++ > 0 }),
    );
    expect((await run({}, { shares })).nodes).toMatchObject([
      { state: 'active', voter: false },
      { state: 'standby', voter: false },
    ]);
    expect(fake.node('node2').sealed).toBe(false);
    expect(fake.requests.match({ path: /raft/ })).toEqual([]);
  });

  it('fails, and its dry run reports a conflict, if one node uses a different storage', async () => {
    const { fake, run, shares } = onConsul();
    fake.wipe('node2');
    expect((await run({}, { planOnly: true })).conflicts).toMatchObject([{ name: 'node2', stopsRun: true }]);
    expect((await failure(run({}, { shares }))).message).toContain('Give both the same storage address');
  });
});

it('bootstrapCluster with auto-unseal emits an event that says that recovery keys were handed over', async () => {
  const details: (string | undefined)[] = [];
  await emptyServers({ seal: { type: 'transit' } }).run(
    { init: { recovery_shares: 3, recovery_threshold: 2 } },
    { onEvent: ({ step, detail }) => void (step === 'keys' && details.push(detail)) },
  );
  expect(details).toEqual(['3 recovery keys and the root token were handed over']);
});

it('bootstrapCluster fails if a standby does not apply the latest writes', async () => {
  const { fake, run, edit } = runningServers({ nodes: 2 });
  edit(
    'sys/leader',
    (body, id) => id === 'node2' && Object.assign(body, { raft_applied_index: 1, raft_committed_index: 1 }),
  );
  const { message } = await failure(run({ policies: { app: '# none' } }, soon));
  expect(message).toContain(`${fake.node('node2').url} does not have the latest writes`);
});
