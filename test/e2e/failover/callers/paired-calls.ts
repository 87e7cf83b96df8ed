import type { VaultClient } from '../../../../src/client.ts';
import { loadMs } from '../loads.ts';
import { type Call, describeFailed } from './call-until-recovered.ts';
import type { Caller } from './caller.ts';
import { type Operation, taggedCall } from './tagged-call.ts';
import { withDeadline } from './with-deadline.ts';

/** When a client calls before the load, and how often under it. A client trusts a node for 5 s after a response. */
const habits = {
  warm: { beforeMs: [-4000, -1500], everyMs: 2000 },
  idle: { beforeMs: [-8000], everyMs: 14_000 },
  new: { beforeMs: [], everyMs: 6000 },
};

type Habit = keyof typeof habits;

/**
 * Makes each call at the same time with `nodes` and with only the first address. The client with `nodes` must complete
 * every call that the other one completes.
 */
function pairedCalls(habit: Habit, operation: Operation, hasDeadline: boolean): Caller {
  return async context => {
    const { testbed, timeline, credentials, slownessMs, violation } = context;
    const { beforeMs, everyMs } = habits[habit];
    // On a busy machine, a narrow margin would let chance decide which of the two calls is in time.
    const deadlineMs = slownessMs + (testbed.hasExactTime ? 1000 : 2800);
    const withNodes = context.connect(credentials.token);
    const control = context.connectToFirstAddress(credentials.token);
    const call = (vault: VaultClient, id: string): Promise<Call> =>
      hasDeadline && timeline.nowMs() >= 0
        ? withDeadline(testbed.clock, deadlineMs, signal => taggedCall(context, vault, operation, id, signal))
        : taggedCall(context, vault, operation, id);
    // Which of two calls a quota rejects is chance. The error must still not blame the cluster.
    const isRejected = ({ failure = '' }: Call, id: string): boolean =>
      /^(?:RATE_LIMITED|ABORTED)/.test(failure) && context.wasRateLimited(id);

    const lost: Call[] = [];
    let compared = 0;
    const compare = async (atMs: number): Promise<void> => {
      await timeline.at(atMs);
      const [id, controlId] = [`nodes${atMs}`, `control${atMs}`];
      const [actual, expected] = await Promise.all([call(withNodes, id), call(control, controlId)]);
      if (expected.failure && !isRejected(expected, controlId)) return;
      if (atMs >= 0) compared++;
      if (actual.failure && !isRejected(actual, id)) lost.push(actual);
    };
    // The offset lets the injection take effect first.
    const underLoadMs = Array.from(
      { length: Math.ceil(loadMs / everyMs) },
      (_, index) => 50 + index * everyMs,
    );
    await Promise.all([...beforeMs, ...underLoadMs].map(compare));
    if (lost.length > 0) violation(`${describeFailed(lost)}, but not with one address`);
    if (compared === 0) violation('every call with one address failed, so nothing was compared');
    return undefined;
  };
}

export const pairedCallers: Readonly<Record<string, Caller>> = Object.fromEntries(
  (Object.keys(habits) as Habit[]).flatMap(habit =>
    (['read', 'write'] as const).flatMap(operation => [
      [`${habit} client's ${operation}s`, pairedCalls(habit, operation, false)],
      [`${habit} client's ${operation}s with a deadline`, pairedCalls(habit, operation, true)],
    ]),
  ),
);
