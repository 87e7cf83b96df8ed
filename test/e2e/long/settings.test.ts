import { expect, it } from 'vitest';
import {
  areaNames,
  compareSettings,
  describeDifference,
  loadArea,
  untolerated,
} from '../../fidelity/settings/compare-settings.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('the fake', flavor => {
  it.each(areaNames)('accepts the same settings as a real server: %s', { timeout: 1_800_000 }, async name => {
    const area = await loadArea(name);
    const { requests, differences } = await compareSettings(flavor.id, area.cases);
    expect(requests).toBeGreaterThan(0);
    expect(untolerated(area, differences).map(describeDifference)).toEqual([]);
  });
});
