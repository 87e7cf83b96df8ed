import type { ReadySubject } from './shared.ts';

/** The fields of a response that tests read. Which of them exist depends on the request. */
export interface RawResponse {
  readonly status: number;
  /** The status and message of an error, on one line. */
  readonly error: string | undefined;
  readonly errors?: readonly string[];
  readonly data: Readonly<Record<string, unknown>>;
  readonly lease_id: string;
  readonly lease_duration: number;
  readonly wrap_info: { readonly token: string; readonly ttl: number };
  readonly auth: {
    readonly client_token: string;
    readonly lease_duration: number;
    readonly accessor: string;
    readonly entity_id: string;
    readonly policies: readonly string[];
    readonly identity_policies?: readonly string[];
  };
}

/**
 * Sends each request once and unchanged to the first node, by default with the root token. It is for tests of the server:
 * `VaultClient` would reject, correct, paginate or retry some of the requests that other clients send.
 */
export class RawClient {
  readonly #subject: ReadySubject;
  readonly #headers: Readonly<Record<string, string>>;

  constructor(subject: ReadySubject, headers: Readonly<Record<string, string>> = {}) {
    this.#subject = subject;
    this.#headers = { 'X-Vault-Token': subject.rootToken, ...headers };
  }

  as(token: string): RawClient {
    return this.#with('X-Vault-Token', token);
  }

  in(namespace: string): RawClient {
    return this.#with('X-Vault-Namespace', namespace);
  }

  wrapping(ttl = '1h'): RawClient {
    return this.#with('X-Vault-Wrap-TTL', ttl);
  }

  /** Returns an error response, for which the other methods throw. */
  async attempt(method: string, path: string, body?: object): Promise<RawResponse> {
    const response = await this.#subject.fetch(`${this.#subject.nodes[0]?.address}/v1/${path}`, {
      method,
      headers: this.#headers,
      ...(body && { body: body instanceof Uint8Array ? new Uint8Array(body) : JSON.stringify(body) }),
    });
    const { ok, status } = response;
    const fields = JSON.parse((await response.text()) || '{}');
    return {
      ...fields,
      status,
      error: ok ? undefined : `${status} ${fields.errors ?? ''}`.replace(/\s+/g, ' ').trim(),
    };
  }

  read(path: string): Promise<RawResponse> {
    return this.#succeed('GET', path);
  }

  write(path: string, body: object = {}): Promise<RawResponse> {
    return this.#succeed('POST', path, body);
  }

  delete(path: string): Promise<RawResponse> {
    return this.#succeed('DELETE', path);
  }

  async #succeed(method: string, path: string, body?: object): Promise<RawResponse> {
    const response = await this.attempt(method, path, body);
    if (response.error !== undefined) throw new Error(`${method} ${path}: ${response.error}`);
    return response;
  }

  #with(header: string, value: string): RawClient {
    return new RawClient(this.#subject, { ...this.#headers, [header]: value });
  }
}
