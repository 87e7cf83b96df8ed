import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { checkNodes } from '../../../src/cluster/cluster-node.ts';

const [a, b] = ['https://a.invalid', 'https://b.invalid'];
const node = (id: string, address: string, ...nodes: string[]) => ({
  id,
  vault: new VaultClient({ address, nodes }),
});

it.each([
  ['nodes: must name at least one node', []],
  ['nodes[0].id: must be the node_id', [node('', a)]],
  ['nodes[1].id: one is listed twice', [node('one', a), node('one', b)]],
  [`nodes[1].vault: ${a} is listed twice`, [node('one', a), node('two', a)]],
  ['nodes[0] works on a single node', [node('one', a, b)]],
])('checkNodes throws "%s"', (message, nodes) => {
  expect(() => checkNodes(nodes)).toThrow(message);
});

it('checkNodes accepts two nodes on different ports of one host', () => {
  expect(() => checkNodes([node('one', a), node('two', `${a}:8210`)])).not.toThrow();
});
