import type { VaultClient } from '../../../../src/client.ts';
import { isVaultError } from '../../../../src/core/errors.ts';
import type { Credentials } from '../provision.ts';
import type { Testbed, TestbedNode } from '../testbed.ts';
import type { Timeline } from '../timeline.ts';

/** What a caller is given. Each has its own clients, so that none profits from what another has observed. */
export interface CallerContext {
  readonly testbed: Testbed;
  readonly timeline: Timeline;
  readonly credentials: Credentials;
  /** Counts the callers of this run, from 0. */
  readonly position: number;
  /** A KV path that no other caller uses. */
  readonly path: string;
  /** How soon after the cluster has a leader a caller with a deadline must be served again. */
  readonly servedWithinMs: number;
  /** For how long after the failure a read may fail with `SEALED`. */
  readonly sealedForMs: number;
  /** The longest that the load of this row delays one request. */
  readonly slownessMs: number;
  connect(token?: string): VaultClient;
  /** Creates a client without `nodes`, for comparison. It leaves no trace. */
  connectToFirstAddress(token: string): VaultClient;
  /** Returns whether an attempt of the call with this ID got status 429. */
  wasRateLimited(call: string): boolean;
  /** Adds a line to the trace that is shown if this caller reports a violation. */
  note(line: string): void;
  violation(line: string): void;
}

/** A caller runs through the failure. It may return a check that runs after the cluster was healed. */
export type Caller = (context: CallerContext) => Promise<FinalCheck | undefined>;

type FinalCheck = (leader: TestbedNode) => Promise<void>;

export function describeError(error: unknown): string {
  return isVaultError(error) ? `${error.code} (${error.message})` : String(error);
}
