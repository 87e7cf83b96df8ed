import type { Transport } from '../../../http/transport.ts';
import type { Destination } from '../destination.ts';
import { dialTo } from './dial.ts';
import { Exchange } from './exchange.ts';
import { Pool } from './pool.ts';
import { writeRequest } from './write-request.ts';

/** Sends requests whose body and answer are strings with our own HTTP/1.1, and all others with `otherwise`. */
export function overHttp1(destination: Destination, otherwise: Transport): Transport {
  const { address, settings, maxSockets, proxy, expiry } = destination;
  let pool: Pool | undefined;
  return request => {
    const bytes = request.streams === false ? writeRequest(request, address) : undefined;
    if (bytes === undefined) return otherwise(request);
    return new Promise((resolve, reject) => {
      request.signal?.throwIfAborted();
      pool ??= new Pool(dialTo(address, settings, proxy), maxSockets, expiry);
      pool.send(new Exchange(bytes, request, { resolve, reject, pool }));
    });
  };
}
