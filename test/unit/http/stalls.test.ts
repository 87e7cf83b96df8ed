import { describe, expect, test } from 'vitest';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { loopback } from '../node/loopback.ts';
import { transports } from '../node/transports.ts';

describe.for<readonly [string, Transport]>([
  ...transports.map(([name, options]) => [name, nodeTransport(options)] as const),
  ['fetch', fetchTransport()],
])('over %s', ([, transport]) => {
  test('a read leaves a node that does not respond before its timeout, and closes the connection', async () => {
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
