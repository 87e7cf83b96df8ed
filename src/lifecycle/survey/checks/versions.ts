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
    run(view) {
      for (const node of view.nodes) checkVersion(view, node);
    },
  },
  {
    id: 'VER-2',
    needs: 'the cluster',
    severity: 'info',
    title: 'The list of known defects is recent',
    run(view) {
      const date = defectsAsOf[view.survey.product ?? 'vault'];
      if (view.daysSince(date) > 180) view.unknown(`defects found after ${date}; update this package`);
    },
  },
];

function checkVersion(view: Inspection, node: SurveyedNode): void {
  const { product, version = '' } = node;
  if (product === undefined || !/^\d+\.\d+\.\d+/.test(version)) {
    view.unknown('it did not report its version', node);
    return;
  }
  const getsBackports = product === 'openbao' || isEnterprise(version);
  for (const defect of knownDefects[product]) {
    const { fixedIn, what } = defect;
    if (hasChange(version, fixedIn) || (defect.isEnterprise && !isEnterprise(version))) continue;
    const fix = getsBackports ? fixedIn.find(one => compareVersions(version, one) < 0) : fixedIn.at(-1);
    view.fail(`${nameOf(node)} runs ${version}; before ${fix}, ${what}`);
  }
  view.caveat(`the list of known defects is as of ${defectsAsOf[product]}; check for later advisories`);
}
