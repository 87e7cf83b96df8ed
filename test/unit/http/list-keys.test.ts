import { describe, expect, test } from 'vitest';
import type { Envelope, KeyList } from '../../../src/core/envelope.ts';
import { errorFromResponse } from '../../../src/http/errors/error-from-response.ts';
import { listKeys, listPages } from '../../../src/http/response/list-keys.ts';
import type { PageQuery, RequestPage } from '../../../src/http/response/paginate.ts';
import { wrapInfo } from '../../../src/http/response/wrap-info.ts';

const list = (body: unknown) => listKeys(Promise.resolve(body as Envelope<KeyList>));

const listUnordered = (requestPage: RequestPage) => listPages({}, requestPage, {}, 'unordered');

function notFound(errors: string[] = [], warnings: string[] = []) {
  const fields = {
    status: 404,
    errors,
    warnings,
    route: 'LIST /x',
    node: 'n',
    requestId: undefined,
    attempts: 1,
  };
  return Promise.reject(errorFromResponse(fields));
}

test('listKeys returns the keys of a LIST response', async () => {
  expect(await list({ data: { keys: ['a', 'b/'] } })).toEqual(['a', 'b/']);
});

test('listKeys treats a bare 404 as an empty list, and a 404 with a message as an error', async () => {
  expect(await listKeys(notFound())).toEqual([]);
  await expect(listKeys(notFound(['no handler for route']))).rejects.toMatchObject({
    code: 'UNSUPPORTED_BY_SERVER',
  });
  await expect(listKeys(notFound(['something']))).rejects.toMatchObject({ code: 'NOT_FOUND' });
  const versions = notFound([], ['Invalid path for a versioned K/V secrets engine.']);
  await expect(listKeys(versions)).rejects.toMatchObject({
    code: 'NOT_FOUND',
    message: expect.stringContaining('Invalid path for a versioned'),
  });
});

test.each([undefined, {}, { data: null }, { data: {} }, { data: { keys: 'a' } }])(
  'listKeys throws PROTOCOL for the body %j',
  async body => {
    await expect(list(body)).rejects.toMatchObject({ code: 'PROTOCOL' });
  },
);

const ignored = (names: string) => [`Endpoint ignored these unrecognized parameters: [${names}]`];

test('listKeys treats a response without "keys" as an empty list if the server warns that it ignored "limit"', async () => {
  expect(await list({ data: {}, warnings: ignored('limit') })).toEqual([]);
  await expect(list({ data: {}, warnings: ['something else'] })).rejects.toMatchObject({ code: 'PROTOCOL' });
});

describe('listPages', () => {
  /** A server that sorts by code points, with a policy that allows at most `most` names per page. */
  function server(names: readonly string[], most = Number.POSITIVE_INFINITY) {
    const queries: PageQuery[] = [];
    const requestPage = async (query: PageQuery) => {
      queries.push(query);
      const { after, limit = 0 } = query;
      if (limit > most || (limit < 0 && most < 1000)) throw denied();
      const from = after === undefined ? 0 : names.indexOf(after) + 1;
      const keys = names.slice(from, from + Math.min(limit > 0 ? limit : names.length, most));
      if (keys.length === 0) await notFound();
      return { data: { keys } } as unknown as Envelope<KeyList>;
    };
    return { requestPage, queries };
  }

  function denied() {
    const fields = { errors: ['permission denied'], warnings: [], route: 'LIST /x', node: 'n' };
    return errorFromResponse({ ...fields, status: 403, requestId: undefined, attempts: 1 });
  }

  const names = ['a', 'b', 'c', 'd', 'e'];

  test('sends one request if no policy limits the page size', async () => {
    const { requestPage, queries } = server(names);
    expect(await listPages({}, requestPage)).toEqual(names);
    expect(queries).toEqual([{ after: undefined, limit: -1 }]);
  });

  test.each([1, 2, 3, 5, 6])('returns the complete list if a policy allows %i names per page', async most => {
    const client = {};
    const { requestPage, queries } = server(names, most);
    expect(await listPages(client, requestPage)).toEqual(names);
    expect(await listPages(client, requestPage, { limit: 4 })).toEqual(names.slice(0, 4));
    expect(await listPages(client, requestPage, { after: 'b' })).toEqual(['c', 'd', 'e']);
    // A limit that was denied once is not requested again.
    expect(queries.filter(({ limit = 0 }) => limit !== 0)).toEqual([{ after: undefined, limit: -1 }]);
  });

  test('throws PERMISSION_DENIED if every list request is denied, whatever its page size', async () => {
    const requestPage = () => Promise.reject(denied());
    await expect(listPages({}, requestPage)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(listUnordered(requestPage)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });

  test('applies "after" and "limit" itself if the server ignores them, and stops sending them', async () => {
    const sorted = ['a', 'ab', 'b', '\uff5e', '\u{1f511}'];
    const queries: PageQuery[] = [];
    const requestPage = async (query: PageQuery) => {
      queries.push(query);
      const unknown = Object.keys(query).filter(name => query[name as keyof PageQuery] !== undefined);
      const warnings = unknown.length > 0 ? ignored(unknown.join(' ')) : null;
      return { data: { keys: sorted }, warnings } as unknown as Envelope<KeyList>;
    };
    const client = {};
    expect(await listPages(client, requestPage, { after: 'a', limit: 2 })).toEqual(['ab', 'b']);
    expect(await listPages(client, requestPage, { after: '\uff5e' })).toEqual(['\u{1f511}']);
    expect(await listPages(client, requestPage)).toEqual(sorted);
    expect(queries).toEqual([{ after: 'a', limit: 2 }, {}, {}]);
  });

  test('in its listUnordered variant returns every name, or throws PERMISSION_DENIED if the server limits the page size and ignores "after"', async () => {
    expect(await listUnordered(server(names).requestPage)).toEqual(names);
    expect(await listUnordered(server(names, 6).requestPage)).toEqual(names);
    for (const most of [5, 2]) {
      expect(await listUnordered(server(names, most).requestPage)).toEqual(names);
      const ignoringAfter: RequestPage = ({ limit }) => server(names, most).requestPage({ limit });
      await expect(listUnordered(ignoringAfter)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    }
  });
});

test('wrapInfo throws if a response that should be wrapped arrives unwrapped', () => {
  const info = { token: 't' };
  expect(wrapInfo({ wrap_info: info } as never)).toBe(info);
  expect(() => wrapInfo({ wrap_info: null } as never)).toThrow('arrived unwrapped, and was discarded');
  expect(() => wrapInfo(undefined)).toThrow('arrived unwrapped');
});
