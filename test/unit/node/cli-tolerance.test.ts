/** What the CLIs accept, and Node rejects by default. */
import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import {
  type CertificateAuthority,
  createCertificateAuthority,
} from '../../servers/certificate-authority.ts';
import { loopback } from './loopback.ts';

const authority = createCertificateAuthority();

describe('nodeTransport', () => {
  const outcome = (address: string, tls?: object) =>
    new VaultClient({ address, transport: nodeTransport({ tls }), retry: { attempts: 1 } })
      .read('a')
      .then(() => 'works', String);

  test.each([
    ['*.vault-internal', 'vault-0.vault-internal', 'works'],
    ['*.Vault-Internal', 'Vault-0.vault-internal.', 'works'],
    ['vault-0.vault-internal', 'vault-0.vault-internal', 'works'],
    ['*.vault-internal', 'vault-internal', 'another name'],
    ['*.vault-internal', 'a.vault-0.vault-internal', 'another name'],
    ['*.vault-internal', 'vault-0.other-internal', 'another name'],
    ['*.vault-internal.svc', 'vault-0.vault-internal', 'another name'],
    ['a, DNS:*.vault-internal, b', 'vault-0.vault-internal', 'another name'],
    ['*', 'vault', 'another name'],
  ])('a certificate for %s at %s: %s', async (name, servername, expected) => {
    const { certificatePem: cert, keyPem: key } = authority.issue({ dnsNames: [name] });
    const { origin } = await loopback((_, response) => response.end('{"data":{}}'), { tls: { cert, key } });
    expect(await outcome(origin, { ca: authority.caPem, servername })).toContain(expected);
  });

  test('the error does not advise passing a CA that was passed', async () => {
    const [old, next] = [createCertificateAuthority('vault-ca'), createCertificateAuthority('vault-ca')];
    const serve = async (ca: CertificateAuthority) => {
      const { certificatePem: cert, keyPem: key } = ca.issue();
      return (await loopback((_, response) => response.end('{"data":{}}'), { tls: { cert, key } })).origin;
    };
    const ca = old.caPem + next.caPem;
    expect(await outcome(await serve(old), { ca })).toBe('works');
    expect(await outcome(await serve(next), { ca })).toMatch(/^(?!.*pass its CA).*its own name/);
    expect(await outcome(await serve(old.intermediate('issuing')), { ca })).toMatch(
      /^(?!.*pass its CA).*intermediate/,
    );
  });

  test("a certificate with its CA's subject gets advice that works, and an unknown CA does not get it", async () => {
    const ca = createCertificateAuthority('vault');
    const serve = async (commonName: string) => {
      const { certificatePem: cert, keyPem: key } = ca.issue({ commonName });
      return {
        cert,
        ...(await loopback((_, response) => response.end('{"data":{}}'), { tls: { cert, key } })),
      };
    };
    const [same, other] = [await serve('vault'), await serve('server')];
    expect(await outcome(same.origin, { ca: ca.caPem })).toMatch(
      /^(?!.*pass its CA).*subject.*own certificate/,
    );
    expect(await outcome(same.origin)).toContain('pass its CA');
    expect(await outcome(same.origin, { ca: same.cert })).toBe('works');
    expect(await outcome(other.origin, { ca: ca.caPem })).toBe('works');
    expect(await outcome(other.origin)).toMatch(/^(?!.*subject).*pass its CA/);
  });

  test.each([
    [64, /works/],
    [66, /more than 64 kB of headers/],
  ])('a response with %i cookies of 1 kB matches %s', async (length, expected) => {
    const cookies = Array.from({ length }, () => 'a'.repeat(1000));
    const { origin } = await loopback((_, response) =>
      response.setHeader('Set-Cookie', cookies).end('{"data":{}}'),
    );
    expect(await outcome(origin)).toMatch(expected);
  });
});
