import { notify } from '../../core/notify.ts';

export const addSteps = ['plan', 'join', 'catch-up'] as const;
export const changeSteps = ['plan', 'step-down', 'change'] as const;

type Step = (typeof addSteps | typeof changeSteps)[number];

interface MembershipProgress {
  /** The step that is running. `catch-up` lasts until the node has the data and its vote. */
  readonly step: Step | 'finished';
  /** The id of the node that the step applies to. */
  readonly id: string;
  /** How many steps are finished or were not needed. */
  readonly done: number;
  readonly total: number;
  /**
   * The failure that this step is waiting out. It is reported when it begins and when it changes, and at intervals for a
   * node that is slow or does not respond. With `finished`, it has the warnings of `addNode`, one on each line.
   */
  readonly problem?: string;
}

export type OnMembershipProgress = ((progress: MembershipProgress) => void) | undefined;

/** Returns the first event of a change that has these steps. */
export function planning(steps: readonly Step[], id: string): MembershipProgress {
  return { step: 'plan', id, done: 0, total: steps.length };
}

/** Returns a function that reports which of these steps is running. */
export function stepReporter<Own extends Step>(
  steps: readonly Own[],
  id: string,
  onProgress: OnMembershipProgress,
): (step: Own | 'finished', failure?: Pick<Error, 'message'>) => void {
  const total = steps.length;
  return (step, failure) =>
    notify(onProgress, {
      step,
      id,
      done: step === 'finished' ? total : steps.indexOf(step),
      total,
      ...(failure && { problem: failure.message }),
    });
}

/** Counts the steps of an addition and a removal as those of one replacement. */
export function partOfReplacement(
  part: 'add' | 'remove',
  onProgress: OnMembershipProgress,
): OnMembershipProgress {
  const total = addSteps.length + changeSteps.length;
  return progress => {
    if (part === 'remove') notify(onProgress, { ...progress, done: addSteps.length + progress.done, total });
    else if (progress.step !== 'finished') notify(onProgress, { ...progress, total });
  };
}
