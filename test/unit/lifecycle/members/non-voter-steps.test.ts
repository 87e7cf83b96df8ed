import { expect, it, onTestFinished, vi } from 'vitest';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { demoteNode } from '../../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { patiently } from '../../node/loopback.ts';

const advice = expect.stringMatching(/node4 is not a permanent non-voter.*"demoteNode"/);
const unchecked = expect.stringMatching(/could not check that node4 is a permanent non-voter.*"demoteNode"/);
const denied = () => Response.json({ errors: ['permission denied'] }, { status: 403 });

/** Three members and an empty node4. Each of `states` is the response to one read of the autopilot state. */
function setup() {
  const { fake, token, shares, nodeOf } = unsealedCluster();
  const states: Response[] = [];
  const transport: Transport = request => {
    const response = request.path.endsWith('autopilot/state') ? states.shift() : undefined;
    return (response ? fetchTransport(async () => response) : fake.transport)(request);
  };
  const { vault } = nodeOf('node1', { transport, token });
  const node = nodeOf(fake.add().id, { transport });
  const joinAsVoter = () => joinNode(node, { member: vault, shares });
  return { vault, node, join: { shares, nonVoter: true }, joinAsVoter, states };
}

it('addNode with nonVoter does not warn if the node joins as a permanent non-voter', async () => {
  const { vault, node, join } = setup();
  const { nextSteps } = await addNode(vault, node, join);
  expect(nextSteps).toEqual([]);
});

it('addNode with nonVoter advises demoteNode if the node has already joined and awaits its promotion to voter', async () => {
  const { vault, node, join, joinAsVoter } = setup();
  expect((await joinAsVoter()).voter).toBe(false);
  const { nextSteps } = await addNode(vault, node, join);
  expect(nextSteps).toEqual([advice]);
});

it('addNode with nonVoter warns that the node is already a voter, until demoteNode has demoted it', async () => {
  const { vault, node, join } = setup();
  await addNode(vault, node, { shares: join.shares });
  expect((await addNode(vault, node, join)).nextSteps).toEqual([advice]);
  await demoteNode(vault, node.id);
  expect((await addNode(vault, node, join)).nextSteps).toEqual([]);
});

it('replaceNode with nonVoter advises a demotion in nextSteps if the new node has joined as a voter', async () => {
  const { vault, node, join, joinAsVoter } = setup();
  await joinAsVoter();
  expect((await replaceNode(vault, { oldId: 'node3', node, join })).nextSteps).toContainEqual(advice);
});

it('joinNode with nonVoter waits for autopilot to list the node, and then warns that it is not a permanent non-voter', async () => {
  const { vault, node, join, joinAsVoter, states } = setup();
  await joinAsVoter();
  states.push(Response.json({ data: { ...(await vault.raft.autopilot.state()), servers: {} } }));
  const { nextSteps } = await joinNode(node, { ...join, member: vault });
  expect(states).toEqual([]);
  expect(nextSteps).toEqual([advice]);
});

it('joinNode with nonVoter succeeds, and warns that the role is unchecked, if the token may not read the autopilot state', async () => {
  const { vault, node, join, states } = setup();
  states.push(denied());
  expect(await joinNode(node, { ...join, member: vault })).toMatchObject({
    node_id: 'node4',
    voter: false,
    nextSteps: [unchecked],
  });
});

it('joinNode with nonVoter warns that the role is unchecked if autopilot does not list the node in time', async () => {
  const { vault, node, join, states } = setup();
  const data = await vault.raft.autopilot.state();
  states.push(...Array.from({ length: 100 }, () => Response.json({ data })));
  const { nextSteps } = await joinNode(node, { ...join, member: vault });
  expect(nextSteps).toEqual([unchecked]);
});

it('joinNode with nonVoter warns that the node is a voter even if the token may not read the autopilot state', async () => {
  const { vault, node, join, states } = setup();
  await addNode(vault, node, { shares: join.shares });
  states.push(denied());
  const { nextSteps } = await joinNode(node, { ...join, member: vault });
  expect(nextSteps).toEqual([advice]);
});

it('joinNode with nonVoter does not warn if autopilot is disabled, because nothing would promote the node', async () => {
  const { vault, node, join, states } = setup();
  states.push(Response.json({ errors: [] }, { status: 404 }));
  const { nextSteps } = await joinNode(node, { ...join, member: vault });
  expect(states).toEqual([]);
  expect(nextSteps).toEqual([]);
});

it('joinNode with nonVoter succeeds if the node has joined and the read of the autopilot state outlasts timeoutMs', async () => {
  const { vault, node, join, states } = setup();
  await joinNode(node, { ...join, member: vault });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  states.push(new Response(new ReadableStream()));
  const joined = joinNode(node, { ...join, member: vault }, { timeoutMs: 1000 });
  await vi.waitFor(() => expect(states).toEqual([]), patiently);
  await Promise.all([
    expect(joined).resolves.toMatchObject({ voter: false, nextSteps: [unchecked] }),
    vi.advanceTimersByTimeAsync(10_000),
  ]);
});

it('a rerun of a finished replaceNode with nonVoter fails, and advises calling addNode with nonVoter first', async () => {
  const { vault, node, join } = setup();
  await replaceNode(vault, { oldId: 'node3', node, join });
  const { message } = await failure(replaceNode(vault, { oldId: 'node3', node, join }));
  expect(message).toContain('Call addNode with nonVoter first, which waits until node4 has caught up');
});
