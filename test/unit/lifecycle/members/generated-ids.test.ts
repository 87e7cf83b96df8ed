import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { findMember, findMemberAmong } from '../../../../src/lifecycle/members/find-member.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import type { RaftServer } from '../../../../src/raft/routes.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { AbortProbe } from '../../seal/abort-probe.ts';

const uuid = (index: number): string => `0b7c2f1e-93aa-4d05-71c6-00000000000${index}`;
const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys: () => {} };

/**
 * Shows the fake as the Helm charts' defaults would: node N has a generated ID, a pod IP as `api_addr`, and the pod name
 * `vault-N` in its `cluster_addr`. The fake's own addresses are the forwarded ports.
 */
function pods(
  count: number,
  intercept = (next: Transport): Transport => next,
  flavor: FakeFlavor = 'openbao-2.7',
) {
  const { fake, nodeOf } = emptyCluster({ flavor, nodes: count });
  const translate: Transport = async request => {
    let { body } = request;
    for (const [index, { id }] of fake.nodes.entries())
      if (typeof body === 'string') body = body.replaceAll(uuid(index), id);
    const response = await fake.transport({ ...request, body });
    if (!/sys\/(?:leader|ha-status|storage\/raft\/(?:configuration|autopilot))/.test(request.path))
      return response;
    let text = await response.text();
    for (const [index, { id, url, clusterAddress }] of fake.nodes.entries())
      text = text
        .replaceAll(`"${id}"`, `"${uuid(index)}"`)
        .replaceAll(url, `http://10.42.0.${index}:8200`)
        .replaceAll(clusterAddress, `vault-${index}.vault-internal:8201`);
    return { ...responseOf(response.status, text), header: name => response.header(name) };
  };
  const transport = intercept(translate);
  const pod = (index: number, id = `vault-${index}`): ClusterNode => ({
    id,
    vault: nodeOf(`node${index + 1}`, { transport }).vault,
  });
  const initialize = () => {
    const { rootToken: token, keys: shares } = fake.initAndUnseal();
    const ids = async (): Promise<string[]> =>
      (await vault.raft.configuration()).servers.map(server => server.node_id);
    const vault = pod(0).vault.withToken(token);
    return { vault, token, shares, ids };
  };
  return { fake, pod, initialize };
}

describe('bootstrapCluster with generated node IDs', () => {
  it('accepts Kubernetes pod names in place of the IDs, and reports every pod as a voter', async () => {
    const { pod } = pods(3);
    const { nodes } = await bootstrapCluster([pod(0), pod(1), pod(2)], plan);
    expect(nodes.map(({ id, state, voter }) => `${id} ${state} ${voter}`)).toEqual([
      'vault-0 active true',
      'vault-1 standby true',
      'vault-2 standby true',
    ]);
  });

  it('finds no drift in a dry run', async () => {
    const { pod, initialize } = pods(3);
    const { token } = initialize();
    const report = await bootstrapCluster([pod(0), pod(1), pod(2)], plan, { token, planOnly: true });
    expect(report).toMatchObject({ changes: [], conflicts: [], unplanned: [] });
  });

  it('joins no node if the ID passed for the first node matches no raft member, and explains which ID to pass', async () => {
    const { pod } = pods(2);
    const second = pod(1, 'second');
    const error = await failure(bootstrapCluster([pod(0, 'first'), second], plan));
    expect(error.message).toContain(`lists ${uuid(0)} at vault-0.vault-internal:8201`);
    expect(error.message).toContain('or the host in its cluster_addr');
    expect((await second.vault.sys.sealStatus()).initialized).toBe(false);
  });

  it('does not advise wiping a healthy member that was given a wrong ID', async () => {
    const { pod, initialize } = pods(2);
    const { token } = initialize();
    const nodes = [pod(0), pod(1, 'wrong')];
    const { conflicts } = await bootstrapCluster(nodes, plan, { token, planOnly: true });
    const error = await failure(bootstrapCluster(nodes, plan, { token }));
    for (const message of [conflicts[0]?.message, error.message]) {
      expect(message).toContain('Leave its data alone');
      expect(message).not.toMatch(/wipe|empty/i);
    }
  });

  it('waits for and finds the leader if a standby reports it by its pod IP', async () => {
    let hidden = 2;
    const { fake, pod, initialize } = pods(3, next => async request => {
      const isHidden = request.origin === fake.node('node2').url && request.path === '/v1/sys/leader';
      return isHidden && hidden-- > 0 ? responseOf(200, '{"ha_enabled":true}') : await next(request);
    });
    const { token } = initialize();
    fake.elect('node2');
    fake.clock.advance('10s');
    const active: unknown[] = [];
    await bootstrapCluster([pod(0), pod(1), pod(2)], plan, {
      token,
      planOnly: true,
      onEvent: ({ step, status, node }) => step === 'active' && status === 'done' && active.push(node),
    });
    expect(active).toEqual([fake.node('node2').url]);
  });
});

describe('a membership change with generated node IDs', () => {
  it('adds a pod by its name, and a later dry run of addNode rejects the pod as an existing member', async () => {
    const { fake, pod, initialize } = pods(1);
    const { vault, shares } = initialize();
    fake.add();
    await addNode(vault, pod(1), { shares });
    expect((await vault.raft.configuration()).servers[1]).toMatchObject({ node_id: uuid(1), voter: true });
    const again = await failure(addNode(vault, pod(1), { shares }, { planOnly: true }));
    expect(again.message).toContain(`${uuid(1)} is a member already`);
  });

  it('does not count the new pod twice when replaceNode is resumed after that pod has joined', async () => {
    const { pod, initialize } = pods(4);
    const { vault, shares, ids } = initialize();
    const change = { oldId: uuid(2), node: pod(3), join: { shares } };
    const remaining = [uuid(0), uuid(1), uuid(3)];
    expect((await replaceNode(vault, change, { planOnly: true })).plan.after.voters).toEqual(remaining);
    await replaceNode(vault, change);
    expect(await ids()).toEqual(remaining);
  });

  it.each([
    ['unsealed', true],
    ['sealed', false],
  ])('does not replace a pod with itself if it is %s and has its data', async (state, planOnly) => {
    const { fake, pod, initialize } = pods(3);
    const { vault, shares, ids } = initialize();
    if (state === 'sealed') fake.restart('node3');
    const error = await failure(
      replaceNode(vault, { oldId: uuid(2), node: pod(2), join: { shares } }, { planOnly }),
    );
    expect(error.message).toContain(`vault-2 is the member ${uuid(2)} itself`);
    expect(await ids()).toContain(uuid(2));
  });

  it('lists a wiped pod under its name, not its old ID, among the voters in a dry run of replaceNode', async () => {
    const { fake, pod, initialize } = pods(3);
    const { vault, shares } = initialize();
    fake.wipe('node3');
    const change = { oldId: uuid(2), node: pod(2), join: { shares } };
    const { plan } = await replaceNode(vault, change, { planOnly: true });
    expect(plan.after.voters).toEqual([uuid(0), uuid(1), 'vault-2']);
  });

  it("fails if the joined pod has a copy of a member's ID and took over its raft address", async () => {
    // No two nodes of the fake share an ID, so this moves the member as the servers would.
    const { fake, pod, initialize } = pods(2, next => async request => {
      const response = await next(request);
      if (!request.path.endsWith('raft/configuration')) return response;
      const body = JSON.parse(await response.text());
      const { servers } = body.data.config;
      if (servers.length === 3) servers[1].address = servers.pop().address;
      return responseOf(200, JSON.stringify(body));
    });
    const { vault, shares } = initialize();
    fake.add();
    const error = await failure(joinNode(pod(2), { member: vault, shares }));
    expect(error.message).toContain(`the raft address of the member ${uuid(1)} changed`);
  });

  it('lets a Vault pod retry an interrupted join under its own generated ID', async () => {
    const { fake, pod, initialize } = pods(
      3,
      next => async request => {
        // Vault's leader keeps a challenge for each ID that requests a join, which the fake's join skips.
        const challenge = { path: '/v1/sys/storage/raft/bootstrap/challenge', body: '{"server_id":"node3"}' };
        if (request.path.endsWith('raft/join'))
          await next({ ...request, ...challenge, origin: fake.node('node1').url });
        return await next(request);
      },
      'vault-2.0',
    );
    const { vault, shares } = initialize();
    fake.wipe('node3');
    expect((await joinNode(pod(2), { member: vault, shares })).node_id).toBe(uuid(2));
  });

  it('names the leader address in the error if a pod cannot connect to it', async () => {
    const { fake, pod, initialize } = pods(1);
    const { vault, shares } = initialize();
    fake.add();
    const join = { shares, leaderApiAddress: 'http://localhost:9200' };
    const error = await failure(addNode(vault, pod(1), join, { timeoutMs: 1000 }));
    expect(error.message).toMatch(/connect to http:\/\/localhost:9200.*forwarded port.*"leaderApiAddress"/);
  });

  it('throws CLUSTER_MISMATCH for a node of another cluster, and does not advise wiping it', async () => {
    const { fake, pod, initialize } = pods(1);
    const { vault, shares } = initialize();
    fake.add();
    const other = pod(1);
    const { keys } = await other.vault.sys.init(plan.init);
    await other.vault.sys.unseal({ key: keys[0] ?? '' });
    fake.clock.advance('20s');
    const error = await failure(joinNode(other, { member: vault, shares }));
    expect(error).toMatchObject({ code: 'CLUSTER_MISMATCH' });
    expect(error.message).not.toContain('wipe');
  });
});

describe('a node that is mistaken for a raft member because of its host name', () => {
  /** Vault's leader keeps a challenge for the ID of the second member, which the joining node has copied. */
  const withCopiedId =
    (next: Transport): Transport =>
    async request => {
      const challenge = { path: '/v1/sys/storage/raft/bootstrap/challenge', body: '{"server_id":"node2"}' };
      if (request.path.endsWith('raft/join'))
        await next({ ...request, ...challenge, origin: JSON.parse(String(request.body)).leader_api_addr });
      return await next(request);
    };

  it("gets no key share from joinNode if it has a copy of that member's ID", async () => {
    const { fake, pod, initialize } = pods(2, withCopiedId, 'vault-2.0');
    const { vault, shares, ids } = initialize();
    fake.add();
    const error = await failure(joinNode(pod(2, 'vault-1'), { member: vault, shares }));
    expect(error.message).toContain(`asks to join with the node_id of the member ${uuid(1)}`);
    expect(await ids()).toEqual([uuid(0), uuid(1)]);
  });

  it('makes joinNode fail if it joins as an additional member, whose ID the error reports', async () => {
    const { fake, pod, initialize } = pods(2);
    const { vault, shares } = initialize();
    fake.add();
    const error = await failure(joinNode(pod(2, 'vault-1'), { member: vault, shares }));
    expect(error.message).toContain(`gained ${uuid(2)}`);
  });

  /** The third pod was restarted under another ID just now, so autopilot hears nothing and still calls it healthy. */
  function withChangedId(fields = {}) {
    const cluster = pods(3, next => async request => {
      const response = await next(request);
      if (!request.path.endsWith('autopilot/state')) return response;
      const body = JSON.parse(await response.text());
      body.data.servers[uuid(2)].last_contact = `${cluster.fake.clock.now() - restartedMs}ms`;
      Object.assign(body.data.servers[uuid(2)], fields);
      return responseOf(200, JSON.stringify(body));
    });
    const started = cluster.initialize();
    const restartedMs: number = cluster.fake.clock.now();
    return { ...cluster, ...started };
  }

  it('makes joinNode wait for its first heartbeat for as long as it catches up', async () => {
    let caughtUpMs = 0;
    const cluster = pods(3, next => async request => {
      const response = await next(request);
      const isOwn = request.path.endsWith('sys/leader') && request.origin === cluster.fake.node('node3').url;
      if (cluster.fake.clock.now() >= caughtUpMs || !(isOwn || request.path.endsWith('autopilot/state')))
        return response;
      const body = JSON.parse(await response.text());
      if (isOwn) body.raft_applied_index = 1;
      else body.data.servers[uuid(2)].last_contact = '1h';
      return responseOf(200, JSON.stringify(body));
    });
    const { vault, shares } = cluster.initialize();
    caughtUpMs = cluster.fake.clock.now() + 60_000;
    expect(await joinNode(cluster.pod(2), { member: vault, shares })).toMatchObject({ node_id: uuid(2) });
  });

  it('makes bootstrapCluster fail if it runs under another ID than that member', async () => {
    const { pod, token } = withChangedId();
    const error = await failure(bootstrapCluster([pod(0), pod(1), pod(2)], plan, { token }));
    expect(error.message).toContain(`no heartbeat from ${uuid(2)}`);
    expect(error.message).toContain('Leave its data alone');
  });

  it.each([
    ['the existing leader', {}],
    ['a new leader', { last_contact: '1s', last_term: 0 }],
  ])(
    'makes joinNode fail if it restarted under a new ID, and %s gets no heartbeat from the old ID',
    async (_, fields) => {
      const { pod, vault, shares } = withChangedId(fields);
      const error = await failure(joinNode(pod(2), { member: vault, shares }));
      expect(error.message).toContain(`no heartbeat from ${uuid(2)}`);
    },
  );
});

describe('findMember', () => {
  const node = (id: string, host: string): ClusterNode => ({
    id,
    vault: new VaultClient({ address: `https://${host}:8200` }),
  });
  const member = (host: string, node_id = uuid(0)): RaftServer =>
    ({ node_id, address: `${host}:8201`, voter: true, leader: false }) as RaftServer;

  it.each([
    ['vault-1', 'localhost', 'vault-1.vault-internal', true],
    ['one', 'vault-1.vault-internal.vault.svc', 'vault-1.vault-internal', true],
    ['one', '10.0.0.1', '10.0.0.1', true],
    ['vault-1', 'localhost', 'vault-10.vault-internal', false],
    ['one', 'vault.east.example', 'vault.west.example', false],
    ['10', 'localhost', '10.0.0.1', false],
    ['one', '127.0.0.1', '127.0.0.1', false],
  ])(
    'decides by host name whether the node "%s" at %s is the raft member with a generated ID at %s (%s)',
    (id, host, raftHost, isFound) => {
      expect(findMember(node(id, host), [member(raftHost)]) !== undefined).toBe(isFound);
    },
  );

  it('does not match by host if the member has a configured node_id instead of a generated one', () => {
    expect(findMember(node('vault-1', 'vault-1'), [member('vault-1', 'mistyped')])).toBeUndefined();
  });

  it('does not match by host if the ID passed for the node is a UUID', () => {
    expect(findMember(node(uuid(1), 'big'), [member('big')])).toBeUndefined();
  });

  it("returns undefined if two members are on the node's host", () => {
    expect(findMember(node('one', 'big'), [member('big'), member('big', uuid(1))])).toBeUndefined();
  });

  it("matches a member to the node with the same ID, even if another node is on the member's host", () => {
    const named = node(uuid(0), 'localhost');
    expect(findMemberAmong(named, [named, node('two', 'big')], [member('big')])).toEqual(member('big'));
  });

  it('does not match one member to two nodes', () => {
    const nodes = [node('vault-1', 'localhost'), node('two', 'vault-1')];
    expect(nodes.map(one => findMemberAmong(one, nodes, [member('vault-1')]))).toEqual([
      undefined,
      undefined,
    ]);
  });
});

it("joinNode identifies a pod's raft member by host alone if the token may not read the autopilot state", async () => {
  const probe = new AbortProbe();
  const { fake, pod, initialize } = pods(2, next => probe.wrap(next));
  const { vault, shares } = initialize();
  fake.faults.on({ path: '/v1/sys/storage/raft/autopilot/state' }).respond(403);
  const { node_id } = await joinNode(pod(1), { member: vault, shares }, { signal: probe.signal });
  expect([node_id, probe.withoutSignal]).toEqual([uuid(1), []]);
});
