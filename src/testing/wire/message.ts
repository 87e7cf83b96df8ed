/** One HTTP request with its complete body, however it reached the fake. */
export interface WireRequest {
  readonly method: string;
  /** Path and query as sent, still encoded. */
  readonly target: string;
  /** Lower-case names. Repeated headers are joined with `, `. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The certificates that the client showed, its own first, as DER. Absent without TLS. */
  readonly clientChain?: readonly Uint8Array[] | undefined;
}

/** One HTTP response. Header names are written as Vault writes them. */
export interface WireResponse {
  readonly status: number;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: Uint8Array;
  /** The server streamed it, without Content-Length. */
  readonly chunked?: boolean;
}

/** What happens to a request: an answer, a cut connection, or a wait. */
export type WireOutcome =
  | { readonly kind: 'response'; readonly response: WireResponse; readonly delayMs?: number }
  | {
      readonly kind: 'cut';
      readonly code: 'ECONNREFUSED' | 'ECONNRESET';
      /** The part of the answer that was sent before the cut: headers and this many bytes of the body. */
      readonly partial?: { readonly response: WireResponse; readonly bytes: number };
      /** Set if `buggify` cut the connection: says so, for the error. */
      readonly chance?: string | undefined;
    }
  | {
      readonly kind: 'wait';
      /** Serve it again at this time. Absent: there is never an answer. */
      readonly untilMs?: number | undefined;
      /** Serve it again when this settles. */
      readonly ready?: Promise<void> | undefined;
      /** Continues a request that has already begun. If it returns `undefined`, the request is served again. */
      readonly resume?: (() => WireOutcome | undefined) | undefined;
    };
