// Reads and writes in two loops with a client's default options, and prints each result, until the input is closed.
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

const [name, path, address, ...nodes] = process.argv.slice(2);
const token = process.env.TOKEN;

const clients = {
  async 'vault-lifecycle'() {
    const { VaultClient } = await import('../../dist/index.js');
    const kv = new VaultClient({ address, nodes, token }).kv('secret');
    return { read: () => kv.get('app'), write: count => kv.write(path, { count }) };
  },
  'node-vault'() {
    const vault = createRequire(new URL('../http/', import.meta.url))('node-vault')({
      endpoint: address,
      token,
    });
    return {
      read: () => vault.read('secret/data/app'),
      write: count => vault.write(`secret/data/${path}`, { data: { count } }),
    };
  },
};

async function loop(operation, send) {
  for (let count = 0; !process.stdin.readableEnded; count++) {
    const ok = await send(count).then(
      () => true,
      () => false,
    );
    console.log(JSON.stringify({ operation, ok, endMs: Date.now() }));
    await sleep(100);
  }
}

process.stdin.resume();
await Promise.all(Object.entries(await clients[name]()).map(([operation, send]) => loop(operation, send)));
