import { expect, test } from 'vitest';
import { prepare } from '../../../src/http/request/prepare.ts';
import { chooseLeader, chooseNode } from '../../../src/http/routing/choose-route.ts';
import { chooseSearch, mayImprove } from '../../../src/http/routing/choose-search.ts';
import { type NodeState, unknownNode } from '../../../src/http/routing/node-state.ts';

const origins = ['a', 'b', 'c'];
const nowMs = 100_000;
const probed = { probes: { leader: { hasResult: true } }, respondedAtMs: nowMs };
const states = {
  unknown: {},
  down: { ...probed, role: 'down' },
  active: { ...probed, role: 'active', isNear: true, writeCount: 1 },
  idle: { ...probed, role: 'active', respondedAtMs: 0 },
  overdue: { ...probed, role: 'active', overdueMs: 700 },
  standby: { ...probed, role: 'standby', leader: 'b' },
  slow: { ...probed, role: 'standby', leader: 'b', latencyMs: 700 },
  leaderless: { ...probed, role: 'standby', leader: '' },
};

function situation(names: string, method = 'GET', isVault = false) {
  const nodes = names
    .split(' ')
    .map((name, at) => ({ ...unknownNode(origins[at]!), ...states[name as 'unknown'] }) as NodeState);
  const request = prepare({ route: `${method} /kv/a` }, {}, { origins, timeoutMs: 1000 });
  return {
    cluster: { nodes, isVault, hasPerformanceStandby: false, searchedAtMs: 0, stableSinceMs: 0 },
    choice: { request, count: 1, history: [], isOnlyAttempt: false },
    first: nodes[0]!,
  };
}

test.each([
  ['unknown active standby', 'GET', false, 'a'],
  ['standby active standby', 'GET', false, 'a'],
  ['down active standby', 'GET', false, 'b'],
  ['down down standby', 'GET', false, 'c'],
  ['down unknown unknown', 'GET', false, 'a'],
  ['slow active standby', 'GET', false, 'b'],
  ['overdue standby standby', 'GET', false, 'a'],
  ['overdue standby standby', 'POST', false, 'b'],
  ['overdue standby standby', 'POST', true, 'a'],
])('among %s, a %s (Vault: %s) that prefers node a goes to %s', (names, method, isVault, origin) => {
  const { cluster, choice, first } = situation(names, method, isVault);
  expect(chooseNode(cluster, first, choice.request).origin).toBe(origin);
});

test.each([
  ['standby active standby', 'b'],
  ['standby unknown standby', 'b'],
  ['unknown unknown unknown', 'a'],
  ['standby down standby', undefined],
  ['leaderless unknown leaderless', undefined],
])('among %s, a request that needs the leader goes to %s', (names, origin) => {
  const { cluster, first } = situation(names);
  expect(chooseLeader(cluster, first)?.origin).toBe(origin);
});

test.each([
  ['unknown unknown', 'GET', undefined, undefined],
  ['unknown unknown', 'POST', undefined, 'node'],
  ['active standby', 'POST', undefined, undefined],
  ['idle standby', 'POST', undefined, 'node'],
  ['active standby', 'GET', 1, undefined],
  ['active standby', 'GET', 2, 'consistency'],
  ['unknown unknown', 'GET', 1, 'consistency'],
])('among %s, a %s that needs %s writes follows the search: %s', (names, method, writes, search) => {
  const { cluster, choice, first } = situation(names, method);
  expect(chooseSearch(cluster, choice, first, writes, nowMs)).toBe(search);
});

test.each([
  ['unknown unknown', true],
  ['standby active', false],
  ['down active', true],
  ['slow active', true],
])('among %s, a search in the background may help: %s', (names, expected) => {
  const { cluster, choice, first } = situation(names);
  expect(mayImprove(cluster, choice, first, nowMs)).toBe(expected);
});
