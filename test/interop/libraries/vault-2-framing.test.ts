import { expect, test } from 'vitest';
import { nodeTransport } from '../../../src/node/index.ts';
import { startCluster } from '../../servers/index.ts';

test('nodeTransport reads the 431 response, without Content-Length, that Vault 2 sends for an oversized token', async () => {
  await using cluster = await startCluster({ flavor: 'vault-2.0.1', storage: 'inmem' });
  const request = { origin: cluster.first.address, method: 'GET', path: '/v1/sys/init', streams: false };
  const transport = nodeTransport();
  const response = await transport({ ...request, headers: { 'X-Vault-Token': 'a'.repeat(20_000) } });
  expect(response.header('content-length') ?? response.header('transfer-encoding')).toBeUndefined();
  expect(await response.text()).toBe('431 Request Header Fields Too Large');
  expect(await (await transport({ ...request, headers: {} })).text()).toContain('"initialized":false');
});
