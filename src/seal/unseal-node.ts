import type { VaultClient } from '../client.ts';
import { checkDurations } from '../cluster/check-durations.ts';
import { withUnfinished } from '../cluster/interrupted.ts';
import { sampleAddress } from '../cluster/load-balancer.ts';
import { optionalRequest } from '../cluster/optional-request.ts';
import { reportSilence } from '../cluster/report-silence.ts';
import { singleNodeAddress } from '../cluster/single-node.ts';
import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { isError } from '../core/is-error.ts';
import { notify } from '../core/notify.ts';
import { readOptions } from '../core/options/read-options.ts';
import type { OptionTable } from '../core/options/table.ts';
import { pollCall, pollUntil } from '../core/poll.ts';
import { formatShare } from '../shamir/share-text.ts';
import type { SealStatus } from '../sys/routes.ts';
import { SharesRejectedError } from './errors.ts';
import { keyProcedureOptions } from './procedure-options.ts';
import { explainRejection, hungJoinAdvice, missedRekeyAdvice } from './rejection.ts';
import { findWorkingShares, type SubmitOutcome } from './shares/find-working-shares.ts';
import type { RejectedSets } from './shares/rejected-sets.ts';
import { ShareIntake, type TakenShare } from './shares/share-intake.ts';
import type { ShareSource } from './shares/share-source.ts';

export interface UnsealProgress {
  readonly node: string;
  /** The shares counted so far: those that the node holds, or those that were read from an async source. */
  readonly progress: number;
  readonly threshold: number;
  /** The shares counted so far. It equals `total` once the node is unsealed. */
  readonly done?: number;
  /** The threshold. */
  readonly total?: number;
  readonly sealed: boolean;
  /**
   * Why the last share from the source was unusable. It was not sent, and another one is read from the
   * source.
   */
  readonly refused?: string | undefined;
  /**
   * Names a node that does not respond. The counts are then repeated, or say 0 of 1 before the first share. It can also
   * be a failure that `joinNode` is waiting out, in which case `progress` and `threshold` are 0.
   */
  readonly problem?: string;
}

export interface UnsealNodeOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: UnsealProgress) => void) | undefined;
  /** How long to wait for the node to unseal after the last share. Default 60,000. */
  readonly timeoutMs?: number | undefined;
  /** Confirms the seal migration that the server's configuration calls for. */
  readonly migrate?: boolean | undefined;
}

const unsealOptions: OptionTable<UnsealNodeOptions> = {
  ...keyProcedureOptions,
  onProgress: 'callback',
  timeoutMs: 'value',
  migrate: 'flag',
  token: 'unused',
};

/** The seal status of an unsealed node. */
export interface UnsealedNode extends SealStatus {
  /**
   * The holders whose share is wrong, or positions such as `shares[0]`. Wrong shares can be identified only
   * if more than the threshold were given.
   */
  readonly wrongShares: readonly string[];
}

/**
 * Unseals one node with the key shares of its cluster, and returns when it is unsealed. Does nothing if the
 * node is already unsealed.
 *
 * Pass all the shares that you have: if one is wrong, the others still unseal the node, and the result names
 * the wrong one.
 *
 * See `docs/bootstrap.md#unseal-a-node`.
 *
 * Request: `GET /sys/seal-status`, `PUT /sys/unseal`. Permissions: none. Retries: a share only if nothing was sent.
 *
 * @param source - A client of exactly one node, and not of a load balancer.
 * @param shares - At least as many shares as the threshold, in hex or base64.
 * @throws {@link InvalidInputError} before any share is sent, for a malformed share, a duplicate, or too few
 *   shares.
 * @throws {@link SharesRejectedError} when no set of the shares unseals the node.
 * @throws {@link VaultError} `NOT_INITIALIZED`, `NOT_CONVERGED` when it stays sealed, `ABORTED`.
 *
 * @example
 * ```ts
 * const node = new VaultClient({ address: 'https://vault-1.example:8200' });
 * const { wrongShares } = await unsealNode(node, promptShares({ threshold: 3 }));
 * if (wrongShares.length > 0) console.log('wrong shares:', wrongShares.join(', '));
 * ```
 */
export async function unsealNode(
  source: ClientOrSession<VaultClient>,
  shares: ShareSource,
  options: UnsealNodeOptions = {},
): Promise<UnsealedNode> {
  const vault = clientOf(source);
  const own = readOptions('unsealNode', options, unsealOptions, vault);
  checkDurations(own, 'timeoutMs');
  const { timeoutMs, migrate } = own;
  return await reportUnsealSilence(own, vault.nodes[0] as string, (signal, onProgress) =>
    unsealOnce(vault, shares, { signal, onProgress, timeoutMs, migrate }),
  );
}

/** Like `reportSilence`, but a report of silence does not repeat that a share was unusable. */
export function reportUnsealSilence<Result>(
  options: Pick<UnsealNodeOptions, 'signal' | 'onProgress'>,
  node: string,
  work: (signal: AbortSignal | undefined, onProgress: UnsealNodeOptions['onProgress']) => Promise<Result>,
): Promise<Result> {
  const onProgress = (progress: UnsealProgress): void =>
    options.onProgress?.(progress.problem ? { ...progress, refused: undefined } : progress);
  const initial = { node, progress: 0, threshold: 1, done: 0, total: 1, sealed: true };
  return reportSilence(
    { signal: options.signal, onProgress: options.onProgress && onProgress },
    initial,
    work,
  );
}

interface UnsealOnceOptions extends UnsealNodeOptions {
  /** Called at each poll that finds the node sealed after it has accepted the shares. It throws to end the wait. */
  readonly whileSealed?: (signal: AbortSignal) => Promise<void>;
}

/** Implements {@link unsealNode}. It skips the sets of shares that `known` knows to be wrong. */
export async function unsealOnce(
  vault: VaultClient,
  shares: ShareSource,
  options: UnsealOnceOptions,
  known?: Pick<RejectedSets, 'unlessKnown'>,
): Promise<UnsealedNode> {
  const node = singleNodeAddress(vault, 'unsealNode');
  const before = await readStatus(vault, options.signal);
  if (!before.sealed) {
    await expectSameNode(vault, options.signal);
    return { ...before, wrongShares: [] };
  }
  checkCanUnseal(before, node);
  const { t: threshold } = before;
  const intake = unsealIntake(vault, shares, threshold, options);
  try {
    const unsealed = await takeWhileSealed(vault, intake, threshold, options);
    if (unsealed !== undefined) {
      await expectSameNode(vault, options.signal);
      return { ...unsealed, wrongShares: [] };
    }
    const status = Array.isArray(shares) ? before : await readStatus(vault, options.signal);
    const attempt = new UnsealAttempt(vault, status, {
      ...options,
      onProgress: sendingProgress(shares, options),
    });
    const found = await findWorkingShares(
      intake,
      threshold,
      chosen => known?.unlessKnown(chosen, () => attempt.submit(chosen)) ?? attempt.submit(chosen),
    );
    if (found.good === undefined) {
      const why = explainRejection(intake.taken.length, threshold, found);
      throw new SharesRejectedError(
        node,
        `unsealNode: ${node} rejected the shares: ${why}. ${missedRekeyAdvice}`,
        {
          cause: attempt.rejection,
        },
      );
    }
    const wrongShares = found.wrong.map(share => share.name);
    return {
      ...(attempt.status.sealed ? await untilUnsealed(vault, node, options) : attempt.status),
      wrongShares,
    };
  } finally {
    await intake.close();
  }
}

const balancerAdvice = "Each node has its own seal, so use the node's own address";

/** If an address is unsealed before it has had enough shares, someone else has unsealed it, or it has reached another node. */
async function expectSameNode(vault: VaultClient, signal: AbortSignal | undefined): Promise<void> {
  const { roles, isBalanced } = await sampleAddress(vault, { signal, reuseConnection: true });
  if (isBalanced && roles.has('sealed'))
    throw new VaultError(
      'NOT_CONVERGED',
      `unsealNode: ${vault.nodes[0]} reaches both sealed and unsealed nodes, as a load balancer does. ${balancerAdvice}`,
    );
}

async function untilUnsealed(
  vault: VaultClient,
  node: string,
  { signal, timeoutMs = 60_000, whileSealed }: UnsealOnceOptions,
): Promise<SealStatus> {
  return await pollUntil(
    async (pollSignal, failed) => {
      const status = await vault.sys.sealStatus(pollCall(pollSignal, failed));
      // Vault may find only now that it has been removed, and then seals itself for good.
      if (status.sealed && status.removed_from_cluster) checkCanUnseal(status, node);
      if (status.sealed) await whileSealed?.(pollSignal);
      return status;
    },
    seen => !seen.sealed,
    {
      clock: vault.clock,
      where: 'unsealNode',
      timeoutMs,
      intervalMs: 100,
      pollTimeoutMs: 5000,
      signal,
      missing: () =>
        `${node} accepted the shares and is still sealed; check its log. A joining node stays sealed until the leader can connect to its cluster_addr. A node that joins after a rekey can try the shares before it has the new key: run this again`,
    },
  );
}

/** Reads are retried, so without a short timeout a hanging node would block the caller for minutes. */
function readStatus(vault: VaultClient, signal: AbortSignal | undefined): Promise<SealStatus> {
  return vault.sys.sealStatus({ signal, timeoutMs: 5000 });
}

/** Creates a {@link ShareIntake} that reports unusable input to `onProgress`. */
export function unsealIntake(
  vault: VaultClient,
  shares: ShareSource,
  threshold: number,
  { signal, onProgress }: UnsealNodeOptions,
): ShareIntake {
  const intake: ShareIntake = new ShareIntake(shares, {
    threshold,
    where: 'unsealNode',
    signal,
    onUnusable: refused => notify(onProgress, { ...progressOf(vault, intake, threshold), refused }),
  });
  return intake;
}

/** Reads a threshold of shares. If someone else unseals the node meanwhile, it stops and returns the status. */
export async function takeWhileSealed(
  vault: VaultClient,
  intake: ShareIntake,
  threshold: number,
  { signal, onProgress }: UnsealNodeOptions,
): Promise<SealStatus | undefined> {
  while (intake.taken.length < threshold) {
    if ((await intake.next()) === undefined)
      throw intake.tooFew(
        'To send one share per holder, call vault.sys.unseal({ key }). A node that missed a rekey needs the previous shares once',
      );
    notify(onProgress, progressOf(vault, intake, threshold));
    // An outage must not discard what the holders have typed. If it lasts, sending the shares reports it.
    const now = await optionalRequest(vault, (node, call) => node.sys.sealStatus(call), signal);
    if (now?.sealed === false) return now;
  }
  return undefined;
}

function progressOf(vault: VaultClient, { taken }: ShareIntake, threshold: number): UnsealProgress {
  const node = vault.nodes[0] as string;
  return { node, progress: taken.length, threshold, done: taken.length, total: threshold, sealed: true };
}

/** Returns the listener for sending shares. Those from an async source were already reported as they arrived. */
export function sendingProgress(
  shares: ShareSource,
  { onProgress }: UnsealNodeOptions,
): UnsealNodeOptions['onProgress'] {
  return Array.isArray(shares)
    ? onProgress
    : progress => (progress.sealed ? undefined : onProgress?.(progress));
}

function checkCanUnseal(status: SealStatus, node: string): void {
  if (!status.initialized) {
    throw new VaultError(
      'NOT_INITIALIZED',
      `unsealNode: ${node} is not initialized; initialize it, or join it to a cluster, unless this is a load balancer`,
    );
  }
  if (status.removed_from_cluster === true) {
    throw new VaultError(
      'NOT_CONVERGED',
      `unsealNode: ${node} was removed from its cluster and takes no share; wipe its data directory, restart it, and join it again`,
    );
  }
}

/** Sends sets of shares to one sealed node. */
class UnsealAttempt {
  readonly #vault: VaultClient;
  readonly #options: UnsealNodeOptions;
  status: SealStatus;
  /** The error with which the node rejected the last set of shares. */
  rejection: unknown;

  constructor(vault: VaultClient, status: SealStatus, options: UnsealNodeOptions) {
    this.#vault = vault;
    this.status = status;
    this.#options = options;
  }

  async submit(shares: readonly TakenShare[]): Promise<SubmitOutcome> {
    const { signal } = this.#options;
    // If someone else's shares caused a rejection, the server has discarded them, so a second round sends
    // only ours.
    for (let round = 1; ; round++) {
      const foreign = this.status.progress > 0;
      try {
        await this.#send(shares);
        return foreign ? 'done' : 'accepted';
      } catch (error) {
        if (isVaultError(error, 'TIMEOUT')) throw withUnfinished(error, hungJoinAdvice);
        if (!isRejection(error)) throw error;
        this.status = await readStatus(this.#vault, signal);
        if (waitsForData(error)) return 'done';
        this.rejection = error;
        if (!foreign || round > 1) return 'refused';
      }
    }
  }

  async #send(shares: readonly TakenShare[]): Promise<void> {
    const { signal, migrate, onProgress } = this.#options;
    const node = this.#vault.nodes[0] as string;
    for (const { bytes } of shares) {
      const earlier = this.status.progress;
      this.status = await this.#vault.sys.unseal({ key: formatShare(bytes, 'hex'), migrate }, { signal });
      const { progress, t: threshold, sealed } = this.status;
      if (!sealed && earlier + 1 < threshold) await expectSameNode(this.#vault, signal);
      notify(onProgress, {
        node,
        progress,
        threshold,
        sealed,
        done: sealed ? progress : threshold,
        total: threshold,
      });
      if (!sealed || progress < earlier) return;
    }
    const { progress, t: threshold } = this.status;
    if (progress > 0) {
      throw new VaultError(
        'NOT_CONVERGED',
        `unsealNode: ${node} counts ${progress} of ${threshold} shares; some of those given were counted before, or someone reset the attempt meanwhile: run it again, unless this is a load balancer. ${balancerAdvice}`,
        { retryable: true },
      );
    }
  }
}

/** Returns whether the server rejected the combined shares. Servers word this error in several ways. */
function isRejection(error: unknown): boolean {
  if (!isVaultError(error) || !('status' in error) || (error.status !== 400 && error.status !== 500))
    return false;
  return /message authentication failed|failed to compute combined key|invalid key size|recovery key does not match/.test(
    error.message,
  );
}

/**
 * Returns whether the error comes from a joining node that has just accepted its shares, perhaps from an
 * earlier run, and has no cluster data yet. It cannot check any key in that state, and unseals by itself when
 * the data arrives.
 */
function waitsForData(error: unknown): boolean {
  return isError(error) && /invalid key size 0\b/.test(error.message);
}
