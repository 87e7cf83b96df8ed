import { isVaultError, type VaultClient } from '@org/vault-lifecycle';
import { surveyCluster, unsealCluster, unsealNode } from '@org/vault-lifecycle/lifecycle';
import { promptShares } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { plain, table } from './print.ts';

export const unseal: Command = {
  usage: `unseal          prompts for key shares once, and unseals every sealed node
                  --one-share sends only yours; the other holders do the same`,
  flags: { 'one-share': 'boolean' },
  withFlags: advice => advice.replace('call vault.sys.unseal({ key })', 'pass --one-share'),
  run,
};

async function run(context: Context): Promise<Outcome> {
  const { connect, timeoutMs, signal, has } = context;
  const vault = await connect({ anonymous: true });
  if (has('one-share')) return await unsealWithOneShare(vault, context);
  const survey = await surveyCluster(vault, { depth: 'status', timeoutMs, signal });
  const threshold = Math.max(1, ...survey.nodes.map(({ seal }) => seal.value?.t ?? 1));
  const shares = promptShares({ threshold });
  // One address may be one node of several, which cannot elect a leader alone.
  if (vault.nodes.length === 1) {
    const { wrongShares } = await unsealNode(vault, shares, { signal });
    const nextSteps = wrongShares.map(holder => `The share of ${holder} is wrong.`);
    return outcome([{ address: vault.nodes[0], state: 'unsealed' }], nextSteps);
  }
  const { nodes, nextSteps } = await unsealCluster(vault, shares, {
    signal,
    onProgress({ step, node, problem }) {
      if (problem !== undefined) console.error(plain(problem));
      else if (step === 'rejected') console.error(`${node} rejected the shares, and is still sealed.`);
      else if (step === 'waiting-for-leader') console.error('Waiting for the nodes to elect a leader.');
    },
  });
  const data = nodes.map(({ address, state, changed }) => ({ address, state: changed ? 'unsealed' : state }));
  return outcome(data, nextSteps);
}

function outcome(
  data: readonly { address: string | undefined; state: string }[],
  nextSteps: readonly string[],
): Outcome {
  const isHealthy = data.every(({ state }) => ['unsealed', 'active', 'standby'].includes(state));
  const lines = table(['ADDRESS', 'STATE'], data.map(Object.values));
  return { code: isHealthy ? exit.fine : exit.warning, data, nextSteps, lines };
}

/** Sends one holder's share to every sealed node, which keeps it until the other holders have sent theirs. */
async function unsealWithOneShare(vault: VaultClient, { timeoutMs, signal }: Context): Promise<Outcome> {
  let key: string | undefined;

  async function send(node: VaultClient): Promise<string> {
    const { initialized, sealed, t: threshold } = await node.sys.sealStatus({ timeoutMs, signal });
    if (!initialized) return 'uninitialized';
    if (!sealed) return 'unsealed';
    key ??= await promptOneShare(threshold);
    const status = await node.sys.unseal({ key }, { signal });
    return status.sealed ? `sealed, ${status.progress} of ${threshold} shares` : 'unsealed';
  }

  const data: { address: string; state: string }[] = [];
  const nextSteps: string[] = [];
  for (const address of vault.nodes) {
    const state = await send(vault.withNode(address)).catch((error: unknown) => {
      if (!isVaultError(error) || error.code === 'ABORTED' || error.code === 'INVALID_INPUT') throw error;
      nextSteps.push(`${address}: ${error.message}`);
      if (!/message authentication failed|failed to compute combined key/.test(error.message))
        return 'failed';
      nextSteps.push(
        'One of its shares was wrong, not necessarily yours. Every holder must send theirs again.',
      );
      return 'sealed, shares rejected';
    });
    data.push({ address, state });
  }
  const isUnsealed = data.every(({ state }) => state === 'unsealed');
  return {
    code: nextSteps.length > 0 ? exit.unknown : isUnsealed ? exit.fine : exit.warning,
    data,
    nextSteps,
    lines: table(['ADDRESS', 'STATE'], data.map(Object.values)),
  };
}

async function promptOneShare(threshold: number): Promise<string> {
  // The other holders are at their own terminals.
  const output = { write: (text: string) => process.stderr.write(text.replace(/Enter alone .*?; /, '')) };
  for await (const { share } of promptShares({ threshold, holders: ['Key holder'], output }))
    return typeof share === 'string' ? share : share.reveal();
  throw new Error('no key share was entered');
}
