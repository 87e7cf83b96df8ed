import type { ConnectionOptions } from 'node:tls';
import type { Transport } from '../../../http/transport.ts';
import type { NodeAddress } from '../node-address.ts';
import type { HttpProxy } from '../proxy.ts';
import { dialTo } from './dial.ts';
import { Exchange } from './exchange.ts';
import { isWatched } from './is-watched.ts';
import { Pool } from './pool.ts';
import { writeRequest } from './write-request.ts';

export interface Http1Options {
  readonly address: NodeAddress;
  readonly settings: ConnectionOptions;
  readonly maxSockets: number;
  readonly proxy: HttpProxy | undefined;
}

/**
 * A way to a node for requests whose body and answer are texts: HTTP/1.1 on `node:net` and `node:tls`. Everything else
 * goes `otherwise`, and so does everything while something in the process watches or replaces `http.request`.
 */
export function overHttp1(options: Http1Options, otherwise: Transport): Transport {
  const { address, settings, maxSockets, proxy } = options;
  let pool: Pool | undefined;
  return request => {
    const bytes = request.streams === false && !isWatched() ? writeRequest(request, address) : undefined;
    if (bytes === undefined) return otherwise(request);
    return new Promise((resolve, reject) => {
      request.signal?.throwIfAborted();
      pool ??= new Pool(dialTo(address, settings, proxy), maxSockets);
      pool.send(new Exchange(bytes, request, { resolve, reject, pool }));
    });
  };
}
