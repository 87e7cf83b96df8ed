import { expect, test } from 'vitest';
import { proxyFromEnv } from '../../../src/node/environment/proxy-from-env.ts';

const proxies = { HTTPS_PROXY: 'http://secure:1', HTTP_PROXY: 'http://plain:2' };
const proxyOf = (address: string, environment: object): string | undefined =>
  proxyFromEnv({ ...proxies, ...environment })(address)?.value;

test('the scheme of the address selects HTTPS_PROXY or HTTP_PROXY', () => {
  expect(proxyOf('https://vault.example:8200', {})).toBe('http://secure:1');
  expect(proxyOf('http://vault.example:8200', {})).toBe('http://plain:2');
  expect(proxyOf('https://vault.example', { HTTPS_PROXY: undefined })).toBeUndefined();
  expect(proxyOf('https://vault.example', { HTTPS_PROXY: '', https_proxy: 'http://small:3' })).toBe(
    'http://small:3',
  );
});

test.each(['http://localhost:8200', 'https://127.0.0.1:8200', 'https://127.8.8.8', 'http://[::1]:8200'])(
  'loopback (%s) bypasses HTTP_PROXY and HTTPS_PROXY, but not VAULT_HTTP_PROXY or BAO_PROXY_ADDR',
  address => {
    expect(proxyOf(address, {})).toBeUndefined();
    expect(proxyOf(address, { VAULT_HTTP_PROXY: 'http://own:4', NO_PROXY: '*' })).toBe('http://own:4');
    expect(proxyOf(address, { VAULT_HTTP_PROXY: 'http://own:4', BAO_PROXY_ADDR: 'http://first:5' })).toBe(
      'http://first:5',
    );
  },
);

test.each([
  ['*', 'https://vault.example', true],
  ['vault.example', 'https://vault.example:8200', true],
  ['example', 'https://vault.example', true],
  ['EXAMPLE , other', 'https://vault.example', true],
  ['ample', 'https://vault.example', false],
  ['.vault.example', 'https://vault.example', false],
  ['.vault.example', 'https://node1.vault.example', true],
  ['*.vault.example', 'https://node1.vault.example', true],
  ['vault.example:8200', 'https://vault.example:8200', true],
  ['vault.example:8200', 'https://vault.example', false],
  ['vault.example:443', 'https://vault.example', true],
  ['10.1.2.3', 'https://10.1.2.3:8200', true],
  ['10.1.2.3:8201', 'https://10.1.2.3:8200', false],
  ['10.0.0.0/8', 'https://10.1.2.3:8200', true],
  ['10.0.0.0/8', 'https://11.1.2.3:8200', false],
  ['10.0.0.0/8', 'https://vault.example', false],
  ['fd00::/8', 'https://[fd00::5]:8200', true],
  ['fd00::5', 'https://[fd00::5]:8200', true],
  ['[fd00::5]:8200', 'https://[fd00::5]:8200', true],
  ['10.0.0.0/99,,x/y', 'https://10.1.2.3', false],
])('with NO_PROXY=%s, a request to %s bypasses the proxy: %s', (entry, address, direct) => {
  expect(proxyOf(address, { NO_PROXY: entry }) === undefined).toBe(direct);
});

test('a name that only begins like a loopback address goes through the proxy', () => {
  expect(proxyOf('https://127.vault.example', {})).toBe('http://secure:1');
});
