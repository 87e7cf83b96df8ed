import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { notify } from '../../core/notify.ts';
import type { PollOptions } from '../../core/poll.ts';
import type { Secret } from '../../core/secret.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { UnsealNodeOptions, UnsealProgress } from '../../seal/unseal-node.ts';
import type { BootstrapPlan } from './bootstrap-plan.ts';

/** The steps, in their order. */
export type BootstrapStep =
  | 'reach'
  | 'init'
  | 'keys'
  | 'unseal'
  | 'active'
  | 'autopilot'
  | 'join'
  | 'voters'
  | 'audit'
  | 'mounts'
  | 'policies'
  | 'approle'
  | 'configure'
  | 'revoke-root';

/** Progress of a bootstrap. Contains no secret. */
export interface BootstrapEvent {
  readonly step: BootstrapStep;
  readonly status: 'started' | 'progress' | 'done' | 'skipped';
  readonly node?: string;
  readonly detail?: string;
}

export interface BootstrapOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: ((event: BootstrapEvent) => void) | undefined;
  /** Longest time for each wait. Default 180 000. */
  readonly timeoutMs?: number | undefined;
  /**
   * The key shares of a cluster that exists, to unseal its nodes. Not needed when the plan has a key store that can read
   * them. Whoever gives them says that the cluster exists: no new one is made.
   */
  readonly shares?: ShareSource | undefined;
  /**
   * The root token of a cluster that exists, or a token that may do what the plan says. Whoever gives it says that the
   * cluster exists: no new one is made.
   */
  readonly token?: string | Secret | undefined;
}

type Waiting = Omit<PollOptions<unknown>, 'missing' | 'onLook'>;

/** What the steps of one bootstrap share: the nodes, the plan, the time that is left, and who is told of progress. */
export class BootstrapRun {
  /** Sorted by id, so that two callers who list them in another order or by other addresses begin with the same one. */
  readonly nodes: readonly ClusterNode[];
  readonly plan: BootstrapPlan;
  readonly call: { readonly signal: AbortSignal | undefined };
  readonly timeoutMs: number;
  readonly #onEvent: BootstrapOptions['onEvent'];

  constructor(nodes: readonly ClusterNode[], plan: BootstrapPlan, options: BootstrapOptions) {
    this.nodes = [...nodes].sort((one, other) => (one.id < other.id ? -1 : 1));
    this.plan = plan;
    this.call = { signal: options.signal };
    this.timeoutMs = options.timeoutMs ?? 180_000;
    this.#onEvent = options.onEvent;
  }

  /** Options for `pollUntil` that all waits of a bootstrap have in common. */
  waiting(node: ClusterNode, intervalMs: number): Waiting {
    const { clock } = node.vault;
    return { ...this.call, clock, timeoutMs: this.timeoutMs, intervalMs, where: 'bootstrapCluster' };
  }

  report(step: BootstrapStep, status: BootstrapEvent['status'], node?: ClusterNode, detail?: string): void {
    notify(this.#onEvent, {
      step,
      status,
      ...(node !== undefined && { node: addressOf(node) }),
      ...(detail !== undefined && { detail }),
    });
  }

  /** Options for whatever unseals a node. */
  unsealing(): Pick<UnsealNodeOptions, 'signal' | 'onProgress'> {
    return {
      ...this.call,
      onProgress: (seen: UnsealProgress): void => {
        const handedIn = seen.progress === 0 ? seen.threshold : seen.progress;
        const detail = seen.sealed ? `${handedIn} of ${seen.threshold} key shares` : 'open';
        notify(this.#onEvent, { step: 'unseal', status: 'progress', node: seen.node, detail });
      },
    };
  }
}
