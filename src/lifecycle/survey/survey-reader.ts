import type { VaultClient } from '../../client.ts';
import type { NodeCall } from '../../cluster/query-nodes.ts';
import { withoutRequest } from '../../core/amend-error.ts';
import { isVaultError } from '../../core/errors.ts';
import { runAtMost, sleep, waitFor } from '../../core/wait.ts';
import { RateLimitedError } from '../../http/errors/error-from-response.ts';
import { type ListResponse, paginate } from '../../http/response/paginate.ts';
import type { Seen, SeenList, Unseen } from './seen.ts';
import type { Gap } from './types/survey.ts';

interface ReadOptions<Value> {
  readonly query?: object;
  readonly headers?: Readonly<Record<string, string>>;
  /** Fields that the response must have. A response without them did not come from a Vault server. */
  readonly needs?: readonly string[];
  /** Error statuses that mean "does not exist". For these, the read succeeds with `value`. */
  readonly absent?: { readonly statuses: readonly number[]; readonly value: Value };
  /**
   * True if the node itself must respond, so that a response from the leader after a redirect is not
   * accepted.
   */
  readonly local?: boolean;
}

/** A limit on the number of entries to read, shared by several lists. */
export interface RequestBudget {
  readonly limit: number;
  used: number;
}

interface EachOptions {
  readonly budget?: RequestBudget;
  /** Runs between the list and its first entry. */
  readonly pause?: (call: NodeCall) => Promise<void>;
}

/**
 * The maximum number of concurrent requests to one node. A burst of TLS handshakes can make a leader that is
 * short of CPU lose its leadership.
 */
const maxConcurrency = 5;

type Queues = Map<VaultClient, { pending: number; readonly waiting: (() => void)[] }>;

/**
 * Sends the requests of a survey under one shared deadline. A failed request is returned as `unseen` and
 * recorded as a gap, instead of being thrown. Only rate-limited requests are retried.
 */
export class SurveyReader {
  /** The namespace prefix for every path, such as `shop/`. */
  readonly namespace: string;
  readonly #call: NodeCall;
  readonly #gaps: Gap[];
  readonly #queues: Queues;

  constructor(call: NodeCall, gaps: Gap[], namespace = '', queues: Queues = new Map()) {
    this.namespace = namespace;
    this.#call = call;
    this.#gaps = gaps;
    this.#queues = queues;
  }

  inNamespace(namespace: string): SurveyReader {
    return new SurveyReader(this.#call, this.#gaps, namespace, this.#queues);
  }

  /** Returns a reader whose failed requests are not recorded as gaps in the survey. */
  optional(): SurveyReader {
    return new SurveyReader(this.#call, [], this.namespace, this.#queues);
  }

  async attempt<Value>(
    node: VaultClient,
    path: string,
    send: (call: NodeCall) => Promise<Value>,
  ): Promise<Seen<Value>> {
    for (let retries = 0, lags = 0, delayMs = 0; ; retries++) {
      try {
        if (retries > 0) await sleep(node.clock, delayMs, this.#call);
        return { value: await this.#enqueue(node, send) };
      } catch (error) {
        // An OpenBao standby cannot serve its own settings until it has replicated a new token.
        if (lags < 4 && isVaultError(error) && error.message.includes('cannot forward local-only request'))
          delayMs = 100 * 2 ** lags++;
        else if (error instanceof RateLimitedError && error.status === 429)
          delayMs = Math.max(error.retryAfterMs ?? 0, Math.min(250 * 2 ** retries, 1000));
        else return this.#recordGap(node, path, this.#explain(error, retries > lags));
      }
    }
  }

  async #enqueue<Value>(node: VaultClient, send: (call: NodeCall) => Promise<Value>): Promise<Value> {
    const queue = this.#queues.get(node) ?? { pending: 0, waiting: [] };
    this.#queues.set(node, queue);
    if (queue.pending++ >= maxConcurrency) await new Promise<void>(resolve => queue.waiting.push(resolve));
    try {
      this.#call.signal.throwIfAborted();
      return await waitFor(send(this.#call), this.#call);
    } finally {
      queue.pending--;
      queue.waiting.shift()?.();
    }
  }

  /** Reads a path with `GET`. `keep` selects the part of the response's `data` that the survey may store. */
  async read<Data, Value>(
    node: VaultClient,
    path: string,
    keep: (data: Data) => Value,
    { query, headers, needs, absent, local }: ReadOptions<NoInfer<Value>> = {},
  ): Promise<Seen<Value>> {
    let redirected = false;
    const accept = (status: number): boolean => absent?.statuses.includes(status) === true;
    const seen = await this.attempt(node, path, async call => {
      const reply = await node.send({
        ...call,
        route: 'GET /{+path}',
        params: { path: this.namespace + path },
        query,
        ...(headers && { headers }),
        needs,
        accept,
      });
      redirected = reply.node !== node.nodes[0];
      if (absent !== undefined && accept(reply.status)) return absent.value;
      return keep(((reply.body as { readonly data?: unknown }).data ?? reply.body) as Data);
    });
    if (!(local && redirected)) return seen;
    const reason = 'this server serves this path only while it is the leader';
    return this.#recordGap(node, path, { code: 'UNSUPPORTED_BY_SERVER', reason });
  }

  list(node: VaultClient, path: string): Promise<Seen<readonly string[]>> {
    const request = {
      route: 'LIST /{+path}',
      params: { path: this.namespace + path },
      accept: (status: number) => status === 404,
      acceptsOnlyVault: true,
    };
    return this.attempt(node, path, async call => {
      const { data } = await paginate(
        async query => ((await node.send({ ...call, ...request, query })).body ?? {}) as ListResponse,
      );
      return (data?.keys ?? []).map(String);
    });
  }

  /**
   * Lists a path and calls `readEntry` for each key. A `null` value omits an entry that was deleted or is
   * irrelevant.
   */
  async each<Value>(
    node: VaultClient,
    path: string,
    readEntry: (name: string) => Promise<Seen<Value | null>>,
    { budget = { limit: Number.POSITIVE_INFINITY, used: 0 }, pause }: EachOptions = {},
  ): Promise<SeenList<Value>> {
    const { value: listed, unseen } = await this.list(node, path);
    if (unseen !== undefined) return [{ path, unseen }];
    const found: SeenList<Value>[number][] = [];
    const names = listed.slice(0, budget.limit - budget.used);
    budget.used += names.length;
    if (names.length < listed.length) {
      const reason = `${listed.length - names.length} of ${listed.length} entries are past the survey's limit of ${budget.limit}`;
      found.push({ path, ...this.#recordGap(node, path, { code: 'NOT_ASKED', reason }) });
    }
    try {
      if (pause !== undefined && names.length > 0) await pause(this.#call);
    } catch (error) {
      // At the deadline, the entries become a gap below.
      if (!isVaultError(error, 'ABORTED')) throw error;
    }
    let next = 0;
    const worker = async (): Promise<void> => {
      while (next < names.length && !this.#call.signal.aborted) {
        const name = names[next++] as string;
        const seen = await readEntry(name);
        if (seen.value !== null) found.push({ path: `${path}/${name}`, ...(seen as Seen<Value>) });
      }
    };
    await Promise.all(Array.from({ length: maxConcurrency }, worker));
    if (next < names.length) {
      const reason = `timed out before reading ${names.length - next} of ${names.length} entries; raise timeoutMs`;
      found.push({ path, ...this.#recordGap(node, path, { code: 'TIMEOUT', reason }) });
    }
    return found.sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  /** Lists a path and reads each entry. */
  readAll<Data, Value>(
    node: VaultClient,
    path: string,
    keep: (data: Data) => Value,
  ): Promise<SeenList<Value>> {
    const absent = { statuses: [404], value: null };
    return this.each(node, path, name =>
      this.read<Data, Value | null>(node, `${path}/${name}`, keep, { absent }),
    );
  }

  #recordGap(node: VaultClient, relative: string, { code, reason }: Unseen): { readonly unseen: Unseen } {
    const path = this.namespace + relative;
    const unseen = { code, reason: `${path}: ${reason}` };
    this.#gaps.push({ node: node.nodes[0] as string, path, ...unseen });
    return { unseen };
  }

  #explain(error: unknown, wasLimited: boolean): Unseen {
    const { signal, timeoutMs } = this.#call;
    if (signal.aborted && wasLimited)
      return {
        code: 'RATE_LIMITED',
        reason: 'rate-limited until the survey timed out; raise timeoutMs',
      };
    if (signal.aborted) return { code: 'TIMEOUT', reason: `no response within ${timeoutMs} ms` };
    if (!isVaultError(error)) return { code: 'PROTOCOL', reason: 'the response has an unexpected shape' };
    return { code: error.code, reason: withoutRequest(error) };
  }
}

/**
 * Runs `work` with a {@link SurveyReader}. At the deadline, pending reads become `TIMEOUT` gaps, and the results of
 * completed reads are kept.
 */
export async function readWithDeadline<Result>(
  limitMs: number,
  { signal, gaps }: { readonly signal: AbortSignal | undefined; readonly gaps: Gap[] },
  work: (reader: SurveyReader) => Promise<Result>,
): Promise<Result> {
  const timeoutMs = Math.max(1, Math.round(limitMs));
  let working: Promise<Result> | undefined;
  const begin = (deadline: AbortSignal): Promise<Result> => {
    working = work(new SurveyReader({ signal: deadline, timeoutMs, repeat: 'never' }, gaps));
    return working;
  };
  await runAtMost(timeoutMs, begin, { signal, where: 'surveyCluster' });
  return await (working as Promise<Result>);
}

export type PendingFields<Result> = { readonly [Name in keyof Result]: Result[Name] | Promise<Result[Name]> };

/** `Promise.all` for the fields of an object. */
export async function allFields<Result extends object>(fields: PendingFields<Result>): Promise<Result> {
  const values = await Promise.all(Object.values(fields));
  return Object.fromEntries(Object.keys(fields).map((name, index) => [name, values[index]])) as Result;
}

/** Returns a function that keeps only these fields, so that no unknown field gets into a survey. */
export function pickFields<Data extends object>(...names: readonly (keyof Data)[]): (data: Data) => Data {
  return data =>
    Object.fromEntries(names.filter(name => name in data).map(name => [name, data[name]])) as Data;
}
