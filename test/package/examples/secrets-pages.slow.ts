/** Runs programs of the guides to secrets, engines and the API, and their recipes, against the fake. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { programOf } from '../../e2e/long/manual-on-terminal.ts';
import { blockOf } from './migration-pages.ts';
import { editedProgram, runOnFake } from './run-on-fake.ts';

const recipe = (name: string): string => readFileSync(`examples/recipes/${name}`, 'utf8');
const secrets = (heading: string): string => blockOf('secrets.md', `## ${heading}`).code;
const transitSetUp = blockOf('engines.md', '## Encrypt and sign').code;
const pkiSetUp = programOf('engines.md', 'generateRoot');
const databaseSetUp = editedProgram('database.md', 'rotateRoot', { '@db/': '@127.0.0.1/' });

test.for([
  ['How to read or write', '', 'app 2'],
  [
    'Prevent lost updates',
    "console.log(Object.keys((await kv.get('app/db')).data).sort().join())",
    'port,user',
  ],
  ['Load and validate', '', '2'],
  ['Watch a secret', "await vault.kv('secret').write('app/db', { user: 'new' }); await watch.check()", '2'],
  ['Cache', 'console.log(data.user)', 'old'],
] as const)(
  'the program under "%s" in docs/secrets.md prints its result',
  async ([heading, after, output]) => {
    expect(await runOnFake(`${secrets(heading)}\n${after}`)).toBe(output);
  },
);

test('the transit program of docs/engines.md decrypts what it has encrypted', async () => {
  expect(await runOnFake(transitSetUp)).toBe('4111 1111 1111 1111');
});

test('envelope-encryption.ts decrypts what it has encrypted, and rejects changed data', async () => {
  const output = await runOnFake(`${transitSetUp}\n${recipe('envelope-encryption.ts')}
    const envelope = await encrypt(engine, Buffer.from('large'));
    console.log(String(await decrypt(engine, envelope)));
    envelope.body[0] ^= 1;
    await decrypt(engine, envelope).catch(error => console.log(error.message));`);
  expect(output).toMatch(/\nlarge\n.*unable to authenticate data$/);
});

test('custom-login.ts sends a rejected password only once, and logs in with the next one', async () => {
  const output = await runOnFake(`${recipe('custom-login.ts')}
    import { openSession, VaultClient } from '@org/vault-lifecycle';
    import { fromEnv } from '@org/vault-lifecycle/node';
    await vault.sys.auth.enable('userpass', { type: 'userpass' });
    await vault.write('auth/userpass/users/ada', { password: 'right' });
    let password = 'wrong';
    const method = userpass('ada', async () => password);
    const open = () => openSession(new VaultClient(fromEnv()), method);
    for (const _ of [1, 2]) await open().catch(error => console.log(error.message.includes('rejected already')));
    password = 'right';
    console.log((await open()).health().state);`);
  expect(output).toBe('false\ntrue\nfresh');
});

const oldFolder = `await vault.sys.mounts.enable('old', { type: 'kv' });
  await vault.kv1('old').write('apps/db', { user: 'moved' });`;
const teamPki = `await vault.sys.mounts.enable('team/pki', { type: 'pki' });
  await vault.write('team/pki/root/generate/internal', { common_name: 'Root' });
  await vault.write('team/pki/roles/web', { allow_any_name: true, ttl: '1h' });
  import { X509Certificate } from 'node:crypto';`;
const userAda = `const password = 'right';
  await vault.sys.auth.enable('userpass', { type: 'userpass' });
  await vault.write('auth/userpass/users/ada', { password });`;

// biome-ignore format: a table
test.for([
  ['secrets.md', 'moveFolder', oldFolder, "(await vault.kv('secret').get('team/apps/db')).data.user, await vault.kv1('old').list('apps')", /^moved \[\]$/],
  ['secrets.md', 'LeaseSet', databaseSetUp, 'login.username, user.leaseId', /^v-approle-app-\S+ database\/creds\/app\//],
  ['database.md', 'writeStaticRole', databaseSetUp, '(await user.ready()).username', /^reports$/],
  ['engines.md', 'encryptMany', transitSetUp, '', /\n7 vault:v1:\S+$/],
  ['engines.md', 'generateRoot', '', "(await vault.read('pki/cert/' + issued.serial_number)).data.revocation_time", /^[1-9]\d+$/],
  ['api.md', 'team/pki', teamPki, 'new X509Certificate(data.certificate).subject', /^CN=app\.example$/],
  ['api.md', 'vault.list', databaseSetUp + userAda, 'data.username, auth.metadata.username, keys', /^v-approle-app-\S+ ada \[ 'db' \]$/],
  ['errors.md', 'error.unsent', 'console.error = console.log;', '', /^\w+ 400 POST .*\nread the secret before you retry$/],
] as const)('the program of %s with "%s" has its effect', async ([page, words, setUp, result, expected]) => {
  expect(await runOnFake(`${setUp}\n${programOf(page, words)}\nconsole.log(${result});`)).toMatch(expected);
});

const onLoopback = {
  'httpsServer(': 'const server = httpsServer(',
  '.listen(8443);': `.listen(0, '127.0.0.1');
    import { once } from 'node:events';
    await once(server, 'listening');
    const url = 'https://127.0.0.1:' + server.address().port, servername = 'app.example.com';`,
};

test('the HTTPS server of docs/engines.md presents a certificate of the PKI engine', async () => {
  const output = await runOnFake(`${pkiSetUp}${editedProgram('engines.md', "'hello'", onLoopback)}
    import { get } from 'node:https';
    const [response] = await once(get(url, { ca: issued.issuing_ca, servername }), 'response');
    console.log(String(await response.toArray()));
    server.close();`);
  expect(output).toMatch(/type: 'issued'.*\nhello$/ms);
});

test('the mTLS program of docs/engines.md authenticates its client', async () => {
  const program = editedProgram('engines.md', 'httpsAgent', {
    ...onLoopback,
    "'https://billing.example.com:8443', {": 'url, { servername,',
  });
  const output = await runOnFake(`${pkiSetUp}${program}
    const [{ socket }] = await once(server, 'request');
    console.log(socket.authorized, socket.getPeerCertificate().subject.CN);
    server.close();`);
  expect(output).toBe('true app.example.com');
});

test('the SSH program of docs/engines.md saves a certificate for its principal', async () => {
  const program = `await vault.sys.mounts.enable('ssh', { type: 'ssh' });
    await ssh(vault).generateCa({ key_type: 'ed25519' });
    ${programOf('engines.md', 'signed_key')}
    console.log(await readFile('id_ed25519-cert.pub', 'utf8'));`;
  const publicKey = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}\n`;
  const [type, body = ''] = (await runOnFake(program, { 'id_ed25519.pub': publicKey })).split(' ');
  expect(type).toBe('ssh-ed25519-cert-v01@openssh.com');
  expect(atob(body)).toContain('\0\0\0\x03ada');
});

test("the process.env line of docs/migration.md sets only the schema's variables that are unset", async () => {
  const output = await runOnFake(`
    await vault.kv('secret').write('orders/env', { DATABASE_USER: 'orders', GREETING: 'stored', OTHER: 'a' });
    Object.assign(process.env, { ROLE_ID: 'app', SECRET_ID: 'test', GREETING: 'inherited' });
    ${programOf('migration.md', 'loadConfig')}
    ${blockOf('migration.md', '### Populate').code}
    console.log(process.env.DATABASE_USER, process.env.GREETING, process.env.OTHER);`);
  expect(output).toBe('orders: stored\norders inherited undefined');
});
