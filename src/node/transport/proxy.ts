import type { ConnectionOptions } from 'node:tls';
import { InvalidInputError } from '../../core/errors.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import type { Connect } from './connect.ts';
import { parseNodeAddress } from './node-address.ts';
import { userAgent } from './user-agent.ts';

/** A parsed HTTP proxy. */
export interface HttpProxy {
  readonly protocol: 'http:' | 'https:';
  readonly host: string;
  readonly port: number;
  readonly headers: Readonly<Record<string, string>>;
  /** The advice to include in the error if the proxy is unreachable. */
  readonly advice: string;
  /** Returns the TLS settings for an https:// proxy. As in the CLIs, it shares the certificates of the nodes. */
  settingsFrom(nodeSettings: ConnectionOptions): ConnectionOptions;
  /** Opens connections to a node through a tunnel (`CONNECT`). */
  tunnelTo(node: string): Connect;
}

/** How long to wait for the proxy's response to `CONNECT`. */
const connectTimeoutMs = 30_000;

/**
 * Parses the address of a proxy, `http://user:password@host:port`. The scheme is optional.
 *
 * @throws {@link InvalidInputError} if it is not a URL or not an HTTP proxy. The error does not include the
 *   password.
 */
export function parseProxy(address: string, where = 'proxy'): HttpProxy {
  let url: URL;
  try {
    url = new URL(address.includes('://') ? address : `http://${address}`);
  } catch {
    throw new InvalidInputError(
      where,
      strayProblem(address) ?? 'is not a URL; write it as http://proxy.example:3128',
    );
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    const problem = `is a proxy of the kind "${url.protocol.slice(0, -1)}"; only http:// and https:// are supported`;
    throw new InvalidInputError(where, problem);
  }
  const login = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
  const { secure, host, port, servername } = parseNodeAddress(url.origin);
  const failure = secure
    ? 'cannot be reached, or "tls.ca" (VAULT_CACERT) does not verify it'
    : 'cannot be reached';
  const proxy: HttpProxy = {
    protocol: url.protocol,
    host,
    port,
    headers: login === ':' ? {} : { 'Proxy-Authorization': `Basic ${Buffer.from(login).toString('base64')}` },
    advice: `the proxy ${url.host} ${failure}; nothing was sent`,
    settingsFrom: ({ secureContext, rejectUnauthorized }) => ({
      secureContext,
      rejectUnauthorized,
      servername,
    }),
    tunnelTo: node => tunnelThrough(proxy, url.host, node),
  };
  return proxy;
}

function tunnelThrough(proxy: HttpProxy, name: string, node: string): Connect {
  return (options, created) => {
    const fail = (advice: string, error: object): void => {
      created(Object.assign(error as Error, { advice }), undefined as never);
    };
    const secure = proxy.protocol === 'https:';
    const connectRequest = process.getBuiltinModule(secure ? 'node:https' : 'node:http').request({
      ...(secure && proxy.settingsFrom(options as ConnectionOptions)),
      host: proxy.host,
      port: proxy.port,
      method: 'CONNECT',
      path: node,
      headers: { Host: node, 'User-Agent': userAgent, ...proxy.headers },
      agent: false,
    });
    connectRequest.setTimeout(connectTimeoutMs, () =>
      connectRequest.destroy(Object.assign(new Error(), { code: 'ETIMEDOUT' })),
    );
    connectRequest.on('error', error => fail(proxy.advice, error));
    connectRequest.on('connect', ({ statusCode }, socket) => {
      connectRequest.setTimeout(0);
      if (statusCode === 200) {
        const { connect } = process.getBuiltinModule('node:tls');
        // Since Node 22, a request fails if its socket has unread data when it is attached on the next tick. A
        // nearby server responds to the handshake sooner, so the socket counts as connecting until then.
        // Deno has no such check, and cannot defer a handshake inside another TLS connection.
        const connecting = process.versions['deno'] === undefined;
        Object.assign(socket, { connecting });
        created(null, connect({ ...(options as ConnectionOptions), socket }));
        if (connecting) process.nextTick(() => Object.assign(socket, { connecting: false }).emit('connect'));
        return;
      }
      socket.destroy();
      const why = `the proxy ${name} responded with ${statusCode} to a CONNECT request for ${node}`;
      fail(why, Object.assign(new Error(), { code: 'PROXY_REFUSED' }));
    });
    connectRequest.end();
    return undefined;
  };
}
