import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { VaultClient } from '@org/vault-lifecycle';
import { createFakeVault } from '@org/vault-lifecycle/testing';
import { exportSPKI, generateKeyPair, SignJWT } from 'jose';

const fake = createFakeVault({ rootToken: 'root' });
fake.seed({
  policies: { deploy: 'path "secret/data/deploy" { capabilities = ["read"] }' },
  kv: { 'secret/deploy': { key: 'first\n100%' } },
});
const { url, close } = await fake.listen();
after(() => close());

const { publicKey, privateKey } = await generateKeyPair('RS256');
const admin = new VaultClient({ address: url, token: 'root' });
await admin.sys.auth.enable('jwt', { type: 'jwt' });
await admin.write('auth/jwt/config', { jwt_validation_pubkeys: [await exportSPKI(publicKey)] });
await admin.write('auth/jwt/role/deploy', {
  role_type: 'jwt',
  user_claim: 'sub',
  bound_audiences: ['vault'],
  bound_subject: 'repo:acme/shop:ref:refs/heads/main',
  token_policies: ['deploy'],
});

const idToken = (branch: string) =>
  new SignJWT({ aud: 'vault', sub: `repo:acme/shop:ref:refs/heads/${branch}` })
    .setProtectedHeader({ alg: 'RS256' })
    .setIssuedAt()
    .setExpirationTime('5m')
    .sign(privateKey);

function job(env: Record<string, string>, code: string) {
  const args = ['--import', 'tsx', 'with-secrets.ts', process.execPath, '-p', code];
  return promisify(execFile)(process.execPath, args, { env: { VAULT_ADDR: url, ...env } });
}

test('the command gets the secret but not the JWT, and no token is left', async () => {
  const code = 'JSON.stringify([process.env.DEPLOY_KEY, process.env.VAULT_ID_TOKEN])';
  const { stdout } = await job({ VAULT_ID_TOKEN: await idToken('main') }, code);
  assert.deepEqual(JSON.parse(stdout), ['first\n100%', null]);
  assert.ok(fake.inspect.tokens().every(({ policies }) => !policies.includes('deploy')));
});

test('on another branch the command does not run', async () => {
  await assert.rejects(job({ VAULT_ID_TOKEN: await idToken('feature') }, '1'), {
    stdout: '',
    stderr: /subject/,
  });
});

test('on GitHub it asks for the JWT, masks the secret, and exits as the command does', async () => {
  await using github = createServer(async ({ url, headers }, response) => {
    const allowed = url === '/?job=1&audience=vault' && headers.authorization === 'Bearer runner';
    response.writeHead(allowed ? 200 : 403).end(JSON.stringify({ value: await idToken('main') }));
  });
  await once(github.listen(0, '127.0.0.1'), 'listening');
  const env = {
    GITHUB_ACTIONS: 'true',
    ACTIONS_ID_TOKEN_REQUEST_URL: `http://127.0.0.1:${(github.address() as AddressInfo).port}/?job=1`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'runner',
  };
  await assert.rejects(job(env, 'process.exit(3)'), {
    code: 3,
    stdout: '::add-mask::first\n::add-mask::100%25\n',
  });
});
