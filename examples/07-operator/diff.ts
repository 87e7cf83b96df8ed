import { VaultClient } from '@org/vault-lifecycle';
import { type BootstrapPlan, type BootstrapReport, bootstrapCluster } from '@org/vault-lifecycle/lifecycle';
import { type Command, type Context, exit, type Outcome, readJson, tokenHint } from './command.ts';
import { clientOptions, userToken } from './connection.ts';
import { plain } from './print.ts';

export const diff: Command = {
  usage: `diff FILE       compares the cluster with a bootstrap plan in JSON
                  --allow-unplanned`,
  paths: 1,
  flags: { 'allow-unplanned': 'boolean' },
  run,
};

type PlanFile = BootstrapPlan & { readonly nodes: Readonly<Record<string, string>> };
type Fields = Required<BootstrapReport>['changes'][number]['fields'];

const signs = { create: '+', update: '~', revoke: '-' };

async function run({ paths: [file = ''], signal, timeoutMs, has, value }: Context): Promise<Outcome> {
  const { nodes: addresses, ...plan } = readPlan(file);
  const vault = new VaultClient(clientOptions(value, Object.values(addresses)));
  const token = await userToken(value, Object.values(addresses)).get({ signal });
  if (token === undefined) throw new Error(`there is no token. ${tokenHint}`);
  const nodes = Object.entries(addresses).map(([id, address]) => ({ id, vault: vault.withNodes([address]) }));
  // A plan must have these functions. A dry run does not call them.
  const unused = { onKeys() {}, openShares: () => [], ...(plan.emergencyLogin && { deliver() {} }) };
  const options = { planOnly: true, token, signal, timeoutMs } as const;
  const report = await bootstrapCluster(nodes, { ...plan, ...unused, revokeRootToken: false }, options);
  const { conflicts, unplanned, nextSteps } = report;
  // Secret IDs of ordinary roles expire and are replaced. Without its own, the break-glass login does not work.
  const changes = report.changes.filter(
    ({ kind, name }) => kind !== 'secret-id' || name === 'emergency/emergency',
  );
  const lines = [
    `${changes.length} to change, ${conflicts.length} in conflict, ${unplanned.length} not in the plan.`,
    ...changes.flatMap(({ action, kind, name, fields }) => [
      `${signs[action]} ${kind} ${name}`,
      ...fieldLines(fields),
    ]),
    ...conflicts.flatMap(({ kind, name, fields }) => [`! ${kind} ${name}`, ...fieldLines(fields)]),
    ...unplanned.map(({ kind, name }) => `? ${kind} ${name}`),
  ];
  const drift = changes.length + nextSteps.length + (has('allow-unplanned') ? 0 : unplanned.length);
  return {
    code: conflicts.length > 0 ? exit.critical : drift > 0 ? exit.warning : exit.fine,
    data: { changes, conflicts, unplanned, nextSteps },
    lines: lines.map(line => plain(line).trimEnd()),
  };
}

/** A misspelt key would leave its part unchecked, night after night. */
function readPlan(file: string): PlanFile {
  const plan = { ...readJson(file) } as PlanFile;
  const keys =
    'nodes init join autopilot audit mounts policies appRoles emergencyLogin revokeRootToken'.split(' ');
  const unknown = Object.keys(plan).find(key => !keys.includes(key));
  if (unknown !== undefined) throw new Error(`${file} has the key "${unknown}"; use ${keys.join(', ')}`);
  if (!plan.init || plan.nodes?.constructor !== Object)
    throw new Error(`${file} needs "init", and "nodes" such as { "node1": "https://10.0.0.1:8200" }`);
  return plan;
}

function fieldLines(fields: Fields): string[] {
  return Object.entries(fields).flatMap(([name, { from, to }]) => {
    const linesOf = (value: unknown) => {
      if (value === undefined) return [];
      return name === 'policy' ? String(value).split('\n') : [`${name} = ${JSON.stringify(value)}`];
    };
    const [old, now] = [linesOf(from), linesOf(to)];
    const lines = name === 'policy' ? diffLines(old, now) : [...marked('-', old), ...marked('+', now)];
    return lines.map(line => `    ${line}`);
  });
}

/** Marks everything from the first line that differs to the last, with two lines around it. */
function diffLines(old: readonly string[], now: readonly string[]): string[] {
  const most = Math.min(old.length, now.length);
  let [head, tail] = [0, 0];
  while (head < most && old[head] === now[head]) head++;
  while (head + tail < most && old.at(-1 - tail) === now.at(-1 - tail)) tail++;
  return [
    ...marked(' ', old.slice(0, head).slice(-2)),
    ...marked('-', old.slice(head, old.length - tail)),
    ...marked('+', now.slice(head, now.length - tail)),
    ...marked(' ', old.slice(old.length - tail).slice(0, 2)),
  ];
}

function marked(sign: string, lines: readonly string[]): string[] {
  return lines.map(line => `${sign} ${line}`);
}
