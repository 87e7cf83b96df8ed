import { once } from 'node:events';
import { createServer, type RequestOptions, request } from 'node:http';
import { request as httpsRequest, type RequestOptions as SecureOptions } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { isVaultError } from '../../../../src/core/errors.ts';
import { generateCertificate } from '../../../../src/testing/adapters/certificate.ts';
import { createFakeCluster, createFakeVault, type Listening } from '../../../../src/testing/index.ts';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { patiently } from '../../node/loopback.ts';
import { sendRaw } from '../http1/raw-connection.ts';
import { turns } from '../turns.ts';

const open: { close(): unknown }[] = [];
afterEach(async () => {
  vi.useRealTimers();
  for (const one of open.splice(0)) await one.close();
});

function kept<T extends { close(): unknown }>(one: T): T {
  open.push(one);
  return one;
}

function sendHttp(
  url: string,
  options: RequestOptions & SecureOptions = {},
  body?: string,
): Promise<{ status: number | undefined; body: string }> {
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https:') ? httpsRequest : request;
    const sent = send(url, { agent: false, ...options }, response => {
      let text = '';
      response.on('data', part => {
        text += part;
      });
      response.on('error', reject);
      response.on('end', () => resolve({ status: response.statusCode, body: text }));
    });
    sent.on('error', reject);
    sent.end(body);
  });
}

const connectionRefused = { code: 'ECONNREFUSED' };

describe("the fake's listen()", () => {
  test('serves on a free port of 127.0.0.1, and shares its server state with fake.fetch', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const { url, urls, caPem } = kept(await vault.listen());
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    expect(urls).toEqual([url]);
    expect(caPem).toBeUndefined();
    const headers = { 'X-Vault-Token': 'root' };
    await sendHttp(`${url}/v1/secret/data/k`, { method: 'POST', headers }, '{"data":{"x":"y"}}');
    const inProcess = await vault.fetch('/v1/secret/data/k', { headers });
    expect((await inProcess.json()).data.data).toEqual({ x: 'y' });
  });

  test('sets fake.url to the listening port, and restores the default after close', async () => {
    const vault = createFakeVault();
    const listening = await vault.listen();
    expect(vault.url).toBe(listening.url);
    expect((await fetch(`${vault.url}/v1/sys/health`)).status).toBe(200);
    await listening.close();
    await listening.close();
    expect(vault.url).toBe('http://127.0.0.1:8200');
    await expect(sendHttp(`${listening.url}/v1/sys/health`)).rejects.toMatchObject(connectionRefused);
  });

  test('keeps fake.url pointing at an open listener, in whatever order several listeners are closed', async () => {
    const vault = createFakeVault();
    const first = await vault.listen();
    const second = await vault.listen();
    const third = await vault.listen();
    await second.close();
    expect(vault.url).toBe(third.url);
    await third.close();
    expect(vault.url).toBe(first.url);
    await first.close();
    expect(vault.url).toBe('http://127.0.0.1:8200');
  });

  test('makes a cluster advertise the open ports in leader_address and in redirects', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    const { urls } = kept(await cluster.listen());
    cluster.initAndUnseal();
    const [active, standby] = urls;
    expect(JSON.parse((await sendHttp(`${standby}/v1/sys/leader`)).body).leader_address).toBe(active);
    const sent = await fetch(`${standby}/v1/sys/mounts`, {
      redirect: 'manual',
      headers: { 'X-Vault-No-Request-Forwarding': '1' },
    });
    expect(sent.headers.get('location')).toBe(`${active}/v1/sys/mounts`);
  });

  test('closes the port of a killed node, and opens it again after a restart', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    const { urls } = kept(await cluster.listen());
    cluster.initAndUnseal();
    const held = connect(Number(new URL(urls[1] ?? '').port), '127.0.0.1');
    await new Promise(resolve => held.once('connect', resolve));
    const ended = new Promise(resolve => held.once('close', resolve));
    held.resume();
    cluster.kill('node2');
    await ended;
    await expect(sendHttp(`${urls[1]}/v1/sys/health`)).rejects.toMatchObject(connectionRefused);
    cluster.restart('node2');
    expect((await sendHttp(`${urls[1]}/v1/sys/health`)).status).toBe(503);
    cluster.wipe('node2');
    await new Promise(resolve => setImmediate(resolve));
    expect((await sendHttp(`${urls[1]}/v1/sys/health`)).status).toBe(501);
  });

  test('throws a typed error for a port in use, and leaves no other port of the cluster open', async () => {
    const taken = kept(createServer());
    await new Promise<void>(resolve => taken.listen(0, '127.0.0.1', () => resolve()));
    const { port } = taken.address() as AddressInfo;
    const error = await createFakeVault()
      .listen({ port })
      .catch((problem: unknown) => problem);
    expect(isVaultError(error, 'INVALID_INPUT')).toBe(true);
    expect(String(error)).toContain(`port: ${port} is in use on 127.0.0.1`);
    const cluster = createFakeCluster({ nodes: 2 });
    await expect(cluster.listen({ port: port - 10 })).rejects.toThrow('is in use');
    await expect(sendHttp(`http://127.0.0.1:${port - 10}/`)).rejects.toMatchObject(connectionRefused);
    expect(cluster.nodes[0]?.url).toBe('http://127.0.0.1:8200');
  });

  test('does not let two fakes share one port', async () => {
    const { url } = kept(await createFakeVault().listen());
    const port = Number(new URL(url).port);
    await expect(createFakeVault().listen({ port })).rejects.toThrow(`${port} is in use`);
  });

  test.each([-1, 70_000, 1.5])('rejects port %s', async port => {
    await expect(createFakeVault().listen({ port })).rejects.toThrow(
      'port: must be a whole number from 0 to 65535',
    );
  });

  test('listens on loopback addresses only', async () => {
    await expect(createFakeVault().listen({ host: '0.0.0.0' })).rejects.toThrow('host: must be 127.0.0.1');
  });

  test('responds with 501 to a request that the fake does not support', async () => {
    const { url } = kept(await createFakeVault({ rootToken: 'root' }).listen());
    const { status, body } = await sendHttp(`${url}/v1/sys/pprof/heap`, {
      headers: { 'X-Vault-Token': 'root' },
    });
    expect(status).toBe(501);
    expect(body).toContain('GET /sys/pprof/heap: the fake does not support this');
  });

  test('closes when the fake is disposed', async () => {
    let url = '';
    {
      await using vault = createFakeVault();
      url = (await vault.listen()).url;
      expect((await sendHttp(`${url}/v1/sys/health`)).status).toBe(200);
    }
    await expect(sendHttp(`${url}/v1/sys/health`)).rejects.toMatchObject(connectionRefused);
  });
});

describe('injected faults on a listening fake', () => {
  test('reset the connection, replace or delay the response, or hang the request over a real socket', async () => {
    const vault = createFakeVault();
    const { url } = kept(await vault.listen());
    const health = `${url}/v1/sys/health`;
    const { faults } = vault;
    for (const phase of ['before', 'after-commit', { midBody: 12 }] as const) {
      faults.on({}).reset(phase).times(1);
      await expect(sendHttp(health)).rejects.toMatchObject({ code: 'ECONNRESET' });
    }
    faults.on({}).reset({ midBody: 12 }).times(1);
    const cut = await sendRaw(url, 'GET /v1/sys/health HTTP/1.1\r\nHost: x\r\n\r\n');
    expect(cut.end).toBe('reset');
    expect(cut.text).toMatch(/Content-Length: 2\d\d\r\n\r\n\{"initialize$/);
    faults.on({}).respond(472, { initialized: true }).times(1);
    const odd = await sendRaw(url, 'GET /v1/sys/health HTTP/1.1\r\nHost: x\r\n\r\n');
    expect(odd.text).toMatch(/^HTTP\/1\.1 472 status code 472\r\n/);
    faults.on({}).delay(40).times(1);
    const before = performance.now();
    expect((await sendHttp(health)).status).toBe(200);
    expect(performance.now() - before).toBeGreaterThan(35);
    const hang = faults.on({}).hang().times(1);
    const caller = new AbortController();
    const hanging = expect(sendHttp(health, { signal: caller.signal })).rejects.toMatchObject({
      name: 'AbortError',
    });
    await expect.poll(() => hang.struck, patiently).toBe(1);
    caller.abort();
    await hanging;
    expect((await sendHttp(health)).status).toBe(200);
  });

  test('omit the last chunk of a chunked response that is reset mid-body', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const { url } = kept(await vault.listen());
    vault.faults.on({ path: 'sys/mounts' }).reset({ midBody: 500 });
    const { text, end } = await sendRaw(
      url,
      'GET /v1/sys/mounts HTTP/1.1\r\nHost: x\r\nX-Vault-Token: root\r\n\r\n',
    );
    expect(text).toContain('\r\n1f4\r\n');
    expect(text.endsWith('0\r\n\r\n')).toBe(false);
    expect(end).toBe('reset');
  });
});

describe('slow clients of a listening fake', () => {
  // OpenBao 2.7.2 and Vault 1.21.0: 400 after 10 s in the head, 500 after 30 s in the body
  async function responseAfter(bytes: string, seconds: number): Promise<string> {
    const { url } = kept(await createFakeVault({ flavor: 'vault-1.21' }).listen());
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    let text = '';
    socket.on('data', part => {
      text += part;
    });
    await once(socket, 'connect');
    socket.write(bytes);
    await turns();
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + seconds * 1000 });
    await new Promise(resolve => socket.once('close', resolve));
    return text;
  }

  test('get 400 if the request head is incomplete after 10 s', async () => {
    expect(await responseAfter('GET /v1/sys/leader HTTP/1.1\r\nHo', 11)).toBe(
      'HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n400 Bad Request',
    );
  });

  test('get 500 if the request body is incomplete after 30 s', async () => {
    const text = await responseAfter(
      'PUT /v1/sys/unseal HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\n{}',
      31,
    );
    expect(text).toMatch(
      /^HTTP\/1\.1 500 [\s\S]*\{"errors":\["read tcp 127\.0\.0\.1:\d+-\\u003e127\.0\.0\.1:\d+: i\/o timeout"\]\}\n$/,
    );
  });

  test('are disconnected after 10 s if they send nothing, or after 5 idle minutes following a response', async () => {
    expect(await responseAfter('', 11)).toBe('');
    expect(await responseAfter('GET /v1/sys/leader HTTP/1.1\r\nHost: x\r\n\r\n', 301)).toMatch(
      /^HTTP\/1\.1 200 OK/,
    );
  });

  test('do not block other clients if they never read their responses', { tags: 'heavy' }, async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const { url } = kept(await vault.listen());
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    socket.pause();
    socket.on('error', () => {});
    const pipelined = 'GET /v1/sys/mounts HTTP/1.1\r\nHost: x\r\nX-Vault-Token: root\r\n\r\n'.repeat(20_000);
    socket.write(pipelined);
    expect((await sendHttp(`${url}/v1/sys/health`)).status).toBe(200);
    await new Promise(resolve => setTimeout(resolve, 200));
    // Most of the requests are not even read.
    const served = vault.requests.match({ path: 'sys/mounts' }).length;
    expect(served).toBeLessThan(10_000);
    socket.destroy();
  });
});

describe('listen with TLS', () => {
  test('generates a certificate that clients can verify with caPem', async () => {
    const vault = createFakeVault();
    const { url, caPem } = kept(await vault.listen({ tls: true }));
    expect(url).toMatch(/^https:/);
    const ca = caPem ?? '';
    expect((await sendHttp(`${url}/v1/sys/health`, { ca })).status).toBe(200);
    expect((await sendHttp(`${url.replace('127.0.0.1', 'localhost')}/v1/sys/health`, { ca })).status).toBe(
      200,
    );
    await expect(sendHttp(`${url}/v1/sys/health`)).rejects.toMatchObject({
      code: expect.stringMatching(/VERIFY|SELF_SIGNED/),
    });
  });

  test('accepts a supplied certificate and key', async () => {
    const authority = createCertificateAuthority();
    const { certificatePem: cert, keyPem: key } = authority.issue();
    const { url } = kept(await createFakeVault().listen({ tls: { cert, key } }));
    expect((await sendHttp(`${url}/v1/sys/health`, { ca: authority.caPem })).status).toBe(200);
  });

  test('requires a client certificate if configured', async () => {
    const authority = createCertificateAuthority();
    const { certificatePem: cert, keyPem: key } = authority.issue();
    const { url } = kept(await createFakeVault().listen({ tls: { cert, key, clientCa: authority.caPem } }));
    const ca = authority.caPem;
    expect((await sendHttp(`${url}/v1/sys/health`, { ca, cert, key })).status).toBe(200);
    await expect(sendHttp(`${url}/v1/sys/health`, { ca })).rejects.toMatchObject({
      code: expect.any(String),
    });
  });

  test.each([
    [
      'a key of another certificate',
      () => ({
        cert: generateCertificate(['localhost']).certPem,
        key: generateCertificate(['localhost']).keyPem,
      }),
      'tls: the key does not belong to the certificate',
    ],
    [
      'text that is not PEM',
      () => ({ cert: '-----BEGIN nothing', key: '-----BEGIN nothing' }),
      'tls: certificate or key is not readable PEM',
    ],
    [
      'a missing file',
      () => ({ cert: './no-such.pem', key: './no-such.pem' }),
      'tls.cert: the file cannot be read (ENOENT)',
    ],
    ['an empty path', () => ({ cert: '', key: '' }), 'tls.cert: must be a file path or a PEM string'],
  ])('rejects %s', async (_name, tls, message) => {
    const error = await createFakeVault()
      .listen({ tls: tls() })
      .catch((problem: unknown) => problem);
    expect(isVaultError(error, 'INVALID_INPUT')).toBe(true);
    expect((error as Error).message).toBe(message);
  });

  test('responds with 400 to a client that sends plain HTTP', async () => {
    const { url } = kept(await createFakeVault().listen({ tls: true }));
    expect(await sendRaw(url, 'GET /v1/sys/health HTTP/1.1\r\nHost: x\r\n\r\n')).toEqual({
      text: 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n',
      end: 'closed',
    });
  });

  test('drops clients that send garbage', async () => {
    const { url, caPem } = kept(await createFakeVault().listen({ tls: true }));
    expect((await sendRaw(url, '\x16\x03\x01\x00\x05hello')).text.length).toBeLessThan(20);
    expect((await sendRaw(url, 'hello')).text).toBe('');
    expect((await sendHttp(`${url}/v1/sys/health`, { ca: caPem ?? '' })).status).toBe(200);
  });

  test('offers HTTP/1.1 and nothing newer', async () => {
    const { url, caPem } = kept(await createFakeVault().listen({ tls: true }));
    const socket = connectTls({
      host: '127.0.0.1',
      port: Number(new URL(url).port),
      ca: caPem,
      ALPNProtocols: ['h2', 'http/1.1'],
    });
    await new Promise(resolve => socket.once('secureConnect', resolve));
    expect(socket.alpnProtocol).toBe('http/1.1');
    socket.destroy();
  });
});

test('the result of listen() closes its port at the end of an "await using" block', async () => {
  const vault = createFakeVault();
  let listening: Listening | undefined;
  {
    await using here = await vault.listen();
    listening = here;
  }
  await expect(sendHttp(`${listening.url}/v1/sys/health`)).rejects.toMatchObject(connectionRefused);
});
