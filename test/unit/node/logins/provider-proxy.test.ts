import { expect, test } from 'vitest';
import { providerProxyFromEnv } from '../../../../src/node/environment/proxy-from-env.ts';
import { requestProvider } from '../../../../src/node/logins/provider-request.ts';
import { freePort } from '../../../servers/free-port.ts';
import { failure } from '../../../support/failure.ts';
import { loopback, rawLoopback } from '../loopback.ts';
import { shown } from '../shown.ts';

const { signal } = new AbortController();

test.each([
  [{}, 'vault'],
  [{ HTTP_PROXY: 'general' }, 'vault'],
  [{ NO_PROXY: 'other.test' }, 'vault'],
  [{ HTTPS_PROXY: 'general' }, 'general'],
  [{ NO_PROXY: 'provider.test' }, undefined],
  [{ https_proxy: 'general', no_proxy: '.test' }, undefined],
])("with Vault's proxy and %j, the proxy of a provider is: %s", (general, expected) => {
  const proxyOf = providerProxyFromEnv({ VAULT_PROXY_ADDR: 'vault', ...general });
  expect(proxyOf('https://provider.test')?.value).toBe(expected);
});

test.each([
  ['http', 'responded with 403'],
  ['https', 'responded with 403 to a CONNECT request'],
])("an %s provider's error names the proxy, which only NO_PROXY bypasses", async (scheme, problem) => {
  const provider = await loopback((_, response) => response.end('direct'));
  const { host } = new URL((await rawLoopback(socket => socket.end('HTTP/1.1 403 No\r\n\r\n'))).origin);
  const proxies = { VAULT_PROXY_ADDR: `u:CANARY@${host}` };
  const error = await failure(
    requestProvider('p', { url: provider.origin.replace('http', scheme), proxies, signal }),
  );
  expect(error.message).toContain(`through the proxy ${host} of VAULT_PROXY_ADDR`);
  expect(error.message).toContain(problem);
  expect(shown(error)).not.toContain('CANARY');
  expect(provider.sockets).toEqual([]);
  const exempt = { ...proxies, NO_PROXY: '127.0.0.1' };
  expect(await requestProvider('p', { url: provider.origin, proxies: exempt, signal })).toBe('direct');
});

test.each([
  ['NO_PROXY names a provider that cannot be reached', () => ({ NO_PROXY: '*' }), 'through Vault'],
  ['the general proxy is down', (dead: string) => ({ HTTP_PROXY: dead }), 'through Vault'],
  [
    'the general proxy is unsupported',
    (dead: string) => ({ HTTP_PROXY: `socks4://${dead}` }),
    'through Vault',
  ],
  [
    'the general proxy denies it',
    (_: string, denying: string) => ({ HTTP_PROXY: denying }),
    'responded with 403',
  ],
])(
  "Vault's proxy is the fallback only for a route that does not exist: %s",
  async (name, general, outcome) => {
    const dead = `127.0.0.1:${await freePort()}`;
    const denying = await loopback((_, response) => response.writeHead(403).end());
    const own = await loopback((_, response) => response.end('through Vault'));
    const proxies = { VAULT_PROXY_ADDR: own.origin, ...general(dead, denying.origin) };
    const url = `http://${name.startsWith('NO_PROXY') ? dead : 'provider.test'}`;
    expect(await requestProvider('p', { url, proxies, signal }).catch(String)).toContain(outcome);
  },
);

test("if Vault's proxy fails too, the error names both routes and is retried", async () => {
  const own = await loopback((_, response) => response.writeHead(403).end());
  const proxies = { VAULT_PROXY_ADDR: own.origin, HTTP_PROXY: `127.0.0.1:${await freePort()}` };
  await expect(requestProvider('p', { url: 'http://provider.test', proxies, signal })).rejects.toMatchObject({
    retryable: true,
    message: expect.stringMatching(/HTTP_PROXY.*ECONNREFUSED.*VAULT_PROXY_ADDR.*403/),
  });
});
