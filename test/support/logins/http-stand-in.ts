import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface SeenRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Status, body and headers. A body that is not a string is sent as JSON. */
export type StandInResponse = readonly [number, unknown, Readonly<Record<string, string>>?];

export interface HttpStandIn extends AsyncDisposable {
  readonly address: string;
  readonly requests: readonly SeenRequest[];
}

/** Starts a web service on loopback, in place of an identity provider or a metadata service. */
export async function startHttpStandIn(
  respond: (request: SeenRequest) => StandInResponse | Promise<StandInResponse>,
  tls?: { readonly certificatePem: string; readonly keyPem: string },
): Promise<HttpStandIn> {
  const requests: SeenRequest[] = [];
  const serve: RequestListener = async (request, response) => {
    const { method = '', url = '', headers } = request;
    const seen = {
      method,
      url: new URL(url.startsWith('/') ? address + url : url),
      headers,
      body: await text(request),
    };
    requests.push(seen);
    const [status, body, more] = await respond(seen);
    response.writeHead(status, { 'content-type': 'application/json', ...more });
    response.end(typeof body === 'string' ? body : JSON.stringify(body));
  };
  const server = tls
    ? createTlsServer({ cert: tls.certificatePem, key: tls.keyPem }, serve)
    : createServer(serve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    address,
    requests,
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}
