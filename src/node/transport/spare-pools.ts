import { type PriorityClass, priorityOf } from '../../core/priority.ts';
import type { TransportRequest } from '../../http/transport.ts';

/**
 * Returns a function that chooses the connection pool for a request to one address. While the ordinary pool is
 * full, a request with priority takes the spare pool of its class. The head of the queue would not be enough,
 * because every connection may be busy for longer than a token lasts.
 *
 * A probe uses the ordinary pool only to open its first connection. Otherwise a request that stops waiting for the
 * probe would need a new one, whose handshake can cost it its deadline on a slow link.
 */
export function withSparePools<Pool extends { readonly isFull: boolean; readonly isEmpty: boolean }>(
  createPool: () => Pool,
): (request: TransportRequest) => Pool {
  let ordinary: Pool | undefined;
  const spares: Partial<Record<PriorityClass, Pool>> = {};
  return request => {
    ordinary ??= createPool();
    const priority = request.skipsQueue ? 'session' : priorityOf(request.signal);
    if (priority === undefined || (request.isProbe ? ordinary.isEmpty : !ordinary.isFull)) return ordinary;
    spares[priority] ??= createPool();
    return spares[priority];
  };
}
