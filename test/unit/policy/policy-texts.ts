// biome-ignore-all lint/suspicious/noTemplateCurlyInString: HCL has the same signs

import { isVaultError } from '../../../src/core/errors.ts';
import { blockKeys, capabilityNames } from '../../../src/hcl/policy-keywords.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { templateWords } from '../../../src/policy/validation/keys-filter.ts';

const block = (more: string, capabilities = '"read", "list"'): string =>
  `path "kv/app" {\n  capabilities = [${capabilities}]\n  ${more}\n}\n`;
const quoted = (...texts: readonly string[]): string[] => texts.map(text => JSON.stringify(text));
const withValues = (key: string, values: readonly string[]): string[] =>
  values.map(value => block(`${key} = ${value}`));

const keys = [...new Set(Object.values(blockKeys).flat())];
const shapes = [
  ...['""', '"x"', '"5"', '5', '-5', '1.5', 'true', '99999999999999999999'],
  ...['[]', '["x"]', '[5]', '[true]', '[["x"]]', '[{ a = [] }]', '{}', '{ a = "x" }', '{ a = ["x", 1] }'],
];
const durations = quoted(
  '1h30m',
  '1 hour',
  ' 1h',
  '1h ',
  '1H',
  '2d',
  '1.5d',
  '1d2h',
  '1w',
  '1.5',
  '+5',
  '-1h',
  '.5s',
  '9999999h',
);
const times = quoted(
  ...[
    '2999-01-01T00:00:00Z',
    '2999-01-01T00:00:00.5+02:00',
    '2999-01-01',
    '2999-01-01T00:00:00',
    '2999-01-01T00:00Z',
  ],
  ...['2999-01-01 00:00:00Z', '2999-02-30T00:00:00Z', '2999-01-01T24:00:00Z', '32503680000', '1h'],
);
const filters = quoted(
  // in a branch that is not run, a function only has to exist
  ...[...templateWords.slice(templateWords.indexOf('and')), 'trim'].map(
    name => `{{ .key }}{{ if false }}{{ ${name} }}{{ end }}`,
  ),
  ...[
    '{{ .path }}{{ .key }}',
    'kv/{{.key}}',
    '{{ .key | lowercase }}',
    '{{ .key | lower }}',
    '{{ .path }}',
    '{{ .key',
  ],
  ...[
    '{{ key }}',
    '{{ .Key }}',
    '{{ .key }}{{ .other }}',
    '{{ .key }}{{}}',
    '{{ .key }}{{ end }}',
    '{{ if .key }}{{ .key }}',
  ],
  ...['{{ if .path }}{{ .key }}{{ end }}', '{{ .path | replace "metadata" "data" }}{{ .key }}'],
);

const identity = 'identity { group_names = ["ops"], approvals = 1 }';
const controlled = 'controlled_capabilities = ["read"]';
const factor = `factor "ops" { ${controlled}, ${identity} }`;
const groups = [
  ...[
    '',
    'ttl = "1h"',
    'ttl = 60',
    'ttl = "soon"',
    'ttl = []',
    'other = 1',
    ...['true', '"true"', '1', '"maybe"', '[]'].map(value => `self_auth_allowed = ${value}`),
    factor,
  ].map(more => `${factor}\n${more}`),
  ...[
    identity,
    controlled,
    `${controlled}, ${identity}, other = 1`,
    ...['["update"]', '["write"]', '["sudo"]', '["deny"]', '["scan"]', '"read"', '[]'].map(
      list => `controlled_capabilities = ${list}, ${identity}`,
    ),
    ...[
      'approvals = 1',
      'group_names = ["ops"]',
      'group_ids = ["a"], approvals = 1',
      'group_names = "ops", approvals = 1',
      ...['0', '-1', '"2"', '"two"', '1, other = 1'].map(
        count => `group_names = ["ops"], approvals = ${count}`,
      ),
    ].map(inner => `${controlled}, identity { ${inner} }`),
  ].map(inner => `factor "ops" { ${inner} }`),
  'factor = "ops"',
  `factor { ${controlled}, ${identity} }`,
];
const jsonFactor = { controlled_capabilities: ['read'], identity: { group_names: ['ops'], approvals: 1 } };

/** Valid and invalid policies: every key with every shape of value, and the special cases of each key. */
export const policyTexts: readonly string[] = [
  ...['', ' ', '# nothing', `\uFEFF${block('')}`, '\uFEFF', block('').replaceAll('\n', '\r\n')],
  ...['name = "a"', 'name = ["a"]', 'name = "a"\nname = "b"', block('') + block('')],
  ...keys.flatMap(key => withValues(key, shapes)),
  ...[...new Set(Object.values(capabilityNames).flat())].map(name => block('', `"${name}"`)),
  ...withValues('max_wrapping_ttl', durations),
  ...withValues('min_wrapping_ttl = "1h"\nmax_wrapping_ttl', ['"1m"', '3600', '0']),
  ...withValues('expiration', times),
  ...withValues('list_scan_response_keys_filter_path', filters),
  ...['"read"', '"scan"'].map(name => block('list_scan_response_keys_filter_path = "{{ .key }}"', name)),
  ...groups.map(inner => block(`control_group = {\n${inner}\n}`)),
  ...['max_wrapping_ttl = "soon"', 'mfa_methods = "x"', 'expiration = "soon"', 'control_group = {}'].map(
    more => block(more, '"deny"'),
  ),
  ...['"deny", "scan"', '"scan", "deny"'].map(names => block('', names)),
  block('allowed_parameters = { a = [], a = [] }'),
  block('denied_parameters { a = [] }\ndenied_parameters { b = [] }'),
  block('comment = "a"\n"comment" = "b"'),
  ...['%{a}', '%{', '%{ "a" }', '%%{', '${a}', '${', '$${', '\\u0025{', '\\ud800'].map(
    name => `path "kv/${name}" { capabilities = ["read"] }`,
  ),
  ...[
    { denied_parameters: { a: [] } },
    { denied_parameters: [{ a: [] }] },
    { denied_parameters: ['a'] },
    { denied_parameters: null },
    { max_wrapping_ttl: 60 },
    { max_wrapping_ttl: null },
    { required_parameters: 'a' },
    { control_group: { factor: { ops: jsonFactor } } },
    { control_group: { factor: { ops: { identity: jsonFactor.identity } } } },
    { control_group: { ttl: '1h', factor: { ops: jsonFactor } } },
  ].map(more => JSON.stringify({ path: { 'kv/app': { capabilities: ['read'], ...more } } })),
  '{"path":{"kv/app":{"capabilities":["read"],"capabilities":["list"]}}}',
];

/** Returns whether the lint predicts that a server, such as `openbao-2.6.2`, rejects a policy. */
export function lintRejects(text: string, server: string): boolean {
  const product = server.startsWith('vault') ? 'vault' : 'openbao';
  const name = `OpenBao ${/\d+\.\d+/.exec(server)?.[0]}`;
  try {
    return lintPolicy(text, { product }).some(
      ({ rule, severity, message }) => rule === 'refused' && (severity === 'error' || message.includes(name)),
    );
  } catch (error) {
    if (isVaultError(error, 'INVALID_INPUT')) return true;
    throw error;
  }
}
