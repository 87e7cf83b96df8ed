import type { Clock } from '../core/clock.ts';
import { VaultError } from '../core/errors.ts';
import type { OnFailure } from '../core/poll.ts';

/** Call it at each step of a wait, with a function that describes the state. */
export type ReportWait = (describe: () => string) => void;

/** An election or a step-down ends sooner than this, so a small cluster causes no report. */
const reportIntervalMs = 20_000;

/** Returns a function that reports a wait at intervals, from now on. In a large cluster, no request fails meanwhile. */
export function longWait(clock: Clock, onFailure: OnFailure | undefined): ReportWait {
  if (onFailure === undefined) return () => {};
  const startedMs = clock.monotonicMs();
  let reportedMs = startedMs;
  return describe => {
    if (clock.monotonicMs() - reportedMs < reportIntervalMs) return;
    reportedMs = clock.monotonicMs();
    const seconds = Math.round((reportedMs - startedMs) / 1000);
    onFailure(new VaultError('NOT_CONVERGED', `still waiting after ${seconds} s: ${describe()}`));
  };
}
