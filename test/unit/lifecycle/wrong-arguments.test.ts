import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';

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
])('a procedure rejects a wrong "%s" by name, before any request (%#)', async (where, call) => {
  expect(await failure(Promise.resolve().then(call))).toMatchObject({ code: 'INVALID_INPUT', where });
});

it.each([
  [{ nonVoter: 'false' }, false, 0],
  [{ nonVoter: 'true' }, true, 0],
  [{ non_voter: true }, false, 1],
  [{ zone: 'a' }, false, 0],
])('writePeersJson writes a peer with %j as non_voter: %s, with %i warnings', (more, non_voter, count) => {
  const warnings = captureWarnings();
  const text = lifecycle.writePeersJson([untyped({ ...peer, ...more }), { ...peer, id: 'node2' }]);
  expect(JSON.parse(text)[0]).toEqual({ ...peer, non_voter });
  expect(warnings).toHaveLength(count);
});

it('planRecovery warns of options beside a description, which only a survey takes', () => {
  const warnings = captureWarnings();
  const nodes = [{ ...peer, clusterAddress: peer.address, state: 'sealed' }] as const;
  expect([{ nodes, sharesAtHand: untyped('false') }].map(lifecycle.planRecovery)[0]?.action).toBe(
    'find-shares',
  );
  expect(warnings).toEqual([]);
  lifecycle.planRecovery(untyped({ nodes }), { lost: ['node1'] });
  expect(warnings).toEqual([expect.stringContaining('"lost" has no effect')]);
});
