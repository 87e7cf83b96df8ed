import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { VaultClient } from '@org/vault-lifecycle';
import { createFakeVault } from '@org/vault-lifecycle/testing';
import { exportSPKI, generateKeyPair, SignJWT } from 'jose';

test('the pod logs in with its service account, passes its probes, and leaves no token', async context => {
  await using fake = createFakeVault({ rootToken: 'root' });
  fake.seed({
    policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
    kv: { 'secret/app': { greeting: 'hello' } },
  });
  const { url } = await fake.listen();
  const { publicKey, privateKey } = await generateKeyPair('RS256');
  const admin = new VaultClient({ address: url, token: 'root' });
  await admin.sys.auth.enable('kubernetes', { type: 'kubernetes' });
  await admin.write('auth/kubernetes/config', {
    kubernetes_host: 'https://kubernetes.example', // the fake never calls it
    pem_keys: [await exportSPKI(publicKey)],
  });
  await admin.write('auth/kubernetes/role/app', {
    bound_service_account_names: ['app'],
    bound_service_account_namespaces: ['shop'],
    audience: 'vault',
    token_policies: ['app'],
  });

  const folder = mkdtempSync(join(tmpdir(), 'pod-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const account = { namespace: 'shop', serviceaccount: { name: 'app', uid: '1' } };
  const token = new SignJWT({ aud: ['vault'], 'kubernetes.io': account }).setProtectedHeader({
    alg: 'RS256',
  });
  writeFileSync(join(folder, 'token'), await token.setIssuedAt().setExpirationTime('10m').sign(privateKey));

  const pod = spawn(process.execPath, ['--import', 'tsx', 'main.ts'], {
    env: { VAULT_ADDR: url, TOKEN_FILE: join(folder, 'token'), HOST: '127.0.0.1', PORT: '0' },
  });
  context.after(() => pod.kill('SIGKILL'));
  const [line] = await Promise.race([once(pod.stdout, 'data'), text(pod.stderr).then(assert.fail)]);
  const get = (path: string) => fetch(`http://127.0.0.1:${JSON.parse(line).port}${path}`);
  assert.equal((await get('/healthz')).status, 200);
  assert.equal((await get('/readyz')).status, 200);
  assert.equal(await (await get('/')).text(), 'hello');

  pod.kill('SIGTERM');
  assert.deepEqual(await once(pod, 'exit'), [0, null]);
  assert.ok(fake.inspect.tokens().every(({ policies }) => !policies.includes('app')));
});
