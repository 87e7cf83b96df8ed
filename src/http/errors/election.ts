/** Recognizes the failures that stand for an election, although their error says something else. */
import { withFailure } from '../../core/amend-error.ts';
import type { VaultError } from '../../core/errors.ts';
import type { Target } from '../routing/target.ts';
import { describeRequest, type Exchange } from './describe-request.ts';
import { ResponseError } from './error-from-response.ts';
import { RequestFailedError } from './failures.ts';

/** Returns `NO_ACTIVE_NODE` for an attempt that found no working leader. */
export function electionError(
  exchange: Exchange,
  problem: string,
  { cause, advice = '' }: { readonly cause?: unknown; readonly advice?: string } = {},
): RequestFailedError {
  const message = `${describeRequest(exchange)}: ${problem}; an election is probably under way${advice}`;
  const details = { ...exchange, cause, unsent: true, retryable: true };
  return new RequestFailedError('NO_ACTIVE_NODE', message, details);
}

/**
 * Returns the error for an attempt that needs the active node, and was not sent because none was found.
 *
 * @param failures - The errors of the nodes that did not report their role.
 */
export function noActiveNode(
  exchange: Exchange,
  origins: readonly string[],
  failures: readonly VaultError[],
): RequestFailedError {
  const lasting = failures.find(({ code, retryable }) => code === 'NETWORK' && !retryable);
  const cause = lasting ?? failures.find(({ code }) => code !== 'ABORTED');
  const problem = lasting
    ? 'reports that it is active'
    : 'is active; an election is under way, or too few nodes are unsealed';
  const message = `${describeRequest(exchange)}: none of ${origins.join(', ')} ${problem}`;
  return new RequestFailedError('NO_ACTIVE_NODE', withFailure(message, cause), {
    ...exchange,
    unsent: true,
    retryable: true,
    cause,
  });
}

/**
 * Until there is a new leader, standbys pass requests on to the old one, which may be down or sealed. Returns
 * `NO_ACTIVE_NODE` for such a failure, and any other error as it is.
 */
export function explainFormerLeader(error: VaultError, exchange: Exchange, target: Target): VaultError {
  const { start, origin, redirects, isElection } = target;
  const isSealed = error instanceof ResponseError && error.code === 'SEALED' && error.status === 503;
  if (isSealed && origin !== start)
    return electionError(exchange, `${start} redirects to ${origin}, which is sealed`, { cause: error });
  // A probe has just seen an unsealed node, which relays the response of a leader that is sealing itself.
  if (isSealed && isElection)
    return electionError(exchange, 'the last active node is sealed', { cause: error });
  if (redirects > 0 && error instanceof RequestFailedError && error.unsent && error.retryable) {
    const problem = `${start} redirects to ${origin}, which cannot be reached`;
    return electionError(exchange, problem, { cause: error.cause });
  }
  return error;
}
