// Any build of this package. The query of this file's URL has its `folder`, and `useNodeHttp` if it takes that path.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const query = new URL(import.meta.url).searchParams;
const load = file => import(pathToFileURL(join(query.get('folder'), 'dist', file)));
const { VaultClient } = await load('index.js');
const { nodeTransport } = query.has('useNodeHttp') ? await load('node/index.js') : {};

export function open(address, token) {
  const transport = nodeTransport?.({ useNodeHttp: true });
  const nodes = process.env.NODES?.split(',');
  const kv = new VaultClient({ address, nodes, token, transport }).kv('secret');
  return () => kv.get('app');
}
