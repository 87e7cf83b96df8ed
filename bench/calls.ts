// The time and the client's CPU time of common calls on a real server, each small and large.
//
//   npm run servers && npm run build && npx tsx bench/calls.ts
//     --rounds 7      how often each figure is measured; the table has the medians
//     --beside FOLDER another checkout of this package, built: it is measured in the same rounds
import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { basename, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { VaultClient } from '../src/index.ts';
import { initAndUnseal, startCluster } from '../test/servers/index.ts';
import { inTurns, medians, printRow } from './http/table.ts';

const { values: options } = parseArgs({
  options: { rounds: { type: 'string', default: '7' }, beside: { type: 'string' } },
});

await using cluster = await startCluster({ tls: false });
const { address } = cluster.first;
const { rootToken: token } = await initAndUnseal(cluster);
const root = new VaultClient({ address, token });
await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
await root.sys.mounts.enable('transit', { type: 'transit' });
await root.write('transit/keys/key');
await root.sys.auth.enable('approle', { type: 'approle' });
await root.write('auth/approle/role/app', { role_id: 'app' });
await root.write('auth/approle/role/app/custom-secret-id', { secret_id: 'bench' });

const checkouts = [resolve(import.meta.dirname, '..'), ...(options.beside ? [resolve(options.beside)] : [])];
const programs = await Promise.all(checkouts.map(start));
printRow(['Call', ...checkouts.flatMap(checkout => [`${basename(checkout)}, ms`, 'CPU ms'])]);
printRow(['---', ...checkouts.flatMap(() => ['--:', '--:'])]);

await measure('`saveSnapshot`, a new cluster', 'snapshot');
for (const size of [2, 400]) await measure(`a KV write of ${size} fields`, 'write', size);
for (const size of [1, 64]) await measure(`an AppRole login and logout, ${size} at once`, 'login', size);
for (const size of [10, 2000]) {
  await fill(`folder-${size}`, size, 30);
  await measure(`\`readFolder\`, ${size} secrets`, 'readFolder', size);
}
for (const size of [10, 50_000]) await measure(`\`encryptMany\`, ${size} values`, 'encryptMany', size);
await fill('ballast', 250, 300_000);
await measure('`saveSnapshot`, 100 MB', 'snapshot');
for (const program of programs) program.disconnect();

async function start(checkout: string): Promise<ChildProcess> {
  const env = { VAULT_ADDR: address, VAULT_TOKEN: token };
  const file = resolve(import.meta.dirname, 'calls-program.mjs');
  const program = fork(file, [checkout, cluster.folder], { env, execArgv: [] });
  program.on('exit', code => {
    if (code !== 0) throw new Error(`the program of ${checkout} failed`);
  });
  await once(program, 'message');
  return program;
}

async function fill(folder: string, secrets: number, bytes: number): Promise<void> {
  for (let at = 0; at < secrets; at++)
    await root.kv('secret').write(`${folder}/${at}`, { value: randomBytes(bytes).toString('base64') });
}

async function measure(name: string, call: string, size?: number): Promise<void> {
  const run = async (program: ChildProcess): Promise<Record<'ms' | 'cpuMs', number>> => {
    program.send({ call, size, forMs: 500 });
    return (await once(program, 'message'))[0];
  };
  // The first rounds compile the code.
  await inTurns(2, programs, run);
  const measured = await inTurns(Number(options.rounds), programs, run);
  const [ms, cpuMs] = [medians(measured, 'ms'), medians(measured, 'cpuMs')];
  const cells = programs.flatMap((_, at) => [ms[at], cpuMs[at]]);
  printRow([name, ...cells.map(cell => cell?.toLocaleString('en', { maximumSignificantDigits: 3 }) ?? '')]);
}
