import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';

it.each([
  ['must be a plain object', new Headers({ 'x-gateway': 'key' })],
  ['would wrap every response', { 'X-Vault-Wrap-TTL': '5m' }],
])('the VaultClient constructor rejects invalid headers with the message "%s"', (message, headers) => {
  expect(() => new VaultClient({ address: 'http://127.0.0.1:8200', headers: headers as never })).toThrow(
    message,
  );
});
