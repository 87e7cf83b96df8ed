/** Runs the short programs of the guides to testing, monitoring and policies against a fake in their own process. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { edited } from '../../support/edited.ts';
import { testFolder } from '../../unit/audit/logs.ts';
import { blockOf, outputOf } from './migration-pages.ts';

/** The variables that a page may assume. They are globals, so that a program can declare its own. */
const given = `
  import * as sdk from '@org/vault-lifecycle';
  import * as testing from '@org/vault-lifecycle/testing';
  {
    const fake = testing.createFakeVault({ url: 'http://vault.invalid', storage: 'raft' });
    fake.seed({
      auth: { userpass: 'userpass' },
      policies: { app: 'path "*" { capabilities = ["read", "list", "update"] }' },
      approle: { app: { role_id: 'app', secret_id: 'app-secret', token_ttl: '1h', token_policies: ['app'] } },
    });
    const vault = new sdk.VaultClient(fake.clientOptions);
    const session = await sdk.openSession(vault, sdk.appRole({ roleId: 'app', secretId: 'app-secret' }));
    Object.assign(globalThis, { fake, vault, session });
  }`;

function run(code: string): Promise<string> {
  const folder = testFolder();
  writeFileSync(join(folder, 'shop.hcl'), 'path "sys/leases/renew" { capabilities = ["create"] }');
  return outputOf({ language: 'ts', code: `${given}\n${code}` }, { folder, env: {} });
}

// biome-ignore format: a table
test.for([
  ['testing.md', 'Unlike a mock', 'data.password', /^correct horse$/],
  ['testing.md', '## Test token expiry', "fake.requests.match({ path: 'auth/token/renew-self' }).length", /^[1-9]$/],
  ['testing.md', '## Test failover', 'cluster.leader().id', /^node[23]$/],
  ['testing.md', '## Stub an engine', "(await vault.read('rabbitmq/creds/app')).data.username", /^app$/],
  ['monitoring.md', '## Health checks', '', /^critical TOK-1 /m],
  ['monitoring.md', '### Grant the permissions', "await vault.sys.policies.list()", /'survey'/],
  ['policies.md', 'Find permission problems', "fake.requests.match({ path: 'sys/capabilities-self' }).length", /^1$/],
  ['policies.md', '## Lint a policy', '', /^1 .*update/],
  ['policies.md', '## Generate a least', '', /^path "secret\/data\/shop\/config"/],
  ['policies.md', '### Manage entities', "(await entities.read('ada')).group_ids.length", /^1$/],
] as const)('the program of %s after "%s" runs', async ([page, words, result, expected]) => {
  expect(await run(`${blockOf(page, words).code}\nconsole.log(${result});`)).toMatch(expected);
});

test('the exporter of monitoring.md serves Prometheus metrics', async () => {
  const scrape = `{
    if (!server.listening) await new Promise(resolve => server.once('listening', resolve));
    const response = await fetch('http://127.0.0.1:' + server.address().port);
    console.log(response.headers.get('content-type'), await response.text());
    server.close();
    break;
  }`;
  const code = edited('the exporter', blockOf('monitoring.md', '## Alerts and Prometheus').code, {
    'createServer(': 'const server = createServer(',
    '9410': '0',
    'console.log(event);': scrape,
  });
  expect(await run(code)).toMatch(/^text\/plain; version=0\.0\.4 .*^vault_watch_node_state\{/ms);
});
