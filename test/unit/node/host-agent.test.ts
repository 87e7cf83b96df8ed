// @module-tag heavy

import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { checkServerIdentity, connect as connectTls, type TLSSocket } from 'node:tls';
import { inspect } from 'node:util';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { TlsOptions } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { testFolder } from '../audit/logs.ts';
import { loopback } from './loopback.ts';

const authority = createCertificateAuthority();
const ca = authority.caPem;
const otherCa = createCertificateAuthority('another CA').caPem;

function pair(commonName: string): { cert: string; key: string } {
  const { certificatePem, keyPem } = authority.issue({ commonName });
  return { cert: certificatePem, key: keyPem };
}

/** Returns the options of each request. */
function replaceAgent(module: typeof http | typeof https, agent: http.Agent, dropped?: object): object[] {
  const { request } = module;
  const seen: object[] = [];
  const spy = vi.spyOn(module, 'request').mockImplementation(((options: object) => {
    seen.push(options);
    return request({ ...options, ...dropped, agent });
  }) as never);
  onTestFinished(() => {
    spy.mockRestore();
    agent.destroy();
  });
  return seen;
}

/** `clients` has the name in the client certificate of each request that arrived. */
async function serve(): Promise<{ clients: unknown[]; read(tls?: TlsOptions): Promise<unknown> }> {
  const clients: unknown[] = [];
  const { origin } = await loopback(
    (request, response) => {
      clients.push((request.socket as TLSSocket).getPeerCertificate().subject?.CN);
      response.end('{"data":{}}');
    },
    { tls: { ...pair('server'), ca, requestCert: true, rejectUnauthorized: false } },
  );
  return { clients, read: tls => new VaultClient({ address: origin, tls }).read('app') };
}

describe('under a host that replaces the agent', () => {
  test.each([
    ['pools connections', {}, {}],
    ["trusts the server's CA", { ca }, {}],
    ['disables verification', { rejectUnauthorized: false }, {}],
    ['passes on only some options', {}, { secureContext: undefined, checkServerIdentity }],
  ])('and %s, only a server that tls covers gets a request', async (_, options, dropped) => {
    replaceAgent(https, new https.Agent({ keepAlive: true, ...options }), dropped);
    const { clients, read } = await serve();
    for (const tls of [{ ca }, { ca, servername: '127.0.0.1' }, { insecureSkipVerify: true }])
      await read(tls);
    await expect(read({ ca: otherCa })).rejects.toThrow('not trusted');
    for (const servername of ['other.example', '127.0.0.9'])
      await expect(read({ ca, servername })).rejects.toThrow('another name');
    expect(clients).toHaveLength(3);
  });

  test('and disables verification, a client verifies unless it has insecureSkipVerify', async () => {
    replaceAgent(https, new https.Agent({ rejectUnauthorized: false }));
    const { clients, read } = await serve();
    await expect(read()).rejects.toThrow('not trusted');
    await read({ insecureSkipVerify: true });
    expect(clients).toHaveLength(1);
  });

  // A tunnel has no host name, so Node would check the certificate against "localhost".
  test.each([
    [{ dnsNames: ['localhost'], ipAddresses: [] }, 'another name'],
    [{ dnsNames: ['vault.example'], ipAddresses: ['127.0.0.1'] }, 'ok'],
  ])('and opens a tunnel, an IP address is checked against %j: %s', async (names, outcome) => {
    const { certificatePem: cert, keyPem: key } = authority.issue(names);
    const { origin } = await loopback((_, response) => response.end('{"data":{}}'), { tls: { cert, key } });
    const createConnection = (options: object) =>
      connectTls({ ...options, ca, host: undefined, socket: connect(+new URL(origin).port, '127.0.0.1') });
    replaceAgent(https, Object.assign(new https.Agent(), { createConnection }));
    for (const tls of [{ ca }, undefined]) {
      const reading = new VaultClient({ address: origin, tls }).read('app');
      expect(await reading.then(() => 'ok', String)).toContain(outcome);
    }
  });

  test('and hands over a connection that it has not verified, the server gets no request', async () => {
    function createConnection(options: object, created: (error: null, socket: TLSSocket) => void): void {
      const socket = connectTls({ ...options, rejectUnauthorized: false }, () => created(null, socket));
    }
    replaceAgent(https, Object.assign(new https.Agent(), { createConnection }));
    const { clients, read } = await serve();
    await expect(read({ ca: otherCa })).rejects.toThrow('not trusted');
    expect(clients).toEqual([]);
  });

  test('an https:// proxy is verified with tls.ca, and not with the CAs of Node', async () => {
    replaceAgent(https, new https.Agent());
    const proxied = vi.fn<http.RequestListener>((_, response) => response.end('{"data":{}}'));
    const { origin: proxy } = await loopback(proxied, { tls: pair('proxy') });
    const read = (ca: string) =>
      new VaultClient({
        address: 'http://vault.test',
        transport: nodeTransport({ proxy, tls: { ca } }),
      }).read('app');
    await read(ca);
    await expect(read(otherCa)).rejects.toThrow('does not verify it');
    expect(proxied).toHaveBeenCalledOnce();
  });

  test("clients without tls.ca use the host's CAs, share no connection, and hide their keys in the request options", async () => {
    const agent = new https.Agent({ keepAlive: true, ca });
    const seen = replaceAgent(https, agent);
    const { clients, read } = await serve();
    const alice = pair('alice');
    // Without a server name, the client checks the certificate itself, and Node then pools no connection.
    for (const tls of [alice, pair('bob'), undefined, alice]) await read({ ...tls, servername: 'localhost' });
    expect(clients).toEqual(['alice', 'bob', undefined, 'alice']);
    expect(Object.keys(agent.freeSockets)).toHaveLength(4);
    expect(inspect(seen, { depth: 8, showHidden: true }).includes('PRIVATE KEY')).toBe(false);
  });

  test("a request to a Unix socket does not reach the host's proxy", async () => {
    const proxied = vi.fn<http.RequestListener>((_, response) => response.end('{"data":{}}'));
    const { port } = new URL((await loopback(proxied)).origin);
    replaceAgent(
      http,
      Object.assign(new http.Agent(), { createConnection: () => connect(+port, '127.0.0.1') }),
    );
    const path = join(testFolder(), 'socket');
    const { origin } = await loopback((_, response) => response.end('{"a":1}'), { path });
    expect((await new VaultClient({ address: origin }).read('app')).data).toEqual({ a: 1 });
    expect(proxied).not.toHaveBeenCalled();
    expect(vi.mocked(http.request).mock.results.map(({ value }) => value.destroyed)).toEqual([true]);
  });
});

test('under a host that keeps the agent and adds its CAs, a client certificate does not displace them', async () => {
  const { request } = https;
  const spy = vi
    .spyOn(https, 'request')
    .mockImplementation(((options: object) => request({ ca, ...options })) as never);
  onTestFinished(() => spy.mockRestore());
  const { clients, read } = await serve();
  await read(pair('alice'));
  await expect(read({ ...pair('bob'), ca: otherCa })).rejects.toThrow('not trusted');
  expect(clients).toEqual(['alice']);
});

describe('options in the style of other clients', () => {
  const address = 'https://vault.example';

  test('tls takes Buffers', async () => {
    const { clients, read } = await serve();
    const { cert, key } = pair('alice');
    await read({ ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key) });
    await read({ ca: [otherCa, Buffer.from(ca)] });
    expect(clients).toEqual(['alice', undefined]);
  });

  test.each(['', Buffer.alloc(0)])('an empty tls.ca says what to pass instead (%#)', ca => {
    expect(() => new VaultClient({ address, tls: { ca } })).toThrow(/tls.ca: is empty.*undefined/);
  });

  test.each([{ agent: {} }, { proxy: 'http://proxy.example' }, { ca: 'text' }, { tls: { pfx: 'bytes' } }])(
    '%j is rejected',
    (options: object) => {
      expect(() => new VaultClient({ address, ...options })).toThrow('is not an option of VaultClient');
    },
  );
});
