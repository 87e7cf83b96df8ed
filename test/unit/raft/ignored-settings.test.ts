import { expect, it } from 'vitest';
import { emptyCluster } from '../../support/fake-cluster.ts';

it.each([
  ['shamir', undefined, 'INVALID_INPUT'],
  ['shamir', false, 'INVALID_INPUT'],
  ['shamir', true, 'sent'],
  ['transit', undefined, 'sent'],
] as const)('a join with non_voter, the seal %s and retry: %s is %s', async (type, retry, outcome) => {
  const { fake, nodeOf } = emptyCluster({ nodes: 2, seal: { type } });
  const request = { leader_api_addr: fake.node('node1').url, non_voter: true, retry };
  const code = await nodeOf('node2')
    .vault.raft.join(request)
    .then(String, error => error.code);
  expect(fake.requests.match({ path: 'sys/storage/raft/join' }).length > 0 ? 'sent' : code).toBe(outcome);
});
