import { expect, test } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type ScriptedAnswer, scriptedTransport } from './scripted-transport.ts';

const community = { version: '1.21.0', performance_standby: false, enterprise: false };

function open(health: ScriptedAnswer | Error) {
  const transport = scriptedTransport(({ path }) =>
    path === '/v1/sys/health' ? health : { body: { data: {} } },
  );
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock: manualClock() });
  return {
    vault,
    team: vault.withNamespace('team'),
    paths: () => transport.sent.map(({ path }) => path.slice(3)),
  };
}

test.each([
  ["Vault's community edition", { status: 200, body: community }],
  ['a standby of it', { status: 429, body: community }],
  ['an older one, which does not say so itself', { body: { version: '1.15.6', performance_standby: false } }],
])('nothing is sent into a namespace of %s', async (_, health) => {
  const { vault, team, paths } = open(health);
  for (const call of [team.kv1('kv').write('a', {}), team.kv1('kv').read('a'), team.sys.mounts.list()]) {
    await expect(call).rejects.toMatchObject({
      code: 'UNSUPPORTED_BY_SERVER',
      retryable: false,
      message: expect.stringMatching(/has no namespaces and would use the root instead; nothing was sent/),
    });
  }
  expect(paths()).toEqual(['/sys/health']);
  await vault.kv1('kv').read('a');
  await team.withNamespace('').kv1('kv').read('a');
  expect(paths()).toEqual(['/sys/health', '/kv/a', '/kv/a']);
});

test.each([
  ['OpenBao', { body: { version: '2.7.2' } }],
  ['Vault Enterprise', { body: { ...community, enterprise: true } }],
  ['an older Vault Enterprise', { body: { version: '1.15.6+ent', performance_standby: false } }],
  ['a proxy that keeps the state of servers to itself', { status: 403, body: '<html>no</html>' }],
])('%s is asked once whether it has namespaces', async (_, health) => {
  const { team, paths } = open(health);
  await team.kv1('kv').write('a', {});
  await team.withNamespace('other').kv1('kv').read('a');
  expect(paths()).toEqual(['/sys/health', '/kv/a', '/kv/a']);
});

test('a question without an answer fails no request, and is asked again before the next', async () => {
  const broken = networkError('ECONNRESET');
  const transport = scriptedTransport(
    broken,
    { status: 502, body: '<html>' },
    { status: 204 },
    { body: community },
  );
  const kv = new VaultClient({ address: 'http://node1:8200', transport, namespace: 'team' }).kv1('kv');
  await kv.write('a', {});
  await expect(kv.write('a', {})).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
});

test('the other nodes are asked when the first does not answer', async () => {
  const [address, other] = ['http://node1:8200', 'http://node2:8200'];
  const transport = scriptedTransport(({ origin }) =>
    origin === other ? { body: community } : networkError('ECONNRESET'),
  );
  const kv = new VaultClient({ address, nodes: [other], transport, namespace: 'team' }).kv1('kv');
  await expect(kv.write('a', {})).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
  expect(transport.sent.map(({ method }) => method)).not.toContain('POST');
});
