import { createServer, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { listen, patiently } from './loopback.ts';

const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
const responseTo = (name: string) => `${chunked}3\r\nto \r\n1\r\n${name}\r\n0\r\n\r\n`;
const offsets = Array.from(responseTo('A'), (_, at) => at);

/** One connection at a time to a server that lets the test respond to request A, and responds to B properly. */
async function connect(respond: (socket: Socket) => void) {
  const server = createServer(socket =>
    socket
      .on('error', () => {})
      .on('data', bytes =>
        String(bytes).startsWith('GET /A') ? respond(socket) : socket.write(responseTo('B')),
      ),
  );
  const sockets = await listen(server);
  const origin = `http://127.0.0.1:${Object(server.address()).port}`;
  const transport = nodeTransport({ maxSockets: 1 });
  const request = (name: string, more = {}) =>
    transport({ origin, method: 'GET', path: `/${name}`, headers: {}, streams: false, ...more });
  return { request, send: async (name: string, more = {}) => (await request(name, more)).text(), sockets };
}

test.each(['abort', 'reset', 'end'])(
  'after an early %s at any byte of a response, the next request gets its own response',
  async event => {
    for (const at of offsets) {
      const controller = new AbortController();
      const { send, sockets } = await connect(socket =>
        socket.write(responseTo('A').slice(0, at), () => {
          if (event === 'reset') socket.resetAndDestroy();
          else if (event === 'end') socket.end();
          else {
            controller.abort(new Error('enough'));
            socket.write(responseTo('A').slice(at));
          }
        }),
      );
      const [first, second] = await Promise.allSettled([send('A', { signal: controller.signal }), send('B')]);
      expect([first.status, second], `byte ${at}`).toEqual([
        'rejected',
        { status: 'fulfilled', value: 'to B' },
      ]);
      expect(sockets).toHaveLength(2);
    }
  },
);

test('a duplicated response, split at any byte, is never delivered to the next request', async () => {
  for (const at of offsets) {
    const { send, sockets } = await connect(socket =>
      socket.write(responseTo('A') + responseTo('A').slice(0, at)),
    );
    expect(await send('A'), `byte ${at}`).toBe('to A');
    const [socket] = sockets;
    await new Promise(resolve => socket?.write(responseTo('A').slice(at), resolve));
    expect(await send('B'), `byte ${at}`).toBe('to B');
  }
});

test('an idle connection is closed when the server sends a byte without a request', async () => {
  const { send, sockets } = await connect(socket => socket.write(responseTo('A')));
  await send('A');
  sockets[0]?.write('H');
  await expect.poll(() => sockets[0]?.destroyed, patiently).toBe(true);
  expect(await send('B')).toBe('to B');
});

test.each([
  ['a last chunk after a 204', 'HTTP/1.1 204 No Content\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n', ''],
  ['a line break after the body', 'HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nto A\r\n', 'to A'],
  ['text after the body', 'HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nto A and more', 'to A'],
  ['a line break before the status', `\r\n${responseTo('A')}`, 'to A'],
  ['a 100 before the status', `HTTP/1.1 100 Continue\r\n\r\n${responseTo('A')}`, 'to A'],
  ['extensions and trailers', `${chunked}4;a=b\r\nto A\r\n0\r\nX-Sum: 1\r\n\r\n`, 'to A'],
])('a complete response with %s is delivered, and so is the next one', async (_, response, text) => {
  const { send } = await connect(socket => socket.write(response));
  expect(await Promise.all([send('A'), send('B')])).toEqual([text, 'to B']);
  expect([await send('A'), await send('B')]).toEqual([text, 'to B']);
});

test('a body without a length ends when the connection closes', async () => {
  const { send } = await connect(socket => socket.end('HTTP/1.1 200 OK\r\n\r\n{"a":"é"}'));
  expect(await send('A')).toBe('{"a":"é"}');
});

test.each([
  ['two different lengths', 'HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 10\r\n\r\n1'],
  ['both a length and chunks', chunked.replace('Transfer', 'Content-Length: 5\r\nTransfer')],
  ['a chunk that is longer than its size', `${chunked}1\r\n12\r\n0\r\n\r\n`],
  ['a chunk size that overflows', `${chunked}${'f'.repeat(300)}\r\n`],
])('a response with %s is rejected as possibly applied', async (_, response) => {
  const { send } = await connect(socket => socket.write(response));
  await expect(send('A')).rejects.toMatchObject({ code: expect.stringMatching(/^HPE_/), unsent: false });
});

test('a repeated header gives its first value, and a repeated list all of them', async () => {
  const headers = 'content-TYPE: a\r\nContent-Type: b\r\nCache-Control: private\r\ncache-control: no-store';
  const { request } = await connect(socket => socket.write(`HTTP/1.1 204 No Content\r\n${headers}\r\n\r\n`));
  const { header } = await request('A');
  expect(['content-type', 'cache-control', 'server'].map(header)).toEqual([
    'a',
    'private, no-store',
    undefined,
  ]);
});

test('a text response that is never read frees its connection', async () => {
  const { request, send, sockets } = await connect(socket => socket.write(responseTo('A')));
  await request('A');
  expect(await send('B')).toBe('to B');
  expect(sockets).toHaveLength(1);
});

test('a connection is closed if the server responds to a large write without reading it', async () => {
  const server = createServer(socket =>
    socket
      .on('error', () => {})
      .once('data', bytes => {
        if (String(bytes).startsWith('GET')) socket.write(responseTo('B'));
        else socket.pause().write('HTTP/1.1 413 Content Too Large\r\nContent-Length: 0\r\n\r\n');
      }),
  );
  const sockets = await listen(server);
  const origin = `http://127.0.0.1:${Object(server.address()).port}`;
  const request = { origin, path: '/', headers: {}, streams: false, timeoutMs: 20_000 };
  const transport = nodeTransport({ maxSockets: 1 });
  const rejected = await transport({ ...request, method: 'POST', body: 'x'.repeat(2 ** 25) });
  const next = await transport({ ...request, method: 'GET' });
  expect([rejected.status, await next.text(), sockets.length]).toEqual([413, 'to B', 2]);
});
