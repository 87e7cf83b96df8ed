import type { ReadySubject } from './shared.ts';

/** The status of a response, and the fields of its body. */
export interface RawResponse {
  readonly status: number;
  readonly data?: Readonly<Record<string, unknown>> | null;
  readonly wrap_info?: { readonly token: string; readonly ttl: number } | null;
  readonly warnings?: readonly string[] | null;
  readonly errors?: readonly string[];
}

/**
 * Sends one request to the active node, by default with the root token. It does not use the client, which would reject,
 * correct, paginate or retry some of the requests that other clients send.
 */
export async function rawRequest(
  subject: ReadySubject,
  route: string,
  { body, headers }: { readonly body?: object; readonly headers?: Readonly<Record<string, string>> } = {},
): Promise<RawResponse> {
  const [method = '', path] = route.split(' ');
  const response = await subject.fetch(`${(await subject.active()).address}/v1${path}`, {
    method,
    headers: { 'x-vault-token': subject.rootToken, ...headers },
    ...(body && { body: body instanceof Uint8Array ? new Uint8Array(body) : JSON.stringify(body) }),
  });
  return { ...JSON.parse((await response.text()) || '{}'), status: response.status };
}
