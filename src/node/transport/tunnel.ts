import type { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import { annotateError } from '../../core/annotate-error.ts';
import { startTimer, stopTimer, unrefTimer } from '../../core/timers.ts';
import type { Connect } from './connect.ts';
import { nodeHeaderLimit } from './header-limit.ts';
import { SocksHandshake } from './socks-handshake.ts';
import { userAgent } from './user-agent.ts';
import type { Userinfo } from './userinfo.ts';

/** How to reach a proxy. */
export interface ProxyEndpoint {
  readonly protocol: 'http:' | 'https:' | 'socks5:';
  readonly host: string;
  readonly port: number;
  /** What errors call the proxy. It has no credentials. */
  readonly name: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The advice to include in the error if the proxy is unreachable. */
  readonly advice: string;
  /** Closes the tunnels that are still being opened. */
  readonly signal: AbortSignal | undefined;
  /** Returns the TLS settings for an https:// proxy. As in the CLIs, it shares the certificates of the nodes. */
  settingsFrom(nodeSettings: ConnectionOptions): ConnectionOptions;
}

/** How long to wait for the proxy's response to `CONNECT`. */
const connectTimeoutMs = 30_000;

export function httpTunnel(proxy: ProxyEndpoint, node: string): Connect {
  return (options, created) => {
    const fail = (error: Error): void => created(error, undefined as never);
    const secure = proxy.protocol === 'https:';
    const connectRequest = process.getBuiltinModule(secure ? 'node:https' : 'node:http').request({
      ...(secure && proxy.settingsFrom(options as ConnectionOptions)),
      host: proxy.host,
      port: proxy.port,
      method: 'CONNECT',
      path: node,
      headers: { Host: node, 'User-Agent': userAgent, ...proxy.headers },
      agent: false,
      maxHeaderSize: nodeHeaderLimit(),
      signal: proxy.signal,
    });
    connectRequest.setTimeout(connectTimeoutMs, () => connectRequest.destroy(timedOut()));
    connectRequest.on('error', error => fail(annotateError(error, { advice: proxy.advice })));
    connectRequest.on('connect', ({ statusCode }, socket) => {
      connectRequest.setTimeout(0);
      if (statusCode === 200) return created(null, socket);
      socket.destroy();
      fail(refused(proxy, `responded with ${statusCode} to a CONNECT request for ${node}`));
    });
    connectRequest.end();
    return undefined;
  };
}

export function socksTunnel(proxy: ProxyEndpoint, node: string, userinfo: Userinfo | undefined): Connect {
  return (_options, created) => {
    const handshake = new SocksHandshake(node, userinfo);
    const { host, port, advice, signal } = proxy;
    // The request keeps the process alive, so the handshake of an aborted request does not.
    const socket = process
      .getBuiltinModule('node:net')
      .connect({ host, port, noDelay: true, signal })
      .unref();
    const timer = unrefTimer(startTimer(() => onError(timedOut()), connectTimeoutMs));
    const finish = (error?: Error): void => {
      stopTimer(timer);
      socket.off('data', onData).off('end', onEnd).off('error', onError);
      socket.on('error', () => {});
      if (error === undefined) created(null, socket.ref());
      else {
        socket.destroy();
        created(error, undefined as never);
      }
    };
    const onError = (error: Error): void => finish(annotateError(error, { advice }));
    // This is how OpenSSH reports a node that it cannot reach.
    const onEnd = (): void =>
      finish(refused(proxy, `closed the connection; check that it can reach ${node}`));
    const onData = (chunk: Buffer): void => {
      const step = handshake.read(chunk);
      if (step.type === 'send') socket.write(step.bytes);
      else if (step.type === 'failed') finish(refused(proxy, step.problem));
      else if (step.type === 'connected') finish();
    };
    socket.on('data', onData).on('end', onEnd).on('error', onError).write(handshake.greeting);
    return undefined;
  };
}

/** Starts TLS with the node inside each connection of a tunnel. */
export function withTls(tunnel: Connect): Connect {
  return (options, created) =>
    tunnel(options, (error, socket: Duplex) => {
      if (error !== null) return created(error, socket);
      const { connect } = process.getBuiltinModule('node:tls');
      // A request fails if its socket has unread data when it is attached on the next tick. A
      // nearby server responds to the handshake sooner, so the socket counts as connecting until then.
      // Deno has no such check, and cannot defer a handshake inside another TLS connection.
      const connecting = process.versions['deno'] === undefined;
      Object.assign(socket, { connecting });
      created(null, connect({ ...(options as ConnectionOptions), socket }));
      if (connecting) process.nextTick(() => Object.assign(socket, { connecting: false }).emit('connect'));
    });
}

function timedOut(): Error {
  return annotateError(new Error(), { code: 'ETIMEDOUT' });
}

function refused({ name }: ProxyEndpoint, problem: string): Error {
  return annotateError(new Error(), { code: 'PROXY_REFUSED', advice: `the proxy ${name} ${problem}` });
}
