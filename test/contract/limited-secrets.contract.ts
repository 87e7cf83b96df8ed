import https from 'node:https';
import { inspect } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { database, transit } from '../../src/engines/index.ts';
import { openSession, Secret, tokenMethod, VaultClient } from '../../src/index.ts';
import { copyFolder, secretCache } from '../../src/secrets/index.ts';
import { createCertificateAuthority } from '../servers/certificate-authority.ts';
import { mountLogin } from '../support/logins/describe-login.ts';
import { allowWarnings } from '../support/process-warnings.ts';
import { failure } from './errors.ts';
import { listeningServer } from './listening-server.ts';
import { RawClient } from './raw-client.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

allowWarnings(/NODE_TLS_REJECT_UNAUTHORIZED/);

const [kv, engine] = [unique('kv'), unique('transit')];
let subject: ReadySubject;
let root: VaultClient;

beforeAll(async () => {
  subject = await sharedNode();
  ({ root } = subject);
  await root.sys.mounts.enable(kv, { type: 'kv', options: { version: '2' } });
  await root.sys.mounts.enable(engine, { type: 'transit' });
});

async function tokenFor(path: string, request: object = {}) {
  const policy = unique('user');
  await root.sys.policies.write(policy, `path "${path}" { capabilities = ["read", "update"] }`);
  return (await root.auth.token.create({ policies: [policy], ...request })).client_token;
}

it("a cache rejects a client with each caller's token, and takes one that has a single identity", async () => {
  await root.kv(kv).write('ada', { pin: '1234' });
  const token = await tokenFor(`${kv}/data/ada`);
  const shared = root.withAuthority({ current: () => token });
  for (const client of [shared, shared.withReads('leader')])
    expect((await failure(() => secretCache(client))).code).toBe('INVALID_INPUT');

  await using session = await openSession(shared, tokenMethod(token));
  for (const source of [session, session.vault, shared.withToken(token)]) {
    await using cache = secretCache(source);
    expect(await cache.kv(kv).read('ada')).toMatchObject({ data: { pin: '1234' } });
  }
});

describe('the text of a printed Secret', () => {
  const printed = `${new Secret('new-password')}`;

  it('does not become a password', async () => {
    const mount = await mountLogin(root, 'userpass', { 'users/ada': { password: 'old-password' } });
    const error = await failure(root.write(`auth/${mount}/users/ada`, { password: printed }));
    expect(error.code).toBe('INVALID_INPUT');
    expect((await root.write(`auth/${mount}/login/ada`, { password: 'old-password' })).auth).toBeTruthy();
  });

  it.for([
    { password: printed },
    { db: { passwords: ['a', printed] } },
    { url: `pg://app:${printed}@db/shop` },
  ])('does not replace a secret in %j', async data => {
    const [secrets, path] = [root.kv(kv), unique('app')];
    await secrets.write(path, { password: 'old-password' });
    expect((await failure(secrets.write(path, data))).code).toBe('INVALID_INPUT');
    expect((await failure(secrets.patch(path, data))).code).toBe('INVALID_INPUT');
    expect((await secrets.read(path)).data).toEqual({ password: 'old-password' });
  });

  it('is stored inside a longer text, as a key, and in a copy of stored data', async () => {
    const data = { note: `logs show ${printed}`, json: JSON.stringify({ a: printed }), [printed]: 'key' };
    await root.kv(kv).write('notes', data);
    expect((await root.kv(kv).read('notes')).data).toEqual(data);

    await new RawClient(subject).write(`${kv}/data/from/app`, { data: { pin: printed } });
    await copyFolder(root, { from: { mount: kv, path: 'from' }, to: { mount: kv, path: 'to' } });
    expect((await root.kv(kv).read('to/app')).data).toEqual({ pin: printed });
  });
});

describe('transit', () => {
  async function key(request: object = {}) {
    const name = unique('key');
    await transit(root, engine).keys.create(name, request);
    return name;
  }

  it('encrypts no item whose binding is misnamed', async () => {
    const [keys, name] = [transit(root, engine), await key()];
    const misnamed = keys.encryptMany(name, [{ plaintext: 'a', associatedData: 'row 1' }]);
    expect((await failure(misnamed.next())).message).toContain('"associated_data"');

    const { value } = await keys
      .encryptMany(name, [{ plaintext: 'a', associated_data: 'row 1', id: 1, keyVersion: 1 }])
      .next();
    await failure(keys.decrypt(name, value!.value));
    expect(await keys.decryptText(name, value!.value, { associated_data: 'row 1' })).toBe('a');
  });

  it('rejects a context that the key would ignore, and still decrypts what was encrypted with one', async () => {
    const [keys, name] = [transit(root, engine), await key()];
    const context = 'tenant 1';
    for (const call of [
      () => keys.encrypt(name, 'a', { context }),
      () => keys.encryptMany(name, [{ plaintext: 'a', context }]).next(),
      () => keys.generateDataKey(name, { context }),
    ])
      expect((await failure(call)).message).toContain('is not derived');

    const body = { plaintext: btoa('old'), context: btoa(context) };
    const { data } = await new RawClient(subject).write(`${engine}/encrypt/${name}`, body);
    expect(await keys.decryptText(name, String(data['ciphertext']), { context })).toBe('old');
  });

  it('binds the ciphertext of a single-use token to its context', async () => {
    const name = await key({ derived: true });
    const once = root.withToken(await tokenFor(`${engine}/encrypt/${name}`, { num_uses: 1 }));
    const ciphertext = await transit(once, engine).encrypt(name, 'a', { context: 'tenant 1' });
    await failure(transit(root, engine).decrypt(name, ciphertext, { context: 'tenant 2' }));
    expect(await transit(root, engine).decryptText(name, ciphertext, { context: 'tenant 1' })).toBe('a');
  });

  it('throws if a key stays exportable', async () => {
    const { keys } = transit(root, engine);
    const [open, closed] = [await key({ exportable: true }), await key()];
    for (const call of ['create', 'configure'] as const) {
      expect((await failure(keys[call](open, { exportable: false }))).message).toContain('exportable true');
      await keys[call](closed, { exportable: false });
    }
    await failure(root.read(`${engine}/export/encryption-key/${closed}`));
  });
});

it("a host's agent cannot turn verification off, and can add a CA", async () => {
  const authority = createCertificateAuthority();
  const address = await listeningServer(authority);
  const { request } = https;
  let agent = new https.Agent();
  const host = vi
    .spyOn(https, 'request')
    .mockImplementation(((options: object, ...rest: []) => request({ ...options, agent }, ...rest)) as never);
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  onTestFinished(() => {
    host.mockRestore();
    vi.unstubAllEnvs();
  });
  const status = async (options: object = {}) =>
    await new VaultClient({ address, ...options }).sys.sealStatus();

  expect((await failure(status())).message).toContain('certificate');
  expect((await failure(status({ tls: { checkServerIdentity() {} } }))).code).toBe('INVALID_INPUT');
  await status({ tls: { insecureSkipVerify: true } });
  await status({ tls: { ca: authority.caPem } });
  agent = new https.Agent({ ca: authority.caPem });
  await status();
  expect(host).toHaveBeenCalled();
});

describe('an error', () => {
  const everyForm = (error: Error) =>
    `${error.message} ${JSON.stringify(error)} ${inspect(error, { depth: 9 })}`;

  it('hides a secret ID that was passed as an accessor', async () => {
    const roles = root.auth.approle(await mountLogin(root, 'approle', { 'role/app': { token_ttl: 60 } }));
    const { secret_id } = await roles.createSecretId('app');
    const error = await failure(roles.destroySecretIdAccessor('app', secret_id));
    expect(everyForm(error)).not.toContain(secret_id);
    expect(error.message).toContain('failed to find accessor entry');
  });

  it('of a login keeps words that are parts of the password', async () => {
    const mount = await mountLogin(root, 'userpass', { 'users/ada': { password: 'right-password' } });
    const error = await failure(root.write(`auth/${mount}/login/ada`, { password: 'pass@user:name@1' }));
    expect(error.message).toContain('invalid username or password');
  });

  const inUrl = (password: string) => ({
    plugin_name: 'postgresql-database-plugin',
    connection_url: `postgresql://vault:${password}@127.0.0.1:0/shop`,
  });

  it.for([
    inUrl('TealOtterLamp47#'),
    inUrl('TealOtterLamp47/q='),
    inUrl('Lamp%zzTealOtterLamp47'),
    {
      plugin_name: 'mysql-database-plugin',
      connection_url: '{{username}}:{{password}}@tcp(127.0.0.1:0)',
      username: 'vault',
      password: new Secret('TealOtterLamp47/q='),
    },
  ])('hides every part of the password for $connection_url', async connection => {
    const mount = unique('database');
    await root.sys.mounts.enable(mount, { type: 'database' });
    const error = await failure(database(root, mount).writeConnection('shop', connection));
    expect(everyForm(error)).not.toMatch(/TealOtter|%zz/);
    expect(error.message).toContain('error creating database object');
  });
});
