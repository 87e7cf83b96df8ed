import { inspect } from 'node:util';
import { expect } from 'vitest';
import type { HttpEvent } from '../../src/http/request/call.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../src/http/transport.ts';

/*
 * The leak detector for every client of the suite. It records each secret that crosses the wire (tokens, key shares,
 * secret IDs, wrapping tokens, and any text that contains "canary") and all output of the client: events, errors and
 * printed text. After each file, no output may contain a recorded secret.
 */

const secrets = new Set<string>();
const events: HttpEvent[] = [];
const errors: unknown[] = [];
const printed: string[] = [];

const secretMembers = new Set([
  'key',
  'keys',
  'keys_base64',
  'root_token',
  'recovery_keys',
  'recovery_keys_base64',
  'token',
  'client_token',
  'secret_id',
  'password',
]);

/** Wraps a transport and records the secrets in its requests and responses. */
export function watchTransport(transport: Transport): Transport {
  return async request => {
    learnFromRequest(request);
    const response = await transport(request);
    return {
      status: response.status,
      header: name => response.header(name),
      stream: () => response.stream(),
      text: async () => await learnFromText(response, request.path),
    } satisfies TransportResponse;
  };
}

export function watchEvent(event: HttpEvent): void {
  events.push(event);
}

/** Records an error that a test has provoked, and returns it. */
export function watchError<T>(error: T): T {
  errors.push(error);
  return error;
}

/** Records everything that is printed while the suite runs. */
export function watchConsole(): void {
  for (const name of ['stdout', 'stderr'] as const) {
    const stream = process[name];
    const write = stream.write.bind(stream);
    stream.write = ((chunk: string | Uint8Array, ...rest: []) => {
      printed.push(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('utf8'));
      return write(chunk, ...rest);
    }) as typeof stream.write;
  }
}

export function learnSecret(secret: string): void {
  if (secret.length >= 8) secrets.add(secret);
}

/** Fails if any output since the last call contains a recorded secret. The failure never shows the secret. */
export function expectNothingLeaked(): void {
  const leaks: string[] = [];
  const scan = (what: string, text: string): void => {
    for (const secret of secrets) if (text.includes(secret)) leaks.push(what);
  };
  for (const error of errors.splice(0)) {
    for (const [form, text] of formsOf(error)) scan(`the ${form} of ${nameOf(error)}`, text);
  }
  for (const event of events.splice(0)) scan(`an event of type ${event.type}`, inspect(event, deep));
  for (const text of printed.splice(0)) scan('the printed output', text);
  expect(leaks, 'places that held a secret').toEqual([]);
}

const deep = { depth: Number.POSITIVE_INFINITY, showHidden: true, maxStringLength: null } as const;

function formsOf(error: unknown): [string, string][] {
  const forms: [string, string][] = [
    ['text', String(error)],
    ['inspection', inspect(error, deep)],
    [
      'JSON',
      JSON.stringify(error, (_key, value: unknown) => (typeof value === 'bigint' ? `${value}` : value)),
    ],
  ];
  for (let at = error; at instanceof Error; at = at.cause) {
    forms.push(['stack', at.stack ?? ''], ['message', at.message]);
  }
  return forms;
}

function nameOf(error: unknown): string {
  return error instanceof Error ? error.name : typeof error;
}

function learnFromRequest(request: TransportRequest): void {
  const token = request.headers['X-Vault-Token'];
  if (token !== undefined) learnSecret(token);
  if (typeof request.body === 'string') learn(parsed(request.body));
}

async function learnFromText(response: TransportResponse, path: string): Promise<string> {
  const text = await response.text();
  // A LIST has `keys` too; its names are not secret.
  const isList = path.includes('list=true');
  learn(parsed(text), isList);
  return text;
}

function learn(value: unknown, isList = false): void {
  if (typeof value === 'string') {
    if (value.includes('canary')) learnSecret(value);
    return;
  }
  if (typeof value !== 'object' || value === null) return;
  for (const [name, item] of Object.entries(value)) {
    if (secretMembers.has(name) && !(isList && name === 'keys')) {
      for (const text of [item].flat()) if (typeof text === 'string') learnSecret(text);
    }
    learn(item, isList);
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
