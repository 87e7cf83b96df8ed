/** Runs programs of docs/secrets.md, docs/engines.md and their recipes against the fake. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';
import { testFolder } from '../../unit/audit/logs.ts';
import { blockOf, outputOf } from './migration-pages.ts';

const recipe = (name: string): string => readFileSync(`examples/recipes/${name}`, 'utf8');
const secrets = (heading: string): string => blockOf('secrets.md', `## ${heading}`).code;
const transitSetUp = blockOf('engines.md', '## Encrypt and sign').code;

/** Returns what a program prints. Its `session` and `vault` come from the database recipes' AppRole login. */
async function run(program: string): Promise<string> {
  await using fake = createFakeVault();
  fake.seed({
    kv: { 'secret/app/db': { user: 'old' }, 'secret/common': { port: '1' }, 'secret/orders': { port: '2' } },
    policies: { all: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }' },
    approle: { app: { role_id: 'app', secret_id: 'test', token_policies: ['all'] } },
  });
  const { url } = await fake.listen();
  const code = `${recipe('database/session.js')} const { vault } = session;\n${program}\nawait session.close();`;
  const env = { VAULT_ADDR: url, VAULT_ROLE_ID: 'app', VAULT_SECRET_ID: 'test' };
  return await outputOf({ language: 'ts', code }, { folder: testFolder(), env });
}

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
    expect(await run(`${secrets(heading)}\n${after}`)).toBe(output);
  },
);

test('the rewrap program of docs/engines.md saves a ciphertext of the new key version', async () => {
  const output = await run(`${transitSetUp}
    const rows = [{ id: 7, ciphertext }], save = console.log;
    ${blockOf('engines.md', '### Rotate a key').code.replaceAll(/^(?:import|declare) .*/gm, '')}`);
  expect(output).toMatch(/^4111 1111 1111 1111\n7 vault:v2:/);
});

test('envelope-encryption.ts decrypts what it has encrypted, and rejects changed data', async () => {
  const output = await run(`${transitSetUp}\n${recipe('envelope-encryption.ts')}
    const envelope = await encrypt(engine, Buffer.from('large'));
    console.log(String(await decrypt(engine, envelope)));
    envelope.body[0] ^= 1;
    await decrypt(engine, envelope).catch(error => console.log(error.message));`);
  expect(output).toMatch(/\nlarge\n.*unable to authenticate data$/);
});

test('custom-login.ts sends a rejected password only once, and logs in with the next one', async () => {
  const output = await run(`${recipe('custom-login.ts')}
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
