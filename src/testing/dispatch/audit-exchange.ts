import type { LogicalResponse, WrapInfo } from '../endpoint/logical-response.ts';
import type { ErrorResponse } from '../wire/server-error.ts';
import type { LogicalExchange } from './logical-exchange.ts';

/** The result of a request, for its response line in the audit log. */
export interface Audited {
  readonly response?: LogicalResponse | undefined;
  readonly wrapInfo?: WrapInfo | undefined;
  readonly rejection?: ErrorResponse | undefined;
  readonly isForwarded?: boolean | undefined;
}

/** Writes a request or its response to the audit devices. Throws an `ErrorResponse` if no device works. */
export function auditExchange(
  exchange: LogicalExchange,
  phase: 'request' | 'response',
  { response, wrapInfo, rejection, isForwarded }: Audited,
): void {
  const { caller, core, decision, request } = exchange;
  core.audit.log({
    phase,
    timeMs: core.now(),
    request,
    decision,
    policies: caller ? core.tokens.policiesOf(caller) : [],
    identityPolicies: caller ? core.identity.policiesOf(caller.entity_id) : [],
    response,
    wrapInfo,
    error: rejection === undefined ? undefined : (rejection.text ?? ''),
    isForwarded,
  });
}
