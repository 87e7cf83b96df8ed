import type { Transport, TransportRequest, TransportResponse } from '../../../src/http/transport.ts';

export interface ScriptedResponse {
  readonly status?: number;
  /** An object is sent as JSON, and a string unchanged. */
  readonly body?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
}

export type Step =
  | ScriptedResponse
  | Error
  | ((request: TransportRequest) => ScriptedResponse | Error | Promise<ScriptedResponse | Error>);

export interface ScriptedTransport extends Transport {
  /** What was sent, in order. */
  readonly sent: TransportRequest[];
}

/** A transport that plays one step of a script per request, and reuses the last step after that. */
export function scriptedTransport(...steps: readonly Step[]): ScriptedTransport {
  const sent: TransportRequest[] = [];
  const transport = async (request: TransportRequest): Promise<TransportResponse> => {
    const step = steps[Math.min(sent.length, steps.length - 1)];
    sent.push(request);
    const response = typeof step === 'function' ? await step(request) : step;
    if (response === undefined) throw new Error('the script has no steps');
    if (response instanceof Error) throw response;
    return respond(response);
  };
  return Object.assign(transport, { sent });
}

function respond({ status = 200, body, headers = {} }: ScriptedResponse): TransportResponse {
  const isJson = typeof body === 'object';
  const text = isJson ? JSON.stringify(body) : (body ?? '');
  const all: Record<string, string> = { ...(isJson && { 'content-type': 'application/json' }), ...headers };
  return {
    status,
    header: name => all[name],
    text: async () => text,
    stream: () => new Response(text).body as ReadableStream<Uint8Array>,
  };
}

/** Creates an error like those of Node's sockets. */
export function networkError(code: string, syscall?: string): Error {
  return Object.assign(new Error(`${syscall ?? 'read'} ${code}`), { code, ...(syscall && { syscall }) });
}
