// @module-tag heavy

import { expect, it } from 'vitest';
import { emergencyPlan } from '../../../../src/lifecycle/bootstrap/emergency-login.ts';
import {
  type AuditOptions,
  auditCluster,
  type ClusterSurvey,
  surveyCluster,
} from '../../../../src/lifecycle/survey/index.ts';
import { finding } from './findings.ts';
import { onFake, withoutPauses } from './on-fake.ts';
import { appRoleMethod, jwtMethod } from './random-roles.ts';

const thorough = { lookUpTokens: true, timeoutMs: 60_000 };
const role = 'auth/approle/role/web';
const limited = { secret_id_ttl: '1h', secret_id_num_uses: 1, token_max_ttl: '1h' };
const aboutIssued = ['APR-1', 'APR-2', 'APR-4', 'AUT-2', 'AUT-3', 'POL-3', 'TOK-3', 'TOK-4', 'BKP-1'];

async function withRole(fields: object = limited) {
  const { cluster, vault } = onFake(1, withoutPauses());
  await vault.write('sys/mounts/kv', { type: 'kv-v2' });
  for (const type of ['approle', 'jwt']) await vault.write(`sys/auth/${type}`, { type });
  await vault.write(role, fields);
  await vault.write(`${role}/secret-id`);
  return { cluster, vault };
}

function results(survey: ClusterSurvey, ids: readonly string[], options?: AuditOptions): string[] {
  const findings = auditCluster(survey, options);
  return ids.map(id => finding(findings, id).result);
}

it('auditCluster rates issued tokens and secret IDs as unknown if the survey lacks lookUpTokens or is from an older release', async () => {
  const { cluster, vault } = await withRole();
  await vault.write('auth/jwt/config', jwtMethod.config);
  await vault.write('auth/jwt/role/ci', { ...jwtMethod.role('ci'), token_max_ttl: '1h' });
  await vault.write('auth/jwt/login', jwtMethod.login('ci'));
  await vault.write(`${role}-2`, { ...appRoleMethod.role('web-2'), token_max_ttl: '1h' });
  await vault.write('auth/approle/login', appRoleMethod.login('web-2'));
  const complete = await surveyCluster(vault, thorough);
  const backup = {
    clusterId: complete.clusterId,
    takenAt: complete.at,
    mark: complete.settings.value?.keyMark?.value,
  };
  const options = { backups: { backups: [backup] } } as unknown as AuditOptions;
  expect(results(complete, aboutIssued, options)).toEqual(aboutIssued.map(() => 'pass'));

  cluster.requests.clear();
  const plain = await surveyCluster(vault, { timeoutMs: 60_000 });
  expect(cluster.requests.match({ path: /secret-id|snapshot|accessor/ })).toEqual([]);
  const older = JSON.parse(JSON.stringify(complete), (key, value) =>
    ['secretIds', 'issuedTokens', 'keyMark'].includes(key) ? undefined : value,
  );
  for (const survey of [plain, older])
    expect(results(survey, aboutIssued, options)).toEqual(aboutIssued.map(() => 'unknown'));

  const withoutGeneration = {
    backups: { backups: [{ ...backup, mark: undefined }] },
  } as unknown as AuditOptions;
  expect(results(complete, ['BKP-1'], withoutGeneration)).toEqual(['unknown']);
});

it('without lookUpTokens, auditCluster passes the AppRole token check (APR-4) if no tokens are leased, but rates the other token checks (AUT-2, TOK-4) as unknown', async () => {
  const { vault } = await withRole();
  const survey = await surveyCluster(vault, { timeoutMs: 60_000 });
  expect(results(survey, ['APR-4', 'AUT-2', 'TOK-4'])).toEqual(['pass', 'unknown', 'unknown']);
});

it('surveyCluster looks up at most 1000 secret IDs across all roles, and lists the rest as not read, in "unseen"', {
  timeout: 120_000,
}, async () => {
  const { cluster, vault } = await withRole();
  await vault.write(`${role}-2`, limited);
  for (let count = 0; count < 1000; count++) await vault.write(`${role}-2/secret-id`);
  cluster.requests.clear();
  const survey = await surveyCluster(vault, thorough);
  expect(cluster.requests.match({ path: /secret-id-accessor/ })).toHaveLength(1000);
  expect(results(survey, ['APR-1', 'APR-2'])).toEqual(['unknown', 'unknown']);
  expect(survey.unseen).toContainEqual(
    expect.objectContaining({ reason: expect.stringContaining('limit of 1000') }),
  );
});

it.each([
  [204, undefined, 'pass'],
  [403, { errors: ['permission denied'] }, 'unknown'],
  [200, { data: {} }, 'unknown'],
])(
  'if a secret ID lookup gets status %d with the body %j, auditCluster rates secret ID expiry as "%s"',
  async (status, body, result) => {
    const { cluster, vault } = await withRole();
    cluster.faults.on({ path: /secret-id-accessor/ }).respond(status, body);
    expect(results(await surveyCluster(vault, thorough), ['APR-1'])).toEqual([result]);
  },
);

it('auditCluster rates the tokens of a role unknown if they are batch tokens, which no API lists', async () => {
  const { vault } = await withRole({ ...limited, token_type: 'batch' });
  await vault.write('auth/token/roles/ci', {
    allowed_policies: 'app',
    token_type: 'batch',
    orphan: true,
    renewable: false,
  });
  expect(results(await surveyCluster(vault, thorough), ['APR-4', 'POL-3', 'TOK-4'])).toEqual(
    Array(3).fill('unknown'),
  );
});

const [emergencyPolicy = ''] = Object.values(emergencyPlan.policies ?? {});

it.each([
  ['only generate a root token', emergencyPolicy, 'pass'],
  ['also read a secret', `${emergencyPolicy}path "kv/data/a" { capabilities = ["read"] }`, 'fail'],
  ['use a wildcard', 'path "sys/generate-root*" { capabilities = ["update"] }', 'fail'],
  ['not generate a root token', 'path "auth/token/lookup-self" { capabilities = ["read"] }', 'fail'],
])(
  'auditCluster exempts an AppRole as break-glass only if it is limited to root generation: its policy may %s',
  async (_, policy, result) => {
    for (const [name, policyName] of [
      ['emergency', 'emergency-generate-root'],
      ['other', 'other'],
    ]) {
      const { vault } = await withRole();
      await vault.write(`sys/policies/acl/${policyName}`, { policy });
      await vault.write(`sys/auth/${name}`, { type: 'approle' });
      await vault.write(`auth/${name}/role/${name}`, {
        token_policies: policyName,
        token_no_default_policy: true,
      });
      await vault.write(`auth/${name}/role/${name}/secret-id`);
      expect(results(await surveyCluster(vault, thorough), ['APR-1', 'APR-2', 'APR-4'])).toEqual(
        Array(3).fill(result),
      );
    }
  },
);
