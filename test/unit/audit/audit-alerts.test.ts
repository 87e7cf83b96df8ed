import { expect, it } from 'vitest';
import {
  type AuditAlertOptions,
  type AuditLogEntry,
  auditAlerts,
  whoRead,
} from '../../../src/audit/index.ts';
import { formatNdjson, formatPrometheus } from '../../../src/lifecycle/watch/index.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { all, entryOf, withoutComments } from './logs.ts';

const keysOf = async (entries: AuditLogEntry[], options?: AuditAlertOptions): Promise<number[]> =>
  (await all(auditAlerts(entries, options))).map(({ key }) => Number(key));
const denied = (n: number, remote_address = 'a'): AuditLogEntry =>
  entryOf(n, 'update sys/policy/a', { error: 'permission denied', request: { remote_address } });

it.each([
  ['read sys/generate-root/attempt', ''],
  ['read sys/raw/core/mounts', 'sensitive-read'],
  ['update auth/login/config', 'auth-change'],
  ['update auth/approle/role/secret-id', 'auth-change'],
  ['update auth/approle/role/a/secret-id-ttl', 'auth-change'],
  ['update auth/approle/role/a/secret-id-accessor/destroy', ''],
  ['update auth/oidc/oidc/auth_url', ''],
  ['update auth/jwt/cel/login', ''],
  ['update auth/jwt/cel/role/login', 'auth-change'],
  ['update sys/namespaces/team', ''],
  ['update identity/lookup/entity', ''],
  ['update secret/sys/policy/a', ''],
  ['help auth/approle/survey', ''],
])('auditAlerts maps the request "%s" to the alert types [%s]', async (call, type) => {
  expect((await all(auditAlerts([entryOf(1, call)]))).flatMap(({ types }) => types).join()).toBe(type);
});

it.each(['kv', 'generic'])(
  'auditAlerts matches sensitivePaths without "data/" against the data, list and metadata requests of a %s mount',
  async type => {
    const entries = [
      'read shop/data/pay/a',
      'list shop/metadata/pay/',
      'scan shop/detailed-metadata/pay/',
      'read shop/subkeys/pay/a',
      'list shop/metadata/',
    ].map((call, n) => entryOf(n, call, { request: { mount_point: 'shop/', mount_type: type } }));
    expect(await keysOf(entries, { sensitivePaths: ['shop/pay/*'] })).toEqual([0, 1, 2, 3]);
    expect(await keysOf(entries, { sensitivePaths: ['shop/data/pay/*'] })).toEqual([0]);
  },
);

it('auditAlerts reports a mount tune that sets audit_non_hmac keys, even to an empty string', async () => {
  const entries = [
    { audit_non_hmac_request_keys: '', audit_non_hmac_response_keys: 'data' },
    { audit_non_hmac_request_keys: '' },
    { audit_non_hmac_request_keys: null, audit_non_hmac_response_keys: null },
  ].map((data, n) => entryOf(n, 'update sys/mounts/shop/tune', { request: { data } }));
  expect(await keysOf(entries)).toEqual([0, 1]);
});

it('auditAlerts counts a failed JWT login with a CEL role towards a denial-burst alert', async () => {
  const entry = entryOf(1, 'update auth/jwt/cel/login', { type: 'response', error: 'invalid audience' });
  expect(await all(auditAlerts([entry], { denials: { count: 1 } }))).toMatchObject([
    { type: 'denial-burst' },
  ]);
});

it('auditAlerts raises one alert per request, whether the log has its request line, its response line or both', async () => {
  const line = (n: number, type: AuditLogEntry['type']) => entryOf(n, 'update sys/policy/a', { type });
  expect(
    await keysOf([line(1, 'request'), line(2, 'response'), line(3, 'request'), line(1, 'response')]),
  ).toEqual([1, 2, 3]);
});

it('auditAlerts reports an unwrap response that contains a root token', async () => {
  const response = { auth: { policies: ['root'] } };
  expect(await keysOf([entryOf(1, 'update sys/wrapping/unwrap', { type: 'response', response })])).toEqual([
    1,
  ]);
});

it('auditAlerts raises one alert per burst of denials, and none for denials spread over time or client addresses', async () => {
  const options = { denials: { count: 3, withinMs: 10_000 } };
  expect(
    await keysOf(
      [1, 2, 3, 4, 5, 6, 50, 51, 52].map(n => denied(n)),
      options,
    ),
  ).toEqual([3, 52]);
  expect(
    await keysOf(
      [100, 105, 110, 115, 1].map(n => denied(n)),
      options,
    ),
  ).toEqual([]);
  expect(
    await keysOf(
      [1, 2, 3].map(n => denied(n, `${n}`)),
      options,
    ),
  ).toEqual([]);
});

it('auditAlerts and whoRead escape control characters in their results, and redact a token in a request path', async () => {
  const text = 'a\x1b[2J\n\x9b\u202e';
  const auth = { policies: ['root'], display_name: text, entity_id: text, metadata: { role: text } };
  const entries = [
    entryOf(1, `read ${text}`, { auth }),
    entryOf(2, 'read auth/token/lookup/canary', { auth }),
  ];
  const alerts = await all(auditAlerts(entries));
  expect(alerts.map(({ path }) => path)).toEqual([
    'a\\u{1b}[2J\\u{a}\\u{9b}\\u{202e}',
    'auth/token/lookup/[secret]',
  ]);
  const texts = [...alerts, ...(await whoRead(entries, '*'))]
    .flatMap(one => [one, one.caller])
    .flatMap(Object.values);
  expect(texts.join()).not.toMatch(/[^ -~]|canary/);
});

it('formatNdjson formats the alerts of auditAlerts, and formatPrometheus formats its status()', async () => {
  const alerts = auditAlerts([entryOf(1, 'delete sys/audit/file'), entryOf(2)], { clusterId: 'c' });
  expect(formatPrometheus(alerts.status())).not.toContain('timestamp');
  expect((await all(alerts)).map(alert => JSON.parse(formatNdjson(alert)))).toMatchObject([
    {
      format: 1,
      at: '2026-01-01T00:00:01.000Z',
      clusterId: 'c',
      severity: 'critical',
      phase: 'notice',
      key: '1',
    },
  ]);
  expect(formatPrometheus(alerts.status()).split('\n')).toEqual(
    expect.arrayContaining([
      'vault_watch_audit_entries_total 2',
      'vault_watch_audit_last_entry_timestamp_seconds 1767225602',
      'vault_watch_audit_alerts_total{type="audit-change",severity="critical"} 1',
      'vault_watch_audit_alerts_total{type="rekey",severity="critical"} 0',
    ]),
  );
});

it.each([
  { sensitivePaths: 'a/*' },
  { sensitivePaths: ['a/*/b'] },
  { sensitivePaths: ['/v1/a'] },
  { sensitivePaths: ['v1/a'] },
  { sensitivePaths: ['https://vault.example/v1/a'] },
  { denials: 5 },
  { denials: { count: 0 } },
])('auditAlerts throws INVALID_INPUT for the options %j', options => {
  expect(() => auditAlerts([], options as never)).toThrow(expect.objectContaining({ code: 'INVALID_INPUT' }));
});

it.each([['audit.log'], [[Buffer.from('{}')]]])(
  'auditAlerts and whoRead reject the input %j, which is not parsed audit entries, and suggest readAuditLog',
  async entries => {
    await expect(keysOf(entries as never)).rejects.toThrow('pass readAuditLog');
    await expect(whoRead(entries as never, 'a')).rejects.toThrow('pass readAuditLog');
  },
);

it('leastPolicy grants only the requests that the audit log shows as allowed', () => {
  const unclear = [
    denied(2),
    entryOf(3, 'update sys/seal', { auth: {} }),
    entryOf(4, 'update auth/token/revoke-orphan'),
    entryOf(5, 'read auth/token/lookup/canary'),
  ];
  expect(withoutComments(leastPolicy([entryOf(1), ...unclear]))).toBe(leastPolicy({ 'secret/a': ['read'] }));
  expect(() => leastPolicy([entryOf(1)], { role: 'misspelt' })).toThrow('no allowed request');
  for (const options of [{ role_name: 'shop' }, 'shop', () => true])
    expect(() => leastPolicy([entryOf(1)], options as never)).toThrow('takes only');
  expect(() => leastPolicy([entryOf(1, 'read secret/*')])).toThrow('as a pattern');
});
