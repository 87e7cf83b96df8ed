import { VaultClient } from '../../../dist/index.js';

export function open(address, token) {
  const kv = new VaultClient({ address, token }).kv('secret');
  return () => kv.get('app');
}
