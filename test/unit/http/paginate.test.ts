import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { type ListResponse, type PageQuery, paginate } from '../../../src/http/response/paginate.ts';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { scriptedTransport } from './scripted-transport.ts';

/** A list under a `pagination_limit`. It compares `after` with the stored names, and returns them as `show` spells them. */
function limited(stored: readonly string[], most: number, show = (name: string) => name) {
  return async ({ after = '', limit = most }: PageQuery): Promise<ListResponse> => {
    if (limit < 0 || limit > most) throw new VaultError('PERMISSION_DENIED', 'permission denied');
    const keys = stored
      .filter(name => name > after)
      .slice(0, limit)
      .map(show);
    const data: ListResponse['data'] = { keys, key_info: Object.fromEntries(keys.map(key => [key, {}])) };
    return { data } as ListResponse;
  };
}

const names = fc.uniqueArray(fc.stringMatching(/^[a-f]-[a-f]$/)).map(all => all.sort());

it('paginate joins the pages of a sorted list, with their key_info', async () => {
  await fc.assert(
    fc.property(names, fc.integer({ min: 2, max: 5 }), async (stored, most) => {
      const { data } = await paginate(limited(stored, most));
      expect([data?.keys, Object.keys(data?.key_info ?? {})]).toEqual([stored, stored]);
    }),
  );
});

it('paginate returns all keys or throws, even if the server pages by stored names (a-b) but lists them in another form (a:b)', async () => {
  const show = (name: string): string => name.replace('-', ':');
  const statuses = new Set<string>();
  await fc.assert(
    fc.property(names, fc.integer({ min: 1, max: 5 }), async (stored, most) => {
      const [outcome] = await Promise.allSettled([paginate(limited(stored, most, show))]);
      statuses.add(outcome.status);
      if (outcome.status === 'fulfilled') expect(outcome.value.data?.keys).toEqual(stored.map(show));
      else expect(outcome.reason.message).toContain('pagination_limit');
    }),
  );
  expect(statuses.size).toBe(2);
});

const address = 'http://node1:8200';
const listed = { body: { request_id: 'id', data: { keys: ['db', 'mail'] } } };

it.each([
  [404, ['no mock for /v1/kv?list=true&limit=-1']],
  [404, ['no handler for route "kv?list=true&limit=-1"']],
  [404, []],
  [404, ['not found']],
  [400, ['bad request']],
  [405, ['the limit parameter is not allowed']],
  [400, ['unknown parameter: "limit"']],
])('a list is retried without its limit after a %d with the errors %j', async (status, errors) => {
  const transport = scriptedTransport(({ path }) =>
    path === '/v1/kv?list=true' ? listed : { status, body: { errors } },
  );
  expect((await new VaultClient({ address, transport }).list('kv')).data.keys).toEqual(['db', 'mail']);
});

it.each([
  [404, []],
  [404, ['no handler for route "parameters/limit"']],
  [400, ['limit exceeded']],
])('a list that gets a %d with the errors %j from a server is sent once', async (status, errors) => {
  const transport = scriptedTransport({ status, body: `${JSON.stringify({ errors })}\n` }, listed);
  await Promise.allSettled([new VaultClient({ address, transport }).list('kv')]);
  expect(transport.sent).toHaveLength(1);
});

it('an empty list takes one use of a token', async () => {
  const { url, transport, keys } = createFakeVault({ seed: 7 });
  const root = new VaultClient({ address: url, transport, token: keys.root });
  const { auth } = await root.write('auth/token/create', { num_uses: 5 });
  const vault = root.withToken(auth?.client_token);
  expect((await vault.list('secret/metadata/none')).data.keys).toEqual([]);
  expect((await vault.auth.token.lookupSelf()).num_uses).toBe(3);
});

/** Lists through a transport that throws for every limit, except that it may deny the request for all names. */
function listThroughWrapper(isLimited: boolean): Promise<ListResponse> {
  const transport = scriptedTransport(({ path }) => {
    if (path === '/v1/kv?list=true') return listed;
    if (isLimited && path.endsWith('limit=-1'))
      return { status: 403, body: { errors: ['permission denied'] } };
    throw new Error('the circuit is open');
  });
  return new VaultClient({ address, transport, retry: { attempts: 1 } }).list('kv');
}

it('a list fails if the transport throws', async () => {
  await expect(listThroughWrapper(false)).rejects.toThrow('the circuit is open');
});

it('a list is not cut short if the transport throws after a policy has denied the complete list', async () => {
  await expect(listThroughWrapper(true)).rejects.toThrow('the circuit is open');
});
