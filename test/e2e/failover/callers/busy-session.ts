import { describeFailed } from './call-until-recovered.ts';
import type { Caller } from './caller.ts';
import { holdSession } from './idle-session.ts';
import { taggedCall } from './tagged-call.ts';

/** Begins 5,000 calls at once. All must succeed, and the session must keep its token and its lease meanwhile. */
export const busySession: Caller = context =>
  holdSession(context, async ({ vault }) => {
    // The proxies accept one connection in each turn of the event loop. During another client's burst, the leader
    // would be unreachable for seconds.
    await context.timeline.at(50 + 4000 * context.position);
    const calls = Array.from({ length: 5000 }, (_, index) =>
      taggedCall(context, vault, index % 50 === 0 ? 'write' : 'read', String(index)),
    );
    const failed = (await Promise.all(calls)).filter(call => call.failure);
    if (failed.length > 0) context.violation(describeFailed(failed));
  });
