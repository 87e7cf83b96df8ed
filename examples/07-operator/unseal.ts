import { isVaultError, type VaultClient, type VaultError } from '@org/vault-lifecycle';
import { findLeader, type HeldShare, surveyCluster, unsealNode } from '@org/vault-lifecycle/lifecycle';
import { promptShares } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { table } from './print.ts';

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
  const addresses = sealed.map(({ address }) => address);
  const threshold = Math.max(1, ...sealed.map(({ seal }) => seal.value?.t ?? 1));
  const failures = await unsealAll(vault, addresses, threshold, signal);
  const unsealed = addresses.filter(address => !failures.has(address));
  if (failures.size > 0 && unsealed.length === 0) throw [...failures.values()][0];
  if (sealed.length === nodes.length && unsealed.length > Math.max(1, nodes.length / 2)) {
    console.error('Unsealed. Waiting for the nodes to elect a leader.');
    await findLeader(vault, { timeoutMs: 60_000, signal });
  }
  const data = nodes.map(({ address, state }) => ({
    address,
    state: unsealed.includes(address) ? 'unsealed' : state,
  }));
  const isHealthy = data.every(({ state }) => ['unsealed', 'active', 'standby'].includes(state));
  return {
    code: isHealthy ? exit.fine : exit.warning,
    data,
    nextSteps: [...failures].map(([address, { message }]) => `${address} is still sealed: ${message}`),
    lines: table(['ADDRESS', 'STATE'], data.map(Object.values)),
  };
}

/**
 * Returns the errors of the nodes that stay sealed. Each holder types once, and another is prompted only while all nodes
 * reject the shares: one that has missed a rekey must not keep the others sealed.
 */
async function unsealAll(
  vault: VaultClient,
  addresses: readonly string[],
  threshold: number,
  signal: AbortSignal,
): Promise<Map<string, VaultError>> {
  const failures = new Map<string, VaultError>();
  if (addresses.length === 0) return failures;
  const prompt = promptShares({ threshold })[Symbol.asyncIterator]();
  signal.addEventListener('abort', () => prompt.return?.());
  const typed: HeldShare[] = [];
  const wrong = new Set<string>();
  try {
    for (let isLast = false; !isLast; ) {
      const next = await prompt.next();
      if (!next.done && typed.push(next.value) < threshold) continue;
      for (const address of addresses) {
        try {
          const { wrongShares = [] } = await unsealNode(vault.withNode(address), [...typed], { signal });
          for (const holder of wrongShares) wrong.add(holder);
          failures.delete(address);
        } catch (error) {
          if (!isVaultError(error) || error.code === 'ABORTED') throw error;
          failures.set(address, error);
          if (error.code === 'SHARES_REJECTED')
            console.error(`${address} rejected the shares, and is still sealed.`);
        }
      }
      const isRejected = [...failures.values()].some(({ code }) => code === 'SHARES_REJECTED');
      isLast = next.done === true || failures.size < addresses.length || !isRejected;
      if (!isLast) console.error("Add another holder's share. To retype one, press Ctrl-C and start again.");
    }
  } finally {
    await prompt.return?.();
  }
  for (const holder of wrong) console.error(`The share of ${holder} is wrong. The others were enough.`);
  return failures;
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
