import type { Clock } from '../../core/clock.ts';
import { pollUntil } from '../../core/poll.ts';
import type { CallOptions } from '../../routes.ts';

/** A healthy standby is usually less than a second behind. */
const lagMs = 10_000;

/**
 * Reads until the response shows a write that was just made. A client whose only address leads to a standby of OpenBao 2.6
 * has no way to read from the leader, so its first read may return the data from before.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` if the write stays invisible.
 */
export async function untilVisible<Result>(
  { clock, call }: { readonly clock: Clock; readonly call: CallOptions },
  read: () => Promise<Result>,
  showsWrite: (result: Result) => boolean,
): Promise<Result> {
  // The first read is not part of the wait, so that it keeps the caller's own timeout and retries.
  const first = await read();
  if (showsWrite(first)) return first;
  return await pollUntil(read, showsWrite, {
    clock,
    where: 'recoverSecrets',
    timeoutMs: lagMs,
    intervalMs: 100,
    signal: call.signal,
    missing: () =>
      'reads do not show what was just written. The node may be a standby that is behind: give the client all nodes, and run this again',
  });
}
