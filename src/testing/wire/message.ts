/** One HTTP request with its complete body, however it reached the fake. */
export interface WireRequest {
  readonly method: string;
  /** Path and query as sent, still encoded. */
  readonly target: string;
  /** Lower-case names. Duplicate headers are joined with `, `. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The certificate chain that the client presented, leaf first, as DER. Absent without TLS. */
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

/** The outcome of a request: a response, a dropped connection, or a wait. */
export type WireOutcome =
  | { readonly kind: 'response'; readonly response: WireResponse; readonly delayMs?: number }
  | {
      readonly kind: 'cut';
      readonly code: 'ECONNREFUSED' | 'ECONNRESET';
      /**
       * The part of the response that was sent before the connection dropped: the headers and this many bytes of
       * the body.
       */
      readonly partial?: { readonly response: WireResponse; readonly bytes: number };
      /** Set if `buggify` dropped the connection. It is a note about that for the error message. */
      readonly chance?: string | undefined;
    }
  | {
      readonly kind: 'wait';
      /** The request is served again at this time. If it is absent, there is never a response. */
      readonly untilMs?: number | undefined;
      /** The request is served again when this settles. */
      readonly ready?: Promise<void> | undefined;
      /** Continues a request that has already begun. If it returns `undefined`, the request is served again. */
      readonly resume?: (() => WireOutcome | undefined) | undefined;
    };
