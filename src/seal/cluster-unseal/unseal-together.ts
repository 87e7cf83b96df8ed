import type { VaultClient } from '../../client.ts';
import { probeKeyring } from '../../cluster/join-probe.ts';
import { cannotUseSeal } from '../../cluster/seal-health.ts';
import { amendError, inNameOf } from '../../core/amend-error.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { formatShare } from '../../shamir/share-text.ts';
import { readSeal } from '../node-seal.ts';
import { missedRekeyAdvice } from '../rejection.ts';
import {
  isMistyped,
  oneIsWrong,
  partitionShares,
  type SubmitOutcome,
  thresholdOf,
} from '../shares/find-working-shares.ts';
import { RejectedSets } from '../shares/rejected-sets.ts';
import { ShareIntake, type TakenShare } from '../shares/share-intake.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { unsealOnce } from '../unseal-node.ts';

export const where = 'unsealCluster';

export interface SealedNode {
  readonly vault: VaultClient;
  readonly address: string;
  /** A node that missed a rekey can have another threshold than the rest. */
  readonly threshold: number;
  /** It has a Shamir seal and raft storage, so its status may be that of a pending join. */
  readonly mayBeJoining: boolean;
}

interface UnsealCall {
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number | undefined;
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
  /** A set that a node has accepted with nobody else's shares mixed in. */
  #proven: readonly TakenShare[] | undefined;
  #joining: SealedNode[] = [];
  /** The addresses of the nodes that have begun to join, and have no data yet. */
  readonly withoutData: Set<string> = new Set();
  /** The addresses of the nodes that got no share, because they have data but are not members. */
  readonly withheld: Set<string> = new Set();
  /** The wrong shares according to each node that these shares have unsealed, by its address. */
  readonly unsealed: Map<string, readonly string[]> = new Map();
  /** The wrong shares that differ only slightly from one that a node would accept. */
  readonly mistyped: Set<string> = new Set();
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

  /**
   * Unseals the members, and leaves the nodes without data to `finishJoins`. A former member gets no share, because
   * it would serve old data, or elect another leader with its former peers.
   */
  async unseal(sealed: readonly SealedNode[], nonMembers: readonly string[]): Promise<void> {
    const { signal } = this.#call;
    const hasData = await Promise.all(
      sealed.map(node => !node.mayBeJoining || probeKeyring(node.vault, signal, false)),
    );
    const members: SealedNode[] = [];
    for (const [at, node] of sealed.entries())
      if (hasData[at] === false) this.#joining.push(node);
      else if (hasData[at] && nonMembers.includes(node.address)) this.withheld.add(node.address);
      else members.push(node);
    for (const { address } of this.#joining) this.withoutData.add(address);
    if (members.length > 0) await this.#unsealMembers(members);
  }

  /**
   * A wrong share hangs a node that joins through `retry_join`, so it gets only a set that a member has accepted, and
   * none if another member has rejected the shares. Returns whether it has sent any.
   */
  async finishJoins(): Promise<boolean> {
    const proven = this.#proven;
    const isDisputed = [...this.failures.values()].some(({ code }) => code === 'SHARES_REJECTED');
    if (proven === undefined || isDisputed) return false;
    const nodes = this.#joining.splice(0).filter(({ threshold }) => threshold === proven.length);
    await settleAll(nodes.map(node => this.#send(node, proven)));
    return nodes.length > 0;
  }

  /** Records the outcome for each node that is still sealed once the shares have been read. */
  async #unsealMembers(sealed: readonly SealedNode[]): Promise<void> {
    const intake = this.#intake ?? this.#open(commonThreshold(sealed));
    let nodes = sealed;
    while (intake.taken.length < this.#threshold && this.#proven === undefined) {
      this.#call.report('reading-shares');
      if ((await intake.next()) === undefined) break;
      nodes = await stillSealed(nodes, this.#call.signal);
      if (nodes.length === 0) return;
    }
    // Nodes are unsealed concurrently, because one may hang, or stay sealed until the others have a leader.
    do await settleAll(nodes.map(node => this.#sendIfEnough(node, intake)));
    while (this.#proven === undefined && (await this.#readMore(nodes, intake)));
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
    const wereRejected = nodes.some(({ address }) => {
      const failure = this.failures.get(address);
      return failure?.code === 'SHARES_REJECTED' && !cannotUseSeal(failure.cause);
    });
    // Shares that prove to belong together have no mistake that another one could reveal.
    const mayBeMistyped = wereRejected && thresholdOf(taken) === undefined;
    if (!mayBeMistyped && nodes.every(({ threshold }) => threshold <= taken.length)) return false;
    if ((await intake.next({ wereRejected })) !== undefined) return true;
    return mayBeMistyped && (await intake.retype(taken, oneIsWrong));
  }

  async #sendIfEnough(node: SealedNode, intake: ShareIntake): Promise<void> {
    const { address, threshold } = node;
    if (threshold !== this.#threshold || intake.taken.length >= threshold)
      return await this.#send(node, intake.taken);
    this.failures.set(address, intake.tooFew('To send one share per holder, call vault.sys.unseal({ key })'));
  }

  async #send({ vault, address, threshold }: SealedNode, taken: readonly TakenShare[]): Promise<void> {
    const { signal, timeoutMs, report } = this.#call;
    const shares = taken.map(({ name, bytes }) => ({
      holder: name,
      share: new Secret(formatShare(bytes, 'hex')),
    }));
    const rejected = this.#rejected.get(address) ?? new RejectedSets(vault.clock);
    this.#rejected.set(address, rejected);
    const onProgress = ({ problem }: { readonly problem?: string }): void => {
      if (problem !== undefined) report('unsealing', address, problem);
    };
    let wasTaken = false;
    let isByOthers = false;
    const onUnsealedByOthers = (): void => {
      isByOthers = true;
    };
    const unlessKnown: RejectedSets['unlessKnown'] = async (set, submit): Promise<SubmitOutcome> => {
      const outcome = await rejected.unlessKnown(set, submit);
      wasTaken = outcome !== 'refused';
      if (outcome !== 'accepted') return outcome;
      // The set is a copy, which does not outlive this unseal.
      this.#proven ??= taken.filter(one =>
        set.some(({ bytes }) => bytes.every((byte, at) => byte === one.bytes[at])),
      );
      for (const share of partitionShares(set, taken).wrong)
        if (isMistyped(set, share)) this.mistyped.add(share.name);
      return outcome;
    };
    const options = { signal, timeoutMs, lastShareMs: timeoutMs, onProgress, onUnsealedByOthers };
    report('unsealing', address);
    try {
      const { wrongShares } = await unsealOnce(vault, shares, options, { unlessKnown });
      this.failures.delete(address);
      if (!wasTaken || isByOthers) return;
      this.unsealed.set(address, wrongShares);
      report('unsealed', address);
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      // The key of a cluster with a single share has another length, so such a node does not get to reject it.
      const isOtherForm = error.code === 'INVALID_INPUT' && (threshold === 1) !== (this.#threshold === 1);
      const message = inNameOf(where, error, 'unsealNode') + (isOtherForm ? `. ${missedRekeyAdvice}` : '');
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
