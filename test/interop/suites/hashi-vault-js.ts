/**
 * Runs the tests that ship inside the npm package hashi-vault-js 0.5.1, as far as they are about what the fake does,
 * against the launcher and the real servers, and prints how many pass.
 *
 *   npx tsx test/interop/suites/hashi-vault-js.ts [fake-bao fake-vault openbao-2.7.2 openbao-2.6.2 vault-1.21.4]
 *
 * Installs the package and jest from npm into a temporary folder. Knows what the tests want to find on the server; the
 * fake does not.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  compareWithReal,
  kindsFrom,
  type ServerKind,
  type ServerUnderTest,
  startServerUnderTest,
} from './server-under-test.ts';

const suites = ['KV', 'Token', 'Userpass', 'SysApi', 'AppRole', 'Seal'];
const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));

try {
  writeFileSync(join(folder, 'package.json'), '{"private":true,"type":"module"}');
  execFileSync('npm', ['install', '--silent', '--no-audit', '--no-fund', 'hashi-vault-js@0.5.1', 'jest@29'], {
    cwd: folder,
    stdio: 'inherit',
  });
  // Jest ignores tests inside node_modules, so they run from a copy.
  const suite = join(folder, 'suite');
  execFileSync('cp', ['-r', join(folder, 'node_modules', 'hashi-vault-js'), suite]);
  writeFileSync(
    join(suite, 'jest.config.json'),
    '{"testEnvironment":"node","transform":{},"testTimeout":30000}',
  );
  const results = new Map<ServerKind, readonly string[]>();
  for (const kind of kindsFrom(process.argv.slice(2))) {
    await using server = await startServerUnderTest(kind, true);
    const env = await prepare(server);
    const counts: Record<string, string> = {};
    const failed: string[] = [];
    let [passed, total] = [0, 0];
    for (const name of suites) {
      const jest = join(folder, 'node_modules/jest/bin/jest.js');
      const args = [
        '--config',
        'jest.config.json',
        '--silent',
        '--verbose',
        '--forceExit',
        `tests/${name}.test.js`,
      ];
      // Jest's JSON report fails on circular errors, so the text output is parsed.
      const { stderr } = spawnSync(process.execPath, ['--experimental-vm-modules', jest, ...args], {
        cwd: suite,
        env: { ...process.env, ...env },
        encoding: 'utf8',
      });
      const bad = [...stderr.matchAll(/^ *\u2715 (.*?)(?: \(\d+ ms\))?$/gm)].map(
        ([, title]) => `${name}: ${title}`,
      );
      const good = [...stderr.matchAll(/^ *\u2713 /gm)].length;
      if (good + bad.length === 0) throw new Error(`${name}: no test ran:\n${stderr}`);
      failed.push(...bad);
      passed += good;
      total += good + bad.length;
      counts[name] = `${good}/${good + bad.length}`;
    }
    console.log(`${kind}: ${passed} of ${total}`, counts);
    for (const name of failed) console.log(`  failed: ${name}`);
    results.set(kind, failed);
  }
  compareWithReal(results);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/** Does what the package's own setup script does, except for features that the fake lacks. */
async function prepare({
  call,
  rootToken,
  unsealKeys,
  url,
  ...files
}: ServerUnderTest): Promise<NodeJS.ProcessEnv> {
  const everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
  for (const policy of ['admin', 'provisioner', 'knight-vault']) {
    await call('PUT', `sys/policies/acl/${policy}`, { policy: everything });
  }
  await call('POST', 'sys/mounts/knight', { type: 'kv', options: { version: '2' } });
  await call('POST', 'sys/auth/approle', { type: 'approle' });
  await call('POST', 'auth/approle/role/knight', {
    secret_id_ttl: '720h',
    token_ttl: '12h',
    token_max_ttl: '12h',
    policies: 'admin',
  });
  await call('POST', 'auth/token/roles/knight', {
    token_explicit_max_ttl: 43_200,
    allowed_policies: 'knight-vault',
  });
  await call('POST', 'sys/auth/userpass', { type: 'userpass' });
  await call('POST', 'auth/userpass/users/nathan.hale', { password: 'r3s1st@anc3', policies: 'admin' });
  const role = (await call('GET', 'auth/approle/role/knight/role-id')) as unknown as {
    data: { role_id: string };
  };
  const secret = (await call('POST', 'auth/approle/role/knight/secret-id')) as unknown as {
    data: { secret_id: string };
  };
  const token = async (policy: string): Promise<string> => {
    const created = (await call('POST', 'auth/token/create', { policies: [policy] })) as unknown as {
      auth: { client_token: string };
    };
    return created.auth.client_token;
  };
  return {
    ROLE_ID: role.data.role_id,
    SECRET_ID: secret.data.secret_id,
    VAULT_ROOT_TOKEN: rootToken,
    VAULT_ADMIN_TOKEN: await token('admin'),
    VAULT_PROV_TOKEN: await token('provisioner'),
    VAULT_KNIGHT_TOKEN: await token('knight-vault'),
    VAULT_UNSEAL_KEY1: unsealKeys[0],
    VAULT_UNSEAL_KEY2: unsealKeys[1],
    VAULT_UNSEAL_KEY3: unsealKeys[2],
    CLIENT_CERT: files.certFile,
    CLIENT_KEY: files.keyFile,
    CA_CERT: files.caFile,
    VAULT_URL: `${url}/v1`,
    ROOT_PATH: 'knight',
    APPROLE: 'knight',
    USERPASS_USER: 'nathan.hale',
    USERPASS_PASS: 'r3s1st@anc3',
  };
}
