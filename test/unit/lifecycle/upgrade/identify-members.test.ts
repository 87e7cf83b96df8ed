/** A wrong pairing of address and `node_id` would restart one node and watch another. */
import { expect, it } from 'vitest';
import { oldFake, rewriting } from './old-fake.ts';

/** Returns the id for each host of the client, if node1 to node3 have these cluster and API hosts. */
async function idsOf(hosts: string, clusterHosts: string, apiHosts = 'x y z'): Promise<string> {
  const { fake, connect, upgrade } = await oldFake();
  const addresses = hosts.split(' ').map(host => `http://${host}:8200`);
  const cluster = clusterHosts.split(' ').map(host => `${host}:8201`);
  const nodes = apiHosts
    .split(' ')
    .map((host, at) => ({ api_address: `http://${host}:8200`, cluster_address: `https://${cluster[at]}` }));
  const renamed = rewriting(fake.transport, text => {
    if (text.includes('"api_address"')) return JSON.stringify({ nodes, data: { nodes } });
    if (!text.includes('"servers":[')) return text;
    const body = JSON.parse(text);
    for (const [at, address] of cluster.entries()) body.data.config.servers[at].address = address;
    return JSON.stringify(body);
  });
  const vault = connect(request =>
    renamed({ ...request, origin: fake.nodes[addresses.indexOf(request.origin)]?.url ?? request.origin }),
  ).withNodes(addresses);
  const plan = { to: undefined, backup: undefined, admin: undefined };
  const report = await upgrade(plan, { planOnly: true }, vault);
  return addresses.map(address => report.nodes.find(node => node.address === address)?.id).join(' ');
}

it.each([
  ['its API address', 'z x y', 'a b c'],
  ['its host', 'a.out b.out c.out', 'b.in c.in a.in'],
  ['its IP address', '10.0.0.1 10.0.0.2 10.0.0.3', '10.0.0.2 10.0.0.3 10.0.0.1'],
  ['a host that is named after it', 'node3.out node1.out node2.out', 'a b c'],
])('an upgrade matches a node to its raft member by %s', async (_, hosts, clusterHosts) => {
  expect(await idsOf(hosts, clusterHosts)).toBe('node3 node1 node2');
});

it.each([
  ['a host that it shares with an identified member', 'x a c', 'a.one a.two c', undefined],
  ['an API address that all members share', 'lb b c', 'a b c', 'lb lb lb'],
  ['elimination, because the last address may be a load balancer', 'a b lb', 'a b c', undefined],
])('an upgrade does not match a node to a raft member by %s', async (_, hosts, clusterHosts, apiHosts) => {
  await expect(idsOf(hosts, clusterHosts, apiHosts)).rejects.toThrow('do not match');
});
