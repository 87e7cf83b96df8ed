/**
 * Sends valid, invalid and empty settings to the fake and to a real server, and prints every difference.
 *
 *   npx tsx test/fidelity/settings/run.ts vault-2.0.1 [AREA] [PATTERN OF PATHS]
 */
import { flavorIdOf } from '../../servers/index.ts';
import { areaNames, compareSettings, describeDifference, loadArea, untolerated } from './compare-settings.ts';

const [server = 'openbao-2.7.2', only, pattern = ''] = process.argv.slice(2);

for (const name of only ? [only] : areaNames) {
  const area = await loadArea(name);
  const cases = area.cases.filter(({ path }) => new RegExp(pattern).test(path));
  const { requests, differences } = await compareSettings(flavorIdOf(server), cases);
  const counts: Record<string, number> = {};
  for (const difference of differences) {
    const isTolerated = area.tolerated?.some(rule => rule.matches(difference));
    const kind = isTolerated ? 'tolerated' : difference.kind;
    counts[kind] = (counts[kind] ?? 0) + 1;
    if (!isTolerated) console.log(describeDifference(difference));
  }
  console.log(`${server} ${name}: ${requests} requests, differences: ${JSON.stringify(counts)}`);
  if (untolerated(area, differences).length > 0) process.exitCode = 1;
}
