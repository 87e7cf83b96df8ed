import type { Socket } from 'node:net';

/** Enables TCP keep-alive and disables Nagle's algorithm. The agent's options for both do not reach a tunnel. */
export function tuneSocket(socket: Socket): void {
  socket.setKeepAlive(true, 1000);
  socket.setNoDelay(true);
}

/**
 * The interval between sweeps for idle connections. A connection that was not used since the last sweep is
 * closed, so after 20 to 40 seconds. That is earlier than servers and most load balancers close it, so that
 * no request is sent on a connection that is being closed.
 */
export const sweepEveryMs = 20_000;

/** Returns the idle timeout that the peer, often a proxy, announces in its `Keep-Alive` header. */
export function keepAliveTimeoutMs(header: string | undefined): number {
  const seconds = header?.match(/\btimeout\s*=\s*"?(\d+)/i)?.[1];
  return Number(seconds ?? Number.POSITIVE_INFINITY) * 1000;
}
