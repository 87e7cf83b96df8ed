import { type PriorityClass, priorityOf } from '../../core/priority.ts';
import type { TransportRequest } from '../../http/transport.ts';

/**
 * Returns a function that chooses the connection pool for a request to one address. While the ordinary pool is
 * full, a request with priority takes the spare pool of its class. The head of the queue would not be enough,
 * because every connection may be busy for longer than a token lasts.
 */
export function withSparePools<Pool extends { readonly isFull: boolean }>(
  createPool: () => Pool,
): (request: TransportRequest) => Pool {
  let ordinary: Pool | undefined;
  const spares: Partial<Record<PriorityClass, Pool>> = {};
  return request => {
    ordinary ??= createPool();
    const priority = request.skipsQueue ? 'session' : priorityOf(request.signal);
    if (priority === undefined || !ordinary.isFull) return ordinary;
    spares[priority] ??= createPool();
    return spares[priority];
  };
}
