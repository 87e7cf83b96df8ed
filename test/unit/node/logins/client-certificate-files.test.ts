import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { clientCertificateFiles } from '../../../../src/node/logins/client-certificate-files.ts';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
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
