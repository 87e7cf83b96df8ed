// Audits surveys of the fake, in which each AppRole has its own policy, a secret ID and a token.
import { auditCluster, type ClusterSurvey, surveyCluster } from '../src/lifecycle/survey/index.ts';
import { onFake, withoutPauses } from '../test/unit/lifecycle/survey/on-fake.ts';
import { median } from './shamir/measure.ts';

/** The path that the policy of a role may update. */
const cases: Readonly<Record<string, (role: string) => string>> = {
  'uses its own secrets': role => `transit/encrypt/${role}`,
  'also creates its own secret IDs': role => `auth/approle/role/${role}/secret-id`,
  "also creates every role's secret IDs": () => 'auth/approle/role/+/secret-id',
};

async function surveyOf(roles: number, pathOf: (role: string) => string): Promise<ClusterSurvey> {
  const { vault } = onFake(1, withoutPauses());
  await vault.sys.auth.enable('approle', { type: 'approle' });
  await vault.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  for (let number = 0; number < roles; number++) {
    const role = `app-${number}`;
    await vault.sys.policies.write(
      role,
      `path "secret/data/${role}/*" { capabilities = ["create", "read", "update"] }
       path "${pathOf(role)}" { capabilities = ["update"] }`,
    );
    await vault.write(`auth/approle/role/${role}`, { role_id: role, token_policies: [role] });
    await vault.write(`auth/approle/role/${role}/custom-secret-id`, { secret_id: role });
    await vault.write('auth/approle/login', { role_id: role, secret_id: role });
  }
  return await surveyCluster(vault, { lookUpTokens: true, timeoutMs: 600_000 });
}

function auditSeconds(survey: ClusterSurvey): number {
  const startMs = performance.now();
  auditCluster(survey);
  return (performance.now() - startMs) / 1000;
}

const rows: Record<string, string>[] = [];
for (const [name, pathOf] of Object.entries(cases)) {
  const row: Record<string, string> = { 'each role': name };
  for (const roles of [200, 2000]) {
    const survey = await surveyOf(roles, pathOf);
    row[`${roles} roles`] = `${median([survey, survey, survey].map(auditSeconds)).toFixed(2)} s`;
  }
  rows.push(row);
}
console.log(JSON.stringify(rows));
