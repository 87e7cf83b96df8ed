import { type Sample, sampleOf, withSample } from './answers.ts';
import { type OperationName, type Operations, partsOf, type Verb } from './operation.ts';

export type Fields = Readonly<Record<string, unknown>>;

type Headers = Readonly<Record<string, string>>;

/** What a call answered: `data`, or `auth` of a login. Empty when it was refused. */
export type Answer = Readonly<Record<string, string>>;

/** The operations of one engine, as calls. */
export interface EngineCalls {
  read(path?: string, fields?: Fields): Promise<Answer>;
  list(path?: string, fields?: Fields): Promise<Answer>;
  write(path?: string, fields?: Fields): Promise<Answer>;
  patch(path: string, fields: Fields): Promise<Answer>;
  delete(path: string, fields?: Fields): Promise<Answer>;
}

const methods = {
  read: 'GET',
  list: 'GET',
  scan: 'GET',
  write: 'POST',
  patch: 'PATCH',
  delete: 'DELETE',
} as const;

/** Calls operations of a server and keeps what their answers look like. */
export class Recorder {
  readonly answers: Map<OperationName, readonly Sample[]> = new Map();
  /** What was refused, with the server's words. */
  readonly refusals: Map<OperationName, string> = new Map();
  /** The latest answer as it came. */
  last: { readonly headers: globalThis.Headers; readonly text: string } = {
    headers: new Headers(),
    text: '',
  };
  readonly #server: { readonly address: string };
  readonly #token: string;
  /** `{name}` may be written for `{+name}`. */
  readonly #names: ReadonlyMap<string, OperationName>;
  /** Values that path parameters had in calls that worked: `transit name`. */
  readonly #values = new Map<string, Set<unknown>>();

  constructor(server: { readonly address: string }, token: string, operations: Operations) {
    this.#server = server;
    this.#token = token;
    this.#names = new Map(Object.keys(operations).map(name => [name.replaceAll('{+', '{'), name]));
  }

  at(engine: string, headers: Headers = {}): EngineCalls {
    return {
      read: (path, fields) => this.#call('read', engine, path, fields, headers),
      list: (path, fields) => this.#call('list', engine, path, fields, headers),
      write: (path, fields) => this.#call('write', engine, path, fields, headers),
      patch: (path, fields) => this.#call('patch', engine, path, fields, headers),
      delete: (path, fields) => this.#call('delete', engine, path, fields, headers),
    };
  }

  /** Keeps an answer that was had in another way. */
  keep(name: OperationName, text: string): Answer {
    const { sample, answer } = readAnswer(text);
    this.answers.set(name, withSample(this.answers.get(name) ?? [], sample));
    this.refusals.delete(name);
    return answer;
  }

  /** Calls an operation, when this server has it. A refusal is noted, and the tour goes on. */
  async #call(
    verb: Verb,
    engine: string,
    path = '',
    fields: Fields = {},
    headers: Headers = {},
  ): Promise<Answer> {
    const name = this.#names.get(`${engine} ${verb} ${path}`.trimEnd());
    if (name === undefined) return {};
    const rest: Record<string, unknown> = { ...fields };
    const filled = path.replace(/\{(\w+)\}/g, (_, parameter: string) => {
      const value = rest[parameter];
      delete rest[parameter];
      return String(value).split('/').map(encodeURIComponent).join('/');
    });
    const mount = engine === 'kv2' ? 'secret' : engine;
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
      if (!this.answers.has(name) && !this.refusals.has(name))
        this.refusals.set(name, `${status} ${text.trim().slice(0, 300)}`);
      return {};
    }
    for (const [, parameter = ''] of path.matchAll(/\{(\w+)\}/g)) {
      const key = `${engine} ${parameter}`;
      this.#values.set(key, (this.#values.get(key) ?? new Set()).add(fields[parameter]));
    }
    return this.keep(name, text);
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
      const response = await fetch(`${this.#server.address}/v1/${path}`, init);
      this.last = { headers: response.headers, text: await textOf(response) };
      return { status: response.status, text: this.last.text };
    } catch (error) {
      // A server that panics closes the connection.
      return { status: 0, text: String(error) };
    }
  }

  /**
   * Calls what has not answered yet, with values that worked in other calls of the same engine.
   *
   * @param otherwise - A value for parameters that had none. The refusal tells why there is no answer.
   */
  async sweep(
    verbs: readonly Verb[],
    leaveOut: (name: OperationName) => boolean,
    otherwise?: string,
  ): Promise<void> {
    for (const [plain, name] of this.#names) {
      const { engine, verb, path } = partsOf(plain);
      if (!verbs.includes(verb) || this.answers.has(name) || leaveOut(plain)) continue;
      const parameters = [...path.matchAll(/\{(\w+)\}/g)].map(([, each = '']) => each);
      const known = parameters.map(each => [...(this.#values.get(`${engine} ${each}`) ?? [otherwise])]);
      if (known.some(each => each[0] === undefined)) continue;
      const turns = Math.max(1, ...known.map(each => each.length));
      for (let turn = 0; turn < turns && !this.answers.has(name); turn++) {
        const fields = parameters.map((each, at) => [each, known[at]?.[turn % (known[at]?.length ?? 1)]]);
        await this.#call(verb, engine, path, Object.fromEntries(fields));
      }
    }
  }
}

/** The log of a server never ends, so only its start is read. */
async function textOf(response: Response): Promise<string> {
  if (!response.url.includes('/sys/monitor')) return await response.text();
  for await (const chunk of response.body ?? []) return Buffer.from(chunk).toString();
  return '';
}

function readAnswer(text: string): { readonly sample: Sample; readonly answer: Answer } {
  if (text.trim() === '') return { sample: null, answer: {} };
  const body = parseObject(text);
  if (body === undefined) return { sample: 'bytes', answer: {} };
  if (body['auth']) return { sample: 'login', answer: body['auth'] as Answer };
  if (body['wrap_info']) return { sample: 'wrapped', answer: body['wrap_info'] as Answer };
  const data = 'request_id' in body ? body['data'] : body;
  return { sample: sampleOf(data), answer: (data ?? {}) as Answer };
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
