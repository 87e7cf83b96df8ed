/**
 * A CLI for operators, built on the package's procedures. Copy it with the folder `07-operator`, which has a
 * file for each command, and adapt it.
 *
 *   npx tsx examples/07-operator.ts --help
 */
import { parseArgs } from 'node:util';
import { isVaultError, VaultClient } from '@org/vault-lifecycle';
import { backup } from './07-operator/backup.ts';
import {
  type Command,
  type Context,
  exit,
  type Outcome,
  positiveInteger,
  tokenHint,
} from './07-operator/command.ts';
import { clientOptions, connectionFlags, userToken } from './07-operator/connection.ts';
import { hideCredentials, rejectCredentials } from './07-operator/credentials.ts';
import { diff } from './07-operator/diff.ts';
import { doctor } from './07-operator/doctor.ts';
import { log } from './07-operator/log.ts';
import { peers } from './07-operator/peers.ts';
import { plain, printReport } from './07-operator/print.ts';
import { rebuild } from './07-operator/rebuild.ts';
import { recover } from './07-operator/recover.ts';
import { rekey } from './07-operator/rekey.ts';
import { restore } from './07-operator/restore.ts';
import { status } from './07-operator/status.ts';
import { unseal } from './07-operator/unseal.ts';

const commands: Readonly<Record<string, Command>> = {
  status,
  doctor,
  log,
  diff,
  peers,
  unseal,
  backup,
  restore,
  rebuild,
  recover,
  rekey,
};

const pathCounts = {
  0: [0, 0, 'no argument'],
  1: [1, 1, 'one path'],
  2: [2, 2, 'two paths'],
  '1 or 2': [1, 2, 'one or two arguments'],
  some: [1, Infinity, 'one path or more'],
} as const;

const usage = [
  'Usage: 07-operator.ts COMMAND [--node ADDRESS]... [--json] [--timeout SECONDS]',
  '',
  ...Object.values(commands).map(command => command.usage.replace(/^/gm, '  ')),
  '',
  'Address, token and CA come from BAO_* or VAULT_*. Name every node with --node.',
  'Without such a token, that of "bao login" or "vault login" is used.',
  'These flags win over the variables: --address URL, --namespace NAME, --ca-cert FILE,',
  '--client-cert FILE, --client-key FILE and --tls-server-name NAME.',
  'Exit codes: 0 fine, 1 warning, 2 high or critical, 3 unknown or failed, 130 Ctrl-C or SIGTERM.',
].join('\n');

// The first Ctrl-C lets a backup or a rekey clean up. The second terminates the process.
const interrupt = new AbortController();
process.once('SIGINT', () => interrupt.abort());
process.once('SIGTERM', () => {
  interrupt.abort();
  // A command may be waiting for input, and nobody is there to send a second signal.
  setTimeout(() => process.exit(exit.interrupted), 20_000).unref();
});

function readArguments() {
  const common: Command['flags'] = { node: 'string', json: 'boolean', timeout: 'string' };
  const flags = [common, connectionFlags, ...Object.values(commands).map(command => command.flags)]
    .flatMap(some => Object.entries(some ?? {}))
    .map(([name, type]) => [name, { type }] as const);
  const options = { ...Object.fromEntries(flags), help: { type: 'boolean', short: 'h' } } as const;
  const { tokens, positionals } = parseArgs({ allowPositionals: true, tokens: true, options });
  const values = (flag: string) =>
    tokens.flatMap(token => (token.kind === 'option' && token.name === flag ? [token.value ?? ''] : []));
  return {
    positionals,
    values,
    value: (flag: string) => values(flag).at(-1),
    has: (flag: string) => values(flag).length > 0,
  };
}

async function connect(
  value: Context['value'],
  nodes: readonly string[],
  anonymous = false,
): Promise<VaultClient> {
  const options = clientOptions(value, nodes);
  const token = anonymous ? undefined : await userToken(value, nodes).get({ signal: interrupt.signal });
  const client = new VaultClient(options).withToken(token);
  return nodes.length > 0 ? client.withNodes(nodes) : client;
}

const args = process.argv.slice(2);
const asJson = args.includes('--json');
let command: Command | undefined;

async function main(): Promise<Outcome> {
  rejectCredentials(args);
  const { positionals, ...flags } = readArguments();
  const [name, ...paths] = positionals;
  if (flags.has('help') || name === undefined)
    return { code: flags.has('help') ? exit.fine : exit.unknown, data: { usage }, lines: [usage] };
  command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) throw new Error('no such command; see --help');
  const [min, max, expected] = pathCounts[command.paths ?? 0];
  if (paths.length < min || paths.length > max) throw new Error(`${name} takes ${expected}; see --help`);
  return await command.run({
    ...flags,
    paths,
    signal: interrupt.signal,
    timeoutMs: positiveInteger('--timeout', flags.value('timeout') ?? '10') * 1000,
    connect: options => connect(flags.value, flags.values('node'), options?.anonymous),
  });
}

try {
  const outcome = await main();
  printReport(outcome, asJson, command);
  process.exitCode = outcome.code;
} catch (error) {
  const { message: text, code } = error as Error & { code?: string };
  const message = hideCredentials((isVaultError(error) && command?.withFlags?.(text)) || text, args);
  if (asJson) console.log(JSON.stringify({ error: { code, message } }));
  else if (code === 'ABORTED') console.error(`\n${plain(message)}`);
  else console.error(`Error: ${plain(message)}`);
  if (code === 'PERMISSION_DENIED') console.error(tokenHint);
  if (/give the client all nodes|one address for each member/.test(text))
    console.error('Name every node with --node.');
  process.exitCode = code === 'ABORTED' ? exit.interrupted : exit.unknown;
}
