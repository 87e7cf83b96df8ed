import { describe, expect, it } from 'vitest';
import { bootstrapCluster } from '../../../../src/lifecycle/index.ts';
import { init, runningServers } from './servers.ts';

const members = { path: '/v1/sys/storage/raft/configuration' };
const noLeader = { errors: ['local node not active but active cluster node not found'] };
const keepRoot = { revokeRootToken: false };

/** Returns three nodes that respond as real ones on PostgreSQL do. node3 names no leader. */
function onSharedStorage(listed: number) {
  const servers = runningServers({ nodes: 3 });
  const { edit, fake } = servers;
  edit('/seal-status', body => Object.assign(body, { storage_type: 'postgresql' }));
  edit('/leader', (body, id) => {
    Object.assign(body, { raft_applied_index: undefined, raft_committed_index: undefined });
    if (id === 'node3') Object.assign(body, { leader_address: '', leader_cluster_address: '' });
  });
  edit(members.path, ({ data }) => Object(data).config.servers.splice(listed));
  const failRequests = () =>
    fake.faults.on({ node: 'node3', path: /^\/v1\/(?!sys\/)/ }).respond(500, noLeader);
  return { ...servers, failRequests };
}

describe.each([
  ['a bootstrap', false],
  ['a dry run', true],
])('on shared storage, %s', (_, planOnly) => {
  it('names a node that has not joined the ha_storage, whatever the IDs of the nodes are', async () => {
    const { nodes, token, failRequests } = onSharedStorage(2);
    failRequests();
    const renamed = nodes.map(node => ({ ...node, id: `my-${node.id}` }));
    const { nextSteps } = await bootstrapCluster(
      renamed,
      { init, onKeys() {}, ...keepRoot },
      { token, planOnly },
    );
    expect(nextSteps).toEqual([expect.stringMatching(/^my-node3 .* has not joined.*raft\.join\(\{\}\)/)]);
  });

  it.each([
    ['the token may not read the members', true],
    ['raft lists as many members as there are nodes', false],
  ])('says only that a node knows no leader if %s', async (_, isDenied) => {
    const { fake, run, failRequests } = onSharedStorage(3);
    failRequests();
    if (isDenied) fake.faults.on(members).respond(403);
    expect((await run(keepRoot, { planOnly })).nextSteps).toEqual([
      expect.stringMatching(/^node3 .* knows no leader.*If raft is/),
    ]);
  });

  it.each<[string, (servers: ReturnType<typeof onSharedStorage>) => unknown]>([
    ["a standby only redacts the leader's address", () => {}],
    ['a member finds its leader after a moment', ({ failRequests }) => failRequests().times(3)],
    [
      'the storage has its own locks',
      ({ fake, failRequests }) => [failRequests(), fake.faults.on(members).respond(404)],
    ],
  ])('advises no join if %s', async (_, arrange) => {
    const servers = onSharedStorage(3);
    arrange(servers);
    expect((await servers.run(keepRoot, { planOnly })).nextSteps).toEqual([]);
  });
});

it('a bootstrap does not wait for a node outside the ha_storage to serve an engine or reject the root token', async () => {
  const { run, failRequests } = onSharedStorage(2);
  failRequests();
  expect(
    await run({ mounts: { kv: { type: 'kv-v2' } }, configure() {}, revokeRootToken: true }),
  ).toMatchObject({
    rootTokenRevoked: true,
    nextSteps: [expect.stringContaining('has not joined')],
  });
});
