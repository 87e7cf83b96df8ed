import type { Transport } from '../../../../src/http/transport.ts';
import { ConnectionExpiry } from '../../../../src/node/transport/connection-expiry.ts';
import type { Send } from './with-timeouts.ts';

const maxSockets = 256;

class Pool {
  readonly expiry = new ConnectionExpiry();
  /** Each function says whether its connection has expired. */
  readonly idle: ((nowMs: number) => boolean)[] = [];
  readonly #waiting: (() => void)[] = [];
  #busy = 0;

  async acquire(): Promise<void> {
    if (this.#busy < maxSockets) this.#busy++;
    else await new Promise<void>(resolve => this.#waiting.push(resolve));
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#busy--;
    else next();
  }
}

/** Does what the pools of the Node transports do: it opens and reuses connections, and queues when all are busy. */
export function withPools(
  network: Transport,
  dropsPackets: (origin: string) => boolean,
  onConnection?: () => void,
): Send {
  const pools = new Map<string, Pool>();
  return async (request, onSent) => {
    const { origin, signal, skipsQueue = false } = request;
    const key = `${origin} ${skipsQueue}`;
    const pool = pools.get(key) ?? new Pool();
    pools.set(key, pool);
    const { expiry, idle } = pool;
    await pool.acquire();
    try {
      signal.throwIfAborted();
      // The process closed its connections before its address went silent.
      if (dropsPackets(origin)) expiry.expireAll();
      while (idle.at(-1)?.(performance.now())) idle.pop();
      if (idle.length === 0) onConnection?.();
      const connection = idle.pop() ?? expiry.track();
      if (dropsPackets(origin)) await untilAborted(signal);
      onSent();
      const response = await Promise.race([network(request), untilAborted(signal)]);
      expiry.recordResponse(response.status);
      idle.push(connection);
      return response;
    } finally {
      pool.release();
    }
  };
}

function untilAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
}
