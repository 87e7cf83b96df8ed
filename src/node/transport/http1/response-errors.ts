/** A response that is not strictly valid HTTP/1.1. It is discarded, and its connection is closed. */
export class InvalidResponse extends Error {
  readonly code = 'INVALID_HTTP';
  /** Appended to the error message that users see. */
  readonly advice: string;

  constructor(problem: string, advice?: string) {
    super(`the response ${problem}`);
    this.advice =
      advice ??
      `the response ${problem}, so it was discarded; whether the request was applied is unknown. If a proxy sends such responses, try the option "useNodeHttp" of fromEnv or nodeTransport`;
  }
}

/** The connection was closed before the response was complete. */
export class PrematureClose extends Error {
  /** The code that Node uses for this condition. */
  readonly code = 'ECONNRESET';

  constructor() {
    super('the connection was closed before the response was complete');
  }
}
