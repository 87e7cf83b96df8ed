import { systemClock } from '../core/clock.ts';
import { pulledStream } from '../http/pulled-stream.ts';
import {
  type RequestWatch,
  type Transport,
  type TransportRequest,
  type TransportResponse,
  transportErrorCode,
} from '../http/transport.ts';

export type OnSilence = (problem: string, address: string) => void;

/** The time is counted in ticks, so that a pause of this process is not blamed on a node. */
const tickMs = 500;
const firstReportMs = 3000;
const reportIntervalMs = 10_000;

interface Silence {
  waits: number;
  /** It adds up over the requests that time out, because polls have shorter limits than `firstReportMs`. */
  elapsedMs: number;
  isSilenceExpected: boolean;
  cancel?: () => void;
}

/** Measures how long each node keeps the requests of one procedure waiting. It never sends or ends a request. */
export class SilenceWatch implements RequestWatch {
  readonly #nodes = new Map<string, Silence>();
  readonly #report: OnSilence;
  #isStopped = false;
  /** While this is set, a silence is first reported at the time of the second report. */
  expectsPause = false;

  constructor(report: OnSilence) {
    this.#report = report;
  }

  async send(transport: Transport, request: TransportRequest): Promise<TransportResponse> {
    const { body } = request;
    const isUpload = typeof body === 'object' && Symbol.asyncIterator in body;
    const sent = isUpload ? { ...request, body: this.#upload(request, body) } : request;
    const response = await this.#waitFor(request, () => transport(sent));
    return {
      status: response.status,
      addedHeaders: response.addedHeaders,
      header: name => response.header(name),
      text: () => this.#waitFor(request, () => response.text()),
      stream: () => {
        const reader = response.stream().getReader();
        return pulledStream(
          () => this.#waitFor(request, () => reader.read()),
          reason => reader.cancel(reason),
        );
      },
    };
  }

  /** Sets whether the silence of a node is expected, as while its machine reboots. */
  expectSilence(address: string, isSilenceExpected: boolean): void {
    this.#node(address).isSilenceExpected = isSilenceExpected;
  }

  stop(): void {
    this.#isStopped = true;
    for (const { cancel } of this.#nodes.values()) cancel?.();
  }

  /** A node that accepts a chunk is not silent, and neither is one that waits for a slow source. */
  async *#upload(
    { origin }: TransportRequest,
    chunks: AsyncIterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array> {
    const node = this.#node(origin);
    try {
      node.isSilenceExpected = true;
      for await (const chunk of chunks) {
        node.isSilenceExpected = false;
        yield chunk;
        node.isSilenceExpected = true;
        node.elapsedMs = 0;
      }
    } finally {
      node.isSilenceExpected = false;
    }
  }

  async #waitFor<Value>(request: TransportRequest, receive: () => Promise<Value>): Promise<Value> {
    const node = this.#node(request.origin);
    let isSilent = false;
    if (node.waits++ === 0) this.#tick(request.origin, node);
    try {
      return await receive();
    } catch (error) {
      isSilent = request.signal?.aborted === true || transportErrorCode(error) === 'TRANSPORT_TIMEOUT';
      throw error;
    } finally {
      if (!isSilent) node.elapsedMs = 0;
      if (--node.waits === 0) node.cancel?.();
    }
  }

  /** Like request timeouts, this uses the system clock. A test's clock may advance whenever a timer is set. */
  #tick(address: string, node: Silence): void {
    if (this.#isStopped) return;
    node.cancel = systemClock.schedule(tickMs, () => {
      node.elapsedMs = node.isSilenceExpected ? 0 : node.elapsedMs + tickMs;
      this.#tick(address, node);
      if (this.expectsPause && node.elapsedMs === firstReportMs) return;
      if (node.elapsedMs % reportIntervalMs === firstReportMs)
        this.#report(`${address} has not responded for ${node.elapsedMs / 1000} s`, address);
    });
  }

  #node(address: string): Silence {
    const node = this.#nodes.get(address) ?? { waits: 0, elapsedMs: 0, isSilenceExpected: false };
    this.#nodes.set(address, node);
    return node;
  }
}
