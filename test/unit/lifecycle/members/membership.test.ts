import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { findLeader } from '../../../../src/cluster/find-leader.ts';
import { type Transport, type TransportRequest, TransportTimeout } from '../../../../src/http/transport.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { demoteNode, promoteNode, removeNode } from '../../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { createFakeVault } from '../../../support/fakes.ts';

/** Behaves like a frozen node: it accepts the request and never responds. */
function hang({ timeoutMs, signal }: TransportRequest): Promise<never> {
  return new Promise((_, reject) => {
    const onAbort = (): void => reject(signal?.reason);
    setTimeout(() => reject(new TransportTimeout(Number(timeoutMs))), timeoutMs);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

describe('removeNode with a newly elected leader', () => {
  it('waits for the leader to hear from the other voters, and then removes the dead node', async () => {
    const { fake, vault: root } = unsealedCluster({ nodes: 4 });
    const dead = fake.leader()?.id as string;
    fake.kill(dead);
    fake.clock.advanceUntil(() => fake.leader() !== undefined);
    const { changed } = await removeNode(root, dead);
    expect(changed).toBe(true);
    expect((await root.raft.configuration()).servers).toHaveLength(3);
  });

  it('rejects removing a healthy voter while the old leader is dead', async () => {
    const { fake, vault: root } = unsealedCluster({ nodes: 4 });
    const dead = fake.leader()?.id as string;
    fake.kill(dead);
    fake.clock.advanceUntil(() => fake.leader() !== undefined);
    const healthy = fake.nodes.find(({ id }) => id !== dead && id !== fake.leader()?.id)?.id as string;
    const error = await failure(removeNode(root, healthy));
    expect(error).toMatchObject({ code: 'QUORUM_AT_RISK' });
    expect(error.message).toContain(dead);
    expect((await root.raft.configuration()).servers).toHaveLength(4);
  });
});

it('removeNode protects the quorum if a voter is down but autopilot still reports it as healthy', async () => {
  const { fake, vault: root } = unsealedCluster({ nodes: 4 });
  const leader = fake.leader()?.id;
  const [first, second, third] = fake.nodes.filter(({ id }) => id !== leader).map(({ id }) => id) as string[];
  await removeNode(root, first as string);
  fake.kill(second as string);
  expect((await root.raft.autopilot.state())?.servers[second as string]?.healthy).toBe(true);
  const error = await failure(removeNode(root, third as string));
  expect(error).toMatchObject({ code: 'QUORUM_AT_RISK' });
  expect((await root.raft.configuration()).servers).toHaveLength(3);
});

describe('removeNode during a leader change', () => {
  it.each([
    [503, 'there is briefly no leader'],
    [500, 'the old leader is a leaderless standby'],
  ])('succeeds despite %i responses after the removal, when %s', async status => {
    const { fake, vault: root, connect } = unsealedCluster({ nodes: 4 });
    const watched = { method: 'GET', path: '/v1/sys/storage/raft/configuration' };
    let fault: { readonly struck: number } | undefined;
    const failing = connect({
      transport: async request => {
        const response = await fake.transport(request);
        if (request.path.endsWith('/remove-peer'))
          fault = fake.faults
            .on(watched)
            .respond(status, { errors: ['no leader'] })
            .times(12);
        return response;
      },
    });
    const { changed } = await removeNode(failing, 'node4');
    expect(changed).toBe(true);
    expect(fault?.struck).toBe(12);
    expect((await root.raft.configuration()).servers.map(server => server.node_id).sort()).toEqual([
      'node1',
      'node2',
      'node3',
    ]);
  });

  it('succeeds if the leader steps down right after the removal', async () => {
    const { fake, connect } = unsealedCluster({ nodes: 4 });
    const seen: string[] = [];
    const transport = fake.transport;
    const moving = connect({
      transport: async request => {
        const response = await transport(request);
        if (request.path.endsWith('/remove-peer')) {
          seen.push(request.origin);
          fake.stepDown();
        }
        return response;
      },
    });
    expect((await removeNode(moving, 'node4')).changed).toBe(true);
    expect(seen).toHaveLength(1);
  });

  it('succeeds if the leader freezes right after the removal and another node takes over', async () => {
    const { fake, vault: root, token } = unsealedCluster({ nodes: 4 });
    const transport = fake.transport;
    let paused = '';
    const hanging: Transport = async request => {
      fake.clock.advance(1000);
      if (request.origin === paused) return await hang(request);
      const response = await transport(request);
      if (request.path.endsWith('/remove-peer')) {
        paused = request.origin;
        fake.stepDown();
      }
      return response;
    };
    const vault = new VaultClient({
      address: fake.node('node1').url,
      nodes: root.nodes,
      token,
      transport: hanging,
    });
    vi.useFakeTimers();
    try {
      const removing = removeNode(vault, 'node4').catch((error: unknown) => error);
      await vi.advanceTimersByTimeAsync(60_000);
      expect(await Promise.race([removing, 'still waiting'])).toMatchObject({ changed: true });
      await vi.advanceTimersByTimeAsync(180_000);
      await removing;
    } finally {
      vi.useRealTimers();
    }
  });

  it('can be run again if the leader dies during the removal', async () => {
    const { fake, vault: root, connect } = unsealedCluster({ nodes: 4 });
    const { leader } = await currentLeader(root);
    const old = leader === 'node4' ? 'node3' : 'node4';
    const dies: Transport = async request => {
      if (request.path.endsWith('/remove-peer') && fake.leader()?.id === leader) fake.kill(leader);
      return await fake.transport(request);
    };
    const vault = connect({ transport: dies });
    const error = await failure(removeNode(vault, old));
    expect(error.code).toBe('NETWORK');
    expect(error.message).toMatch(
      new RegExp(`^remove ${old}: interrupted, .*; run this again when the cause is fixed`),
    );
    // The set of safe changes is different by now, so the plan is computed again.
    expect((await failure(removeNode(vault, old))).message).toContain(`not healthy (${leader}) would stay`);
    expect((await removeNode(vault, leader)).changed).toBe(true);
    expect((await removeNode(vault, old, { stepDown: true })).changed).toBe(true); // It may be the leader by now.
  });

  it('fails if the remove-peer request itself is rejected', async () => {
    const { fake, vault: root } = unsealedCluster({ nodes: 4 });
    fake.faults.on({ path: '/v1/sys/storage/raft/remove-peer' }).respond(503, { errors: ['no leader'] });
    await expect(removeNode(root, 'node4')).rejects.toMatchObject({ code: 'SERVER_ERROR' });
  });
});

describe('an interrupted replaceNode', () => {
  it('resumes when the new node is a member and the old node was not removed yet', async () => {
    const { fake, vault: root, shares } = unsealedCluster({ nodes: 4 });
    const fresh = fake.add();
    const old = (await currentLeader(root)).leader === 'node4' ? 'node3' : 'node4';
    const change = {
      oldId: old,
      node: { id: fresh.id, vault: root.withNodes([fresh.url]) },
      join: { shares },
    };
    const path = '/v1/sys/storage/raft/remove-peer';
    fake.faults
      .on({ path })
      .respond(403, { errors: ['permission denied'] })
      .times(1);
    await expect(replaceNode(root, change)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    const ids = async (): Promise<string[]> =>
      (await root.raft.configuration()).servers.map(server => server.node_id);
    expect(await ids()).toHaveLength(5);
    expect((await replaceNode(root, change)).changed).toBe(true);
    expect(await ids()).toHaveLength(4);
    expect(await ids()).not.toContain(old);
  });

  it('fails, and says that the new node has joined, if the old node has become the leader meanwhile', async () => {
    const { fake, vault: root, connect, shares } = unsealedCluster({ nodes: 4 });
    const fresh = fake.add();
    const old = (await currentLeader(root)).leader === 'node4' ? 'node3' : 'node4';
    const vault = connect({
      transport: async request => {
        const response = await fake.transport(request);
        if (!request.path.endsWith('/raft/configuration') || fake.node(fresh.id).sealed) return response;
        while (fake.leader()?.id !== old) {
          fake.stepDown();
          fake.clock.advance(20_000);
        }
        return response;
      },
    });
    const node = { id: fresh.id, vault: root.withNodes([fresh.url]) };
    const error = await failure(replaceNode(vault, { oldId: old, node, join: { shares } }));
    expect(error.code).toBe('QUORUM_AT_RISK');
    expect(error.message).toContain(
      `"stepDown: true"). ${fresh.id} has joined, and ${old} is still a member`,
    );
  });

  it('rejects an oldId that is not a member, even after a replacement, because it may be mistyped', async () => {
    const { fake, vault: root, shares } = unsealedCluster({ nodes: 4 });
    const fresh = fake.add();
    const node = { id: fresh.id, vault: root.withNodes([fresh.url]) };
    const old = (await currentLeader(root)).leader === 'node4' ? 'node3' : 'node4';
    const replace = (oldId: string) => replaceNode(root, { oldId, node, join: { shares } });
    const mistyped = await failure(replace('nod4'));
    expect(mistyped.message).toMatch(
      /^oldId: there is no member nod4; there are (node\d at \S+:\d+(, |$)){4}$/,
    );
    expect((await replace(old)).changed).toBe(true);
    const again = await failure(replace(old));
    expect(again.code).toBe('INVALID_INPUT');
    expect(again.message).toContain('Call addNode first');
    expect(again.message).toContain(
      `${fresh.id} is a member: if ${old} was the id of the old node, it has been replaced`,
    );
    expect(again.message).not.toContain('wipe');
  });

  it('continues automatically if the leader dies while the new node joins', async () => {
    const { fake, vault: root, connect, shares } = unsealedCluster({ nodes: 4 });
    const fresh = fake.add();
    const { leader } = await currentLeader(root);
    const dies: Transport = async request => {
      if (request.path.endsWith('/raft/join') && fake.leader()?.id === leader) fake.kill(leader);
      return await fake.transport(request);
    };
    const vault = connect({ transport: dies });
    const node = { id: fresh.id, vault: vault.withNodes([fresh.url]) };
    const { changed } = await replaceNode(
      vault,
      { oldId: leader, node, join: { shares } },
      { stepDown: true },
    );
    expect(changed).toBe(true);
    const left = (
      await (await findLeader(vault.withNodes(fake.nodes.map(({ url }) => url)))).raft.configuration()
    ).servers;
    expect(left.map(server => server.node_id)).not.toContain(leader);
  });

  it("finds the new node if it has become the leader, although it is not among the client's nodes", async () => {
    const { fake, vault: root, connect, shares } = unsealedCluster({ nodes: 4 });
    const fresh = fake.add();
    const old = (await currentLeader(root)).leader === 'node4' ? 'node3' : 'node4';
    const leads: Transport = async request => {
      const response = await fake.transport(request);
      if (!request.path.endsWith('/raft/configuration') || fake.node(fresh.id).sealed) return response;
      while (fake.leader()?.id !== fresh.id) {
        fake.stepDown();
        fake.clock.advance(20_000);
      }
      return response;
    };
    const vault = connect({ transport: leads });
    const node = { id: fresh.id, vault: vault.withNodes([fresh.url]) };
    expect((await replaceNode(vault, { oldId: old, node, join: { shares } })).changed).toBe(true);
    expect(fake.leader()?.id).toBe(fresh.id);
  });

  it('rejects a new node that has the same ID as the old node', async () => {
    const { vault: root } = unsealedCluster({ nodes: 4 });
    const node = { id: 'node4', vault: root.withNode(root.nodes[3] as string) };
    const error = await failure(replaceNode(root, { oldId: 'node4', node, join: {} }));
    expect(error.message).toMatch(/^node.id: is node4, that of the old one/);
    expect((await root.raft.configuration()).servers).toHaveLength(4);
  });
});

describe('removeNode with autopilot disabled', () => {
  it('still detects a dead voter, and rejects removing a healthy voter until the dead one is removed', async () => {
    const { fake, vault: root } = unsealedCluster({ nodes: 4 });
    await removeNode(root, 'node4');
    const path = '/v1/sys/storage/raft/autopilot/state';
    fake.faults.on({ method: 'GET', path }).respond(404, { errors: [] });
    const { leader } = await currentLeader(root);
    const [dead = '', healthy = ''] = ['node1', 'node2', 'node3'].filter(id => id !== leader);
    fake.kill(dead);
    fake.clock.advance(60_000);
    const error = await failure(removeNode(root, healthy));
    expect(error.code).toBe('QUORUM_AT_RISK');
    expect(error.message).toContain(
      '1 of 2 voters would be healthy and 2 are needed: the cluster would stop',
    );
    expect((await removeNode(root, dead)).changed).toBe(true);
    expect((await removeNode(root, healthy)).changed).toBe(true);
  });
});

describe('removeNode with stepDown', () => {
  it('does not step the leader down if the client knows no other node', async () => {
    const { fake, vault: root } = unsealedCluster({ nodes: 4 });
    const { address, leader } = await currentLeader(root);
    const alone = root.withNode(address);
    const error = await failure(removeNode(alone, leader, { stepDown: true }));
    expect(error.code).toBe('INVALID_INPUT');
    expect(error.message).toMatch(/^vault: must know all nodes of the cluster/);
    expect((await currentLeader(root)).leader).toBe(leader);
    expect((await removeNode(alone, leader, { stepDown: true, planOnly: true })).plan.leader).toBe(true);
    expect((await removeNode(root, leader, { stepDown: true })).changed).toBe(true);
    expect(fake.nodes).toHaveLength(4);
  });
});

async function currentLeader(root: VaultClient): Promise<{ address: string; leader: string }> {
  const [address = ''] = (await findLeader(root, { timeoutMs: 30_000 })).nodes;
  const { servers } = await root.raft.configuration();
  return { address, leader: servers.find(server => server.leader)?.node_id ?? '' };
}

it('removeNode checks the quorum again after a step-down, and keeps the old leader if a voter died meanwhile', async () => {
  const { fake, vault: root } = unsealedCluster({ nodes: 4 });
  const { leader } = await currentLeader(root);
  const [spare = '', dying = ''] = fake.nodes.map(({ id }) => id).filter(id => id !== leader);
  await removeNode(root, spare);
  const removal = removeNode(root, leader, {
    stepDown: true,
    onProgress: ({ step }) => step === 'step-down' && fake.kill(dying),
  });
  await expect(removal).rejects.toMatchObject({ code: 'QUORUM_AT_RISK' });
  expect(fake.leader()?.id).not.toBe(leader);
  expect((await root.raft.configuration()).servers.map(({ node_id }) => node_id)).toContain(leader);
});

describe('a membership change', () => {
  function withSpare() {
    const { fake, vault: root, shares } = unsealedCluster({ nodes: 4 });
    const { id, url } = fake.add();
    return { fake, root, node: { id, vault: root.withNodes([url]) }, join: { shares } };
  }

  it('sends only reads with planOnly', async () => {
    const { fake, root, node, join } = withSpare();
    const options = { planOnly: true } as const;
    fake.requests.clear();
    const { plan, changed } = await addNode(root, node, join, options);
    expect([plan.before.voters.length, plan.after.voters.length, changed]).toEqual([4, 5, false]);
    expect((await addNode(root, node, { ...join, nonVoter: true }, options)).plan.after).toEqual(plan.before);
    await replaceNode(root, { oldId: 'node4', node, join }, options);
    await removeNode(root, 'node4', options);
    expect(new Set(fake.requests.match({}).map(({ method }) => method))).toEqual(new Set(['GET']));
  });

  it('rejects nonVoter in the options of addNode, since it belongs in the "join" argument', async () => {
    const { root, node, join } = withSpare();
    await expect(addNode(root, node, join, { nonVoter: true } as never)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: 'nonVoter',
    });
  });

  it('reports each step of replaceNode to onProgress', async () => {
    const { root, node, join } = withSpare();
    const lines = new Set<string>();
    await replaceNode(
      root,
      { oldId: 'node1', node, join },
      {
        stepDown: true,
        onProgress: ({ done, total, step, id }) => lines.add(`${done}/${total} ${step} ${id}`),
      },
    );
    expect([...lines]).toEqual([
      '0/6 plan node5',
      '1/6 join node5',
      '2/6 catch-up node5',
      '3/6 plan node1',
      '4/6 step-down node1',
      '5/6 change node1',
      '6/6 finished node1',
    ]);
  });

  it('fails on storage other than raft before it changes anything', async () => {
    const fake = createFakeVault({ storage: 'inmem' });
    const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
    const { root, node, join } = withSpare();
    const changes = [
      addNode(vault, node, join),
      addNode(root, { id: 'other', vault }, join),
      joinNode(node, { ...join, member: vault }),
      replaceNode(vault, { oldId: 'node1', node, join }),
      ...[removeNode, promoteNode, demoteNode].map(change => change(vault, 'node1')),
    ];
    for (const { message } of await Promise.all(changes.map(failure)))
      expect(message).toContain('needs raft');
    expect(new Set(fake.requests.match({}).map(({ method }) => method))).toEqual(new Set(['GET']));
  });
});
