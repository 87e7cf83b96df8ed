import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import {
  type CertificateAuthority,
  createCertificateAuthority,
} from '../../servers/certificate-authority.ts';
import { heavyUnless } from '../../support/heavy-tag.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { loopback, patiently, stopTime } from './loopback.ts';

const oldCa = createCertificateAuthority('old');
const newCa = createCertificateAuthority('new');
const probePath = '/v1/sys/seal-status';

type Files = Readonly<Record<string, string | undefined>>;

function pair(commonName: string, authority: CertificateAuthority = oldCa): { cert: string; key: string } {
  const { certificatePem: cert, keyPem: key } = authority.issue({ commonName });
  return { cert, key };
}

stopTime();

/** A server that returns the client's name. `statusOf` can return `undefined` to leave a request unanswered. */
async function setUp(statusOf: (name: unknown, path?: string) => number | undefined = () => 200) {
  const folder = mkdtempSync(join(tmpdir(), 'reload-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const requests: IncomingMessage[] = [];
  const { origin, server, sockets } = await loopback(
    (request, response) => {
      requests.push(request);
      const name = (request.socket as TLSSocket).getPeerCertificate().subject.CN;
      const status = statusOf(name, request.url);
      if (status !== undefined)
        response.writeHead(status).end(JSON.stringify({ request_id: '1', data: { name } }));
    },
    { tls: { ...pair('server'), ca: oldCa.caPem, requestCert: true } },
  );
  const write = (files: Files, waitMs = 1000): void => {
    for (const [name, text] of Object.entries(files)) {
      if (text === undefined) rmSync(join(folder, name));
      else writeFileSync(join(folder, name), text);
    }
    vi.advanceTimersByTime(waitMs);
  };
  // Every request needs a new connection, which may resume a TLS session.
  server.prependListener('request', (_request, response) => response.setHeader('Connection', 'close'));
  write({ ca: oldCa.caPem, ...pair('first') });
  return {
    folder,
    write,
    warnings,
    sockets,
    requests,
    probes: () => requests.filter(({ url }) => url === probePath),
    serve: (authority: CertificateAuthority, ca = oldCa.caPem) =>
      (server as Server).setSecureContext({ ...pair('server', authority), ca }),
    environment: {
      VAULT_ADDR: origin,
      VAULT_TOKEN: 'test',
      VAULT_MAX_RETRIES: '0',
      VAULT_CACERT: join(folder, 'ca'),
      VAULT_CLIENT_CERT: join(folder, 'cert'),
      VAULT_CLIENT_KEY: join(folder, 'key'),
    },
  };
}

async function nameOf(vault: VaultClient, signal?: AbortSignal): Promise<unknown> {
  return Object((await vault.write('name', {}, { signal }))?.data).name;
}

for (const options of [{}, { maxSockets: 4 }])
  describe(
    `a client from fromEnv with the options ${JSON.stringify(options)}`,
    heavyUnless(!options.maxSockets),
    () => {
      async function working(...server: Parameters<typeof setUp>) {
        const site = await setUp(...server);
        const vault = new VaultClient({
          ...fromEnv(site.environment, options),
          headers: { 'X-Gateway': 'pass' },
        });
        expect(await nameOf(vault)).toBe('first');
        return { ...site, vault };
      }

      test("presents a renewed certificate after one probe, which has a gateway's headers and no token", async () => {
        const { vault, write, probes, warnings } = await working();
        write(pair('second'));
        expect(await Promise.all([nameOf(vault), nameOf(vault)])).toEqual(['second', 'second']);
        expect(probes().map(({ headers }) => [headers['x-gateway'], headers['x-vault-token']])).toEqual([
          ['pass', undefined],
        ]);
        expect(warnings).not.toHaveBeenCalled();
      });

      test('presents a renewed certificate with SKIP_VERIFY, also through nodeTransport', async () => {
        const { environment, write } = await setUp();
        const skipping = { ...environment, VAULT_SKIP_VERIFY: 'true' };
        const { tls, ...rest } = fromEnv(skipping);
        const clients = [
          new VaultClient(fromEnv(skipping, options)),
          new VaultClient({ ...rest, transport: nodeTransport({ ...options, tls }) }),
        ];
        for (const vault of clients) expect(await nameOf(vault)).toBe('first');
        write(pair('second'));
        for (const vault of clients) expect(await nameOf(vault)).toBe('second');
      });

      test.each([{ servername: 'localhost' }, { insecureSkipVerify: false }])(
        'follows its files after %j is assigned to its tls, also through nodeTransport',
        async setting => {
          const { environment, write, serve } = await setUp();
          const { tls = {}, ...rest } = fromEnv(environment);
          Object.assign(tls, setting);
          const clients = [
            new VaultClient({ ...rest, tls }),
            new VaultClient({ ...rest, transport: nodeTransport({ ...options, tls }) }),
          ];
          for (const vault of clients) expect(await nameOf(vault)).toBe('first');
          write(pair('second'));
          for (const vault of clients) expect(await nameOf(vault)).toBe('second');
          serve(newCa);
          for (const vault of clients) await expect(nameOf(vault)).rejects.toThrow('not trusted');
          write({ ca: newCa.caPem });
          for (const vault of clients) expect(await nameOf(vault)).toBe('second');
        },
      );

      test('follows the files of the variables that no option replaces', async () => {
        const { environment, write, serve, warnings } = await setUp();
        const withCa = new VaultClient(fromEnv(environment, { ...options, tls: { ca: oldCa.caPem } }));
        const withPair = new VaultClient(fromEnv(environment, { ...options, tls: pair('own') }));
        expect([await nameOf(withCa), await nameOf(withPair)]).toEqual(['first', 'own']);
        write(pair('second'));
        expect(await nameOf(withCa)).toBe('second');
        write({ ca: newCa.caPem });
        serve(newCa);
        expect(await nameOf(withPair)).toBe('own');
        await expect(nameOf(withCa)).rejects.toThrow('not trusted');
        expect(warnings).not.toHaveBeenCalled();
      });

      test('ignores a rewritten file with the same content, and checks only once a second', async () => {
        const { vault, write, probes } = await working();
        write({ ca: oldCa.caPem });
        await nameOf(vault);
        write(pair('second'), 999);
        expect(await nameOf(vault)).toBe('first');
        expect(probes()).toHaveLength(0);
      });

      test('reads a new CA as soon as a handshake fails, sends the write once, and drops the old CA', async () => {
        const { vault, write, serve, requests } = await working();
        write({ ca: newCa.caPem }, 0);
        serve(newCa);
        await nameOf(vault);
        expect(requests.map(({ url }) => url)).toEqual(['/v1/name', probePath, '/v1/name']);
        serve(oldCa);
        await expect(nameOf(vault)).rejects.toThrow('is not trusted');
      });

      test('keeps a replaced CA until the server follows, without a probe for each request', async () => {
        const { vault, write, serve, sockets } = await working();
        write({ ca: newCa.caPem });
        for (let count = 0; count < 3; count++) await nameOf(vault);
        expect(sockets).toHaveLength(5);
        serve(newCa);
        expect(await nameOf(vault)).toBe('first');
      });

      test('presents a rejected certificate once the server accepts it', async () => {
        const { vault, write, serve } = await working();
        write(pair('second', newCa));
        expect(await nameOf(vault)).toBe('first');
        serve(oldCa, oldCa.caPem + newCa.caPem);
        vi.advanceTimersByTime(30_000);
        await vi.waitFor(async () => expect(await nameOf(vault)).toBe('second'), patiently);
      });

      test.each<[string, Files, string, string]>([
        ['a deleted CA', { ca: undefined }, 'first', 'VAULT_CACERT: there is no such file'],
        ['an empty key', { key: '' }, 'first', 'VAULT_CLIENT_KEY: names a file that has no PEM'],
        ['half a CA', { ca: newCa.caPem.slice(0, 200) }, 'first', 'VAULT_CACERT: was cut off'],
        ['a certificate without its key', { cert: pair('second').cert }, 'first', 'belongs to another'],
        ['an unrelated CA', { ca: newCa.caPem }, 'first', 'do not work with'],
        ['an unrelated certificate', pair('second', newCa), 'first', 'do not work with'],
        ['a deleted CA beside a renewal', { ca: undefined, ...pair('second') }, 'second', 'no such file'],
        [
          'an unrelated CA beside a renewal',
          { ca: newCa.caPem, ...pair('second') },
          'second',
          'do not work with',
        ],
      ])('keeps working with %s, warns once, and follows the repair', async (_what, files, name, warning) => {
        const { vault, write, warnings } = await working();
        write(files);
        for (let minute = 0; minute < 3; minute++) {
          expect(await nameOf(vault)).toBe(name);
          vi.advanceTimersByTime(60_000);
        }
        expect(warnings.mock.calls).toEqual([
          [expect.stringContaining(warning), { code: 'VAULT_LIFECYCLE_TLS' }],
        ]);
        write({ ca: oldCa.caPem, ...pair('third') });
        expect(await nameOf(vault)).toBe('third');
      });

      test.each([
        [200, 403, 'first'],
        [403, 400, 'first'],
        [403, 403, 'second'],
        [400, 403, 'second'],
      ])(
        'behind a gateway that responds with %i to the first certificate and %i to the second, uses the %s',
        async (first, second, used) => {
          const { vault, write } = await working((name, path) => {
            if (path !== probePath) return 200;
            return name === 'first' ? first : second;
          });
          write(pair('second'));
          expect(await nameOf(vault)).toBe(used);
        },
      );

      test('stops waiting for an unanswered probe, at once if the call is aborted', async () => {
        const { vault, write, probes } = await working((_name, path) => {
          if (path !== probePath) return 200;
          stop.abort();
          return undefined;
        });
        const stop = new AbortController();
        write(pair('second'));
        await expect(nameOf(vault, stop.signal)).rejects.toMatchObject({ code: 'ABORTED' });
        const name = nameOf(vault);
        await vi.advanceTimersByTimeAsync(500);
        expect(await name).toBe('first');
        expect(probes()).toHaveLength(1);
      });

      test.for(['VAULT_CACERT', 'VAULT_CAPATH'])(
        'follows a swap of ..data with %s',
        async (variable, context) => {
          needsPosix(context, 'an atomic swap of links');
          const { folder, environment, write, serve } = await setUp();
          const publish = (name: string, ca: string): void => {
            mkdirSync(join(folder, name));
            for (const [file, text] of Object.entries({ ca, ...pair(name) }))
              write({ [join(name, file)]: text });
            symlinkSync(name, join(folder, '..data_tmp'));
            renameSync(join(folder, '..data_tmp'), join(folder, '..data'));
          };
          publish('first', oldCa.caPem);
          for (const name of ['ca', 'cert', 'key']) {
            rmSync(join(folder, name));
            symlinkSync(join('..data', name), join(folder, name));
          }
          const caPath = variable === 'VAULT_CAPATH' && { VAULT_CACERT: '', VAULT_CAPATH: folder };
          const vault = new VaultClient(fromEnv({ ...environment, ...caPath }, options));
          expect(await nameOf(vault)).toBe('first');
          publish('second', newCa.caPem);
          serve(newCa);
          expect(await nameOf(vault)).toBe('second');
        },
      );
    },
  );

test('a file never replaces a certificate with which the caller has overridden fromEnv', async () => {
  const { environment, write } = await setUp();
  const options = fromEnv(environment);
  const copied = new VaultClient({ ...options, tls: { ...options.tls, ...pair('own') } });
  Object.assign(options.tls as object, pair('own'));
  const assigned = new VaultClient(options);
  write(pair('second'));
  expect([await nameOf(copied), await nameOf(assigned)]).toEqual(['own', 'own']);
});

test('a failed handshake names a renewed CA file that the client has ignored', async () => {
  const { environment, serve } = await setUp();
  const vault = new VaultClient(fromEnv(environment));
  writeFileSync(environment.VAULT_CACERT, oldCa.caPem + newCa.caPem, 'utf16le');
  await vault.read('secret/app');
  serve(newCa);
  await expect(vault.read('secret/app')).rejects.toThrow(`${environment.VAULT_CACERT}: is not UTF-8`);
});
