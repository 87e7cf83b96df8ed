import { X509Certificate } from 'node:crypto';
import fs, { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { Readable } from 'node:stream';
import tls from 'node:tls';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { globalState } from '../../../src/core/global-state.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { appRole, openSession, VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { surveyCluster } from '../../../src/lifecycle/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { findSystemCas } from '../../../src/node/environment/system-cas.ts';
import { withSystemTrust } from '../../../src/node/environment/system-trust.ts';
import { type OpenTransport, tlsReloaders } from '../../../src/node/transport/tls-reloaders.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { packageCopy } from '../../support/package-copy.ts';
import { testFolder } from '../audit/logs.ts';
import { bodyOf, loopback, whileTimePasses } from './loopback.ts';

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
    fromEnv({ ...environment, VAULT_CACERT_BYTES: other.caPem }, { maxSockets: 4 }),
  ])
    await expect(new VaultClient(options).read('a')).rejects.toThrow('is not trusted');
});

test.each<[string, (options: VaultClientOptions) => VaultClientOptions]>([
  ['a spread', options => ({ ...options, timeoutMs: 10_000 })],
  ['Object.entries', options => Object.fromEntries(Object.entries(options)) as VaultClientOptions],
  ['structuredClone', structuredClone],
  ['JSON', options => JSON.parse(JSON.stringify(options))],
])("a copy by %s trusts the system's CAs of its own environment", async (_, copy) => {
  const { environment, origin } = await serve();
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  const [trusting, doubting] = [
    [fromEnv(), fromEnv(environment)],
    fromEnv({ ...environment, SSL_CERT_FILE: missing }),
  ];
  for (const options of trusting) {
    expect(options).toStrictEqual({ address: origin, systemCas: store });
    await new VaultClient(copy(options)).read('a');
  }
  await expect(new VaultClient(copy(doubting)).read('a')).rejects.toThrow('is not trusted');
});

test.each([
  ['unset', {}],
  ['empty', { SSL_CERT_FILE: '', SSL_CERT_DIR: '' }],
  [
    'denied by the runtime',
    {
      get SSL_CERT_FILE(): string {
        throw new Error('Requires env access');
      },
    },
  ],
])('systemCas is empty if its variables are %s', (_, environment) => {
  const address = 'https://vault.test';
  expect(fromEnv(environment, { address })).toStrictEqual({ address, systemCas: {} });
});

test("an environment without variables trusts the system's store, and no CA of another environment", async () => {
  const [inFile, inStore] = [await serve(), await serve(other.issue())];
  replace(process, 'platform', 'darwin');
  replace(tls, 'getCACertificates', () => [other.caPem]);
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('SSL_CERT_FILE', bundle);
  const options = fromEnv({ VAULT_ADDR: inStore.origin });
  for (const copy of [
    options,
    structuredClone(options),
    JSON.parse(JSON.stringify(options)),
    { ...fromEnv(inFile.environment), ...options },
  ]) {
    expect((await new VaultClient(copy).read('a')).data).toEqual({});
    await expect(new VaultClient({ ...copy, address: inFile.origin }).read('a')).rejects.toThrow(
      'not trusted',
    );
  }
});

test("a client of another copy of the package trusts the system's CAs", async () => {
  const copy = await packageCopy<typeof import('../../../src/index.ts')>('index.ts');
  const vault = new copy.VaultClient({ ...fromEnv((await serve()).environment) });
  expect((await vault.read('a')).data).toEqual({});
});

test('fromEnv accepts its own systemCas, and a flag in its place is rejected', async () => {
  const { environment } = await serve();
  const options = fromEnv(environment, fromEnv(environment));
  await new VaultClient(options).read('a');
  for (const systemCas of [true, false, null]) {
    const withFlag = { ...options, systemCas };
    expect(() => new VaultClient(withFlag)).toThrow('systemCas: is not an option');
  }
});

test("an https address from an option gets the system's CAs, although VAULT_ADDR needs none", async () => {
  const options = fromEnv({ ...store, VAULT_ADDR: 'http://vault.test' }, { address: (await serve()).origin });
  expect((await new VaultClient(options).read('a')).data).toEqual({});
});

test.each([
  ['vault-0.vault-internal', 'works'],
  ['a.vault-0.vault-internal', 'another name'],
  ['vault-0.other', 'another name'],
])('with a CA of the system, *.vault-internal at %s: %s', async (VAULT_TLS_SERVER_NAME, expected) => {
  const { environment } = await serve(company.issue({ dnsNames: ['*.vault-internal'] }));
  const vault = new VaultClient(fromEnv({ ...environment, VAULT_TLS_SERVER_NAME }));
  expect(await vault.read('a').then(() => 'works', String)).toContain(expected);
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
  // An upload begins to read its stream after a second without `100 Continue`, and then cannot be sent again.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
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
  const transport = withSystemTrust(options => (options?.systemContext ? system : runtime), store)(undefined);
  expect([await transport(request), await transport(request)]).toEqual(['system', 'runtime']);
});

test.each([
  ['linux', 2],
  ['win32', 1],
])("on %s, findSystemCas takes %i of the runtime's root and intermediate CA", (platform, count) => {
  const listed = [company.caPem, other.intermediate('cached').caPem];
  replace(process, 'platform', platform);
  replace(tls, 'getCACertificates', () => listed);
  const { certificates, problems } = findSystemCas([undefined, undefined]).read();
  expect(certificates.map(({ pem }) => pem).filter(pem => listed.includes(pem))).toEqual(
    listed.slice(0, count),
  );
  expect(problems).toEqual([]);
});

test("the error gives the remedy if the runtime cannot read the system's store", async () => {
  const vault = new VaultClient(fromEnv({ VAULT_ADDR: (await serve()).origin }));
  replace(process, 'platform', 'darwin');
  replace(tls, 'getCACertificates', undefined);
  await expect(vault.read('a')).rejects.toThrow(/VAULT_CACERT.*cannot list/);
});

const read = (environment: Record<string, string>, options = {}) =>
  new VaultClient(fromEnv(environment, options)).read('a');

/** Passes the path of each file that the package opens through `map`. */
function onFiles(map: (path: unknown) => unknown, names: ('statSync' | 'openSync')[]): () => void {
  const spies = names.map(name => {
    const real = fs[name] as (...args: unknown[]) => never;
    return vi
      .spyOn(fs, name)
      .mockImplementation((path: unknown, ...rest: unknown[]) => real(map(path), ...rest));
  });
  syncBuiltinESMExports();
  const restore = (): void => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  };
  onTestFinished(restore);
  return restore;
}

test('an empty store is not blamed on the version of Node', async () => {
  const { origin } = await serve();
  replace(process, 'platform', 'darwin');
  replace(tls, 'getCACertificates', () => []);
  await expect(read({ VAULT_ADDR: origin })).rejects.toThrow(/^(?!.*22\.15).*lists no root CA/);
});

test("on Linux, the system's bundle counts beside the runtime's list, and SSL_CERT_FILE replaces both", async () => {
  const servers = [await serve(), await serve(other.issue())];
  replace(process, 'platform', 'linux');
  replace(tls, 'getCACertificates', () => [other.caPem]);
  onFiles(path => (path === '/etc/ssl/cert.pem' ? bundle : path), ['statSync', 'openSync']);
  for (const { origin: VAULT_ADDR } of servers) {
    await read({ VAULT_ADDR });
    await expect(read({ VAULT_ADDR, SSL_CERT_FILE: missing })).rejects.toThrow('not trusted');
  }
});

test("an expired root in the server's chain is replaced by the system's renewed one", async () => {
  const withOldRoot = (leaf = company.issue()) =>
    serve({ ...leaf, certificatePem: leaf.certificatePem + company.expiredPem() });
  const { environment, bodies } = await withOldRoot();
  await new VaultClient(fromEnv(environment, { retry: { attempts: 1 } })).write('a', { n: 1 });
  expect(bodies).toEqual(['{"n":1}']);
  await expect(read({ ...environment, SSL_CERT_FILE: missing })).rejects.toThrow('has expired');
  const expired = await withOldRoot(company.issue({ notBefore: new Date(0), notAfter: new Date(1000) }));
  await expect(read(expired.environment)).rejects.toThrow('has expired');
});

test('a second client reads no file, creates no context and needs one handshake', async () => {
  const { environment, sockets } = await serve();
  await read(environment);
  const [opened, created] = [vi.fn(path => path), vi.spyOn(tls, 'createSecureContext')];
  onTestFinished(() => created.mockRestore());
  onFiles(opened, ['openSync']);
  const before = sockets.length;
  await read(environment);
  expect([opened.mock.calls.length, created.mock.calls.length, sockets.length - before]).toEqual([0, 0, 1]);
});

test.each(['SSL_CERT_FILE', 'SSL_CERT_DIR'])(
  'a new client sees a CA that is added to %s, or removed',
  async name => {
    const own = testFolder();
    const file = join(own, 'ca.pem');
    const options = fromEnv({
      ...(await serve()).environment,
      SSL_CERT_FILE: missing,
      [name]: name === 'SSL_CERT_DIR' ? own : file,
    });
    await expect(new VaultClient(options).read('a')).rejects.toThrow('not trusted');
    writeFileSync(file, other.caPem + company.caPem);
    await new VaultClient(options).read('a');
    writeFileSync(file, other.caPem);
    await expect(new VaultClient(options).read('a')).rejects.toThrow('not trusted');
  },
);

test('a file that could not be opened is read again for the next client', async () => {
  const environment = { ...(await serve()).environment, SSL_CERT_DIR: testFolder() };
  const restore = onFiles(() => {
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
  }, ['openSync']);
  await expect(read(environment)).rejects.toThrow('not trusted');
  restore();
  await read(environment);
});

test("clients that share the system's CAs keep their own client certificates", async () => {
  const pair = (commonName: string) => {
    const { certificatePem: cert, keyPem: key } = company.issue({ commonName });
    return { cert, key };
  };
  const { origin } = await loopback(
    ({ socket }, response) =>
      response.end(JSON.stringify({ data: { ...(socket as tls.TLSSocket).getPeerCertificate().subject } })),
    { tls: { ...pair('server'), requestCert: true, rejectUnauthorized: false } },
  );
  for (const CN of ['ada', undefined, 'bob'])
    expect((await read({ ...store, VAULT_ADDR: origin }, { tls: CN && pair(CN) })).data).toEqual({ CN });
});

test.each([
  [
    'UTF-8 with a byte order mark and CRLF',
    Buffer.from(`\ufeffMünchen\n${company.caPem}`.replaceAll('\n', '\r\n')),
  ],
  ['DER', new X509Certificate(company.caPem).raw],
])('a CA in %s works as VAULT_CACERT, as SSL_CERT_FILE and as a Buffer', async (_, ca) => {
  const [{ environment, origin: address }, file] = [await serve(), join(testFolder(), 'ca')];
  writeFileSync(file, ca);
  for (const options of [
    fromEnv({ ...environment, VAULT_CACERT: file }),
    fromEnv({ ...environment, SSL_CERT_FILE: file }),
    fromEnv({}, { address, tls: { ca } }),
    { address, tls: { ca } },
  ])
    expect((await new VaultClient(options).read('a')).data).toEqual({});
});

test('SSL_CERT_FILE may have comments in any code page, but the handshake error names one in UTF-16', async () => {
  const [{ environment }, SSL_CERT_FILE] = [await serve(), join(testFolder(), 'ca')];
  writeFileSync(SSL_CERT_FILE, company.caPem, 'utf16le');
  await expect(read({ ...environment, SSL_CERT_FILE })).rejects.toThrow(/SSL_CERT_FILE .* UTF-8/);
  writeFileSync(`${SSL_CERT_FILE}2`, `München\n${company.caPem}`, 'latin1');
  expect((await read({ ...environment, SSL_CERT_FILE: `${SSL_CERT_FILE}2` })).data).toEqual({});
});

/** Simulates a Mac whose keychain takes an hour to list the company's CA. */
function slowKeychain(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  // A blocked process sees the time pass at once, and runs its timers only afterwards.
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  onTestFinished(() => void Object.assign(globalState('blocked-time', {}), { ms: 0 }));
  replace(performance, 'now', () => now() + aheadMs);
  replace(process, 'platform', 'darwin');
  replace(tls, 'getCACertificates', () => {
    aheadMs = 3_600_000;
    queueMicrotask(() => {
      aheadMs = 0;
      vi.advanceTimersByTime(3_600_000);
    });
    return [company.caPem];
  });
}

test('the time that a keychain takes counts against no node, and a node that hangs is still unreachable', async () => {
  const { certificatePem: cert, keyPem: key } = company.issue();
  const status = { initialized: true, sealed: false, type: 'shamir', version: '2.7.2', t: 1, n: 1 };
  const hung = await loopback(() => {}, { tls: { cert, key } });
  const healthy = await loopback((_, response) => response.end(JSON.stringify(status)), {
    tls: { cert, key },
  });
  slowKeychain();
  const responses: string[] = [];
  const vault = new VaultClient(
    fromEnv(
      {},
      { address: healthy.origin, nodes: [hung.origin], onEvent: ({ type }) => responses.push(type) },
    ),
  );
  const surveying = surveyCluster(vault, { depth: 'status' });
  while (responses.length < 2) await new Promise(resolve => setImmediate(resolve));
  expect((await whileTimePasses(surveying)).nodes.map(({ state }) => state)).toEqual([
    'active',
    'unreachable',
  ]);
});

test.each([
  ['that gets a response succeeds', true, 'login'],
  ['that hangs still times out', false, 'login-failed'],
])('after a slow keychain, a login %s', async (_, responds, expected) => {
  const { certificatePem: cert, keyPem: key } = company.issue();
  const auth = { client_token: 't', accessor: 'a', lease_duration: 0, policies: [] };
  let logins = 0;
  const { origin: address } = await loopback(
    ({ url }, response) => {
      if (url?.endsWith('/login')) logins++;
      if (responds || logins === 0) response.end(JSON.stringify({ auth }));
    },
    { tls: { cert, key } },
  );
  slowKeychain();
  const events: string[] = [];
  const opening = openSession(
    new VaultClient(fromEnv({}, { address })),
    appRole({ roleId: 'r', secretId: 's' }),
    { openWithinMs: 15_000, onEvent: ({ type }) => events.push(type) },
  ).then(
    session => session.close({ revoke: false }),
    () => events.push('rejected'),
  );
  while (logins + events.length === 0) await new Promise(resolve => setImmediate(resolve));
  expect(events.filter(type => type !== 'login')).toEqual([]);
  await (responds ? opening : whileTimePasses(opening));
  expect(events[0]).toBe(expected);
});

test('a client that skips verification loads no CA, although another one needed them', async () => {
  const { environment, origin } = await serve();
  await read(environment);
  const list = vi.fn(() => []);
  replace(tls, 'getCACertificates', list);
  await read({ VAULT_ADDR: origin, VAULT_SKIP_VERIFY: 'true' });
  expect(list).not.toHaveBeenCalled();
});

test("a client keeps the system's CAs when its certificate is renewed", async () => {
  const [options, SSL_CERT_FILE] = [{}, join(testFolder(), 'ca.pem')];
  writeFileSync(SSL_CERT_FILE, company.caPem);
  tlsReloaders.set(options, reopen => request => reopen({})(request));
  const open: OpenTransport = given =>
    given?.systemContext ? vi.fn().mockResolvedValue('system') : vi.fn().mockRejectedValue(untrusted);
  const transport = withSystemTrust(open, { ...store, SSL_CERT_FILE })(options);
  const renewing = { ...request, origin: 'https://renewing.test' };
  await transport(renewing);
  rmSync(SSL_CERT_FILE);
  expect(await transport(renewing)).toBe('system');
});
