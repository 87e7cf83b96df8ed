import { expect, test } from 'vitest';
import { one, scriptedCluster, two } from './scripted-cluster.ts';
import { networkError, type ScriptedResponse } from './scripted-transport.ts';

const forbidden = { status: 403, body: '<h1>Forbidden</h1>' };

function blocking(response: ScriptedResponse | Error) {
  const cluster = scriptedCluster();
  cluster.override = ({ path }) => (path.startsWith('/v1/sys/') ? (response as ScriptedResponse) : undefined);
  return cluster;
}

test.each([
  ["a gateway's 401", { status: 401 }],
  ["a gateway's 403", forbidden],
  ["a gateway's 404", { status: 404 }],
  ['a mock without a handler', networkError('ERR_NOCK_NO_MATCH')],
  ['a mock that responds to every path', { body: { data: {} } }],
])('probes of sys/leader back off after %s', async (_, response) => {
  const cluster = blocking(response);
  const vault = cluster.client();
  for (let second = 0; second < 120; second++) {
    await vault.write('kv/a');
    await vault.read('kv/a');
    await vault.send({ route: 'GET /sys/internal/ui/mounts/kv', retryWaits: false }).catch(() => {});
    await cluster.clock.advance(1000);
  }
  expect(cluster.sent.filter(({ path }) => path === '/v1/sys/leader').length).toBeLessThan(40);
});

test.each([
  ['within 30 s after sys/leader is allowed', false],
  ['at once after a gateway has stopped rejecting every path', true],
])('a read that needs the leader finds it %s', async (_, rejectsAll) => {
  const cluster = blocking(forbidden);
  if (rejectsAll) cluster.override = () => forbidden;
  const vault = cluster.client({ address: two, reads: 'leader' });
  for (let minute = 0; minute < 5; minute++) {
    await cluster.clock.advance(60_000);
    await vault.read('kv/a').catch(() => {});
  }
  cluster.override = ({ path }) => (path === '/v1/sys/health' ? forbidden : undefined);
  if (!rejectsAll) await cluster.clock.advance(30_000);
  expect((await vault.read('kv/a')).data).toEqual({ node: one });
});
