import { describe, expect, it } from 'vitest';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

const authority = createCertificateAuthority();
const { certificatePem, keyPem } = authority.issue();
const database = { connection_url: 'db.example', verify_connection: false };

// Not every server has these plugins, so no contract test covers them. The messages are those of Vault 1.21.4.
describe.each<[string, string, (key: string) => object, string]>([
  [
    'LDAP',
    'auth/ldap/config',
    key => ({ url: 'ldap://ldap.example', client_tls_cert: certificatePem, client_tls_key: key }),
    'failed to parse client X509 key pair',
  ],
  [
    'MySQL',
    'database/config/db',
    key => ({
      ...database,
      plugin_name: 'mysql-database-plugin',
      tls_certificate_key: `${certificatePem}\n${key}`,
    }),
    'unable to load tls_certificate_key_data',
  ],
  [
    'PostgreSQL',
    'database/config/db',
    key => ({
      ...database,
      plugin_name: 'postgresql-database-plugin',
      tls_certificate: certificatePem,
      private_key: key,
    }),
    'unable to load cert',
  ],
])('a client certificate for %s', (_name, path, bodyWith, prefix) => {
  const write = (key: string) => {
    const fake = createFakeVault({ flavor: 'vault-1.21', rootToken: 'root', unsupported: 'respond-501' });
    fake.seed({ auth: { ldap: 'ldap' }, mounts: { database: 'database' } });
    return send(fake, `POST ${path}`, bodyWith(key));
  };

  it('is accepted with its own key, and rejected with another', async () => {
    expect((await write(keyPem)).status).toBeLessThan(300);
    expect(await write(authority.issue().keyPem)).toMatchObject({
      status: 400,
      text: expect.stringContaining(`${prefix}: tls: private key does not match public key`),
    });
  });

  it('is rejected if the line breaks of its private key are damaged, and the error does not show the key', async () => {
    const { status, text } = await write(keyPem.replaceAll('\n', ' '));
    // Vault crashes on such a key for PostgreSQL, so the fake calls it unsupported.
    expect(status).toBe(prefix === 'unable to load cert' ? 501 : 400);
    expect(text).not.toContain(keyPem.split('\n')[1]);
  });
});
