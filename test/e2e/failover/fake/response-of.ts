import type { TransportResponse } from '../../../../src/http/transport.ts';

export function responseOf(
  status: number,
  headers: Readonly<Record<string, string>>,
  body = '',
): TransportResponse {
  return {
    status,
    header: name => headers[name],
    text: async () => body,
    stream: () => new Blob([body]).stream(),
  };
}
