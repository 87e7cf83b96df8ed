import { isVaultError, type VaultClient, type VaultError } from '@org/vault-lifecycle';
import { findLeader, type HeldShare, surveyCluster, unsealNode } from '@org/vault-lifecycle/lifecycle';
import { promptShares } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { table } from './print.ts';
import { unsealWithOneShare } from './unseal-one-share.ts';

export const unseal: Command = {
  usage: `unseal          asks for key shares once, and unseals every sealed node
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
  const isWell = data.every(({ state }) => ['unsealed', 'active', 'standby'].includes(state));
  return {
    code: isWell ? exit.fine : exit.warning,
    data,
    nextSteps: [...failures].map(([address, { message }]) => `${address} is still sealed: ${message}`),
    lines: table(['ADDRESS', 'STATE'], data.map(Object.values)),
  };
}

/**
 * Returns the errors of the nodes that stay sealed. Each holder types once, and another is asked only while all nodes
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
