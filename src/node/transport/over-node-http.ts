import type { ClientRequest, Agent as HttpAgent, IncomingMessage, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { watchedStream } from '../../http/pulled-stream.ts';
import { RequestTimer } from '../../http/request-timer.ts';
import { provablyUnsent, type TransportRequest, type TransportResponse } from '../../http/transport.ts';
import { closeWhenIdle } from './close-when-idle.ts';
import { explainCertificates } from './explain-certificates.ts';
import type { NodeAddress } from './node-address.ts';
import type { HttpProxy } from './proxy.ts';
import { readTextBody } from './text-body.ts';
import { Upload } from './upload.ts';

/** A node as `node:http` wants it described, with the connections to it. */
interface Target {
  readonly agent: HttpAgent;
  readonly carry: (options: RequestOptions) => ClientRequest;
  readonly host: string;
  readonly port: number;
  readonly socketPath: string | undefined;
  /** The Host header. */
  readonly authority: string;
  /** Goes before the path: that of the address, or the whole address where a proxy is asked for http://. */
  readonly prefix: string;
  /** For the proxy. */
  readonly headers: readonly string[];
  /** What to say when no connection can be made, if it is not one to the node itself. */
  readonly advice: string | undefined;
}

/** The way to a node over `node:http`, which can do everything: streams, large uploads, proxies for http://. */
export function overNodeHttp(
  origin: string,
  address: NodeAddress,
  settings: object,
  maxSockets: number,
  proxy: HttpProxy | undefined,
): (request: TransportRequest) => Promise<TransportResponse> {
  const { secure, host, port, socketPath, servername, authority } = address;
  // Loaded when the first request needs them: many programs import this and send nothing.
  const { Agent, request } = secure
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http');
  // A proxy for http:// may close a connection after an answer without saying so.
  const keepAlive = secure || proxy === undefined;
  const options = { keepAlive, servername, maxSockets, maxFreeSockets: maxSockets, ...(secure && settings) };
  const agent = closeWhenIdle(new Agent(options));
  agent.getName = () => 'node'; // all its connections are alike; Node would write certificates into the name
  if (secure) {
    if (proxy !== undefined) agent.createConnection = proxy.tunnelTo(address.node);
    explainCertificates(agent);
  }
  const target = { agent, carry: request, socketPath, authority };
  const way: Target =
    !secure && proxy !== undefined
      ? { ...target, ...proxy, prefix: origin }
      : { ...target, host, port, prefix: address.prefix, headers: [], advice: undefined };
  return request => send(way, request);
}

function send(target: Target, request: TransportRequest): Promise<TransportResponse> {
  const { method, body, signal } = request;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const upload = Upload.of(body);
    const { agent, carry, host, port, socketPath, prefix } = target;
    const path = prefix + request.path;
    const headers = headersOf(request, target, upload);
    const outgoing = carry({ agent, host, port, socketPath, method, path, headers });
    let incoming: IncomingMessage | undefined;
    const watch = new RequestTimer({
      timeoutMs: request.timeoutMs,
      totalTimeoutMs: request.totalTimeoutMs,
      signal,
      breakOff: reason => {
        reject(reason); // a request that waits for a connection would tell its end only when it gets one
        (incoming ?? outgoing).destroy(reason instanceof Error ? reason : new Error('called off'));
      },
      isUnsent: () => !isConnected(outgoing),
    });
    watch.again();
    outgoing.on('error', error => {
      watch.stop();
      // Without a connection (a handshake may break off with ECONNRESET too) nothing was sent.
      if (!isConnected(outgoing)) Object.assign(error, { unsent: true });
      else if (error !== watch.reason) Object.assign(error, { unsent: false });
      const { advice } = target;
      if (advice !== undefined && provablyUnsent(error)) Object.assign(error, { advice });
      reject(watch.reason ?? upload?.failure ?? error);
    });
    outgoing.on('response', message => {
      incoming = message;
      request.onCertificate?.((message.socket as Partial<TLSSocket>).getPeerCertificate?.());
      watch.again();
      resolve(responseOf(message, watch, request));
    });
    if (upload !== undefined) upload.into(outgoing, watch);
    else outgoing.end(body);
  });
}

/** Names and values in turn, as `rawHeaders` has them. */
function headersOf(request: TransportRequest, target: Target, upload: Upload | undefined): string[] {
  const { method, headers, body } = request;
  const list = ['Host', target.authority, ...target.headers];
  for (const name in headers) list.push(name, headers[name] as string);
  if (typeof body === 'string') list.push('Content-Length', String(Buffer.byteLength(body)));
  else if (upload !== undefined) list.push('Expect', '100-continue');
  else if (body === undefined && method !== 'GET' && method !== 'HEAD' && method !== 'DELETE') {
    list.push('Content-Length', '0');
  }
  return list;
}

function isConnected(outgoing: ClientRequest): boolean {
  const socket = outgoing.socket as (Socket & { readonly secureConnecting?: boolean }) | null;
  return socket !== null && !socket.connecting && socket.secureConnecting !== true;
}

function responseOf(
  incoming: IncomingMessage,
  watch: RequestTimer,
  request: TransportRequest,
): TransportResponse {
  return {
    status: incoming.statusCode ?? 0,
    header: name => [incoming.headers[name]].flat()[0],
    text: () => readTextBody(incoming, watch, request),
    stream() {
      const iterator = incoming[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
      return watchedStream(
        watch,
        () => iterator.next(),
        () => incoming.destroy(),
      );
    },
  };
}
