import { InvalidInputError } from '../../core/errors.ts';
import { reveal, type Secret } from '../../core/secret.ts';
import type { TlsOptions, Transport } from '../../http/transport.ts';
import { type HttpProxy, parseProxy } from './proxy.ts';
import { socketTransport } from './socket-transport.ts';

export interface NodeTransportOptions {
  readonly tls?: TlsOptions | undefined;
  /** Connections kept open to one node. Default 256. */
  readonly maxSockets?: number | undefined;
  /**
   * The proxy to go through, `http://user:password@proxy.example:3128`, or a function that returns the one for a node's
   * address. Unix sockets need none. Default: no proxy, whatever the environment says; `fromEnv` obeys that.
   */
  readonly proxy?: string | Secret | ((address: string) => string | Secret | undefined) | undefined;
  /**
   * True sends every request with `node:http`. By default, requests for JSON use a faster HTTP/1.1 of this package,
   * unless a tracer or a mock is in the process.
   */
  readonly useNodeHttp?: boolean | undefined;
}

/**
 * A transport for Node: connections are kept open, and a private CA, mTLS, a server name, proxies and unix sockets are
 * possible. The default on Node.
 */
export function nodeTransport(options: NodeTransportOptions = {}): Transport {
  const { tls, maxSockets, proxy, useNodeHttp } = options;
  if (maxSockets !== undefined && !(maxSockets >= 1))
    throw new InvalidInputError('maxSockets', 'must be 1 or more');
  const proxyOf = (origin: string): HttpProxy | undefined => {
    const address = typeof proxy === 'function' ? proxy(origin) : proxy;
    return address === undefined || origin.startsWith('unix:') ? undefined : parseProxy(reveal(address));
  };
  if (typeof proxy !== 'function') proxyOf('http://localhost'); // refuses a bad address at once
  return socketTransport({ tls, maxSockets, useNodeHttp, proxyOf });
}
