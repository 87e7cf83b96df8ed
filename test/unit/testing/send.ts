import type { Fake } from '../../../src/testing/index.ts';

export interface Reply {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** The parsed body, or an empty object if it is not JSON. */
  readonly body: {
    readonly data?: Readonly<Record<string, unknown>> | null;
    readonly auth?: { readonly client_token: string; readonly lease_duration: number } | null;
    readonly lease_id?: string;
    readonly lease_duration?: number;
    readonly renewable?: boolean;
    readonly warnings?: readonly string[] | null;
    readonly wrap_info?: { readonly token: string } | null;
    readonly errors?: readonly string[];
    readonly [name: string]: unknown;
  };
}

/** Sends one request to a fake with the root token, or with the token in `options`. */
export async function send(
  fake: Fake & { readonly fetch: typeof globalThis.fetch },
  what: string,
  body?: unknown,
  options: { readonly token?: string; readonly headers?: Readonly<Record<string, string>> } = {},
): Promise<Reply> {
  const [method = 'GET', path = ''] = what.split(' ');
  const { token = 'root' } = options;
  const response = await fake.fetch(`/v1/${path}`, {
    method,
    headers: { ...(token !== '' && { 'X-Vault-Token': token }), ...options.headers },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  const isJson = response.headers.get('content-type') === 'application/json' && text !== '';
  return { status: response.status, headers: response.headers, text, body: isJson ? JSON.parse(text) : {} };
}
