import type { Agent, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { announcedMs, sweepEveryMs } from './keep-alive.ts';

/**
 * Makes an agent close the connections that nothing uses. Its own `timeout` does the same and sets a timer for every
 * request, which costs a twentieth of the request; here a request costs nothing.
 */
export function closeWhenIdle<Kind extends Agent>(agent: Kind): Kind {
  let sweeper: ReturnType<typeof setInterval> | undefined;
  /** What had gone through each unused connection at the last sweep. */
  let written = new Map<Socket, number>();

  const sweep = (): void => {
    const before = written;
    written = new Map();
    for (const socket of Object.values(agent.freeSockets).flatMap(sockets => sockets ?? [])) {
      if (before.get(socket) === socket.bytesWritten) socket.destroy();
      else written.set(socket, socket.bytesWritten);
    }
    if (written.size > 0) return;
    clearInterval(sweeper);
    sweeper = undefined;
  };
  // In place of the agent's own, which knows only one spelling of this header.
  agent.keepSocketAlive = duplex => {
    const socket = duplex as Socket;
    const { _httpMessage: request } = socket as { _httpMessage?: { readonly res?: IncomingMessage } };
    const leftMs = announcedMs(request?.res?.headers['keep-alive']?.toString()) - 1000;
    if (leftMs <= 0) return false;
    const timeoutMs = leftMs < 2 * sweepEveryMs ? leftMs : 0;
    if (socket.timeout !== timeoutMs) socket.setTimeout(timeoutMs); // the agent closes it then if it is unused
    socket.unref();
    sweeper ??= setInterval(sweep, sweepEveryMs).unref();
    return true;
  };
  return agent;
}
