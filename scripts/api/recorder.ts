import { nameOf, type OperationName, type Operations, partsOf, type Verb } from './operation.ts';
import { type Sample, sampleOf, withSample } from './samples.ts';

export type Fields = Readonly<Record<string, unknown>>;

type Headers = Readonly<Record<string, string>>;

/** The `data` of a response, or the `auth` of a login. It is empty if the call was rejected. */
export type ResponseData = Readonly<Record<string, string>>;

/** The operations of one engine, as calls. */
export interface EngineCalls {
  read(path?: string, fields?: Fields): Promise<ResponseData>;
  list(path?: string, fields?: Fields): Promise<ResponseData>;
  write(path?: string, fields?: Fields): Promise<ResponseData>;
  patch(path: string, fields: Fields): Promise<ResponseData>;
  delete(path: string, fields?: Fields): Promise<ResponseData>;
}

const methods = {
  read: 'GET',
  list: 'GET',
  scan: 'GET',
  write: 'POST',
  patch: 'PATCH',
  delete: 'DELETE',
} as const;

interface Server {
  readonly address: string;
  readonly fetch: typeof fetch;
}

/** A successful response, with its values. It is never stored. */
export interface Received {
  readonly name: OperationName;
  readonly text: string;
  /** Whether the request asked for response wrapping. */
  readonly wrapped: boolean;
}

/** Calls a server's operations and records the shape of each response. */
export class Recorder {
  readonly responses: Map<OperationName, readonly Sample[]> = new Map();
  readonly received: Received[] = [];
  /** The writes that succeeded. */
  readonly writes: (readonly [OperationName, Fields])[] = [];
  /** The rejected operations, each with the server's error. */
  readonly rejections: Map<OperationName, string> = new Map();
  /** The latest raw response. */
  last: { readonly ok: boolean; readonly headers: globalThis.Headers; readonly text: string } = {
    ok: false,
    headers: new Headers(),
    text: '',
  };
  readonly #server: Server;
  readonly #token: string;
  /** `{name}` may be written for `{+name}`. */
  readonly #names: ReadonlyMap<string, OperationName>;
  /** Values that path parameters had in calls that worked: `transit name`. */
  readonly #values = new Map<string, Set<unknown>>();

  constructor(server: Server, token: string, operations: Operations) {
    this.#server = server;
    this.#token = token;
    this.#names = new Map(Object.keys(operations).map(name => [name.replaceAll('{+', '{'), name]));
  }

  at(engine: string, headers: Headers = {}, mount?: string): EngineCalls {
    return {
      read: (path, fields) => this.#call('read', engine, path, fields, headers, mount),
      list: (path, fields) => this.#call('list', engine, path, fields, headers, mount),
      write: (path, fields) => this.#call('write', engine, path, fields, headers, mount),
      patch: (path, fields) => this.#call('patch', engine, path, fields, headers, mount),
      delete: (path, fields) => this.#call('delete', engine, path, fields, headers, mount),
    };
  }

  /** Records a response, including one that was obtained without this class. */
  keep(name: OperationName, text: string, wrapped = false): ResponseData {
    this.received.push({ name, text, wrapped });
    const { sample, result } = parseResponse(text);
    // On request, any operation returns a wrapping token, which says nothing about its own response.
    if (wrapped && name !== 'sys write wrapping/wrap') return result;
    this.responses.set(name, withSample(this.responses.get(name) ?? [], sample));
    this.rejections.delete(name);
    return result;
  }

  /** Calls an operation if this server has it. A rejection is recorded, and the workload continues. */
  async #call(
    verb: Verb,
    engine: string,
    path = '',
    fields: Fields = {},
    headers: Headers = {},
    mount: string = engine === 'kv2' ? 'secret' : engine,
  ): Promise<ResponseData> {
    const name = this.#names.get(`${engine} ${verb} ${path}`.trimEnd());
    if (name === undefined) return {};
    const rest: Record<string, unknown> = { ...fields };
    const filled = path.replace(/\{(\w+)\}/g, (_, parameter: string) => {
      const value = rest[parameter];
      delete rest[parameter];
      return String(value).split('/').map(encodeURIComponent).join('/');
    });
    const query = new URLSearchParams(verb === 'list' || verb === 'scan' ? { [verb]: 'true' } : {});
    const inBody = verb === 'write' || verb === 'patch';
    if (!inBody) for (const [key, value] of Object.entries(rest)) query.append(key, String(value));
    const place = `${mount}/${filled}`.replace(/\/$/, '');
    const { status, text } = await this.#send(
      methods[verb],
      `${place}?${query}`,
      inBody ? rest : undefined,
      headers,
    );
    if (status < 200 || status > 299) {
      if (!this.responses.has(name) && !this.rejections.has(name))
        this.rejections.set(name, `${status} ${text.trim().slice(0, 300)}`);
      return {};
    }
    for (const [, parameter = ''] of path.matchAll(/\{(\w+)\}/g)) {
      const key = `${engine} ${parameter}`;
      this.#values.set(key, (this.#values.get(key) ?? new Set()).add(fields[parameter]));
    }
    if (verb === 'write') this.writes.push([nameOf(engine, verb, path), fields]);
    return this.keep(name, text, 'X-Vault-Wrap-TTL' in headers);
  }

  async #send(
    method: string,
    path: string,
    body: object | undefined,
    more: Headers,
  ): Promise<{ status: number; text: string }> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const token = 'Authorization' in more ? {} : { 'X-Vault-Token': this.#token };
    const headers = { ...token, 'Content-Type': type, ...more };
    const signal = AbortSignal.timeout(20_000);
    try {
      const init = { method, headers, signal, ...(body && { body: JSON.stringify(body) }) };
      const response = await this.#server.fetch(`${this.#server.address}/v1/${path}`, init);
      this.last = { ok: response.ok, headers: response.headers, text: await textOf(response) };
      return { status: response.status, text: this.last.text };
    } catch (error) {
      // A server that panics closes the connection.
      return { status: 0, text: String(error) };
    }
  }

  /** Calls every read and list with each parameter value that has worked in its engine, and with an unknown name. */
  async readAll(leaveOut: (name: OperationName) => boolean, headers: Headers = {}): Promise<void> {
    for (const name of this.#names.keys()) {
      const { engine, verb, path } = partsOf(name);
      if (methods[verb] !== 'GET' || leaveOut(name)) continue;
      for (const fields of this.#parameters(engine, path, 'missing'))
        await this.#call(verb, engine, path, fields, headers);
    }
  }

  /** Returns sets of path parameters, in which each known value and `otherwise` occur at least once. */
  #parameters(engine: string, path: string, otherwise: string | undefined): readonly Fields[] {
    const known = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => {
      const values = [...(this.#values.get(`${engine} ${name}`) ?? []), otherwise];
      // An empty value would address another operation.
      return { name, values: values.filter(Boolean) };
    });
    if (known.some(({ values }) => values.length === 0)) return [];
    return Array.from({ length: Math.max(1, ...known.map(({ values }) => values.length)) }, (_, turn) =>
      Object.fromEntries(known.map(({ name, values }) => [name, values[turn % values.length]])),
    );
  }

  /**
   * Calls each operation that has no response yet, with parameter values that worked elsewhere in the same engine.
   *
   * @param otherwise - A value for parameters without a known one, so that the server's error explains the gap.
   */
  async sweep(
    verbs: readonly Verb[],
    leaveOut: (name: OperationName) => boolean,
    otherwise?: string,
  ): Promise<void> {
    for (const [plain, name] of this.#names) {
      const { engine, verb, path } = partsOf(plain);
      if (!verbs.includes(verb) || this.responses.has(name) || leaveOut(plain)) continue;
      for (const fields of this.#parameters(engine, path, otherwise))
        if (!this.responses.has(name)) await this.#call(verb, engine, path, fields);
    }
  }
}

/** The log of a server never ends, so only its start is read. */
async function textOf(response: Response): Promise<string> {
  if (!response.url.includes('/sys/monitor')) return await response.text();
  for await (const chunk of response.body ?? []) return Buffer.from(chunk).toString();
  return '';
}

function parseResponse(text: string): { readonly sample: Sample; readonly result: ResponseData } {
  if (text.trim() === '') return { sample: null, result: {} };
  const body = parseObject(text);
  if (body === undefined) return { sample: 'bytes', result: {} };
  if (body['auth']) return { sample: 'login', result: body['auth'] as ResponseData };
  if (body['wrap_info']) return { sample: 'wrapped', result: body['wrap_info'] as ResponseData };
  const data = 'request_id' in body ? body['data'] : body;
  return { sample: sampleOf(data), result: (data ?? {}) as ResponseData };
}

function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null
      ? (value as Readonly<Record<string, unknown>>)
      : undefined;
  } catch {
    return undefined;
  }
}
