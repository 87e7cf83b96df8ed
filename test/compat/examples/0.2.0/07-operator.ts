/**
 * A command line for operators, made of the package's blocks. Copy it and make it yours.
 *
 *   npx tsx examples/07-operator.ts --help
 */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { VaultClient } from '@org/vault-lifecycle';
import {
  auditCluster,
  type CeremonyEvent,
  type ClusterSurvey,
  type Finding,
  findLeader,
  type HeldShare,
  listBackups,
  planRecovery,
  rekeyCluster,
  surveyCluster,
  takeBackup,
  unsealNode,
} from '@org/vault-lifecycle/lifecycle';
import { backupFolder, fromEnv, keyFile, promptShares } from '@org/vault-lifecycle/node';

const usage = `Usage: 07-operator.ts COMMAND [--node ADDRESS]... [--json] [--timeout SECONDS]

  status          the state of every node; works without a token
  doctor          what is wrong, and how to mend it
                    --rules FILE    JSON with the options of auditCluster
                    --backups DIR   also checks the age of the backups there
                    --tokens        also looks up every token
  peers           the raft members
  unseal          asks for key shares once, and unseals every sealed node
  backup DIR      saves and verifies a snapshot
  rekey FILE      makes new key shares and writes them to FILE
                    --shares 5 --threshold 3

Address, token and CA come from BAO_* or VAULT_*. Name every node with --node.
Exit codes: 0 fine, 1 warning, 2 critical, 3 unknown or failed, 130 Ctrl-C.`;

const exit = { fine: 0, warning: 1, critical: 2, unknown: 3, interrupted: 130 } as const;
const tokenHint = 'Set BAO_TOKEN or VAULT_TOKEN to a token that may do this.';
// The first Ctrl-C lets a backup or a rekey clean up. The second ends the process.
const interrupt = new AbortController();
const { signal } = interrupt;
process.once('SIGINT', () => interrupt.abort());

const flags = {
  node: { type: 'string', multiple: true },
  json: { type: 'boolean' },
  timeout: { type: 'string', default: '10' },
  rules: { type: 'string' },
  backups: { type: 'string' },
  tokens: { type: 'boolean' },
  shares: { type: 'string', default: '5' },
  threshold: { type: 'string', default: '3' },
  help: { type: 'boolean', short: 'h' },
} as const;
const readArguments = () => parseArgs({ allowPositionals: true, options: flags });

type Context = ReturnType<typeof readArguments>['values'] & {
  readonly vault: VaultClient;
  /** The file or folder after the command. */
  readonly place: string;
  look(depth?: 'full'): Promise<ClusterSurvey>;
};
type Outcome = { readonly code: number; readonly data: unknown; readonly lines: readonly string[] };

async function status({ look }: Context): Promise<Outcome> {
  const survey = await look();
  const untrusted = survey.nodes.find(node => node.untrusted);
  if (untrusted && !survey.leader) throw new Error(untrusted.problem);
  const urgent = ['NODE-1', 'NODE-2', 'SEAL-4', 'RFT-7', 'AUD-8'];
  if (survey.autopilot.value?.healthy === false) urgent.push('RFT-3');
  const failed = auditCluster(survey).filter(({ id, result }) => result === 'fail' && urgent.includes(id));
  const rows = survey.nodes.map(node => [node.id, node.address, node.state, node.version, node.lagEntries]);
  const isWell = failed.length === 0;
  // A plan for empty or removed nodes can delete data. That needs a person who knows the whole cluster.
  const isMild = survey.nodes.every(({ state }) => state !== 'removed' && state !== 'uninitialized');
  const steps = isWell || !isMild ? [] : planRecovery(survey).steps.map(step => `  ${plain(step)}`);
  const unnamed = (survey.members.value?.length ?? 0) - survey.nodes.length;
  const notes = [
    ...(unnamed > 0 ? [`Members not shown: ${unnamed}. Name every node with --node.`] : []),
    ...failed.flatMap(describe),
    ...(steps.length > 0 ? ['', 'Next steps:', ...steps] : []),
  ];
  return {
    code: failed[0]?.severity === 'critical' ? exit.critical : isWell ? exit.fine : exit.warning,
    data: survey,
    lines: [...table(['NODE', 'ADDRESS', 'STATE', 'VERSION', 'LAG'], rows), ...notes],
  };
}

async function doctor({ look, rules, backups }: Context): Promise<Outcome> {
  const options = {
    ...(rules && readJson(rules)),
    ...(backups && { backups: await listBackups(backupFolder(backups)) }),
  };
  const survey = await look('full');
  const findings = auditCluster(survey, options);
  const having = (result: string) =>
    findings.filter(one => (one.ignored ? 'ignored' : one.result) === result);
  const worst = having('fail')[0]?.severity;
  const gaps = survey.unseen.filter(({ code }) => code !== 'UNSUPPORTED_BY_SERVER');
  const lesser = gaps.length > 0 ? exit.unknown : worst === 'medium' ? exit.warning : exit.fine;
  const results = ['fail', 'unknown', 'manual', 'ignored', 'pass'];
  const open = [...having('unknown'), ...having('manual')].map(one => [one.id, one.result, one.evidence[0]]);
  const denied = gaps.filter(({ code }) => code === 'PERMISSION_DENIED').length;
  return {
    code: worst === 'critical' || worst === 'high' ? exit.critical : lesser,
    data: findings,
    lines: [
      ...having('fail').flatMap(describe),
      '',
      ...table(['OPEN', 'RESULT', 'WHY'], open),
      '',
      results.map(result => `${having(result).length} ${result}`).join(', '),
      ...(denied > 0 ? [`Denied reads: ${denied}. ${tokenHint}`] : []),
    ],
  };
}

async function peers({ look }: Context): Promise<Outcome> {
  const { members, autopilot } = await look();
  const { reason = 'the storage is not raft', code } = members.unseen ?? autopilot.unseen ?? {};
  if (!members.value || !autopilot.value) throw Object.assign(new Error(reason), { code });
  const { servers, healthy, failure_tolerance } = autopilot.value;
  const data = members.value.map(member => ({
    ...member,
    healthy: servers[member.node_id]?.healthy === true,
  }));
  const rows = data.map(one => [
    one.node_id,
    one.address,
    one.leader ? 'leader' : one.voter ? 'voter' : 'non-voter',
    one.healthy ? 'healthy' : 'unhealthy',
  ]);
  return {
    code: healthy ? exit.fine : exit.warning,
    data,
    lines: [
      ...table(['NODE', 'CLUSTER ADDRESS', 'ROLE', 'HEALTH'], rows),
      `Voters that may fail: ${failure_tolerance}`,
    ],
  };
}

async function unseal({ look, vault }: Context): Promise<Outcome> {
  const { nodes } = await look();
  const threshold = nodes.find(({ state }) => state === 'sealed')?.seal.value?.t ?? 1;
  const prompt = promptShares({ threshold })[Symbol.asyncIterator]();
  const typed: HeldShare[] = [];
  // Each holder types once, however many nodes are sealed.
  async function* shares(): AsyncIterable<HeldShare> {
    yield* [...typed];
    for (let next = await prompt.next(); !next.done; next = await prompt.next()) {
      typed.push(next.value);
      yield next.value;
    }
  }
  const data = [];
  const wrong = new Set<string>();
  try {
    for (const { address, state } of nodes) {
      const node = vault.withNode(address);
      const opened = state === 'sealed' ? await unsealNode(node, shares(), { signal }) : undefined;
      for (const holder of opened?.wrongShares ?? []) wrong.add(holder);
      data.push({ address, state: opened ? 'unsealed' : state });
    }
  } finally {
    await prompt.return?.();
  }
  for (const holder of wrong) console.error(`The share of ${holder} is wrong. The others were enough.`);
  if (nodes.length > 1 && nodes.every(({ state }) => state === 'sealed')) {
    console.error('Unsealed. Waiting for the nodes to elect a leader.');
    await findLeader(vault, { timeoutMs: 60_000, signal });
  }
  const isWell = data.every(({ state }) => ['unsealed', 'active', 'standby'].includes(state));
  return {
    code: isWell ? exit.fine : exit.warning,
    data,
    lines: table(['ADDRESS', 'STATE'], data.map(Object.values)),
  };
}

async function backup({ vault, place }: Context): Promise<Outcome> {
  const manifest = await takeBackup(vault, backupFolder(place), { signal });
  return { code: exit.fine, data: manifest, lines: [`Saved and verified ${manifest.snapshot}`] };
}

async function rekey({ vault, place, shares, threshold }: Context): Promise<Outcome> {
  const plan = {
    secret_shares: wholeNumber('--shares', shares),
    secret_threshold: wholeNumber('--threshold', threshold),
    shares: promptShares({ threshold: (await vault.sys.sealStatus({ signal })).t }),
    keyStore: await keyFile(place),
  };
  const onEvent = (event: CeremonyEvent) => event.type === 'step' && console.error(plain(event.detail));
  const report = await rekeyCluster(vault, plan, { onEvent, signal });
  if (report.valid === 'old') throw new Error(`the old shares are still the valid ones: ${report.detail}`);
  const lines = [
    `The new shares are in ${plain(place)}. Hand them out, then delete the file.`,
    'Keep the old shares for as long as you keep older backups.',
  ];
  return { code: exit.fine, data: report, lines };
}

function describe({ id, severity, title, evidence, docs, fix = '' }: Finding): string[] {
  return [
    '',
    `${paint(severity)} ${id}  Expected: ${title}`,
    ...evidence.map(line => `  - ${line}`),
    ...fix.split('\n').map(line => `    ${line}`),
    `    # ${docs}`,
  ];
}

function table(head: readonly string[], body: readonly (readonly unknown[])[]): string[] {
  const rows = [head, ...body].map(row => row.map(cell => plain(cell ?? '-')));
  const widths = head.map((_, column) => Math.max(...rows.map(row => row[column]?.length ?? 0)));
  const pad = (cell: string, column: number) => paint(cell) + ' '.repeat((widths[column] ?? 0) - cell.length);
  return rows.map(row => row.map(pad).join('  ').trimEnd());
}

function paint(word: string): string {
  const { NO_COLOR, FORCE_COLOR = '0', TERM } = process.env;
  if (NO_COLOR || !(FORCE_COLOR !== '0' || (process.stdout.isTTY && TERM !== 'dumb'))) return word;
  const redGreenYellow = [
    /^(critical|high|sealed|unreachable|unclear|unhealthy)$/,
    /^(active|standby|unsealed|healthy)$/,
    /^(medium|unknown|uninitialized|removed)$/,
  ];
  const colour = redGreenYellow.findIndex(words => words.test(word));
  return colour < 0 ? word : `\x1b[${31 + colour}m${word}\x1b[0m`;
}

/** What a server says must not steer the terminal. */
function plain(text: unknown): string {
  return String(text).replace(/[\p{Cc}\p{Cf}]/gu, ' ');
}

function wholeNumber(flag: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${flag} must be a whole number above 0`);
  return Number(text);
}

function readJson(path: string): object {
  const bytes = readFileSync(path);
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8';
  try {
    return JSON.parse(new TextDecoder(encoding).decode(bytes));
  } catch {
    throw new Error(`${path} is not JSON`); // the parser's message would quote the file
  }
}

async function main(): Promise<Outcome> {
  const { values, positionals } = readArguments();
  if (values.help || positionals.length === 0)
    return { code: values.help ? exit.fine : exit.unknown, data: { usage }, lines: [usage] };
  const [name = '', place = ''] = positionals;
  const command = new Map(Object.entries({ status, doctor, peers, unseal, backup, rekey })).get(name);
  if (command === undefined) throw new Error('no such command; see --help');
  const needsPlace = command === backup || command === rekey;
  if (positionals.length !== (needsPlace ? 2 : 1))
    throw new Error(`${name} takes ${needsPlace ? 'one path' : 'no argument'}; see --help`);
  const timeoutMs = wholeNumber('--timeout', values.timeout) * 1000;
  const client = new VaultClient(fromEnv({ VAULT_ADDR: values.node?.[0], ...process.env }));
  const vault = values.node ? client.withNodes(values.node) : client;
  const look = (depth?: 'full') =>
    surveyCluster(vault, { timeoutMs, signal, depth: depth ?? 'status', lookUpTokens: values.tokens });
  return await command({ ...values, vault, place, look });
}

const asJson = process.argv.includes('--json');
try {
  const { code, data, lines } = await main();
  console.log(asJson ? JSON.stringify(data, undefined, 2) : lines.join('\n'));
  process.exitCode = code;
} catch (error) {
  const { message, code } = error as Error & { code?: string };
  if (asJson) console.log(JSON.stringify({ error: { code, message } }));
  else if (code === 'ABORTED') console.error(`\n${plain(message)}`);
  else console.error(`Error: ${plain(message)}`);
  if (code === 'PERMISSION_DENIED') console.error(tokenHint);
  if (code === 'NO_ACTIVE_NODE') console.error('Name every node with --node.');
  process.exitCode = code === 'ABORTED' ? exit.interrupted : exit.unknown;
}
