import { expect, test } from 'vitest';
import { warnOfIgnoredParameters } from '../../../src/http/response/ignored-parameters.ts';
import { captureWarnings } from '../../support/process-warnings.ts';

function ignore(name: string, path = 'pki/issue/web', more: object = {}): void {
  warnOfIgnoredParameters(
    { route: 'POST /{+path}', params: { path }, body: { [name]: 'value', ...more } },
    { warnings: ['TTL is capped', null, `Endpoint ignored these unrecognized parameters: [${name}]`] },
  );
}

test.for(['max_ttl', 'maxTTL', 'TTL', 'commonName', 'use-limit', 'limit'])(
  'the warning names the ignored field %s',
  name => {
    const warnings = captureWarnings();
    ignore(name, 'pki/issue/web', { capped: true });
    expect(warnings).toEqual([
      `POST /pki/issue/web: the server ignored the parameter "${name}"; check its name and the server's version`,
    ]);
  },
);

test.for<[string, string]>([
  ['a token', `hvs.${'Ab'.repeat(12)}`],
  ['a secret ID', '5f0c1e9a-77b2-4c1d-9a0e-3b6f2d8c4e11'],
  ['a key share', 'ab'.repeat(33)],
  ['a password', 'hunter2'],
  ['a passphrase', 'correct horse battery'],
  ['a command-line argument', 'password=word'],
  ['several lines', 'one\ntwo'],
  ["the request's password", 'swordfish'],
])('the warning hides a name that is %s', ([, name]) => {
  const warnings = captureWarnings();
  ignore(name, 'pki/issue/web', { password: 'swordfish' });
  expect(warnings).toEqual([expect.stringContaining('ignored a parameter (name not shown')]);
  expect(warnings[0]).not.toContain(name);
});

test('raw paths cause a warning for each endpoint, and not for each secret', () => {
  const warnings = captureWarnings();
  const paths = ['kv/data/a', 'kv/metadata/a', 'auth/token/create', 'auth/token/renew'];
  for (const path of [...paths, 'kv/data/b/c']) ignore('typo', path);
  expect(warnings.map(text => text.split(':')[0])).toEqual(paths.map(path => `POST /${path}`));
});

test('the warnings stop after 200, and the last one says so', () => {
  const warnings = captureWarnings();
  for (let mount = 0; mount < 300; mount++) ignore('typo', `${mount}/config`);
  expect(warnings).toHaveLength(200);
  expect(warnings.findIndex(text => text.endsWith('suppressed'))).toBe(199);
});
