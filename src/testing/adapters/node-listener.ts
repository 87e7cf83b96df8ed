import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { type TlsOptions, Server as TlsServer } from 'node:tls';
import { InvalidInputError } from '../../core/errors.ts';
import { startInterval, stopInterval, type Timer, unrefTimer } from '../../core/timers.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';
import type { Connection } from '../http1/index.ts';
import { serveHttp } from './serve-http.ts';

/** The servers' timeouts for slow and idle clients. */
const timeoutsMs = { nothing: Infinity, next: 5 * 60_000, head: 10_000, body: 30_000 } as const;
const pollIntervalMs = 250;
const tlsHandshake = 0x16;
const plainHttpResponse = 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n';

interface Place {
  readonly host: string;
  readonly port: number;
  readonly tls: TlsOptions | undefined;
}

/** The port of one node. It is closed while the node's process is dead. */
export class NodeListener {
  readonly #harness: Harness;
  readonly #node: FakeNode;
  readonly #place: Place;
  /** Every open socket, with its connection after the TLS handshake. */
  readonly #sockets = new Map<Socket, { readonly openedMs: number; connection: Connection | undefined }>();
  #server: Server | undefined;
  #tlsServer: TlsServer | undefined;
  #port: number;
  #watch: Timer | undefined;
  readonly #unlisten: readonly (() => void)[];
  #closed = false;

  constructor(harness: Harness, node: FakeNode, place: Place) {
    this.#harness = harness;
    this.#node = node;
    this.#place = place;
    this.#port = place.port;
    this.#tlsServer = this.#createTlsServer();
    this.#unlisten = [
      harness.events.listen(event => {
        if (event.node === node.id) this.#followNode();
      }),
      harness.resets.listen(() => this.#followNode()),
    ];
  }

  get url(): string {
    const host = this.#place.host.includes(':') ? `[${this.#place.host}]` : this.#place.host;
    return `${this.#place.tls ? 'https' : 'http'}://${host}:${this.#port}`;
  }

  /** Rejects when the port is in use. */
  open(): Promise<void> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, socket => this.#accept(socket));
    this.#server = server;
    return new Promise((resolve, reject) => {
      server.once('error', error => reject(listenError(error, this.#place)));
      server.listen(this.#port, this.#place.host, () => {
        const address = server.address();
        if (address !== null && typeof address === 'object') this.#port = address.port;
        resolve();
      });
    });
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    for (const unlisten of this.#unlisten) unlisten();
    await this.#stopListening();
  }

  /** Stops listening and ends all connections. */
  #stopListening(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    stopInterval(this.#watch);
    this.#watch = undefined;
    for (const socket of this.#sockets.keys()) socket.destroy();
    this.#sockets.clear();
    // A new process cannot resume the TLS sessions of the old one.
    this.#tlsServer = this.#createTlsServer();
    return new Promise(resolve => {
      if (server === undefined) resolve();
      else server.close(() => resolve());
    });
  }

  #createTlsServer(): TlsServer | undefined {
    const { tls } = this.#place;
    if (tls === undefined) return undefined;
    const server = new TlsServer({ ...tls, allowHalfOpen: true }, socket => {
      const raw = this.#rawOf(socket);
      if (raw) this.#serve(raw, socket);
      else socket.destroy();
    });
    return server.on('tlsClientError', (_error, socket) => socket.destroy());
  }

  #followNode(): void {
    if (!this.#node.state.alive) void this.#stopListening();
    this.#openAgain();
    // A later event listener may restart the node.
    queueMicrotask(() => this.#openAgain());
  }

  #openAgain(): void {
    if (this.#closed || !this.#node.state.alive || this.#server !== undefined) return;
    // If another process has taken the port, the node stays unreachable, like a server that failed to start.
    this.open().catch(() => {
      this.#server = undefined;
    });
  }

  #accept(socket: Socket): void {
    this.#sockets.set(socket, { openedMs: Date.now(), connection: undefined });
    this.#watch ??= unrefTimer(startInterval(() => this.#closeTimedOut(), pollIntervalMs));
    socket.on('error', () => {});
    socket.once('close', () => {
      this.#sockets.delete(socket);
      if (this.#sockets.size === 0) {
        stopInterval(this.#watch);
        this.#watch = undefined;
      }
    });
    if (this.#tlsServer === undefined) this.#serve(socket, socket);
    else socket.once('data', (first: Buffer) => this.#startTls(socket, first));
  }

  #startTls(socket: Socket, first: Buffer): void {
    if (first[0] !== tlsHandshake) {
      if (/^(?:GET \/|HEAD |POST |PUT \/|OPTIO)/.test(first.toString('latin1', 0, 5)))
        socket.end(plainHttpResponse);
      socket.destroySoon();
      return;
    }
    socket.pause();
    socket.unshift(first);
    this.#tlsServer?.emit('connection', socket);
  }

  #rawOf({ remoteAddress, remotePort }: Socket): Socket | undefined {
    for (const raw of this.#sockets.keys()) {
      if (raw.remotePort === remotePort && raw.remoteAddress === remoteAddress) return raw;
    }
    return undefined;
  }

  #serve(raw: Socket, socket: Duplex): void {
    const { remoteAddress = '127.0.0.1', remotePort = 0 } = raw;
    const entry = this.#sockets.get(raw);
    if (entry === undefined) {
      raw.destroy();
      return;
    }
    entry.connection = serveHttp(this.#harness, this.#node, socket, {
      remoteAddress,
      remotePort,
      clientChain: socket === raw ? undefined : clientChainOf(socket as TLSSocket),
      throws: false,
      lingerMs: 500,
      reset: () => {
        raw.resetAndDestroy();
        socket.destroy();
      },
    });
  }

  /** Closes the connections of clients that have exceeded a timeout. */
  #closeTimedOut(): void {
    const now = Date.now();
    for (const [socket, { openedMs, connection }] of this.#sockets) {
      if (connection === undefined) {
        if (now - openedMs > timeoutsMs.head) socket.destroy();
        continue;
      }
      const waiting = connection.waiting(now);
      if (waiting.ms > timeoutsMs[waiting.for]) connection.timeOut(timeoutText(socket));
    }
  }
}

function timeoutText({ localAddress, localPort, remoteAddress, remotePort }: Socket): string {
  return `read tcp ${localAddress}:${localPort}->${remoteAddress}:${remotePort}: i/o timeout`;
}

function listenError(error: NodeJS.ErrnoException, { host, port }: Place): InvalidInputError {
  const problem =
    error.code === 'EADDRINUSE'
      ? `${port} is in use on ${host}; choose another port, or omit it to get a free one`
      : `${host}:${port} cannot be listened on (${error.code ?? 'error'})`;
  return new InvalidInputError('port', problem, { cause: error });
}

function clientChainOf(socket: TLSSocket): readonly Uint8Array[] {
  const chain: Uint8Array[] = [];
  // A root certificate is its own issuer, so the loop stops at the first duplicate.
  for (
    let at = socket.getPeerCertificate(true);
    at?.raw && !chain.includes(at.raw);
    at = at.issuerCertificate
  )
    chain.push(at.raw);
  return chain;
}
