import { createPrivateKey } from 'node:crypto';
import dns from 'node:dns';
import type { TLSSocket } from 'node:tls';
import { describe, expect, test, vi } from 'vitest';
import { Secret } from '../../../src/core/secret.ts';
import { provablyUnsent, type TlsOptions } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { loopback, rawLoopback } from './loopback.ts';

const ca = createCertificateAuthority();
const stranger = createCertificateAuthority('another CA');
const { caPem } = ca;
const server = ca.issue();
const tls = { cert: server.certificatePem, key: server.keyPem };

describe('nodeTransport', () => {
  async function read(origin: string, options?: TlsOptions): Promise<string> {
    const transport = nodeTransport({ tls: options });
    const response = await transport({ method: 'GET', origin, path: '/v1/x', headers: {}, streams: false });
    return await response.text();
  }

  describe('a private CA', () => {
    test('is trusted when passed as tls.ca, alone or in a list', async () => {
      const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
      expect(await read(origin, { ca: caPem })).toBe('ok');
      expect(await read(origin, { ca: [stranger.caPem, caPem] })).toBe('ok');
    });

    test('is found in a bundle with a CRL of 10 MB, and a damaged certificate of that size is rejected', {
      tags: 'heavy',
    }, async () => {
      const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
      const block = (label: string): string =>
        `-----BEGIN ${label}-----\n${'A'.repeat(10_000_000)}\n-----END ${label}-----\n`;
      expect(await read(origin, { ca: block('X509 CRL') + caPem })).toBe('ok');
      expect((await failure(read(origin, { ca: block('CERTIFICATE') }))).code).toBe('INVALID_INPUT');
    });

    test('is not trusted unless passed as tls.ca, and the request is not sent', async () => {
      let received = false;
      const { origin } = await loopback(
        (_request, response) => {
          received = true;
          response.end();
        },
        { tls },
      );
      for (const options of [undefined, { ca: stranger.caPem }]) {
        const error = await read(origin, options).catch((thrown: unknown) => thrown);
        expect(error).toMatchObject({ code: expect.stringMatching(/CERT|UNABLE_TO_VERIFY/) });
        expect(provablyUnsent(error)).toBe(true);
      }
      expect(received).toBe(false);
    });

    test('that was not passed to the client causes an error that suggests "tls.ca", and no retry', async () => {
      const { origin, sockets } = await loopback((_request, response) => response.end(), { tls });
      const vault = new VaultClient({ address: origin, token: 'hvs.CANARY' });
      await expect(vault.sys.sealStatus()).rejects.toMatchObject({
        code: 'NETWORK',
        unsent: true,
        retryable: false,
        message: expect.stringContaining('the server\'s certificate is not trusted; pass its CA as "tls.ca"'),
      });
      expect(sockets).toHaveLength(1);
    });

    test('in tls.ca does not make the client accept an expired certificate or a wrong host name', async () => {
      const past = new Date(Date.now() - 1000);
      for (const [issued, code] of [
        [ca.issue({ notAfter: past }), 'CERT_HAS_EXPIRED'],
        [ca.issue({ ipAddresses: [], dnsNames: ['vault.example'] }), 'ERR_TLS_CERT_ALTNAME_INVALID'],
      ] as const) {
        const { origin } = await loopback((_request, response) => response.end(), {
          tls: { cert: issued.certificatePem, key: issued.keyPem },
        });
        await expect(read(origin, { ca: caPem })).rejects.toMatchObject({ code });
      }
    });

    test('need not be passed as tls.ca with insecureSkipVerify', async () => {
      const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
      expect(await read(origin, { insecureSkipVerify: true })).toBe('ok');
    });

    test('must be passed as tls.ca even with NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
      const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
      vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
      vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
      try {
        await expect(read(origin)).rejects.toMatchObject({ code: expect.stringMatching(/UNABLE_TO_VERIFY/) });
        await expect(read(origin, { ca: stranger.caPem })).rejects.toThrow();
      } finally {
        vi.unstubAllEnvs();
      }
    });
  });

  describe('a server with a certificate of an intermediate CA', () => {
    const issuer = ca.intermediate('servers');
    const { certificatePem: leaf, keyPem: key } = issuer.issue();
    const chain = leaf + issuer.caPem;

    test.each([
      ['the root', caPem, /^ok$/],
      ['the intermediate', issuer.caPem, /^ok$/],
      ['its own certificate', leaf, /^ok$/],
      ['its chain', chain, /^ok$/],
      ['the root and an expired copy of the intermediate', issuer.expiredPem() + caPem, /^ok$/],
      ['an expired copy of the intermediate', issuer.expiredPem(), /CERT_HAS_EXPIRED/],
      ['an expired root', ca.expiredPem() + stranger.caPem, /CERT_HAS_EXPIRED/],
      ['a sibling CA', ca.intermediate('sibling').caPem, /UNABLE_TO/],
      ['a sibling CA of the same name', ca.intermediate('servers').caPem, /UNABLE_TO|SIGNATURE/],
      ['another certificate of the intermediate', issuer.issue().certificatePem, /UNABLE_TO/],
      ['an empty list', [], /UNABLE_TO/],
    ])('is verified as by the CLIs if tls.ca is %s', async (_what, trusted, outcome) => {
      const { origin } = await loopback((_request, response) => response.end('ok'), {
        tls: { cert: chain, key },
      });
      expect(await read(origin, { ca: trusted }).catch(({ code }) => code)).toMatch(outcome);
    });
  });

  test('an interrupted handshake counts as unsent, and the client fails over to the next node', async () => {
    const { origin } = await rawLoopback(socket => socket.destroy());
    const broken = origin.replace('http:', 'https:');
    expect(provablyUnsent(await read(broken).catch((thrown: unknown) => thrown))).toBe(true);

    const { origin: next } = await loopback((_request, response) => response.end('{"sealed":false}'), {
      tls,
    });
    const vault = new VaultClient({ address: broken, nodes: [next], tls: { ca: caPem } });
    expect(await vault.sys.unseal({ reset: true })).toEqual({ sealed: false });
  });

  describe('the SNI name', () => {
    const named = ca.issue({ ipAddresses: [], dnsNames: ['vault.example'] });
    const serverName = { tls: { cert: named.certificatePem, key: named.keyPem } };

    test('is tls.servername if set, and the certificate is verified against it', async () => {
      const { origin } = await loopback(
        (request, response) =>
          response.end(String((request.socket as TLSSocket & { servername?: string }).servername)),
        serverName,
      );
      expect(await read(origin, { ca: caPem, servername: 'vault.example' })).toBe('vault.example');
      await expect(read(origin, { ca: caPem, servername: 'other.example' })).rejects.toMatchObject({
        code: 'ERR_TLS_CERT_ALTNAME_INVALID',
      });
    });

    test.each([
      ['vault.example.', 'vault.example'],
      ['127.0.0.9', 'false'],
      ['[127.0.0.9]', 'false'],
      ['other.example.', 'ERR_TLS_CERT_ALTNAME_INVALID'],
      ['127.0.0.8', 'ERR_TLS_CERT_ALTNAME_INVALID'],
    ])(
      'has no trailing dot and is no IP address, but tls.servername %s is verified',
      async (servername, outcome) => {
        const own = ca.issue({ dnsNames: ['vault.example'], ipAddresses: ['127.0.0.1', '127.0.0.9'] });
        const { origin } = await loopback(
          (request, response) =>
            response.end(String((request.socket as TLSSocket & { servername?: string }).servername)),
          { tls: { cert: own.certificatePem, key: own.keyPem } },
        );
        expect(await read(origin, { ca: caPem, servername }).catch(({ code }) => code)).toBe(outcome);
      },
    );

    test('defaults to the host of the address, and is omitted for an IP address', async () => {
      const { origin } = await loopback(
        (request, response) =>
          response.end(String((request.socket as TLSSocket & { servername?: string }).servername)),
        { tls },
      );
      expect(await read(origin.replace('127.0.0.1', 'localhost'), { ca: caPem })).toBe('localhost');
      expect(await read(origin, { ca: caPem })).toBe('false');
    });

    test('omits the trailing dot of the host, which Go servers reject', async () => {
      const { origin } = await loopback(
        (request, response) =>
          response.end(String((request.socket as TLSSocket & { servername?: string }).servername)),
        { tls },
      );
      const lookup = vi
        .spyOn(dns, 'lookup')
        .mockImplementation(((
          _name: string,
          _options: object,
          found: (error: null, addresses: object[]) => void,
        ) => found(null, [{ address: '127.0.0.1', family: 4 }])) as unknown as typeof dns.lookup);
      try {
        expect(await read(origin.replace('127.0.0.1', 'localhost.'), { ca: caPem })).toBe('localhost');
      } finally {
        lookup.mockRestore();
      }
    });
  });

  describe('a client certificate', () => {
    const own = ca.issue({ commonName: 'app' });
    const mutual = { tls: { ...tls, ca: caPem, requestCert: true, rejectUnauthorized: true } };

    test('is presented to a server that requests one', async () => {
      const { origin } = await loopback(
        (request, response) => response.end((request.socket as TLSSocket).getPeerCertificate().subject.CN),
        mutual,
      );
      const sec1 = createPrivateKey(own.keyPem).export({ type: 'sec1', format: 'pem' }).toString();
      const mislabelled = sec1.replaceAll('EC PRIVATE', 'PRIVATE');
      for (const key of [own.keyPem, new Secret(own.keyPem), sec1, mislabelled])
        expect(await read(origin, { ca: caPem, cert: own.certificatePem, key })).toBe('app');
    });

    test('that is missing or from another CA is rejected by the server', async () => {
      const { origin } = await loopback((_request, response) => response.end('in'), mutual);
      const other = stranger.issue();
      await expect(read(origin, { ca: caPem })).rejects.toThrow();
      await expect(
        read(origin, { ca: caPem, cert: other.certificatePem, key: other.keyPem }),
      ).rejects.toThrow();
      const vault = new VaultClient({ address: origin, tls: { ca: caPem } });
      await expect(vault.sys.sealStatus()).rejects.toThrow(
        'the server asks for a client certificate; set "tls.cert" and "tls.key"',
      );
    });
  });

  describe('connections', () => {
    test('are reused, but not by a transport with other TLS settings', async () => {
      const { origin, sockets } = await loopback((_request, response) => response.end('ok'), { tls });
      const transport = nodeTransport({ tls: { ca: caPem } });
      const request = { method: 'GET', origin, path: '/v1/x', headers: {}, streams: false };
      for (let count = 0; count < 5; count++) await (await transport(request)).text();
      expect(sockets).toHaveLength(1);
      await expect(read(origin)).rejects.toThrow();
    });
  });

  describe('a certificate outside its validity period', () => {
    const dayMs = 86_400_000;
    const [yesterday, tomorrow] = [new Date(Date.now() - dayMs), new Date(Date.now() + dayMs)];
    const inSeconds = (date: Date): string => date.toISOString().replace(/\.\d+Z/, '.000Z');

    test.each([
      [{ notBefore: new Date(0), notAfter: yesterday }, `has expired on ${inSeconds(yesterday)}`],
      [{ notBefore: tomorrow }, `is not valid before ${inSeconds(tomorrow)}`],
    ])(
      'on the server causes an error that gives the validity date and does not blame the CA (%#)',
      async (dates, words) => {
        const issued = ca.issue(dates);
        const { origin, sockets } = await loopback((_request, response) => response.end(), {
          tls: { cert: issued.certificatePem, key: issued.keyPem },
        });
        const error = await failure(
          new VaultClient({ address: origin, tls: { ca: caPem } }).sys.sealStatus(),
        );
        expect(error).toMatchObject({ code: 'NETWORK', retryable: false, unsent: true });
        expect(error.message).toContain(
          `(the server's certificate ${words}; renew it on the server, or check this machine's clock)`,
        );
        expect(sockets).toHaveLength(1);
      },
    );

    test('is not rejected by the client if it is the client certificate, because only the server validates it', async () => {
      const own = ca.issue({ notBefore: new Date(0), notAfter: yesterday });
      const { origin } = await loopback((_request, response) => response.end('in'), { tls });
      expect(await read(origin, { ca: caPem, cert: own.certificatePem, key: own.keyPem })).toBe('in');
    });
  });

  describe('a CA certificate in tls.ca', () => {
    test.each([
      ['with \\n for its line ends', caPem.trim().replaceAll('\n', '\\n')],
      ['on one line', caPem.replaceAll('\n', ' ')],
      ['indented', caPem.replaceAll(/^/gm, '    ')],
      ['joined to another without a line end', stranger.caPem.trim() + caPem],
      ['beside a key', server.keyPem + caPem],
    ])('in PEM text %s is trusted', async (_how, text) => {
      const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
      const warnings = vi.spyOn(process, 'emitWarning');
      expect(await read(origin, { ca: text })).toBe('ok');
      expect(warnings).not.toHaveBeenCalled();
    });

    describe.each([
      ['has lost some characters', caPem.replace(/M[\s\S]{9}/, '')],
      ['is cut off', caPem.slice(0, 200)],
      ['has lost its first line', caPem.replace(/.*\n/, '')],
    ])('that %s', (_how, damaged) => {
      const report = 'has a damaged certificate, which is ignored (number 2 of 3)';
      const silenceWarnings = () => vi.spyOn(process, 'emitWarning').mockImplementation(() => {});

      test('is reported in a warning, and the rest of the bundle is used', async () => {
        const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
        const warnings = silenceWarnings();
        expect(await read(origin, { ca: stranger.caPem + damaged + caPem })).toBe('ok');
        expect(warnings.mock.calls).toEqual([
          [expect.stringContaining(report), { code: 'VAULT_LIFECYCLE_TLS' }],
        ]);
      });

      test('is named in the error if the server is not trusted', async () => {
        const { origin } = await loopback((_request, response) => response.end('ok'), { tls });
        silenceWarnings();
        const transport = nodeTransport({ tls: { ca: stranger.caPem + damaged + stranger.caPem } });
        const error = await failure(new VaultClient({ address: origin, transport }).sys.sealStatus());
        expect(error).toMatchObject({
          code: 'NETWORK',
          unsent: true,
          message: expect.stringContaining(report),
        });
      });
    });
  });

  const other = ca.issue();
  const encrypted = createPrivateKey(server.keyPem).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-128-cbc',
    passphrase: 'CANARY',
  }) as string;
  const { certificatePem: cert, keyPem: key } = server;

  test.each<[object, string]>([
    [{ ca: btoa('-----BEGIN CERTIFICATE-----\nMIIB') }, 'tls.ca: is PEM text in base64; decode it first'],
    [{ ca: '/etc/ca.pem' }, 'tls.ca: must be a PEM string, not a path'],
    [{ ca: [caPem, ''] }, 'tls.ca: is empty'],
    [{ ca: 5 }, 'tls.ca: must be a PEM string'],
    [{ ca: key }, 'tls.ca: has a private key in place of a certificate'],
    [{ ca: caPem.slice(0, 200) }, 'tls.ca: was cut off before the end of its certificate'],
    [{ ca: caPem.replace(/M[\s\S]{9}/, '') }, 'tls.ca: has a certificate that cannot be read'],
    [{ cert: cert + caPem.replace(/M[\s\S]{9}/, ''), key }, 'tls.cert: is rejected by this runtime'],
    [{ cert }, 'tls.key: must be set too: tls.cert is, and a client certificate needs both'],
    [{ key }, 'tls.cert: must be set too: tls.key is, and a client certificate needs both'],
    [{ cert: 'CANARY', key }, 'tls.cert: must be a PEM string, not a path'],
    [{ cert: key, key: cert }, 'tls.cert: has a private key in place of a certificate'],
    [{ cert, key: cert }, 'tls.key: has a certificate in place of a private key'],
    [{ cert, key: other.keyPem }, 'tls.key: belongs to another certificate than the one in tls.cert'],
    [{ cert, key: encrypted }, 'tls.key: is a private key with a passphrase; decrypt it with "openssl pkey'],
    [{ cert, key: key.replace(/M[\s\S]{9}/, '') }, 'tls.key: is a private key that cannot be read'],
  ])('invalid TLS options are rejected by the client constructor (%#)', (options, message) => {
    const create = () => new VaultClient({ address: 'https://127.0.0.1:1', tls: options as TlsOptions });
    expect(create).toThrow(message);
    expect(create).not.toThrow(/CANARY|BEGIN [A-Z]/);
  });
});
