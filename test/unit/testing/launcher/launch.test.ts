import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { needsPosix } from '../../../support/needs-program.ts';
import { type Launched, launcherIn } from './launched.ts';

const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const { serve, run } = launcherIn(folder);

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const addressOf = (launched: Launched): string => /Api Address: (\S+)/.exec(launched.out())?.[1] ?? '';

describe('the vault-fake launcher', () => {
  // The real binaries print these lines for `-version`, `--version`, `-v` and `version` alike.
  test.each([
    [
      'bao',
      {},
      'OpenBao v2.7.2 (9e0a0d3c3504a0a00b45e61355afac5e35c78379), committed 2026-10-26T20:32:27Z\n',
    ],
    ['vault', { VAULT_FAKE_FLAVOR: 'vault-2.0' }, 'Vault v2.0.1, built 2026-05-01T00:00:00Z\n'],
    ['vault', {}, 'Vault v1.21.0, built 2025-10-21T19:12:14Z\n'],
    [
      'vault-fake.js',
      {},
      'OpenBao v2.7.2 (9e0a0d3c3504a0a00b45e61355afac5e35c78379), committed 2026-10-26T20:32:27Z\n',
    ],
    [
      'vault',
      { VAULT_FAKE_FLAVOR: 'openbao-2.6' },
      'OpenBao v2.6.2 (dd9c19c37a878cf4a81b18efb8d6f0599c7da923), committed 2026-08-18T15:48:19Z\n',
    ],
  ])('prints the real version line when it is run as %s with the environment %j', async (name, env, line) => {
    for (const word of ['version', '-version', '--version', '-v']) {
      expect(await run(name, [word], env)).toEqual([0, line]);
    }
  });

  test('exits with 1 for an unknown VAULT_FAKE_FLAVOR', async () => {
    expect(await run('bao', ['version'], { VAULT_FAKE_FLAVOR: 'vault-2' })).toEqual([
      1,
      'VAULT_FAKE_FLAVOR: must be one of openbao-2.7, openbao-2.6, vault-2.0, vault-1.21\n',
    ]);
  });

  test('fails client commands such as kv get with a hint to use the real CLI', async () => {
    expect(await run('vault', ['kv', 'get', 'secret/x'])).toEqual([
      1,
      'vault-fake: the fake has no command "kv", and no other "vault" is on the PATH; install the real CLI, and run it with VAULT_ADDR set to the fake\n',
    ]);
    expect(await run('vault-fake', ['operator', 'init'])).toEqual([
      1,
      'vault-fake: the fake has no command "operator"; run the real bao CLI with BAO_ADDR set to the fake\n',
    ]);
  });
});

describe('server -dev', () => {
  test('prints the startup lines that test tools wait for, and serves requests', async context => {
    const launched = await serve('vault', [
      '-dev',
      '-dev-root-token-id=root',
      '-dev-listen-address=127.0.0.1:0',
    ]);
    expect(launched.out()).toMatch(
      /^==> Vault server configuration:\n\nAdministrative Namespace: \n {13}Api Address: http:/,
    );
    expect(launched.out()).toMatch(
      /\n==> Vault server started! Log data will stream in below:\n\nWARNING! dev mode is enabled! /,
    );
    expect(launched.out()).toMatch(
      /\nUnseal Key: [A-Za-z0-9+/]{43}=\nRoot Token: root\n\nDevelopment mode should NOT be used in production installations!\n\n$/,
    );
    expect(launched.err()).toMatch(/^\d{4}-\d\d-\d\dT[\d:.]+Z \[WARN\] {2}no `api_addr` value specified/);
    expect(launched.err()).toMatch(/Z \[INFO\] {2}core: vault is unsealed\n/);
    const mounts = await fetch(`${addressOf(launched)}/v1/sys/mounts`, {
      headers: { 'X-Vault-Token': 'root' },
    });
    expect(Object.keys((await mounts.json()).data)).toContain('secret/');
    expect(readFileSync(join(folder, '.vault-token'), 'utf8')).toBe('root');
    needsPosix(context, 'file modes');
    expect(statSync(join(folder, '.vault-token')).mode & 0o777).toBe(0o600);
  });

  test.each([
    ['BAO_DEV_ROOT_TOKEN_ID', 'BAO_DEV_LISTEN_ADDRESS'],
    ['VAULT_DEV_ROOT_TOKEN_ID', 'VAULT_DEV_LISTEN_ADDRESS'],
  ])('reads the environment variables %s and %s', async (token, address) => {
    const launched = await serve('bao', ['-dev', '-dev-no-store-token'], {
      [token]: 'mine',
      [address]: '127.0.0.1:0',
    });
    expect(launched.out()).toContain('Root Token: mine\n');
    expect(launched.out()).toContain(`$ export BAO_ADDR='${addressOf(launched)}'`);
    const self = await fetch(`${addressOf(launched)}/v1/auth/token/lookup-self`, {
      headers: { 'X-Vault-Token': 'mine' },
    });
    expect((await self.json()).data).toMatchObject({ id: 'mine', policies: ['root'], ttl: 0 });
  });

  test('mounts KV v1 with -dev-kv-v1', async () => {
    const launched = await serve('vault', [
      '-dev',
      '-dev-kv-v1',
      '-dev-root-token-id',
      'root',
      '-dev-listen-address',
      '127.0.0.1:0',
    ]);
    const mounts = await fetch(`${addressOf(launched)}/v1/sys/mounts/secret`, {
      headers: { 'X-Vault-Token': 'root' },
    });
    expect((await mounts.json()).data).toMatchObject({ type: 'kv', options: { version: '1' } });
  });

  test('creates TLS files with -dev-tls and deletes them on shutdown', async () => {
    const certs = join(folder, 'certs');
    const launched = await serve('bao', [
      '-dev-tls',
      `-dev-tls-cert-dir=${certs}`,
      '-dev-tls-san=vault.internal',
      '-dev-listen-address=127.0.0.1:0',
    ]);
    expect(launched.out()).toContain(`    $ export BAO_CACERT='${join(certs, 'vault-ca.pem')}'\n`);
    const ca = readFileSync(join(certs, 'vault-ca.pem'));
    for (const servername of ['vault.internal', 'localhost']) {
      const status = await new Promise((resolve, reject) => {
        request(`${addressOf(launched)}/v1/sys/health`, { ca, servername, agent: false }, response => {
          response.resume();
          resolve(response.statusCode);
        })
          .on('error', reject)
          .end();
      });
      expect(status).toBe(200);
    }
    const env = { BAO_ADDR: addressOf(launched), BAO_CACERT: join(certs, 'vault-ca.pem') };
    expect((await run('bao', ['status'], env))[0]).toBe(0);
    launched.signal('SIGINT');
    expect(await launched.code).toBe(0);
    expect(() => readFileSync(join(certs, 'vault-ca.pem'))).toThrow('ENOENT');
  });

  test('stays uninitialized with -dev-skip-init', async () => {
    const launched = await serve('bao', ['-dev', '-dev-skip-init', '-dev-listen-address=127.0.0.1:0']);
    expect((await fetch(`${addressOf(launched)}/v1/sys/health`)).status).toBe(501);
  });

  test('continues after SIGHUP, and exits with 0 on SIGTERM', async () => {
    const launched = await serve('bao', ['-dev', '-dev-listen-address=127.0.0.1:0']);
    launched.signal('SIGHUP');
    await launched.waitForOutput('==> OpenBao reload triggered\n');
    expect((await fetch(`${addressOf(launched)}/v1/sys/health`)).status).toBe(200);
    launched.signal('SIGTERM');
    expect(await launched.code).toBe(0);
    expect(launched.out()).toMatch(/==> OpenBao shutdown triggered\n$/);
    await expect(fetch(`${addressOf(launched)}/v1/sys/health`)).rejects.toThrow('fetch failed');
  });

  test('listens on loopback even if it is given 0.0.0.0', async () => {
    const launched = await serve('vault', ['-dev', '-dev-listen-address=0.0.0.0:0']);
    expect(addressOf(launched)).toMatch(/^http:\/\/127\.0\.0\.1:/);
    expect(launched.err()).toContain(
      'vault-fake: listens on 127.0.0.1:0 instead of 0.0.0.0:0; it is for this machine only',
    );
  });

  test.each(['-dev-auto-seal', '-recovery'])('reports that %s is not supported', async flag => {
    expect(await run('vault', ['server', '-dev', flag])).toEqual([
      1,
      `vault-fake: the fake does not support ${flag}; use the real server\n`,
    ]);
  });
});

test('server -dev-three-node starts a cluster and writes the -dev-cluster-json file', async () => {
  const json = join(folder, 'cluster.json');
  const port = 20_000 + Math.floor(Math.random() * 20_000);
  const launched = await serve('bao', [
    '-dev',
    '-dev-three-node',
    '-dev-root-token-id=root',
    `-dev-cluster-json=${json}`,
    `-dev-listen-address=127.0.0.1:${port}`,
  ]);
  expect(launched.out()).toMatch(
    /==> Three node dev mode is enabled\n[\s\S]*\nUnseal Key 3: \S{44}\n\nRoot Token: root\n\n\nUseful env vars:\nBAO_TOKEN=root\n/,
  );
  const cluster = JSON.parse(readFileSync(json, 'utf8'));
  expect(Object.keys(cluster)).toEqual(['nodes', 'ca_cert_path', 'root_token']);
  expect(cluster.nodes).toEqual(
    [0, 1, 2].map(index => ({ api_address: `https://127.0.0.1:${port + index}` })),
  );
  const ca = readFileSync(cluster.ca_cert_path);
  const statuses = await Promise.all(
    cluster.nodes.map(
      ({ api_address }: { api_address: string }) =>
        new Promise((resolve, reject) => {
          request(`${api_address}/v1/sys/health`, { ca, agent: false }, response => {
            response.resume();
            resolve(response.statusCode);
          })
            .on('error', reject)
            .end();
        }),
    ),
  );
  expect(statuses).toEqual([200, 429, 429]);
});

describe('server -config', () => {
  const listener = 'listener "tcp" { address = "127.0.0.1:0" tls_disable = 1 }';

  test('starts uninitialized, with the configured TTLs and node id', async () => {
    const config = file(
      'raft.hcl',
      `
      storage "raft" { path = "./nowhere" node_id = "first" }
      ${listener}
      cluster_addr = "http://127.0.0.1:8201"
      default_lease_ttl = "1h"
      max_lease_ttl = "2h"
    `,
    );
    const launched = await serve('bao', [`-config=${config}`]);
    expect(launched.out()).toContain('                 Storage: raft (HA available)\n');
    expect(launched.err()).toContain('core: security barrier not initialized\n');
    expect(launched.err()).toContain('nothing is written to the storage path');
    const url = addressOf(launched);
    expect((await run('bao', ['status'], { BAO_ADDR: url }))[0]).toBe(2);
    const put = async (
      path: string,
      body: object,
      token = '',
    ): Promise<{ keys: string[]; root_token: string; auth: unknown }> =>
      (
        await fetch(`${url}/v1/${path}`, {
          method: 'PUT',
          headers: { 'X-Vault-Token': token },
          body: JSON.stringify(body),
        })
      ).json();
    const { keys, root_token: token } = await put('sys/init', { secret_shares: 1, secret_threshold: 1 });
    await put('sys/unseal', { key: keys[0] });
    await launched.waitForOutput('core: vault is unsealed');
    const createToken = (): Promise<unknown> => put('auth/token/create', { policies: ['default'] }, token);
    // The node becomes active a moment later.
    await expect.poll(createToken, { timeout: 60_000 }).toMatchObject({ auth: { lease_duration: 3600 } });
    const peers = await fetch(`${url}/v1/sys/storage/raft/configuration`, {
      headers: { 'X-Vault-Token': token },
    });
    expect((await peers.json()).data.config.servers).toMatchObject([{ node_id: 'first', leader: true }]);
    const [code, table] = await run('bao', ['status'], { BAO_ADDR: url });
    expect(code).toBe(0);
    expect(table).toMatch(/^Key {13,}Value\n--- {13,}-----\nSeal Type {7,}shamir\n/);
    expect(table).toMatch(/\nHA Mode +active\n$/);
  });

  test('writes the audit log to the file_path of an audit stanza', async context => {
    const path = join(folder, 'audit.log');
    const config = file(
      'audit.hcl',
      `
      storage "inmem" {}
      ${listener}
      audit "file" "log" { options { file_path = ${JSON.stringify(path)} } }
    `,
    );
    const launched = await serve('bao', [`-config=${config}`]);
    const url = addressOf(launched);
    const init = await fetch(`${url}/v1/sys/init`, {
      method: 'PUT',
      body: '{"secret_shares":1,"secret_threshold":1}',
    });
    const { keys, root_token: token } = await init.json();
    await fetch(`${url}/v1/sys/unseal`, { method: 'PUT', body: JSON.stringify({ key: keys[0] }) });
    await fetch(`${url}/v1/sys/mounts`, { headers: { 'X-Vault-Token': token } });
    const lines = readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map(line => JSON.parse(line));
    expect(lines.at(-1)).toMatchObject({ type: 'response', request: { path: 'sys/mounts' } });
    needsPosix(context, 'file modes');
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  test('prints the api_addr of the configuration, or VAULT_API_ADDR if that is set', async () => {
    const config = file('api.hcl', `storage "inmem" {}\n${listener}\napi_addr = "https://vault.example"`);
    const first = await serve('vault', ['-config', config]);
    expect(addressOf(first)).toBe('https://vault.example');
    const second = await serve('vault', ['-config', config], { VAULT_API_ADDR: 'https://other.example' });
    expect(addressOf(second)).toBe('https://other.example');
  });

  // OpenBao 2.7.2 and Vault 1.21.0 print these lines and exit with 1.
  test.each([
    [
      'bao',
      'storage "inmem" {\n  x = \n\n',
      'error loading configuration from FILE: At 4:2: object expected closing RBRACE got: EOF\n',
    ],
    ['bao', listener, 'a storage backend must be specified\n'],
    ['vault', listener, 'A storage backend must be specified\n'],
    ['bao', `storage "bogus" {}\n${listener}`, 'unknown storage type bogus\n'],
    ['vault', `storage "bogus" {}\n${listener}`, 'Unknown storage type bogus\n'],
    ['bao', `storage "raft" {}\n${listener}`, 'cluster address must be set when using raft storage\n'],
    [
      'bao',
      'storage "inmem" {}\nlistener "udp" {}',
      `error loading configuration from FILE: error parsing 'listener': listeners.0: unsupported listener type "udp"\n`,
    ],
    [
      'vault',
      'storage "inmem" {}\ndefault_lease_ttl = "abc"',
      'error loading configuration from FILE: time: invalid duration "abc"\n',
    ],
  ])('%s exits with 1 for the configuration %j', async (name, text, printed) => {
    const config = file('rejected.hcl', text);
    expect(await run(name, ['server', `-config=${config}`])).toEqual([1, printed.replace('FILE', config)]);
  });

  test('Vault exits with 1 if raft storage is configured without disable_mlock', async () => {
    const config = file('mlock.hcl', `storage "raft" {}\ncluster_addr = "http://127.0.0.1:1"\n${listener}`);
    const [code, printed] = await run('vault', ['server', `-config=${config}`]);
    expect(code).toBe(1);
    expect(printed).toMatch(/^ERROR: disable_mlock must be configured 'true' or 'false': Mlock prevents\n/);
  });

  test('a missing configuration file or TLS certificate is reported as on a real server', async () => {
    expect(await run('bao', ['server', '-config=no.hcl'])).toEqual([
      1,
      'error loading configuration from no.hcl: stat no.hcl: no such file or directory\n',
    ]);
    const config = file(
      'tls.hcl',
      'storage "inmem" {}\nlistener "tcp" { address = "127.0.0.1:0" tls_cert_file = "no.pem" tls_key_file = "no.key" }',
    );
    const [code, printed] = await run('vault', ['server', `-config=${config}`]);
    expect(code).toBe(1);
    expect(printed).toContain(
      'Error parsing listener configuration.\nError initializing listener of type tcp: error loading TLS cert: open no.pem: no such file or directory\n',
    );
  });

  test.each([
    ['cert', 'error loading TLS cert: tls: failed to find any PEM data in certificate input'],
    ['key', 'error loading TLS cert: decoded PEM is blank'],
    ['client_ca', 'failed to parse CA certificate in tls_client_ca_file'],
  ])("a byte order mark in a listener's %s file is rejected, as on the server", async (damaged, problem) => {
    const [code, printed] = await run('vault', [
      'server',
      tlsConfig(name => (name === damaged ? '\ufeff' : '')),
    ]);
    expect([code, printed]).toEqual([1, expect.stringContaining(`listener of type tcp: ${problem}\n`)]);
  });

  test("text before the PEM blocks of a listener's files is skipped", async () => {
    const server = await serve('vault', [tlsConfig(() => 'Bag Attributes\n')]);
    expect(server.out()).toContain('tls: "enabled"');
  });

  /** The flag for a configuration with TLS, whose files begin with what `prefix` returns for their names. */
  function tlsConfig(prefix: (name: string) => string): string {
    const authority = createCertificateAuthority();
    const { certificatePem, keyPem } = authority.issue();
    const own = mkdtempSync(join(folder, 'tls-'));
    const settings = Object.entries({ cert: certificatePem, key: keyPem, client_ca: authority.caPem }).map(
      ([name, pem]) => {
        writeFileSync(join(own, name), prefix(name) + pem);
        return `tls_${name}_file = ${JSON.stringify(join(own, name))}`;
      },
    );
    const listener = [
      'address = "127.0.0.1:0"',
      'tls_require_and_verify_client_cert = true',
      ...settings,
    ].join('\n');
    writeFileSync(join(own, 'server.hcl'), `storage "inmem" {}\nlistener "tcp" {\n${listener}\n}`);
    return `-config=${join(own, 'server.hcl')}`;
  }

  test('a port in use is reported like on the server', async () => {
    const taken = createServer();
    await new Promise<void>(resolve => taken.listen(0, '127.0.0.1', () => resolve()));
    const { port } = taken.address() as AddressInfo;
    const [code, printed] = await run('bao', ['server', '-dev', `-dev-listen-address=127.0.0.1:${port}`]);
    taken.close();
    expect(code).toBe(1);
    expect(printed).toContain(
      `Error parsing listener configuration.\nError initializing listener of type tcp: listen tcp 127.0.0.1:${port}: bind: address already in use\n`,
    );
  });

  test("unknown, incomplete, invalid and missing flags exit with 1 and the real server's messages", async () => {
    expect(await run('bao', ['server', '-bogus'])).toEqual([1, 'flag provided but not defined: -bogus\n']);
    expect(await run('bao', ['server', '-dev-root-token-id'])).toEqual([
      1,
      'flag needs an argument: -dev-root-token-id\n',
    ]);
    expect(await run('bao', ['server', '-dev=maybe'])).toEqual([
      1,
      'invalid boolean value "maybe" for -dev: strconv.ParseBool: parsing "maybe": invalid syntax\n',
    ]);
    expect(await run('bao', ['server'])).toEqual([
      1,
      'Must specify at least one config path using -config\n',
    ]);
  });

  test('warns about unknown fields, and still starts', async () => {
    const config = file('unknown.hcl', `bogus_thing = 1\nstorage "inmem" {}\n${listener}`);
    const launched = await serve('bao', [`-config=${config}`, '-log-format=json']);
    expect(JSON.parse(launched.err().split('\n')[0] ?? '')).toMatchObject({
      '@level': 'warn',
      '@message': `unknown or unsupported field bogus_thing found in configuration at ${config}:1:1`,
    });
    expect(launched.out()).toMatch(
      /^\nWARNING: storage configured to use "inmem" which should NOT be used in\nproduction\n\n\n==> OpenBao server/,
    );
  });
});

test('vault-fake status exits with 1 if the server is unreachable', async () => {
  const [code, printed] = await run('vault', ['status'], { VAULT_ADDR: 'http://127.0.0.1:9' });
  expect(code).toBe(1);
  expect(printed).toMatch(
    /^Error checking seal status: Get "http:\/\/127\.0\.0\.1:9\/v1\/sys\/seal-status": connect ECONNREFUSED/,
  );
});
