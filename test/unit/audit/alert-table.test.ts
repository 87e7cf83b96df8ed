import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { alertTypeInfo } from '../../../src/audit/alert.ts';
import { type AuditLogEntry, auditAlerts } from '../../../src/audit/index.ts';
import { all, entryOf } from './logs.ts';

const manual = readFileSync(new URL('../../../docs/reference/events.md', import.meta.url), 'utf8');
const [table = ''] =
  /(?<=^\| `type` \| Severity \| A request that .*\n.*\n)(?:\|.*\n)+/m.exec(manual.replaceAll('\r', '')) ??
  [];
/** A row lists its rules with semicolons between them. */
const rules = table
  .trim()
  .split('\n')
  .flatMap(row => {
    const [, type = '', severity, text = ''] = row.replaceAll('`', '').split(/ ?\| ?/);
    return text.split('; ').map(rule => ({ name: `${type}: ${rule}`, type, severity }));
  });

const tune = (mount: string, key: string) => [
  entryOf(1, `update sys/${mount}/tune`, { request: { data: { [key]: 'a' } } }),
];
const twenty = (call: string, more: Parameters<typeof entryOf>[2]) =>
  Array.from({ length: 20 }, (_, n) => entryOf(n, call, more));

/** For each rule, requests or logs that each raise one alert. */
// biome-ignore format: a table
const cases: Record<string, readonly (string | AuditLogEntry[])[]> = {
  'root-token: uses a root token': [[entryOf(1, 'read a', { auth: { policies: ['root'] } })]],
  'root-token: generates one': ['update sys/generate-root/attempt', 'update sys/generate-root-token/update'],
  'root-token: receives one': [[entryOf(1, 'update sys/wrapping/unwrap', { type: 'response', response: { auth: { policies: ['root'] } } })]],
  'audit-change: changes a device': ['update sys/audit/file', 'delete sys/audit/file'],
  'audit-change: changes the audited headers': ['update sys/config/auditing/request-headers/a'],
  'audit-change: tunes what a mount hashes': [tune('mounts/a', 'audit_non_hmac_request_keys'), tune('auth/a', 'audit_non_hmac_response_keys')],
  'rekey: writes to sys/rekey': ['update sys/rekey/init', 'update sys/rekey-recovery-key/init'],
  'rekey: writes to sys/rotate': ['update sys/rotate', 'update sys/rotate/root/init'],
  'restore: uploads a snapshot': ['update sys/storage/raft/snapshot', 'update sys/storage/raft/snapshot-force'],
  'snapshot: downloads a snapshot, as your own backups do too': ['read sys/storage/raft/snapshot'],
  'snapshot: configures or loads one in Vault Enterprise': ['update sys/storage/raft/snapshot-auto/config/a', 'update sys/storage/raft/snapshot-load'],
  'policy-change: changes a policy': ['update sys/policy/a', 'delete sys/policies/acl/a', 'patch sys/policies/acl/a'],
  'policy-change: an entity': ['update identity/entity', 'delete identity/entity/name/a'],
  'policy-change: a group': ['update identity/group', 'update identity/group/name/a'],
  'policy-change: an alias': ['update identity/entity-alias', 'update identity/group-alias', 'update identity/alias', 'update identity/persona'],
  'policy-change: sys/raw': ['update sys/raw/a'],
  'policy-change: deletes a namespace': ['delete sys/namespaces/a'],
  'auth-change: changes an auth method': ['update sys/auth/a', 'update sys/mounts/auth/a/tune', 'update auth/a/config'],
  'auth-change: its plugin': ['update sys/plugins/catalog/auth/a', 'update sys/plugins/pins/auth/a'],
  'auth-change: its roles or users': ['create auth/a/role/b', 'delete auth/a/users/b', 'create auth/token/roles/a'],
  'auth-change: MFA': ['update identity/mfa/login-enforcement/a'],
  'auth-change: remounts anything': ['update sys/remount'],
  'auth-change: deletes a namespace': ['delete sys/namespaces/a'],
  'sensitive-read: reads or lists sensitivePaths': ['read shop/data/pay/a', 'list till/', 'scan till/'],
  'sensitive-read: writes, deletes or destroys them': [
    'create till/a', 'patch shop/data/pay/a', 'delete shop/data/pay/a', 'update shop/delete/pay/a',
    'update shop/undelete/pay/a', 'update shop/destroy/pay/a', 'delete shop/metadata/pay/a', 'update till/destroy/a',
  ],
  'sensitive-read: reads sys/raw': ['read sys/raw/a'],
  'denial-burst: is the 20th denial or failed login of an address in a minute': [
    twenty('read a', { auth: { policy_results: { allowed: false } } }),
    twenty('read a', { auth: {}, error: 'permission denied' }),
    twenty('update auth/a/login', { type: 'response', error: 'invalid credentials' }),
  ],
};

it("the manual's table of alerts lists every alert type, and each of its rules has a test case", () => {
  expect([...new Set(rules.map(({ type }) => type))]).toEqual(Object.keys(alertTypeInfo));
  expect(rules.map(({ name }) => name)).toEqual(Object.keys(cases));
});

it.each(rules)('auditAlerts raises the documented alert for $name', async ({ name, type, severity }) => {
  expect(cases[name]?.length).toBeGreaterThan(0);
  for (const one of cases[name] ?? []) {
    const entries = typeof one === 'string' ? [entryOf(1, one)] : one;
    const alerts = await all(auditAlerts(entries, { sensitivePaths: ['shop/data/pay/*', 'till/*'] }));
    // A request that is a case of several rules raises one alert with all their types.
    const types = rules.filter(rule => cases[rule.name]?.includes(one)).map(rule => rule.type);
    expect(alerts, entries[0]?.request.path).toMatchObject([
      { severity, types: typeof one === 'string' ? types : expect.arrayContaining([type]) },
    ]);
  }
});
