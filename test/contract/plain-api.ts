import type { ReadySubject } from './shared.ts';

/** The fields of a response that tests read. Which of them exist depends on the request. */
export interface Reply {
  readonly status: number;
  /** The status and message of an error, on one line. */
  readonly error: string | undefined;
  readonly data: Readonly<Record<string, unknown>>;
  readonly lease_id: string;
  readonly lease_duration: number;
  readonly wrap_info: { readonly token: string };
  readonly auth: {
    readonly client_token: string;
    readonly lease_duration: number;
    readonly accessor: string;
    readonly entity_id: string;
    readonly policies: readonly string[];
    readonly identity_policies?: readonly string[];
  };
}

/** Sends each request exactly once and unchecked, for tests that are about the server and not about the client. */
export class PlainApi {
  readonly #subject: ReadySubject;
  readonly #headers: Readonly<Record<string, string>>;

  constructor(subject: ReadySubject, headers: Readonly<Record<string, string>> = {}) {
    this.#subject = subject;
    this.#headers = { 'X-Vault-Token': subject.rootToken, ...headers };
  }

  as(token: string): PlainApi {
    return this.#with('X-Vault-Token', token);
  }

  in(namespace: string): PlainApi {
    return this.#with('X-Vault-Namespace', namespace);
  }

  wrapping(): PlainApi {
    return this.#with('X-Vault-Wrap-TTL', '1h');
  }

  /** Returns an error response, for which the other methods throw. */
  async attempt(method: string, path: string, body?: object): Promise<Reply> {
    const response = await this.#subject.fetch(`${this.#subject.nodes[0]?.address}/v1/${path}`, {
      method,
      headers: this.#headers,
      ...(body && { body: JSON.stringify(body) }),
    });
    const { ok, status } = response;
    const { errors = [], ...fields } = JSON.parse((await response.text()) || '{}');
    return { ...fields, status, error: ok ? undefined : `${status} ${errors}`.replace(/\s+/g, ' ').trim() };
  }

  read(path: string): Promise<Reply> {
    return this.#succeed('GET', path);
  }

  write(path: string, body: object = {}): Promise<Reply> {
    return this.#succeed('POST', path, body);
  }

  delete(path: string): Promise<Reply> {
    return this.#succeed('DELETE', path);
  }

  async #succeed(method: string, path: string, body?: object): Promise<Reply> {
    const reply = await this.attempt(method, path, body);
    if (reply.error !== undefined) throw new Error(`${method} ${path}: ${reply.error}`);
    return reply;
  }

  #with(header: string, value: string): PlainApi {
    return new PlainApi(this.#subject, { ...this.#headers, [header]: value });
  }
}
