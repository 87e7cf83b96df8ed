import { expect, test } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

const community = { version: '1.21.0', performance_standby: false, enterprise: false };

function open(health: ScriptedResponse | Error) {
  const transport = scriptedTransport(({ path }) =>
    path.startsWith('/v1/sys/health') ? health : { body: { data: {} } },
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
  ['a community edition standby', { status: 429, body: community }],
  [
    'an older community edition without the enterprise field',
    { body: { version: '1.15.6', performance_standby: false } },
  ],
])('a namespaced request to %s throws UNSUPPORTED_BY_SERVER, and is not sent', async (_, health) => {
  const { vault, team, paths } = open(health);
  for (const call of [team.kv1('kv').write('a', {}), team.kv1('kv').read('a'), team.sys.mounts.list()]) {
    await expect(call).rejects.toMatchObject({
      code: 'UNSUPPORTED_BY_SERVER',
      retryable: false,
      message: expect.stringMatching(/has no namespaces and would use the root instead; nothing was sent/),
    });
  }
  expect(paths()).toEqual(['/sys/health?standbyok=true']);
  await vault.kv1('kv').read('a');
  await team.withNamespace('').kv1('kv').read('a');
  expect(paths()).toEqual(['/sys/health?standbyok=true', '/kv/a', '/kv/a']);
});

test.each([
  ['OpenBao', { body: { version: '2.7.2' } }],
  ['Vault Enterprise', { body: { ...community, enterprise: true } }],
  ['an older Vault Enterprise', { body: { version: '1.15.6+ent', performance_standby: false } }],
  ['a proxy that blocks sys/health', { status: 403, body: '<html>no</html>' }],
])('%s is checked for namespace support only once', async (_, health) => {
  const { team, paths } = open(health);
  await team.kv1('kv').write('a', {});
  await team.withNamespace('other').kv1('kv').read('a');
  expect(paths()).toEqual(['/sys/health?standbyok=true', '/kv/a', '/kv/a']);
});

function inNamespace(...steps: readonly (ScriptedResponse | Error)[]) {
  const transport = scriptedTransport(...steps);
  const vault = new VaultClient({
    address: 'http://node1:8200',
    transport,
    namespace: 'team',
    clock: manualClock(),
  });
  return { kv: vault.kv1('kv'), methods: () => transport.sent.map(({ method }) => method) };
}

test.each([
  ['a broken connection', networkError('ECONNRESET')],
  ['a timeout', new TransportTimeout(2000)],
  ["a proxy's page", { status: 502, body: '<html>' }],
  ["a gateway's JSON", { status: 503, body: { message: 'no upstream' } }],
  ["a proxy's rate limit", { status: 429, body: '<html>' }],
  ["a gateway's rate limit", { status: 429, body: { message: 'slow down' } }],
  ["Vault's rate limit", { status: 429, body: { errors: ['rate limit quota exceeded'] } }],
])(
  'if the check for namespace support gets %s, a write is not sent until a check succeeds, but a read is',
  async (_, outage) => {
    const without = inNamespace(outage, outage, { body: community });
    await expect(without.kv.write('a', {})).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
    expect(without.methods()).not.toContain('POST');

    const openBao = inNamespace(outage, outage, { body: { version: '2.7.2' } }, { status: 204 });
    await openBao.kv.write('a', {});
    expect(openBao.methods()).toEqual(['GET', 'GET', 'GET', 'POST']);

    const lasting = open(outage).team.kv1('kv');
    expect(await lasting.read('a')).toEqual({});
    await expect(lasting.delete('a')).rejects.toMatchObject({ unsent: true, retryable: true });
  },
);

test('the check for namespace support runs again after a gateway returned 404 for every route', async () => {
  const { kv } = inNamespace({ status: 404 }, { status: 404 }, { body: community });
  await expect(kv.read('a')).rejects.toMatchObject({ code: 'PROTOCOL' });
  await expect(kv.write('a', {})).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
});

test('a namespaced write to a sealed node throws SEALED after one attempt', async () => {
  const { kv } = inNamespace(
    { status: 503, body: { version: '2.7.2', sealed: true } },
    { status: 503, body: { errors: ['Vault is sealed'] } },
  );
  await expect(kv.write('a', {})).rejects.toMatchObject({ code: 'SEALED', attempts: 1 });
});

test('the check for namespace support fails over if the first node is unreachable', async () => {
  const [address, other] = ['http://node1:8200', 'http://node2:8200'];
  const transport = scriptedTransport(({ origin }) =>
    origin === other ? { body: community } : networkError('ECONNRESET'),
  );
  const kv = new VaultClient({ address, nodes: [other], transport, namespace: 'team' }).kv1('kv');
  await expect(kv.write('a', {})).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
  expect(transport.sent.map(({ method }) => method)).not.toContain('POST');
});
