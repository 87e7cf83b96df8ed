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

  request(options: RequestOptions): ClientRequest {
    const agent = this.#agent;
    for (const socket of [...(agent.freeSockets['node'] ?? [])]) this.#closeIfExpired(socket);
    // Looked up each time, because a tracer or a mock may have come or gone.
    const outgoing = process.getBuiltinModule(this.#module).request({ ...options, agent });
    return outgoing.once('socket', socket => {
      if (this.#hasExpired.has(socket)) return;
      this.#hasExpired.set(socket, this.#expiry.track());
      tuneSocket(socket);
    });
  }

  #closeIfExpired(socket: Socket): void {
    // The event takes it out of the pool now. Otherwise it could get a request before it has closed.
    if (this.#hasExpired.get(socket)?.()) socket.destroy().emit('agentRemove');
  }
}
