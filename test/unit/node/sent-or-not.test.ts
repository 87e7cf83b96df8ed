import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { loopback } from './loopback.ts';

test('a write that gets a plaintext response on a TLS connection fails as possibly applied (unsent: false)', async () => {
  const authority = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = authority.issue();
  const clients: Socket[] = [];
  const { origin } = await loopback(() => clients[0]?.write('HTTP/1.1 502 Bad Gateway\r\n\r\n'), {
    tls: { cert, key },
  });
  const relay = createServer(client => {
    clients.push(client.on('error', () => {}));
    client.pipe(connect(Number(new URL(origin).port), '127.0.0.1').on('error', () => {})).pipe(client);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void relay.close());
  await once(relay, 'listening');
  const vault = new VaultClient({
    address: `https://127.0.0.1:${(relay.address() as AddressInfo).port}`,
    transport: nodeTransport({ tls: { ca: authority.caPem } }),
  });
  expect(await failure(vault.write('secret/app', { a: 1 }))).toMatchObject({
    code: 'NETWORK',
    unsent: false,
  });
  expect(clients).toHaveLength(1);
});
