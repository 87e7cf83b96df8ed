import { request } from 'node:http';

/** A response as it was received, without interpretation. */
export interface RawResponse {
  readonly status: number;
  /** Names in lower case, in order of the names. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly text: string;
}

export interface RawRequest {
  readonly method: string;
  /** Below /v1/, with its query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
}

/** Sends one request on its own connection, with any method, including LIST and SCAN. Follows no redirect. */
export function rawRequest(address: string, raw: RawRequest): Promise<RawResponse> {
  const { hostname, port } = new URL(address);
  return new Promise((resolve, reject) => {
    const outgoing = request(
      {
        hostname,
        port,
        path: `/v1/${raw.path}`,
        method: raw.method,
        agent: false,
        headers: {
          ...raw.headers,
          ...(raw.body !== undefined && { 'Content-Length': String(Buffer.byteLength(raw.body)) }),
        },
        timeout: 60_000,
      },
      incoming => {
        const chunks: Buffer[] = [];
        incoming.on('data', (chunk: Buffer) => chunks.push(chunk));
        incoming.on('error', reject);
        incoming.on('end', () =>
          resolve({
            status: incoming.statusCode ?? 0,
            headers: inOrder(pairs(incoming.rawHeaders)),
            text: Buffer.concat(chunks).toString('utf8'),
          }),
        );
      },
    );
    outgoing.on('timeout', () =>
      outgoing.destroy(new Error(`${raw.method} ${address}: no response in 60 s`)),
    );
    outgoing.on('error', reject);
    outgoing.end(raw.body);
  });
}

/** Like `rawRequest`, but through a `fetch` function. */
export async function rawFetch(
  fetch: typeof globalThis.fetch,
  address: string,
  raw: RawRequest,
): Promise<RawResponse> {
  const response = await fetch(`${address}/v1/${raw.path}`, {
    method: raw.method,
    headers: { ...raw.headers },
    redirect: 'manual',
    ...(raw.body !== undefined && { body: raw.body }),
  });
  return { status: response.status, headers: inOrder([...response.headers]), text: await response.text() };
}

/** Headers that describe the connection, not the response. */
const ofConnection = new Set(['date', 'connection', 'keep-alive', 'transfer-encoding']);

function inOrder(headers: readonly (readonly [string, string])[]): RawResponse['headers'] {
  return headers
    .map(([name, value]) => [name.toLowerCase(), value] as const)
    .filter(([name]) => !ofConnection.has(name))
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

function pairs(flat: readonly string[]): readonly (readonly [string, string])[] {
  return flat.flatMap((name, index) => (index % 2 === 0 ? [[name, flat[index + 1] ?? ''] as const] : []));
}
