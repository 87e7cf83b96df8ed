import type { Agent, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { startInterval, stopInterval, type Timer, unrefTimer } from '../../core/timers.ts';
import { headerOf } from './header-of.ts';
import { keepAliveTimeoutMs, sweepEveryMs } from './keep-alive.ts';

/**
 * Makes an agent close its idle connections with a periodic sweep. The agent's `timeout` option does the
 * same, but it sets a timer for every request, which adds about 5% to the cost of a request.
 */
export function closeWhenIdle<Kind extends Agent>(agent: Kind): Kind {
  let sweeper: Timer | undefined;
  /** The number of bytes that each idle connection had written at the last sweep. */
  let written = new Map<Socket, number>();

  const sweep = (): void => {
    const before = written;
    written = new Map();
    for (const socket of Object.values(agent.freeSockets).flatMap(sockets => sockets ?? [])) {
      if (before.get(socket) === socket.bytesWritten) socket.destroy().emit('agentRemove');
      else written.set(socket, socket.bytesWritten);
    }
    if (written.size > 0) return;
    stopInterval(sweeper);
    sweeper = undefined;
  };
  // This replaces the agent's own method, which recognizes only one spelling of the Keep-Alive header.
  agent.keepSocketAlive = duplex => {
    const socket = duplex as Socket;
    const { _httpMessage: request } = socket as { _httpMessage?: { readonly res?: IncomingMessage } };
    const leftMs = keepAliveTimeoutMs(request?.res && headerOf(request.res, 'keep-alive')) - 1000;
    if (leftMs <= 0) return false;
    const timeoutMs = leftMs < 2 * sweepEveryMs ? leftMs : 0;
    // The agent closes the socket if it is still idle when this timeout fires.
    if (socket.timeout !== timeoutMs) socket.setTimeout(timeoutMs);
    socket.unref();
    sweeper ??= unrefTimer(startInterval(sweep, sweepEveryMs));
    return true;
  };
  return agent;
}
