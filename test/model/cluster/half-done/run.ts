/**
 * Plays half-done histories, and prints each that breaks an invariant:
 * `npx tsx test/model/cluster/half-done/run.ts [--seed FIRST] [--count N] [--minutes N] [--server ID]`.
 */
import { parseArgs } from 'node:util';
import { messageOf } from '../../../../src/core/is-error.ts';
import { startTransitSeal } from '../../../e2e/live/transit-seal.ts';
import { type FlavorId, flavors } from '../../../servers/index.ts';
import { fakeSite } from '../fake-site.ts';
import { serverSite } from '../server-site.ts';
import { historyOf, playHalfDone } from './play.ts';

const text = { type: 'string' } as const;
const { values } = parseArgs({ options: { seed: text, count: text, minutes: text, server: text } });
const first = Number(values.seed ?? 1);
const count = Number(values.count ?? (values.minutes ? Number.POSITIVE_INFINITY : 1));
const flavor = values.server === undefined ? undefined : flavors[values.server as FlavorId];
const startedMs = Date.now();
const minutes = (): number => (Date.now() - startedMs) / 60_000;

// Procedures warn of much in these states, and the verdict does not depend on it.
process.removeAllListeners('warning');
const kms = flavor && (await startTransitSeal(flavor));
const counts: Record<string, number> = {};
let played = 0;
let failed = 0;
for (; played < count && minutes() < Number(values.minutes ?? Number.POSITIVE_INFINITY); played++) {
  const seed = first + played;
  try {
    const site = flavor && kms ? await serverSite(flavor, kms) : await fakeSite(seed);
    const { met } = await playHalfDone(site, await historyOf(seed));
    for (const name of new Set(met)) counts[name] = (counts[name] ?? 0) + 1;
  } catch (error) {
    failed++;
    console.log(messageOf(error));
  }
}
console.table(counts);
console.log(`${played} histories in ${minutes().toFixed(1)} minutes, of which ${failed} failed`);
await kms?.stop();
// A killed script never ends, and may hold a timer.
process.exit(failed > 0 ? 1 : 0);
