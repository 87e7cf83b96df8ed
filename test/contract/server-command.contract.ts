// @module-tag heavy

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { serverBinary } from '../servers/flavors.ts';
import { freePort } from '../servers/free-port.ts';
import { waitUntil } from '../servers/wait-until.ts';
import { workshop } from '../unit/node/certificates/tools.ts';
import { responseError } from './errors.ts';
import { fact } from './facts.ts';
import { target } from './target.ts';
import { fakeFlavorOf } from './target-ids.ts';

type Env = Record<string, string>;

/** Runs the command until it exits or the test ends. Returns the exit code. */
async function run(args: string[], env: Env, print: (text: string) => void): Promise<number> {
  const { flavor } = target();
  if (flavor !== undefined) {
    const child = spawn(serverBinary(flavor), args, { env });
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', print);
    const closed = once(child, 'close');
    onTestFinished(async () => {
      child.kill('SIGKILL');
      await closed;
    });
    return (await closed)[0];
  }
  const ended = new Promise<'SIGTERM'>(resolve => onTestFinished(() => resolve('SIGTERM')));
  const { launch } = await import('../../src/testing/launcher/launch.ts');
  return await launch('vault', args, {
    env: { ...env, VAULT_FAKE_FLAVOR: fakeFlavorOf(target()) },
    input: async () => '',
    out: print,
    err: print,
    signal: () => ended,
  });
}

/** The outcome is `started`, or the exit code and the output. `API`, `PORT` and `FOLDER` are placeholders. */
async function server(settings: string, env: Env = {}): Promise<{ address: string; outcome: string }> {
  const { folder } = workshop();
  const host = `127.0.0.1:${await freePort()}`;
  const config = `${settings}
api_addr = "http://API"
disable_mlock = true
listener "tcp" {
  address = "API"
  cluster_address = "127.0.0.1:PORT"
  tls_disable = true
}`;
  const file = join(folder, 'server.hcl');
  writeFileSync(
    file,
    config
      .replaceAll('API', host)
      .replaceAll('PORT', `${await freePort()}`)
      .replace('FOLDER', JSON.stringify(folder)),
  );
  let output = '';
  const outcome = await new Promise<string>((resolve, reject) => {
    run(['server', '-config', file], { ...env, HOME: folder }, text => {
      output += text;
      if (output.includes('server started')) resolve('started');
    }).then(code => resolve(`${code} ${output}`), reject);
  });
  return { address: `http://${host}`, outcome };
}

it.each([
  ['127.0.0.1:PORT', /^1 .*Error parsing cluster address .*: invalid URI for request/s],
  ['localhost', /^1 .*invalid URI for request/s],
  ['https://127.0.0.1:port', /^1 .*invalid port ":port" after host/s],
  ['https://[::1]:1:2', /^1 .*invalid port ":1:2" after host/s],
  ['http://API', /^1 .*used for both API and cluster addresses/s],
  ['', /^1 .*cluster address must be set/is],
  ['https://{{ `127.0.0.1`:PORT', /^1 /],
  ['https://[::1]:PORT', /^started$/],
  ['tcp://::1:PORT', /^started$/],
  ['localhost:PORT', /^started$/],
  ['https://{{ `127.0.0.1` }}:PORT', /^started$/],
])('a raft server with the cluster_addr %j has the outcome %s', async (address, expected) => {
  const { outcome } = await server(`storage "raft" { path = FOLDER }\ncluster_addr = "${address}"`);
  expect(outcome).toMatch(expected);
});

it.each(['https://::1:PORT', 'HTTP://127.0.0.1:1:PORT'])(
  'newer servers reject the extra colons of the cluster_addr %j',
  async address => {
    const { outcome } = await server(`storage "raft" { path = FOLDER }\ncluster_addr = "${address}"`);
    expect(outcome).toMatch(fact('extraColonsInClusterAddress'));
  },
);

it('a server without HA checks only the cluster address of the environment, unless clustering is disabled', async () => {
  const inmem = 'storage "inmem" {}\n';
  const env = { VAULT_CLUSTER_ADDR: 'localhost' };
  expect((await server(`${inmem}cluster_addr = "localhost"`)).outcome).toBe('started');
  expect((await server(inmem, env)).outcome).toContain('Error parsing cluster address localhost');
  expect((await server(`${inmem}disable_clustering = true`, env)).outcome).toBe('started');
});

it('max_entry_size raises the limit of a value', async () => {
  const { address } = await server(`cluster_addr = "https://127.0.0.1:PORT"
storage "raft" {
  path = FOLDER
  performance_multiplier = 1
  max_entry_size = 2000000
}`);
  const vault = new VaultClient({ address });
  const { keys, root_token } = await vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
  await vault.sys.unseal({ key: keys[0] as string });
  await waitUntil('the node is active', async () => (await vault.sys.health()).state === 'active');
  const write = (bytes: number) =>
    vault.withToken(root_token).write('cubbyhole/large', { a: '<'.repeat(bytes / 6) });
  await write(1_900_000);
  await responseError('PAYLOAD_TOO_LARGE', write(2_000_000));
});

it.each([
  ['48h', '0h', 48, 768],
  ['0', '1000h', 768, 1000],
  ['0s', '0s', 768, 768],
  ['1h', '2h', 1, 2],
])(
  'default_lease_ttl = %j and max_lease_ttl = %j give a login %i hours, and a token at most %i',
  async (ttl, maxTtl, hours, maxHours) => {
    const settings = `storage "inmem" {}\ndefault_lease_ttl = "${ttl}"\nmax_lease_ttl = "${maxTtl}"`;
    const vault = new VaultClient({ address: (await server(settings)).address });
    const { keys, root_token } = await vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
    await vault.sys.unseal({ key: keys[0] as string });
    const root = vault.withToken(root_token);
    const password = 'correct-horse-battery';
    await root.sys.auth.enable('userpass', { type: 'userpass' });
    await root.write('auth/userpass/users/ada', { password });
    const login = await vault.write('auth/userpass/login/ada', { password });
    expect(login.auth?.lease_duration).toBe(hours * 3600);
    const longest = await root.write('auth/token/create', { policies: ['default'], ttl: '2000h' });
    expect(longest.auth?.lease_duration).toBe(maxHours * 3600);
  },
);
