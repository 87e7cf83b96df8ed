import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { expect, it } from 'vitest';
import { createCertificateAuthority } from './certificate-authority.ts';

it('the test CA issues certificates that chain to it and have the requested names', () => {
  const authority = createCertificateAuthority();
  const leaf = new X509Certificate(
    authority.issue({ commonName: 'service', dnsNames: ['bao.test'], ipAddresses: ['127.0.0.2'] })
      .certificatePem,
  );
  const ca = new X509Certificate(authority.caPem);
  expect(ca.ca).toBe(true);
  expect(leaf.ca).toBe(false);
  expect(leaf.verify(ca.publicKey)).toBe(true);
  expect(leaf.checkIssued(ca)).toBe(true);
  expect(leaf.subject).toBe('CN=service');
  expect(leaf.subjectAltName).toBe('DNS:bao.test, IP Address:127.0.0.2');
});

it('the test CA issues certificates with the requested validity period', () => {
  const { certificatePem } = createCertificateAuthority().issue({
    notBefore: new Date('2020-01-02T03:04:05Z'),
    notAfter: new Date('2020-02-03T04:05:06Z'),
  });
  const leaf = new X509Certificate(certificatePem);
  expect(leaf.validFrom).toBe('Jan  2 03:04:05 2020 GMT');
  expect(leaf.validTo).toBe('Feb  3 04:05:06 2020 GMT');
});

it('certificates of the test CA work for mutual TLS', async () => {
  const authority = createCertificateAuthority();
  const own = authority.issue();
  const server = createServer({
    cert: own.certificatePem,
    key: own.keyPem,
    ca: authority.caPem,
    requestCert: true,
    rejectUnauthorized: true,
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = authority.issue({ commonName: 'client' });
  const socket = connect({
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    ca: authority.caPem,
    cert: client.certificatePem,
    key: client.keyPem,
  });
  await once(socket, 'secureConnect');
  expect(socket.authorized).toBe(true);
  socket.destroy();
  server.close();
});
