import { writeFileSync } from 'node:fs';
import type { Server } from 'node:https';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { clientCertificateFiles } from '../../../../src/node/logins/client-certificate-files.ts';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { testFolder } from '../../audit/logs.ts';
import { loopback, stopTime } from '../loopback.ts';

stopTime();

it('clientCertificateFiles warns once if the new files stay unusable, but not during a rotation', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { certificatePem, keyPem } = createCertificateAuthority('CA').issue();
  const folder = testFolder();
  const [certFile, keyFile] = [join(folder, 'cert'), join(folder, 'key')];
  writeFileSync(certFile, certificatePem);
  writeFileSync(keyFile, keyPem);
  const { origin } = await loopback((_, response) => response.writeHead(204).end());
  const vault = new VaultClient({
    address: origin,
    transport: clientCertificateFiles({ certFile, keyFile }),
  });
  writeFileSync(certFile, 'damaged');
  for (const count of [0, 0, 1, 1]) {
    vi.advanceTimersByTime(40_000);
    await vault.send({ route: 'GET /any' });
    expect(warn).toHaveBeenCalledTimes(count);
  }
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('keeps the previous certificate: certFile'), {
    code: 'VAULT_LIFECYCLE_TLS',
  });
});

it('clientCertificateFiles keeps its pair while the new one is untrusted, and logs in with it once it is trusted', async () => {
  const warnings = captureWarnings();
  const [ours, next] = [createCertificateAuthority(), createCertificateAuthority('next CA')];
  const { certificatePem: cert, keyPem: key } = ours.issue();
  const { origin, server } = await loopback(
    ({ socket }, response) =>
      response.end(JSON.stringify((socket as TLSSocket).getPeerCertificate().subject)),
    { tls: { cert, key, ca: ours.caPem, requestCert: true } },
  );
  const file = join(testFolder(), 'pair');
  const write = (commonName: string, issuer = ours): void =>
    writeFileSync(file, Object.values(issuer.issue({ commonName })).join(''));
  write('old');
  const transport = clientCertificateFiles({ certFile: file, keyFile: file, tls: { ca: ours.caPem } });
  const login = () => new VaultClient({ address: origin, transport }).write('auth/cert/login');
  await login();
  write('renewed', next);
  expect((await login()).data).toEqual({ CN: 'old' });
  (server as Server).setSecureContext({ cert, key, ca: [ours.caPem, next.caPem] });
  expect((await login()).data).toEqual({ CN: 'renewed' });
  expect(warnings).toEqual([expect.stringContaining('check certFile')]);
});
