// @module-tag heavy

import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { loopback } from '../node/loopback.ts';
import { scriptedCluster, three, two } from './scripted-cluster.ts';

describe.for<readonly [string, Transport]>([
  ['node:http', nodeTransport()],
  ['fetch', fetchTransport()],
])('over %s', ([, transport]) => {
  test('a read fails over from a frozen node before its timeout, and closes the connection', async () => {
    let isClosed = false;
    const frozen = await loopback(request => {
      if (request.url === '/v1/kv/a') request.socket.on('close', () => (isClosed = true));
    });
    const active = await loopback((_, response) => void response.end('{"is_self":true,"data":{}}'));
    const vault = new VaultClient({
      address: frozen.origin,
      nodes: [active.origin],
      transport,
      timeoutMs: 600_000,
    });
    expect((await vault.send({ route: 'GET /kv/a' })).node).toBe(active.origin);
    await expect.poll(() => isClosed, { timeout: 20_000 }).toBe(true);
  });
});

test('a probe does not queue behind the slow reads of a healthy node', async () => {
  const held: ServerResponse[] = [];
  let probes = 0;
  const busy = await loopback((request, response) => {
    if (request.url === '/v1/kv/a') return void held.push(response);
    response.end('{"is_self":false}');
    if (++probes === 2) for (const one of held) one.end('{}');
  });
  const active = await loopback((_request, response) => void response.end('{"is_self":true}'));
  const transport = nodeTransport({ maxSockets: 1 });
  // The read ends only after two probes have arrived. With one attempt, a slow machine cannot make it fail over.
  const vault = new VaultClient({
    address: busy.origin,
    nodes: [active.origin],
    transport,
    retry: { attempts: 1 },
  });
  expect((await vault.send({ route: 'GET /kv/a' })).node).toBe(busy.origin);
});

test('a probe opens the first connection, but does not take it from the requests later', async () => {
  const arrived: string[] = [];
  const { origin, sockets } = await loopback(({ url, socket }, response) => {
    arrived.push(`${url} ${sockets.indexOf(socket)}`);
    response.end('{"is_self":true,"performance_standby":false}');
  });
  const clock = new VirtualClock();
  const nodes = [(await loopback(() => {})).origin];
  // Without stalls, a slow machine cannot end the wait for a probe.
  const pooled = nodeTransport();
  const transport: Transport = request => pooled({ ...request, firstStallMs: 60_000 });
  const vault = new VaultClient({ address: origin, nodes, clock, transport });
  await vault.write('kv/a');
  await clock.advance(6000);
  await vault.write('kv/a');
  expect(arrived).toEqual(['/v1/sys/leader 0', '/v1/kv/a 0', '/v1/sys/leader 1', '/v1/kv/a 0']);
});

test('a stream that stalls after its response has begun is not hedged', async () => {
  const cluster = scriptedCluster('openbao');
  await cluster.client({ address: two }).send({ route: 'GET /kv/a', expect: 'stream' });
  const [stream] = cluster.sent.splice(0);
  cluster.states[two] = 'frozen';
  for (let count = 0; count < 6; count++) {
    stream!.onStall!(() => {});
    await cluster.clock.advance(500);
  }
  expect(cluster.sent).toEqual([]);
});

test('in a fake cluster, a read fails over from a paused standby before its timeout', async () => {
  const fake = createFakeCluster({ seed: 7 });
  const { rootToken: token } = fake.initAndUnseal();
  const [active, paused] = [fake.node('node1').url, fake.node('node2').url];
  fake.pause('node2');
  const vault = new VaultClient({
    address: paused,
    nodes: [active],
    token,
    transport: fake.transport,
    timeoutMs: 600_000,
  });
  expect((await vault.send({ route: 'GET /sys/mounts' })).node).toBe(active);
});

test('the probe of a frozen node is aborted once the client is idle, so that the process can exit', async () => {
  const cluster = scriptedCluster();
  cluster.states[three] = 'frozen';
  await cluster.client({ address: two }).write('kv/a');
  const probe = cluster.sent.find(({ origin }) => origin === three);
  await expect.poll(() => probe?.signal?.aborted, { timeout: 20_000 }).toBe(true);
});

describe('nodeTransport', () => {
  /** Returns the https address of a port that accepts connections, and never completes a handshake. */
  async function withoutHandshake(onConnection = () => {}): Promise<string> {
    const server = createServer(socket => {
      socket.on('error', () => {}).resume();
      onConnection();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  test('a write fails over from a node that does not complete the TLS handshake', async () => {
    const active = await loopback((_, response) => void response.end('{"is_self":true}'));
    const transport = nodeTransport();
    const vault = new VaultClient({
      address: await withoutHandshake(),
      nodes: [active.origin],
      transport,
      timeoutMs: 600_000,
    });
    expect((await vault.send({ route: 'DELETE /kv/a', repeat: 'safe' })).node).toBe(active.origin);
  });

  test.each([
    ['during the handshake', true],
    ['after the server has received it', false],
  ])('a write that is aborted %s has unsent: %s', async (_, unsent) => {
    const controller = new AbortController();
    const abort = () => controller.abort();
    const address = unsent ? await withoutHandshake(abort) : (await loopback(abort)).origin;
    const vault = new VaultClient({ address, transport: nodeTransport() });
    const writing = vault.write('kv/a', {}, { signal: controller.signal });
    await expect(writing).rejects.toMatchObject({ code: 'ABORTED', unsent });
  });
});
