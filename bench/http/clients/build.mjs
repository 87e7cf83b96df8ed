// Any build of this package. The query of this file's URL has its `folder`.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const query = new URL(import.meta.url).searchParams;
const load = file => import(pathToFileURL(join(query.get('folder'), 'dist', file)));
const { VaultClient } = await load('index.js');

export function open(address, token) {
  const nodes = process.env.NODES?.split(',');
  const kv = new VaultClient({ address, nodes, token }).kv('secret');
  return () => kv.get('app');
}
