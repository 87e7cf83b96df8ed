import { expect, test } from 'vitest';
import { providerProxyFromEnv } from '../../../../src/node/environment/proxy-from-env.ts';
import { requestProvider } from '../../../../src/node/logins/provider-request.ts';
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
