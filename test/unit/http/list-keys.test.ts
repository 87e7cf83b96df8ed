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

test('the names of a LIST are its keys', async () => {
  expect(await list({ data: { keys: ['a', 'b/'] } })).toEqual(['a', 'b/']);
});

test('a 404 without words is an empty list, one with words is an error', async () => {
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
  '%j is no list',
  async body => {
    await expect(list(body)).rejects.toMatchObject({ code: 'PROTOCOL' });
  },
);

const ignored = (names: string) => [`Endpoint ignored these unrecognized parameters: [${names}]`];

test('an empty list that came with a warning about paging is empty', async () => {
  expect(await list({ data: {}, warnings: ignored('limit') })).toEqual([]);
  await expect(list({ data: {}, warnings: ['something else'] })).rejects.toMatchObject({ code: 'PROTOCOL' });
});

describe('a list on a route with pages', () => {
  /** A server that sorts by code points and lets a policy allow so many names at a time. */
  function server(names: readonly string[], most = Number.POSITIVE_INFINITY) {
    const asked: PageQuery[] = [];
    const ask = async (query: PageQuery) => {
      asked.push(query);
      const { after, limit = 0 } = query;
      if (limit > most || (limit < 0 && most < 1000)) throw denied();
      const from = after === undefined ? 0 : names.indexOf(after) + 1;
      const keys = names.slice(from, from + Math.min(limit > 0 ? limit : names.length, most));
      if (keys.length === 0) await notFound();
      return { data: { keys } } as unknown as Envelope<KeyList>;
    };
    return { ask, asked };
  }

  function denied() {
    const fields = { errors: ['permission denied'], warnings: [], route: 'LIST /x', node: 'n' };
    return errorFromResponse({ ...fields, status: 403, requestId: undefined, attempts: 1 });
  }

  const names = ['a', 'b', 'c', 'd', 'e'];

  test('costs one request where no policy limits it', async () => {
    const { ask, asked } = server(names);
    expect(await listPages({}, ask)).toEqual(names);
    expect(asked).toEqual([{ after: undefined, limit: -1 }]);
  });

  test.each([1, 2, 3, 5, 6])('is whole where a policy allows %i at a time', async most => {
    const client = {};
    const { ask, asked } = server(names, most);
    expect(await listPages(client, ask)).toEqual(names);
    expect(await listPages(client, ask, { limit: 4 })).toEqual(names.slice(0, 4));
    expect(await listPages(client, ask, { after: 'b' })).toEqual(['c', 'd', 'e']);
    // What was refused once is not asked for again.
    expect(asked.filter(({ limit = 0 }) => limit !== 0)).toEqual([{ after: undefined, limit: -1 }]);
  });

  test('is denied when the pages are too', async () => {
    const ask = () => Promise.reject(denied());
    await expect(listPages({}, ask)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(listUnordered(ask)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });

  test('is cut here when the server knows no pages, which is asked once', async () => {
    const sorted = ['a', 'ab', 'b', '\uff5e', '\u{1f511}'];
    const asked: PageQuery[] = [];
    const ask = async (query: PageQuery) => {
      asked.push(query);
      const unknown = Object.keys(query).filter(name => query[name as keyof PageQuery] !== undefined);
      const warnings = unknown.length > 0 ? ignored(unknown.join(' ')) : null;
      return { data: { keys: sorted }, warnings } as unknown as Envelope<KeyList>;
    };
    const client = {};
    expect(await listPages(client, ask, { after: 'a', limit: 2 })).toEqual(['ab', 'b']);
    expect(await listPages(client, ask, { after: '\uff5e' })).toEqual(['\u{1f511}']);
    expect(await listPages(client, ask)).toEqual(sorted);
    expect(asked).toEqual([{ after: 'a', limit: 2 }, {}, {}]);
  });

  test('whose pages cannot be followed is whole or refused', async () => {
    expect(await listUnordered(server(names).ask)).toEqual(names);
    expect(await listUnordered(server(names, 6).ask)).toEqual(names);
    for (const most of [5, 2]) {
      expect(await listUnordered(server(names, most).ask)).toEqual(names);
      const ignoringAfter: RequestPage = ({ limit }) => server(names, most).ask({ limit });
      await expect(listUnordered(ignoringAfter)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    }
  });
});

test('an answer that was asked for wrapped and came unwrapped is refused', () => {
  const info = { token: 't' };
  expect(wrapInfo({ wrap_info: info } as never)).toBe(info);
  expect(() => wrapInfo({ wrap_info: null } as never)).toThrow('arrived unwrapped, and was discarded');
  expect(() => wrapInfo(undefined)).toThrow('arrived unwrapped');
});
