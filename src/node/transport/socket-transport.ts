import type { TlsOptions, Transport } from '../../http/transport.ts';
import { ConnectionExpiry } from './connection-expiry.ts';
import { overHttp1 } from './http1/over-http1.ts';
import { Interceptors } from './interceptors.ts';
import { parseNodeAddress } from './node-address.ts';
import { overNodeHttp } from './over-node-http.ts';
import type { HttpProxy } from './proxy.ts';
import { tlsSettings } from './tls-settings.ts';

interface SocketOptions {
  readonly tls?: TlsOptions | undefined;
  readonly maxSockets?: number | undefined;
  readonly useNodeHttp?: boolean | undefined;
  /** A function, so that the code for proxies is only in programs that can have one. */
  readonly proxyOf?: (origin: string) => HttpProxy | undefined;
}

/** Keeps connections to each node, and chooses between our own HTTP/1.1 and `node:http` for it. */
export function socketTransport({ tls, maxSockets = 256, useNodeHttp, proxyOf }: SocketOptions): Transport {
  const settings = tlsSettings(tls);
  const ways = new Map<string, Transport>();
  const wayTo = (origin: string): Transport => {
    const address = parseNodeAddress(origin);
    const proxy = proxyOf?.(origin);
    const expiry = new ConnectionExpiry();
    const destination = { origin, address, settings, maxSockets, proxy, expiry };
    let general: Transport | undefined;
    const byNode: Transport = request => {
      general ??= overNodeHttp(destination);
      return general(request);
    };
    // A proxy for http:// takes requests in another form.
    const usual =
      useNodeHttp || (proxy !== undefined && !address.secure) ? byNode : overHttp1(destination, byNode);
    // A connection from before a mock would bypass it, and one that a mock made would outlive it.
    const interceptors = new Interceptors(address.secure, () => expiry.expireAll());
    return request => (interceptors.arePresent() ? byNode(request) : usual(request));
  };
  return request => {
    // A kept connection has the certificate of its day, and a resumed session has none.
    if (request.onCertificate) {
      const headers = { ...request.headers, Connection: 'close' };
      return wayTo(request.origin)({ ...request, headers, streams: undefined });
    }
    let way = ways.get(request.origin);
    if (way === undefined) {
      way = wayTo(request.origin);
      ways.set(request.origin, way);
    }
    return way(request);
  };
}
