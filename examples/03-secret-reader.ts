/** The code that example 03 tests: it reads secrets with an AppRole and plain `fetch`. */
export class SecretReader {
  readonly #address: string;
  readonly #role: { readonly role_id: string; readonly secret_id: string };
  readonly #fetch: typeof globalThis.fetch;
  #token: string | undefined;

  constructor(
    address: string,
    role: { readonly role_id: string; readonly secret_id: string },
    fetch: typeof globalThis.fetch = globalThis.fetch,
  ) {
    this.#address = address;
    this.#role = role;
    this.#fetch = fetch;
  }

  /** Reads a KV v2 secret. Logs in first, and again when the token has expired. */
  async read(path: string): Promise<Readonly<Record<string, unknown>>> {
    this.#token ??= await this.#login();
    let response = await this.#get(path, this.#token);
    if (response.status === 403) {
      this.#token = await this.#login();
      response = await this.#get(path, this.#token);
    }
    if (!response.ok) throw new Error(`reading a secret: ${response.status}`);
    return (await response.json()).data.data;
  }

  #get(path: string, token: string): Promise<Response> {
    return this.#fetch(`${this.#address}/v1/secret/data/${path}`, { headers: { 'X-Vault-Token': token } });
  }

  async #login(): Promise<string> {
    const body = JSON.stringify(this.#role);
    const response = await this.#fetch(`${this.#address}/v1/auth/approle/login`, { method: 'POST', body });
    if (!response.ok) throw new Error(`logging in: ${response.status}`);
    return (await response.json()).auth.client_token;
  }
}
