import { Client } from '@litehex/node-vault';

export function open(address, token) {
  const { kv2 } = new Client({ endpoint: address, token });
  return async () => (await kv2.read({ mountPath: 'secret', path: 'app' })).data.data;
}
