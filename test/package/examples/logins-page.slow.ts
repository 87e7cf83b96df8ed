import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { programOf } from '../../e2e/long/manual-on-terminal.ts';
import { startGithubActions } from '../../support/logins/github-actions-stand-in.ts';
import { startKubernetes } from '../../support/logins/kubernetes-stand-in.ts';
import { blockOf, outputOf } from './migration-pages.ts';
import { editedProgram, runOnFake } from './run-on-fake.ts';

it('the GitHub Actions login of fake-jwt-login.ts gets the policy of its role', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'logins-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const code = readFileSync('examples/recipes/fake-jwt-login.ts', 'utf8');
  const output = await outputOf({ language: 'ts', code }, { folder, env: {} });
  expect(output.trim()).toBe("[ 'default', 'deploy' ]");
});

it.for(['GitHub Actions', 'GitLab CI/CD'])('the recipe for %s in docs/logins.md logs in', async heading => {
  const folder = mkdtempSync(join(tmpdir(), 'logins-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { issuer, environment } = await startGithubActions();
  await using fake = createFakeVault();
  const { url } = await fake.listen();
  fake.setJwks('https://token.actions.githubusercontent.com', issuer.jwks);
  const root = new VaultClient({ address: url, token: fake.keys.root });
  await root.sys.auth.enable('jwt', { type: 'jwt' });
  const setUp = blockOf('logins.md', 'Bind the role').code.replaceAll('\\\n', '');
  for (const [, path = '', fields = ''] of setUp.matchAll(/^vault write (\S+) +(.*)/gm))
    await root.write(path, Object.fromEntries(fields.split(/ +/).map(field => field.split('='))));

  // The GitLab recipe differs only in where the ID token comes from, so it can use the same role.
  const VAULT_ID_TOKEN = issuer.sign({
    iss: 'https://token.actions.githubusercontent.com',
    aud: 'vault',
    sub: 'repo:acme/shop:ref:refs/heads/main',
  });
  const env = { VAULT_ADDR: url, ...(heading === 'GitHub Actions' ? environment : { VAULT_ID_TOKEN }) };
  const github = blockOf('logins.md', '## GitHub Actions').code;
  const gitlab = github
    .replaceAll('githubActionsIdToken', 'envCredential')
    .replace("{ audience: 'vault' }", "'VAULT_ID_TOKEN'");
  const code = heading === 'GitHub Actions' ? github : gitlab;
  expect(await outputOf({ language: 'ts', code }, { folder, env })).toBe("[ 'default', 'deploy' ]");
});

it("the Kubernetes program of docs/logins.md logs in with the pod's service account", async () => {
  await using kubernetes = await startKubernetes();
  const program = `const admin = globalThis.vault;
    await admin.sys.auth.enable('kubernetes', { type: 'kubernetes' });
    await admin.write('auth/kubernetes/config', ${JSON.stringify(kubernetes.config)});
    await admin.write('auth/kubernetes/role/app', {
      bound_service_account_names: 'shop',
      bound_service_account_namespaces: 'default',
    });
    ${editedProgram('logins.md', 'kubernetes(', { 'serviceAccountToken()': "serviceAccountToken('jwt')" })}
    console.log((await session.vault.auth.token.lookupSelf()).meta.service_account_name);`;
  expect(await runOnFake(program, { jwt: kubernetes.token({ name: 'shop' }) })).toBe('shop');
});

it('the wrapped secret ID of docs/logins.md logs in', async () => {
  const output = await runOnFake(`${programOf('logins.md', 'wrappedSecretId')}
    import { appRole, openSession } from '@org/vault-lifecycle';
    const service = await openSession(vault.withToken(undefined), appRole({ roleId: 'app', secretId }));
    console.log((await service.vault.auth.token.lookupSelf()).meta.role_name);`);
  expect(output).toBe('app');
});

it('the userpass program of docs/logins.md creates a user who logs in with their policy', async () => {
  const output = await runOnFake(`const password = 'correct horse';
    ${programOf('logins.md', 'userpass(')}
    console.log((await ada.vault.auth.token.lookupSelf()).policies.join());`);
  expect(output).toBe('default,operate');
});

it('the rotation of docs/logins.md stores a secret ID that logs in, and destroys the old one', async () => {
  const output = await runOnFake(
    `${programOf('logins.md', 'rotateSecretId')}
    for (const secret_id of [readFileSync('secret-id', 'utf8'), 'test'])
      await vault.auth.approle().login({ role_id: 'app', secret_id })
        .then(() => console.log('logged in'), error => console.log(error.code));`,
    { 'secret-id': 'test\n' },
  );
  expect(output).toBe('logged in\nCREDENTIALS_REJECTED');
});

it('the first program of docs/sessions.md reads a secret, and closes its session', async () => {
  const program = `${programOf('sessions.md', 'appRoleFromEnv')} console.log(data.user, session.health().state);`;
  expect(await runOnFake(program)).toBe('old closed');
});

it("the Vault Agent program of docs/sessions.md uses the token in the agent's sink", async () => {
  const output = await runOnFake(`import { writeFileSync } from 'node:fs';
    writeFileSync('sink', (await globalThis.vault.auth.token.create({ display_name: 'agent' })).client_token);
    const vault = globalThis.vault.withToken(undefined);
    ${editedProgram('sessions.md', 'tokenFile', { '/run/vault/token': 'sink' })}
    console.log((await session.vault.auth.token.lookupSelf()).display_name);`);
  expect(output).toBe('token-agent');
});
