import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  type AuditOptions,
  auditCluster,
  type ClusterSurvey,
  surveyCluster,
  surveyPolicy,
} from '../../../src/lifecycle/survey/index.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { finding } from './findings.ts';
import { onFake } from './on-fake.ts';

/** The first release with `surveyCluster` made it, of three OpenBao 2.7.2 nodes. */
const stored: ClusterSurvey = JSON.parse(
  readFileSync(new URL('fixtures/released-survey.json', import.meta.url), 'utf8'),
);
const allow = (path: string, capability = 'update') => ({
  policy: `path "${path}" { capabilities = ["${capability}"] }`,
});
const commands = ({ fix = '' }: { fix: string | undefined }): string[] =>
  fix.split('\n').filter(line => !line.startsWith('#'));

async function auditAfter(writes: Readonly<Record<string, object>>, options?: AuditOptions) {
  const { vault } = onFake(1);
  await vault.write('sys/auth/approle', { type: 'approle' });
  for (const [path, body] of Object.entries(writes)) await vault.write(path, body);
  const findings = auditCluster(await surveyCluster(vault, { timeoutMs: 60_000 }), options);
  return (id: string) => finding(findings, id);
}

it('a survey of an older version is judged, and what it did not read is unknown', () => {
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
  'TLS-4 finds %s, also if no configuration shows it',
  api_address => {
    const value = stored.haNodes.value?.map(node => ({ ...node, api_address })) ?? [];
    expect(finding(auditCluster({ ...stored, haNodes: { value } }), 'TLS-4').evidence[0]).toContain(
      'names no machine',
    );
  },
);

it('without raft, the nodes that the leader has heard from must be asked', () => {
  const consul = { ...stored, storage: 'consul', members: { value: null } };
  expect(finding(auditCluster(consul), 'SEAL-4').result).toBe('pass');
  expect(finding(auditCluster({ ...consul, nodes: stored.nodes.slice(1) }), 'SEAL-4').result).toBe('unknown');
});

it.each([[['Admin']], [[]]])(
  'no fix limits the way in of an administrator, with adminPolicies %j',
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

it('the fix of AUD-3 does not remove the last audit device', () => {
  const raw = { path: 'raw/', type: 'file', target: 'a', logRaw: true, hmacAccessor: true, hasPrefix: false };
  const fixOf = (...value: (typeof raw)[]) =>
    commands(finding(auditCluster({ ...stored, product: 'vault', auditDevices: { value } }), 'AUD-3'));
  expect(fixOf(raw)).toEqual([]);
  expect(fixOf(raw, { ...raw, logRaw: false })).toEqual(['vault delete sys/audit/raw/']);
});

it('the fix of RFT-5 keeps a higher quorum and a longer wait', async () => {
  const of = await auditAfter({
    'sys/storage/raft/autopilot/configuration': { min_quorum: 5, dead_server_last_contact_threshold: '72h' },
  });
  expect(of('RFT-5').fix).toContain('-min-quorum=5 -dead-server-last-contact-threshold=72h');
});

it('two harmless policies can make a role powerful', async () => {
  const of = await auditAfter({
    'sys/policies/acl/a': allow('auth/token/create'),
    'sys/policies/acl/b': allow('auth/token/create', 'sudo'),
    'auth/approle/role/web': { token_policies: 'a,b', token_max_ttl: '1h' },
    'auth/token/roles/web': { allowed_policies: 'a,b' },
  });
  expect(['POL-1', 'APR-4', 'TOK-4'].map(id => of(id).result)).toEqual(['pass', 'fail', 'fail']);
});

it('adminPolicies names a policy with its namespace', async () => {
  const writes = { 'sys/namespaces/shop': {}, 'shop/sys/policies/acl/admin': allow('*') };
  expect((await auditAfter(writes, { adminPolicies: ['admin'] }))('POL-1').result).toBe('fail');
  expect((await auditAfter(writes, { adminPolicies: ['shop/admin'] }))('POL-1').result).toBe('pass');
});

it('loginHours is the limit for a token with its renewals', async () => {
  const writes = { 'auth/approle/role/web': { token_ttl: '5m', token_max_ttl: '72h' } };
  expect((await auditAfter(writes))('APR-4')).toMatchObject({ result: 'fail', severity: 'medium' });
  expect((await auditAfter(writes, { limits: { loginHours: 72 } }))('APR-4').result).toBe('pass');
});

it('surveyPolicy has no dangerous right', () => {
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
])('surveyPolicy refuses %o', (options, message) => {
  expect(() => surveyPolicy(options as object)).toThrow(message);
});
