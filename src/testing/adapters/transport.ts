import { annotateError } from '../../core/annotate-error.ts';
import { onAbort } from '../../core/on-abort.ts';
import { startTimer, stopTimer, type Timer } from '../../core/timers.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../http/transport.ts';
import type { Harness } from '../dispatch/harness.ts';
import type { WireResponse } from '../wire/message.ts';
import { networkError } from './fetch.ts';
import { WatchedConnections } from './watched-connections.ts';

const noBody = new Uint8Array();

/** The interval at which the client's own transports report a stalled request. */
const stallMs = 500;

/** The client's transport, directly into the nodes of one fake, without sockets. */
export function fakeTransport(harness: Harness): Transport {
  const connections = new WatchedConnections(harness);
  return async request => {
    harness.life.checkNotDisposed('transport');
    const { origin, method, path, signal, timeoutMs, connectionWatch } = request;
    if (signal?.aborted) throw signal.reason;
    const node = harness.nodeAt(origin);
    if (node === undefined) throw networkError('ECONNREFUSED', new URL(origin));
    const wire = {
      method,
      target: path,
      headers: lowerCase(request.headers),
      body: await readBody(request),
      remoteAddress: '127.0.0.1',
      remotePort: 49_152,
    };
    let limit: Limit | undefined;
    const startLimit = (limitMs: number): AbortSignal => {
      limit = new Limit(limitMs, request);
      return limit.signal;
    };
    try {
      const outcome = await harness.exchange(
        node,
        wire,
        timeoutMs === undefined ? signal : () => startLimit(timeoutMs),
      );
      if (outcome.kind === 'response') {
        if (connectionWatch) connections.responded(connectionWatch, node);
        return new FakeResponse(
          method === 'HEAD' ? withoutBody(outcome.response) : outcome.response,
          harness.clock.now(),
        );
      }
      const { partial, code, chance } = outcome;
      if (partial) return new FakeResponse(partial.response, harness.clock.now(), partial.bytes, chance);
      throw networkError(code, new URL(origin), chance);
    } catch (error) {
      if (connectionWatch) connections.close(connectionWatch, 'routine');
      throw error;
    } finally {
      limit?.stop();
    }
  };
}

/** A response to HEAD has the `Content-Length` of the body, but no body. */
function withoutBody(response: WireResponse): WireResponse {
  const { headers, body } = response;
  const sized = body.length === 0 ? [] : [['Content-Length', String(body.length)] as const];
  return { ...response, headers: [...headers, ...sized], body: noBody, chunked: true };
}

class FakeResponse implements TransportResponse {
  readonly status: number;
  readonly #response: WireResponse;
  readonly #atMs: number;
  /** The connection breaks after this many bytes of the body. */
  readonly #upTo: number | undefined;
  readonly #chance: string | undefined;

  constructor(response: WireResponse, atMs: number, upTo?: number, chance?: string) {
    this.status = response.status;
    this.#response = response;
    this.#atMs = atMs;
    this.#upTo = upTo;
    this.#chance = chance;
  }

  header(name: string): string | undefined {
    const { headers, chunked, body } = this.#response;
    const given = headers.find(([one]) => one.toLowerCase() === name)?.[1];
    if (name === 'date') return given ?? new Date(this.#atMs).toUTCString();
    return given === undefined && name === 'content-length' && !chunked ? String(body.length) : given;
  }

  text(): Promise<string> {
    if (this.#upTo !== undefined) return Promise.reject(networkError('ECONNRESET', undefined, this.#chance));
    return Promise.resolve(Buffer.from(this.#response.body).toString());
  }

  stream(): ReadableStream<Uint8Array> {
    const { body } = this.#response;
    const end = this.#upTo ?? body.length;
    let at = 0;
    return new ReadableStream<Uint8Array>({
      pull: controller => {
        if (at < end) {
          const next = Math.min(at + 65_536, end);
          controller.enqueue(body.subarray(at, next));
          at = next;
        } else if (this.#upTo === undefined) controller.close();
        else controller.error(networkError('ECONNRESET', undefined, this.#chance));
      },
    });
  }
}

/** Combines the caller's signal, a timeout, and the abort of a stalled request into one signal. */
class Limit {
  readonly #controller = new AbortController();
  readonly #timer: Timer;
  #stalls: Timer | undefined;
  readonly #unlisten: (() => void) | undefined;

  constructor(timeoutMs: number, { signal, onStall, firstStallMs = stallMs }: TransportRequest) {
    const stalled = (): void => {
      this.#stalls = startTimer(stalled, stallMs);
      onStall?.(reason => this.#controller.abort(reason));
    };
    this.#stalls = onStall && startTimer(stalled, firstStallMs);
    if (signal?.aborted) this.#controller.abort(signal.reason);
    this.#unlisten = signal && onAbort(signal, () => this.#controller.abort(signal.reason));
    this.#timer = startTimer(() => {
      const error = annotateError(new Error(`no response within ${timeoutMs} ms`), {
        code: 'TRANSPORT_TIMEOUT',
      });
      this.#controller.abort(error);
    }, timeoutMs);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  stop(): void {
    stopTimer(this.#timer);
    stopTimer(this.#stalls);
    this.#unlisten?.();
  }
}

function lowerCase(given: Readonly<Record<string, string>>): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const name in given) headers[name.toLowerCase()] = given[name] as string;
  return headers;
}

async function readBody({ body }: TransportRequest): Promise<Uint8Array> {
  if (body === undefined) return noBody;
  if (typeof body === 'string') return Buffer.from(body);
  if (body instanceof Uint8Array) return body;
  const parts: Uint8Array[] = [];
  for await (const part of body) parts.push(part);
  return Buffer.concat(parts);
}
