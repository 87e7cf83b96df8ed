import { expect, test } from 'vitest';
import { Secret } from '../../../src/core/secret.ts';
import { redact } from '../../../src/http/errors/redact.ts';

test('words without anything secret stay as they are', () => {
  expect(redact(['permission denied'], { 'X-Vault-Token': 'hvs.token' }, { a: 1 })).toEqual([
    'permission denied',
  ]);
  expect(redact([], {}, undefined)).toEqual([]);
});

test('the token, and secrets of the body at any depth, are taken out', () => {
  const body = {
    key: 'sharesharesh',
    nested: [{ secret_id: 'id-id-id' }],
    data: { any: { name: 'pa$$word' } },
  };
  expect(
    redact(['t=hvs.token sharesharesh id-id-id pa$$word'], { 'X-Vault-Token': 'hvs.token' }, body),
  ).toEqual(['t=[not shown] [not shown] [not shown] [not shown]']);
});

test('a secret that is repeated as JSON has it is taken out', () => {
  const body = { data: { pem: '-----BEGIN\nMII"' } };
  expect(redact([`refused: ${JSON.stringify(body)}`], {}, body)).toEqual([
    'refused: {"data":{"pem":[not shown]}}',
  ]);
});

test('a Secret is taken out wherever it stands in the body', () => {
  const body = { options: { name: new Secret('hunter') } };
  expect(redact(['refused: hunter'], {}, body)).toEqual(['refused: [not shown]']);
});

test('a value that a server quotes is taken out, also over several lines', () => {
  expect(redact(["expected type 'string', got x, value: 'a\nb'"], {}, undefined)).toEqual([
    "expected type 'string', got x, value: [not shown]",
  ]);
});

test('what is not secret, and texts too short to be, are left', () => {
  expect(redact(['role ci is missing; key a'], {}, { role: 'missing', key: 'a' })).toEqual([
    'role ci is missing; key a',
  ]);
});

test('bytes are not looked through', () => {
  expect(redact(['x'], {}, { data: new Uint8Array(1e6) })).toEqual(['x']);
});

test('a secret that begins another leaves nothing of that one behind', () => {
  const body = { data: { short: 'hunter', long: 'hunter-and-more' } };
  expect(redact(['refused: hunter-and-more'], {}, body)).toEqual(['refused: [not shown]']);
});
