import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { ClusterNode } from '../../src/cluster/cluster-node.ts';
import { addNode } from '../../src/lifecycle/members/add-node.ts';
import { demoteNode, promoteNode, removeNode } from '../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../src/lifecycle/members/join-node.ts';
import { QuorumAtRiskError } from '../../src/lifecycle/members/quorum-at-risk-error.ts';
import { replaceNode } from '../../src/lifecycle/members/replace-node.ts';
import type { ClusterEvent } from '../../src/lifecycle/watch/cluster-view.ts';
import { watchCluster } from '../../src/lifecycle/watch/watch-cluster.ts';
import type { WatchEvent } from '../../src/lifecycle/watch/watch-event.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

/** Node 4 and 5 are started with the others and join nothing until a test wants them. */
describe('the members of a cluster', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  let join: { shares: readonly string[]; leaderApiAddress: string };
  beforeAll(async () => {
    subject = await startReady({ nodes: 5, members: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    join = { shares: subject.unsealKeys, leaderApiAddress: subject.nodes[0]?.address ?? '' };
    // A node counts as stable at once, so that the tests wait for what they are about.
    await root.raft.autopilot.configure({ server_stabilization_time: '1s' });
  });
  afterAll(async () => await subject.stop());

  const nodeOf = (number: number): SubjectNode => subject.nodes[number - 1] as SubjectNode;
  const cluster = (number: number): ClusterNode => ({
    id: nodeOf(number).id,
    vault: root.withNode(nodeOf(number).address),
  });
  const memberIds = async (): Promise<string[]> => {
    const { servers } = await root.withNode((await subject.active()).address).raft.configuration();
    return servers.map(server => `${server.node_id}${server.voter ? '' : ' (no vote)'}`).sort();
  };

  it('are not joined by a node when the token may not see what comes of it', async () => {
    const { client_token } = await root.auth.token.create({ policies: ['default'] });
    const member = root.withNode((await subject.active()).address).withToken(client_token);
    const refused = await failure(joinNode(cluster(4), { ...join, member }));
    expect(refused.code).toBe('PERMISSION_DENIED');
    expect(refused.message).toContain('GET /sys/storage/raft/configuration');
    expect((await cluster(4).vault.sys.sealStatus()).initialized).toBe(false);
  });

  it('grow by one that votes and has caught up', async () => {
    await addNode(root, cluster(4), join);
    expect(await memberIds()).toEqual(['node1', 'node2', 'node3', 'node4']);
  });

  it('are left as they are when one that has joined is added again', async () => {
    await addNode(root, cluster(4), join);
    expect(await memberIds()).toEqual(['node1', 'node2', 'node3', 'node4']);
  });

  it('do not give their place to an empty server of the same name', async () => {
    const refused = await failure(addNode(root, { ...cluster(5), id: 'node4' }, join));
    expect(refused.message).toMatch(/^node.id: node4 is a member already, and .* is an empty server/);
    expect((await cluster(5).vault.sys.sealStatus()).initialized).toBe(false);
  });

  it('lose and regain a vote where the product has that', async () => {
    const demoted = demoteNode(root, 'node4');
    if (fact('demotesVoters') === 'yes') {
      expect((await demoted).plan).toMatchObject({ before: { quorum: 3 }, after: { quorum: 2 } });
      expect(await memberIds()).toContain('node4 (no vote)');
      await promoteNode(root, 'node4');
    } else {
      expect((await failure(demoted)).code).toBe('UNSUPPORTED_BY_SERVER');
    }
    expect(await memberIds()).toContain('node4');
  });

  it('are only looked at with planOnly', async () => {
    const planned = await removeNode(root, 'node4', { planOnly: true });
    expect(planned).toMatchObject({ changed: false, plan: { refusals: [] } });
    expect(planned.table).toContain('failures tolerated');
    // It shows what the change would be refused for.
    const leader = (await subject.active()).id;
    const refused = await removeNode(root, leader, { planOnly: true });
    expect(refused.plan.refusals).toEqual([
      expect.stringContaining(`${leader} is the leader; let it step down`),
    ]);
    expect(refused.table).toContain(`refused: ${leader} is the leader`);
    expect((await removeNode(root, leader, { planOnly: true, stepDown: true })).plan.refusals).toEqual([]);
    const demotion = demoteNode(root, 'node4', { planOnly: true });
    if (fact('demotesVoters') === 'yes') expect((await demotion).changed).toBe(false);
    else expect((await failure(demotion)).code).toBe('UNSUPPORTED_BY_SERVER');
    expect(await memberIds()).toContain('node4');
  });

  it('are replaced one by another while a writer goes on, and no acknowledged write is lost', async () => {
    await root.sys.mounts.enable('written', { type: 'kv' });
    const written: number[] = [];
    let going = true;
    const writer = (async () => {
      for (let number = 0; going; number++) {
        try {
          await root.kv1('written').write(`n${number}`, { number });
          written.push(number);
        } catch {
          // not acknowledged
        }
        await new Promise(resolve => setTimeout(resolve, 5));
      }
    })();
    const { plan, changed, nextSteps } = await replaceNode(root, { oldId: 'node4', node: cluster(5), join });
    going = false;
    await writer;
    expect(changed).toBe(true);
    expect(plan.change).toEqual({ kind: 'remove', id: 'node4' });
    expect(nextSteps[0]).toMatch(/^stop the server node4 and wipe its data directory/);
    expect(await memberIds()).toEqual(['node1', 'node2', 'node3', 'node5']);
    const leader = root.withNode((await subject.active()).address);
    const kept = new Set(await leader.kv1('written').list());
    expect(written.length).toBeGreaterThan(0);
    expect(written.filter(number => !kept.has(`n${number}`))).toEqual([]);
  });

  it('do not lose their leader unless it steps down first', async () => {
    const leader = (await subject.active()).id;
    const refused = await failure(removeNode(root, leader));
    expect(refused).toBeInstanceOf(QuorumAtRiskError);
    expect(refused.message).toContain(
      `${leader} is the leader; let it step down first ("stepDown: true"). Nothing was changed`,
    );
    expect(await memberIds()).toContain(leader);
    const { changed } = await removeNode(root, leader, { stepDown: true });
    expect(changed).toBe(true);
    expect(await memberIds()).not.toContain(leader);
  });

  it('are left alone when the change would cost the quorum', async () => {
    const ids = await memberIds();
    const standby = (await subject.standbys()).find(node => ids.includes(node.id)) as SubjectNode;
    await standby.kill();
    const leader = root.withNode((await subject.active()).address);
    await subject.eventually('autopilot misses the node', async () => {
      return (await leader.raft.autopilot.state())?.servers[standby.id]?.healthy === false;
    });
    const other = (await leader.raft.configuration()).servers.find(
      server => !server.leader && server.node_id !== standby.id,
    );
    const refused = await failure(removeNode(root, other?.node_id ?? ''));
    expect(refused.code).toBe('QUORUM_AT_RISK');
    expect(refused.message).toContain(
      `a voter that is not healthy (${standby.id}) would stay and a healthy one would go`,
    );
    expect((await memberIds()).length).toBe(3);
    // Nor is another put in the place of a healthy one: nothing is begun that could not be ended.
    const change = { oldId: other?.node_id ?? '', node: cluster(4), join };
    expect((await failure(replaceNode(root, change))).code).toBe('QUORUM_AT_RISK');
    expect((await memberIds()).length).toBe(3);
    // The dead one may go: that is what heals the cluster.
    expect((await removeNode(root, standby.id)).changed).toBe(true);
    expect((await memberIds()).length).toBe(2);
  });

  it('that do not exist are named together with those that do', async () => {
    const error = await failure(removeNode(root, 'nobody'));
    expect(error.message).toMatch(/^id: there is no member nobody; there are node\d, node\d$/);
  });
});

describe('replaceNode', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  beforeAll(async () => {
    subject = await startReady({ nodes: 5, members: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    await root.raft.autopilot.configure({ server_stabilization_time: '1s' });
  });
  afterAll(async () => await subject.stop());

  const replacement = (oldId: string, number: number) => {
    const { id, address } = subject.nodes[number - 1] as SubjectNode;
    return { oldId, node: { id, vault: root.withNode(address) }, join: { shares: subject.unsealKeys } };
  };

  it('obeys stepDown beside oldId', async () => {
    const change = { ...replacement((await subject.active()).id, 4), stepDown: true };
    const { plan } = await replaceNode(root, change);
    expect(plan.after.voters).toContain('node4');
    expect(plan.after.voters).not.toContain(change.oldId);
    await subject.nodes.find(({ id }) => id === change.oldId)?.kill();
  });

  it('succeeds if someone else removes the old member while the new one joins', async () => {
    const leader = root.withNode((await subject.active()).address);
    const oldId = (await leader.raft.configuration()).servers.find(server => !server.leader)?.node_id ?? '';
    async function* shares(): AsyncGenerator<string> {
      await leader.raft.removePeer(oldId);
      yield* subject.unsealKeys;
    }
    const report = await replaceNode(leader, { ...replacement(oldId, 5), join: { shares: shares() } });
    expect(report).toMatchObject({ changed: true, plan: { change: { kind: 'remove', id: oldId } } });
    expect(report.nextSteps).toEqual([expect.stringContaining(`stop the server ${oldId}`)]);
    const { servers } = await leader.raft.configuration();
    expect(report.plan.after.voters).toEqual(servers.map(server => server.node_id));
    expect(report.plan.after.voters).toContain('node5');
  });
});

describe('watching a cluster', () => {
  it('reports who leads, who is away, whose vote is lost, who took over, and who was removed', async () => {
    const subject = await startReady({ nodes: 3 });
    try {
      const vault = subject.connect({ clock: subject.clock, token: subject.rootToken });
      const events: ClusterEvent[] = [];
      const stop = new AbortController();
      let looks = 0;
      const watching = (async () => {
        const options = {
          intervalMs: 500,
          nodeTimeoutMs: 1000,
          signal: stop.signal,
          onView: () => {
            looks += 1;
          },
        };
        for await (const event of watchCluster(vault, options)) events.push(event);
      })();
      const timed: WatchEvent[] = [];
      const watchingProblems = (async () => {
        for await (const event of watchCluster(vault, { format: 1, intervalMs: 500, signal: stop.signal }))
          timed.push(event);
      })();
      const reported = async (phase: WatchEvent['phase'], key: string): Promise<void> => {
        await subject.eventually(`format 1 reports: ${phase} ${key}`, async () => {
          await new Promise(resolve => setImmediate(resolve));
          return timed.some(event => event.phase === phase && event.key === key);
        });
      };
      const told = async (what: string, is: (event: ClusterEvent) => boolean): Promise<void> => {
        await subject.eventually(`it is told that ${what}`, async () => {
          await new Promise(resolve => setImmediate(resolve)); // the watch has its turn
          return events.some(is);
        });
      };
      await told('someone leads', event => event.type === 'leader-changed');
      const leader = await subject.active();
      const became = (state: string) => (event: ClusterEvent) =>
        event.type === 'node-state' && event.node === leader.address && event.to === state;
      await reported('notice', 'leader-changed');
      await leader.kill();
      await told('the leader is away', became('unreachable'));
      await told('another leads', event => event.type === 'leader-changed' && event.to !== leader.address);
      await told('a vote is lost', event => event.type === 'voter-lost' && event.id === leader.id);
      await told('the quorum is at risk', event => event.type === 'quorum-at-risk');
      await reported('begin', `voter-lost ${leader.id}`);
      await leader.start();
      await reported('end', `node-down ${leader.address} unreachable`);
      await told('the node is back and sealed', became('sealed'));
      await subject.unseal(leader);
      await told('it is a standby', became('standby'));
      await removeNode(vault, leader.id);
      await told('it was removed', became('removed'));
      await reported('begin', `node-down ${leader.address} removed`);
      await reported('end', `voter-lost ${leader.id}`);
      const { cluster_id } = await subject.at(await subject.active()).sys.sealStatus();
      expect(timed.at(-1)).toMatchObject({ format: 1, clusterId: cluster_id });
      stop.abort();
      await Promise.all([watching, watchingProblems]);
      expect(looks).toBeGreaterThan(3);
    } finally {
      await subject.stop();
    }
  });
});
