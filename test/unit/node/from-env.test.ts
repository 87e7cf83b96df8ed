import fs, { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { reveal, Secret } from '../../../src/core/secret.ts';
import { VaultClient } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { notUtf8, otherEncodings } from '../../support/encodings.ts';
import { failure } from '../../support/failure.ts';
import { needsPosix, needsSymlinks } from '../../support/needs-program.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { loopback } from './loopback.ts';

const folder = mkdtempSync(join(tmpdir(), 'env-'));
afterAll(() => rmSync(folder, { recursive: true }));
const authority = createCertificateAuthority();
const other = createCertificateAuthority('other').caPem;
const { caPem } = authority;
const { certificatePem, keyPem } = authority.issue();

function file(name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}
const caFile = file('ca.pem', caPem);
const certFile = file('cert.pem', certificatePem);
const keyFile = file('key.pem', keyPem);

const address = { VAULT_ADDR: 'https://vault.example:8200' };

test('fromEnv with only VAULT_ADDR returns only the address, and trusts the CAs of the system', () => {
  expect(fromEnv(address)).toEqual({ address: 'https://vault.example:8200', systemCas: {} });
  expect(new VaultClient(fromEnv(address)).nodes).toEqual(['https://vault.example:8200']);
});

test('fromEnv maps the token, namespace, TLS, timeout and retry variables to options', () => {
  const { token, ...rest } = fromEnv({
    ...address,
    VAULT_TOKEN: 'hvs.CANARY',
    VAULT_NAMESPACE: 'org/team/',
    VAULT_CACERT: caFile,
    VAULT_CLIENT_CERT: certFile,
    VAULT_CLIENT_KEY: keyFile,
    VAULT_TLS_SERVER_NAME: 'vault.internal',
    VAULT_SKIP_VERIFY: 'true',
    VAULT_CLIENT_TIMEOUT: '1m30s',
    VAULT_MAX_RETRIES: '2',
  });
  expect(rest).toEqual({
    address: 'https://vault.example:8200',
    namespace: 'org/team',
    timeoutMs: 90_000,
    retry: { attempts: 3 },
    tls: {
      ca: caPem,
      cert: certificatePem,
      key: new Secret(keyPem),
      servername: 'vault.internal',
      insecureSkipVerify: true,
    },
  });
  expect(reveal(token as string)).toBe('hvs.CANARY');
  expect(reveal(rest.tls?.key as string)).toBe(keyPem);
  expect(inspect({ token, key: rest.tls?.key })).toBe('{ token: [secret], key: [secret] }');
});

describe('fromEnv precedence', () => {
  test('BAO_ wins over VAULT_', () => {
    expect(fromEnv({ ...address, BAO_ADDR: 'http://bao.example:1' }).address).toBe('http://bao.example:1');
  });

  test('an empty BAO_ variable disables its VAULT_ counterpart', () => {
    expect(fromEnv({ ...address, VAULT_TOKEN: 'a', BAO_TOKEN: '' })).not.toHaveProperty('token');
    expect(() => fromEnv({ ...address, BAO_ADDR: '' })).toThrow('BAO_ADDR or VAULT_ADDR: must be set');
  });

  test('CACERT wins over CACERT_BYTES and CAPATH, which are both trusted', () => {
    const all = { VAULT_CACERT: caFile, VAULT_CACERT_BYTES: other, VAULT_CAPATH: caFile };
    expect(fromEnv({ ...address, ...all }).tls).toEqual({ ca: caPem });
    expect(fromEnv({ ...address, ...all, BAO_CACERT: '' }).tls).toEqual({ ca: [other, caPem] });
  });

  test('an unreadable CAPATH beside CACERT_BYTES is only a warning', () => {
    const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    const both = { VAULT_CACERT_BYTES: other, VAULT_CAPATH: join(folder, 'missing') };
    expect(fromEnv({ ...address, ...both }).tls).toEqual({ ca: other });
    expect(warnings.mock.calls).toEqual([
      [
        'VAULT_CAPATH: there is no such file; only VAULT_CACERT_BYTES is used',
        { code: 'VAULT_LIFECYCLE_TLS' },
      ],
    ]);
  });

  test('client certificate files win over the _BYTES variables', () => {
    const bytes = { BAO_CLIENT_CERT_BYTES: certificatePem, BAO_CLIENT_KEY_BYTES: keyPem };
    const expected = { cert: certificatePem, key: new Secret(keyPem) };
    expect(fromEnv({ ...address, ...bytes }).tls).toEqual(expected);
    const own = authority.issue();
    const files = {
      VAULT_CLIENT_CERT: file('own.pem', own.certificatePem),
      VAULT_CLIENT_KEY: file('own-key.pem', own.keyPem),
    };
    expect(fromEnv({ ...address, ...bytes, ...files }).tls?.cert).toBe(own.certificatePem);
  });

  test('VAULT_AGENT_ADDR wins over the server address, and is sufficient alone', () => {
    const agent = { VAULT_AGENT_ADDR: 'http://127.0.0.1:8100' };
    expect(fromEnv(agent)).toEqual({ address: 'http://127.0.0.1:8100' });
    expect(fromEnv({ ...agent, BAO_ADDR: 'https://bao.example' }).address).toBe('http://127.0.0.1:8100');
  });

  test('VAULT_TOKEN wins over BAO_TOKEN_PATH, whose file may be missing', () => {
    const path = file('token', '\uFEFFhvs.stored\r\n');
    const token = (more: object): unknown => {
      const found = fromEnv({ ...address, ...more }).token;
      return found === undefined ? undefined : reveal(found);
    };
    expect(token({ BAO_TOKEN_PATH: path })).toBe('hvs.stored');
    expect(token({ BAO_TOKEN_PATH: path, VAULT_TOKEN: 'hvs.set' })).toBe('hvs.set');
    expect(token({ BAO_TOKEN_PATH: join(folder, 'none') })).toBeUndefined();
  });

  test('VAULT_CLIENT_TIMEOUT=0 selects the default timeout', () => {
    expect(fromEnv({ ...address, VAULT_CLIENT_TIMEOUT: '0' })).toStrictEqual(fromEnv(address));
  });

  test('a false VAULT_SKIP_VERIFY sets no TLS option', () => {
    for (const value of ['0', 'f', 'F', 'false', 'FALSE', '']) {
      expect(fromEnv({ ...address, VAULT_SKIP_VERIFY: value })).not.toHaveProperty('tls');
    }
  });
});

test.for<[NodeJS.ProcessEnv, string]>([
  [{ VAULT_ADDR: undefined }, 'BAO_ADDR or VAULT_ADDR: must be set to the address of the server'],
  [{ VAULT_ADDR: 'vault.example:8200' }, 'VAULT_ADDR: is not a URL'],
  [{ BAO_ADDR: 'https://u:CANARY%@vault.example' }, 'BAO_ADDR: is not a URL; percent-encode'],
  [
    { BAO_ADDR: 'https://u:CANARY/x@vault.example' },
    'BAO_ADDR: is not a URL; check its host and port, and percent',
  ],
  [
    { BAO_ADDR: 'https://u:p@x/CANARY@vault.example' },
    'BAO_ADDR: is not a URL; check its host and port, and percent',
  ],
  [{ VAULT_PROXY_ADDR: 'u:CANARY%@127.0.0.1' }, 'VAULT_PROXY_ADDR: is not a URL; percent-encode'],
  [{ VAULT_PROXY_ADDR: 'socks5://' }, 'VAULT_PROXY_ADDR: is not a URL'],
  [
    { VAULT_PROXY_ADDR: `socks5://u:${'CANARY'.repeat(43)}@127.0.0.1` },
    'VAULT_PROXY_ADDR: has a user name or password of more',
  ],
  [{ VAULT_ADDR: 'https://vault.example/v1' }, 'VAULT_ADDR: must not contain a query, a fragment or /v1'],
  [{ VAULT_TOKEN: 'CANARY\n' }, 'VAULT_TOKEN: contains a line break'],
  [
    { VAULT_CACERT: '-----BEGIN CERTIFICATE-----\nCANARY' },
    'VAULT_CACERT: must be a path, but is PEM text; set VAULT_CACERT_BYTES instead',
  ],
  [{ BAO_TOKEN: 'CANARY CANARY' }, 'BAO_TOKEN: must be a non-empty string'],
  [{ VAULT_NAMESPACE: '../CANARY' }, 'VAULT_NAMESPACE: must be a path'],
  [{ VAULT_CACERT: '/nowhere/CANARY' }, 'VAULT_CACERT: there is no such file'],
  [{ VAULT_CACERT: '/dev/zero' }, 'VAULT_CACERT: is larger than 16 MB; is this the right file?'],
  [{ VAULT_CACERT: keyFile }, 'VAULT_CACERT: has a private key in place of a certificate'],
  [
    { VAULT_CACERT: file('x.pfx', Buffer.from([0x30, 0x82, 1, 2])) },
    'VAULT_CACERT: names a binary file (.pfx',
  ],
  [{ VAULT_CACERT: file('notes.txt', 'CANARY') }, 'VAULT_CACERT: names a file that has no PEM text'],
  [{ VAULT_CACERT: file('empty.pem', '') }, 'VAULT_CACERT: names a file that has no PEM text'],
  [{ BAO_CACERT_BYTES: 'CANARY' }, 'BAO_CACERT_BYTES: must be a PEM string, not a path'],
  [{ VAULT_CAPATH: '/nowhere/CANARY' }, 'VAULT_CAPATH: there is no such'],
  [{ VAULT_CLIENT_KEY: `-----BEGIN PRIVATE KEY-----\nCANARY` }, 'VAULT_CLIENT_KEY: '],
  [{ BAO_CLIENT_KEY: folder }, 'BAO_CLIENT_KEY: is a directory, not a file'],
  [
    { VAULT_CLIENT_CERT: certFile },
    'BAO_CLIENT_KEY or VAULT_CLIENT_KEY: must be set too: VAULT_CLIENT_CERT is',
  ],
  [{ BAO_CLIENT_KEY_BYTES: keyPem }, 'BAO_CLIENT_CERT_BYTES or VAULT_CLIENT_CERT_BYTES: must be set too'],
  [
    { VAULT_CLIENT_CERT: certFile, VAULT_CLIENT_KEY: file('k.pem', authority.issue().keyPem) },
    'VAULT_CLIENT_KEY: belongs to another certificate than the one in VAULT_CLIENT_CERT',
  ],
  [{ VAULT_WRAP_TTL: '60s' }, 'VAULT_WRAP_TTL: would wrap every response; pass "wrapTtl"'],
  [{ VAULT_MFA: 'CANARY' }, 'VAULT_MFA: cannot apply to every request; pass the header "X-Vault-MFA"'],
  [{ BAO_RATE_LIMIT: '5' }, 'BAO_RATE_LIMIT: is not supported; limit the requests in your program'],
  [{ VAULT_SRV_LOOKUP: '1' }, 'VAULT_SRV_LOOKUP: is not supported; pass the addresses that "nodesFromSrv"'],
  [{ VAULT_DISABLE_REDIRECTS: 'true' }, 'VAULT_DISABLE_REDIRECTS: is not supported; redirects only lead to'],
  [{ VAULT_HEADERS: '{"X-A":"CANARY' }, 'VAULT_HEADERS: must be a JSON object with a string for each header'],
  [
    { VAULT_HEADERS: '{"X-Vault-Token":"CANARY"}' },
    'VAULT_HEADERS: headers.X-Vault-Token: cannot be set here',
  ],
  [{ VAULT_PROXY_ADDR: 'socks4://u:CANARY@127.0.0.1' }, 'VAULT_PROXY_ADDR: is a proxy of the kind "socks4"'],
  [{ HTTPS_PROXY: 'ftp://u:CANARY@127.0.0.1' }, 'HTTPS_PROXY: is a proxy of the kind "ftp"'],
  [{ VAULT_SKIP_VERIFY: 'yes' }, 'VAULT_SKIP_VERIFY: must be true or false'],
  [{ VAULT_SKIP_VERIFY: '2' }, 'VAULT_SKIP_VERIFY: must be true or false'],
  [{ VAULT_CLIENT_TIMEOUT: 'soon' }, 'VAULT_CLIENT_TIMEOUT: must be a number of seconds or a string'],
  [{ VAULT_CLIENT_TIMEOUT: '-5s' }, 'VAULT_CLIENT_TIMEOUT: must not be negative'],
  [{ BAO_MAX_RETRIES: '-1' }, 'BAO_MAX_RETRIES: must be a whole number'],
  [{ BAO_MAX_RETRIES: '1.5' }, 'BAO_MAX_RETRIES: must be a whole number'],
])('fromEnv rejects %o, and names the variable but not its value', async ([change, message], context) => {
  if (change['VAULT_CACERT'] === '/dev/zero') needsPosix(context, 'devices');
  const error = await failure((async () => fromEnv({ ...address, ...change }))());
  expect(error.message).toContain(message);
  expect(inspect(error)).not.toContain('CANARY');
});

test('a VAULT_MAX_RETRIES above the limit selects the limit', () => {
  expect(fromEnv({ ...address, VAULT_MAX_RETRIES: '9999' }).retry).toEqual({ attempts: 1000 });
});

test('VAULT_CAPATH may name one file', () => {
  expect(fromEnv({ ...address, VAULT_CAPATH: caFile }).tls).toEqual({ ca: [caPem] });
});

test('an empty VAULT_CAPATH trusts nothing, which is an error only if the server is verified', () => {
  const empty = { ...address, VAULT_CAPATH: mkdtempSync(join(folder, 'empty-')) };
  expect(() => fromEnv(empty)).toThrow('VAULT_CAPATH: names a file or folder without a PEM certificate');
  expect(fromEnv({ ...empty, VAULT_SKIP_VERIFY: '1' }).tls?.ca).toEqual([]);
  expect(fromEnv({ ...empty, VAULT_ADDR: 'http://vault.example' }).tls?.ca).toEqual([]);
});

test('VAULT_CAPATH loads every certificate in the folder, following Kubernetes symlinks', context => {
  needsSymlinks(context);
  const mount = join(folder, 'mount');
  mkdirSync(join(mount, '..data'), { recursive: true });
  writeFileSync(join(mount, '..data', 'ca.crt'), caPem);
  writeFileSync(join(mount, 'other.pem'), `some words\n${other}`);
  writeFileSync(join(mount, 'README'), 'no certificate');
  writeFileSync(join(mount, 'disk.img'), '');
  truncateSync(join(mount, 'disk.img'), 3 * 2 ** 30);
  symlinkSync(join('..data', 'ca.crt'), join(mount, 'ca.crt'));
  symlinkSync('..data', join(mount, 'link-to-folder'));
  const { ca } = fromEnv({ ...address, VAULT_CAPATH: mount }).tls as { ca: string[] };
  expect(ca.toSorted()).toEqual([caPem, other].toSorted());
});

test.each([
  ['with a byte order mark', Buffer.from(`\uFEFF${caPem}`)],
  ['in DER', Buffer.from(caPem.replaceAll(/-----.*-----|\s/g, ''), 'base64')],
])('fromEnv reads a VAULT_CACERT file %s', (_how, bytes) => {
  expect(fromEnv({ ...address, VAULT_CACERT: file('saved.pem', bytes) }).tls).toEqual({ ca: caPem });
});

test.each(otherEncodings)('fromEnv rejects PEM in %s, as a file and as a Buffer', (_, encode) => {
  const bytes = encode(`München\n${caPem}`);
  const path = file('saved.pem', bytes);
  for (const variable of ['VAULT_CACERT', 'VAULT_CLIENT_CERT', 'VAULT_CLIENT_KEY'])
    expect(() => fromEnv({ ...address, [variable]: path })).toThrow(`${variable}: ${path}: ${notUtf8}`);
  for (const name of ['ca', 'cert', 'key'])
    expect(() => fromEnv(address, { tls: { [name]: bytes } })).toThrow(`tls.${name}: ${notUtf8}`);
});

test('fromEnv warns of a certificate in UTF-16 that VAULT_CAPATH names', () => {
  const warnings = captureWarnings();
  const VAULT_CAPATH = file('wide.pem', Buffer.from(caPem, 'utf16le'));
  fromEnv({ ...address, VAULT_CAPATH, VAULT_CACERT_BYTES: caPem });
  expect(warnings).toEqual([expect.stringMatching(/VAULT_CAPATH: the file: .* save it as UTF-8/)]);
});

test('fromEnv rejects an oversized CA file without reading it', () => {
  const path = file('large.pem', '');
  truncateSync(path, 3 * 2 ** 30);
  const read = vi.spyOn(fs, 'readSync');
  syncBuiltinESMExports();
  try {
    expect(() => fromEnv({ ...address, VAULT_CACERT: path })).toThrow('VAULT_CACERT: is larger than 16 MB');
    expect(read).not.toHaveBeenCalled();
    expect(() => fromEnv({ ...address, VAULT_CACERT: caFile })).not.toThrow();
    expect(read).toHaveBeenCalled();
  } finally {
    read.mockRestore();
    syncBuiltinESMExports();
  }
});

test('VAULT_HEADERS are sent with requests', async () => {
  const { origin } = await loopback((request, response) =>
    response.end(JSON.stringify({ sealed: request.headers['x-extra'] === 'yes' })),
  );
  const vault = new VaultClient(fromEnv({ VAULT_ADDR: origin, VAULT_HEADERS: '{"X-Extra":"yes"}' }));
  expect(await vault.sys.sealStatus()).toEqual({ sealed: true });
});

test("a client's header overrides the same header in VAULT_HEADERS, case-insensitively", async () => {
  const { origin } = await loopback(({ headersDistinct }, response) =>
    response.end(JSON.stringify(headersDistinct)),
  );
  const options = fromEnv({ VAULT_ADDR: origin, VAULT_HEADERS: '{"authorization":"old"}' });
  const vault = new VaultClient({ ...options, headers: { Authorization: 'new' } });
  expect((await vault.send({ route: 'GET /kv/a' })).body).toMatchObject({ authorization: ['new'] });
});

test('fromEnv() reads process.env by default', () => {
  for (const name of Object.keys(process.env)) if (/^(?:VAULT|BAO)_/.test(name)) vi.stubEnv(name, undefined);
  expect(() => fromEnv()).toThrow('BAO_ADDR or VAULT_ADDR');
  vi.stubEnv('BAO_ADDR', 'http://127.0.0.1:1');
  expect(fromEnv()).toEqual({ address: 'http://127.0.0.1:1' });
});

test('fromEnv names the file of VAULT_TOKEN_PATH if it is not UTF-8', () => {
  const path = file('wide-token', Buffer.from('hvs.token', 'utf16le'));
  expect(() => fromEnv({ ...address, VAULT_TOKEN_PATH: path })).toThrow(
    `VAULT_TOKEN_PATH: ${path}: ${notUtf8}`,
  );
});
