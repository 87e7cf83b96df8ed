import { expect, test, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { manualClock } from './manual-clock.ts';
import { type ScriptedResponse, type Step, scriptedTransport } from './scripted-transport.ts';

const headers = { 'cache-control': 'no-store', 'content-length': '0' };
const panic = { headers };

function open(...steps: Step[]) {
  const transport = scriptedTransport(...steps);
  const vault = new VaultClient({ address: 'http://standby:8200', transport, clock: manualClock() });
  return { vault, sent: transport.sent };
}

test('a write during which the leader panics throws, and is not sent again', async () => {
  const { vault, sent } = open(panic);
  await expect(vault.write('transit/keys/app/rotate', {})).rejects.toMatchObject({
    code: 'NETWORK',
    unsent: false,
    message: expect.stringMatching(/may have applied it.*"panic serving forwarded request"/),
  });
  expect(sent).toHaveLength(1);
});

test.each(['json', 'stream'] as const)('a read of %s is retried, and then throws', async kind => {
  const { vault } = open(panic);
  await expect(vault.send({ route: 'GET /pki/crl', expect: kind })).rejects.toMatchObject({
    code: 'NETWORK',
    attempts: expect.toSatisfy(attempts => attempts > 1),
  });
});

test('the unread stream is canceled, which frees its connection', async () => {
  const cancel = vi.fn();
  const transport = async request => ({
    ...(await scriptedTransport(panic)(request)),
    stream: () => new ReadableStream({ cancel }),
  });
  const vault = new VaultClient({ address: 'http://standby:8200', transport });
  await expect(vault.send({ route: 'POST /pki/tidy', expect: 'stream' })).rejects.toThrow('panic');
  expect(cancel).toHaveBeenCalledOnce();
});

test('a listener that replaces Cache-Control does not hide the panic', async () => {
  const { vault } = open({ headers: { 'cache-control': 'no-cache' } });
  await expect(vault.write('transit/keys/app/rotate', {})).rejects.toMatchObject({ code: 'NETWORK' });
});

test("a gateway's own empty 200 is blamed on the gateway", async () => {
  const { vault } = open({ headers: { ...headers, server: 'nginx' } });
  await expect(vault.write('transit/keys/app/rotate', {})).rejects.toMatchObject({ code: 'PROTOCOL' });
});

test('a gateway that names itself and omits the length does not hide the panic', async () => {
  const { vault } = open(({ path }) =>
    path === '/v1/transit/keys/app/rotate'
      ? { headers: { 'cache-control': 'no-store', server: 'nginx' } }
      : { body: { sealed: false } },
  );
  await expect(vault.write('transit/keys/app/rotate', {})).rejects.toMatchObject({ code: 'NETWORK' });
});

test.each<[string, string, ScriptedResponse]>([
  ['the bootstrap of raft', 'POST /sys/storage/raft/bootstrap', panic],
  ["ACME's nonce", 'HEAD /pki/acme/new-nonce', panic],
  [
    'an empty file',
    'GET /pki/ca_chain',
    { headers: { ...headers, 'content-type': 'application/pkix-cert' } },
  ],
  ['a 204', 'POST /sys/step-down', { status: 204, headers }],
  ["a stub's empty 200", 'POST /sys/step-down', {}],
])('%s is no panic', async (_, route, response) => {
  expect((await open(response).vault.send({ route })).body).toBeUndefined();
});

test('the bootstrap of raft with a query is no panic', async () => {
  const call = { route: 'POST /sys/storage/raft/bootstrap', query: { trace: '1' } };
  expect((await open(panic).vault.send(call)).status).toBe(200);
});

test('a stream without a type is no panic', async () => {
  const { vault } = open({ body: 'a line', headers: { 'cache-control': 'no-store' } });
  const { stream } = await vault.send({ route: 'GET /sys/monitor', expect: 'stream' });
  expect(await new Response(stream).text()).toBe('a line');
});
