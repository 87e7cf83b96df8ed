import { InvalidInputError } from '../core/errors.ts';

/**
 * One entry of an audit log, with the server's field names. Servers omit empty fields. Tokens, accessors and
 * the strings in `data` are hashed, unless the device has `log_raw`, in which case an entry contains secrets.
 */
export interface AuditLogEntry {
  /** The time in RFC 3339, with up to nine fractional digits. */
  readonly time: string;
  /**
   * A request is logged before the server processes it, and again with its response. Both entries have the
   * same `request.id`.
   */
  readonly type: 'request' | 'response';
  /** The caller. In the response to a login, it describes the identity that has logged in. */
  readonly auth?: LoggedAuth;
  readonly request: LoggedCall;
  readonly response?: LoggedResponse;
  /** The error message, which is never hashed. Some failures only set `response.data.error`. */
  readonly error?: string;
  readonly forwarded_from?: string;
}

interface LoggedAuth {
  readonly client_token?: string;
  readonly accessor?: string;
  readonly display_name?: string;
  readonly entity_id?: string;
  /** Whether this login created the entity. */
  readonly entity_created?: boolean;
  readonly policies?: readonly string[];
  readonly token_policies?: readonly string[];
  readonly identity_policies?: readonly string[];
  readonly external_namespace_policies?: Readonly<Record<string, readonly string[]>>;
  readonly no_default_policy?: boolean;
  readonly policy_results?: {
    readonly allowed: boolean;
    /**
     * The policies that allowed the request. It is missing if the path requires no policy. Vault also adds
     * items without a name.
     */
    readonly granting_policies?: readonly {
      readonly name?: string;
      readonly namespace_id?: string;
      readonly namespace_path?: string;
      readonly type: string;
    }[];
  };
  /** The metadata of the token, which is never hashed. */
  readonly metadata?: Readonly<Record<string, string>>;
  readonly num_uses?: number;
  readonly remaining_uses?: number;
  readonly token_type?: string;
  /** The TTL of the token, in seconds. */
  readonly token_ttl?: number;
  readonly token_issue_time?: string;
}

interface LoggedMessage {
  readonly mount_point?: string;
  readonly mount_type?: string;
  readonly mount_accessor?: string;
  readonly mount_class?: string;
  readonly mount_running_sha256?: string;
  readonly mount_is_external_plugin?: boolean;
  readonly data?: Readonly<Record<string, unknown>>;
  readonly headers?: Readonly<Record<string, readonly string[]>>;
}

interface LoggedCall extends LoggedMessage {
  /** The `request_id` that the client received. Vault assigns no id to help requests. */
  readonly id?: string;
  readonly operation: 'create' | 'read' | 'update' | 'patch' | 'delete' | 'list' | 'scan' | (string & {});
  /** The request path, without `/v1/` and without the namespace. */
  readonly path: string;
  readonly namespace?: { readonly id: string; readonly path?: string };
  readonly client_id?: string;
  /**
   * On Vault, this differs from the hash of the token that the client sent. Use `auth.client_token` for that.
   */
  readonly client_token?: string;
  readonly client_token_accessor?: string;
  readonly client_certificate_serial_number?: string;
  readonly mount_running_version?: string;
  readonly remote_address?: string;
  readonly remote_port?: number;
  readonly request_uri?: string;
  /** The requested response-wrapping TTL, in seconds. */
  readonly wrap_ttl?: number;
}

interface LoggedResponse extends LoggedMessage {
  /** The token that was issued or renewed. */
  readonly auth?: LoggedAuth;
  readonly secret?: { readonly lease_id?: string };
  readonly warnings?: readonly string[];
  readonly redirect?: string;
  readonly mount_running_plugin_version?: string;
  readonly wrap_info?: {
    readonly ttl: number;
    readonly token: string;
    readonly accessor: string;
    readonly creation_time: string;
    readonly creation_path: string;
    readonly wrapped_accessor?: string;
  };
}

export type Entries = AsyncIterable<AuditLogEntry> | Iterable<AuditLogEntry>;

/** Recognizes an audit entry by the fields that every entry has. */
export function isEntry(value: unknown): value is AuditLogEntry {
  const { type, time, request } = (value ?? {}) as Partial<AuditLogEntry>;
  return (
    (type === 'request' || type === 'response') &&
    typeof time === 'string' &&
    typeof request?.operation === 'string' &&
    typeof request.path === 'string'
  );
}

/** Throws if `entries` is not an iterable object, for example if it is a file name. */
export function checkEntries(entries: unknown): void {
  const isObject = typeof entries === 'object' && entries !== null;
  if (!isObject || !(Symbol.asyncIterator in entries || Symbol.iterator in entries)) throw notEntries();
}

/** Throws for raw bytes or text lines, which would otherwise look like a log in which nothing happened. */
export function checkEntry(entry: unknown): asserts entry is AuditLogEntry {
  if (!isEntry(entry)) throw notEntries();
}

function notEntries(): InvalidInputError {
  return new InvalidInputError('entries', 'must be entries of an audit log; pass readAuditLog(bytes)');
}
