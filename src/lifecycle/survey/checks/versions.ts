import { compareVersions } from '../../../core/compare-versions.ts';
import type { Check } from '../check.ts';
import { nameOf } from '../inspection.ts';

/** When the table below was last compared with the products' change logs. */
export const tableDate = '2026-10-26';

const defects = [
  { product: 'openbao', fixedIn: '2.5.2', what: 'sys/rotate/root can lose all key shares (GH-2619)' },
  { product: 'openbao', fixedIn: '2.5.3', what: 'anyone can block root token generation (CVE-2026-5807)' },
  { product: 'openbao', fixedIn: '2.6.2', what: 'standbys do not forward some writes (GH-3766, GH-3790)' },
  { product: 'vault', fixedIn: '1.20.0', what: 'anyone can cancel a rekey (CVE-2025-4656)' },
  { product: 'vault', fixedIn: '1.20.1', what: 'an audit device can be used to run code (CVE-2025-6000)' },
  {
    product: 'vault',
    fixedIn: '2.0.0',
    what: 'anyone can block rekeys and root token generation (CVE-2026-5807)',
  },
] as const;

export const versionChecks: readonly Check[] = [
  {
    id: 'VER-1',
    needs: 'every node',
    severity: 'high',
    title: 'No node runs a version with a known serious defect',
    advice: 'Take a snapshot. Then upgrade the standbys one by one, and the leader last.',
    run(it) {
      for (const node of it.nodes) {
        const version = /^\d+\.\d+\.\d+/.exec(node.version ?? '')?.[0];
        if (version === undefined) it.unknown('it did not report its version', node);
        for (const { product, fixedIn, what } of defects)
          if (version !== undefined && product === node.product && compareVersions(version, fixedIn) < 0)
            it.fail(`${nameOf(node)} runs ${node.version}; before ${fixedIn}, ${what}`);
      }
    },
  },
  {
    id: 'VER-2',
    needs: 'the cluster',
    severity: 'info',
    title: 'The list of known defects is recent',
    run(it) {
      if (it.daysSince(tableDate) > 180) it.unknown(`defects found after ${tableDate}; update this package`);
    },
  },
];
