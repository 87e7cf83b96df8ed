// @module-tag heavy

import { describe, expect, it } from 'vitest';
import {
  createFakeCluster,
  createFakeVault,
  type FakeFlavor,
  type FakeVault,
} from '../../../../src/testing/index.ts';
import { send } from '../send.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];
const createFake = (flavor: FakeFlavor = 'openbao-2.7', more: object = {}): FakeVault =>
  createFakeVault({ flavor, rootToken: 'root', seed: 1, ...more });
const errorsOf = async (vault: FakeVault, what: string, body?: unknown, token = 'root') => {
  const { status, body: parsed } = await send(vault, what, body, { token });
  return [status, parsed.errors];
};

describe.each(flavors)('the diagnostic sys/ endpoints of a fake %s', flavor => {
  const isOpenbao = flavor !== 'vault-1.21';

  it('describe the host to callers with permission', async () => {
    const vault = createFake(flavor);
    const { data } = (await send(vault, 'GET sys/host-info')).body;
    expect(Object.keys(data ?? {})).toEqual(['cpu', 'cpu_times', 'disk', 'host', 'memory', 'timestamp']);
    expect(data?.['disk']).toMatchObject([{ path: '/', total: 100 * 2 ** 30, free: 60 * 2 ** 30 }]);
    expect(await errorsOf(vault, 'GET sys/host-info', undefined, '')).toEqual([403, ['permission denied']]);
  });

  it("return metrics as JSON and in Prometheus' format, without a token in dev mode", async () => {
    const vault = createFake(flavor);
    const json = await send(vault, 'GET sys/metrics', undefined, { token: '' });
    expect(json.body['Gauges']).toContainEqual({
      Name: 'vault.core.mount_table.num_entries',
      Value: 3,
      Labels: expect.objectContaining({ local: 'false', type: 'logical' }),
    });
    const text = await send(vault, 'GET sys/metrics?format=prometheus', undefined, { token: '' });
    expect(text.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
    expect(text.text).toMatch(
      /# TYPE vault_core_unsealed gauge\nvault_core_unsealed\{cluster="vault-cluster-/,
    );
    const accepted = await send(vault, 'GET sys/metrics', undefined, {
      headers: { Accept: 'application/openmetrics-text' },
    });
    expect(accepted.text).toBe(text.text);
    const unknown = await send(vault, 'GET sys/metrics?format=zz');
    expect([unknown.status, unknown.text]).toEqual([400, 'metric response format "zz" unknown']);
    expect(await errorsOf(vault, 'POST sys/metrics', {})).toEqual([405, []]);
  });

  it('count a token in vault_expire_num_leases only if it has a TTL, and until it expires', async () => {
    const vault = createFake(flavor);
    const leases = async () =>
      /vault_expire_num_leases (\d+)/.exec(
        (await send(vault, 'GET sys/metrics?format=prometheus')).text,
      )?.[1];
    expect(await leases()).toBe('0');
    await send(vault, 'POST auth/token/create', { ttl: '1h' });
    expect(await leases()).toBe('1');
    vault.clock.advance('2h');
    expect(await leases()).toBe('0');
  });

  it('reject Prometheus format and anonymous metrics requests if telemetry is not configured', async () => {
    const cluster = createFakeCluster({ flavor, nodes: 1, seed: 1 });
    const { rootToken } = cluster.initAndUnseal();
    const get = async (path: string, token: string) => {
      const response = await cluster.nodes[0]?.fetch(`/v1/${path}`, {
        headers: token === '' ? {} : { 'X-Vault-Token': token },
      });
      return [response?.status, await response?.text()];
    };
    expect(await get('sys/metrics?format=prometheus', rootToken)).toEqual([400, 'prometheus is not enabled']);
    expect((await get('sys/metrics', rootToken))[0]).toBe(200);
    expect((await get('sys/metrics', ''))[0]).toBe(403);
    expect((await get('sys/internal/inspect/router/root', rootToken))[1]).toContain('introspection_endpoint');
    expect((await get('sys/raw/core/x', rootToken))[1]).toContain('unsupported path');
  });

  it('list the current request at sys/in-flight-req', async () => {
    const { body } = await send(createFake(flavor), 'GET sys/in-flight-req');
    expect(Object.values(body)).toEqual([
      expect.objectContaining({
        request_path: '/v1/sys/in-flight-req',
        request_method: 'GET',
        client_id: '0DHqvq2D77kL2/JTPSZkTMJbkFVmUu0TzMi0jiXcFy8=',
      }),
    ]);
  });

  it('count entities at sys/internal/counters, and count tokens there only on OpenBao', async () => {
    const vault = createFake(flavor);
    vault.seed({ approle: { app: { role_id: 'r', secret_id: 's' } } });
    const login = { role_id: 'r', secret_id: 's' };
    expect((await send(vault, 'POST auth/approle/login', login, { token: '' })).status).toBe(200);
    expect((await send(vault, 'GET sys/internal/counters/entities')).body.data).toEqual({
      counters: { entities: { total: 1 } },
    });
    const tokens = await send(vault, 'GET sys/internal/counters/tokens');
    if (isOpenbao) expect(tokens.body.data).toEqual({ counters: { service_tokens: { total: 2 } } });
    else expect(tokens.status).toBe(404);
    expect(await errorsOf(vault, 'GET sys/internal/counters/requests')).toEqual([
      404,
      ['The functionality has been removed on this path'],
    ]);
  });

  it('keep the log levels set at sys/loggers until a restart', async () => {
    const vault = createFake(flavor);
    const level = async () => (await send(vault, 'GET sys/loggers/core')).body.data?.['core'];
    expect(await level()).toBe('info');
    await send(vault, 'POST sys/loggers', { level: 'debug' });
    expect(await level()).toBe('debug');
    await send(vault, 'POST sys/loggers/core', { level: 'WARNING' });
    expect(await level()).toBe('warn');
    expect((await send(vault, 'GET sys/loggers')).body.data).toMatchObject({ core: 'warn', audit: 'debug' });
    await send(vault, 'DELETE sys/loggers/core');
    expect(await level()).toBe('info');
    expect(await errorsOf(vault, 'POST sys/loggers/core', { level: 'off' })).toEqual([
      400,
      ['invalid level provided: unknown log level: off'],
    ]);
    await send(vault, 'POST sys/loggers', { level: 'trace' });
    vault.restart();
    await send(vault, 'PUT sys/unseal', { key: vault.keys.unseal[0] });
    vault.clock.advance('1s');
    expect(await level()).toBe('info');
  });

  it('list the built-in plugins, and reject registering any other plugin', async () => {
    const vault = createFake(flavor);
    const { data } = (await send(vault, 'GET sys/plugins/catalog')).body;
    expect(data?.['secret']).toContain('kv');
    expect((await send(vault, 'LIST sys/plugins/catalog/secret')).body.data).toEqual({
      keys: data?.['secret'],
    });
    expect((await send(vault, 'GET sys/plugins/catalog/secret/kv')).body.data).toMatchObject({
      builtin: true,
      name: 'kv',
    });
    expect((await send(vault, 'GET sys/plugins/catalog/secret/zz')).status).toBe(404);
    expect((await send(vault, 'GET sys/plugins/catalog/secret')).status).toBe(405);
    expect((await send(vault, 'LIST sys/plugins/catalog')).status).toBe(405);
    const sha256 = 'ab'.repeat(32);
    expect((await errorsOf(vault, 'POST sys/plugins/catalog/secret/x', { sha256, command: 'x' }))[1]).toEqual(
      ['1 error occurred:\n\t* could not set plugin, plugin directory is not configured\n\n'],
    );
  });

  it('hash data and generate random bytes at sys/tools', async () => {
    const vault = createFake(flavor);
    const hash = await send(vault, 'POST sys/tools/hash/sha3-256', { input: 'aGVsbG8=' });
    expect(hash.body.data).toEqual({
      sum: '3338be694f50c5f338814986cdf0686453a888b84f424d792af4b9202398f392',
    });
    expect((await errorsOf(vault, 'POST sys/tools/hash', { input: 'hello!' }))[1]).toEqual([
      'unable to decode input as base64: illegal base64 data at input byte 5',
    ]);
    expect((await errorsOf(vault, 'POST sys/tools/hash/sha1', { input: '' }))[1]).toEqual([
      'unsupported algorithm sha1',
    ]);
    const random = await send(vault, 'POST sys/tools/random/platform/4', { format: 'hex' });
    expect(random.body.data?.['random_bytes']).toMatch(/^[0-9a-f]{8}$/);
    expect((await errorsOf(vault, 'POST sys/tools/random/zz', {}))[1]).toEqual([
      'error parsing url-set byte count: strconv.Atoi: parsing "zz": invalid syntax',
    ]);
  });

  it("return a token's resultant ACL", async () => {
    const vault = createFake(flavor);
    const policy =
      'path "a/+/b*" { capabilities = ["read"] } path "f/*" { capabilities = ["read", "list"] } path "h" { capabilities = ["deny"] }' +
      ' path "sys/internal/ui/resultant-acl" { capabilities = ["read"] }';
    vault.seed({ policies: { p: policy }, tokens: { t: { policies: ['p'], no_default_policy: true } } });
    const { data } = (await send(vault, 'GET sys/internal/ui/resultant-acl', undefined, { token: 't' })).body;
    expect(data?.['exact_paths']).toEqual({
      h: { capabilities: ['deny'] },
      'sys/internal/ui/resultant-acl': { capabilities: ['read'] },
    });
    expect(data?.['glob_paths']).toEqual({
      'f/': { capabilities: ['list', 'read'] },
      ...(!isOpenbao && { 'a/+/b*': { capabilities: ['read'] } }),
    });
    expect((await send(vault, 'GET sys/internal/ui/resultant-acl')).body.data).toMatchObject({ root: true });
  });

  it('describe the supported routes in OpenAPI, to callers with permission', async () => {
    const vault = createFake(flavor);
    const document = async (token: string, query = '') =>
      (await send(vault, `GET sys/internal/specs/openapi${query}`, undefined, { token })).body;
    const paths = (await document('root'))['paths'] as Record<string, Record<string, unknown>>;
    expect(Object.keys(paths['/secret/data/{path}'] ?? {})).toEqual(
      expect.arrayContaining(['get', 'post', 'delete', 'patch']),
    );
    expect(paths['/sys/pprof/heap']).toBeUndefined();
    expect('/sys/internal/counters/tokens' in paths).toBe(isOpenbao);
    const generic = (await document('root', '?generic_mount_paths=true'))['paths'] as object;
    expect(Object.keys(generic)).toContain('/{secret_mount_path}/data/{path}');
    expect((await document(''))['paths']).toEqual({});
    expect((await send(vault, 'GET sys/internal/specs/openapi', undefined, { token: 'zz' })).status).toBe(
      403,
    );
  });

  it('store and apply the CORS configuration', async () => {
    const vault = createFake(flavor);
    const from = (origin: string, method = 'GET', preflightMethod = '') =>
      vault.fetch('/v1/sys/health', {
        method,
        headers: {
          Origin: origin,
          ...(preflightMethod !== '' && { 'Access-Control-Request-Method': preflightMethod }),
        },
      });
    expect((await from('http://b.example')).status).toBe(200);
    await send(vault, 'POST sys/config/cors', {
      allowed_origins: 'http://a.example',
      allowed_headers: 'X-Mine',
    });
    const allowed = await from('http://a.example');
    expect(allowed.headers.get('access-control-allow-origin')).toBe('http://a.example');
    const other = await from('http://b.example');
    expect([other.status, await other.json()]).toEqual([403, { errors: ['origin not allowed'] }]);
    const preflight = await from('http://a.example', 'OPTIONS', 'PATCH');
    expect(preflight.status).toBe(isOpenbao ? 405 : 200);
    const get = await from('http://a.example', 'OPTIONS', 'GET');
    expect(get.headers.get('access-control-allow-headers')).toMatch(/,X-Mine$/);
    await send(vault, 'DELETE sys/config/cors');
    expect((await from('http://b.example')).status).toBe(200);
  });

  it('store headers for the UI', async () => {
    const vault = createFake(flavor);
    const header = 'sys/config/ui/headers/x-mine';
    expect((await send(vault, `POST ${header}`, { values: ['a', 'b'] })).status).toBe(200);
    expect((await send(vault, `GET ${header}`)).body.data).toEqual({ value: 'a' });
    expect((await send(vault, `GET ${header}?multivalue=true`)).body.data).toEqual({ values: ['a', 'b'] });
    expect((await send(vault, 'LIST sys/config/ui/headers')).body.data).toEqual({ keys: ['X-Mine'] });
    expect((await send(vault, `DELETE ${header}`)).status).toBe(204);
    expect((await send(vault, 'LIST sys/config/ui/headers')).status).toBe(404);
  });

  it('show the configuration of the node', async () => {
    const dev = (await send(createFake(flavor), 'GET sys/config/state/sanitized')).body.data;
    expect(dev).toMatchObject({
      enable_ui: true,
      storage: { type: 'inmem' },
      telemetry: { statsd_address: '' },
    });
    const cluster = createFakeCluster({ flavor, nodes: 1, seed: 1 });
    const { rootToken } = cluster.initAndUnseal();
    const response = await cluster.lb()('/v1/sys/config/state/sanitized', {
      headers: { 'X-Vault-Token': rootToken },
    });
    const { data } = (await response.json()) as { data: Record<string, unknown> };
    expect(data).toMatchObject({ api_addr: 'http://127.0.0.1:8200', storage: { type: 'raft' } });
    expect(data['telemetry']).toBeUndefined();
  });

  it('throw UNSUPPORTED_BY_FAKE for sys/monitor and sys/raw', async () => {
    const vault = createFake(flavor);
    for (const what of ['GET sys/monitor', 'LIST sys/raw/core'])
      await expect(send(vault, what)).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
    expect(await errorsOf(vault, 'GET sys/monitor?log_level=zz')).toEqual([400, ['unknown log level']]);
  });

  it('return 404 for Enterprise paths, but serve replication/status and experiments on Vault', async () => {
    const vault = createFake(flavor);
    const expected = isOpenbao
      ? [404, ['1 error occurred:\n\t* unsupported path\n\n']]
      : [404, ['enterprise-only feature']];
    for (const what of ['GET sys/license/status', 'LIST sys/mfa/method', 'POST sys/replication/recover'])
      expect(await errorsOf(vault, what, what.startsWith('POST') ? {} : undefined)).toEqual(expected);
    expect((await send(vault, 'GET sys/replication/status')).status).toBe(isOpenbao ? 404 : 200);
    expect((await send(vault, 'GET sys/experiments')).status).toBe(isOpenbao ? 404 : 200);
  });
});

describe("the fake's diagnostic sys/ endpoints", () => {
  it('deny anonymous and Prometheus metrics if the diagnostics option disables them', async () => {
    const closed = createFake('openbao-2.7', { diagnostics: { openMetrics: false, prometheus: false } });
    expect((await send(closed, 'GET sys/metrics', undefined, { token: '' })).status).toBe(403);
    expect((await send(closed, 'GET sys/metrics?format=prometheus')).text).toBe('prometheus is not enabled');
  });

  it('return the same responses for the same seed', async () => {
    const all = async () => {
      const vault = createFake('vault-1.21', { now: () => Date.UTC(2026, 0) });
      const texts: string[] = [];
      for (const path of ['host-info', 'metrics', 'in-flight-req', 'loggers', 'config/state/sanitized'])
        texts.push((await send(vault, `GET sys/${path}`)).text);
      return texts;
    };
    expect(await all()).toEqual(await all());
  });

  it('list the mounts in a fixed order at sys/internal/inspect/router/root', async () => {
    const { data } = (await send(createFake(), 'GET sys/internal/inspect/router/root')).body;
    const rows = data?.['root'] as readonly {
      readonly mount_path: string;
      readonly storage_prefix: string;
    }[];
    expect(rows.map(({ mount_path }) => mount_path)).toEqual([
      'token/',
      'cubbyhole/',
      'identity/',
      'secret/',
      'sys/',
    ]);
    expect(rows.at(-1)?.storage_prefix).toBe('sys/');
  });
});

describe.each(flavors)('the pprof endpoints of %s', flavor => {
  it.each(['sys/pprof', 'sys/pprof/', 'sys/pprof/heap'])('throw UNSUPPORTED_BY_FAKE for %s', async path => {
    await expect(send(createFake(flavor), `GET ${path}`)).rejects.toMatchObject({
      code: 'UNSUPPORTED_BY_FAKE',
    });
  });

  it('deny a request without a token, and reject an unknown method or profile', async () => {
    const vault = createFake(flavor);
    for (const what of ['GET sys/pprof/', 'GET sys/pprof/heap'])
      expect((await send(vault, what, undefined, { token: '' })).status).toBe(403);
    expect((await send(vault, 'LIST sys/pprof/')).status).toBe(405);
    expect((await send(vault, 'GET sys/pprof/nothing')).status).toBe(404);
  });
});
