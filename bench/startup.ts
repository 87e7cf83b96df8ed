// The time from the start of a process to its first secret from a real server, against bare node:http and npm peers.
//
//   npm run servers && npm run build && npm ci --prefix bench/http && npx tsx bench/startup.ts
//     --rounds 41     how often each program runs; the table has the medians
//     --beside FOLDER another checkout of this package, built: it is measured in the same rounds
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { VaultClient } from '../src/index.ts';
import { initAndUnseal, startCluster } from '../test/servers/index.ts';
import { peers } from './http/contestants.ts';
import { inTurns, printRow } from './http/table.ts';
import { median } from './shamir/measure.ts';

const { values: options } = parseArgs({
  options: { rounds: { type: 'string', default: '41' }, beside: { type: 'string' } },
});
const password = 'correct horse battery staple';

await using cluster = await startCluster({ tls: false });
const env = await prepare();
const programs = [
  ...install(fileURLToPath(new URL('..', import.meta.url))),
  ...peers.map(({ name, file }) => ({
    name,
    args: [fileURLToPath(new URL('startup/peer.mjs', import.meta.url)), file],
  })),
  ...(options.beside === undefined ? [] : install(resolve(options.beside), ` in ${options.beside}`).slice(1)),
];
const times = (await inTurns(Number(options.rounds), programs, ({ args }) => firstSecretMs(args))).map(
  median,
);

printRow(['Program', 'First secret', 'Relative speed']);
printRow(['---', '--:', '--:']);
for (const [at, ms] of times.entries())
  printRow([
    programs[at]?.name ?? '',
    `${ms.toFixed(0)} ms`,
    `${((times[0] ?? Number.NaN) / ms).toFixed(2)}×`,
  ]);

/** Returns the programs' whole environment. NODE_EXTRA_CA_CERTS, for one, would slow all of them and hide the difference. */
async function prepare(): Promise<Record<string, string>> {
  const { address } = cluster.first;
  const { rootToken: token } = await initAndUnseal(cluster);
  const root = new VaultClient({ address, token });
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  await root.kv('secret').write('app', { password });
  await root.sys.policies.write('app', 'path "secret/data/app" { capabilities = ["read"] }');
  await root.sys.auth.enable('approle', { type: 'approle' });
  await root.write('auth/approle/role/app', { role_id: 'app', token_policies: ['app'] });
  await root.write('auth/approle/role/app/custom-secret-id', { secret_id: 'bench' });
  return { VAULT_ADDR: address, VAULT_TOKEN: token, VAULT_ROLE_ID: 'app', VAULT_SECRET_ID: 'bench' };
}

/** Copies the programs into a project that depends on this checkout. */
function install(checkout: string, label = ''): { name: string; args: string[] }[] {
  const project = mkdtempSync(join(cluster.folder, 'project-'));
  mkdirSync(join(project, 'node_modules/@org'), { recursive: true });
  symlinkSync(checkout, join(project, 'node_modules/@org/vault-lifecycle'), 'junction');
  cpSync(fileURLToPath(new URL('startup', import.meta.url)), project, { recursive: true });
  return ['bare', 'client', 'from-env', 'session'].map(name => ({
    name: name + label,
    args: [join(project, `${name}.mjs`)],
  }));
}

async function firstSecretMs(args: string[]): Promise<number> {
  const startMs = performance.now();
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const [output] = await Promise.race([once(child.stdout, 'data'), closed]);
  const ms = performance.now() - startMs;
  await closed;
  if (String(output).trim() !== password) throw new Error(`${args.at(-1)} did not print the secret`);
  return ms;
}
