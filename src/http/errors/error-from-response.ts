import { VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { isGatewayFailure, type Responder } from './intermediary.ts';
import { adviceOnKvPath } from './kv-path-advice.ts';
import { adviceOnDenial } from './required-capability.ts';

/** The fields of a {@link ResponseError}. None of them is secret. */
export interface ResponseErrorFields {
  readonly status: number;
  /** The error messages of the server. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  /** The route with its placeholders, for metrics and comparisons. The message has the real path. */
  readonly route: string;
  /** The node that responded. */
  readonly node: string;
  readonly requestId: string | undefined;
  readonly attempts: number;
  readonly retryAfterMs?: number | undefined;
  /** @internal What the message begins with, from `describeRequest`. Default: `route`. */
  readonly request?: string | undefined;
  /** @internal What looks wrong about the input, or what an intermediary says. It precedes any other advice. */
  readonly hint?: string | undefined;
  /** @internal True if the body ends with a newline, as every error that a server encodes does. */
  readonly hasServerEncoding?: boolean | undefined;
  /** @internal */
  readonly responder?: Responder | undefined;
}

/**
 * The server responded with an error. Each subclass calls for a different reaction from the caller, and
 * `code` carries the same information.
 */
export class ResponseError extends VaultError implements ResponseErrorFields {
  /** @internal */
  static override readonly vaultBrand: string = 'ResponseError';
  override readonly name: string = 'ResponseError';
  readonly status: number;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  readonly route: string;
  readonly node: string;
  readonly requestId: string | undefined;
  readonly attempts: number;
  readonly retryAfterMs: number | undefined;
  /** True if no attempt of the request can have been applied. */
  readonly unsent: boolean;
  /** @internal */
  declare readonly request: string | undefined;
  /** @internal */
  declare readonly hint: string | undefined;
  /** @internal */
  declare readonly hasServerEncoding: boolean | undefined;
  /** @internal */
  declare readonly responder: Responder | undefined;

  constructor(
    code: VaultErrorCode,
    fields: ResponseErrorFields,
    advice: string | undefined,
    traits: Traits = {},
  ) {
    const messages = fields.errors.length > 0 ? fields.errors : fields.warnings;
    const message = shorten(messages.map(text => toSingleLine(shorten(text))).join('; '));
    // These depend only on the fields, so they survive when a module rethrows an error with its own advice.
    const allAdvice = [fields.hint, advice, adviceOnKvPath(fields)].filter(Boolean).join('; ');
    const reason = allAdvice === '' || message === '' ? message || allAdvice : `${message} (${allAdvice})`;
    super(code, `${fields.request ?? fields.route}: ${fields.status} ${reason || 'no reason given'}`, {
      retryable: traits.retryable ?? false,
    });
    this.status = fields.status;
    this.errors = fields.errors;
    this.warnings = fields.warnings;
    this.route = fields.route;
    this.node = fields.node;
    this.requestId = fields.requestId;
    this.attempts = fields.attempts;
    this.retryAfterMs = fields.retryAfterMs;
    this.unsent = traits.unsent ?? false;
    Object.defineProperties(this, {
      request: { value: fields.request },
      hint: { value: fields.hint },
      hasServerEncoding: { value: fields.hasServerEncoding },
      responder: { value: fields.responder },
    });
  }

  override toJSON(): Record<string, unknown> {
    const { status, errors, warnings, route, node, requestId, attempts } = this;
    return { ...super.toJSON(), status, errors, warnings, route, node, requestId, attempts };
  }
}

/** Returns whether a node reports that its keyring is older than its data. */
export function lacksEncryptionKey(error: object): boolean {
  const { status, errors = [] } = error as { readonly status?: number; readonly errors?: readonly string[] };
  return status === 500 && errors.some(text => text.includes('no decryption key available for term'));
}

/** The servers' messages about a body or value that is too large. Most come with status 500. */
const tooLarge =
  /value being too large|request body too large|JSON \w+(?: value)? exceeds allowed|due to high complexity/;

/** A standby of OpenBao checks credentials against its own data, and responds to a new one as to a wrong one. */
export const notReplicated: string = 'an OpenBao standby also rejects one that it has not replicated yet';

interface Traits {
  readonly retryable?: boolean;
  readonly unsent?: boolean;
}

/** 503: the node is sealed. It must be unsealed; a retry does not help. */
export class SealedError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'SealedError';
  override readonly name: string = 'SealedError';
}

/**
 * The cluster has no active node, because of an election or because too few nodes are unsealed. A retry may
 * help.
 */
export class NoActiveNodeError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'NoActiveNodeError';
  override readonly name: string = 'NoActiveNodeError';
}

/**
 * 403: the token is missing, invalid or expired, or its policies do not allow this. OpenBao does not say
 * which; `vault.auth.token.lookupSelf()` tells the cases apart.
 */
export class PermissionDeniedError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'PermissionDeniedError';
  override readonly name: string = 'PermissionDeniedError';
}

/** 404: there is nothing at this path. */
export class NotFoundError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'NotFoundError';
  override readonly name: string = 'NotFoundError';
}

/** 400: the server rejected the content of the request. */
export class InvalidRequestError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'InvalidRequestError';
  override readonly name: string = 'InvalidRequestError';
}

/** The server does not support this operation, or its configuration disables it. */
export class UnsupportedByServerError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'UnsupportedByServerError';
  override readonly name: string = 'UnsupportedByServerError';
}

/**
 * 429: too many requests. 412: a standby lags behind the active node. `retryAfterMs` is the delay that the
 * server requested.
 */
export class RateLimitedError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'RateLimitedError';
  override readonly name: string = 'RateLimitedError';
}

/** 5xx: the server failed. It may have applied the request. */
export class ServerError extends ResponseError {
  /** @internal */
  static override readonly vaultBrand: string = 'ServerError';
  override readonly name: string = 'ServerError';
}

/** What the client knows about its own request. */
interface Sent {
  readonly hasToken?: boolean;
  /** True if the request changes nothing on the server. */
  readonly isRead?: boolean | undefined;
  /** The `cas` of a KV v2 write. */
  readonly cas?: unknown;
}

/**
 * Returns the error for a response with an error status.
 *
 * The status alone is not enough: a 503 can mean a sealed node, a sealed namespace or no active node, and a
 * 500 can mean the latter too.
 *
 * @param rawErrors - The server's original messages, which identify the error. `fields.errors` contains the
 *   redacted ones.
 */
export function errorFromResponse(
  fields: ResponseErrorFields,
  rawErrors: readonly string[] = fields.errors,
  { hasToken = true, isRead = false, cas }: Sent = {},
): ResponseError {
  const { status } = fields;
  // Some messages quote the path, which is the user's text and says nothing about the failure.
  const message = rawErrors.join('\n').replace(/(?<=(?:route|path) )"[^"]*"/g, '');
  const mentions = (part: string): boolean => message.includes(part);

  if (status === 413 || tooLarge.test(message)) {
    return new InvalidRequestError('PAYLOAD_TOO_LARGE', fields, adviceOnSize(fields));
  }
  if (isGatewayFailure(fields) && (status !== 503 || fields.responder === 'other')) {
    const advice = `a proxy got no response from the server${isRead ? '' : ', which may have applied the request'}`;
    return status === 503
      ? new NoActiveNodeError('NO_ACTIVE_NODE', fields, advice, { retryable: true })
      : new ServerError('SERVER_ERROR', fields, advice, { retryable: true });
  }
  if (
    mentions('operation unavailable in namespaces') ||
    mentions('operation only available in root namespace')
  )
    return new InvalidRequestError('INVALID_REQUEST', fields, "send it with vault.withNamespace('')");
  if (mentions('Vault is sealed') || mentions('core is sealed')) {
    return new SealedError('SEALED', fields, 'unseal this node, or use another');
  }
  if (mentions('namespace is sealed'))
    return new SealedError('NAMESPACE_SEALED', fields, 'unseal this namespace');
  if (
    mentions('active cluster node not found') ||
    mentions('no active Vault instance found') ||
    mentions('node is not active') ||
    mentions('node is not the leader') ||
    mentions('leadership lost') ||
    (status === 503 && fields.errors.length === 0)
  ) {
    const advice = 'an election is under way, or too few nodes are unsealed';
    const unsent = mentions('active cluster node not found') || mentions('no active Vault instance found');
    return new NoActiveNodeError('NO_ACTIVE_NODE', fields, advice, { retryable: true, unsent });
  }
  if (lacksEncryptionKey({ status, errors: rawErrors })) {
    const advice =
      'this node may have missed a rotation of the keyring; restart it and unseal it, while the others have a quorum';
    return new ServerError('SERVER_ERROR', fields, advice, { retryable: true });
  }
  // A leader that seals itself or steps down cancels its running requests, and reports that like invalid input.
  if (status === 400 && rawErrors.some(text => /context canceled\s*$/.test(text))) {
    const advice = `the node stopped while it was processing the request${isRead ? '' : ', and may have applied it'}`;
    return new ServerError('SERVER_ERROR', fields, advice, { retryable: true });
  }
  if (mentions('Vault is not initialized'))
    return new InvalidRequestError('NOT_INITIALIZED', fields, 'initialize or join it first');
  if (mentions('Vault is already initialized') || mentions('Vault is being initialized on another node')) {
    return new InvalidRequestError('ALREADY_INITIALIZED', fields, 'only the first init returns the keys');
  }
  if (mentions('no handler for route')) {
    const kind = /^\S+ \/auth\//.test(fields.request ?? fields.route) ? 'auth method' : 'secrets engine';
    return new UnsupportedByServerError('UNSUPPORTED_BY_SERVER', fields, adviceOnRoute(message, kind));
  }
  if (mentions('unsupported path') || mentions('unsupported operation') || status === 405) {
    // If the caller chose the path or the mount, a typo gets the same response as a missing feature.
    const advice = /^\S+ \/(?:auth\/)?\{/.test(fields.route)
      ? 'check the path and the type of its mount, and that this server supports the operation'
      : 'this server does not support it';
    return new UnsupportedByServerError('UNSUPPORTED_BY_SERVER', fields, advice);
  }

  if (mentions('cannot enable audit device via API')) {
    const advice = 'declare it in the server configuration';
    return new UnsupportedByServerError('UNSUPPORTED_BY_SERVER', fields, advice);
  }

  switch (status) {
    case 400:
    case 415:
      if (
        mentions('invalid role or secret ID') ||
        mentions('invalid secret id') ||
        mentions('invalid role ID')
      ) {
        const advice = `check the role ID, and issue a new secret ID if this one is expired or used up; ${notReplicated}; five failed logins lock the role`;
        return new InvalidRequestError('CREDENTIALS_REJECTED', fields, advice);
      }
      if (mentions('invalid username or password'))
        return new InvalidRequestError('CREDENTIALS_REJECTED', fields, notReplicated);
      if (mentions('wrapping token is not valid or does not exist')) {
        return new InvalidRequestError(
          'WRAPPING_TOKEN_INVALID',
          fields,
          'it has expired, was already used, or never existed',
        );
      }
      if (mentions('check-and-set parameter') && !mentions('error parsing')) {
        const advice = adviceOnCas(rawErrors) ?? adviceOnConflict(cas);
        return new InvalidRequestError('CHECK_AND_SET_FAILED', fields, advice);
      }
      if (mentions('from non-versioned to versioned data')) {
        const advice = 'a new KV engine needs a moment';
        const traits = { retryable: true, unsent: true };
        return new InvalidRequestError('INVALID_REQUEST', fields, advice, traits);
      }
      return new InvalidRequestError('INVALID_REQUEST', fields, undefined);
    case 403: {
      const advice = mentions('permission denied') ? adviceOnDenial(fields, rawErrors, hasToken) : undefined;
      return new PermissionDeniedError('PERMISSION_DENIED', fields, advice);
    }
    case 404: {
      const advice = mentions('namespace not found')
        ? 'check "namespace" (VAULT_NAMESPACE) for typos and quotes'
        : undefined;
      return new NotFoundError('NOT_FOUND', fields, advice);
    }
    case 412:
      return new RateLimitedError('STALE_INDEX', fields, 'this node has not caught up', {
        retryable: true,
        unsent: true,
      });
    case 429:
      return new RateLimitedError('RATE_LIMITED', fields, undefined, { retryable: true, unsent: true });
    case 472:
    case 473:
      return new NoActiveNodeError('NO_ACTIVE_NODE', fields, 'this node does not serve requests', {
        retryable: true,
      });
    default:
      return status >= 500
        ? new ServerError('SERVER_ERROR', fields, undefined, { retryable: status !== 501 })
        : new InvalidRequestError('INVALID_REQUEST', fields, undefined);
  }
}

function adviceOnSize({ route, errors }: ResponseErrorFields): string {
  const isFromProxy = errors.length === 0;
  const limit = isFromProxy
    ? "the proxy's limit for request bodies (client_max_body_size in nginx)"
    : "max_request_size of the server's listener";
  if (route.includes('/sys/storage/raft/snapshot'))
    return `nothing was restored; raise ${limit}${isFromProxy ? ', or use the address of the active node' : ''}`;
  return `nothing was stored; split it into smaller values${isFromProxy ? `, or raise ${limit}` : ''}`;
}

/** Servers also have no handler for a mount that exists, but is out of service. */
function adviceOnRoute(message: string, kind: string): string {
  if (message.includes('is tainted'))
    return `this ${kind} is being disabled or moved; if that has failed, repeat it once its leases are revoked`;
  if (message.includes('backend is nil'))
    return `this ${kind} is mounted, but its plugin is not running; the server log says why`;
  return `no ${kind} is mounted at this path; check the name of the mount and the namespace`;
}

/** A deleted secret looks like a new one to `get`, so another `get` would lead to `cas: 0` again. */
function adviceOnConflict(cas: unknown): string {
  return cas === 0
    ? 'the secret exists, or is deleted and keeps its version; read it again with kv.read, which also returns the version of a deleted secret'
    : 'it has changed since you read it; read it again';
}

/** The advice for a write without `cas` where the server requires it. */
function adviceOnCas(rawErrors: readonly string[]): string | undefined {
  const message = rawErrors.find(text => text.includes('check-and-set parameter required'));
  if (message === undefined) return undefined;
  const option = message.startsWith('metadata') ? 'metadata_cas' : 'cas';
  return `pass "${option}": the version that you read, or 0 for a new secret`;
}

/** Keeps both ends of a long text, because Go puts the cause of an error last. `errors` has the complete text. */
function shorten(text: string): string {
  return text.length <= 4001 ? text : `${text.slice(0, 2000)}…${text.slice(-2000)}`.toWellFormed();
}

/** Puts an error that the server formatted as a list on one line. */
function toSingleLine(text: string): string {
  return text
    .replace(/^\d+ errors? occurred:/, '')
    .split(/\s*\n\s*\*?\s*/)
    .filter(line => line !== '')
    .join('; ')
    .trim();
}
