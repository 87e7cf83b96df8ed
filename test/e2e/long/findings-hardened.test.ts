import { expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { auditCluster, surveyCluster, surveyPolicy } from '../../../src/lifecycle/survey/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { serious } from '../../unit/lifecycle/survey/findings.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';

describeOnServers('a cluster of bootstrapCluster and renderServerConfig', flavor => {
  it('has no critical or high finding that a setting could mend', { timeout: 300_000 }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    let login = { role_id: '', secret_id: '' };
    const admin = async (vault: VaultClient): Promise<VaultClient> =>
      vault.withToken((await vault.auth.approle().login(login)).client_token);
    await cluster.bootstrap({
      policies: {
        admin: 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }',
        survey: surveyPolicy({ lookUpTokens: true }),
      },
      appRoles: {
        approle: {
          admin: {
            token_policies: ['admin'],
            token_ttl: '1h',
            token_max_ttl: '8h',
            secret_id_ttl: '24h',
            secret_id_bound_cidrs: ['127.0.0.1/32'],
          },
        },
      },
      deliver({ role_id, secret_id }) {
        login = { role_id, secret_id };
      },
      admin,
    });
    const { auth } = await (await admin(cluster.vault)).write('auth/token/create', { policies: ['survey'] });
    const vault = cluster.vault.withToken(auth?.client_token);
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
      // Vault 1 cannot be told to ask for a token before a rekey.
      .toEqual({ serious: flavor.version.startsWith('1.') ? ['KEY-3', 'VER-1'] : [], unseen: [] });
  });
});
