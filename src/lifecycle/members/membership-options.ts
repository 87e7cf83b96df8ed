import type { OnMembershipProgress } from './membership-progress.ts';
import type { MembershipPlan } from './quorum.ts';

export interface MembershipOptions {
  readonly signal?: AbortSignal | undefined;
  /** Is called when a step begins, after each poll while it waits for the cluster, and at the end. */
  readonly onProgress?: OnMembershipProgress;
  /** Longest wait until the cluster has become what was asked. Default 120 000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Plans the change without making it. The reasons to refuse it are in `plan.refusals`; `replaceNode` throws
   * it.
   */
  readonly planOnly?: boolean | undefined;
  /** Lets the leader step down when the change is about it; the client must know all nodes. Otherwise that is refused. */
  readonly stepDown?: boolean | undefined;
}

export interface MembershipResult {
  readonly plan: MembershipPlan;
  /** The plan as a table for people. */
  readonly table: string;
  /** False with `planOnly`. */
  readonly changed: boolean;
  /** What a person has to do now. */
  readonly nextSteps: readonly string[];
}
