import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { type Launched, launcherIn } from './launched.ts';

const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const { serve, start, run } = launcherIn(folder);

const dev = ['-dev', '-dev-root-token-id=root', '-dev-listen-address=127.0.0.1:0', '-dev-no-store-token'];
const addressOf = (launched: Launched): string => /Api Address: (\S+)/.exec(launched.out())?.[1] ?? '';

describe('flags of a dev server', () => {
  test('-dev-transactional selects the storage on Vault, and does not exist on OpenBao', async () => {
    const launched = await serve('vault', [...dev, '-dev-transactional']);
    expect(launched.out()).toContain(' Storage: inmem_transactional\n');
    const status = (await (await fetch(`${addressOf(launched)}/v1/sys/seal-status`)).json()) as object;
    expect(status).toMatchObject({ storage_type: 'inmem_transactional' });
    expect(await run('bao', ['server', ...dev, '-dev-transactional'])).toEqual([
      1,
      'flag provided but not defined: -dev-transactional\n',
    ]);
  });

  test.each([
    ['vault', '-dev-kv-v1', '1'],
    ['bao', '-dev-kv-v1', '1'],
    ['vault', '-dev-transactional', '2'],
    ['vault', '-dev-no-kv', undefined],
    ['vault', '-dev-no-kv -dev-kv-v1', undefined],
  ])('%s server %s implies -dev, and mounts secret/ with KV version %s', async (name, flags, version) => {
    const launched = await serve(name, [...dev.slice(1), ...flags.split(' ')]);
    const mounts = await fetch(`${addressOf(launched)}/v1/sys/mounts`, {
      headers: { 'X-Vault-Token': 'root' },
    });
    expect((await mounts.json()).data['secret/']?.options.version).toBe(version);
  });

  test('-dev-cluster-json writes the address, CA path and root token of the single server', async () => {
    const file = join(folder, 'cluster.json');
    const launched = await serve('bao', [...dev, `-dev-cluster-json=${file}`]);
    expect(readFileSync(file, 'utf8')).toBe(
      `{"nodes":[{"api_address":"${addressOf(launched)}"}],"ca_cert_path":"","root_token":"root"}\n`,
    );
    const secure = await serve('vault', [...dev, '-dev-tls', `-dev-cluster-json=${file}`]);
    expect(secure.out()).toContain(`VAULT_CACERT='${JSON.parse(readFileSync(file, 'utf8')).ca_cert_path}'`);
  });

  test('an empty flag is the same as an absent one', async () => {
    const empty = [
      '-dev-root-token-id=',
      '-dev-tls-cert-dir=',
      '-dev-cluster-json=',
      '-log-file=',
      '-log-level=',
    ];
    expect((await serve('bao', [...dev, '-dev-tls', ...empty])).out()).toMatch(/Root Token: s\.\w{24}\n/);
  });

  test('-log-file receives the same log lines as standard error', async () => {
    const launched = await serve('bao', [...dev, `-log-file=${folder}/`, '-log-format=JSON']);
    expect(launched.err()).toContain('"@message":"vault is unsealed"');
    expect(readFileSync(join(folder, 'bao.log'), 'utf8')).toBe(launched.err());
  });

  test('-log-level accepts the aliases of a level', async () => {
    const launched = await serve('bao', [...dev, '-log-level=warning']);
    expect([launched.err().includes('[WARN]'), launched.err().includes('[INFO]')]).toEqual([true, false]);
  });

  test('flags without an effect on the fake, such as -disable-gated-logs, are accepted', async () => {
    const flags = ['-disable-gated-logs', '-ns=a', '-experiment=kmip.client_api.alpha1'];
    expect((await serve('vault', [...dev, ...flags], { VAULT_FAKE_FLAVOR: 'vault-2.0' })).out()).toContain(
      'Root Token',
    );
  });

  test.each([
    ['openbao-2.7', '-dev-no-kv', 'flag provided but not defined: -dev-no-kv'],
    ['vault-1.21', '-dev-four-cluster', 'flag provided but not defined: -dev-four-cluster'],
    ['vault-1.21', '-dev-plugin-pgp-key=k', 'flag provided but not defined: -dev-plugin-pgp-key'],
    ['vault-2.0', '-dev-plugin-pgp-key=k', 'the fake does not support -dev-plugin-pgp-key'],
    ['openbao-2.6', '-test-verify-only', 'the fake does not support -test-verify-only'],
    ['vault-1.21', '-experiment=kmip.client_api.alpha1', 'invalid experiment(s): kmip.client_api.alpha1'],
    ['vault-1.21', '-dev-three-node -dev-tls-san=a', 'does not support -dev-tls-san with -dev-three-node'],
    ['openbao-2.7', '-log-level=loud', 'unknown log level: loud'],
    ['openbao-2.7', '-log-format=loud', 'unknown log format: loud'],
    ['openbao-2.7', '-log-file=/no/such/a.log', 'failed to setup logging: open /no/such/a.log: no such file'],
  ])('%s rejects %s', async (VAULT_FAKE_FLAVOR, flags, problem) => {
    const launched = start('vault', ['server', ...dev, ...flags.split(' ')], { VAULT_FAKE_FLAVOR });
    launched.signal('SIGTERM');
    expect([await launched.code, launched.out()]).toEqual([1, expect.stringContaining(problem)]);
  });

  test('-dev-latency delays requests that write', async () => {
    const launched = await serve('bao', [...dev, '-dev-latency=300', '-dev-latency-jitter=10']);
    const began = performance.now();
    const written = await fetch(`${addressOf(launched)}/v1/cubbyhole/a`, {
      method: 'POST',
      headers: { 'X-Vault-Token': 'root' },
      body: '{"a":1}',
    });
    expect(written.status).toBe(204);
    // A timer may fire slightly early, but never by this much.
    expect(performance.now() - began).toBeGreaterThan(250);
  });

  test("invalid numbers, key=value pairs and durations are reported with the real server's error messages", async () => {
    for (const [flag, problem] of [
      [
        '-dev-latency=5s',
        'invalid value "5s" for flag -dev-latency: strconv.ParseInt: parsing "5s": invalid syntax',
      ],
      ['-header=bad', 'invalid value "bad" for flag -header: missing = in KV pair: "bad"'],
      ['-wrap-ttl=abc', 'invalid value "abc" for flag -wrap-ttl: time: invalid duration "abc"'],
    ] as const) {
      expect(await run('vault', ['server', '-dev', flag])).toEqual([1, `${problem}\n`]);
    }
  });

  test('unsupported flags are rejected with an error that suggests an alternative', async () => {
    expect(await run('bao', ['server', '-dev', '-dev-ha'])).toEqual([
      1,
      'vault-fake: the fake does not support -dev-ha; use -dev-three-node, or raft storage in a configuration\n',
    ]);
    expect(await run('vault', ['server', '-dev', '-pprof-dump-dir=/x'])).toEqual([
      1,
      'vault-fake: the fake does not support -pprof-dump-dir; use the real server\n',
    ]);
    expect(await run('bao', ['server', '-dev', '-pprof-dump-dir=/x'])).toEqual([
      1,
      'flag provided but not defined: -pprof-dump-dir\n',
    ]);
    const launched = await serve('bao', [...dev, '-dev-ha=false']);
    expect(launched.out()).toContain(' Storage: inmem\n');
  });

  test('-dev-plugin-dir is rejected unless the folder exists and is empty', async () => {
    const plugins = join(folder, 'plugins');
    expect(await run('vault', ['server', ...dev, `-dev-plugin-dir=${plugins}`])).toEqual([
      1,
      `Error reading plugin dir: open ${plugins}: no such file or directory\n`,
    ]);
    mkdirSync(plugins);
    await serve('vault', [...dev, `-dev-plugin-dir=${plugins}`, '-dev-plugin-init']);
    writeFileSync(join(plugins, 'one'), '');
    expect(await run('vault', ['server', ...dev, `-dev-plugin-dir=${plugins}`])).toEqual([
      1,
      `vault-fake: the fake runs no plugins; empty the -dev-plugin-dir ${plugins}, or use the real server\n`,
    ]);
  });

  test('client flags are accepted, but -output-curl-string and -output-policy exit with 1', async () => {
    const taken = ['-header=A=b', '-mfa=x', '-policy-override', '-unlock-key=k', '-wrap-ttl=5'];
    expect((await serve('bao', [...dev, ...taken])).out()).toContain('Root Token: root');
    for (const [flag, words] of [
      ['-output-curl-string', 'Could not generate cURL command'],
      ['-output-policy', 'Could not generate policy'],
    ] as const) {
      const launched = start('vault', ['server', ...dev, flag]);
      await launched.waitForOutput('server started!');
      launched.signal('SIGTERM');
      expect(await launched.code).toBe(1);
      expect(launched.err().endsWith(words)).toBe(true);
    }
  });
});

describe('flags of the status command', () => {
  const at = '-address=http://127.0.0.1:1';

  test('-output-curl-string and -output-policy show the request and send none', async () => {
    expect(
      await run('vault', ['status', at, '-output-curl-string', '-header=x-foo=b', '-wrap-ttl=60']),
    ).toEqual([
      0,
      'curl -H "X-Vault-Request: true" -H "X-Foo: b" -H "X-Vault-Wrap-Ttl: 1m0s" http://127.0.0.1:1/v1/sys/seal-status\n',
    ]);
    const withToken = { BAO_TOKEN: 'some-token' };
    expect(await run('bao', ['status', at, '-output-curl-string', '-tls-skip-verify'], withToken)).toEqual([
      0,
      'curl --insecure -H "X-Vault-Request: true" -H "X-Vault-Token: $(bao print token)" "http://127.0.0.1:1/v1/sys/seal-status"\n',
    ]);
    expect(await run('bao', ['status', at, '-output-policy', '-namespace=a'])).toEqual([
      0,
      'path "sys/seal-status" {\n  capabilities = ["read"]\n}\n',
    ]);
  });

  test('general client flags, such as -header, -mfa and -wrap-ttl, are accepted', async () => {
    const launched = await serve('bao', dev);
    const taken = [
      '-header=A=b',
      '-mfa=x',
      '-policy-override',
      '-unlock-key=k',
      '-wrap-ttl=5',
      '-non-interactive',
    ];
    const [code, out] = await run('bao', ['status', `-address=${addressOf(launched)}`, ...taken]);
    expect([code, out]).toEqual([0, expect.stringMatching(/^Key +Value\n/)]);
  });

  test("invalid flags are reported on standard error, with the real CLI's messages", async () => {
    for (const [flag, problem] of [
      [
        '-header=X-Vault-Token=abc',
        "failed to setup Headers[X-Vault-Token]: Header starting by 'X-Vault-' are for internal usage only",
      ],
      [
        '-ca-cert=/no/such',
        'failed to setup TLS config: Error loading CA File: open /no/such: no such file or directory',
      ],
      ['-nosuch', 'flag provided but not defined: -nosuch'],
      ['-pprof-dump-dir=x', 'flag provided but not defined: -pprof-dump-dir'],
    ] as const) {
      const launched = start('vault', ['status', at, flag]);
      expect([await launched.code, launched.out(), launched.err()]).toEqual([1, '', `${problem}\n`]);
    }
  });
});

describe('operator generate-root -decode', () => {
  const decode = ['operator', 'generate-root', '-decode=ICAgIA', '-otp=ABCD'];

  test('authenticates with the ~/.vault-token of a dev server, and trusts BAO_CACERT', async () => {
    const launched = await serve('bao', ['-dev-tls', '-dev-listen-address=127.0.0.1:0']);
    const env = { BAO_ADDR: addressOf(launched), BAO_CACERT: /CACERT='(.+)'/.exec(launched.out())?.[1] };
    const outcome = await run('bao', decode, env);
    rmSync(join(folder, '.vault-token'));
    expect(outcome).toEqual([0, 'abcd']);
    expect(await run('bao', decode, env)).toEqual([2, expect.stringContaining('Code: 403')]);
  });

  test('decodes without a server when it emulates Vault 1.21, unless -address is given', async () => {
    expect(await run('vault', decode)).toEqual([0, 'abcd']);
    const launched = await serve('vault', [...dev, '-dev-skip-init']);
    expect(await run('vault', [...decode, `-address=${addressOf(launched)}`])).toEqual([
      2,
      expect.stringContaining('Error getting root generation status'),
    ]);
  });
});

describe('the dump signals SIGUSR1 and SIGUSR2', () => {
  test.each([
    ['bao', 'OpenBao', true],
    ['vault', 'Vault', false],
  ] as const)('do not stop a fake %s server', async (name, product, handlesUsr1) => {
    const launched = await serve(name, dev);
    launched.signal('SIGUSR1');
    launched.signal('SIGUSR2');
    await launched.waitForOutput('there are no goroutines to dump');
    expect(launched.err()).toContain(
      `[INFO]  Received SIGUSR2, dumping goroutines. This is expected behavior. ${product} continues to run normally.\n`,
    );
    expect(launched.err().includes('metrics are not dumped; ask sys/metrics')).toBe(handlesUsr1);
    expect((await fetch(`${addressOf(launched)}/v1/sys/health`)).status).toBe(200);
  });
});
