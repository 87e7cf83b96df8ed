import type { Clock } from '../../core/clock.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { abortedError } from '../../core/on-abort.ts';
import { waitAtMost } from '../../core/wait.ts';

const where = 'saveSnapshot';

export interface SinkLimits {
  readonly clock: Clock;
  /** The time limit for one step. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Waits for one step of a sink with a time limit, because a sink that hangs must not hold a server's snapshot
 * open.
 *
 * @param timeoutMessage - Returns the message for a step that times out.
 * @throws {@link VaultError} `SNAPSHOT_NOT_TAKEN` if the step fails or times out, or `ABORTED`.
 */
export async function waitForSink<Result>(
  step: () => Promise<Result>,
  { clock, timeoutMs, signal }: SinkLimits,
  timeoutMessage: (seconds: number) => string = writeTimeoutMessage,
): Promise<Result> {
  if (signal?.aborted) throw abortedError(signal, where);
  const work = step().catch((error: unknown) => {
    throw isVaultError(error) ? error : sinkFailed(error);
  });
  const done = await waitAtMost(timeoutMs, work, { clock, signal, where });
  if (done !== undefined) return done.value;
  throw new VaultError('SNAPSHOT_NOT_TAKEN', `${where}: ${timeoutMessage(timeoutMs / 1000)}`);
}

function writeTimeoutMessage(seconds: number): string {
  return `the sink did not accept a chunk within ${seconds} s; nothing was stored`;
}

/** Returns the message for a commit that timed out, which may have been applied partly or completely. */
export function commitTimeoutMessage(seconds: number): string {
  return `the snapshot is verified, but the sink did not finish within ${seconds} s; check whether it was stored`;
}

function sinkFailed(cause: unknown): VaultError {
  const reason = messageOf(cause);
  return new VaultError('SNAPSHOT_NOT_TAKEN', `${where}: the sink failed and nothing was stored: ${reason}`, {
    cause,
  });
}
