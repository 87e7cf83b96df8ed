import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import * as node from '../../../src/node/index.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { temporaryFile } from '../../support/logins/temporary-file.ts';

const address = 'https://127.0.0.1:8200';
const shell = { VAULT_ADDR: address };
const bucket = { bucket: 'backups', endpoint: address, environment: {} };
const store = { address, namespace: 'vault', token: 'bearer' };
const { certificatePem: cert, keyPem: key } = createCertificateAuthority('ca').issue({ commonName: 'app' });
const certificate = {
  renew() {},
  onChange() {},
  current: { cert, ca: cert, key: { reveal: () => key } },
} as never;

it.each<[string, (tls: object) => unknown]>([
  ['fromEnv', tls => new VaultClient(node.fromEnv(shell, { tls }))],
  ['fromEnv', tls => new VaultClient(node.fromEnv(shell, { tls, maxSockets: 4 }))],
  ['nodeTransport', tls => node.nodeTransport({ tls })],
  ['backupBucket', tls => node.backupBucket({ ...bucket, tls })],
  ['kubernetesKeyStore', tls => node.kubernetesKeyStore('keys', { ...store, tls })],
  [
    'clientCertificateFiles',
    tls => node.clientCertificateFiles({ certFile: temporaryFile(cert), keyFile: temporaryFile(key), tls }),
  ],
])('%s rejects an unknown key in "tls" (%#)', (name, create) => {
  create({ servername: 'vault' });
  expect(() => create({ serverName: 'vault' })).toThrow(`of ${name}; did you mean "servername"?`);
  expect(() => create({ rejectUnauthorized: false })).toThrow('tls.rejectUnauthorized: is not an option');
});

it('fromEnv skips the verification only for the boolean true', () => {
  const skipping = (value: unknown) => node.fromEnv(shell, { tls: { insecureSkipVerify: value as never } });
  expect(skipping(true).tls?.insecureSkipVerify).toBe(true);
  expect(() => skipping('false')).toThrow('tls.insecureSkipVerify: must be true or false');
});

it('secretIdFile rejects text as removeAfterLogin, which would delete the file', () => {
  const options = { removeAfterLogin: 'false' as never };
  expect(() => node.secretIdFile(temporaryFile('secret-id'), options)).toThrow('must be true or false');
});

it("serveCertificate passes on Node's options, and rejects another spelling of trustIssuer", () => {
  const server = { setSecureContext: vi.fn() };
  node.serveCertificate(server, certificate, { trustIssuer: true, minVersion: 'TLSv1.3' });
  expect(server.setSecureContext.mock.lastCall).toMatchObject([{ ca: [cert], minVersion: 'TLSv1.3' }]);
  expect(() => node.serveCertificate(server, certificate, { trust_issuer: true } as never)).toThrow(
    '"trustIssuer"',
  );
});

it.each<[string, () => unknown]>([
  ['options', () => node.backupBucket(undefined as never)],
  ['lock', () => node.backupBucket({ ...bucket, lock: null as never })],
  ['options', () => node.kubernetesKeyStore('keys', null as never)],
  ['tls', () => node.fromEnv(shell, { tls: true as never })],
  ['options', () => node.certificateFiles(certificate, 'tls' as never)],
  ['folder', () => node.backupFolder({ folder: 'backups' } as never).list()],
  ['path', () => node.fileSink(undefined as never).open()],
  ['keyFile', () => node.keyFile(undefined as never)],
  ['options', () => node.promptShares(undefined as never)],
])('a wrong form of "%s" is rejected (%#)', async (where, call) => {
  expect(await failure((async () => await call())())).toMatchObject({ code: 'INVALID_INPUT', where });
});
