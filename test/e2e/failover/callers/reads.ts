import { deepStrictEqual } from 'node:assert';
import type { VaultClient } from '../../../../src/client.ts';
import { appSecret } from '../provision.ts';
import { type Call, callUntilRecovered, describeFailed } from './call-until-recovered.ts';
import type { Caller, CallerContext } from './caller.ts';
import { withDeadline } from './with-deadline.ts';

const deadlineMs = 2000;

export async function readAppSecret(vault: VaultClient, signal?: AbortSignal): Promise<void> {
  deepStrictEqual({ ...(await vault.kv('secret').get('app', { signal })).data }, appSecret);
}

/** Returns the failed calls, except for those that the table allows to meet a sealed node. */
export function unexpectedFailures(calls: readonly Call[], { sealedForMs, testbed }: CallerContext): Call[] {
  // Load delays the health checks of a real balancer.
  const isAllowed = ({ failure, startMs }: Call): boolean =>
    sealedForMs > 0 &&
    failure?.startsWith('SEALED') === true &&
    (!testbed.hasExactTime || startMs <= sealedForMs);
  return calls.filter(call => call.failure && !isAllowed(call));
}

/** Reads without a deadline. None may fail. */
export const steadyReads: Caller = async context => {
  const vault = context.connect(context.credentials.token);
  await readAppSecret(vault);
  const failed = unexpectedFailures(await callUntilRecovered(context, () => readAppSecret(vault)), context);
  if (failed.length > 0) context.violation(describeFailed(failed));
  return undefined;
};

/** Reads with a deadline. They may fail with `ABORTED`, but only until `servedWithinMs` after the election. */
export const deadlineReads: Caller = async context => {
  const { testbed, timeline, servedWithinMs, violation } = context;
  const vault = context.connect(context.credentials.token);
  await readAppSecret(vault);
  const calls = await callUntilRecovered(context, () =>
    withDeadline(testbed.clock, deadlineMs, signal => readAppSecret(vault, signal)),
  );
  const failed = unexpectedFailures(calls, context);
  const early = failed.filter(call => !call.failure?.startsWith('ABORTED'));
  if (early.length > 0) violation(`${describeFailed(early)}, before their deadline`);

  const { leaderMs } = timeline;
  if (testbed.hasExactTime) {
    const fromMs = Math.max(leaderMs, failed.at(-1)?.endMs ?? 0);
    const tookMs = (calls.find(call => !call.failure && call.endMs >= fromMs)?.endMs ?? Infinity) - leaderMs;
    if (tookMs > servedWithinMs)
      violation(
        `served again ${Math.round(tookMs)} ms after there was a leader, not within ${servedWithinMs}`,
      );
  } else {
    // Load stretches durations, but does not add calls: only this many deadlines fit into the bound.
    const late = failed.filter(call => call.startMs >= leaderMs);
    if (late.length > Math.floor(servedWithinMs / deadlineMs))
      violation(`${describeFailed(late)}, although there was a leader`);
  }
  return undefined;
};
