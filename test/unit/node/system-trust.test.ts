import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { Readable } from 'node:stream';
import tls from 'node:tls';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { readSystemCas } from '../../../src/node/environment/system-cas.ts';
import { withSystemTrust } from '../../../src/node/environment/system-trust.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { bodyOf, loopback } from './loopback.ts';

const company = createCertificateAuthority('company');
const other = createCertificateAuthority('other');
const folder = mkdtempSync(join(tmpdir(), 'system-trust-'));
afterAll(() => rmSync(folder, { recursive: true }));
const [bundle, missing] = [join(folder, 'bundle.pem'), join(folder, 'missing')];
writeFileSync(bundle, `-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n${company.caPem}`);
const store = { SSL_CERT_FILE: bundle, SSL_CERT_DIR: missing };

async function serve({ certificatePem: cert, keyPem: key } = company.issue()) {
  const bodies: string[] = [];
  const server = await loopback(
    async (request, response) => {
      if (request.method !== 'GET') bodies.push(await bodyOf(request));
      response.end('{"data":{}}');
    },
    { tls: { cert, key } },
  );
  return { ...server, bodies, environment: { ...store, VAULT_ADDR: server.origin } };
}

function replace(target: object, name: string, value: unknown): void {
  const original = Object.getOwnPropertyDescriptor(target, name);
  Object.defineProperty(target, name, { value, configurable: true });
  onTestFinished(
    () =>
      void (original ? Object.defineProperty(target, name, original) : Reflect.deleteProperty(target, name)),
  );
}

test.each([
  ['SSL_CERT_FILE', {}, {}],
  ['SSL_CERT_DIR', { SSL_CERT_FILE: missing, SSL_CERT_DIR: missing + delimiter + folder }, {}],
  ['the system with VAULT_HEADERS', { VAULT_HEADERS: '{}' }, {}],
  ['the system with a "tls" that names no CA', {}, { tls: { servername: 'localhost' } }],
])('fromEnv trusts %s after one failed handshake, and sends each write once', async (_, more, options) => {
  const { environment, bodies, sockets } = await serve();
  const vault = new VaultClient(
    Object.assign(fromEnv({ ...environment, ...more }), options, { reads: 'any' }),
  );
  for (const n of [1, 2]) await vault.write('a', { n });
  expect(bodies).toEqual(['{"n":1}', '{"n":2}']);
  expect(sockets).toHaveLength(2);
});

test("a client with a named CA, or without fromEnv, does not trust the system's CAs", async () => {
  const { environment, origin } = await serve();
  await new VaultClient(fromEnv(environment)).read('a');
  for (const options of [
    { address: origin },
    fromEnv(environment, { tls: { ca: other.caPem } }),
    { ...fromEnv(environment), tls: { ca: other.caPem } },
    Object.assign(fromEnv(environment), { tls: { ca: other.caPem } }),
    fromEnv({ ...environment, VAULT_CACERT_BYTES: other.caPem }),
    fromEnv({ ...environment, VAULT_CACERT_BYTES: other.caPem }, { useNodeHttp: true }),
  ])
    await expect(new VaultClient(options).read('a')).rejects.toThrow('is not trusted');
});

test.each<[string, (options: VaultClientOptions) => VaultClientOptions]>([
  ['a spread', options => ({ ...options, timeoutMs: 10_000 })],
  ['Object.entries', options => Object.fromEntries(Object.entries(options)) as VaultClientOptions],
  ['structuredClone', structuredClone],
])("a copy by %s trusts the system's CAs of its own environment", async (_, copy) => {
  const { environment, origin } = await serve();
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  const [trusting, doubting] = [
    [fromEnv(), fromEnv(environment)],
    fromEnv({ ...environment, SSL_CERT_FILE: missing }),
  ];
  for (const options of trusting) {
    expect(options).toEqual({ address: origin });
    await new VaultClient(copy(options)).read('a');
  }
  await expect(new VaultClient(copy(doubting)).read('a')).rejects.toThrow('is not trusted');
});

test("an https address from an option gets the system's CAs, although VAULT_ADDR needs none", async () => {
  const options = fromEnv({ ...store, VAULT_ADDR: 'http://vault.test' }, { address: (await serve()).origin });
  expect((await new VaultClient(options).read('a')).data).toEqual({});
});

test('a CA of the system cannot cover a whole top-level domain', async () => {
  const { environment } = await serve(company.issue({ dnsNames: ['*.test'] }));
  const vault = new VaultClient(fromEnv({ ...environment, VAULT_TLS_SERVER_NAME: 'vault.test' }));
  await expect(vault.read('a')).rejects.toThrow('for another name');
});

test('the options of fromEnv can be combined with fetch', async () => {
  const fetch = async (): Promise<Response> => Response.json({ request_id: 'r', data: { n: 1 } });
  const vault = new VaultClient(Object.assign(fromEnv((await serve()).environment), { fetch }));
  expect((await vault.read('a')).data).toEqual({ n: 1 });
});

test.each([
  [/not trusted.*VAULT_CACERT.*SSL_CERT_DIR names no readable/, other.issue()],
  [/for another name/, company.issue({ dnsNames: ['other.test'], ipAddresses: [] })],
  [/has expired/, company.issue({ notBefore: new Date(0), notAfter: new Date(1000) })],
])("with the system's CAs, a wrong certificate fails with %s", async (message, certificate) => {
  const { environment } = await serve(certificate);
  await expect(new VaultClient(fromEnv(environment)).read('a')).rejects.toThrow(message);
});

test.each([
  ['is sent completely to a trusted server', company, ['ab']],
  ['is closed if the server is not trusted', other, []],
])('a stream in the first request %s', async (_, authority, expected) => {
  const { environment, origin, bodies } = await serve(authority.issue());
  const transport = fromEnv(environment, { maxSockets: 1 }).transport as Transport;
  const body = Readable.from([Buffer.from('a'), Buffer.from('b')]);
  await Promise.allSettled([
    transport({ method: 'PUT', origin, path: '/v1/a', headers: {}, body }).then(one => one.text()),
  ]);
  expect(bodies).toEqual(expected);
  expect(body.destroyed).toBe(true);
});

const request = { method: 'PUT', origin: 'https://vault.test', path: '/v1/a', headers: {} };
const untrusted = { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' };

test('a stream that was read is not sent again', async () => {
  const send = vi.fn<Transport>(({ body }) => bodyOf(body as Readable).then(() => Promise.reject(untrusted)));
  const transport = withSystemTrust(() => send, store)(undefined);
  await expect(transport({ ...request, body: Readable.from(['a']) })).rejects.toBe(untrusted);
  expect(send).toHaveBeenCalledOnce();
});

test("a success or a broken connection does not load the system's CAs", async () => {
  const get = vi.fn();
  const send = vi.fn().mockResolvedValueOnce('response').mockRejectedValue({ code: 'ECONNRESET' });
  const transport = withSystemTrust(() => send, new Proxy({}, { get }))(undefined);
  expect(await transport(request)).toBe('response');
  await expect(transport(request)).rejects.toEqual({ code: 'ECONNRESET' });
  expect(get).not.toHaveBeenCalled();
});

test('a server can change from a CA of the system to one of the runtime', async () => {
  const runtime = vi.fn().mockRejectedValueOnce(untrusted).mockResolvedValue('runtime');
  const system = vi.fn().mockResolvedValueOnce('system').mockRejectedValue(untrusted);
  const transport = withSystemTrust(options => (options?.ca ? system : runtime), store)(undefined);
  expect([await transport(request), await transport(request)]).toEqual(['system', 'runtime']);
});

test.each([
  ['linux', 2],
  ['win32', 1],
])("on %s, readSystemCas takes %i of the runtime's root and intermediate CA", (platform, count) => {
  const listed = [company.caPem, other.intermediate('cached').caPem];
  replace(process, 'platform', platform);
  replace(tls, 'getCACertificates', () => listed);
  expect(readSystemCas({})).toEqual({ certificates: listed.slice(0, count), problems: [] });
});

test("the error gives the remedy if the runtime cannot read the system's store", async () => {
  const vault = new VaultClient(fromEnv({ VAULT_ADDR: (await serve()).origin }));
  replace(process, 'platform', 'darwin');
  replace(tls, 'getCACertificates', undefined);
  await expect(vault.read('a')).rejects.toThrow(/VAULT_CACERT.*Node 22.15/);
});
