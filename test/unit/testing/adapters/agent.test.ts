import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { describe, expect, test } from 'vitest';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';

interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

interface SendOptions {
  readonly agent: Agent;
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly timeout?: number;
  readonly secure?: boolean;
}

function send(
  url: string,
  { secure = false, ...options }: SendOptions,
  body?: string | Uint8Array,
): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const sent = (secure ? httpsRequest : request)(url, options, response => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', chunk => {
        text += chunk;
      });
      response.on('error', reject);
      response.on('end', () =>
        resolve({ status: response.statusCode, headers: response.headers, body: text }),
      );
    });
    sent.on('timeout', () => sent.destroy(new Error('timed out')));
    sent.on('error', reject);
    sent.end(body);
  });
}

const token = { 'X-Vault-Token': 'root' };

describe("the fake's HTTP agent", () => {
  test('is an http.Agent', () => {
    expect(createFakeVault().agent()).toBeInstanceOf(Agent);
  });

  test('sends every method, including LIST and SCAN', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const agent = vault.agent();
    const url = `${vault.url}/v1/secret`;
    const written = await send(
      `${url}/data/a/b`,
      { agent, method: 'POST', headers: token },
      '{"data":{"x":1}}',
    );
    expect(written.status).toBe(200);
    const listed = await send(`${url}/metadata/`, { agent, method: 'LIST', headers: token });
    expect(JSON.parse(listed.body).data).toEqual({ keys: ['a/'] });
    const scanned = await send(`${url}/metadata/`, { agent, method: 'SCAN', headers: token });
    expect(JSON.parse(scanned.body).data.keys).toEqual(['a/b']);
  });

  test("reaches the same server state as the fake's fetch", async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    await send(
      `${vault.url}/v1/secret/data/k`,
      { agent: vault.agent(), method: 'PUT', headers: token },
      '{"data":{"x":"y"}}',
    );
    const response = await vault.fetch('/v1/secret/data/k', { headers: token });
    expect((await response.json()).data.data).toEqual({ x: 'y' });
    expect(vault.requests.all().map(({ method }) => method)).toEqual(['PUT', 'GET']);
  });

  test('serves https URLs without TLS, and accepts localhost for 127.0.0.1', async () => {
    const vault = createFakeVault({ url: 'https://127.0.0.1:8200' });
    const agent = vault.agent();
    expect((await send('https://localhost:8200/v1/sys/health', { agent, secure: true })).status).toBe(200);
    expect((await send('http://127.0.0.1:8200/v1/sys/health', { agent })).status).toBe(200);
  });

  test('reports an https connection as authorized, which node-vault 0.10 requires', async () => {
    await using vault = createFakeVault({ url: 'https://vault.invalid' });
    const sent = httpsRequest(`${vault.url}/v1/sys/health`, { agent: vault.agent() }).end();
    const [response] = await once(sent, 'response');
    expect(response.socket.authorized).toBe(true);
    await once(response.resume(), 'end');
  });

  test('reaches every node of a cluster, and fails to connect to killed nodes and unknown ports', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    cluster.initAndUnseal();
    const agent = cluster.agent({ keepAlive: true });
    const health = (url: string): Promise<Reply> => send(`${url}/v1/sys/health`, { agent });
    const statuses = await Promise.all(cluster.nodes.map(async ({ url }) => (await health(url)).status));
    expect(statuses).toEqual([200, 429, 429]);
    cluster.kill('node2');
    // The request also fails over the connection that was already open.
    await expect(health('http://127.0.0.1:8210')).rejects.toMatchObject({
      code: expect.stringMatching(/^ECONN/),
    });
    await expect(health('http://127.0.0.1:9')).rejects.toThrow('connect ECONNREFUSED 127.0.0.1:9');
  });

  test('reuses a connection with keepAlive', async () => {
    const vault = createFakeVault();
    const ports = new Set<string>();
    const agent = vault.agent({ keepAlive: true, maxSockets: 1 });
    for (let turn = 0; turn < 5; turn++) {
      const { headers } = await send(`${vault.url}/v1/sys/health`, { agent });
      ports.add(String(headers.connection));
    }
    expect(ports).toEqual(new Set(['undefined']));
    expect(Object.values(agent.freeSockets).flat()).toHaveLength(1);
    agent.destroy();
  });

  test('reports an injected reset as ECONNRESET, and an injected hang as a timeout', async () => {
    const vault = createFakeVault();
    const agent = vault.agent();
    const { faults } = vault;
    const url = `${vault.url}/v1/sys/health`;
    faults.on({}).reset('before').times(1);
    await expect(send(url, { agent })).rejects.toMatchObject({ code: 'ECONNRESET' });
    faults.on({}).reset('after-commit').times(1);
    await expect(send(url, { agent })).rejects.toMatchObject({ code: 'ECONNRESET' });
    faults.on({}).reset({ midBody: 10 }).times(1);
    await expect(send(url, { agent })).rejects.toMatchObject({ code: 'ECONNRESET' });
    faults.on({}).hang().times(1);
    await expect(send(url, { agent, timeout: 20 })).rejects.toThrow('timed out');
    expect((await send(url, { agent })).status).toBe(200);
  });

  test('drops a delayed response when the client times out', async () => {
    const vault = createFakeVault();
    vault.faults.on({}).delay('1h');
    await expect(send(`${vault.url}/v1/sys/health`, { agent: vault.agent(), timeout: 20 })).rejects.toThrow(
      'timed out',
    );
    await new Promise(resolve => setTimeout(resolve, 10));
    // Nothing waits on the clock any more, so advancing it sends no response.
    vault.clock.advance('2h');
    expect(vault.requests.all()).toMatchObject([{ status: undefined }]);
  });

  test('fails an unsupported request with UNSUPPORTED_BY_FAKE', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const pending = send(`${vault.url}/v1/sys/pprof/heap`, { agent: vault.agent(), headers: token });
    await expect(pending).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
  });

  test('uploads and downloads complete snapshots', async () => {
    const cluster = createFakeCluster({ nodes: 1 });
    const { rootToken } = cluster.initAndUnseal();
    const agent = cluster.agent();
    const headers = { 'X-Vault-Token': rootToken };
    const path = 'http://127.0.0.1:8200/v1/sys/storage/raft/snapshot';
    const bytes = await new Promise<Buffer>((resolve, reject) => {
      request(path, { agent, headers }, response => {
        const parts: Buffer[] = [];
        response.on('data', part => parts.push(part));
        response.on('end', () => resolve(Buffer.concat(parts)));
      })
        .on('error', reject)
        .end();
    });
    expect([...bytes.subarray(0, 2)]).toEqual([0x1f, 0x8b]);
    const { status } = await send(path, { agent, method: 'POST', headers }, bytes);
    expect(status).toBe(204);
  });

  test('cannot be created after the fake was disposed', async () => {
    const vault = createFakeVault();
    await vault[Symbol.asyncDispose]();
    expect(() => vault.agent()).toThrow('agent: this fake was disposed; create a new one');
    await expect(vault.listen()).rejects.toThrow('listen: this fake was disposed; create a new one');
  });
});
