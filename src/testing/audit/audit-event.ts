import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { LogicalResponse, WrapInfo } from '../endpoint/logical-response.ts';
import type { Decision } from '../policy/decision.ts';

/** A request or a response for the audit log. */
export interface AuditEvent {
  readonly phase: 'request' | 'response';
  readonly timeMs: number;
  readonly request: LogicalRequest;
  /** Absent if the caller is not known yet. */
  readonly decision: Decision | undefined;
  /** The policies of the caller, if there is one. */
  readonly policies: readonly string[];
  readonly identityPolicies: readonly string[];
  readonly response: LogicalResponse | undefined;
  /** Set if the response was wrapped. */
  readonly wrapInfo: WrapInfo | undefined;
  readonly error: string | undefined;
  /** Set on the response line of a standby that forwards the request to the active node. */
  readonly isForwarded?: boolean | undefined;
}
