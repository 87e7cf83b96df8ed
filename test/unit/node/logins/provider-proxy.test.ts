// @module-tag heavy

import { expect, test } from 'vitest';
import { reveal } from '../../../../src/core/secret.ts';
import { providerProxyFromEnv } from '../../../../src/node/environment/proxy-from-env.ts';
import { githubActionsIdToken } from '../../../../src/node/logins/github-actions-id-token.ts';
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

const dead = async () => `127.0.0.1:${await freePort()}`;
const responding = (status: number, text = '') =>
  loopback((_, response) => response.writeHead(status).end(text));
const url = 'http://provider.test';

async function hanging(onConnected = () => {}) {
  let open = 0;
  const { origin } = await rawLoopback(socket => {
    open++;
    socket.resume().on('close', () => open--);
    onConnected();
  });
  return { origin, isOpen: () => open > 0 };
}

test.each([
  ['is down', dead],
  ['is unsupported', async () => `socks4://${await dead()}`],
  ['is not a URL', async () => 'http://'],
  ['denies the request', async () => (await responding(403)).origin],
  ['resets the connection', async () => (await rawLoopback(socket => socket.destroy())).origin],
])("a provider is reached through Vault's proxy if the general proxy %s", async (_, general) => {
  const proxies = { VAULT_PROXY_ADDR: (await responding(200, 'own')).origin, HTTP_PROXY: await general() };
  expect(await requestProvider('p', { url, proxies, signal })).toBe('own');
});

test("a provider in NO_PROXY is reached through Vault's proxy if there is no direct route", async () => {
  const proxies = { VAULT_PROXY_ADDR: (await responding(200, 'own')).origin, NO_PROXY: '*' };
  expect(await requestProvider('p', { url: `http://${await dead()}`, proxies, signal })).toBe('own');
});

test("Vault's proxy gets no request while the general proxy works", async () => {
  const own = await responding(200, 'own');
  const proxies = { VAULT_PROXY_ADDR: own.origin, HTTP_PROXY: (await responding(200, 'general')).origin };
  expect(await requestProvider('p', { url, proxies, signal })).toBe('general');
  expect(own.sockets).toEqual([]);
});

test.each(['http', 'socks5'])(
  "Vault's proxy is tried while the general proxy (%s) hangs, whose connection is then closed",
  async scheme => {
    const { origin, isOpen } = await hanging();
    const own = await loopback((_, response) => response.end(isOpen() ? 'meanwhile' : 'afterwards'));
    const proxies = { VAULT_PROXY_ADDR: own.origin, HTTP_PROXY: origin.replace('http', scheme) };
    expect(await requestProvider('p', { url, proxies, signal })).toBe('meanwhile');
    await expect.poll(isOpen, { timeout: 5000 }).toBe(false);
  },
);

test("a slow general proxy still succeeds after Vault's proxy has closed the connection", async () => {
  let finish = () => {};
  const general = await loopback((_, response) => {
    finish = () => response.end('general');
  });
  const own = await rawLoopback(socket =>
    socket
      .resume()
      .end()
      .once('close', () => finish()),
  );
  const proxies = { VAULT_PROXY_ADDR: own.origin, HTTP_PROXY: general.origin };
  expect(await requestProvider('p', { url, proxies, signal })).toBe('general');
});

test("an abort closes a pending tunnel, and sends nothing to Vault's proxy", async () => {
  const stop = new AbortController();
  const general = await hanging(() => stop.abort());
  const own = await responding(200);
  const proxies = { VAULT_PROXY_ADDR: own.origin, HTTPS_PROXY: general.origin };
  const request = { url: 'https://provider.test', proxies, signal: stop.signal };
  expect((await failure(requestProvider('p', request))).code).toBe('ABORTED');
  await expect.poll(general.isOpen, { timeout: 5000 }).toBe(false);
  expect(own.sockets).toEqual([]);
});

test.each([
  [403, 'ECONNREFUSED', 'NETWORK'],
  [503, 403, 'CREDENTIALS_REJECTED'],
  ['ECONNREFUSED', 400, 'CREDENTIALS_REJECTED'],
])("%s on the general route and %s through Vault's proxy is %s", async (general, own, code) => {
  const route = async (how: number | string) =>
    typeof how === 'number' ? (await responding(how)).origin : dead();
  const proxies = { HTTP_PROXY: await route(general), VAULT_PROXY_ADDR: await route(own) };
  await expect(requestProvider('p', { url, proxies, signal })).rejects.toMatchObject({
    code,
    message: expect.stringMatching(`HTTP_PROXY.*${general}.*VAULT_PROXY_ADDR.*${own}`),
  });
});

test("a rejection through Vault's proxy does not wait for a general route that hangs", async () => {
  const proxies = { HTTP_PROXY: (await hanging()).origin, VAULT_PROXY_ADDR: (await responding(503)).origin };
  const { code, message } = await failure(requestProvider('p', { url, proxies, signal }));
  expect(code).toBe('SERVER_ERROR');
  expect(message).not.toMatch(/TIMEOUT|aborted/);
});

test('if neither route reaches the provider, the error names both and is retried', async () => {
  const proxies = { VAULT_PROXY_ADDR: await dead(), HTTP_PROXY: `socks4://${await dead()}` };
  await expect(requestProvider('p', { url, proxies, signal })).rejects.toMatchObject({
    retryable: true,
    message: expect.stringMatching(/HTTP_PROXY.*socks4.*VAULT_PROXY_ADDR.*ECONNREFUSED/),
  });
});

test.each(['<script>x = {"value":"a"}</script>', '{"blocked":true}'])(
  "a proxy's block page with the status 200 is a failure of that route: %s",
  async page => {
    const job = {
      ACTIONS_ID_TOKEN_REQUEST_URL: url,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'example',
      HTTP_PROXY: (await responding(200, page)).origin,
    };
    const read = async (more = {}) =>
      reveal(await githubActionsIdToken({ environment: { ...job, ...more } }).read({ signal } as never));
    expect(await read({ VAULT_PROXY_ADDR: (await responding(200, '{"value":"a.b.c"}')).origin })).toBe(
      'a.b.c',
    );
    await expect(read()).rejects.toThrow(/of HTTP_PROXY: expected JSON/);
  },
);

test("an abort is reported as such, even if Vault's proxy has failed", async () => {
  const stop = new AbortController();
  const proxies = { HTTP_PROXY: (await hanging(() => stop.abort())).origin, VAULT_PROXY_ADDR: 'http://' };
  expect((await failure(requestProvider('p', { url, proxies, signal: stop.signal }))).code).toBe('ABORTED');
});
