import { describe, expect, it } from 'vitest';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';

describe("the fake's fetch", () => {
  it('accepts strings, URLs and Requests, with text, bytes, Blobs or streams as the body', async () => {
    const vault = createFakeVault();
    const headers = { 'X-Vault-Token': vault.keys.root };
    const url = `${vault.url}/v1/secret/data/a`;
    const bodies: BodyInit[] = [
      '{"data":{"n":1}}',
      new TextEncoder().encode('{"data":{"n":2}}'),
      new Blob(['{"data":{"n":3}}']),
      new Blob(['{"data":{"n":4}}']).stream(),
    ];
    for (const body of bodies) {
      const init = { method: 'POST', headers, body, duplex: 'half' } as RequestInit;
      expect((await vault.fetch(new URL(url), init)).status).toBe(200);
    }
    const request = new Request(url, { headers });
    const read = (await (await vault.fetch(request)).json()) as {
      data: { data: unknown; metadata: { version: number } };
    };
    expect([read.data.data, read.data.metadata.version]).toEqual([{ n: 4 }, 4]);
  });

  it('sends LIST, which node:http servers reject', async () => {
    const vault = createFakeVault();
    vault.seed({ kv: { 'secret/a': { n: 1 } } });
    const headers = { 'X-Vault-Token': vault.keys.root };
    const listed = (await (await vault.fetch('/v1/secret/metadata', { method: 'LIST', headers })).json()) as {
      data: unknown;
    };
    const query = (await (await vault.fetch('/v1/secret/metadata?list=true', { headers })).json()) as {
      data: unknown;
    };
    expect(listed.data).toEqual({ keys: ['a'] });
    expect(query.data).toEqual(listed.data);
  });

  it('returns Content-Length, Cache-Control and HSTS headers, and no body for HEAD or a 204', async () => {
    const vault = createFakeVault();
    const response = await vault.fetch('/v1/sys/seal-status');
    const text = await response.text();
    expect(text.endsWith('}\n')).toBe(true);
    expect(response.headers.get('content-length')).toBe(String(text.length));
    expect(response.headers.get('cache-control')).toBe('no-store');
    expect(response.headers.get('strict-transport-security')).toBe('max-age=31536000; includeSubDomains');
    const head = await vault.fetch('/v1/sys/health', { method: 'HEAD' });
    expect([head.status, await head.text()]).toEqual([200, '']);
    const none = await vault.fetch('/v1/secret/data/x', {
      method: 'DELETE',
      headers: { 'X-Vault-Token': vault.keys.root },
    });
    expect([none.status, none.body]).toEqual([204, null]);
  });

  it('redirects a path with ".." or "//" to the normalized path with 307, even while sealed', async () => {
    const vault = createFakeVault({ state: 'sealed' });
    const { transport, url } = vault;
    const response = await transport({
      method: 'POST',
      origin: url,
      path: '/v1/secret/../sys//seal?x=1',
      headers: {},
    });
    expect([response.status, response.header('location')]).toEqual([307, '/v1/sys/seal?x=1']);
  });

  it('follows, returns or rejects a redirect, depending on the redirect option', async () => {
    const cluster = createFakeCluster({ flavor: 'vault-1.21' });
    const { rootToken } = cluster.initAndUnseal();
    const standby = cluster.node('node2');
    const init = { headers: { 'X-Vault-Token': rootToken, 'X-Vault-No-Request-Forwarding': '1' } };
    const shown = await standby.fetch('/v1/sys/mounts', { ...init, redirect: 'manual' });
    expect([shown.status, shown.headers.get('location')]).toEqual([
      307,
      `${cluster.node('node1').url}/v1/sys/mounts`,
    ]);
    const followed = await standby.fetch('/v1/sys/mounts', init);
    expect([followed.status, followed.redirected, followed.url]).toEqual([
      200,
      true,
      `${cluster.node('node1').url}/v1/sys/mounts`,
    ]);
    await expect(standby.fetch('/v1/sys/mounts', { ...init, redirect: 'error' })).rejects.toThrow(
      'fetch failed',
    );
  });

  it("fails with ECONNREFUSED for an address that is not one of the fake's nodes", async () => {
    const vault = createFakeVault();
    await expect(vault.fetch('https://example.com/v1/sys/health')).rejects.toMatchObject({
      message: 'fetch failed',
      cause: { code: 'ECONNREFUSED' },
    });
  });

  it('throws a TypeError for a plain object that imitates a Request, and sends nothing', async () => {
    const vault = createFakeVault();
    // The platform's fetch sees the Request of another package as such a plain object.
    const foreign = { url: `${vault.url}/v1/sys/health`, method: 'GET' } as Request;
    await expect(vault.fetch(foreign)).rejects.toThrow(TypeError);
    expect(vault.requests.all()).toEqual([]);
  });

  it('rejects invalid methods, bodies and headers, and an aborted signal, as global fetch does', async () => {
    const vault = createFakeVault();
    await expect(vault.fetch('/v1/sys/health', { body: 'x' })).rejects.toThrow(
      'Request with GET/HEAD method cannot have body.',
    );
    await expect(vault.fetch('/v1/sys/health', { method: 'TRACE' })).rejects.toThrow('unsupported');
    await expect(vault.fetch('/v1/sys/health', { headers: { bad: 'a\nb' } })).rejects.toThrow(TypeError);
    await expect(vault.fetch('/v1/sys/health', { signal: AbortSignal.abort() })).rejects.toMatchObject({
      name: 'AbortError',
    });
  });

  it('leaves nothing open that keeps a process alive', async () => {
    const before = process.getActiveResourcesInfo().length;
    const vault = createFakeVault();
    await (await vault.fetch('/v1/sys/health')).text();
    expect(process.getActiveResourcesInfo().length).toBe(before);
  });
});

describe("the fake's transport", () => {
  it('fails with TRANSPORT_TIMEOUT after timeoutMs', async () => {
    const vault = createFakeVault();
    vault.faults.on({}).hang();
    const pending = vault.transport({
      method: 'GET',
      origin: vault.url,
      path: '/v1/sys/health',
      headers: {},
      timeoutMs: 5,
    });
    await expect(pending).rejects.toMatchObject({
      code: 'TRANSPORT_TIMEOUT',
      message: 'no response within 5 ms',
    });
  });

  it('resets a response stream after n bytes when the fault reset({ midBody: n }) is injected', async () => {
    const vault = createFakeVault();
    vault.faults.on({}).reset({ midBody: 4 });
    const response = await vault.transport({
      method: 'GET',
      origin: vault.url,
      path: '/v1/sys/health',
      headers: {},
    });
    const reader = response.stream().getReader();
    expect((await reader.read()).value).toHaveLength(4);
    await expect(reader.read()).rejects.toMatchObject({ code: 'ECONNRESET' });
  });
});
