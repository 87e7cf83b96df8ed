import fc from 'fast-check';
import { expect, it } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { type ListResponse, type PageQuery, paginate } from '../../../src/http/response/paginate.ts';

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
    fc.asyncProperty(names, fc.integer({ min: 2, max: 5 }), async (stored, most) => {
      const { data } = await paginate(limited(stored, most));
      expect([data?.keys, Object.keys(data?.key_info ?? {})]).toEqual([stored, stored]);
    }),
  );
});

it('paginate returns all keys or throws, even if the server pages by stored names (a-b) but lists them in another form (a:b)', async () => {
  const show = (name: string): string => name.replace('-', ':');
  const statuses = new Set<string>();
  await fc.assert(
    fc.asyncProperty(names, fc.integer({ min: 1, max: 5 }), async (stored, most) => {
      const [outcome] = await Promise.allSettled([paginate(limited(stored, most, show))]);
      statuses.add(outcome.status);
      if (outcome.status === 'fulfilled') expect(outcome.value.data?.keys).toEqual(stored.map(show));
      else expect(outcome.reason.message).toContain('pagination_limit');
    }),
  );
  expect(statuses.size).toBe(2);
});
