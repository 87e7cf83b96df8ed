import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { generateCertificate } from '../../../../src/testing/adapters/certificate.ts';
import { flavors } from '../../../../src/testing/wire/flavor.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { launcherIn } from './launched.ts';

const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const { run } = launcherIn(folder);

const { caPem, certPem, keyPem } = generateCertificate(['127.0.0.1', 'vault.internal']);
const at = (name: string) => join(folder, name);
for (const [name, pem] of Object.entries({
  'nested/good/ca.pem': caPem,
  'mixed/ca.pem': caPem,
  'mixed/key.pem': keyPem,
  'other.pem': generateCertificate(['other']).caPem,
})) {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), pem);
}
const caCert = `-ca-cert=${at('nested/good/ca.pem')}`;
const caPath = `-ca-path=${at('nested/good')}`;

describe.each(flavors)('the TLS flags of vault-fake as %s', flavor => {
  const openbao = flavor.startsWith('openbao');

  test.each([
    { command: ['status'], failure: 1 },
    { command: ['operator', 'generate-root', '-decode=AA', '-otp=Z'], failure: 2 },
  ])('control certificate verification for $command.0', async ({ command, failure }) => {
    await using fake = createFakeVault({ flavor, rootToken: 'root' });
    const { url } = await fake.listen({ tls: { cert: certPem, key: keyPem } });
    const check = async (flags: string[], problem: string | false, env = {}) => {
      const all = { VAULT_FAKE_FLAVOR: flavor, VAULT_ADDR: url, VAULT_TOKEN: 'root', ...env };
      expect
        .soft(await run('vault-fake', [...command, ...flags], all), flags.join(' '))
        .toEqual([problem ? failure : 0, expect.stringContaining(problem || '')]);
    };
    const noCertificate = `Couldn't parse PEM in: ${at('mixed/key.pem')}`;

    await check([], 'certificate');
    await check(['-tls-skip-verify'], false);
    await check([caCert], false);
    await check([caPath], false);
    await check([], false, { VAULT_CAPATH: at('nested/good') });
    await check([`-ca-path=${at('nested')}`], false);
    await check([caCert, '-tls-server-name=vault.internal'], false);
    await check([caCert, '-tls-server-name=wrong.internal'], 'wrong.internal');
    await check([`-ca-cert=${at('other.pem')}`, caPath], !openbao && 'certificate');
    await check([caPath], !openbao && 'certificate', { VAULT_CACERT: at('other.pem') });
    await check([`-ca-path=${at('mixed')}`], !openbao && `Error loading CA Path: ${noCertificate}`);
    await check([`-ca-cert=${at('mixed/key.pem')}`], `Error loading CA File: ${noCertificate}`);
    await check([`-ca-cert=${at('missing.pem')}`], 'no such file or directory');
  });
});
