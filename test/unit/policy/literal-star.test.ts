import { expect, it } from 'vitest';
import { lintPolicy } from '../../../src/policy/index.ts';

const block = (constraint: string, capability = 'update'): string =>
  `path "kv/app" { capabilities = ["${capability}"], ${constraint} }`;

it('lintPolicy warns of a lone "*" only in the block that has it, and names the parameters and the fix', () => {
  const [right, wrong] = [
    block('denied_parameters = { a = [] }'),
    block('denied_parameters = { b = ["*"], c = ["x", "*"] }'),
  ];
  expect(lintPolicy([right, wrong, right].join('\n'))).toEqual([
    {
      rule: 'literal-star',
      severity: 'warning',
      path: 'kv/app',
      line: 2,
      message:
        'in denied_parameters, "*" as a value of "b", "c" matches only a literal star; write [] for any value',
    },
  ]);
});

it('lintPolicy reports a lone "*" in a JSON policy', () => {
  const policy = { path: { 'kv/app': { capabilities: ['update'], allowed_parameters: { ttl: ['*'] } } } };
  expect(lintPolicy(JSON.stringify(policy))).toMatchObject([{ rule: 'literal-star' }]);
});

it.each([
  block('allowed_parameters = { a = [], b = ["p*", "*p", "**"], "*" = [] }'),
  block('allowed_parameters = { a = [["*"]] }'),
  block('denied_parameters = { allowed_roles = ["*"], bound_service_account_names = ["*"] }'),
  block('denied_parameters = { a = ["*"] }', 'deny'),
])('lintPolicy reports nothing for %s', policy => {
  expect(lintPolicy(policy)).toEqual([]);
});
