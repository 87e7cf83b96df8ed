import type { JsonObject } from '../wire/json.ts';

export type Operation =
  'create' | 'read' | 'update' | 'delete' | 'list' | 'scan' | 'patch' | 'help' | 'header';

/** A decision, for the audit log and `explain`. */
export interface Decision {
  readonly allowed: boolean;
  readonly root: boolean;
  readonly sudo: boolean;
  /** The policies that allowed it. */
  readonly granting: readonly string[];
  /** The pattern that applied. */
  readonly pattern?: string;
}

/** A parsed policy. Its content is internal to this folder. */
export interface ParsedPolicy {
  readonly name: string;
}

/** The rules of one caller. They are built once for each set of policies, and kept until a policy changes. */
export interface Acl {
  decide(request: AclRequest): Decision;
  /** Sorted, as in `sys/capabilities`: `["deny"]`, `["root"]`, `["read","update"]`. */
  capabilities(path: string): readonly string[];
}

export interface AclRequest {
  readonly operation: Operation;
  /** As in {@link LogicalRequest}. */
  readonly path: string;
  readonly data: JsonObject;
  /** Seconds. 0: not wrapped. */
  readonly wrapTtl: number;
  /** A header with a TTL of 0 satisfies `max_wrapping_ttl`, although the response is then not wrapped. */
  readonly hasWrapHeader?: boolean;
}
