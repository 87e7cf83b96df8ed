import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { createFakeCluster, createFakeVault, type FakeFlavor } from '../../../src/testing/index.ts';
import { notRun } from '../../support/needs-program.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
afterAll(() => rmSync(folder, { recursive: true }));

const clients: readonly { readonly id: string; readonly binary: string; readonly flavor: FakeFlavor }[] = [
  { id: 'openbao-2.7.2', binary: 'bao', flavor: 'openbao-2.7' },
  { id: 'openbao-2.6.2', binary: 'bao', flavor: 'openbao-2.6' },
  { id: 'vault-1.21.4', binary: 'vault', flavor: 'vault-1.21' },
];

/**
 * Runs the real CLI against a URL. `text` and `json` return its output; `fails` returns its exit code and error output.
 */
function cli(path: string, url: string, token: string) {
  const env = { HOME: folder, BAO_ADDR: url, VAULT_ADDR: url, BAO_TOKEN: token, VAULT_TOKEN: token };
  const json = { ...env, BAO_FORMAT: 'json', VAULT_FORMAT: 'json' };
  return {
    text: async (...args: string[]): Promise<string> => (await run(path, args, { env })).stdout,
    json: async (...args: string[]) => JSON.parse((await run(path, args, { env: json })).stdout),
    fails: async (...args: string[]): Promise<{ code: number; text: string }> => {
      const error = await run(path, args, { env }).then(
        () => undefined,
        (problem: { code: number; stdout: string; stderr: string }) => problem,
      );
      return { code: error?.code ?? 0, text: `${error?.stdout}${error?.stderr}` };
    },
  };
}

describe.each(clients)('the unmodified CLI of $id', ({ id, binary, flavor }) => {
  const path = join(root, '.servers', id, binary);
  beforeEach(context => {
    if (!existsSync(path)) notRun(context, id);
  });

  test('works with kv, policies, AppRole, tokens and wrapping on the fake', async () => {
    await using vault = createFakeVault({ flavor, rootToken: 'root' });
    const { url } = await vault.listen();
    const { text, json, fails } = cli(path, url, 'root');
    await text('kv', 'put', 'secret/app/a', 'x=1', 'y=two');
    await text('kv', 'patch', 'secret/app/a', 'z=3');
    expect((await json('kv', 'get', 'secret/app/a')).data.data).toEqual({ x: '1', y: 'two', z: '3' });
    expect(await json('kv', 'list', 'secret/app')).toEqual(['a']);
    await text('kv', 'delete', 'secret/app/a');
    await text('kv', 'undelete', '-versions=2', 'secret/app/a');
    expect(await text('kv', 'get', '-field=x', 'secret/app/a')).toBe('1');

    const policy = join(folder, 'app.hcl');
    writeFileSync(policy, 'path "secret/data/app/*" { capabilities = ["read"] }');
    await text('policy', 'write', 'app', policy);
    expect(await json('policy', 'list')).toEqual(['app', 'default', 'root']);
    await text('auth', 'enable', 'approle');
    await text('write', 'auth/approle/role/app', 'token_policies=app');
    const roleId = await text('read', '-field=role_id', 'auth/approle/role/app/role-id');
    const secretId = await text('write', '-f', '-field=secret_id', 'auth/approle/role/app/secret-id');
    const login = ['auth/approle/login', `role_id=${roleId}`, `secret_id=${secretId}`];
    const appToken = await text('write', '-field=token', ...login);
    const app = cli(path, url, appToken);
    expect(await app.text('kv', 'get', '-field=z', 'secret/app/a')).toBe('3');
    const denied = await app.fails('kv', 'put', 'secret/app/a', 'x=2');
    expect(denied.code).toBe(2);
    expect(denied.text).toContain('Code: 403. Errors:\n\n* 1 error occurred:\n\t* permission denied');
    expect((await text('token', 'capabilities', appToken, 'secret/data/app/x')).trim()).toBe('read');

    const wrapping = await text('token', 'create', '-policy=app', '-wrap-ttl=60s', '-field=wrapping_token');
    expect((await json('unwrap', wrapping)).auth.policies).toEqual(['app', 'default']);
    expect((await fails('unwrap', wrapping)).text).toContain(
      '* wrapping token is not valid or does not exist',
    );
    await text('token', 'revoke', appToken);
    expect((await app.fails('token', 'lookup')).text).toContain('Code: 403');
    expect((await text('operator', 'key-status')).split('\n')[0]).toMatch(/^Key Term +1$/);
  });

  test('enables an audit device on the fake of Vault, and is rejected by the fake of OpenBao', async () => {
    await using vault = createFakeVault({ flavor, rootToken: 'root' });
    const { url } = await vault.listen();
    const { text, json, fails } = cli(path, url, 'root');
    if (flavor === 'vault-1.21') {
      await text('audit', 'enable', 'file', 'file_path=discard');
      expect(Object.keys(await json('audit', 'list'))).toEqual(['file/']);
      await text('secrets', 'list');
      expect(vault.audit.entries({ device: 'file' }).at(-1)).toMatchObject({
        request: { path: 'sys/mounts' },
      });
    } else {
      const rejected = await fails('audit', 'enable', 'file', 'file_path=discard');
      expect(rejected.text).toContain(
        '* cannot enable audit device via API; use declarative, config-based audit device management instead',
      );
    }
  });

  test('initializes, unseals, joins, backs up and restores a fake raft cluster', async () => {
    await using cluster = createFakeCluster({ flavor, seed: 3 });
    const { urls } = await cluster.listen();
    const [first = '', second = ''] = urls;
    const anonymous = cli(path, first, '');
    expect((await anonymous.fails('status')).code).toBe(2);
    const init = await anonymous.json('operator', 'init', '-key-shares=3', '-key-threshold=2');
    const [one, two] = init.unseal_keys_b64 as [string, string];
    for (const key of [one, two]) await anonymous.text('operator', 'unseal', key);
    cluster.clock.advance('10s');
    expect(await anonymous.text('status')).toMatch(/\nHA Mode +active\n/);

    const joiner = cli(path, second, '');
    await joiner.text('operator', 'raft', 'join', first);
    for (const key of [one, two]) await joiner.text('operator', 'unseal', key);
    cluster.clock.advance('30s');
    const { text, json } = cli(path, first, init.root_token);
    const peers = await text('operator', 'raft', 'list-peers');
    expect(peers).toMatch(/\nnode1 +\S+ +leader +true\n/);
    expect(peers).toMatch(/\nnode2 +\S+ +follower +(?:true|false)\n/);
    expect((await json('operator', 'raft', 'autopilot', 'state')).leader ?? 'node1').toBe('node1');

    await text('secrets', 'enable', '-path=secret', 'kv');
    await text('kv', 'put', 'secret/a', 'x=1');
    const snapshot = join(folder, `${id}.snap`);
    await text('operator', 'raft', 'snapshot', 'save', snapshot);
    expect([...readFileSync(snapshot).subarray(0, 2)]).toEqual([0x1f, 0x8b]);
    await text('kv', 'put', 'secret/a', 'x=2');
    await text('operator', 'raft', 'snapshot', 'restore', snapshot);
    cluster.clock.advance('1m');
    expect(await text('kv', 'get', '-field=x', 'secret/a')).toBe('1');
    await text('operator', 'step-down');
    cluster.clock.advanceUntil(() => cluster.leader() !== undefined);
    await cli(path, cluster.leader()?.url ?? '', init.root_token).text('operator', 'seal');
    expect(cluster.nodes.filter(({ sealed }) => sealed)).toHaveLength(2);
  });

  // OpenBao's CLI has no `snapshot inspect`.
  test.skipIf(flavor !== 'vault-1.21')('inspects a snapshot of the fake', async () => {
    await using cluster = createFakeCluster({ flavor, nodes: 1 });
    const { rootToken } = cluster.initAndUnseal();
    const { url } = await cluster.listen();
    const { text } = cli(path, url, rootToken);
    const snapshot = join(folder, 'inspect.snap');
    await text('operator', 'raft', 'snapshot', 'save', snapshot);
    const inspected = await text('operator', 'raft', 'snapshot', 'inspect', snapshot);
    expect(inspected).toMatch(/\n ?Index +\d+\n/);
    expect(inspected).toMatch(/\n core\/keyring +1 /);
  });
});
