import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { type AuthMethod, appRole, openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import {
  appRoleFromEnv,
  fromEnv,
  jwtFile,
  passwordFile,
  roleIdFile,
  secretIdFile,
  tokenFile,
} from '../../../src/node/index.ts';
import { jwt, userpass, wrappedSecretId } from '../../../src/session/methods/index.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { loopback } from './loopback.ts';

const folder = mkdtempSync(join(tmpdir(), 'stray-'));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;
/** Writes a file and backdates it, because the client waits for a credential file that has just changed. */
function file(content: string): string {
  const path = join(folder, `file-${files++}`);
  writeFileSync(path, content);
  utimesSync(path, 1, 1);
  return path;
}

const authority = createCertificateAuthority();
const { certificatePem, keyPem } = authority.issue();
const caFolder = join(folder, 'cas');
mkdirSync(caFolder);
writeFileSync(join(caFolder, 'ca.pem'), authority.caPem);
const VAULT_ADDR = 'https://vault.example:8200';
const silenceWarnings = () => vi.spyOn(process, 'emitWarning').mockImplementation(() => {});

type Spoil = (value: string) => string;
const inQuotes: Spoil = value => `"${value}"`;
const withColors: Spoil = value => `\x1b[0m${value}\x1b[0m`;

describe.each<[string, Spoil]>([
  ['a carriage return', value => `${value}\r`],
  ['white space', value => `${value} `],
  ['quotes', inQuotes],
  ['quotes', value => `'${value}'`],
  ['color codes', withColors],
  ['an invisible character', value => `\u200b${value}`],
])('an environment variable with %s (%#) causes an error that says so', (cause, spoil) => {
  test.each(
    Object.entries({
      VAULT_ADDR,
      BAO_AGENT_ADDR: VAULT_ADDR,
      VAULT_CACERT: file(authority.caPem),
      VAULT_CAPATH: caFolder,
      VAULT_CLIENT_CERT: file(certificatePem),
      VAULT_CLIENT_KEY: file(keyPem),
      VAULT_SKIP_VERIFY: 'false',
      VAULT_CLIENT_TIMEOUT: '30s',
      VAULT_MAX_RETRIES: '2',
    }),
  )('when it is %s', (variable, value) => {
    expect(() => fromEnv({ VAULT_ADDR, [variable]: spoil(value) })).toThrow(
      new RegExp(`^${variable}: .*${cause}`),
    );
  });

  test('when it is VAULT_TLS_SERVER_NAME', async () => {
    const { origin } = await loopback((_, response) => response.end(), {
      tls: { cert: certificatePem, key: keyPem },
    });
    const env = {
      VAULT_ADDR: origin,
      VAULT_CACERT_BYTES: authority.caPem,
      VAULT_TLS_SERVER_NAME: spoil('localhost'),
    };
    const { message } = await failure(new VaultClient(fromEnv(env)).sys.sealStatus());
    // Node ignores that character in a host name, so the request reaches the server.
    expect(message).toMatch(
      cause === 'an invisible character'
        ? 'responded without'
        : new RegExp(`VAULT_TLS_SERVER_NAME.*${cause}`),
    );
  });

  test.each(['VAULT_TOKEN', 'VAULT_NAMESPACE'])('when it is %s', async variable => {
    const { url, transport } = createFakeVault({ flavor: 'openbao-2.7' });
    const env = { VAULT_ADDR: url, [variable]: spoil('CANARY') };
    const error = await failure(
      (async () => new VaultClient({ ...fromEnv(env), transport }).read('secret/data/a'))(),
    );
    expect(error.message).toContain(cause);
    expect(inspect(error)).not.toContain('CANARY');
  });

  test.each(
    Object.entries({
      ROLE_ID: 'app',
      SECRET_ID: 'CANARY',
      ROLE_ID_FILE: file('app'),
      SECRET_ID_FILE: file('CANARY'),
      APPROLE_MOUNT: 'approle',
    }),
  )(
    'when it is VAULT_%s (exception: a role ID or secret ID with a trailing carriage return logs in)',
    async (name, value) => {
      const env = {
        VAULT_ROLE_ID: 'app',
        VAULT_SECRET_ID: 'CANARY',
        [`VAULT_${name.replace('_FILE', '')}`]: '',
        [`VAULT_${name}`]: spoil(value),
      };
      const outcome = await logIn(() => appRoleFromEnv(env));
      const isTrimmed = cause === 'a carriage return' && name.endsWith('_ID');
      const named = cause === 'color codes' && name === 'APPROLE_MOUNT' ? 'control character' : cause;
      expect(outcome).toContain(isTrimmed ? 'logged in' : named);
    },
  );
});

describe.each<[string, Spoil]>([
  ['quotes', inQuotes],
  ['color codes', withColors],
])('the error of a rejected login says that the credential has %s', (cause, spoil) => {
  test.each<[string, (path: string) => AuthMethod]>([
    ['roleIdFile', path => appRole({ roleId: roleIdFile(path), secretId: 'CANARY' })],
    ['secretIdFile', path => appRole({ roleId: 'app', secretId: secretIdFile(path) })],
    ['tokenFile', path => tokenMethod(tokenFile(path))],
    ['passwordFile', path => userpass({ username: 'ada', password: passwordFile(path) })],
    [
      'a wrapping token',
      path =>
        appRole({
          roleId: 'app',
          secretId: wrappedSecretId({ role: 'app', wrappingToken: secretIdFile(path) }),
        }),
    ],
  ])('if it comes from %s', async (_, method) => {
    expect(await logIn(() => method(file(`${spoil('CANARY')}\n`)))).toContain(cause);
  });

  test('if it comes from jwtFile', async () => {
    const transport = scriptedTransport({
      status: 400,
      body: { errors: ['error validating token: malformed jwt'] },
    });
    const method = jwt({ role: 'app', jwt: jwtFile(file(spoil('CANARY'))) });
    const error = await failure(openSession(new VaultClient({ address: VAULT_ADDR, transport }), method));
    expect(error.message).toMatch(new RegExp(`the jwt .*${cause}`));
  });
});

test.each(['"CANARY"', ' CANARY '])(
  'a password with surrounding quotes or spaces is sent unchanged (%#)',
  async password => {
    const method = () => userpass({ username: 'ada', password: passwordFile(file(`${password}\r\n`)) });
    expect(await logIn(method, password)).toBe('logged in');
  },
);

test.each([
  ['VAULT_HEADERS', `'{ "X-Team": "a" }'`],
  ['VAULT_PROXY_ADDR', '"http://proxy.example:3128"'],
  ['HTTPS_PROXY', '"proxy.example:3128"'],
])('fromEnv rejects a value of %s that is wrapped in quotes', (variable, value) => {
  expect(() => fromEnv({ VAULT_ADDR, [variable]: value })).toThrow(`${variable}: is in quotes`);
});

test.each([
  [{ VAULT_TOKEN_PATH: `${file('CANARY')}\r` }, /^VAULT_TOKEN_PATH contains a carriage return.*has no token/],
  [{ HTTPS_PROXY: 'proxy.example:3128', NO_PROXY: '"a.example, b.example"' }, /^NO_PROXY is in quotes/],
])('fromEnv warns of a carriage return in VAULT_TOKEN_PATH or quotes in NO_PROXY (%#)', (env, warning) => {
  const warnings = silenceWarnings();
  expect(fromEnv({ VAULT_ADDR, ...env }).token).toBeUndefined();
  expect(warnings.mock.calls).toEqual([[expect.stringMatching(warning), { code: 'VAULT_LIFECYCLE_INPUT' }]]);
});

test('fromEnv emits no warning for a missing token file or a NO_PROXY with spaces', () => {
  const warnings = silenceWarnings();
  const proxy = { HTTPS_PROXY: 'proxy.example:3128', NO_PROXY: ' a.example, b.example\r' };
  fromEnv({ VAULT_ADDR, VAULT_TOKEN_PATH: join(folder, 'missing'), ...proxy });
  expect(warnings).not.toHaveBeenCalled();
});

test('fromEnv emits a warning for a truncated file in VAULT_CAPATH', () => {
  const VAULT_CAPATH = mkdtempSync(join(folder, 'cut-'));
  writeFileSync(join(VAULT_CAPATH, 'new.pem'), authority.caPem.slice(0, 200));
  writeFileSync(join(VAULT_CAPATH, 'old.pem'), authority.caPem);
  const warnings = silenceWarnings();
  expect(fromEnv({ VAULT_ADDR, VAULT_CAPATH }).tls?.ca).toHaveLength(1);
  expect(warnings.mock.calls).toEqual([
    [
      expect.stringContaining('VAULT_CAPATH: new.pem has a damaged certificate'),
      { code: 'VAULT_LIFECYCLE_TLS' },
    ],
  ]);
});

/** Logs in to a fake with the AppRole `app` and the user `ada`. Returns the error's message if that fails. */
async function logIn(method: () => AuthMethod, password = 'CANARY'): Promise<string> {
  const { url, transport } = createFakeVault({ flavor: 'openbao-2.7', rootToken: 'root' });
  const vault = new VaultClient({ address: url, transport });
  const root = vault.withToken('root');
  for (const type of ['approle', 'userpass']) await root.sys.auth.enable(type, { type });
  await root.write('auth/approle/role/app', { role_id: 'app' });
  await root.write('auth/approle/role/app/custom-secret-id', { secret_id: 'CANARY' });
  await root.write('auth/userpass/users/ada', { password });
  try {
    await (await openSession(vault, method())).close();
    return 'logged in';
  } catch (error) {
    expect(inspect(error, { depth: 9, showHidden: true })).not.toContain('CANARY');
    return (error as Error).message;
  }
}
