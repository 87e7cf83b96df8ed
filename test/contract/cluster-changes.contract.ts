import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { ClusterNode } from '../../src/cluster/cluster-node.ts';
import { addNode } from '../../src/lifecycle/members/add-node.ts';
import { demoteNode, promoteNode, removeNode } from '../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../src/lifecycle/members/join-node.ts';
import { QuorumAtRiskError } from '../../src/lifecycle/members/quorum-at-risk-error.ts';
import { replaceNode } from '../../src/lifecycle/members/replace-node.ts';
import { watchCluster } from '../../src/lifecycle/watch/watch-cluster.ts';
import type { WatchEvent } from '../../src/lifecycle/watch/watch-event.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

/** Nodes 4 and 5 start with the others, and join only when a test adds them. */
describe('cluster membership', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  let join: { shares: readonly string[]; leaderApiAddress: string };
  beforeAll(async () => {
    subject = await startReady({ nodes: 5, members: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    join = { shares: subject.unsealKeys, leaderApiAddress: subject.nodes[0]?.address ?? '' };
    // A short stabilization time keeps the tests from waiting for autopilot.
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

  it('joinNode throws PERMISSION_DENIED before it joins if the token cannot read the raft configuration', async () => {
    const { client_token } = await root.auth.token.create({ policies: ['default'] });
    const member = root.withNode((await subject.active()).address).withToken(client_token);
    const rejection = await failure(joinNode(cluster(4), { ...join, member }));
    expect(rejection.code).toBe('PERMISSION_DENIED');
    expect(rejection.message).toContain('GET /sys/storage/raft/configuration');
    expect((await cluster(4).vault.sys.sealStatus()).initialized).toBe(false);
  });

  it('addNode adds a node as a voter', async () => {
    await addNode(root, cluster(4), join);
    expect(await memberIds()).toEqual(['node1', 'node2', 'node3', 'node4']);
  });

  it('addNode is idempotent for a node that has joined', async () => {
    await addNode(root, cluster(4), join);
    expect(await memberIds()).toEqual(['node1', 'node2', 'node3', 'node4']);
  });

  it('addNode rejects an uninitialized server that has the node ID of an existing member', async () => {
    const rejection = await failure(addNode(root, { ...cluster(5), id: 'node4' }, join));
    expect(rejection.message).toMatch(/^node.id: node4 is a member already, and .* is an empty server/);
    expect((await cluster(5).vault.sys.sealStatus()).initialized).toBe(false);
  });

  it('demoteNode and promoteNode change voter status, or demoteNode throws UNSUPPORTED_BY_SERVER on a server without non-voters', async () => {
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

  it('removeNode and demoteNode change nothing with planOnly: true', async () => {
    const planned = await removeNode(root, 'node4', { planOnly: true });
    expect(planned).toMatchObject({ changed: false, plan: { refusals: [] } });
    expect(planned.table).toContain('failures tolerated');
    // The plan lists the reasons for which the change would be rejected.
    const leader = (await subject.active()).id;
    const rejection = await removeNode(root, leader, { planOnly: true });
    expect(rejection.plan.refusals).toEqual([
      expect.stringContaining(`${leader} is the leader; let it step down`),
    ]);
    expect(rejection.table).toContain(`refused: ${leader} is the leader`);
    expect((await removeNode(root, leader, { planOnly: true, stepDown: true })).plan.refusals).toEqual([]);
    const demotion = demoteNode(root, 'node4', { planOnly: true });
    if (fact('demotesVoters') === 'yes') expect((await demotion).changed).toBe(false);
    else expect((await failure(demotion)).code).toBe('UNSUPPORTED_BY_SERVER');
    expect(await memberIds()).toContain('node4');
  });

  it('replaceNode loses no acknowledged write of a concurrent writer', async () => {
    await root.sys.mounts.enable('written', { type: 'kv' });
    const written: number[] = [];
    let writing = true;
    const writer = (async () => {
      for (let number = 0; writing; number++) {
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
    writing = false;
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

  it('removeNode removes the leader with stepDown: true, and throws QuorumAtRiskError without it', async () => {
    const leader = (await subject.active()).id;
    const rejection = await failure(removeNode(root, leader));
    expect(rejection).toBeInstanceOf(QuorumAtRiskError);
    expect(rejection.message).toContain(
      `${leader} is the leader; let it step down first ("stepDown: true"). Nothing was changed`,
    );
    expect(await memberIds()).toContain(leader);
    const { changed } = await removeNode(root, leader, { stepDown: true });
    expect(changed).toBe(true);
    expect(await memberIds()).not.toContain(leader);
  });

  it('removeNode and replaceNode throw QUORUM_AT_RISK if the change would lose quorum', async () => {
    const ids = await memberIds();
    const standby = (await subject.standbys()).find(node => ids.includes(node.id)) as SubjectNode;
    await standby.kill();
    const leader = root.withNode((await subject.active()).address);
    await subject.eventually('autopilot marks the node unhealthy', async () => {
      return (await leader.raft.autopilot.state())?.servers[standby.id]?.healthy === false;
    });
    const other = (await leader.raft.configuration()).servers.find(
      server => !server.leader && server.node_id !== standby.id,
    );
    const rejection = await failure(removeNode(root, other?.node_id ?? ''));
    expect(rejection.code).toBe('QUORUM_AT_RISK');
    expect(rejection.message).toContain(
      `a voter that is not healthy (${standby.id}) would stay and a healthy one would go`,
    );
    expect((await memberIds()).length).toBe(3);
    // A healthy voter is not replaced either, because the procedure could not complete.
    const change = { oldId: other?.node_id ?? '', node: cluster(4), join };
    expect((await failure(replaceNode(root, change))).code).toBe('QUORUM_AT_RISK');
    expect((await memberIds()).length).toBe(3);
    // The dead voter can be removed, which restores the cluster's health.
    expect((await removeNode(root, standby.id)).changed).toBe(true);
    expect((await memberIds()).length).toBe(2);
  });

  it('removeNode lists the existing members in its error for an unknown ID', async () => {
    const error = await failure(removeNode(root, 'nobody'));
    expect(error.message).toMatch(
      /^id: there is no member nobody; there are node\d at \S+:\d+, node\d at \S+:\d+$/,
    );
  });
});

it('removeNode goes on, and reports the error, if only its check gets no response', async () => {
  const subject = await startReady({ nodes: 3 });
  try {
    const reset = Object.assign(new Error('reset'), { code: 'ECONNRESET' });
    const vault = subject.connect({
      clock: subject.clock,
      token: subject.rootToken,
      transport: request =>
        request.path.endsWith('/wrapping/wrap') ? Promise.reject(reset) : subject.transport(request),
    });
    const { nextSteps } = await removeNode(vault, ((await subject.standbys())[0] as SubjectNode).id);
    expect(nextSteps[0]).toMatch(/not verified.*ECONNRESET/);
    expect((await vault.raft.configuration()).servers).toHaveLength(2);
  } finally {
    await subject.stop();
  }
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

  it('replaces the leader if oldId names it and stepDown is true', async () => {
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

describe('watchCluster', () => {
  it('reports the leader, an unreachable node, a lost voter, a failover and a removal', async () => {
    const subject = await startReady({ nodes: 3 });
    try {
      const vault = subject.connect({ clock: subject.clock, token: subject.rootToken });
      const events: WatchEvent[] = [];
      const stop = new AbortController();
      let polls = 0;
      const watching = (async () => {
        const onStatus = (): void => void polls++;
        const options = { intervalMs: 500, nodeTimeoutMs: 1000, signal: stop.signal, onStatus };
        for await (const event of watchCluster(vault, options)) events.push(event);
      })();
      const waitForEvent = async (what: string, is: (event: WatchEvent) => boolean): Promise<void> => {
        await subject.eventually(`watchCluster reports ${what}`, async () => {
          await new Promise(resolve => setImmediate(resolve)); // This lets the watcher run.
          return events.some(is);
        });
      };
      const reported = (phase: WatchEvent['phase'], key: string): Promise<void> =>
        waitForEvent(`${phase} ${key}`, event => event.phase === phase && event.key === key);
      await reported('notice', 'leader-changed');
      const leader = await subject.active();
      const down = `node-down ${leader.address}`;
      await leader.kill();
      await reported('begin', `${down} unreachable`);
      await waitForEvent(
        'a new leader',
        event => event.type === 'leader-changed' && event.to !== leader.address,
      );
      await reported('begin', `voter-lost ${leader.id}`);
      await reported('begin', 'quorum-at-risk');
      await leader.start();
      await reported('end', `${down} unreachable`);
      await reported('begin', `${down} sealed`);
      await subject.unseal(leader);
      await reported('end', `${down} sealed`);
      await removeNode(vault, leader.id);
      await reported('begin', `${down} removed`);
      await reported('end', `voter-lost ${leader.id}`);
      const { cluster_id } = await subject.at(await subject.active()).sys.sealStatus();
      expect(events.at(-1)).toMatchObject({ format: 1, clusterId: cluster_id });
      stop.abort();
      await watching;
      expect(polls).toBeGreaterThan(3);
    } finally {
      await subject.stop();
    }
  });
});
