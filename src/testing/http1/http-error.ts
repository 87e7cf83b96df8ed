/** A request that is rejected before any handler runs. The connection is closed after the response. */
export class HttpError {
  readonly status: number;
  /** Added to the status text, which is also the body. */
  readonly detail: string | undefined;
  /** The whole body, if it differs from the status text. */
  readonly body: string | undefined;

  constructor(status: number, detail?: string, body?: string) {
    this.status = status;
    this.detail = detail;
    this.body = body;
  }
}

/** A body that ends too early or has wrong framing. The handler gets this error. */
export class BrokenBody {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export const malformed: HttpError = new HttpError(400);
