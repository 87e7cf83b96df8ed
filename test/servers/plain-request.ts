import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';

export interface PlainResponse {
  readonly status: number;
  /** The parsed body, `undefined` when there is none or it is not JSON. */
  readonly body: Record<string, unknown> | undefined;
  readonly text: string;
}

/** Sends one request on a new connection, so that tests can inspect a server without the client under test. */
export function plainRequest(
  server: {
    readonly address: string;
    readonly caPem?: string | undefined;
    readonly servername?: string | undefined;
  },
  method: string,
  path: string,
  options: { token?: string; body?: unknown; timeoutMs?: number } = {},
): Promise<PlainResponse> {
  const { token, body, timeoutMs = 60_000 } = options;
  const url = new URL(path, `${server.address}/v1/`);
  const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
  const payload = body === undefined ? undefined : JSON.stringify(body);
  return new Promise((resolve, reject) => {
    const outgoing = send(
      url,
      {
        method,
        agent: false,
        ...(server.caPem === undefined ? {} : { ca: server.caPem }),
        ...(server.servername === undefined ? {} : { servername: server.servername }),
        headers: {
          ...(token === undefined ? {} : { 'X-Vault-Token': token }),
          ...(payload === undefined ? {} : { 'Content-Type': 'application/json' }),
        },
        timeout: timeoutMs,
      },
      incoming => {
        const chunks: Buffer[] = [];
        incoming.on('data', (chunk: Buffer) => chunks.push(chunk));
        incoming.on('error', reject);
        incoming.on('end', () => {
          const text = Buffer.concat(chunks).toString('utf8');
          resolve({ status: incoming.statusCode ?? 0, body: parseObject(text), text });
        });
      },
    );
    outgoing.on('timeout', () =>
      outgoing.destroy(new Error(`${method} ${path}: no response within ${timeoutMs} ms`)),
    );
    outgoing.on('error', reject);
    outgoing.end(payload);
  });
}

function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}
