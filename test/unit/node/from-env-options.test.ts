import { inspect } from 'node:util';
import { expect, expectTypeOf, test, vi } from 'vitest';
import { Secret, VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/index.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { loopback } from './loopback.ts';

const authority = createCertificateAuthority();
const ca = authority.caPem;
const { certificatePem: cert, keyPem: key } = authority.issue();
const address = 'https://vault.test';
const shell = { VAULT_ADDR: address };

/** Returns the URL and headers of each request. */
const echo = () =>
  loopback(({ url, headers }, response) => response.end(JSON.stringify({ data: { url, ...headers } })));
const sent = async (vault: VaultClient) => (await vault.read<Record<string, string>>('a')).data;

test.each<[string, Parameters<typeof fromEnv>[1], object?]>([
  ['ADDR AGENT_ADDR', { address: 'https://other.test' }],
  ['TOKEN TOKEN_PATH', { token: 'own' }, { token: expect.any(Secret) }],
  ['TOKEN TOKEN_PATH', { token: '' }, {}],
  ['TOKEN TOKEN_PATH', { token: new Secret('') }, {}],
  ['NAMESPACE', { namespace: '' }],
  ['CLIENT_TIMEOUT', { timeoutMs: 5 }],
  ['MAX_RETRIES', { retry: { attempts: 2 } }],
  ['CACERT CACERT_BYTES CAPATH', { tls: { ca } }],
  ['CLIENT_CERT CLIENT_KEY CLIENT_CERT_BYTES CLIENT_KEY_BYTES', { tls: { cert, key: new Secret(key) } }],
  ['TLS_SERVER_NAME', { tls: { servername: 'other.test' } }],
  ['SKIP_VERIFY', { tls: { insecureSkipVerify: false } }],
])('an option of fromEnv replaces %s, which it does not read (%#)', (names, options, expected = options) => {
  const environment = { ...shell };
  for (const name of names.split(' ').flatMap(one => [`BAO_${one}`, `VAULT_${one}`]))
    Object.defineProperty(environment, name, { get: () => expect.unreachable(`${name} was read`) });
  // A named CA replaces those of the system.
  const trust = options?.tls?.ca === undefined && { systemCas: {} };
  expect(fromEnv(environment, options)).toEqual({ address, ...trust, ...expected });
});

test('an option that is undefined leaves the result as it is', () => {
  const none = undefined;
  const flags = { address: none, token: none, namespace: none, timeoutMs: none, fetch: none };
  const nested = { tls: { ca: none, key: none }, retry: { attempts: none }, headers: { 'X-Gate': none } };
  const more = { VAULT_TOKEN: 't', VAULT_NAMESPACE: 'team', VAULT_CACERT_BYTES: ca, VAULT_MAX_RETRIES: '1' };
  for (const environment of [shell, { ...shell, ...more }])
    expect(fromEnv(environment, { ...flags, ...nested })).toStrictEqual(fromEnv(environment));
});

test('options without a variable are passed on, also from getters', () => {
  const own = {
    nodes: ['https://b.test'],
    reads: 'any',
    clock: new VirtualClock(),
  };
  const callbacks = { random: () => 0.25, onEvent: vi.fn() };
  const { random, onEvent, ...rest } = fromEnv(shell, Object.create({ ...own, ...callbacks }));
  expect(rest).toEqual({ address, systemCas: {}, ...own });
  onEvent?.('event' as never);
  expect([random?.(), callbacks.onEvent.mock.calls]).toEqual([0.25, [['event']]]);
});

test('tls and retry merge by field, and the result shows no secret', () => {
  const environment = { ...shell, VAULT_CLIENT_CERT_BYTES: cert, VAULT_MAX_RETRIES: '2' };
  const tls = { ca: [Buffer.from(ca)], key: Buffer.from(key) };
  const result = fromEnv(environment, { tls, retry: { maxDelayMs: 9 }, token: 'CANARY' });
  expect(result).toMatchObject({ tls: { ca: [ca], cert }, retry: { attempts: 3, maxDelayMs: 9 } });
  expect(inspect(result, { depth: 9 })).not.toMatch(/CANARY|PRIVATE KEY/);
});

test.each([
  ['an object', { headers: { 'x-b': 'own' } }],
  ['a function', { headers: () => ({ 'x-b': 'own' }) }],
  ['an object beside fetch', { headers: { 'x-b': 'own' }, fetch }],
])('headers from %s merge with VAULT_HEADERS by name', async (_, options) => {
  const environment = { VAULT_ADDR: (await echo()).origin, VAULT_HEADERS: '{"X-A":"shell","X-B":"shell"}' };
  const vault = new VaultClient(fromEnv(environment, { ...options, token: 'own' }));
  expect(await sent(vault)).toMatchObject({ 'x-a': 'shell', 'x-b': 'own', 'x-vault-token': 'own' });
});

test('an address gets its own password, and never that of VAULT_ADDR', async () => {
  const { origin } = await echo();
  const at = (address: string) =>
    sent(new VaultClient(fromEnv({ VAULT_ADDR: 'http://a:b@vault.test' }, { address })));
  expect(await at(origin)).not.toHaveProperty('authorization');
  expect(await at(origin.replace('//', '//c:d@'))).toMatchObject({ authorization: `Basic ${btoa('c:d')}` });
});

test('the proxy is chosen for the addresses in use', async () => {
  const [local, remote] = [(await echo()).origin, 'http://vault.test'];
  const HTTP_PROXY = (await echo()).origin;
  const client = (VAULT_ADDR: string, options: object) =>
    new VaultClient(fromEnv({ VAULT_ADDR, HTTP_PROXY }, options));
  expect(await sent(client(local, { address: remote }))).toMatchObject({ url: `${remote}/v1/a` });
  expect(await sent(client(local, { nodes: [remote] }).withNode(remote))).toMatchObject({
    url: `${remote}/v1/a`,
  });
  expect(await sent(client(remote, { address: local }))).toMatchObject({ url: '/v1/a' });
});

test.each<[unknown, string]>([
  [address, 'options: must be an object'],
  [{ address: '' }, 'address: must be a URL'],
  [{ address: null }, 'address: must be a string'],
  [{ token: null }, 'token: must be'],
  [{ nodes: address }, 'nodes: must be a list'],
  [{ nodes: ['vault.test'] }, 'nodes[0]: is not a URL'],
  [{ tls: 'ca.pem' }, 'tls: must be an object'],
  [{ tls: { ca: 'ca.pem' } }, 'tls.ca: must be a PEM string, not a path'],
  [{ tls: { ca: '' } }, 'tls.ca: is empty'],
  [{ tls: { cert } }, 'tls.key: must be set too'],
  [{ tls: { ca }, fetch }, 'fetch: cannot be combined with "tls"'],
  [{ headers: new Headers({ a: 'b' }) }, 'headers: must be a plain object'],
  [{ wrapTtl: '5m' }, 'wrapTtl: is not an option'],
  [{ ca }, 'ca: is not an option'],
  [{ proxy: 'other.test' }, 'proxy: is not an option'],
])('an invalid option does not fall back on the environment (%#)', (options, message) => {
  expect(() => new VaultClient(fromEnv({ ...shell, VAULT_TOKEN: 't' }, options as never))).toThrow(message);
});

test('a fetch replaces the TLS variables, with a warning if they name a CA', () => {
  const warnings = captureWarnings();
  expect(fromEnv({ ...shell, VAULT_SKIP_VERIFY: '1' }, { fetch })).not.toHaveProperty('tls');
  expect(warnings).toEqual([]);
  fromEnv({ ...shell, VAULT_CACERT: 'missing' }, { fetch });
  expect(warnings).toEqual([expect.stringContaining('VAULT_CACERT has no effect')]);
});

test('the password of an option wins over VAULT_HEADERS', async () => {
  const address = (await echo()).origin.replace('//', '//c:d@');
  const vault = new VaultClient(fromEnv({ VAULT_HEADERS: '{"authorization":"shell"}' }, { address }));
  expect(await sent(vault)).toMatchObject({ authorization: `Basic ${btoa('c:d')}` });
});

test('the options are typed, and the result keeps its type', () => {
  // @ts-expect-error The option is misspelled.
  expect(() => fromEnv(shell, { timeoutMs: 1, adress: address })).toThrow('"address"?');
  // @ts-expect-error The option is misspelled.
  expect(() => fromEnv(shell, { tls: { ca, serverName: 'a' } })).toThrow('"servername"?');
  const options = fromEnv(shell, { headers: { a: 'b' }, tls: { ca: Buffer.from(ca) } });
  expectTypeOf(options).toExtend<VaultClientOptions>();
  expectTypeOf<() => VaultClientOptions>().toExtend<typeof fromEnv>();
  expect(options.tls?.ca).toBe(ca);
});
