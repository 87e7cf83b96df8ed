// Snapshots of real servers, as whole processes beside `vault operator raft snapshot`. Needs GNU time.
// Goals: verify and inspect 2 times as fast as the command's inspect for Vault's files, and 1.2 times for OpenBao's;
// save from Vault 1.2 times as fast as its save.
//
//   npm run servers && npm run build && npx tsx bench/snapshot-cli.ts [SECRETSxBYTES …]
//     --server openbao-2.7.2   who writes the snapshots, by default both products; they are kept in .servers/bench-snapshots
//     --rounds 5               how often each command runs; the table has the medians
//     --save                   also restores each snapshot into a server, and saves it beside that server's own command
import { execFile } from 'node:child_process';
import { rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { VaultClient } from '../src/index.ts';
import { findLeader, restoreSnapshot, unsealNode } from '../src/lifecycle/index.ts';
import { fileSource } from '../src/node/index.ts';
import { serverBinary } from '../test/servers/flavors.ts';
import { type FlavorId, flavorIdOf, initAndUnseal, startCluster } from '../test/servers/index.ts';
import { inTurns, medians, printRow } from './http/table.ts';
import { type BenchFile, benchFile } from './open-snapshot-file.ts';

type Figures = Readonly<Record<'seconds' | 'cpuSeconds' | 'peakMiB', number>>;
type Env = Readonly<Record<string, string>>;

const { values: options, positionals: sizes } = parseArgs({
  allowPositionals: true,
  options: {
    server: { type: 'string', multiple: true, default: ['vault-2.0.1', 'openbao-2.7.2'] },
    rounds: { type: 'string', default: '5' },
    save: { type: 'boolean', default: false },
  },
});
const peer = (flavor: FlavorId): string[] => [serverBinary(flavor), 'operator', 'raft', 'snapshot'];
const ours = [process.execPath, fileURLToPath(new URL('snapshot-cli-program.mjs', import.meta.url))];

for (const flavor of options.server.map(flavorIdOf))
  for (const size of sizes.length > 0 ? sizes : ['100000x200', '14000x8000']) await measure(flavor, size);

async function measure(flavor: FlavorId, size: string): Promise<void> {
  const [secrets = 0, valueBytes = 200] = size.split('x').map(Number);
  const snapshot = await benchFile({ flavor, secrets, valueBytes });
  const megabytes = (statSync(snapshot.file).size / 1e6).toFixed(0);
  console.log();
  printRow([
    `${flavor}, ${secrets} secrets of ${valueBytes} B, ${megabytes} MB`,
    'Time',
    'Processor',
    'Memory',
  ]);
  printRow(['---', '--:', '--:', '--:']);
  await compare({
    // `bao` has no such command.
    'vault operator raft snapshot inspect': () => run([...peer('vault-2.0.1'), 'inspect', snapshot.file]),
    verifySnapshot: () => run([...ours, 'verify', snapshot.file]),
    'verifySnapshot, reads of 64 KiB': () => run([...ours, 'verify', snapshot.file, '65536']),
    inspectSnapshot: () => run([...ours, 'inspect', snapshot.file]),
  });
  if (options.save) await compareSaving(flavor, snapshot);
}

async function compareSaving(flavor: FlavorId, { file, shares, token }: BenchFile): Promise<void> {
  await using server = await startCluster({ flavor, timing: 'restore' });
  const { address } = server.first;
  const vault = new VaultClient({ address, token: (await initAndUnseal(server)).rootToken });
  await restoreSnapshot(vault, fileSource(file), { force: true, timeoutMs: 600_000 });
  await unsealNode(vault, shares);
  await findLeader(vault, { timeoutMs: 60_000 });
  const saved = join(server.folder, 'saved.snap');
  const save = (command: readonly string[]): Promise<Figures> =>
    run([...command, 'save', saved], { VAULT_ADDR: address, VAULT_TOKEN: token }).finally(() =>
      rmSync(saved, { force: true }),
    );
  await compare({
    [`${basename(serverBinary(flavor))} operator raft snapshot save`]: () => save(peer(flavor)),
    saveSnapshot: () => save(ours),
  });
}

/** Prints a row for each command, with how many times as fast as the first it is. */
async function compare(commands: Readonly<Record<string, () => Promise<Figures>>>): Promise<void> {
  const measured = await inTurns(Number(options.rounds), Object.values(commands), command => command());
  const cell = (key: keyof Figures, at: number): string => {
    const all = medians(measured, key);
    const [first, own] = [all[0] as number, all[at] as number];
    if (key === 'peakMiB') return `${own.toFixed(0)} MiB`;
    return `${own.toFixed(2)} s${at === 0 ? '' : ` (${(first / own).toFixed(2)}×)`}`;
  };
  for (const [at, name] of Object.keys(commands).entries())
    printRow([name, cell('seconds', at), cell('cpuSeconds', at), cell('peakMiB', at)]);
}

/** Passes on none of this process's variables: with NODE_EXTRA_CA_CERTS, for example, Node starts more slowly. */
async function run(command: readonly string[], env: Env = {}): Promise<Figures> {
  const { stderr } = await promisify(execFile)('/usr/bin/time', ['-f', '%e %U %S %M', ...command], { env });
  const last = stderr.trim().split('\n').at(-1) as string;
  const [seconds = 0, user = 0, system = 0, peakKiB = 0] = last.split(' ').map(Number);
  return { seconds, cpuSeconds: user + system, peakMiB: peakKiB / 1024 };
}
