import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { pollUntil, type RecordFailure } from '../../core/poll.ts';

export interface ProbeOptions {
  readonly where: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  /** The start of the message when the probe never returns true. */
  readonly missing: string;
}

/**
 * Calls `probe` for a node until it returns true. A failed request counts as false. The probe reads the node's own
 * data, because the restore has replaced whatever its client wrote.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` after the time limit, `ABORTED`, and `INVALID_INPUT` from the
 *   probe.
 */
export async function untilProbed(
  node: VaultClient,
  probe: (node: VaultClient) => Promise<boolean>,
  { where, timeoutMs, signal, missing }: ProbeOptions,
): Promise<void> {
  const poll = async (_: AbortSignal, failed: RecordFailure): Promise<boolean> => {
    try {
      return await probe(node.withReads('any'));
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED' || error.code === 'INVALID_INPUT') throw error;
      failed(error);
      return false;
    }
  };
  await pollUntil(poll, found => found, {
    clock: node.clock,
    where,
    timeoutMs,
    intervalMs: 250,
    signal,
    missing: () => missing,
  });
}
