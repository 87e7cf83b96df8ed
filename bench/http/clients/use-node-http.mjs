import { VaultClient } from '../../../dist/index.js';
import { nodeTransport } from '../../../dist/node/index.js';

export function open(address, token) {
  const kv = new VaultClient({ address, token, transport: nodeTransport({ useNodeHttp: true }) }).kv(
    'secret',
  );
  return () => kv.get('app');
}
