/** An operator does what an error or a next step says, twice, and does not fix its cause. */
import { expect, it } from 'vitest';
import { isVaultError } from '../../../../src/index.ts';
import { rehearseShares, unsealNode } from '../../../../src/lifecycle/index.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { bootstrapRows } from './bootstrap.ts';
import { dataRows } from './data.ts';
import { keyRows } from './keys.ts';
import { memberRows } from './members.ts';
import { restartRows } from './restarts.ts';
import { restoreRows } from './restore.ts';
import { type Row, Site, scheme } from './site.ts';

export const rows: readonly Row[] = [
  ...bootstrapRows,
  ...dataRows,
  ...keyRows,
  ...memberRows,
  ...restartRows,
  ...restoreRows,
];
const secret = { value: 'kept' };

export function testRow(row: Row, flavor: FakeFlavor): void {
  it(`on ${flavor}, the quorum, keys and data survive two reruns while ${row.cause}`, () =>
    followAdvice(row, flavor));
}

async function followAdvice(row: Row, flavor: FakeFlavor): Promise<void> {
  const site = new Site({ flavor, ...row.fake });
  const voters = site.fake.nodes.length;
  if (!row.isNew) {
    ({ keys: site.shares, rootToken: site.token } = site.fake.initAndUnseal({ shares: 3, threshold: 2 }));
    await writeSecret(site);
  }
  const operator = await row.arrange(site);
  for (const isRerun of [false, true, true]) {
    const said = await textOf(operator.run(isRerun));
    if (!isRerun) for (const words of row.advice.split('…')) expect(said).toContain(words);
    await operator.follow?.(said);
    if (!row.isNew && !row.isOutage) await expectService(site);
  }
  site.removeCause();
  await operator.finish?.();
  if (row.isNew) await writeSecret(site);
  await expectService(site);
  expect(site.fake.nodes.filter(({ voter }) => voter).length).toBeGreaterThanOrEqual(voters);
  await restartWithHeldShares(site);
  await expectService(site);
}

async function textOf(run: Promise<unknown>): Promise<string> {
  try {
    const { detail, nextSteps } = Object(await run);
    return [detail, nextSteps].flat().join('\n');
  } catch (error) {
    if (!isVaultError(error)) throw error;
    return error.message;
  }
}

async function writeSecret({ fake }: Site): Promise<void> {
  await fake.seed({
    mounts: { secret: { type: 'kv', options: { version: '2' } } },
    kv: { 'secret/app/db': secret },
  });
}

async function expectService(site: Site): Promise<void> {
  site.fake.clock.advance('30s');
  const leader = site.fake.leader();
  expect(leader, 'the leader').toBeDefined();
  const kv = site.direct(leader!.id).kv('secret');
  expect((await kv.get('app/db')).data).toEqual(secret);
  await kv.write('later', {});
}

/** Stops all voters at once, so that no key survives in memory. */
async function restartWithHeldShares(site: Site): Promise<void> {
  const { fake } = site;
  const leader = site.direct(fake.leader()!.id);
  let valid: readonly string[] = [];
  for (const shares of [site.shares, ...site.stores.map(({ keys }) => keys?.keys ?? [])]) {
    if (shares.length < scheme.secret_threshold) continue;
    if ((await rehearseShares(leader, shares, { takeOver: true })).proven.length > 0) valid = shares;
  }
  expect(valid.length, 'the valid shares that the operator holds').toBeGreaterThan(0);
  const voters = fake.nodes.filter(({ voter }) => voter);
  for (const { id } of voters) fake.kill(id);
  for (const { id } of voters) {
    fake.restart(id);
    await unsealNode(site.direct(id), valid);
  }
}
