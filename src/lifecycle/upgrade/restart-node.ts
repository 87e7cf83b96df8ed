import type { VaultClient } from '../../client.ts';
import { isSameSeal, sealTypeOf } from '../../cluster/seal-type.ts';
import { VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { productOf } from '../../core/product.ts';
import { runAtMost, sleep } from '../../core/wait.ts';
import { isShuttingDown } from '../../seal/is-shutting-down.ts';
import { unsealNode } from '../../seal/unseal-node.ts';
import type { MemberState } from './identify-members.ts';
import {
  describeNode,
  graceMs,
  isUnsealed,
  type NodeState,
  needsShares,
  pollNodes,
  readNode,
} from './node-states.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { changesEdition, matchesVersion } from './versions.ts';

/** Calls the caller's `restart`, and waits until the old process has exited. */
export async function restartNode(run: UpgradeRun, member: MemberState): Promise<void> {
  const { id, address, status: before } = member;
  run.progress('restart', id);
  const wasSeenDown = await callRestart(run, member);
  if (wasSeenDown || !isUnsealed(member)) return;
  const hasExited = (state: NodeState): boolean =>
    !isUnsealed(state) || state.status?.version !== before?.version;
  // With auto-unseal and the same version, the new process looks like the old one.
  const isRestartDetectable = run.plan.to !== undefined || !before?.recovery_seal;
  const read = () => readNode(run.vault.withNode(address), run.call.signal);
  if (hasExited(await pollNodes(run, read, hasExited, isRestartDetectable ? undefined : graceMs))) return;
  if (isRestartDetectable)
    throw restartError(`${id} still runs ${before?.version} and is unsealed; check what "restart" does`);
  run.unchecked.add(`whether ${id} restarted: it was never seen stopped or sealed`);
}

/** Checks the new process before it receives a key share, and returns when it is unsealed. */
export async function verifyAndUnseal(
  run: UpgradeRun,
  { id, address }: MemberState,
  { oldest, product }: CheckedNodes,
): Promise<void> {
  const { plan, call } = run;
  const node = run.vault.withNode(address);
  const expectedVersion = plan.to ?? oldest.version;
  const read = () => readNode(node, call.signal);
  const started = await untilStarted(run, node, expectedVersion);
  const { status } = started;
  if (status === undefined) throw restartError(`${id} did not come back: ${describeNode(started)}`);
  if (!matchesVersion(status.version, expectedVersion))
    throw restartError(
      `${id} came back with ${status.version} instead of ${expectedVersion}, and got no share`,
    );
  if (changesEdition(oldest.version, status.version, expectedVersion))
    throw restartError(
      `${id} came back with ${status.version}, another edition than ${oldest.version}, and got no share`,
    );
  if (!status.initialized) throw restartError(`${id} came back without its data; check its storage path`);
  if (status.migration || !isSameSeal(status, oldest))
    throw restartError(`${id} came back with another seal; use migrateSeal to change the seal`);
  if (productOf(await node.sys.health({ signal: call.signal })) !== product)
    throw restartError(`${id} came back as another product, and got no share`);

  run.progress('unseal', id);
  if (needsShares(started)) await unsealNode(node, plan.shares ?? [], call);
  const unsealed = await pollNodes(run, read, isUnsealed);
  if (!isUnsealed(unsealed))
    throw restartError(
      `${id} did not unseal with its "${sealTypeOf(status) ?? 'auto-unseal'}" seal: ${describeNode(unsealed)}`,
    );
}

/**
 * Waits for the new process. Behind a proxy, the old process can be recognized only by its version, so it is
 * given some time to exit.
 */
async function untilStarted(run: UpgradeRun, node: VaultClient, version: string): Promise<NodeState> {
  const read = async (): Promise<NodeState> => {
    const state = await readNode(node, run.call.signal);
    const isOldProcess = state.status?.sealed === true && (await isShuttingDown(node, run.call.signal));
    return isOldProcess ? { ...state, status: undefined, problem: 'it is shutting down' } : state;
  };
  const responds = ({ status }: NodeState): boolean => status !== undefined;
  const seen = await pollNodes(
    run,
    read,
    state => !responds(state) || matchesVersion(state.status?.version, version),
    graceMs,
  );
  return responds(seen) ? seen : await pollNodes(run, read, responds);
}

/**
 * Returns whether the node was seen stopped or sealed during the call. Only a rolling restart needs to know.
 */
async function callRestart(
  { vault, plan, call }: UpgradeRun,
  { id, address }: MemberState,
): Promise<boolean> {
  const node = vault.withNode(address);
  const ended = new AbortController();
  let wasSeenDown = false;
  const watch = async ({ signal }: AbortController): Promise<void> => {
    while (!wasSeenDown) {
      await sleep(vault.clock, 100, { signal });
      wasSeenDown = !isUnsealed(await readNode(node, signal));
    }
  };
  const restart = async (signal: AbortSignal): Promise<void> => {
    try {
      await plan.restart({ id, address, vault: node }, { signal });
    } catch (cause) {
      throw restartError(`"restart" failed for ${id} (${messageOf(cause)})`, cause);
    }
  };
  if (plan.to === undefined) watch(ended).catch(() => {});
  const returned = await runAtMost(call.timeoutMs, restart, call).finally(() => ended.abort());
  if (returned !== undefined) return wasSeenDown;
  throw restartError(
    `"restart" did not return for ${id} within ${call.timeoutMs} ms; it must not wait until the node is unsealed`,
  );
}

function restartError(problem: string, cause?: unknown): VaultError {
  return new VaultError('NOT_CONVERGED', `${where}: ${problem}`, { cause });
}
