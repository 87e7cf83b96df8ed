import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, plainRequest, startCluster, waitUntil } from '../../servers/index.ts';

it('reads return the latest write in a cluster of mixed OpenBao 2.6 and 2.7 nodes, whichever version leads', {
  timeout: 300_000,
}, async () => {
  await using older = await startCluster({ flavor: 'openbao-2.6.2' });
  await using newer = await startCluster({ flavor: 'openbao-2.7.2', nodes: 3 });
  await newer.first.kill(); // the older server is node1
  const upgraded = newer.nodes.slice(1);
  const members = [older.first, ...upgraded];
  const { rootToken: token } = await initAndUnseal({ ...older, nodes: members });
  const nodes = members.map(({ address }) => address);
  const client = (address: string): VaultClient => new VaultClient({ address, nodes, token });
  await client(older.first.address).sys.mounts.enable('kv', { type: 'kv' });

  let count = 0;
  const writeAndRead = async (writers: readonly VaultClient[]): Promise<void> => {
    const others = nodes.map(address => client(address).withReads('leader'));
    for (const writer of writers) {
      for (const reader of [writer, writer, writer, ...others]) {
        await writer.kv1('kv').write('app', { count: ++count });
        expect(await reader.kv1('kv').read('app')).toEqual({ count });
      }
    }
  };
  const running = nodes.map(client);
  await writeAndRead(running);
  await plainRequest(older.first, 'POST', 'sys/step-down', { token });
  await waitUntil('a newer node leads, and the older one serves reads itself', async () => {
    const health = await Promise.all(upgraded.map(node => plainRequest(node, 'GET', 'sys/health')));
    const read = { route: 'GET /kv/app', headers: { 'X-Vault-No-Request-Forwarding': 'true' } };
    const { address } = older.first;
    return health.some(({ status }) => status === 200) && (await client(address).send(read)).node === address;
  });
  await writeAndRead([...running, ...nodes.map(client)]);
});
