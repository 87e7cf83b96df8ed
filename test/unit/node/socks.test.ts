import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { parseProxy } from '../../../src/node/transport/proxy.ts';
import { SocksHandshake } from '../../../src/node/transport/socks-handshake.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { socksProxy } from '../../support/socks-proxy.ts';
import { listen, loopback, stopTime } from './loopback.ts';
import { shown } from './shown.ts';

const authority = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = authority.issue();
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const hostOf = (server: Server): string => `127.0.0.1:${(server.address() as AddressInfo).port}`;

function handshakeAfter(...replies: string[]): SocksHandshake {
  const handshake = new SocksHandshake('vault.test:8200', { username: 'u', password: 'p' });
  for (const reply of replies) handshake.read(hex(reply));
  return handshake;
}

// The formats are those of RFC 1928, sections 4 to 6.
describe('SocksHandshake', () => {
  test.each([
    ['a.b', '03 03 612e62'],
    ['10.0.0.255', '01 0a0000ff'],
    ['[::1]', `04 ${'00'.repeat(15)} 01`],
    ['[fd00::]', `04 fd ${'00'.repeat(15)}`],
    ['[1:2:3:4:5:6:7:abcd]', '04 0001 0002 0003 0004 0005 0006 0007 abcd'],
  ])('sends the host %s unresolved', (host, encoded) => {
    const step = new SocksHandshake(`${host}:8200`, undefined).read(hex('0500'));
    expect(step).toEqual({ type: 'send', bytes: hex(`050100 ${encoded} 2008`) });
  });

  test('rejects a host name whose length does not fit into a byte', () => {
    expect(new SocksHandshake(`${'a'.repeat(256)}:1`, undefined).read(hex('0500')).type).toBe('failed');
  });

  test('connects at the last byte of a reply, wherever it is split, and rejects further bytes', async () => {
    const bytes = (minLength: number, maxLength = minLength) =>
      fc.uint8Array({ minLength, maxLength, size: 'max' });
    const address = fc.oneof(
      bytes(4).map(ip => [1, ...ip]),
      bytes(16).map(ip => [4, ...ip]),
      bytes(0, 255).map(name => [3, name.length, ...name]),
    );
    await fc.assert(
      fc.property(address, fc.integer({ min: 1, max: 20 }), (bound, size) => {
        const reply = [5, 0, 0, ...bound, 1, 2];
        expect(handshakeAfter('0500').read(Buffer.from([...reply, 0])).type).toBe('failed');
        const handshake = handshakeAfter('05', '02', '01', '00');
        while (reply.length > 0)
          expect(handshake.read(Buffer.from(reply.splice(0, size))).type).toBe(
            reply.length ? 'wait' : 'connected',
          );
      }),
    );
  });

  test('ends within 266 bytes of any input', async () => {
    const start = fc.constantFrom('', '05', '0500', '0502', '0500 050000', '0502 0100 05000003');
    await fc.assert(
      fc.property(start, fc.uint8Array({ minLength: 266 }), (prefix, noise) => {
        const handshake = handshakeAfter();
        const input = [...hex(prefix), ...noise].slice(0, 266);
        expect(input.some(byte => /failed|connected/.test(handshake.read(Buffer.of(byte)).type))).toBe(true);
      }),
    );
  });

  test.each([
    [[], '4854', 'does not speak SOCKS5'],
    [[], '0501', 'does not speak SOCKS5'],
    [[], '05ff', 'does not accept a password'],
    [['0500'], '0505', '"connection refused" to a CONNECT request for vault.test:8200'],
    [['0500'], '0500000900', 'does not speak SOCKS5'],
  ])('after %j, fails for the reply %s', (before, reply, problem) => {
    expect(handshakeAfter(...before).read(hex(reply))).toEqual({
      type: 'failed',
      problem: expect.stringContaining(problem),
    });
  });
});

test.each([
  ['socks5://proxy.test', 'proxy.test', 1080],
  ['socks5h://[::1]:80', '::1', 80],
])('parseProxy finds the host and port of %s', (address, host, port) => {
  expect(parseProxy(address)).toMatchObject({ protocol: 'socks5:', host, port });
});

describe.each(['https', 'http'])('%s through a SOCKS proxy', scheme => {
  async function setUp(userinfo: string, create = socksProxy, more = {}) {
    const node = await loopback(
      ({ url, headers }, response) =>
        response.end(
          JSON.stringify({ request_id: 'r', data: { url, leaked: headers['proxy-authorization'] } }),
        ),
      scheme === 'https' ? { tls: { cert, key } } : {},
    );
    const proxy = create(node.origin);
    const tunnels = await listen(proxy);
    const environment = {
      VAULT_ADDR: node.origin,
      VAULT_CACERT_BYTES: authority.caPem,
      VAULT_PROXY_ADDR: `socks5://${userinfo}${hostOf(proxy)}`,
      VAULT_MAX_RETRIES: '0',
      ...more,
    };
    return { node, proxy, tunnels, vault: new VaultClient(fromEnv(environment)) };
  }

  test("requests share a tunnel, and do not carry the proxy's password", async () => {
    const { vault, tunnels } = await setUp('ada:p%40ss@');
    for (const path of ['a', 'b']) expect((await vault.read(path)).data).toEqual({ url: `/v1/${path}` });
    expect(tunnels).toHaveLength(1);
  });

  if (scheme === 'https')
    test("the node's certificate is verified", async () => {
      const { vault } = await setUp('ada:p%40ss@', socksProxy, { VAULT_TLS_SERVER_NAME: 'other.test' });
      await expect(vault.read('a')).rejects.toThrow('is for another name');
    });

  test('requests use the proxy under a host that replaces the agent', async () => {
    const { vault, tunnels } = await setUp('ada:p%40ss@');
    const module = (scheme === 'https' ? https : http) as typeof http;
    const { request } = module;
    const spy = vi
      .spyOn(module, 'request')
      .mockImplementation(options => request({ ...(options as object), agent: false }));
    onTestFinished(() => spy.mockRestore());
    await vault.read('a');
    expect(tunnels).toHaveLength(1);
  });

  const responding = (respond: (socket: Socket) => void) => () =>
    createServer(socket => socket.once('data', () => respond(socket)));
  test.each([
    ['requires authentication', '', socksProxy],
    ['rejected the user name or password', 'ada:CANARY@', socksProxy],
    ['closed the connection', 'ada:CANARY@', responding(socket => socket.end())],
    ['cannot be reached', 'ada:CANARY@', responding(socket => socket.resetAndDestroy())],
  ])('a proxy that %s is named, and not bypassed', async (problem, userinfo, create) => {
    const { vault, node, proxy } = await setUp(userinfo, create);
    const error = await failure(vault.write('a'));
    expect(error).toMatchObject({ code: 'NETWORK', unsent: true });
    expect(error.message).toContain(`the proxy ${hostOf(proxy)} ${problem}`);
    expect(shown(error)).not.toContain('CANARY');
    expect(node.sockets).toEqual([]);
  });

  describe('on fake timers', () => {
    stopTime();
    test('a silent proxy is disconnected after 30 seconds', async () => {
      const { vault, proxy } = await setUp(
        '',
        responding(() => {}),
      );
      const error = failure(vault.read('a'));
      const [socket] = await once(proxy, 'connection');
      vi.advanceTimersByTime(30_000);
      await once(socket, 'close');
      expect((await error).message).toContain('ETIMEDOUT (the proxy');
    });
  });
});
