import { isVaultError, type VaultClient } from '@org/vault-lifecycle';
import {
  surveyCluster,
  type UnsealClusterProgress,
  unsealCluster,
  unsealNode,
} from '@org/vault-lifecycle/lifecycle';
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
  const { nodes } = await surveyCluster(vault, { depth: 'status', timeoutMs, signal });
  const sealed = nodes.filter(({ state }) => state === 'sealed');
  const shares = promptShares({ threshold: Math.max(1, ...sealed.map(({ seal }) => seal.value?.t ?? 1)) });
  const unsealed = new Set<string | undefined>();
  const onProgress = ({ step, node, problem }: UnsealClusterProgress): void => {
    if (problem !== undefined) console.error(plain(problem));
    else if (step === 'unsealed') unsealed.add(node);
    else if (step === 'rejected') console.error(`${node} rejected the shares, and is still sealed.`);
    else if (step === 'waiting-for-leader')
      console.error('Unsealed. Waiting for the nodes to elect a leader.');
  };

  async function unsealAll(): Promise<{ wrongShares?: readonly string[]; nextSteps?: readonly string[] }> {
    if (sealed.length === 0) return {};
    // One address may be one node of several, which cannot elect a leader alone.
    if (nodes.length === 1) {
      const report = await unsealNode(vault, shares, { signal });
      unsealed.add(vault.nodes[0]);
      return report;
    }
    try {
      const report = await unsealCluster(vault, shares, { signal, onProgress });
      // Someone else may have unsealed a node during the prompt.
      for (const { address, state } of report.nodes)
        if (/active|standby/.test(state) && sealed.some(node => node.address === address))
          unsealed.add(address);
      return report;
    } catch (error) {
      // A missing leader is no surprise while some nodes are down, so the table is printed.
      const hadQuorum = sealed.length === nodes.length && unsealed.size > nodes.length / 2;
      if (!isVaultError(error, 'NO_ACTIVE_NODE') || hadQuorum || unsealed.size === 0) throw error;
      return { nextSteps: [error.message] };
    }
  }

  const { wrongShares = [], nextSteps } = await unsealAll();
  for (const holder of wrongShares) console.error(`The share of ${holder} is wrong. The others were enough.`);
  const data = nodes.map(({ address, state }) => ({
    address,
    state: unsealed.has(address) ? 'unsealed' : state,
  }));
  const isHealthy = data.every(({ state }) => ['unsealed', 'active', 'standby'].includes(state));
  return {
    code: isHealthy ? exit.fine : exit.warning,
    data,
    nextSteps: isHealthy ? [] : nextSteps,
    lines: table(['ADDRESS', 'STATE'], data.map(Object.values)),
  };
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
