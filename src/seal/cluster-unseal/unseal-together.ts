import type { VaultClient } from '../../client.ts';
import { amendError } from '../../core/amend-error.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { formatShare } from '../../shamir/share-text.ts';
import { readSeal } from '../node-seal.ts';
import { missedRekeyAdvice } from '../rejection.ts';
import { oneIsWrong, thresholdOf } from '../shares/find-working-shares.ts';
import { RejectedSets } from '../shares/rejected-sets.ts';
import { ShareIntake } from '../shares/share-intake.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { unsealOnce } from '../unseal-node.ts';

export const where = 'unsealCluster';

export interface SealedNode {
  readonly vault: VaultClient;
  readonly address: string;
  /** A node that missed a rekey can have another threshold than the rest. */
  readonly threshold: number;
}

interface UnsealCall {
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
  report(
    step: 'reading-shares' | 'unsealing' | 'rejected' | 'unsealed',
    node?: string,
    problem?: string,
  ): void;
}

/** Unseals several nodes with shares that it reads once. They stay in memory until `close` is called. */
export class UnsealTogether {
  readonly #source: ShareSource;
  readonly #call: UnsealCall;
  #intake: ShareIntake | undefined;
  #threshold = 0;
  readonly #rejected = new Map<string, RejectedSets>();
  /** The wrong shares according to each node that was unsealed, by its address. */
  readonly unsealed: Map<string, readonly string[]> = new Map();
  readonly failures: Map<string, VaultError> = new Map();

  constructor(source: ShareSource, call: UnsealCall) {
    this.#source = source;
    this.#call = call;
  }

  /** A share that fits any node is not wrong, because a node that missed a rekey needs the previous ones. */
  get wrongShares(): readonly string[] {
    const [first = [], ...others] = [...this.unsealed.values()].filter(wrong => wrong.length > 0);
    return first.filter(name => others.every(wrong => wrong.includes(name)));
  }

  /** Records the outcome for each node that is still sealed once the shares have been read. */
  async unseal(sealed: readonly SealedNode[]): Promise<void> {
    const intake = this.#intake ?? this.#open(commonThreshold(sealed));
    let nodes = sealed;
    while (intake.taken.length < this.#threshold && this.unsealed.size === 0) {
      this.#call.report('reading-shares');
      if ((await intake.next()) === undefined) break;
      nodes = await stillSealed(nodes, this.#call.signal);
      if (nodes.length === 0) return;
    }
    // Nodes are unsealed concurrently, because one may hang, or stay sealed until the others have a leader.
    do await settleAll(nodes.map(node => this.#send(node, intake)));
    while (this.unsealed.size === 0 && (await this.#readMore(nodes, intake)));
  }

  async close(): Promise<void> {
    await this.#intake?.close();
  }

  #open(threshold: number): ShareIntake {
    const { signal, report } = this.#call;
    const onUnusable = (problem: string): void => report('reading-shares', undefined, problem);
    this.#threshold = threshold;
    this.#intake = new ShareIntake(this.#source, { threshold, where, signal, onUnusable });
    return this.#intake;
  }

  /** Reads one more share, or lets the holders retype theirs, if that can help a node. */
  async #readMore(nodes: readonly SealedNode[], intake: ShareIntake): Promise<boolean> {
    const { taken } = intake;
    const wereRejected = nodes.some(({ address }) => this.failures.get(address)?.code === 'SHARES_REJECTED');
    // Shares that prove to belong together have no mistake that another one could reveal.
    const mayBeMistyped = wereRejected && thresholdOf(taken) === undefined;
    if (!mayBeMistyped && nodes.every(({ threshold }) => threshold <= taken.length)) return false;
    if ((await intake.next({ wereRejected })) !== undefined) return true;
    return mayBeMistyped && (await intake.retype(taken, oneIsWrong));
  }

  async #send({ vault, address, threshold }: SealedNode, intake: ShareIntake): Promise<void> {
    const { signal, timeoutMs, report } = this.#call;
    if (threshold === this.#threshold && intake.taken.length < threshold) {
      this.failures.set(
        address,
        intake.tooFew('To send one share per holder, call vault.sys.unseal({ key })'),
      );
      return;
    }
    const shares = intake.taken.map(({ name, bytes }) => ({
      holder: name,
      share: new Secret(formatShare(bytes, 'hex')),
    }));
    const rejected = this.#rejected.get(address) ?? new RejectedSets(vault.clock);
    this.#rejected.set(address, rejected);
    const onProgress = ({ problem }: { readonly problem?: string }): void => {
      if (problem !== undefined) report('unsealing', address, problem);
    };
    report('unsealing', address);
    try {
      const { wrongShares } = await unsealOnce(vault, shares, { signal, timeoutMs, onProgress }, rejected);
      this.unsealed.set(address, wrongShares);
      this.failures.delete(address);
      report('unsealed', address);
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      // The key of a cluster with a single share has another length, so such a node does not get to reject it.
      const isOtherForm = error.code === 'INVALID_INPUT' && (threshold === 1) !== (this.#threshold === 1);
      const message =
        error.message.replace(/^unsealNode\b/, where) + (isOtherForm ? `. ${missedRekeyAdvice}` : '');
      this.failures.set(address, amendError(error, { message }));
      if (error.code === 'SHARES_REJECTED') report('rejected', address);
    }
  }
}

/** Returns the threshold of most nodes, and the higher one in a tie. */
function commonThreshold(nodes: readonly SealedNode[]): number {
  const thresholds = nodes.map(({ threshold }) => threshold);
  const count = (value: number): number => thresholds.filter(one => one === value).length;
  return thresholds.toSorted((one, other) => count(other) - count(one) || other - one)[0] as number;
}

/** Someone else may unseal a node while holders type. A node that does not respond counts as sealed. */
async function stillSealed(
  nodes: readonly SealedNode[],
  signal: AbortSignal | undefined,
): Promise<readonly SealedNode[]> {
  const states = await Promise.all(nodes.map(({ vault }) => readSeal(vault, signal)));
  return nodes.filter((_, at) => states[at]?.seal?.sealed !== false);
}

/** Like `Promise.all`, but no work goes on after it has thrown. */
async function settleAll(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}
