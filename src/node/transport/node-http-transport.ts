import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { annotateError } from '../../core/annotate-error.ts';
import { isBackground } from '../../core/background.ts';
import { streamWithTimeout } from '../../http/pulled-stream.ts';
import { RequestTimer } from '../../http/request-timer.ts';
import {
  provablyUnsent,
  type Transport,
  type TransportRequest,
  type TransportResponse,
  transportErrorCode,
} from '../../http/transport.ts';
import type { ConnectionExpiry } from './connection-expiry.ts';
import type { ConnectionObserver } from './connection-observer.ts';
import type { Destination } from './destination.ts';
import { headerLimitAdvice } from './header-limit.ts';
import { NodeAgent } from './node-agent.ts';
import { withSparePools } from './spare-pools.ts';
import { readTextBody } from './text-body.ts';
import { Upload } from './upload.ts';
import { userAgent } from './user-agent.ts';

/** The `node:http` request options for a node, and its connection pools. */
interface Target {
  readonly agentFor: (request: TransportRequest) => NodeAgent;
  readonly expiry: ConnectionExpiry;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
  readonly socketPath: string | undefined;
  /** The Host header. */
  readonly authority: string;
  /**
   * Prepended to the request path. It is the path prefix of the address, or the entire origin when an http://
   * request goes through a proxy.
   */
  readonly prefix: string;
  /** Additional headers for the proxy. */
  readonly headers: Readonly<Record<string, string>>;
  /** The advice for a connection failure, if the connection goes to a proxy and not to the node itself. */
  readonly advice: string | undefined;
}

/**
 * Returns a transport that uses `node:http`, which supports all requests, including streams, large uploads
 * and proxies for http://.
 */
export function nodeHttpTransport(destination: Destination, observer?: ConnectionObserver): Transport {
  const { origin, address, proxy, expiry } = destination;
  const { secure, host, port, socketPath, authority } = address;
  const protocol = secure ? 'https:' : 'http:';
  const agentFor = withSparePools(() => new NodeAgent(destination));
  const target = { agentFor, expiry, protocol, socketPath, authority };
  const resolvedTarget: Target =
    !secure && proxy !== undefined && proxy.protocol !== 'socks5:'
      ? { ...target, ...proxy, prefix: origin }
      : { ...target, host, port, prefix: address.prefix, headers: {}, advice: undefined };
  return request => send(resolvedTarget, request, observer);
}

function send(
  target: Target,
  request: TransportRequest,
  observer: ConnectionObserver | undefined,
): Promise<TransportResponse> {
  const { method, body, signal } = request;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const upload = Upload.of(body);
    const agent = target.agentFor(request);
    const { expiry, protocol, host, port, socketPath, prefix } = target;
    const path = prefix + request.path;
    const headers = headersOf(request, target);
    const outgoing = agent.request({ protocol, hostname: host, port, socketPath, method, path, headers });
    observer?.observe(outgoing);
    // The socket of a mock may lack `unref`.
    if (isBackground(signal)) outgoing.on('socket', socket => socket.unref?.());
    let incoming: IncomingMessage | undefined;
    const isUnsent = trackSending(outgoing);
    const responsesBefore = expiry.responses;
    const timer = new RequestTimer({
      timeoutMs: request.timeoutMs,
      totalTimeoutMs: request.totalTimeoutMs,
      signal,
      onStall: request.onStall,
      firstStallMs: request.firstStallMs,
      onUnsentAbort: request.onUnsentAbort,
      abort: reason => {
        if (!isUnsent()) expiry.recordUnanswered(reason, responsesBefore);
        // A queued request would emit its error only once it gets a connection, so this rejects directly.
        reject(reason);
        (incoming ?? outgoing).destroy(reason instanceof Error ? reason : new Error('aborted by the caller'));
      },
      isUnsent,
    });
    timer.refresh();
    outgoing.on('error', error => {
      timer.stop();
      // Nothing was sent unless a connection was established. The error code cannot show that, because a
      // handshake can also fail with ECONNRESET.
      if (isUnsent()) annotateError(error, { unsent: true });
      else if (error !== timer.reason) annotateError(error, { unsent: false });
      const { advice } = target;
      if (advice !== undefined && provablyUnsent(error)) annotateError(error, { advice });
      if (transportErrorCode(error) === 'HPE_HEADER_OVERFLOW')
        annotateError(error, { advice: headerLimitAdvice });
      reject(timer.reason ?? upload?.failure ?? error);
    });
    outgoing.on('response', message => {
      incoming = message;
      request.onCertificate?.((message.socket as Partial<TLSSocket>).getPeerCertificate?.());
      timer.refresh();
      resolve(responseOf(message, timer, request, expiry));
    });
    if (upload !== undefined) upload.writeTo(outgoing, timer);
    else outgoing.end(body);
  });
}

/**
 * Returns the headers as an object with unique names. Tracers and mocks do not accept an array, and nock
 * rejects two spellings of one name.
 */
function headersOf({ method, headers, body }: TransportRequest, target: Target): Record<string, string> {
  const all: Record<string, string> = { Host: target.authority, 'User-Agent': userAgent };
  Object.assign(all, target.headers, headers);
  if (typeof body === 'string') all['Content-Length'] = String(Buffer.byteLength(body));
  else if (body === undefined && !/^(?:GET|HEAD|DELETE)$/.test(method)) all['Content-Length'] = '0';
  const names = Object.keys(all).map(name => name.toLowerCase());
  if (names.every((name, at) => names.indexOf(name) === at)) return all;
  const byName = new Map(Object.entries(all).map(entry => [entry[0].toLowerCase(), entry]));
  return Object.fromEntries(byName.values());
}

/**
 * Returns a function that reports whether the request is certainly still unsent. The state of the socket is
 * not enough, because a mock receives the request while it is still "connecting".
 */
function trackSending(outgoing: ClientRequest): () => boolean {
  let written = false;
  outgoing.on('finish', () => {
    written = outgoing.socket?.destroyed === false;
  });
  return () => {
    const socket = outgoing.socket as (Socket & { readonly secureConnecting?: boolean }) | null;
    if (socket === null) return !written;
    // The sockets of nock 14 and MSW 2 do not acknowledge a write before they respond.
    if (written || 'passthrough' in socket) return false;
    return socket.connecting || socket.secureConnecting === true;
  };
}

function responseOf(
  incoming: IncomingMessage,
  timer: RequestTimer,
  request: TransportRequest,
  expiry: ConnectionExpiry,
): TransportResponse {
  const status = incoming.statusCode ?? 0;
  expiry.recordResponse(status);
  return {
    status,
    header(name) {
      const value = incoming.headers[name];
      return Array.isArray(value) ? value[0] : value;
    },
    async text() {
      const text = await readTextBody(incoming, timer, request);
      if (status === 500) expiry.recordResponse(status, text);
      return text;
    },
    stream() {
      const iterator = incoming[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
      return streamWithTimeout(
        timer,
        () => iterator.next(),
        () => incoming.destroy(),
      );
    },
  };
}
