import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';

const vault = new VaultClient({ address: 'https://vault.example', transport: () => expect.unreachable() });
const untyped = (value: unknown): never => value as never;
const peer = { id: 'node1', address: 'node1:8201' };
const rotate = (more: object) => lifecycle.rotateSecretId(vault, { role: 'app', store() {}, ...more });

it.each<[string, () => unknown]>([
  ['node', () => lifecycle.initCluster(untyped(vault), {}, { onKeys() {} })],
  ['node', () => lifecycle.joinNode(untyped(vault), { member: vault })],
  ['join', () => lifecycle.addNode(vault, { id: 'node4', vault }, untyped(undefined))],
  ['change', () => lifecycle.replaceNode(vault, untyped('node2'))],
  ['store', () => rotate({ store: Promise.resolve() })],
  ['old', () => rotate({ old: { secret_id: 'a' } })],
  ['state', () => lifecycle.explainAutopilot(untyped(undefined))],
  ['plan', () => lifecycle.renderRunbook(untyped({ nodes: [] }))],
  ['peers', () => lifecycle.writePeersJson(untyped(peer))],
  ['peers[0].id', () => lifecycle.writePeersJson([untyped({ node_id: 'node1', address: peer.address })])],
  ['nonVoter', () => lifecycle.writePeersJson([untyped({ ...peer, nonVoter: 'false' })])],
  ['peer.non_voter', () => lifecycle.writePeersJson([untyped({ ...peer, non_voter: true })])],
  ['lost', () => lifecycle.planRecovery(untyped({ nodes: [] }), { lost: ['node1'] })],
])('a procedure rejects a wrong "%s" by name, before any request (%#)', async (where, call) => {
  expect(await failure(Promise.resolve().then(call))).toMatchObject({ code: 'INVALID_INPUT', where });
});

it('writePeersJson omits the other fields of a peer', () => {
  const text = lifecycle.writePeersJson([untyped({ ...peer, zone: 'a' })]);
  expect(JSON.parse(text)).toEqual([{ ...peer, non_voter: false }]);
});
