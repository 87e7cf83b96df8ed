import { expect } from 'vitest';
import { findRootTokens, generateRootToken } from '../../../../../src/lifecycle/index.ts';
import { waitUntil } from '../../../../servers/index.ts';
import { describeWrites, readRecords, writtenSince } from '../evidence.ts';
import { bringBack, expectHealthy } from '../expect-healthy.ts';
import { type Row, settle, timeoutMs } from '../row.ts';
import { startWriter } from '../start-writer.ts';

const writes = { accessor: /^sys\/token\/accessor\//, token: /^sys\/token\/id\// };

export const rootToken: Row = {
  request: 'the last share for a root token',
  cluster: {},
  async run(cell) {
    const { cluster, aim, note } = cell;
    const { shares } = cluster;
    await using writer = await startWriter(cluster);
    const before = await readRecords(cluster);
    const cut = cluster.cut({ ...aim, request: /\/generate-root(-token)?\/update$/, nth: 2 });
    const generate = () => settle(cell, generateRootToken(cluster.client(cut), shares, { timeoutMs }));
    let { value: token, error } = await generate();
    await cut.over();
    if (cut.killed !== undefined) expect(await bringBack(cut.killed, shares)).toBe(true);
    const written = writtenSince(before, await readRecords(cluster));
    note(error === undefined ? 'between two writes: unknown' : describeWrites(written, writes));

    const warnsOfStrayToken =
      error?.message.includes('There may be a root token now that nobody has') === true;
    if (error !== undefined) {
      expect(error.code).not.toBe('SHARES_REJECTED');
      expect(error.message).toContain('run this again');
      ({ value: token, error } = await generate());
      expect(error).toBeUndefined();
    }
    const vault = cluster.client();
    const own = await vault.withToken(token).auth.token.lookupSelf();
    expect(own.policies).toEqual(['root']);
    const search = await settle(cell, findRootTokens(vault), () => 'findRootTokens resolved');
    if (search.error !== undefined) {
      expect(search.error.message).toContain('auth/token/tidy on the active node');
      await vault.withNode((await cluster.leader()).address).write('auth/token/tidy', {});
    }
    const found = search.value ?? (await waitUntil('the tidy has ended', () => findRootTokens(vault)));
    const strays = found.filter(({ accessor }) => accessor !== own.accessor);
    note(`${strays.length} stray root tokens`);
    if (!warnsOfStrayToken) expect(strays).toHaveLength(0);
    for (const { accessor } of strays) await vault.auth.token.revokeAccessor(accessor);
    await expectHealthy(cluster, shares);
    expect(await findRootTokens(vault)).toHaveLength(1);
    await writer.expectNothingLost();
  },
};
