import { expect, it } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { isServerVerdict } from '../../../src/seal/rejection.ts';

it.each([
  [true, 400, 'INVALID_REQUEST'],
  [true, 500, 'SERVER_ERROR'],
  [false, 502, 'SERVER_ERROR'],
  [false, undefined, 'NETWORK'],
  [false, 400, 'SEALED'],
  [false, 500, 'NO_ACTIVE_NODE'],
] as const)(
  'isServerVerdict (can the error mean that Vault rejected the shares?) is %s for %s %s',
  (expected, status, code) => {
    const error = Object.assign(new VaultError(code, 'failed'), status === undefined ? {} : { status });
    expect(isServerVerdict(error)).toBe(expected);
  },
);
