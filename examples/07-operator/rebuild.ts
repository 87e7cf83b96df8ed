import { readFileSync } from 'node:fs';
import { rebuildCluster } from '@org/vault-lifecycle/lifecycle';
import { fileSource, promptShares } from '@org/vault-lifecycle/node';
import { inspectSnapshot } from '@org/vault-lifecycle/raft/archive';
import { type Command, type Context, exit, type Outcome, textOf } from './command.ts';
import { plain } from './print.ts';
import { restartWith } from './restore.ts';
import { withFlags } from './restore-advice.ts';

export const rebuild: Command = {
  usage: `rebuild FILE  rebuilds a lost cluster from the snapshot FILE, on empty servers
                  --id ID names the node_id of each --node, in the same order
                  --restart COMMAND is required, and works as for restore
                  --join-ca FILE is the private CA that the nodes need to join`,
  paths: 1,
  flags: { id: 'string', restart: 'string', 'join-ca': 'string' },
  withFlags: advice =>
    withFlags(advice)
      .replace(/^rebuildCluster: /, '')
      .replace('"leader_ca_cert" in "join"', '--join-ca')
      .replace('"id" in "nodes"', '--id')
      .replace('use planRecovery', 'follow docs/recovery.md')
      .replace(' in restore.ts', ' in rebuild.ts'),
  run,
};

async function run({ connect, paths: [file = ''], signal, value, values }: Context): Promise<Outcome> {
  const [command, ca, ids] = [value('restart'), value('join-ca'), values('id')];
  const vault = await connect({ anonymous: true });
  if (!command || ids.length !== vault.nodes.length)
    throw new Error('rebuild needs --restart, and one --id for each --node; see --help');
  const source = fileSource(file);
  const { seal } = await inspectSnapshot(source(), { signal });
  let last = '';
  const report = await rebuildCluster(
    vault.nodes.map((address, at) => ({ id: ids[at] ?? '', vault: vault.withNode(address) })),
    source,
    {
      restart: restartWith(command),
      shares: seal?.type === 'shamir' ? promptShares({ threshold: seal.secretThreshold }) : undefined,
      join: ca ? { leader_ca_cert: textOf(readFileSync(ca), ca) } : undefined,
    },
    {
      signal,
      onProgress({ phase, node = '', restarting, problem }) {
        const line = problem
          ? `  waiting: ${problem}`
          : restarting
            ? `restart ${restarting.id}`
            : `${phase} ${node}`;
        if (line !== last) console.error(plain(line));
        last = line;
      },
    },
  );
  return { code: exit.fine, data: report, lines: ['', `Every node serves the data of ${file}.`] };
}
