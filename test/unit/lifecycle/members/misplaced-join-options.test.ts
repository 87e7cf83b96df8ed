import { expect, it, vi } from 'vitest';
import { addNode, joinNode, replaceNode } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { emptyServers } from '../bootstrap/servers.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

const leader_ca_cert = '-----BEGIN CERTIFICATE-----';
const inTls = 'pass it as "tls: { leader_ca_cert }"';

const calls: Record<string, (cluster: ClusterWithSpare, more: object, options?: object) => Promise<unknown>> =
  {
    addNode: ({ vault, node, join }, more, options) => addNode(vault, node, { ...join, ...more }, options),
    joinNode: ({ vault, node, join }, more, options) =>
      joinNode(node, { member: vault, ...join, ...more }, options),
    replaceNode: ({ vault, node, join }, more, options) =>
      replaceNode(vault, { oldId: 'node3', node, join: { ...join, ...more } }, options),
  };

it.each(Object.entries(calls))(
  '%s names the place of a misplaced CA before any request, and soon gives up a join that fails',
  async (_, call) => {
    const cluster = clusterWithSpare();
    const { fake, sent } = cluster;
    using warn = vi.spyOn(console, 'warn').mockImplementation(() => expect(sent).toEqual([]));
    fake.faults.on({ path: 'sys/storage/raft/join' }).respond(500);
    const startedMs = fake.clock.now();
    const error = await failure(call(cluster, { leader_ca_cert, leaderApiAddress: 'https://node1:8200' }));
    expect(warn.mock.calls).toEqual([[expect.stringContaining(inTls)]]);
    expect(error.message).toContain(inTls);
    expect(fake.clock.now() - startedMs).toBeLessThan(15_000);
  },
);

it.each([
  [{ tls: { leader_ca_cert } }, [expect.stringContaining('"join.leader_ca_cert"')]],
  [{ leader_ca_cert }, []],
])("a bootstrap's dry run checks its join %j", async (join: object, expected) => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  await emptyServers().run({ join }, { planOnly: true });
  expect(warn.mock.calls.flat()).toEqual(expected);
});

it('a join with surplus TLS fields is retried until its timeout', async () => {
  using _ = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const cluster = clusterWithSpare();
  cluster.fake.faults.on({ path: 'sys/storage/raft/join' }).respond(500);
  const startedMs = cluster.fake.clock.now();
  const join = { tls: { cert: 'shared with the client' }, leaderApiAddress: 'https://node1:8200' };
  await failure(calls['joinNode']!(cluster, join, { timeoutMs: 40_000 }));
  expect(cluster.fake.clock.now() - startedMs).toBeGreaterThanOrEqual(40_000);
});

it.each([
  [{ leader_ca_cert }, {}, [inTls]],
  [{}, { tls: { leader_ca_cert } }, [inTls]],
  [{ leader_tls_servername: 'vault' }, {}, ['"tls: { leader_tls_servername }"']],
  [{ tls: { ca: leader_ca_cert } }, {}, ['it is called "leader_ca_cert"']],
  [{ tls: { tls: { leader_ca_cert } } }, {}, ['"join.leader_ca_cert"']],
  [{ leader_api_addr: 'http://node1:8200' }, {}, ['"leaderApiAddress"']],
  [{ non_voter: true }, {}, ['"nonVoter"']],
  [{ leader_ca_cert, tls: { leader_ca_cert }, non_voter: false }, {}, []],
])(
  'a node that needs neither %j nor the options %j joins, with the warnings %j',
  async (more, options, expected) => {
    using warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    await calls['joinNode']?.(clusterWithSpare(), more, options);
    expect(warn.mock.calls.flat()).toEqual(expected.map(text => expect.stringContaining(text)));
  },
);

it.each([
  [{}, /pass "leader_tls_servername" together with "leader_ca_cert"/],
  [{ leader_ca_cert }, /pass "leader_tls_servername"(?! together)/],
  [
    { leader_tls_servername: 'vault' },
    /ignore "leader_tls_servername" without a CA, so also pass "leader_ca_cert"/,
  ],
  [{ leader_tls_servername: 'vault', leader_ca_cert }, /is for the name in "leader_tls_servername"/],
])('a failed join with the TLS settings %j advises only what was not passed', async (tls, advice) => {
  captureWarnings();
  const cluster = clusterWithSpare();
  cluster.fake.faults.on({ path: 'sys/storage/raft/join' }).respond(500);
  const join = { tls, leaderApiAddress: 'https://node1:8200' };
  const { message } = await failure(calls['joinNode']!(cluster, join, { timeoutMs: 2000 }));
  expect(message).toMatch(advice);
  for (const name of ['leaderApiAddress', ...Object.keys(tls)])
    expect(message).not.toContain(`pass "${name}"`);
});

it('a bootstrap prints a notice once, although it joins several nodes', async () => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  await emptyServers({ nodes: 3 }).run({ join: { ca: leader_ca_cert } as object });
  expect(warn).toHaveBeenCalledOnce();
});

it.each([
  [{ leader_ca_cert }, { leader_ca_cert }, 1, 0],
  [{ tls: { ca: leader_ca_cert, leader_ca_cert } }, {}, 0, 0],
  [{ tls: { tls: { ca: leader_ca_cert } } }, {}, 1, 0],
  [{ tls: { ca: '' } }, {}, 0, 0],
  [{}, { tls: { ca: leader_ca_cert } }, 0, 1],
  [{ leaderCaCert: leader_ca_cert }, {}, 0, 1],
])('a join with %j and %j causes %i notices and %i process warnings', async (more, options, ...counts) => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const warnings = captureWarnings();
  await calls['joinNode']?.(clusterWithSpare(), more, options);
  expect([warn.mock.calls.length, warnings.length]).toEqual(counts);
});

it.each([
  [{ leader_tls_servername: 'vault' }, 1],
  [{ tls: { ca: leader_ca_cert } }, 1],
  [{ tls: { tls: { leader_ca_cert } } }, 1],
  [{ tls: { ca: leader_ca_cert, leader_ca_cert } }, 0],
])('the error of a failed join with %j names %i misplaced settings', async (more, count) => {
  using _ = vi.spyOn(console, 'warn').mockImplementation(() => {});
  for (const call of Object.values(calls)) {
    const cluster = clusterWithSpare();
    cluster.fake.faults.on({ path: 'sys/storage/raft/join' }).respond(500);
    const join = { ...more, leaderApiAddress: 'https://node1:8200' };
    const { message } = await failure(call(cluster, join, { timeoutMs: 20_000 }));
    expect(message.match(/has no effect/g) ?? []).toHaveLength(count);
  }
});

it("the error of a bootstrap's failed join names a misplaced setting", async () => {
  using _ = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const { fake, nodes, run } = emptyServers({ nodes: 2 });
  fake.faults.on({ path: 'sys/storage/raft/join' }).respond(500);
  for (const node of nodes) Object.assign(node, { apiAddress: `https://${node.id}:8200` });
  const plan = { join: { tls: { leader_ca_cert } } as object };
  const { message } = await failure(run(plan, { timeoutMs: 20_000 }));
  expect(message).toContain('"join.tls.leader_ca_cert" has no effect');
});
