import { sleep } from '../../../../src/core/wait.ts';
import { type CallerContext, describeError } from './caller.ts';

export interface Call {
  readonly startMs: number;
  readonly endMs: number;
  /** Absent if the call succeeded. */
  readonly failure?: string;
}

const pauseMs = 500;

/** How long the calls go on after a caller must be served again, to see that it stays so. */
const watchMs = 1000;

/** How much longer they go on for a caller whose last call has failed. */
const patienceMs = 15_000;

/**
 * Calls in a loop, from shortly before the failure until the caller has recovered. Reports a violation if it never
 * does.
 */
export async function callUntilRecovered(
  context: CallerContext,
  call: () => Promise<unknown>,
): Promise<Call[]> {
  const { testbed, timeline, servedWithinMs, note } = context;
  const calls: Call[] = [];
  await timeline.at(-600);
  for (;;) {
    const startMs = timeline.nowMs();
    const failure = await call().then(() => undefined, describeError);
    calls.push({ startMs, endMs: timeline.nowMs(), ...(failure !== undefined && { failure }) });
    if (failure !== undefined) note(`the call from ${Math.round(startMs)} ms failed: ${failure}`);
    const overdueMs = startMs - timeline.leaderMs - servedWithinMs;
    if (failure === undefined && overdueMs >= watchMs) return calls;
    if (overdueMs >= patienceMs) {
      context.violation(`never recovered: ${failure}`);
      return calls;
    }
    await sleep(testbed.clock, pauseMs);
  }
}

/** Summarizes failed calls in one line. */
export function describeFailed(failed: readonly Call[]): string {
  const codes = new Set(failed.map(({ failure }) => failure?.split(' ')[0]));
  const [fromMs, toMs] = [failed[0]?.startMs, failed.at(-1)?.endMs].map(ms => Math.round(ms ?? 0));
  return `${failed.length} failed with ${[...codes].join(', ')} between ${fromMs} and ${toMs} ms`;
}
