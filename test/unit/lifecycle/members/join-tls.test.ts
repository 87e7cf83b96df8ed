import { expect, it } from 'vitest';
import { addNode, joinNode, replaceNode } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

const leader_ca_cert = '-----BEGIN CERTIFICATE-----';

const calls: Record<string, (cluster: ClusterWithSpare, more: object, options?: object) => Promise<unknown>> =
  {
    addNode: ({ vault, node, join }, more, options) => addNode(vault, node, { ...join, ...more }, options),
    joinNode: ({ vault, node, join }, more, options) =>
      joinNode(node, { member: vault, ...join, ...more }, options),
    replaceNode: ({ vault, node, join }, more, options) =>
      replaceNode(vault, { oldId: 'node3', node, join: { ...join, ...more } }, options),
  };

it.each(Object.entries(calls))('%s rejects a misplaced CA before any request', async (_, call) => {
  const cluster = clusterWithSpare();
  for (const [where, join, options] of [
    ['join.leader_ca_cert', { leader_ca_cert }, {}],
    ['join.tls.ca', { tls: { ca: leader_ca_cert } }, {}],
    ['tls', {}, { tls: { leader_ca_cert } }],
  ] as const)
    expect(await failure(call(cluster, join, options))).toMatchObject({ code: 'INVALID_INPUT', where });
  expect(cluster.sent).toEqual([]);
});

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
