/** The parsed response to a request. */
export interface Reply {
  readonly status: number;
  readonly body: Record<string, unknown>;
  readonly data: Record<string, unknown>;
  readonly errors: readonly string[];
  readonly headers: Headers;
}

type Fetch = typeof globalThis.fetch;

/** Sends one request to a fake. An empty `token` sends no token. */
export async function request(
  fetch: Fetch,
  token: string,
  method: string,
  path: string,
  body?: unknown,
  headers: Readonly<Record<string, string>> = {},
): Promise<Reply> {
  const response = await fetch(`/v1/${path}`, {
    method,
    headers: { ...(token !== '' && { 'X-Vault-Token': token }), ...headers },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  const parsed = text === '' ? {} : (JSON.parse(text) as Record<string, unknown>);
  return {
    status: response.status,
    body: parsed,
    data: (parsed['data'] ?? {}) as Record<string, unknown>,
    errors: (parsed['errors'] ?? []) as readonly string[],
    headers: response.headers,
  };
}
