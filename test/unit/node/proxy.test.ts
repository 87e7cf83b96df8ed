import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { ServerOptions } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { parseProxy } from '../../../src/node/transport/proxy.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { loopback } from './loopback.ts';
import { shown } from './shown.ts';

const authority = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = authority.issue({ dnsNames: ['vault.test'] });
const tls = { ca: authority.caPem };
const sealed = '{"sealed":false}';

/** A proxy that forwards every host name to the server at `origin`. CONNECT requires the right password. */
async function proxyTo(
  origin: string,
  own?: ServerOptions,
): Promise<{ readonly address: string; readonly requests: string[] }> {
  const port = Number(new URL(origin).port);
  const requests: string[] = [];
  const validAuthorization = `Basic ${Buffer.from('me:p@ss').toString('base64')}`;
  const { server } = await loopback((incoming, outgoing) => {
    requests.push(`${incoming.method} ${incoming.url} for ${incoming.headers.host}`);
    const { headers, method, url } = incoming;
    const to = request({ port, method, headers, path: new URL(url as string).pathname }, upstream =>
      upstream.pipe(outgoing),
    );
    incoming.pipe(to);
  }, own && { tls: own });
  server.on('connect', (incoming, socket) => {
    requests.push(`CONNECT ${incoming.url}`);
    if (incoming.headers['proxy-authorization'] !== validAuthorization) {
      socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    const to = connect(port, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
    socket.pipe(to).pipe(socket);
    socket.on('close', () => to.destroy());
    for (const end of [socket, to]) end.on('error', () => {});
  });
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

test('a tunnel is still connecting when node:http attaches it, which rejects a socket with unread data', async () => {
  const { origin } = await loopback(() => {}, { tls: { cert, key } });
  const tunnel = parseProxy(`me:p%40ss@${(await proxyTo(origin)).address}`).tunnelTo('vault.test:443');
  const wasConnecting = await new Promise(resolve =>
    tunnel({ host: 'vault.test' }, (_error, socket) =>
      process.nextTick(() => {
        resolve((socket as Socket).connecting);
        socket.destroy();
      }),
    ),
  );
  expect(wasConnecting).toBe(true);
});

describe('nodeTransport with a proxy', () => {
  test("https uses a reusable CONNECT tunnel, and verifies the node's certificate", async () => {
    const { origin, sockets } = await loopback((_request, response) => response.end(sealed), {
      tls: { cert, key },
    });
    const proxy = await proxyTo(origin);
    const transport = nodeTransport({ tls, proxy: `http://me:p%40ss@${proxy.address}` });
    const vault = new VaultClient({ address: 'https://vault.test:8200', transport });
    for (let count = 0; count < 3; count++) expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
    expect(proxy.requests).toEqual(['CONNECT vault.test:8200']);
    expect(sockets).toHaveLength(1);
    const elsewhere = new VaultClient({ address: 'https://other.test', transport, retry: { attempts: 1 } });
    await expect(elsewhere.sys.sealStatus()).rejects.toThrow("the server's certificate is for another name");
  });

  test.each(['https', 'http'])(
    '%s works through an https:// proxy, only if that is trusted',
    async scheme => {
      const { origin } = await loopback(
        (_request, response) => response.end(sealed),
        scheme === 'https' ? { tls: { cert, key } } : {},
      );
      const proxyCa = createCertificateAuthority('proxy CA');
      const own = proxyCa.issue();
      const proxy = await proxyTo(origin, { cert: own.certificatePem, key: own.keyPem });
      const trusting = (ca: string) =>
        new VaultClient({
          address: `${scheme}://vault.test`,
          transport: nodeTransport({
            tls: { ca, servername: 'vault.test' },
            proxy: `https://me:p%40ss@${proxy.address}`,
          }),
        });
      await expect(trusting(tls.ca).sys.sealStatus()).rejects.toThrow(/the proxy .* does not verify it/);
      expect(proxy.requests).toEqual([]);
      expect(await trusting(tls.ca + proxyCa.caPem).sys.sealStatus()).toEqual({ sealed: false });
    },
  );

  test('http uses an absolute-form request target, including a path prefix', async () => {
    const { origin } = await loopback((_request, response) => response.end(sealed));
    const proxy = await proxyTo(origin);
    const transport = nodeTransport({ proxy: proxy.address });
    const get = { method: 'GET', path: '/v1/x', headers: {}, streams: false };
    expect(await (await transport({ ...get, origin: 'http://vault.test:8200' })).text()).toBe(sealed);
    expect(await (await transport({ ...get, origin: 'http://vault.test/vault' })).text()).toBe(sealed);
    expect(proxy.requests).toEqual([
      'GET http://vault.test:8200/v1/x for vault.test:8200',
      'GET http://vault.test/vault/v1/x for vault.test',
    ]);
  });

  test('the error for a 407 or an unreachable proxy names the proxy but not its password', async () => {
    const { origin, sockets } = await loopback((_request, response) => response.end(sealed));
    const proxy = await proxyTo(origin);
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const down = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    await new Promise(resolve => server.close(resolve));
    for (const [address, words] of [
      [
        proxy.address,
        `the proxy ${proxy.address} responded with 407 to a CONNECT request for vault.test:443`,
      ],
      [down, `the proxy ${down} cannot be reached; nothing was sent`],
    ] as const) {
      for (const scheme of address === proxy.address ? ['https'] : ['https', 'http']) {
        const transport = nodeTransport({ proxy: `http://me:CANARY@${address}` });
        const vault = new VaultClient({
          address: `${scheme}://vault.test`,
          transport,
          retry: { attempts: 1 },
        });
        const error = await failure(vault.sys.init({ secret_shares: 1, secret_threshold: 1 }));
        expect(error).toMatchObject({ code: 'NETWORK', unsent: true });
        expect(error.message).toContain(words);
        expect(shown(error)).not.toContain('CANARY');
      }
    }
    expect(sockets).toHaveLength(0);
  });

  test('a request through an unresponsive proxy times out as unsent', async () => {
    const { server } = await loopback(() => {});
    server.on('connect', () => {});
    const proxy = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const vault = new VaultClient({
      address: 'https://vault.test',
      transport: nodeTransport({ proxy }),
      timeoutMs: 100,
      retry: { attempts: 1 },
    });
    await expect(vault.sys.sealStatus()).rejects.toMatchObject({ code: 'TIMEOUT', unsent: true });
  });

  test('fromEnv uses the proxy from HTTPS_PROXY or VAULT_PROXY_ADDR', async () => {
    const { origin } = await loopback((_request, response) => response.end(sealed), { tls: { cert, key } });
    const proxy = await proxyTo(origin);
    const environment = { VAULT_ADDR: 'https://vault.test:8200', VAULT_CACERT_BYTES: authority.caPem };
    for (const variable of ['HTTPS_PROXY', 'VAULT_PROXY_ADDR']) {
      const vault = new VaultClient(
        fromEnv({ ...environment, [variable]: `http://me:p%40ss@${proxy.address}` }),
      );
      expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
    }
    expect(proxy.requests).toEqual(['CONNECT vault.test:8200', 'CONNECT vault.test:8200']);
  });

  test.each([
    ['ftp://x', 'proxy: is a proxy of the kind "ftp"; only http://, https:// and socks5:// are supported'],
    ['http://', 'proxy: is not a URL'],
  ])('the proxy address %s is rejected synchronously', (proxy, message) => {
    expect(() => nodeTransport({ proxy })).toThrow(message);
  });
});
