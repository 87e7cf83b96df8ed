/** Calls a public method of any build of this package by its name, and records what it sends and returns. */
import type { Transport, TransportRequest } from '../../../src/http/transport.ts';
import type { VaultClient } from '../../../src/index.ts';
import { manualClock } from '../../unit/http/manual-clock.ts';

/** The exports of `.`, `./engines`, `./secrets`, `./lifecycle` and `./api` of one build. */
export type Build = { readonly VaultClient: typeof VaultClient } & Readonly<Record<string, unknown>>;

export interface RecordedCall {
  readonly name: string;
  readonly args: unknown;
  readonly address: string;
  readonly token: string;
  readonly exchanges: readonly {
    readonly request: unknown;
    readonly response: { status: number; headers: Record<string, string>; body: string };
  }[];
  readonly result: unknown;
}

type Target = Pick<RecordedCall, 'address' | 'token'> & { readonly transport: Transport };

const mounts: Record<string, string> = { kv: 'secret', kv1: 'old', secrets: 'secret' };
const responseHeaders = ['content-type', 'cache-control', 'x-vault-index'];

/** Calls `name`, such as `transit.keys.create`, on a new client. */
export async function callMethod(
  build: Build,
  target: Target,
  name: string,
  args: readonly unknown[],
): Promise<{ value: unknown; call: RecordedCall }> {
  const { address, token } = target;
  const exchanges: RecordedCall['exchanges'][number][] = [];
  const transport: Transport = async request => {
    const response = await target.transport(request);
    const body = await response.text();
    const headers = Object.fromEntries(responseHeaders.map(one => [one, response.header(one) as string]));
    exchanges.push({ request: comparable(request), response: { status: response.status, headers, body } });
    return {
      status: response.status,
      header: one => headers[one],
      text: async () => body,
      stream: () => new Response(body).body!,
    };
  };
  const vault = new build.VaultClient({ address, token, transport, clock: manualClock(), random: () => 0 });
  const value = await drain(await invoke(build, vault, name, args));
  return { value, call: toJson({ name, args, address, token, exchanges, result: value }) as RecordedCall };
}

function invoke(build: Build, vault: VaultClient, name: string, args: readonly unknown[]): unknown {
  const [first = '', ...members] = name.split('.');
  const last = members.pop();
  if (last === undefined) return Object(build[first])(vault, ...args);
  let owner = first === 'vault' ? vault : Object(build[first])(vault);
  for (const member of members)
    owner = typeof owner[member] === 'function' ? owner[member](mounts[member]) : owner[member];
  return owner[last](...args);
}

async function drain(value: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(value))) return value;
  const items: unknown[] = [];
  for await (const item of value as AsyncIterable<unknown>) items.push(item);
  return items;
}

/** Everything that a transport is given, except for the signal, internal hints and the one header that is random. */
function comparable({ signal: _, headers, ...request }: TransportRequest): unknown {
  const random = 'X-Requested-With' in headers && { 'X-Requested-With': 'random' };
  return { ...request, skipsQueue: undefined, firstStallMs: undefined, headers: { ...headers, ...random } };
}

function toJson(value: unknown): unknown {
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, item) {
    const original = Object(this[key]);
    if (typeof original.reveal === 'function') return { $secret: original.reveal() };
    if (original instanceof Uint8Array) return { $bytes: Buffer.from(original).toString('base64') };
    return typeof item === 'bigint' ? { $bigint: String(item) } : item;
  });
  return JSON.parse(text);
}

/** Returns the arguments of a recorded call as they were passed. */
export function argumentsOf({ args }: RecordedCall): unknown[] {
  return JSON.parse(JSON.stringify(args), (_, item) =>
    item?.$bytes === undefined ? item : new Uint8Array(Buffer.from(item.$bytes, 'base64')),
  );
}
