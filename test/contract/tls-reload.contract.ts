import { writeFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { openSession, VaultClient, type VaultClientOptions } from '../../src/index.ts';
import { fromEnv } from '../../src/node/environment/from-env.ts';
import { clientCertificateFiles } from '../../src/node/logins/client-certificate-files.ts';
import { cert } from '../../src/session/methods/index.ts';
import { type CertificateAuthority, createCertificateAuthority } from '../servers/certificate-authority.ts';
import { mountLogin } from '../support/logins/describe-login.ts';
import { temporaryFile } from '../support/logins/temporary-file.ts';
import { listeningServer } from './listening-server.ts';

const authority = createCertificateAuthority();

function combined(commonName: string, issuer: CertificateAuthority = authority): string {
  const { certificatePem, keyPem } = issuer.issue({ commonName });
  return certificatePem + keyPem;
}

const clients: Record<string, (address: string, file: string) => VaultClientOptions> = {
  fromEnv: (address, file) =>
    fromEnv({
      VAULT_ADDR: address,
      VAULT_CACERT: temporaryFile(authority.caPem),
      VAULT_CLIENT_CERT: file,
      VAULT_CLIENT_KEY: file,
    }),
  clientCertificateFiles: (address, file) => ({
    address,
    transport: clientCertificateFiles({ certFile: file, keyFile: file, tls: { ca: authority.caPem } }),
  }),
};

it.each(Object.entries(clients))(
  'a cert session from %s keeps its token when the file is renewed, and its logins when the file is wrong',
  async (_, optionsOf) => {
    const warnings = vi
      .spyOn(process, 'emitWarning')
      .mockClear()
      .mockImplementation(() => {});
    const file = temporaryFile(combined('web-1'));
    const vault = new VaultClient(optionsOf(await listeningServer(authority), file));
    const { keys, root_token } = await vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
    await vault.sys.unseal({ key: keys[0] as string });
    const mount = await mountLogin(vault.withToken(root_token), 'cert', {
      'certs/web': { certificate: authority.caPem, allowed_common_names: 'web-*' },
    });
    await using session = await openSession(vault, cert({ mount }));
    const renewedName = async () => (await session.vault.auth.token.renewSelf()).metadata?.['common_name'];

    writeFileSync(file, combined('web-2'));
    // Any login makes the client check its files. This one fails, so the session keeps its token.
    await expect(vault.write('auth/missing/login', {})).rejects.toThrow();
    expect(await renewedName()).toBe('web-1');
    await session.login();
    expect(await renewedName()).toBe('web-2');
    expect(warnings).not.toHaveBeenCalled();

    for (const wrong of [combined('db-1'), combined('web-3', createCertificateAuthority('unrelated'))]) {
      writeFileSync(file, wrong);
      await session.login();
      expect(await renewedName()).toBe('web-2');
    }
    expect(warnings.mock.calls).toEqual(
      Array(2).fill([expect.stringContaining('logs in with the previous'), { code: 'VAULT_LIFECYCLE_TLS' }]),
    );

    await vault.withToken(root_token).delete(`auth/${mount}/certs/web`);
    await expect(openSession(vault, cert({ mount }))).rejects.toThrow(/all constraints|invalid certificate/);
  },
);
