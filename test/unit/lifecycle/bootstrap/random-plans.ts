import * as fc from 'fast-check';
import type { BootstrapPlan } from '../../../../src/lifecycle/index.ts';

export type Settings = Pick<BootstrapPlan, 'autopilot' | 'audit' | 'mounts' | 'policies' | 'appRoles'>;

const one = fc.constantFrom;
const some = <Model>(model: { [Key in keyof Model]: fc.Arbitrary<Model[Key]> }) =>
  fc.record<Model, never>(model, { requiredKeys: [] });
const byName = <Value>(value: fc.Arbitrary<Value>, ...names: string[]) =>
  fc.dictionary(one(...names), value, { minKeys: 1, maxKeys: names.length });

const short = one(0, 3600, '3600', '1h', '60m', '20m', '1200500ms');
const long = one(0, 86_400, '1d', '24h', '48h');
const rules = 'path "a" {\n  capabilities = ["read"]\n}';

const role = some({
  token_policies: one([], ['a', 'b'], ['B', 'a', 'a'], ['default']),
  token_ttl: short,
  token_max_ttl: long,
  token_explicit_max_ttl: long,
  token_period: short,
  token_num_uses: one(0, 5),
  token_no_default_policy: fc.boolean(),
  token_type: one('default', 'service', 'default-service'),
  token_bound_cidrs: one([], ['10.0.0.1/32'], ['10.0.0.1'], ['10.0.0.0/8', '::1/128']),
  secret_id_bound_cidrs: one([], ['10.0.0.0/8']),
  secret_id_ttl: long,
  secret_id_num_uses: one(0, 3),
  local_secret_ids: one(false),
});

const mount = fc.record({
  type: one('kv', 'kv-v1'),
  description: one(undefined, '', 'shop'),
  config: some({
    default_lease_ttl: short.map(String),
    max_lease_ttl: long.map(String),
    listing_visibility: one('hidden', 'unauth'),
    audit_non_hmac_request_keys: one([], ['a', 'b'], ['b', 'a']),
    audit_non_hmac_response_keys: one([], ['a']),
    passthrough_request_headers: one([], ['X-Shop']),
    allowed_response_headers: one([], ['X-Shop']),
  }),
});

/** Plans with few names, so that they collide, and with several spellings of each value. */
export const randomSettings: fc.Arbitrary<Settings> = some({
  autopilot: some({
    last_contact_threshold: one(10, '10s', '1m'),
    dead_server_last_contact_threshold: one('24h', 86_400, '1h'),
    max_trailing_logs: one(1000, 500, 500n),
    min_quorum: one(3, 5),
  }),
  audit: one({ log: { type: 'file', options: { file_path: 'discard' } } }),
  mounts: byName(mount, 'kv', 'team/Shop/'),
  policies: byName(
    one(rules, `\uFEFF${rules.replaceAll('\n', '\r\n')}\r\n`, btoa(rules), '# nothing'),
    'a',
    'B',
    'b',
  ),
  appRoles: byName(byName(role, 'web', 'Jobs'), 'approle', 'team/ci'),
});
