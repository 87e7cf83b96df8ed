import { isVaultError, type VaultClient } from '@org/vault-lifecycle';
import { promptShares } from '@org/vault-lifecycle/node';
import { type Context, exit, type Outcome } from './command.ts';
import { table } from './print.ts';

/** Sends one holder's share to every sealed node, which keeps it until the other holders have sent theirs. */
export async function unsealWithOneShare(
  vault: VaultClient,
  { timeoutMs, signal }: Context,
): Promise<Outcome> {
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
  for await (const { share } of promptShares({ threshold, holders: ['Key holder'] }))
    return typeof share === 'string' ? share : share.reveal();
  throw new Error('no key share was entered');
}
