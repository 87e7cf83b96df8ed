/** The manual's `withRetry` on Knex's own pool, with logins that end in a chosen order. */
import knex from 'knex';
import { expect, it, onTestFinished, vi } from 'vitest';
import { block } from './programs.ts';

const recipe = `${block('function onQueryError')} ${block('function withRetry')} return withRetry;`;
const withRetry = new Function('user', recipe)({ leaseId: '', reissue() {}, async ready() {} });
const rejected = Object.assign(new Error('password authentication failed'), { code: '28P01' });

it('succeeds if the retry gets the error of a slow login with the previous password', async () => {
  const db = knex({ client: 'pg', connection: {}, log: { warn() {} } });
  onTestFinished(() => db.destroy());
  const { client } = db;
  const logins: { resolve(connection: object): void; reject(error: Error): void }[] = [];
  client.acquireRawConnection = () => new Promise((resolve, reject) => logins.push({ resolve, reject }));
  client.destroyRawConnection = async () => {};
  const query = async (): Promise<void> => client.releaseConnection(await client.acquireConnection());
  const started = (count: number) => vi.waitFor(() => expect(logins.length).toBeGreaterThanOrEqual(count));

  // The first connection serves all three queries, so two logins are still running when the password changes.
  const earlier = Promise.all([query(), query(), query()]);
  await started(3);
  logins[0]?.resolve({});
  await earlier;
  const busy = await client.acquireConnection();

  const result = Promise.allSettled([withRetry(query)]);
  for (const login of logins.slice(1)) {
    await vi.waitFor(() => expect(client.pool.numPendingAcquires()).toBe(1));
    login.reject(rejected);
    await new Promise(setImmediate);
  }
  await client.releaseConnection(busy);
  for (const login of logins) login.resolve({});
  expect(await result).toMatchObject([{ status: 'fulfilled' }]);
});

it.each([
  ['a login that stays rejected', 3, rejected],
  ['any other error', 1, new Error('connection terminated')],
])('throws %s after %i attempts', async (_, attempts, error) => {
  const query = vi.fn().mockRejectedValue(error);
  await expect(withRetry(query)).rejects.toBe(error);
  expect(query).toHaveBeenCalledTimes(attempts);
});
