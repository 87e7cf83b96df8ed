import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { InvalidInputError, isVaultError, VaultError } from '../../../src/core/errors.ts';

test('a VaultError has a code, a retryable flag, a docs link and a cause', () => {
  const cause = new Error('why');
  const error = new VaultError('SEALED', 'GET /sys/leader: sealed', { retryable: true, cause });
  expect(error).toBeInstanceOf(Error);
  expect({ ...error }).toEqual({
    docs: '@org/vault-lifecycle/docs/errors.md#sealed',
    name: 'VaultError',
    code: 'SEALED',
    retryable: true,
  });
  expect(error.cause).toBe(cause);
  expect(Object.hasOwn(new VaultError('SEALED', 'x'), 'cause')).toBe(false);
});

test('the JSON of an error has the fields that are safe to log, and no cause', () => {
  const error = new InvalidInputError('secret_threshold', 'must be a whole number', {
    cause: new Error('x'),
  });
  expect(JSON.parse(JSON.stringify(error))).toEqual({
    name: 'InvalidInputError',
    code: 'INVALID_INPUT',
    message: 'secret_threshold: must be a whole number',
    retryable: false,
    where: 'secret_threshold',
  });
});

test('inspect() of an error shows its message and code', () => {
  const error = new InvalidInputError('key', 'must be a text');
  expect(inspect(error)).toContain('key: must be a text');
  expect(inspect(error)).toContain('INVALID_INPUT');
});

test('isVaultError accepts only a VaultError, and filters by code', () => {
  const error = new InvalidInputError('key', 'must be a text');
  expect(isVaultError(error)).toBe(true);
  expect(isVaultError(error, 'INVALID_INPUT')).toBe(true);
  expect(isVaultError(error, 'SEALED')).toBe(false);
  for (const other of [null, undefined, 'INVALID_INPUT', 5, {}, new Error('x'), { code: 'SEALED' }]) {
    expect(isVaultError(other)).toBe(false);
    expect(isVaultError(other, 'SEALED')).toBe(false);
  }
});
