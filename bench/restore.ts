// Restores a backup on three real nodes with their default raft timing, while a client writes ten times a second.
// Goal: under a minute with `restart`. The command only uploads, and leaves the restarts to the operator.
//
//   npm run servers && npx tsx bench/restore.ts [--server openbao-2.7.2] [--rounds 3]
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { VaultClient } from '../src/index.ts';
import { restoreSnapshot, saveSnapshot } from '../src/lifecycle/index.ts';
import { fileSink, fileSource } from '../src/node/index.ts';
import { serverBinary } from '../test/servers/flavors.ts';
import { flavorIdOf, initAndUnseal, startCluster, waitUntil } from '../test/servers/index.ts';
import { inTurns, medians, print, printRow } from './http/table.ts';

const { values: options } = parseArgs({
  options: { server: { type: 'string', default: 'openbao-2.7.2' }, rounds: { type: 'string', default: '3' } },
});
const flavor = flavorIdOf(options.server);
const ways = ['vault operator raft snapshot restore', 'restoreSnapshot with restart'] as const;

const measured = await inTurns(Number(options.rounds), ways, measure);
printRow([flavor, ...ways]);
printRow(['---', '--:', '--:']);
print('seconds until it returns', medians(measured, 'returned'));
print('seconds until it has returned and the restored data is served', medians(measured, 'served'));
print('seconds without writes', medians(measured, 'outage'));

async function measure(
  way: (typeof ways)[number],
): Promise<Record<'returned' | 'served' | 'outage', number>> {
  await using cluster = await startCluster({ flavor, nodes: 3, timing: 'product' });
  const { keys: shares, rootToken: token } = await initAndUnseal(cluster);
  const { address } = cluster.first;
  const connect = () =>
    new VaultClient({ address, nodes: cluster.nodes.slice(1).map(node => node.address), token });
  const [vault, service] = [connect(), connect()];
  const file = join(cluster.folder, 'raft.snap');
  await vault.sys.mounts.enable('kv', { type: 'kv' });
  await vault.write('kv/app', { word: 'good' });
  await saveSnapshot(vault, fileSink(file));
  await vault.write('kv/app', { word: 'damaged' });

  const startedMs = performance.now();
  const seconds = (): number => (performance.now() - startedMs) / 1000;
  let [writtenAt, outage] = [0, 0];
  const onWritten = (): void => {
    if (seconds() - writtenAt > 0.5) outage += seconds() - writtenAt;
    writtenAt = seconds();
  };
  const write = () =>
    service.write('kv/load', { at: seconds() }, { timeoutMs: 1000 }).then(onWritten, () => {});
  const writer = setInterval(write, 100).unref();
  if (way === 'restoreSnapshot with restart') {
    await restoreSnapshot(vault, fileSource(file), {
      shares,
      restart: ({ id }) => cluster.node(id).restart(),
    });
  } else {
    const env = { VAULT_ADDR: address, VAULT_TOKEN: token };
    await promisify(execFile)(serverBinary('vault-2.0.1'), [...way.split(' ').slice(1), file], { env });
  }
  const returned = seconds();
  const isRestored = () =>
    vault.read<{ word: string }>('kv/app').then(
      secret => secret?.data?.word === 'good',
      () => false,
    );
  await waitUntil('the restored data is served', isRestored, { timeoutMs: 120_000 });
  const served = seconds();
  // The command returns before the outage that it causes.
  await sleep(15_000);
  await waitUntil('a write succeeds', async () => writtenAt > served + 15, { timeoutMs: 120_000 });
  clearInterval(writer);
  return { returned, served, outage };
}
