import { createServer } from 'node:http';

export const responseBody: string = JSON.stringify({
  request_id: '5d1a4f5e-6a0c-4c07-9b80-9a7c0d5e9a53',
  lease_id: '',
  renewable: false,
  lease_duration: 0,
  data: {
    data: { username: 'app', password: 'correct horse battery staple', port: '5432' },
    metadata: {
      created_time: '2026-01-02T03:04:05.678901234Z',
      custom_metadata: null,
      deletion_time: '',
      destroyed: false,
      version: 3,
    },
  },
  wrap_info: null,
  warnings: null,
  auth: null,
  mount_type: 'kv',
});

/** Responds to every request with the same KV read, in a real server's format, and sends its port to the parent. */
export function serveSecret(): void {
  const server = createServer((_request, response) => {
    response.writeHead(200, {
      'Content-Type': 'application/json',
      'Cache-Control': 'no-store',
      'Content-Length': responseBody.length,
    });
    response.end(responseBody);
  });
  server.keepAliveTimeout = 60_000;
  server.listen(0, '127.0.0.1', () => {
    const address = server.address();
    process.send?.(typeof address === 'object' ? address?.port : undefined);
  });
  process.once('disconnect', () => process.exit());
}
