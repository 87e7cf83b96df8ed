import { findLeader, type HeldShare, surveyCluster, unsealNode } from '@org/vault-lifecycle/lifecycle';
import { promptShares } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { table } from './print.ts';

export const unseal: Command = {
  usage: 'unseal          asks for key shares once, and unseals every sealed node',
  run,
};

async function run({ vault, timeoutMs, signal }: Context): Promise<Outcome> {
  const { nodes } = await surveyCluster(vault, { depth: 'status', timeoutMs, signal });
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
