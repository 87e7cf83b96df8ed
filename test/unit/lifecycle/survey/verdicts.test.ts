// @module-tag heavy

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { emergencyPlan } from '../../../../src/lifecycle/bootstrap/emergency-login.ts';
import {
  type AuditOptions,
  auditCluster,
  type ClusterSurvey,
  surveyCluster,
  surveyPolicy,
} from '../../../../src/lifecycle/survey/index.ts';
import { lintPolicy } from '../../../../src/policy/index.ts';
import { finding } from './findings.ts';
import { onFake, withoutPauses } from './on-fake.ts';

/** A survey of three OpenBao 2.7.2 nodes, from the first release with `surveyCluster`. */
const stored: ClusterSurvey = JSON.parse(
  readFileSync(new URL('fixtures/released-survey.json', import.meta.url), 'utf8'),
);
const allow = (path: string, capability = 'update') => ({
  policy: `path "${path}" { capabilities = ["${capability}"] }`,
});
const commands = ({ fix = '' }: { fix: string | undefined }): string[] =>
  fix.split('\n').filter(line => !line.startsWith('#'));

async function auditAfter(writes: Readonly<Record<string, object>>, options?: AuditOptions) {
  const { vault } = onFake(1, withoutPauses());
  await vault.write('sys/auth/approle', { type: 'approle' });
  for (const [path, body] of Object.entries(writes)) await vault.write(path, body);
  const findings = auditCluster(
    await surveyCluster(vault, { timeoutMs: 60_000, lookUpTokens: true }),
    options,
  );
  return (id: string) => finding(findings, id);
}

it('auditCluster accepts a survey saved by an earlier release, and rates checks that lack data as unknown', () => {
  expect(Object.fromEntries(auditCluster(stored).map(({ id, result }) => [id, result]))).toMatchObject({
    'SEAL-4': 'pass',
    'APR-1': 'fail',
    'QTA-1': 'fail',
    'APR-3': 'unknown',
    'MNT-2': 'unknown',
  });
  expect(finding(auditCluster(stored), 'APR-4').evidence[0]).toMatch(/role\/admin lasts \d+h/);
});

it.each(['https://0.0.0.0:8200', 'https://[::]:8200', 'https://[0:0:0:0:0:0:0:0]', 'https://:8200'])(
  'auditCluster reports %s in the HA status as an api_addr that other hosts cannot reach (TLS-4)',
  api_address => {
    const value = stored.haNodes.value?.map(node => ({ ...node, api_address })) ?? [];
    expect(finding(auditCluster({ ...stored, haNodes: { value } }), 'TLS-4').evidence[0]).toContain(
      'other hosts cannot connect to',
    );
  },
);

it('without raft, the check that every node is unsealed (SEAL-4) is unknown unless every HA node was surveyed', () => {
  const consul = { ...stored, storage: 'consul', members: { value: null } };
  expect(finding(auditCluster(consul), 'SEAL-4').result).toBe('pass');
  expect(finding(auditCluster({ ...consul, nodes: stored.nodes.slice(1) }), 'SEAL-4').result).toBe('unknown');
});

it.each([[['Admin']], [[]]])(
  'auditCluster comments out suggested commands that could lock out an administrator (adminPolicies %j)',
  async adminPolicies => {
    const of = await auditAfter(
      {
        'sys/policies/acl/admin': allow('*'),
        'auth/approle/role/admin': { token_policies: 'ADMIN' },
        'auth/approle/role/open': {
          token_policies: 'admin',
          bind_secret_id: false,
          token_bound_cidrs: '0.0.0.0/0',
        },
        'auth/approle/role/web': {},
        'auth/token/roles/admin': { allowed_policies: 'admin', token_period: '1h' },
      },
      { adminPolicies },
    );
    const found = ['APR-1', 'APR-2', 'APR-3', 'TOK-1', 'TOK-2', 'TOK-4'].map(of);
    expect(found.flatMap(commands)).toEqual([
      'bao write auth/approle/role/web secret_id_ttl=720h',
      'bao write auth/approle/role/web secret_id_num_uses=1',
    ]);
    for (const { fix } of found)
      expect(fix).toContain('\n# Only if every administrator has another way to log in: bao ');
  },
);

it('auditCluster comments out suggested commands that would limit the secret IDs of a break-glass role that also has the default policy', async () => {
  const [name, policy] = Object.entries(emergencyPlan.policies ?? {})[0] ?? [];
  const of = await auditAfter({
    [`sys/policies/acl/${name}`]: { policy },
    'auth/approle/role/emergency': { token_policies: name },
  });
  for (const found of [of('APR-1'), of('APR-2')]) {
    expect(commands(found)).toEqual([]);
    expect(found.fix).toContain('# Only if there is another login that may generate a root token: bao ');
  }
});

it('auditCluster comments out its command to upgrade a KV v1 mount, which could bypass a deny rule (MNT-1)', async () => {
  const found = (await auditAfter({ 'sys/mounts/old': { type: 'kv' } }))('MNT-1');
  expect(commands(found)).toEqual([]);
  expect(found.fix).toMatch(/^# Only if .*"deny".*: bao kv enable-versioning -- old\/$/m);
});

it.each([
  ['admin/secret-id', [], 'fail'],
  ['+/secret-id*', [], 'fail'],
  ['admin/custom-secret-id', [], 'fail'],
  ['web/secret-id', [], 'pass'],
  ['web/secret-id', ['app'], 'fail'],
])(
  "auditCluster checks whether a policy can create an admin role's secret ID (path role/%s, extra adminPolicies %j: %s)",
  async (path, more, result) => {
    const of = await auditAfter(
      {
        'sys/policies/acl/admin': allow('*'),
        'sys/policies/acl/ci': allow(`auth/approle/role/${path}`),
        'auth/approle/role/admin': { token_policies: 'Admin', token_max_ttl: '1h' },
        'auth/approle/role/web': { token_policies: 'app', token_max_ttl: '1h' },
        'auth/approle/role/ci': { token_policies: 'ci', token_max_ttl: '1h' },
        'auth/token/roles/ci': { allowed_policies: 'ci' },
      },
      { adminPolicies: ['admin', ...more] },
    );
    expect(['POL-1', 'APR-4', 'TOK-4'].map(id => of(id).result)).toEqual([result, result, result]);
  },
);

it('auditCluster reports a policy that can create a secret ID for an admin role in a child namespace', async () => {
  const of = await auditAfter(
    {
      'sys/namespaces/shop': {},
      'shop/sys/auth/approle': { type: 'approle' },
      'shop/auth/approle/role/admin': { token_policies: 'admin' },
      'sys/policies/acl/ci': allow('+/auth/approle/role/+/secret-id'),
    },
    { adminPolicies: ['shop/admin'] },
  );
  expect(of('POL-1').evidence[0]).toContain('a new secret ID of shop/auth/approle/role/admin');
});

it.each([
  [{ state: 'sealed' }, 'unknown'],
  [{ state: 'unreachable', id: undefined }, 'unknown'],
  [{}, 'pass'],
] as const)(
  'if autopilot is healthy but a node was surveyed as %j, member health (RFT-3) is %s',
  (change, result) => {
    const nodes = stored.nodes.map(node => (node === stored.nodes[2] ? { ...node, ...change } : node));
    expect(finding(auditCluster({ ...stored, nodes }), 'RFT-3').result).toBe(result);
  },
);

it('the member health audit (RFT-3) ignores an unreachable node of the client that is not a raft member', () => {
  const unreachable = stored.nodes
    .slice(2)
    .map(node => ({ ...node, id: undefined, state: 'unreachable' as const }));
  expect(finding(auditCluster({ ...stored, nodes: [...stored.nodes, ...unreachable] }), 'RFT-3').result).toBe(
    'pass',
  );
});

it.each([
  [12, 'pass'],
  [48, 'unknown'],
])('auditCluster rates a backup and restore drill dated %i h in the future as %s', async (hours, result) => {
  const survey = await surveyCluster(onFake(1, withoutPauses()).vault, {
    timeoutMs: 60_000,
    lookUpTokens: true,
  });
  const mark = survey.settings.value?.keyMark?.value;
  const at = new Date(Date.parse(survey.at) + hours * 3_600_000).toISOString();
  const backups = { backups: [{ clusterId: survey.clusterId, takenAt: at, mark }] };
  const findings = auditCluster(survey, { backups, lastDrillAt: at } as unknown as AuditOptions);
  expect(['BKP-1', 'BKP-2'].map(id => finding(findings, id).result)).toEqual([result, result]);
});

it.each(['vault', 'openbao'] as const)(
  "auditCluster on %s gives that product's instructions for adding an audit device (AUD-1, AUD-2)",
  product => {
    const device = {
      path: 'a/',
      type: 'file',
      target: 'discard',
      logRaw: false,
      hmacAccessor: true,
      hasPrefix: false,
    };
    const findings = auditCluster({ ...stored, product, auditDevices: { value: [device] } });
    for (const id of ['AUD-1', 'AUD-2']) {
      const { fix = '' } = finding(findings, id);
      expect([fix.includes('OpenBao'), fix.includes('audit enable')]).toEqual([
        product === 'openbao',
        product === 'vault',
      ]);
    }
  },
);

it('auditCluster suggests deleting an audit device with log_raw only if another device remains (AUD-3)', () => {
  const raw = { path: 'raw/', type: 'file', target: 'a', logRaw: true, hmacAccessor: true, hasPrefix: false };
  const fixOf = (...value: (typeof raw)[]) =>
    commands(finding(auditCluster({ ...stored, product: 'vault', auditDevices: { value } }), 'AUD-3'));
  expect(fixOf(raw)).toEqual([]);
  expect(fixOf(raw, { ...raw, logRaw: false })).toEqual(['vault delete sys/audit/raw/']);
});

it('the autopilot command that auditCluster suggests (RFT-5) does not lower min_quorum or the dead-server threshold', async () => {
  const of = await auditAfter({
    'sys/storage/raft/autopilot/configuration': { min_quorum: 5, dead_server_last_contact_threshold: '72h' },
  });
  expect(of('RFT-5').fix).toContain('-min-quorum=5 -dead-server-last-contact-threshold=72h');
});

it('auditCluster fails a role whose two policies are harmless alone but grant admin privileges together', async () => {
  const of = await auditAfter({
    'sys/policies/acl/a': allow('auth/token/create'),
    'sys/policies/acl/b': allow('auth/token/create', 'sudo'),
    'auth/approle/role/web': { token_policies: 'a,b', token_max_ttl: '1h' },
    'auth/token/roles/web': { allowed_policies: 'a,b' },
  });
  expect(['POL-1', 'APR-4', 'TOK-4'].map(id => of(id).result)).toEqual(['pass', 'fail', 'fail']);
});

it('auditCluster exempts a policy in a namespace only if adminPolicies names it with that namespace', async () => {
  const writes = { 'sys/namespaces/shop': {}, 'shop/sys/policies/acl/admin': allow('*') };
  expect((await auditAfter(writes, { adminPolicies: ['admin'] }))('POL-1').result).toBe('fail');
  expect((await auditAfter(writes, { adminPolicies: ['shop/admin'] }))('POL-1').result).toBe('pass');
});

it('auditCluster compares limits.loginHours with the token_max_ttl of a role, not its token_ttl', async () => {
  const writes = { 'auth/approle/role/web': { token_ttl: '5m', token_max_ttl: '72h' } };
  expect((await auditAfter(writes))('APR-4')).toMatchObject({ result: 'fail', severity: 'medium' });
  expect((await auditAfter(writes, { limits: { loginHours: 72 } }))('APR-4').result).toBe('pass');
});

it('surveyPolicy grants no capability that allows privilege escalation', () => {
  expect(
    lintPolicy(surveyPolicy({ lookUpTokens: true })).filter(({ rule }) => rule === 'escalation'),
  ).toEqual([]);
});

it.each([
  [{ mounts: Promise.resolve({}) }, 'not an array or a promise'],
  [{ namespaces: ['shop'] }, 'not an array or a promise'],
  [{ authMethods: { ci: null } }, 'needs a type'],
  [{ mounts: { '+': 'pki' } }, 'cannot name exactly'],
  [{ namespaces: { '*': {} } }, 'cannot name exactly'],
])('surveyPolicy rejects the invalid options %o', (options, message) => {
  expect(() => surveyPolicy(options as object)).toThrow(message);
});
