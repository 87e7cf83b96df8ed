import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { allChecks } from '../../../../src/lifecycle/survey/audit-cluster.ts';
import {
  type AuditOptions,
  auditCluster,
  type ClusterSurvey,
  type SurveyedNode,
  surveyCluster,
} from '../../../../src/lifecycle/survey/index.ts';
import { defectsAsOf } from '../../../../src/lifecycle/survey/known-defects.ts';
import { lintPolicy } from '../../../../src/policy/index.ts';
import { finding } from './findings.ts';
import { onFake } from './on-fake.ts';

let survey: ClusterSurvey;
const withNodes = (change: Partial<SurveyedNode>): ClusterSurvey => ({
  ...survey,
  nodes: survey.nodes.map(node => ({ ...node, ...change })),
});
beforeAll(async () => {
  survey = {
    ...(await surveyCluster(onFake().vault, { timeoutMs: 60_000 })),
    at: '2027-03-31T23:00:00.000Z',
  };
}, 120_000);

it('docs/findings.md has exactly one section for each check of auditCluster, with its title and severity', () => {
  const page = readFileSync(new URL('../../../../docs/findings.md', import.meta.url), 'utf8');
  const sections = [...page.matchAll(/^### (.+)\n\n\*\*(.+)\*\* \((\w+)\)\n\n\S/gm)].map(match =>
    match.slice(1),
  );
  expect(sections).toEqual(allChecks().map(({ id, title, severity }) => [id, title, severity]));
});

it('auditCluster lists failed checks first, by severity, each with what was observed and how to fix it', () => {
  const findings = auditCluster(survey);
  const failed = findings.filter(({ result }) => result === 'fail');
  expect(findings.slice(0, failed.length)).toEqual(failed);
  expect([...new Set(failed.map(({ severity }) => severity))]).toEqual(['critical', 'high', 'medium', 'low']);
  expect(failed.filter(({ evidence, fix }) => evidence.length === 0 || !fix)).toEqual([]);
});

it('auditCluster passes no check that needs a server response if the cluster is unreachable', async () => {
  const { cluster, vault } = onFake();
  for (const { id } of cluster.nodes) cluster.kill(id);
  const findings = auditCluster(await surveyCluster(vault));
  expect(findings[0]?.id).toBe('NODE-2');
  expect(findings.filter(({ id, result }) => result === 'pass' && id !== 'VER-2')).toEqual([]);
});

it('auditCluster marks a failed check as ignored only until the end of the ignore rule\'s "until" day', () => {
  const until = (day: string) =>
    finding(auditCluster(survey, { ignore: [{ id: 'AUD-1', reason: 'a lab', until: day }] }), 'AUD-1');
  expect(until('2027-03-31')).toMatchObject({ result: 'fail', ignored: { reason: 'a lab' } });
  expect(until('2027-03-30').ignored).toBeUndefined();
  expect(until('2027-03-30').evidence).toContain('it was ignored until 2027-03-30T23:59:59.999Z: a lab');
});

it.each([
  [{ ignore: [{ id: 'AUD-99', reason: 'a', until: '2027-01-01' }] }, 'ignore[0].id'],
  [{ ignore: [{ id: 'AUD-1', reason: ' ', until: '2027-01-01' }] }, 'ignore[0].reason'],
  [{ ignore: [{ id: 'AUD-1', reason: 'a' }] }, 'ignore[0].until'],
  [{ ignore: [{ id: 'AUD-1', reason: 'a', until: '2027-02-30' }] }, 'ignore[0].until'],
  [{ ignore: [null] }, 'ignore[0].id'],
  [{ expectedMembers: 'node1' }, 'expectedMembers'],
  [{ limits: { lease: 1 } }, 'is not a limit'],
  [{ limits: { leases: -1 } }, 'limits.leases'],
  [{ limits: { loginHours: 0 } }, 'limits.loginHours'],
  [{ backups: [] }, 'listBackups'],
])('auditCluster rejects the invalid options %j', (options, message) => {
  expect(() => auditCluster(survey, options as unknown as AuditOptions)).toThrow(message);
});

it('a name from the server cannot inject terminal escapes or shell commands into a finding of auditCluster', () => {
  const device = {
    path: "a\n\x1b[2J'b",
    type: 'file',
    target: 'x',
    logRaw: true,
    hmacAccessor: true,
    hasPrefix: false,
  };
  const { evidence, fix } = finding(auditCluster({ ...survey, auditDevices: { value: [device] } }), 'AUD-3');
  expect(evidence).toEqual(["the device a\\u{a}\\u{1b}[2J'b has log_raw"]);
  expect(fix?.split('\n').slice(1)).toEqual([
    "# Only if another device keeps a log: bao delete 'sys/audit/a\\u{a}\\u{1b}[2J'\\''b'",
  ]);
});

it.each([
  ['openbao', '2.5.1', 'fail'],
  ['openbao', '2.6.2', 'fail'],
  ['openbao', '2.6.5', 'fail'],
  ['openbao', '2.6.6', 'pass'],
  ['openbao', '2.7.0', 'fail'],
  ['openbao', '2.7.2', 'fail'],
  ['openbao', '2.7.3', 'pass'],
  ['openbao', '2.10.0', 'pass'],
  ['vault', '1.21.4+ent', 'fail'],
  ['vault', '2.0.1', 'fail'],
  ['vault', '2.1.1', 'fail'],
  ['vault', '2.1.2', 'fail'],
  ['vault', '2.2.0', 'fail'],
  ['vault', '2.2.1', 'fail'],
  ['vault', '2.2.1+ent', 'fail'],
  ['vault', '2.2.2', 'pass'],
  ['vault', '2.2.2+ent', 'pass'],
  ['vault', undefined, 'unknown'],
] as const)('the audit for known defects (VER-1) rates %s %s as "%s"', (product, version, result) => {
  expect(finding(auditCluster(withNodes({ product, version })), 'VER-1').result).toBe(result);
});

it.each([
  ['openbao', '2.5.5', '2.6.3'],
  ['openbao', '2.6.2', '2.6.3'],
  ['openbao', '2.6.3', undefined],
  ['openbao', '2.7.0', undefined],
  ['vault', '1.20.16+ent', '1.20.17'],
  ['vault', '1.20.17+ent', undefined],
  ['vault', '1.21.11+ent.hsm', '1.21.12'],
  ['vault', '1.21.4', '2.1.2'],
  ['vault', '2.0.4+ent', '2.1.2'],
] as const)(
  'for the code execution through a snapshot, VER-1 refers %s %s to the fix in %s',
  (product, version, fix) => {
    const { evidence } = finding(auditCluster(withNodes({ product, version })), 'VER-1');
    expect(/before (\S+), a restored snapshot/.exec(evidence.join())?.[1]).toBe(fix);
  },
);

it.each([
  ['2.1.1', 'CVE-2026-105820', false],
  ['2.1.1+ent', 'CVE-2026-105820', true],
  ['1.19.25+ent', 'CVE-2026-92735', false],
  ['1.19.25+ent', 'CVE-2026-92738', true],
  ['1.20.99+ent', 'CVE-2026-92735', true],
  ['1.21.14+ent', 'CVE-2026-92735', false],
  ['1.21.12+ent', 'before 1.21.13, another policy name', true],
  ['1.21.13+ent', 'another policy name', false],
  ['1.19.24+ent', 'another policy name', false],
] as const)('for Vault %s, VER-1 names %s: %s', (version, id, expected) => {
  const { evidence } = finding(auditCluster(withNodes({ product: 'vault', version })), 'VER-1');
  expect(evidence.join().includes(id)).toBe(expected);
});

it.each(['openbao', 'vault'] as const)(
  'a pass of VER-1 states the date of the list for %s, from which VER-2 counts',
  product => {
    const after = (days: number) => {
      const at = new Date(Date.parse(defectsAsOf[product]) + days * 86_400_000).toISOString();
      return auditCluster({ ...withNodes({ product, version: '9.0.0' }), product, at });
    };
    expect(finding(after(0), 'VER-1')).toMatchObject({
      result: 'pass',
      evidence: [expect.stringContaining(defectsAsOf[product])],
    });
    expect([180, 181].map(days => finding(after(days), 'VER-2').result)).toEqual(['pass', 'unknown']);
  },
);

it('docs/findings.md names only versions that pass VER-1, with the dates of the list', () => {
  const page = readFileSync(new URL('../../../../docs/findings.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| (OpenBao|Vault)[^|]*\| ([\d.]+) \| (\S+) \|$/gm)];
  expect(rows.length).toBeGreaterThan(1);
  for (const [, name, version, date = ''] of rows) {
    const findings = auditCluster(withNodes({ product: name === 'Vault' ? 'vault' : 'openbao', version }));
    expect(finding(findings, 'VER-1')).toMatchObject({
      result: 'pass',
      evidence: [expect.stringContaining(date)],
    });
  }
});

it('for a survey dated 2099, auditCluster advises a key rotation (KEY-4), and rates the freshness of its list of known defects as unknown (VER-2)', () => {
  const findings = auditCluster({ ...survey, at: '2099-01-01T00:00:00.000Z' });
  expect(finding(findings, 'KEY-4').fix).toBe('bao operator rotate');
  expect(finding(findings, 'VER-2').result).toBe('unknown');
});

it('auditCluster reports a host with swap (HST-2), and a nearly full disk with high severity (HST-1)', () => {
  const host = { value: { swapBytes: 2e9, disks: [{ path: '/', usedBytes: 97e9, freeBytes: 3e9 }] } };
  const settings = survey.nodes[0]?.settings.value;
  const findings = auditCluster(withNodes(settings ? { settings: { value: { ...settings, host } } } : {}));
  expect(finding(findings, 'HST-1')).toMatchObject({ result: 'fail', severity: 'high' });
  expect(finding(findings, 'HST-2').evidence[0]).toBe('node1 has 2000 MB of swap');
});

it.each([
  ['path "*" { capabilities = ["update"] }', 'fail'],
  ['path "*" { capabilities = ["update"] } path "sys/*" { capabilities = ["deny"] }', 'fail'],
  ['path "sys/p*" { capabilities = ["update"] } path "sys/pol*" { capabilities = ["deny"] }', 'pass'],
  ['path "sys/policies/acl/ops" { capabilities = ["update"] }', 'fail'],
  ['path "auth/token/create" { capabilities = ["update"] }', 'pass'],
  ['path "auth/token/create" { capabilities = ["update", "sudo"] }', 'fail'],
  ['path "', 'unknown'],
])('the check for admin policies (POL-1) rates %s as "%s", and exempts adminPolicies', (value, result) => {
  const policies = [{ path: 'sys/policies/acl/ops', value }];
  const changed = { ...survey, settings: { value: { ...survey.settings.value, policies } } } as ClusterSurvey;
  expect(finding(auditCluster(changed), 'POL-1').result).toBe(result);
  expect(finding(auditCluster(changed, { adminPolicies: ['ops'] }), 'POL-1').result).not.toBe('fail');
});

it.each([
  ['sys/policies/acl/default', true],
  ['identity/group/*', true],
  ['auth/token/roles/+', true],
  ['auth/token/create-orphan', true],
  ['sys/auth/*', true],
  ['sys/raw/*', true],
  ['auth/approle/role/*', true],
  ['auth/userpass/users/+', true],
  ['sys/policies/acl/team-*', false],
  ['secret/data/shop/*', false],
])('auditCluster and lintPolicy agree on writes to %s (privilege escalation: %s)', (path, dangerous) => {
  const value = `path "${path}" { capabilities = ["create", "update", "sudo"] }`;
  const policies = [{ path: 'sys/policies/acl/shop', value }];
  const changed = { ...survey, settings: { value: { ...survey.settings.value, policies } } } as ClusterSurvey;
  expect(finding(auditCluster(changed), 'POL-1').result).toBe(dangerous ? 'fail' : 'pass');
  expect(lintPolicy(value).some(({ rule }) => rule === 'escalation')).toBe(dangerous);
});

it('auditCluster rates a policy above the size limit as "unknown"', () => {
  const policies = [{ path: 'sys/policies/acl/big', value: '#'.repeat(1_100_001) }];
  const changed = { ...survey, settings: { value: { ...survey.settings.value, policies } } } as ClusterSurvey;
  expect(finding(auditCluster(changed), 'POL-1').result).toBe('unknown');
});

it('auditCluster rates a policy that is too complex as "unknown", in each check that evaluates it', () => {
  const block = (n: number) => `path "auth/${n}${'/a'.repeat(500)}" { capabilities = ["update"] }`;
  const value = [1, 2, 3].map(block).join('\n');
  const policies = [{ path: 'sys/policies/acl/deep', value }];
  const role = { allowed_policies: ['deep'], disallowed_policies: [] };
  const tokenRoles = [{ path: 'auth/token/roles/ci', value: role }];
  const settings = { value: { ...survey.settings.value, policies, tokenRoles } };
  const findings = auditCluster({ ...survey, settings } as unknown as ClusterSurvey);
  expect(finding(findings, 'POL-1').result).toBe('unknown');
  expect(findings.filter(({ evidence }) => String(evidence).includes('too complex')).length).toBeGreaterThan(
    1,
  );
});

it('without raft, auditCluster leaves member health, backups and restore tests to manual checks', () => {
  const none = { value: null };
  const findings = auditCluster({ ...survey, storage: 'file', members: none, autopilot: none });
  for (const id of ['RFT-3', 'BKP-1', 'BKP-2'])
    expect(finding(findings, id)).toMatchObject({
      result: 'manual',
      evidence: [expect.stringContaining('the storage')],
    });
});
