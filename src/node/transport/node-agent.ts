import type { Agent, ClientRequest, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';
import { closeWhenIdle } from './close-when-idle.ts';
import type { ConnectionExpiry } from './connection-expiry.ts';
import type { Destination } from './destination.ts';
import { explainCertificates } from './explain-certificates.ts';
import { tuneSocket } from './keep-alive.ts';

/** The connections of `node:http` to one address. */
export class NodeAgent {
  readonly #module: 'node:http' | 'node:https';
  readonly #agent: Agent;
  readonly #expiry: ConnectionExpiry;
  readonly #hasExpired = new WeakMap<Socket, () => boolean>();

  constructor({ address, settings, maxSockets, proxy, expiry }: Destination) {
    const { secure, servername } = address;
    this.#module = secure ? 'node:https' : 'node:http';
    this.#expiry = expiry;
    const { Agent } = process.getBuiltinModule(this.#module);
    // A proxy for http:// may close a connection after an answer without saying so.
    const keepAlive = secure || proxy === undefined;
    const options = {
      keepAlive,
      servername,
      maxSockets,
      maxFreeSockets: maxSockets,
      ...(secure && settings),
    };
    this.#agent = closeWhenIdle(new Agent(options));
    this.#agent.getName = () => 'node'; // all its connections are alike; Node would write certificates into the name
    if (secure) {
      if (proxy !== undefined) this.#agent.createConnection = proxy.tunnelTo(address.node);
      explainCertificates(this.#agent);
    }
    // Before the agent hands the connection to a request that waits for one.
    this.#agent.prependListener('free', (socket: Socket) => this.#closeIfExpired(socket));
  }

  request({ protocol, hostname, port, socketPath, method, path, headers }: RequestOptions): ClientRequest {
    const agent = this.#agent;
    this.#closeExpiredUpToNext();
    // Not a spread: on Node 20, each copy with an added field gets a new shape, which slows all code that reads it.
    const options = { protocol, hostname, port, socketPath, method, path, headers, agent };
    // Looked up each time, because a tracer or a mock may have come or gone.
    const outgoing = process.getBuiltinModule(this.#module).request(options);
    return outgoing.on('socket', socket => {
      if (this.#hasExpired.has(socket)) return;
      this.#hasExpired.set(socket, this.#expiry.track());
      tuneSocket(socket);
    });
  }

  /** The agent takes the last open connection in its pool. The ones before it are checked when their turn comes. */
  #closeExpiredUpToNext(): void {
    const free = this.#agent.freeSockets['node'] ?? [];
    for (let at = free.length - 1; at >= 0; at--) {
      const socket = free[at] as Socket;
      this.#closeIfExpired(socket);
      if (!socket.destroyed) return;
    }
  }

  #closeIfExpired(socket: Socket): void {
    // The event takes it out of the pool now. Otherwise it could get a request before it has closed.
    if (this.#hasExpired.get(socket)?.()) socket.destroy().emit('agentRemove');
  }
}
