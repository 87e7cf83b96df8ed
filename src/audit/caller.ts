import type { AuditLogEntry } from './entry.ts';
import { fullPath, roleOf } from './entry-predicates.ts';

/** The sender of a request, as recorded in the log. It contains no secrets and no control characters. */
export interface Caller {
  readonly display_name?: string;
  /** The role that the caller logged in with, from the token's metadata. */
  readonly role?: string;
  readonly entity_id?: string;
  /** The token accessor as logged, which is usually a hash. It is omitted if the device has `log_raw`. */
  readonly accessor?: string;
  readonly remote_address?: string;
}

export function callerOf(entry: AuditLogEntry): Caller {
  const { display_name, entity_id, accessor, client_token = '' } = entry.auth ?? {};
  const fields = {
    display_name,
    role: roleOf(entry),
    entity_id,
    accessor: /^hmac-sha256:[0-9a-f]{64}$/.test(client_token) ? accessor : undefined,
    remote_address: entry.request.remote_address,
  };
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, text]) => (text ? [[name, printable(text)]] : [])),
  );
}

/** Old clients put tokens and accessors into these paths, and audit devices never hash paths. */
const tokenInPath = /(?<=auth\/token\/(?:lookup|renew|revoke)[a-z-]*\/).+/s;

export function hasTokenInPath({ request: { path } }: AuditLogEntry): boolean {
  return path.startsWith('auth/token/') && tokenInPath.test(path);
}

export function redactedPathOf(entry: AuditLogEntry): string {
  return printable(fullPath(entry).replace(tokenInPath, '[secret]'));
}

const maxTextLength = 1024;

/**
 * Truncates text and escapes the characters that would control a terminal or start a new line. Any client can
 * write arbitrary text into an audit log.
 */
export function printable(text: string): string {
  const short = text.length > maxTextLength ? `${text.slice(0, maxTextLength)}…` : String(text);
  return short.replace(
    /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu,
    character => `\\u{${character.codePointAt(0)?.toString(16)}}`,
  );
}
