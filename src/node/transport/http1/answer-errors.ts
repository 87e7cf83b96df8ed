/** An answer that is not HTTP/1.1 by the letter. Nothing of it is used, and its connection is closed. */
export class InvalidAnswer extends Error {
  readonly code = 'INVALID_HTTP';
  /** Ends the message that users see. */
  readonly advice: string;

  constructor(problem: string) {
    super(`the answer ${problem}`);
    this.advice = `the answer ${problem}, so it was not used; whether the work was done is unknown. If a proxy sends such answers, try the option "useNodeHttp" of fromEnv or nodeTransport`;
  }
}

/** The connection was closed before the answer was whole. */
export class CutOff extends Error {
  /** Node's word for it. */
  readonly code = 'ECONNRESET';

  constructor() {
    super('the connection was closed before the answer was whole');
  }
}
