const headerBytes = 5;
/** The client's part of a TLS handshake has at most this many records, and some are as long as a write. */
const handshakeRecords = 5;
/** Acknowledgements and keep-alives are shorter than any raft request. */
const shortestRequest = 100;
/** The field names of a log entry alone are longer than this, and indexes vary by less. */
const shortestEntry = 40;

/**
 * Recognizes storage writes in the encrypted traffic between nodes. A leader sends mostly empty raft requests, so a TLS
 * record that is clearly longer than the commonest one carries a log entry. This only aims a cut: a test must prove by
 * other means where it fell.
 */
export class WriteCounter {
  readonly #timesSeen = new Map<number, number>();
  #emptyBytes = Number.POSITIVE_INFINITY;
  #listener: ((connection: object, from: string) => void) | undefined;

  /** Calls `act` when one follower has been sent so many more writes. Returns a function that cancels that. */
  after(writes: number, isSender: (id: string) => boolean, act: (from: string) => void): () => void {
    const counts = new Map<object, number>();
    const cancel = (): void => {
      this.#listener = undefined;
    };
    this.#listener = (connection, from) => {
      if (!isSender(from)) return;
      counts.set(connection, (counts.get(connection) ?? 0) + 1);
      if (counts.get(connection) !== writes) return;
      cancel();
      act(from);
    };
    return cancel;
  }

  /** Returns the observer of one connection that the node `from` has opened. */
  tap(from: string): (bytes: Buffer) => void {
    const connection = { records: 0, rest: Buffer.alloc(0) };
    return bytes => {
      let hasWrite = false;
      let rest = Buffer.concat([connection.rest, bytes]);
      while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUInt16BE(3)) {
        const size = rest.readUInt16BE(3);
        rest = rest.subarray(headerBytes + size);
        if (++connection.records <= handshakeRecords || size < shortestRequest) continue;
        this.#tally(size);
        hasWrite ||= size >= this.#emptyBytes + shortestEntry;
      }
      connection.rest = rest;
      if (hasWrite) this.#listener?.(connection, from);
    };
  }

  #tally(size: number): void {
    const times = (this.#timesSeen.get(size) ?? 0) + 1;
    this.#timesSeen.set(size, times);
    if (times > (this.#timesSeen.get(this.#emptyBytes) ?? 0)) this.#emptyBytes = size;
  }
}
