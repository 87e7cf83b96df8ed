import { expect, it } from 'vitest';
import { oldFake, rewriting } from './old-fake.ts';

/** A wrong pairing would restart one node and watch another. */
it.each<[string, string[], string[], string[] | undefined]>([
  ['its host', ['a.out', 'b.out', 'c.out'], ['c.in', 'a.in', 'b.in'], ['node2', 'node3', 'node1']],
  [
    'its IP address',
    ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
    ['10.0.0.3', '10.0.0.1', '10.0.0.2'],
    ['node2', 'node3', 'node1'],
  ],
  [
    'a host that is named after it',
    ['node3.out', 'node1.out', 'node2.out'],
    ['a', 'b', 'c'],
    ['node3', 'node1', 'node2'],
  ],
  ['no host that two members share', ['a', 'node1', 'c'], ['a.one', 'a.two', 'c'], undefined],
  [
    'no elimination, because the last address may be a load balancer',
    ['a', 'b', 'lb'],
    ['a', 'b', 'c'],
    undefined,
  ],
])('a member is identified by %s', async (_, hosts, clusterHosts, expected) => {
  const { fake, connect, upgrade } = await oldFake();
  const addresses = hosts.map(host => `http://${host}:8200`);
  const renamed = rewriting(fake.transport, text => {
    if (!text.includes('"servers":[')) return text;
    const body = JSON.parse(text);
    for (const [at, host] of clusterHosts.entries()) body.data.config.servers[at].address = `${host}:8201`;
    return JSON.stringify(body);
  });
  const vault = connect(request =>
    renamed({ ...request, origin: fake.nodes[addresses.indexOf(request.origin)]?.url ?? request.origin }),
  ).withNodes(addresses);
  const planning = upgrade({ to: undefined, backup: undefined, admin: undefined }, { planOnly: true }, vault);
  if (expected === undefined) return await expect(planning).rejects.toThrow('do not match');
  const { nodes } = await planning;
  expect(addresses.map(address => nodes.find(node => node.address === address)?.id)).toEqual(expected);
});
