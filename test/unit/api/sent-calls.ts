import { VaultClient } from '../../../src/client.ts';
import type { Call, Reply } from '../../../src/http/request/call.ts';

/** A client that records its calls and responds with `body`, or throws it if it is an error. */
export function recordingClient(body?: unknown): { readonly vault: VaultClient; readonly sent: Call[] } {
  const sent: Call[] = [];
  class Recording extends VaultClient {
    override async send(call: Call): Promise<Reply> {
      sent.push(call);
      if (body instanceof Error) throw body;
      const stream = body instanceof ReadableStream ? (body as ReadableStream<Uint8Array>) : undefined;
      return { status: 200, body, stream, node: 'http://127.0.0.1:1', header: () => undefined };
    }
  }
  return { vault: new Recording({ address: 'http://127.0.0.1:1' }), sent };
}
