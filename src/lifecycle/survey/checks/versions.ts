import { hasChange } from '../../../cluster/version-changes.ts';
import { compareVersions } from '../../../core/compare-versions.ts';
import { isEnterprise } from '../../upgrade/versions.ts';
import type { Check } from '../check.ts';
import { type Inspection, nameOf } from '../inspection.ts';
import { defectsAsOf, knownDefects } from '../known-defects.ts';
import type { SurveyedNode } from '../types/survey.ts';

export const versionChecks: readonly Check[] = [
  {
    id: 'VER-1',
    needs: 'every node',
    severity: 'high',
    title: 'No node runs a version with a known serious defect',
    advice:
      'Take a snapshot. Then upgrade to the newest release: the standbys one by one, and the leader last.',
    run(it) {
      for (const node of it.nodes) checkVersion(it, node);
    },
  },
  {
    id: 'VER-2',
    needs: 'the cluster',
    severity: 'info',
    title: 'The list of known defects is recent',
    run(it) {
      const date = defectsAsOf[it.survey.product ?? 'vault'];
      if (it.daysSince(date) > 180) it.unknown(`defects found after ${date}; update this package`);
    },
  },
];

function checkVersion(it: Inspection, node: SurveyedNode): void {
  const { product, version = '' } = node;
  if (product === undefined || !/^\d+\.\d+\.\d+/.test(version)) {
    it.unknown('it did not report its version', node);
    return;
  }
  const getsBackports = product === 'openbao' || isEnterprise(version);
  for (const defect of knownDefects[product]) {
    const { fixedIn, unconfirmedBefore, what } = defect;
    if (hasChange(version, fixedIn) || (defect.isEnterprise && !isEnterprise(version))) continue;
    const fix = getsBackports ? fixedIn.find(one => compareVersions(version, one) < 0) : fixedIn.at(-1);
    if (unconfirmedBefore !== undefined && compareVersions(version, unconfirmedBefore) < 0)
      it.unknown(`whether ${version} has a defect that ${fix} fixes: ${what}`);
    else it.fail(`${nameOf(node)} runs ${version}; before ${fix}, ${what}`);
  }
  it.caveat(`the list of known defects is as of ${defectsAsOf[product]}; check for later advisories`);
}
