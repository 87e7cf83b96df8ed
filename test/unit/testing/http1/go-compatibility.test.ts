// @module-tag heavy

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createFakeVault, type FakeFlavor, type Listening } from '../../../../src/testing/index.ts';
import { sendRaw, withoutDate } from './raw-connection.ts';

// Every response in this file was recorded from OpenBao 2.7.2 and Vault 1.21.0 (Go 1.26, 1.27) with raw sockets on
// 2026-11-25. Date headers were removed.
const plain = (line: string, body = line): string =>
  `HTTP/1.1 ${line}\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n${body}`;
const badRequest = plain('400 Bad Request');
const noKey = `{"errors":["'key' must be specified in request body as JSON, or 'reset' set to true"]}\n`;
const get = (
  extra: string,
  target = '/v1/sys/seal-status',
  version = 'HTTP/1.1',
  host = 'Host: x\r\n',
): string => `GET ${target} ${version}\r\n${host}${extra}\r\n`;
const put = (extra: string, body: string, version = 'HTTP/1.1'): string =>
  `PUT /v1/sys/unseal ${version}\r\nHost: x\r\n${extra}\r\n${body}`;
const chunked = 'Transfer-Encoding: chunked\r\n';

const fakes = new Map<FakeFlavor, Listening>();
beforeAll(async () => {
  for (const flavor of ['openbao-2.7', 'vault-1.21'] as const) {
    fakes.set(flavor, await createFakeVault({ flavor, rootToken: 'root' }).listen());
  }
});
afterAll(async () => {
  for (const listening of fakes.values()) await listening.close();
});
const urlOf = (flavor: FakeFlavor = 'openbao-2.7'): string => fakes.get(flavor)?.url ?? '';

describe("the fake's HTTP server sends an error and closes the connection for a request", () => {
  test.each([
    [
      'without Host',
      'GET /v1/sys/health HTTP/1.1\r\n\r\n',
      plain('400 Bad Request: missing required Host header'),
    ],
    [
      'with an absolute URL and no Host',
      get('', 'http://other/v1/sys/leader', 'HTTP/1.1', ''),
      plain('400 Bad Request: missing required Host header'),
    ],
    ['with two Hosts', get('Host: x\r\n'), badRequest],
    [
      'with a space in Host',
      get('', '/', 'HTTP/1.1', 'Host: a b\r\n'),
      plain('400 Bad Request: malformed Host header'),
    ],
    ['with a space before the colon', get('X-A : b\r\n'), plain('400 Bad Request: invalid header name')],
    ['with a header line without colon', get('XA\r\n'), badRequest],
    ['with an empty header name', get(': b\r\n'), badRequest],
    ['with a bracket in a header name', get('X(A: b\r\n'), badRequest],
    ['with a NUL in a header value', get('XA: b\0c\r\n'), badRequest],
    ['with a carriage return in a header value', get('XA: b\rc\r\n'), badRequest],
    ['with a control character in a header value', get('XA: b\x01c\r\n'), badRequest],
    ['with a first header line that continues nothing', 'GET / HTTP/1.1\r\n Host: x\r\n\r\n', badRequest],
    ['with an empty line in front', `\r\n${get('')}`, badRequest],
    [
      'with transfer coding identity',
      put('Transfer-Encoding: identity\r\n', ''),
      plain('501 Not Implemented', 'Unsupported transfer encoding'),
    ],
    [
      'with two transfer codings',
      put('Transfer-Encoding: gzip, chunked\r\n', '0\r\n\r\n'),
      plain('501 Not Implemented', 'Unsupported transfer encoding'),
    ],
    [
      'with chunked twice',
      put(chunked + chunked, '0\r\n\r\n'),
      plain('501 Not Implemented', 'Unsupported transfer encoding'),
    ],
    ['with two lengths', put('Content-Length: 2\r\nContent-Length: 3\r\n', '{} '), badRequest],
    ['with a list of lengths', put('Content-Length: 2, 2\r\n', '{}'), badRequest],
    ['with a negative length', put('Content-Length: -1\r\n', '{}'), badRequest],
    ['with a signed length', put('Content-Length: +2\r\n', '{}'), badRequest],
    ['with a hexadecimal length', put('Content-Length: 0x2\r\n', '{}'), badRequest],
    ['with an empty length', put('Content-Length: \r\n', '{}'), badRequest],
    ['with a length beyond 63 bits', put('Content-Length: 99999999999999999999\r\n', ''), badRequest],
    [
      'of HTTP 2.0',
      get('', '/', 'HTTP/2.0'),
      plain('505 HTTP Version Not Supported: unsupported protocol version'),
    ],
    ['of another protocol', get('', '/', 'HTTQ/1.1'), badRequest],
    ['in lower case', get('', '/', 'http/1.1'), badRequest],
    ['of HTTP 1.10', get('', '/', 'HTTP/1.10'), badRequest],
    ['without a version', 'GET /v1/sys/health\r\n\r\n', badRequest],
    ['of one word', 'GET\r\n\r\n', badRequest],
    ['with two spaces', 'GET  / HTTP/1.1\r\nHost: x\r\n\r\n', badRequest],
    ['of four words', 'GET / a HTTP/1.1\r\nHost: x\r\n\r\n', badRequest],
    ['with a bracket in the method', `G(T / HTTP/1.1\r\nHost: x\r\n\r\n`, badRequest],
    ['with a path without slash', get('', 'v1/sys/health'), badRequest],
    ['with only a query', get('', '?x=1'), badRequest],
    ['with a bad percent in the path', get('', '/v1/sys/%zz'), badRequest],
    ['with a control character in the path', get('', '/v1/sys/\x01'), badRequest],
    ['with DEL in the path', get('', '/v1/sys/\x7f'), badRequest],
    [
      'with more than a mebibyte of headers',
      get(`X: ${'a'.repeat(1_100_000)}\r\n`),
      plain('431 Request Header Fields Too Large'),
    ],
    [
      'with more than a mebibyte of URL',
      get('', `/v1/sys/leader?${'a'.repeat(1_100_000)}`),
      plain('431 Request Header Fields Too Large'),
    ],
  ])('%s', async (_name, bytes, response) => {
    expect(await sendRaw(urlOf(), bytes)).toEqual({ text: response, end: 'closed' });
  });

  test.each(['GET /v1', 'GET /v1/sys/leader HTTP/1.1\r\nHo', 'GET /v1/sys/leader HTTP/1.1\r\nHost: x\r\n'])(
    'that is truncated after %j',
    async bytes => {
      expect(await sendRaw(urlOf(), bytes, { halfClose: true })).toEqual({ text: badRequest, end: 'closed' });
    },
  );

  test('with an expectation other than 100-continue', async () => {
    const { text, end } = await sendRaw(urlOf(), put('Content-Length: 2\r\nExpect: foo\r\n', '{}'));
    expect(withoutDate(text)).toBe(
      'HTTP/1.1 417 Expectation Failed\r\nConnection: close\r\nContent-Length: 0\r\n\r\n',
    );
    expect(end).toBe('closed');
  });
});

describe("the fake's HTTP server accepts an unusual request", () => {
  test.each([
    ['lines end with a bare line feed', 'GET /v1/sys/leader HTTP/1.1\nHost: x\n\n'],
    ['a header is folded onto the next line', get('X-A: b\r\n c\r\n', '/v1/sys/leader')],
    ['a header is folded after a bare line feed', get('X-A: b\n c\r\n', '/v1/sys/leader')],
    ['a header is not ASCII', Buffer.from(get('X-A: \u00e9\r\n', '/v1/sys/leader'))],
    ['tabs surround a value', get('X-A:\tb\t\r\n', '/v1/sys/leader')],
    ['Host is empty', get('', '/v1/sys/leader', 'HTTP/1.1', 'Host: \r\n')],
    ['the URL is absolute', get('', 'http://other/v1/sys/leader')],
    ['the version is 1.2', get('', '/v1/sys/leader', 'HTTP/1.2')],
    ['the query has a bad percent', get('', '/v1/sys/leader?%zz')],
    ['the headers are just below a mebibyte', get(`X: ${'a'.repeat(1_048_000)}\r\n`, '/v1/sys/leader')],
  ])('when %s', async (_name, bytes) => {
    const { text, end } = await sendRaw(urlOf(), bytes);
    expect(text).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
    expect(text).toMatch(/\{"ha_enabled":false\}\n$/);
    expect(end).toBe('open');
  });

  test('when it has both chunked encoding and Content-Length, and ignores Content-Length', async () => {
    const bytes = `PUT /v1/sys/unseal HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n${chunked}\r\n0\r\n\r\n${get('', '/v1/sys/leader')}`;
    const { text, end } = await sendRaw(urlOf(), bytes);
    expect(text.match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 400', 'HTTP/1.1 200']);
    expect(end).toBe('open');
  });

  test.each([
    [
      'Transfer-Encoding is capitalized as "Chunked"',
      'Transfer-Encoding: Chunked\r\n',
      '2\r\n{}\r\n0\r\n\r\n',
    ],
    ['a chunk has an extension', chunked, '2;a=b\r\n{}\r\n0\r\n\r\n'],
    ['a chunk size is followed by a space', chunked, '2 \r\n{}\r\n0\r\n\r\n'],
    ['a chunk extension is long', chunked, `2;${'a'.repeat(3000)}\r\n{}\r\n0\r\n\r\n`],
    ['there is a trailer', `${chunked}Trailer: X-T\r\n`, '2\r\n{}\r\n0\r\nX-T: 1\r\n\r\n'],
    ['the same Content-Length appears twice', 'Content-Length: 2\r\nContent-Length: 2\r\n', '{}'],
  ])('when %s', async (_name, extra, body) => {
    const { text, end } = await sendRaw(urlOf(), put(extra, body));
    expect(text).toMatch(/^HTTP\/1\.1 400 Bad Request\r\nCache-Control: no-store\r\n/);
    expect(text.endsWith(noKey)).toBe(true);
    expect(end).toBe('open');
  });

  test('when it has two X-Vault-Token headers, and uses the first', async () => {
    const { text } = await sendRaw(
      urlOf(),
      get('X-Vault-Token: root\r\nX-Vault-Token: bad\r\nConnection: close\r\n', '/v1/auth/token/lookup-self'),
    );
    expect(text).toMatch(/^HTTP\/1\.1 200 OK/);
  });

  test('when it uses HTTP/1.0, responds with HTTP/1.0, and closes unless keep-alive was requested', async () => {
    const closed = await sendRaw(urlOf(), get('', '/v1/sys/leader', 'HTTP/1.0', ''));
    expect(closed.text).toMatch(/^HTTP\/1\.0 200 OK\r\n/);
    expect(closed.text).not.toContain('Connection');
    expect(closed.end).toBe('closed');
    const open = await sendRaw(urlOf(), get('Connection: keep-alive\r\n', '/v1/sys/leader', 'HTTP/1.0'));
    expect(open.text).toContain('Content-Length: 21\r\nConnection: keep-alive\r\n\r\n');
    expect(open.end).toBe('open');
  });

  test('when it uses HTTP/1.0, and ignores chunked encoding', async () => {
    const { text, end } = await sendRaw(urlOf(), put(chunked, '2\r\n{}\r\n0\r\n\r\n', 'HTTP/1.0'));
    expect(text.startsWith('HTTP/1.0 400 Bad Request\r\n')).toBe(true);
    expect(text.endsWith(noKey)).toBe(true);
    expect(end).toBe('closed');
  });
});

describe('a malformed or oversized request body', () => {
  const cases = [
    ['bad chunk size', 'zz\r\n{}\r\n0\r\n\r\n', 'invalid byte in chunk length'],
    ['negative chunk size', '-2\r\n{}\r\n0\r\n\r\n', 'invalid byte in chunk length'],
    ['empty chunk size', '\r\n{}\r\n0\r\n\r\n', 'empty hex number for chunk length'],
    ['chunk size of 17 digits', '11111111111111111\r\n{}\r\n0\r\n\r\n', 'http chunk length too large'],
    ['bare line feed after the size', '2\n{}\r\n0\r\n\r\n', 'chunked line ends with bare LF'],
    ['no line end after a chunk', '2\r\n{}XX0\r\n\r\n', 'malformed chunked encoding'],
    ['a chunk line of 5000 bytes', `2;${'a'.repeat(5000)}\r\n{}\r\n0\r\n\r\n`, 'header line too long'],
    [
      'a trailer without colon',
      '2\r\n{}\r\n0\r\nfoo\r\n\r\n',
      'malformed MIME header: missing colon: \\"foo\\"',
    ],
  ] as const;

  test.each(cases)('(%s) gets a 500 without Cache-Control from OpenBao', async (_name, body, problem) => {
    const { text, end } = await sendRaw(urlOf(), put(chunked, body));
    const json = `{"errors":["${problem}"]}\n`;
    expect(withoutDate(text)).toBe(
      `HTTP/1.1 500 Internal Server Error\r\nContent-Type: application/json\r\nContent-Length: ${json.length}\r\nConnection: close\r\n\r\n${json}`,
    );
    expect(end).toBe('closed');
  });

  test('gets a 500 with Cache-Control and Strict-Transport-Security from a fake Vault', async () => {
    const { text } = await sendRaw(urlOf('vault-1.21'), put(chunked, 'zz\r\n{}\r\n0\r\n\r\n'));
    expect(withoutDate(text)).toBe(
      'HTTP/1.1 500 Internal Server Error\r\nCache-Control: no-store\r\nContent-Type: application/json\r\nStrict-Transport-Security: max-age=31536000; includeSubDomains\r\nContent-Length: 44\r\nConnection: close\r\n\r\n{"errors":["invalid byte in chunk length"]}\n',
    );
  });

  test.each([
    ['Content-Length: 5\r\n', '{}'],
    [chunked, '2\r\n{'],
  ])('that is shorter than announced with %j gets a 500 with "unexpected EOF"', async (extra, body) => {
    const { text, end } = await sendRaw(urlOf(), put(extra, body), { halfClose: true });
    expect(text).toMatch(/^HTTP\/1\.1 500 [\s\S]*\{"errors":\["unexpected EOF"\]\}\n$/);
    expect(end).toBe('closed');
  });

  test('of over 32 MiB gets a 413 and a closed connection before the upload is complete', async () => {
    const start = `PUT /v1/sys/policies/acl/p HTTP/1.1\r\nHost: x\r\nX-Vault-Token: root\r\nContent-Length: 40000000\r\n\r\n`;
    const { text, end } = await sendRaw(urlOf(), start + 'a'.repeat(33_554_433));
    expect(withoutDate(text)).toBe(
      'HTTP/1.1 413 Request Entity Too Large\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: 44\r\n\r\n{"errors":["http: request body too large"]}\n',
    );
    expect(end).toBe('closed');
  });
});

describe("a connection to the fake's HTTP server", () => {
  test('responds to pipelined requests in order', async () => {
    const bytes =
      get('', '/v1/sys/leader') + get('', '/v1/sys/health') + get('Connection: close\r\n', '/v1/sys/leader');
    const { text, end } = await sendRaw(urlOf(), bytes);
    expect(text.split('HTTP/1.1 200 OK').map(part => /\{"(\w+)/.exec(part)?.[1])).toEqual([
      undefined,
      'ha_enabled',
      'initialized',
      'ha_enabled',
    ]);
    expect(end).toBe('closed');
  });

  test('serves a request whose client has half-closed the connection', async () => {
    const { text, end } = await sendRaw(urlOf(), get('', '/v1/sys/leader'), { halfClose: true });
    expect(text).toMatch(/^HTTP\/1\.1 200 OK/);
    expect(end).toBe('closed');
  });

  test('closes if "close" is one of several values of the Connection header', async () => {
    expect((await sendRaw(urlOf(), get('Connection: foo, Close\r\n', '/v1/sys/leader'))).end).toBe('closed');
  });

  test('responds to Expect: 100-continue before the body arrives', async () => {
    const extra = 'Content-Length: 2\r\nExpect: 100-continue\r\n';
    expect(await sendRaw(urlOf(), put(extra, ''))).toEqual({
      text: 'HTTP/1.1 100 Continue\r\n\r\n',
      end: 'open',
    });
    const { text } = await sendRaw(urlOf(), put(extra, '{}'));
    expect(text.startsWith('HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 400 Bad Request\r\n')).toBe(true);
  });

  test('sends a long response in chunks, and no Content-Length for HEAD on sys/health', async () => {
    const { text } = await sendRaw(
      urlOf(),
      get('Connection: close\r\nX-Vault-Token: root\r\n', '/v1/sys/mounts'),
    );
    expect(text).toMatch(
      /Connection: close\r\nTransfer-Encoding: chunked\r\n\r\n[0-9a-f]{3}\r\n\{[\s\S]*\}\n\r\n0\r\n\r\n$/,
    );
    const head = await sendRaw(urlOf(), 'HEAD /v1/sys/health HTTP/1.1\r\nHost: x\r\n\r\n');
    expect(withoutDate(head.text)).toBe(
      'HTTP/1.1 200 OK\r\nCache-Control: no-store\r\nContent-Type: application/json\r\nStrict-Transport-Security: max-age=31536000; includeSubDomains\r\n\r\n',
    );
  });

  test.each([
    ['LIST', /^HTTP\/1\.1 404 Not Found\r\n[\s\S]*\{"errors":\[\]\}\n$/],
    ['SCAN', /^HTTP\/1\.1 200 OK\r\n[\s\S]*"data":\{\},/],
  ])('serves the method %s on an empty KV mount', async (method, response) => {
    const bytes = `${method} /v1/secret/metadata HTTP/1.1\r\nHost: x\r\nX-Vault-Token: root\r\n\r\n`;
    const { text } = await sendRaw(urlOf(), bytes);
    expect(text).toMatch(response);
  });
});
