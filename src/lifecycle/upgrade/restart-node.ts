import type { VaultClient } from '../../client.ts';
import { describeNode, type NodeState, readNode } from '../../cluster/node-state.ts';
import { isSameSeal, sealTypeOf } from '../../cluster/seal-type.ts';
import { VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { productOf } from '../../core/product.ts';
import { runAtMost } from '../../core/wait.ts';
import { unsealNode } from '../../seal/unseal-node.ts';
import { isShuttingDown } from '../../seal/watch/is-shutting-down.ts';
import { NodeWatcher, type Observation } from '../../seal/watch/node-watcher.ts';
import type { MemberState } from './identify-members.ts';
import { graceMs, isUnsealed, needsShares, pollNodes } from './node-states.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { changesEdition, matchesVersion } from './versions.ts';

/** The time between polls while a node restarts. A standby is back in as little as 150 ms. */
const watchIntervalMs = 100;

/** Calls the caller's `restart`, and waits until the old process has exited. */
export async function restartNode(run: UpgradeRun, member: MemberState): Promise<void> {
  const { id, address, status: before } = member;
  const { signal } = run.call;
  run.progress('restart', id);
  if (!isUnsealed(member)) return await callRestart(run, member);

  const watcher = new NodeWatcher(run.vault.withNode(address));
  const isNewProcess = ({ wasDown, status }: Observation): boolean =>
    wasDown || (status !== undefined && status.version !== before?.version);
  // The first poll opens the connection that the restart will close.
  await watcher.poll(signal);
  if (await seenDuring(watcher, isNewProcess, () => callRestart(run, member))) return;

  // With auto-unseal and the same version, the new process looks like the old one.
  const isRestartDetectable = run.plan.to !== undefined || !before?.recovery_seal;
  // This outlasts the connection, which the client replaces after a minute.
  let wasSealedWhileRunning = false;
  const isDecided = (seen: Observation): boolean => {
    const isSealed = seen.state === 'sealed';
    wasSealedWhileRunning ||= isSealed && seen.continuity === 'same-connection' && member.isAtApiAddress;
    return isNewProcess(seen) || (isSealed && !wasSealedWhileRunning);
  };
  const poll = (): Promise<Observation> => watcher.poll(signal);
  const last = await pollNodes(run, poll, isDecided, isRestartDetectable ? undefined : graceMs);
  if (isNewProcess(last)) return;
  if (wasSealedWhileRunning)
    throw restartError(
      `${id} was sealed but not restarted, and got no share; find out who sealed it, and check what "restart" does`,
    );
  if (last.state === 'unsealed' && isRestartDetectable)
    throw restartError(`${id} still runs ${before?.version} and is unsealed; check what "restart" does`);
  // In an upgrade, the version will show whether the node has restarted.
  if (run.plan.to === undefined) run.unchecked.add(`whether ${id} restarted: it was never seen down`);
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
  if (status === undefined)
    throw restartError(`${id} did not come back: ${describeNode(started)}`, started.error);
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
      unsealed.error,
    );
}

/**
 * Waits for the new process. Behind a proxy, the old process can be recognized only by its version, so it is
 * given some time to exit.
 */
async function untilStarted(run: UpgradeRun, node: VaultClient, version: string): Promise<NodeState> {
  const read = async (): Promise<NodeState> => {
    const state = await readNode(node, run.call.signal);
    const isOldProcess =
      state.status?.sealed === true && (await isShuttingDown(node, run.call.signal)) !== 'no';
    return isOldProcess ? { ...state, status: undefined } : state;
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

/** Polls a node while `work` runs, and returns whether a poll has met the condition. */
async function seenDuring(
  watcher: NodeWatcher,
  condition: (seen: Observation) => boolean,
  work: () => Promise<void>,
): Promise<boolean> {
  const ended = new AbortController();
  const watch = async ({ signal }: AbortController): Promise<boolean> => {
    for (;;) {
      await watcher.untilNextPoll(watchIntervalMs, signal);
      if (signal.aborted) return false;
      // An abort would close the connection, so a poll in flight is left to finish.
      if (condition(await watcher.poll(undefined))) return true;
    }
  };
  const [seen] = await Promise.all([watch(ended), work().finally(() => ended.abort())]);
  return seen;
}

async function callRestart({ vault, plan, call }: UpgradeRun, { id, address }: MemberState): Promise<void> {
  const restart = async (signal: AbortSignal): Promise<void> => {
    try {
      await plan.restart({ id, address, vault: vault.withNode(address) }, { signal });
    } catch (cause) {
      throw restartError(`"restart" failed for ${id} (${messageOf(cause)})`, cause);
    }
  };
  if ((await runAtMost(call.timeoutMs, restart, call)) !== undefined) return;
  throw restartError(
    `"restart" did not return for ${id} within ${call.timeoutMs} ms; it must not wait until the node is unsealed`,
  );
}

function restartError(problem: string, cause?: unknown): VaultError {
  return new VaultError('NOT_CONVERGED', `${where}: ${problem}`, { cause });
}
