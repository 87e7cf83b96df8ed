/** A server replaces its keys in several writes. If it fails between them, it goes on serving, but may accept no set of shares. */
import { hasTag, tagError } from '../../core/error-tag.ts';
import { VaultError } from '../../core/errors.ts';
import { finishAdvice, type RekeyCall, type Scheme } from './rekey-attempt.ts';
import type { Verification } from './verify-new-shares.ts';

export const noRestartAdvice: string =
  'Until rehearseShares lists a set as "proven", restart no node, do not seal or step down one, and keep all older backups. If no set works, or nodes seal themselves, the server has stored only part of the new keys: then unseal no node, whatever an error advises, and see docs/reference/recovery-steps.md#a-rekey-stopped-halfway';

export const partialRekeyAdvice: string = `Keep both sets of shares. ${noRestartAdvice}`;

/** Qualifies a rejection of the new shares: with the new key and the old, higher threshold, enough of them still work. */
export function describeKeptThreshold(plan: Scheme, threshold: number): string | undefined {
  return plan.secret_threshold < threshold && plan.secret_shares >= threshold
    ? ` with the planned threshold. The server may have kept the threshold of ${threshold}, so rehearse all new shares`
    : undefined;
}

export function noProvenShares({ where }: RekeyCall, problem: string, cause?: unknown): VaultError {
  const error = new VaultError('NOT_CONVERGED', `${where}: ${problem}. ${partialRekeyAdvice}`, { cause });
  return tagError(error, 'says-valid-shares');
}

/**
 * Runs the rehearsals that follow a verification. They can start only once no rekey is pending, so with `takeOver`
 * they would cancel one that must stay.
 */
export async function keepingPending<Result>(
  call: RekeyCall,
  { mustStayPending, failure }: Pick<Verification, 'mustStayPending' | 'failure'>,
  rehearse: (call: RekeyCall) => Promise<Result>,
): Promise<Result> {
  if (!mustStayPending) return await rehearse(call);
  try {
    return await rehearse({ ...call, takeOver: false });
  } catch (error) {
    if (!hasTag(error, 'other-rekey')) throw error;
    const problem = `${describeFailedVerification(failure)}, and a rekey is still pending. Do not cancel it: ${finishAdvice}`;
    throw noProvenShares(call, problem, failure);
  }
}

export function describeFailedVerification(failure: VaultError | undefined): string {
  return failure === undefined ? 'the leader changed' : `the verification failed (${failure.message})`;
}
