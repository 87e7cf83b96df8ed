import { existsSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import * as node from '../../../src/node/index.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { temporaryFile } from '../../support/logins/temporary-file.ts';
import { captureWarnings } from '../../support/process-warnings.ts';

const address = 'https://127.0.0.1:8200';
const shell = { VAULT_ADDR: address };
const bucket = { bucket: 'backups', endpoint: address, environment: {} };
const store = { address, namespace: 'vault', token: 'bearer' };
const { certificatePem: cert, keyPem: key } = createCertificateAuthority('ca').issue({ commonName: 'app' });
const certificate = {
  renew() {},
  onEvent() {},
  current: { cert, ca: cert, key: { reveal: () => key } },
} as never;

it.each<[string, (tls: object) => unknown]>([
  ['fromEnv', tls => new VaultClient(node.fromEnv(shell, { tls }))],
  ['fromEnv', tls => new VaultClient(node.fromEnv(shell, { tls, maxSockets: 4, useNodeHttp: true }))],
  ['nodeTransport', tls => node.nodeTransport({ tls })],
  ['backupBucket', tls => node.backupBucket({ ...bucket, tls })],
  ['kubernetesKeyStore', tls => node.kubernetesKeyStore('keys', { ...store, tls })],
  [
    'clientCertificateFiles',
    tls => node.clientCertificateFiles({ certFile: temporaryFile(cert), keyFile: temporaryFile(key), tls }),
  ],
])('%s warns once of each mistake in "tls" (%#)', (name, create) => {
  const warnings = captureWarnings();
  create({ servername: 'vault', rejectUnauthorized: true });
  expect(warnings).toEqual([]);
  create({ serverName: 'vault', rejectUnauthorized: false });
  expect(warnings).toEqual([
    `${name}: "tls.serverName" has no effect; did you mean "tls.servername"?`,
    expect.stringContaining('"tls.rejectUnauthorized" has no effect'),
  ]);
});

it.each([
  ['true', false, 1],
  [true, true, 0],
])('fromEnv skips the verification only for the boolean true (%j)', (value, skips, count) => {
  const warnings = captureWarnings();
  const options = node.fromEnv(shell, { tls: { insecureSkipVerify: value as never } });
  new VaultClient(options);
  expect([options.tls?.insecureSkipVerify, warnings.length]).toEqual([skips, count]);
});

it.each([
  ['false', true],
  ['true', false],
])('removeAfterLogin reads the text "%s" as what it says', async (text, isKept) => {
  const path = temporaryFile('secret-id');
  await node.secretIdFile(path, { removeAfterLogin: text as never }).accepted?.();
  expect(existsSync(path)).toBe(isKept);
});

it('promptShares takes a holder list without a warning', () => {
  const list = {
    threshold: 2,
    holders: ['Alice', 'Bob'],
    cluster: 'prod',
    publicKeys: [],
    set: 'a',
    mark: {},
  };
  const warnings = captureWarnings();
  node.promptShares(list);
  expect(warnings).toEqual([]);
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
  ['backupBucket', () => node.backupBucket(undefined as never)],
  ['lock', () => node.backupBucket({ ...bucket, lock: null as never })],
  ['kubernetesKeyStore', () => node.kubernetesKeyStore('keys', null as never)],
  ['tls', () => node.fromEnv(shell, { tls: true as never })],
  ['folder', () => node.certificateFiles(certificate, 'tls' as never)],
  ['folder', () => node.backupFolder({ folder: 'backups' } as never).list()],
  ['path', () => node.fileSink(undefined as never).open()],
  ['keyFile', () => node.keyFile(undefined as never)],
  ['options', () => node.promptShares(undefined as never)],
])('a wrong form of "%s" is rejected without a warning (%#)', async (where, call) => {
  expect(await failure((async () => await call())())).toMatchObject({ code: 'INVALID_INPUT', where });
});
