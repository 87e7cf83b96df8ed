import type { TransportResponse } from '../../src/http/transport.ts';

/** Creates a synthetic response, such as that of a proxy. */
export function responseOf(status: number, text: string): TransportResponse {
  return { status, header: () => undefined, text: async () => text, stream: () => new Blob([text]).stream() };
}
