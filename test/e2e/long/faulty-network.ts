import { once } from 'node:events';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long bytes take from one party to another. A party is the id of a node, or `client`. `Infinity`: they do not arrive. */
export type DelayMs = (from: string, to: string) => number;

/**
 * Proxies on loopback that delay or hold the bytes of each direction by itself. Held bytes arrive when the fault ends, as TCP
 * would send them again. Linux only: `/proc` says which process has opened a connection.
 */
export class FaultyNetwork {
  delayMs: DelayMs = () => 0;
  /** Returns an observer for a new connection between nodes. It sees the caller's bytes just after their delivery. */
  tap: ((from: string) => (bytes: Buffer) => void) | undefined;
  readonly #processes: () => readonly { readonly id: string; readonly pid: number | undefined }[];
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(processes: () => readonly { readonly id: string; readonly pid: number | undefined }[]) {
    this.#processes = processes;
  }

  /** Opens a proxy in front of a port of the node `to`, and returns the port of the proxy. */
  async proxy(callers: 'clients' | 'nodes', to: string, port: () => number): Promise<number> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, async caller => {
      this.#sockets.add(caller.on('error', () => {}));
      const from = callers === 'nodes' ? await this.#ownerOf(caller) : 'client';
      // TCP needs both directions to connect. A connection that opened and stayed silent would block a server's raft port.
      while (this.delayMs(from, to) + this.delayMs(to, from) === Number.POSITIVE_INFINITY) await sleep(50);
      if (caller.destroyed) return;
      const called = connect({ host: '127.0.0.1', port: port(), allowHalfOpen: true, noDelay: true });
      if (caller.readableEnded) called.end();
      const observe = callers === 'nodes' ? this.tap?.(from) : undefined;
      this.#carry(caller, called, () => this.delayMs(from, to), observe);
      this.#carry(called, caller, () => this.delayMs(to, from));
    });
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  heal(): void {
    this.delayMs = () => 0;
  }

  close(): void {
    this.heal();
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #carry(source: Socket, sink: Socket, delayMs: () => number, observe?: (bytes: Buffer) => void): void {
    let queue = Promise.resolve();
    const deliver = (act: () => void): void => {
      const sentMs = performance.now();
      queue = queue.then(async () => {
        while (sentMs + delayMs() > performance.now()) await sleep(50);
        act();
      });
    };
    this.#sockets.add(source);
    source.on('data', (bytes: Buffer) =>
      deliver(() => {
        sink.write(bytes);
        observe?.(bytes);
      }),
    );
    source.on('end', () => deliver(() => sink.end()));
    source.on('error', () => deliver(() => sink.destroy()));
    source.on('close', () => this.#sockets.delete(source));
  }

  async #ownerOf(caller: Socket): Promise<string> {
    const { remotePort = 0, localPort = 0 } = caller;
    const hex = (port: number): string => `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
    const ends = `${hex(remotePort)} ${hex(localPort)}`;
    const row = (await readFile('/proc/net/tcp', 'utf8')).split('\n').find(line => line.includes(ends));
    const socket = `socket:[${row?.trim().split(/\s+/)[9]}]`;
    for (const { id, pid } of this.#processes()) {
      const fds = await readdir(`/proc/${pid}/fd`).catch(() => []);
      const links = await Promise.all(fds.map(fd => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
      if (links.includes(socket)) return id;
    }
    // It must not slip through a partition. A node that is still alive connects again.
    caller.destroy();
    return 'unknown';
  }
}
