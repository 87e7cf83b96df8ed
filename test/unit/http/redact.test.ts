import { expect, test } from 'vitest';
import { Secret } from '../../../src/core/secret.ts';
import { redact } from '../../../src/http/errors/redact.ts';

test('redact leaves messages without secrets unchanged', () => {
  expect(redact(['permission denied'], { 'X-Vault-Token': 'hvs.token' }, { a: 1 })).toEqual([
    'permission denied',
  ]);
  expect(redact([], {}, undefined)).toEqual([]);
});

test('redact removes the token, and secrets at any depth of the body', () => {
  const body = {
    key: 'sharesharesh',
    nested: [{ secret_id: 'id-id-id' }],
    data: { any: { name: 'pa$$word' } },
  };
  expect(
    redact(['t=hvs.token sharesharesh id-id-id pa$$word'], { 'X-Vault-Token': 'hvs.token' }, body),
  ).toEqual(['t=[not shown] [not shown] [not shown] [not shown]']);
});

test('redact removes a secret that is echoed with JSON escapes', () => {
  const body = { data: { pem: '-----BEGIN\nMII"' } };
  expect(redact([`refused: ${JSON.stringify(body)}`], {}, body)).toEqual([
    'refused: {"data":{"pem":[not shown]}}',
  ]);
});

test('redact removes a Secret in any field of the body', () => {
  const body = { options: { name: new Secret('hunter') } };
  expect(redact(['refused: hunter'], {}, body)).toEqual(['refused: [not shown]']);
});

test('redact removes the text after "value:" in a server error, even if it spans several lines', () => {
  expect(redact(["expected type 'string', got x, value: 'a\nb'"], {}, undefined)).toEqual([
    "expected type 'string', got x, value: [not shown]",
  ]);
});

test('redact keeps non-secret fields and very short values', () => {
  expect(redact(['role ci is missing; key a'], {}, { role: 'missing', key: 'a' })).toEqual([
    'role ci is missing; key a',
  ]);
});

test('redact does not search a Uint8Array in the request body for secrets', () => {
  // A scan would visit every byte, and would then find this property too.
  const data = Object.assign(new Uint8Array(8), { note: 'canary' });
  expect(redact(['canary'], {}, { data })).toEqual(['canary']);
});

test('redact removes all of a secret that starts with another secret', () => {
  const body = { data: { short: 'hunter', long: 'hunter-and-more' } };
  expect(redact(['refused: hunter-and-more'], {}, body)).toEqual(['refused: [not shown]']);
});
