import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { annotateError } from '../../core/annotate-error.ts';
import { isBackground } from '../../core/background.ts';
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
import { nodeResponse } from './node-response.ts';
import { withSparePools } from './spare-pools.ts';
import { Upload } from './upload.ts';
import { userAgent } from './user-agent.ts';

/** The `node:http` request options for a node. */
interface Target {
  readonly expiry: ConnectionExpiry;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
  readonly socketPath: string | undefined;
  /**
   * Prepended to the request path. It is the path prefix of the address, or the entire origin when an http://
   * request goes through a proxy.
   */
  readonly prefix: string;
  /** The headers of every request, with those for the proxy. */
  readonly headers: Readonly<Record<string, string>>;
  /** The advice for a connection failure, if the connection goes to a proxy and not to the node itself. */
  readonly advice: string | undefined;
}

/** Returns the transport for one address. */
export function nodeHttpTransport(destination: Destination, observer?: ConnectionObserver): Transport {
  const { origin, address, proxy, expiry } = destination;
  const { secure, host, port, socketPath, authority } = address;
  const protocol = secure ? 'https:' : 'http:';
  const agentFor = withSparePools(() => new NodeAgent(destination));
  const target = { expiry, protocol, socketPath };
  const headers = { Host: authority, 'User-Agent': userAgent };
  const resolvedTarget: Target =
    !secure && proxy !== undefined && proxy.protocol !== 'socks5:'
      ? { ...target, ...proxy, prefix: origin, headers: { ...headers, ...proxy.headers } }
      : { ...target, host, port, prefix: address.prefix, headers, advice: undefined };
  return request => {
    const agent = agentFor(request);
    if (agent.prepare()) return send(resolvedTarget, agent, request, observer);
    // The process may have been suspended or busy. After two turns of the event loop, it has seen whether the peer
    // has closed the connection in the meantime. Only recent versions of Node check that themselves.
    return nextTurn()
      .then(nextTurn)
      .then(() => {
        if (request.signal?.aborted) request.onUnsentAbort?.();
        agent.prepare();
        return send(resolvedTarget, agent, request, observer);
      });
  };
}

/** It avoids `setImmediate`, which the fake timers of test runners replace. */
function nextTurn(): Promise<void> {
  return process.getBuiltinModule('node:timers/promises').scheduler.yield();
}

function send(
  target: Target,
  agent: NodeAgent,
  request: TransportRequest,
  observer: ConnectionObserver | undefined,
): Promise<TransportResponse> {
  const { method, body, signal } = request;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const upload = Upload.of(body);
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
      // Bytes after a complete response end only the connection.
      if (incoming?.complete) return;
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
      if (body !== undefined) message.on('end', () => closeIfStillSending(outgoing));
      const response = nodeResponse(message, timer, request, expiry);
      if (request.streams !== false) return resolve(response);
      // Reading at once frees the connection, also if a wrapper of this transport discards the response.
      response.text().then(text => resolve({ ...response, text: async () => text }), reject);
    });
    if (upload !== undefined) upload.writeTo(outgoing, timer);
    else outgoing.end(body);
  });
}

/**
 * A server that has responded early may never read the rest of a body, which would block the connection for good. The
 * write of a small body may only seem pending, because TLS reports it late.
 */
function closeIfStillSending(outgoing: ClientRequest): void {
  if (!outgoing.writableEnded || outgoing.writableLength > 16_384) outgoing.destroy();
}

/** The headers that the transport sets, by their lower-case names. nock rejects two spellings of one name. */
const spellings: ReadonlyMap<string, string> = new Map([
  ['host', 'Host'],
  ['user-agent', 'User-Agent'],
  ['content-length', 'Content-Length'],
  ['proxy-authorization', 'Proxy-Authorization'],
]);

/** Returns the headers as an object, because tracers and mocks do not accept an array. */
function headersOf({ method, headers, body }: TransportRequest, target: Target): Record<string, string> {
  const all = { ...target.headers };
  for (const name in headers) all[spellings.get(name.toLowerCase()) ?? name] = headers[name] as string;
  if (typeof body === 'string') all['Content-Length'] = String(Buffer.byteLength(body));
  else if (body === undefined && method !== 'GET' && method !== 'HEAD' && method !== 'DELETE')
    all['Content-Length'] = '0';
  return all;
}

/**
 * Returns a function that reports whether the request is certainly still unsent. The state of the socket is
 * not enough, because a mock receives the request while it is still "connecting".
 */
function trackSending(outgoing: ClientRequest): () => boolean {
  let written = false;
  if (!outgoing.reusedSocket)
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
