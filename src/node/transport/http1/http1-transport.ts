import type { Transport } from '../../../http/transport.ts';
import type { Destination } from '../destination.ts';
import { withSparePools } from '../spare-pools.ts';
import { dialTo } from './dial.ts';
import { Exchange } from './exchange.ts';
import { Pool } from './pool.ts';
import { writeRequest } from './write-request.ts';

/**
 * Returns a transport that uses this package's own HTTP/1.1 client if the request and response bodies are
 * strings, and `fallback` for all other requests.
 */
export function http1Transport(destination: Destination, fallback: Transport): Transport {
  const { address, settings, maxSockets, proxy, expiry } = destination;
  const poolFor = withSparePools(() => new Pool(dialTo(address, settings, proxy), maxSockets, expiry));
  return request => {
    const bytes = request.streams === false ? writeRequest(request, address) : undefined;
    if (bytes === undefined) return fallback(request);
    return new Promise((resolve, reject) => {
      request.signal?.throwIfAborted();
      const pool = poolFor(request);
      pool.send(new Exchange(bytes, request, { resolve, reject, pool }));
    });
  };
}
