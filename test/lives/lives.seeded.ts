/** `VAULT_LIFECYCLE_LIVES=5000` plays more lives, and `VAULT_LIFECYCLE_SEED` other ones. */
import { expect, it } from 'vitest';
import { fakeSite } from './fake-site.ts';
import { allSteps, playLives } from './play.ts';

const numRuns = Number(process.env['VAULT_LIFECYCLE_LIVES'] ?? 100);
const situations = [
  'bootstrap with outdated keys',
  'emergency login',
  'killed restore',
  'killed script',
  'node opened with earlier shares',
  'old shares destroyed',
  'restore across a migration',
  'restore across a rekey',
];

it(`${numRuns} lives of 30 steps keep the four laws, and meet every situation`, { timeout: numRuns * 10_000 }, async () => {
  const { 'whole life': whole, ...met } = await playLives({ site: fakeSite, numRuns });
  console.table(met);
  expect(whole).toBe(numRuns);
  expect(Object.keys(met).sort()).toEqual([...allSteps.map(({ name }) => name), ...situations].sort());
});
