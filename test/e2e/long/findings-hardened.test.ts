import { expect, it } from 'vitest';
import { auditCluster, surveyCluster } from '../../../src/lifecycle/survey/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { serious } from '../../unit/lifecycle/survey/findings.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { bootstrapHardened } from './bootstrap-hardened.ts';

describeOnServers('a cluster from bootstrapCluster and renderServerConfig', flavor => {
  it('has no critical or high finding that a setting could fix', { timeout: 300_000 }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const vault = cluster.vault.withToken((await bootstrapHardened(cluster)).token);
    const options = { adminPolicies: ['admin'], expectedMembers: cluster.nodes.map(({ id }) => id) };

    // Standbys learn of the token a moment later.
    await expect
      .poll(
        async () => {
          const survey = await surveyCluster(vault, { lookUpTokens: true, timeoutMs: 60_000 });
          return {
            serious: serious(auditCluster(survey, options)),
            unseen: survey.unseen.filter(({ code }) => code !== 'UNSUPPORTED_BY_SERVER'),
          };
        },
        { timeout: 60_000, interval: 1000 },
      )
      // Every tested version has a known defect, and no setting makes Vault 1 require a token for a rekey.
      .toEqual({ serious: flavor.version.startsWith('1.') ? ['KEY-3', 'VER-1'] : ['VER-1'], unseen: [] });
  });
});
