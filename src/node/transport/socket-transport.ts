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
  /** This is a function so that the proxy code is only bundled into programs that can use a proxy. */
  readonly proxyOf?: (origin: string) => HttpProxy | undefined;
}

/** Pools connections to each node, and chooses between this package's own HTTP/1.1 client and `node:http`. */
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
    // A proxy for http:// needs the absolute URL in the request line, which only the `node:http` transport
    // sends.
    const usual =
      useNodeHttp || (proxy !== undefined && !address.secure) ? byNode : overHttp1(destination, byNode);
    // Connections expire when a mock is installed or removed. An older connection would bypass the mock, and
    // a connection that the mock created would outlive it.
    const interceptors = new Interceptors(address.secure, () => expiry.expireAll());
    return request => (interceptors.arePresent() ? byNode(request) : usual(request));
  };
  return request => {
    // Inspecting the certificate requires a fresh connection. A pooled one has the certificate from the time
    // of its handshake, and a resumed TLS session has none.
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
