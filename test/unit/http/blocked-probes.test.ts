// @module-tag heavy

import { expect, test } from 'vitest';
import { one, scriptedCluster, two } from './scripted-cluster.ts';
import { networkError, type ScriptedResponse } from './scripted-transport.ts';
import { outcome, read, write } from './timed-calls.ts';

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
  cluster.override = ({ path }) => (path.startsWith('/v1/sys/health') ? forbidden : undefined);
  if (!rejectsAll) {
    await cluster.clock.advance(30_000);
    await vault.read('kv/a'); // This read sends the probe, but does not wait for it.
    await cluster.clock.advance(0);
  }
  expect((await vault.read('kv/a')).data).toEqual({ node: one });
});

test.each([
  ['a far standby', two, 300, 300],
  ['the current node', one, 150, 150],
  ['a standby that then stops responding', two, 0, 60_000],
])('no call waits again for a blocked probe of %s', async (_, slow, firstMs, laterMs) => {
  const cluster = blocking(forbidden);
  let delayMs = firstMs;
  cluster.delayMs = ({ origin, path }) => (origin === slow && path === '/v1/sys/leader' ? delayMs : 0);
  const vault = cluster.client();
  for (const call of [write, read]) await outcome(cluster, call(vault));
  delayMs = laterMs;
  for (const idleMs of [500, 500, 1000, 6000, 40_000, 40_000]) {
    await cluster.clock.advance(idleMs);
    for (const call of [write, read])
      expect(await outcome(cluster, call(vault))).toEqual({ result: one, afterMs: 0 });
  }
});

test('a read still waits for the probe of a far leader if only the other nodes block it', async () => {
  const cluster = scriptedCluster('openbao');
  cluster.override = ({ origin, path }) =>
    origin !== one && path.startsWith('/v1/sys/') ? forbidden : undefined;
  cluster.delayMs = ({ origin }) => (origin === one ? 300 : 0);
  const vault = cluster.client({ address: two, reads: 'leader' });
  expect((await outcome(cluster, read(vault))).result).toBe(one);
});
