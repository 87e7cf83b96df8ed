import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { matchNodes } from '../../../src/cluster/match-members.ts';
import { findMemberAmong } from '../../../src/lifecycle/members/find-member.ts';
import { matchMembers } from '../../../src/lifecycle/survey/match-members.ts';
import type { LeaderSurvey, SurveyedNode } from '../../../src/lifecycle/survey/types/survey.ts';
import type { RaftServer } from '../../../src/raft/routes.ts';
import type { SealStatus } from '../../../src/sys/routes.ts';

type Match = (addresses: readonly string[], servers: readonly RaftServer[]) => (string | undefined)[];

const matchers: Readonly<Record<string, Match>> = {
  matchNodes(addresses, servers) {
    const nodes = addresses.map(address => ({ address, status: { sealed: false } as SealStatus }));
    const matched = matchNodes(nodes, servers, [], {});
    return addresses.map(address => matched.find(node => node.address === address)?.id);
  },
  findMember(addresses, servers) {
    const nodes = addresses.map((address, at) => ({ id: `id${at}`, vault: new VaultClient({ address }) }));
    return nodes.map(node => findMemberAmong(node, nodes, servers)?.node_id);
  },
  matchMembers(addresses, servers) {
    const nodes = addresses.map(address => ({ address, state: 'unreachable', settings: {} }) as SurveyedNode);
    const survey = { members: { value: servers }, haNodes: {} } as LeaderSurvey;
    return matchMembers(nodes, survey, undefined).map(({ id }) => id);
  },
};

describe.each(Object.entries(matchers))('%s', (_, match) => {
  it.each([
    ['vault.az1.example vault.az2.example', 'vault.az2.example vault.az1.example', '1 0'],
    ['v1 v2', 'v2.internal v1.internal', '1 0'],
    ['v1.internal.svc v2.internal', 'v2 V1.internal', '1 0'],
    ['v1 v1.internal', 'v1.internal v1', '1 0'],
    ['vault.az1.example vault.az2.example', 'vault.az2.example 10.0.0.1', '- 0'],
    ['vault v2', 'vault.az1.example vault.az2.example', '- -'],
    ['vault.az1.example vault.az2.example', 'vault v2', '- -'],
    ['v1 v1', 'v1 v2', '- -'],
    ['v1 v2', 'v1 v1', '- -'],
    ['v1 10.0.0.1', 'v10 10.0.0.10', '- -'],
  ])('matches nodes on "%s" to members on "%s" as "%s"', (hosts, memberHosts, expected) => {
    const addresses = hosts.split(' ').map((host, at) => `https://${host}:82${at}0`);
    const servers = memberHosts.split(' ').map(
      (host, at) =>
        ({
          node_id: `${at}0000000-0000-0000-0000-000000000000`,
          address: `${host}:82${at}1`,
        }) as RaftServer,
    );
    expect(
      match(addresses, servers)
        .map(id => id?.[0] ?? '-')
        .join(' '),
    ).toBe(expected);
  });
});
