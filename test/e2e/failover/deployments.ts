import type { Testbed, TestbedNode } from './testbed.ts';

/** The addresses that one group of callers is configured with. */
export interface Entry {
  readonly name: string;
  readonly address: string;
  readonly nodes?: readonly string[];
}

export interface Roles {
  readonly leader: TestbedNode;
  readonly standby: TestbedNode;
  readonly otherStandby: TestbedNode;
}

export type Deployment =
  | 'nodes by api_addr'
  | 'nodes by other names'
  | 'a balancer over all nodes'
  | 'a balancer over the active node';

export const deployments: Readonly<Record<Deployment, (testbed: Testbed, roles: Roles) => readonly Entry[]>> =
  {
    'nodes by api_addr': (_, roles) => inBothOrders(roles, node => node.address),
    'nodes by other names': (_, roles) => inBothOrders(roles, node => node.otherName),
    'a balancer over all nodes': ({ balancers }) => [{ name: 'balancer', address: balancers.allNodes }],
    'a balancer over the active node': ({ balancers }) => [
      { name: 'balancer', address: balancers.activeNode },
    ],
  };

/** Whichever of the leader and `standby` fails, it is the first address of one entry and the second of the other. */
function inBothOrders(
  { leader, standby, otherStandby }: Roles,
  addressOf: (node: TestbedNode) => string,
): Entry[] {
  return [
    { name: 'leader first', address: addressOf(leader), nodes: [standby, otherStandby].map(addressOf) },
    { name: 'standby first', address: addressOf(standby), nodes: [leader, otherStandby].map(addressOf) },
  ];
}
