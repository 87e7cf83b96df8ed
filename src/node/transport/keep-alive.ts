import type { Socket } from 'node:net';

/** Turns TCP keep-alive on, and the delay of small packets off. `tls.connect` of Node 20 ignores both as options. */
export function tuneSocket(socket: Socket): void {
  socket.setKeepAlive(true, 1000);
  socket.setNoDelay(true);
}

/**
 * How often unused connections are looked for. One that was not used since the last sweep is closed, so after 20 to
 * 40 seconds: before servers and most balancers close it, so that no request meets a connection that is being closed.
 */
export const sweepEveryMs = 20_000;

/** Returns how long the other side, often a proxy, keeps an unused connection, by its `Keep-Alive` header. */
export function announcedMs(header: string | undefined): number {
  const seconds = header?.match(/\btimeout\s*=\s*"?(\d+)/i)?.[1];
  return Number(seconds ?? Number.POSITIVE_INFINITY) * 1000;
}
