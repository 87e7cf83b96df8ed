import type { Operation } from '../policy/decision.ts';
import type { Mount } from '../records/mount.ts';
import type { Namespace } from '../records/namespace.ts';
import type { TokenEntry } from '../records/token.ts';
import type { JsonObject } from '../wire/json.ts';

/** One request to a mounted engine, as endpoints, policies and the audit log see it. */
export interface LogicalRequest {
  readonly id: string;
  readonly operation: Operation;
  /** Without `/v1/` and the namespace. Ends with `/` for list and scan. */
  readonly path: string;
  readonly mount: Mount;
  /** The members of the body, or the query parameters as strings. */
  readonly data: JsonObject;
  /** The bytes of the body. */
  readonly body: Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
  readonly namespace: Namespace;
  /** The token as it was sent. Empty if none was. */
  readonly clientToken: string;
  /** The caller, if its token is valid. */
  readonly token: TokenEntry | undefined;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The certificate chain that the client presented, leaf first, as DER. Absent without TLS. */
  readonly clientChain?: readonly Uint8Array[] | undefined;
  /** Seconds. 0: not wrapped. */
  readonly wrapTtl: number;
  readonly wrapFormat: string;
}
