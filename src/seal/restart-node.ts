import type { ClusterNode } from '../cluster/cluster-node.ts';
import { describeNode } from '../cluster/node-state.ts';
import { graceMs, type NodeWaits, needsShares, pollNodes, pollSlowNode } from '../cluster/poll-nodes.ts';
import { expectSilence } from '../cluster/report-silence.ts';
import { sealTypeOf } from '../cluster/seal-type.ts';
import type { Clock } from '../core/clock.ts';
import { VaultError } from '../core/errors.ts';
import { messageOf } from '../core/is-error.ts';
import { runAtMost } from '../core/wait.ts';
import { hasUnrelatedFailure, type NodeSeal, type NodeWithSeal, readSeal } from './node-seal.ts';
import type { ShareSource } from './shares/share-source.ts';
import { unsealNode } from './unseal-node.ts';
import { isShuttingDown } from './watch/is-shutting-down.ts';
import { NodeWatcher, type Observation } from './watch/node-watcher.ts';

export type Restart = (
  node: ClusterNode & { readonly address: string },
  options: { readonly signal: AbortSignal },
) => unknown;

interface Member {
  readonly id: string;
  readonly address: string;
}

interface MemberBeforeRestart extends Member {
  /** `undefined` if it is down. */
  readonly status: NodeSeal | undefined;
  /** True if the client reaches it at its `api_addr`. Any other address may be that of a proxy. */
  readonly isAtApiAddress: boolean;
}

interface RestartOptions {
  readonly restart: Restart;
  readonly changesVersion?: boolean;
  /** The time limit of `restart`. Default: that of the procedure's waits. */
  readonly timeoutMs?: number;
  /** Paces the polls while `restart` runs. Default: the client's clock. */
  readonly clock?: Clock;
  /** Takes a node that still runs when `restart` returns as skipped, and does not wait for it to exit. */
  readonly maySkip?: boolean;
  /** Throws the error of `restart` as it is, instead of `NOT_CONVERGED`. */
  readonly rethrows?: boolean;
}

interface UnsealAfterRestart {
  readonly shares?: ShareSource | undefined;
  /** Behind a proxy, only the version tells the new process from the old one. */
  readonly mayBeOldProcess?: (version: string | undefined) => boolean;
  /** Throws if the new process must not get a key share. */
  readonly check?: (status: NodeSeal) => void | Promise<void>;
  /** Sends the shares, if that differs from the unseal of a node with a Shamir seal. */
  readonly unseal?: (status: NodeSeal) => Promise<void>;
}

/** The time between polls while a node restarts. A standby is back in as little as 150 ms. */
const watchIntervalMs = 100;

/**
 * Calls the caller's `restart`, and waits until the old process has exited. Returns `false` if an unsealed node
 * was never seen down, so that its restart is unproven.
 */
export async function restartNode(
  waits: NodeWaits,
  member: MemberBeforeRestart,
  options: RestartOptions,
): Promise<boolean> {
  const { id, address, status: before } = member;
  const { signal } = waits.call;
  if (before?.sealed !== false) {
    await callRestart(waits, member, options);
    return true;
  }

  const watcher = new NodeWatcher(waits.vault.withNode(address), options.clock);
  const isNewProcess = ({ wasDown, status }: Observation): boolean =>
    wasDown || (status !== undefined && status.version !== (before.version ?? status.version));
  // The first poll opens the connection that the restart will close.
  await watcher.poll(signal);
  if (await seenDuring(watcher, isNewProcess, () => callRestart(waits, member, options))) return true;
  const poll = (): Promise<Observation> => expectSilence(signal, address, () => watcher.poll(signal));
  if (options.maySkip) return isNewProcess(await poll());

  // With auto-unseal and the same version, the new process looks like the old one.
  const isRestartDetectable = options.changesVersion || !before.recovery_seal;
  // This outlasts the connection, which the client replaces after a minute.
  let wasSealedWhileRunning = false;
  const isDecided = (seen: Observation): boolean => {
    const isSealed = seen.state === 'sealed';
    wasSealedWhileRunning ||= isSealed && seen.continuity === 'same-connection' && member.isAtApiAddress;
    return isNewProcess(seen) || (isSealed && !wasSealedWhileRunning);
  };
  const last = await pollNodes(waits, poll, isDecided, isRestartDetectable ? undefined : graceMs);
  if (isNewProcess(last)) return true;
  if (wasSealedWhileRunning)
    throw restartError(
      waits,
      `${id} was sealed but not restarted${before.recovery_seal ? '' : ', and got no share'}; find out who sealed it, and check what "restart" does`,
    );
  if (last.state === 'unsealed' && isRestartDetectable)
    throw restartError(
      waits,
      `${id} still runs ${before.version} and is unsealed; check what "restart" does`,
    );
  return false;
}

/** Waits for the new process of a restarted node, unseals it, and returns the status that it started with. */
export async function unsealRestarted(
  waits: NodeWaits,
  { id, address, status: before }: Member & Partial<Pick<MemberBeforeRestart, 'status'>>,
  { shares = [], mayBeOldProcess = () => false, check, unseal }: UnsealAfterRestart,
): Promise<NodeSeal> {
  const node = waits.vault.withNode(address);
  const started = await expectSilence(waits.call.signal, address, () =>
    untilStarted(waits, address, mayBeOldProcess),
  );
  const { seal: status } = started;
  if (status === undefined)
    throw restartError(
      waits,
      `${id} did not come back: ${describeNode(started)}. ${logAdvice(started, before)}`,
      started.error,
    );
  if (!status.initialized)
    throw restartError(
      waits,
      `${id} came back without its data; check its storage path, and that its address is no load balancer`,
    );
  await check?.(status);

  if (unseal) await unseal(status);
  else if (needsShares(started))
    await unsealNode(node, shares, { signal: waits.call.signal, timeoutMs: waits.call.timeoutMs });
  const isUnsealed = ({ seal }: NodeWithSeal): boolean => seal?.sealed === false;
  const unsealed = await pollSlowNode(
    waits,
    () => readSeal(node, waits.call.signal),
    isUnsealed,
    describeNode,
  );
  if (!isUnsealed(unsealed))
    throw restartError(
      waits,
      `${id} did not unseal with its "${sealTypeOf(status) ?? 'auto-unseal'}" seal: ${describeNode(unsealed)}. ${logAdvice(unsealed, status)}`,
      unsealed.error,
    );
  return status;
}

/** Waits for the new process. One that may be the old one gets some time to exit. */
async function untilStarted(
  waits: NodeWaits,
  address: string,
  mayBeOldProcess: (version: string | undefined) => boolean,
): Promise<NodeWithSeal> {
  const node = waits.vault.withNode(address);
  const { signal } = waits.call;
  const read = async (): Promise<NodeWithSeal> => {
    const state = await readSeal(node, signal);
    const isOldProcess = state.status?.sealed === true && (await isShuttingDown(node, signal)) !== 'no';
    return isOldProcess ? { ...state, status: undefined, seal: undefined } : state;
  };
  const responds = ({ seal }: NodeWithSeal): boolean => seal !== undefined;
  const seen = await pollNodes(
    waits,
    read,
    ({ seal }) => seal === undefined || !mayBeOldProcess(seal.version),
    graceMs,
  );
  return responds(seen) ? seen : await pollNodes(waits, read, responds);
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

async function callRestart(
  waits: NodeWaits,
  { id, address }: Member,
  options: RestartOptions,
): Promise<void> {
  const { vault, call } = waits;
  const { restart, rethrows, timeoutMs = call.timeoutMs } = options;
  const work = async (signal: AbortSignal): Promise<void> => {
    try {
      await restart({ id, address, vault: vault.withNode(address) }, { signal });
    } catch (cause) {
      throw rethrows ? cause : restartError(waits, `"restart" failed for ${id} (${messageOf(cause)})`, cause);
    }
  };
  if ((await expectSilence(call.signal, address, () => runAtMost(timeoutMs, work, call))) !== undefined)
    return;
  throw restartError(
    waits,
    `"restart" did not return for ${id} within ${timeoutMs} ms; it must not wait until the node is unsealed`,
  );
}

/** A node that cannot use the key of its auto-unseal exits, or stays sealed. Only its log has the KMS's error. */
function logAdvice(state: NodeWithSeal, seal: NodeSeal | undefined): string {
  if (seal?.recovery_seal === false || hasUnrelatedFailure(state)) return 'Read its log';
  const condition = seal === undefined ? 'With auto-unseal, check' : 'Check';
  return `Read its log. ${condition} that its "seal" block names the same key as on the other nodes, and that it can reach and use that key`;
}

function restartError({ call }: NodeWaits, problem: string, cause?: unknown): VaultError {
  return new VaultError('NOT_CONVERGED', `${call.where}: ${problem}`, { cause });
}
