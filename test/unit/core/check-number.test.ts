import { describe, expect, test } from 'vitest';
import {
  checkInteger,
  checkNumber,
  checkTimeLimit,
  type NumberRange,
} from '../../../src/core/check-number.ts';

const { POSITIVE_INFINITY: infinity, NaN: notANumber } = Number;

function invalidInput(message: string): unknown {
  return expect.objectContaining({ code: 'INVALID_INPUT', message });
}

describe('checkNumber', () => {
  test.each<[value: number, range: NumberRange]>([
    [0.5, {}],
    [0, { min: 0 }],
    [infinity, { min: 0, max: infinity }],
  ])('accepts %d for the range %o, where {} means finite and above 0', (value, range) => {
    expect(checkNumber('limit', value, range)).toBe(value);
  });

  test.each<[value: unknown, range: NumberRange, message: string]>([
    [0, {}, 'limit: must be a number above 0'],
    [notANumber, { min: 0 }, 'limit: must be a number, 0 or more'],
    ['5', {}, 'limit: must be a number above 0'],
    [infinity, {}, 'limit: must be a number above 0'],
    [999, { min: 1000, unit: 'milliseconds' }, 'limit: must be a number of milliseconds, 1000 or more'],
  ])('rejects %o for the range %o, where {} means finite and above 0', (value, range, message) => {
    expect(() => checkNumber('limit', value, range)).toThrow(invalidInput(message));
  });
});

test('checkTimeLimit accepts Infinity as no limit, and rejects 0', () => {
  expect(checkTimeLimit('timeoutMs', infinity)).toBe(infinity);
  expect(() => checkTimeLimit('timeoutMs', 0)).toThrow('timeoutMs: must be a number of milliseconds above 0');
});

describe('checkInteger', () => {
  test('accepts the integers at both bounds of the range', () => {
    const accepted = [1, 255].map(value => checkInteger('shares', value, { min: 1, max: 255 }));
    expect(accepted).toEqual([1, 255]);
  });

  test.each<[value: unknown, range: { min: number; max?: number }, message: string]>([
    [1.5, { min: 1 }, 'shares: must be a whole number, 1 or more'],
    [0, { min: 1 }, 'shares: must be a whole number, 1 or more'],
    [2 ** 53, { min: 1 }, 'shares: must be a whole number, 1 or more'],
    ['3', { min: 1 }, 'shares: must be a whole number, 1 or more'],
    [256, { min: 1, max: 255 }, 'shares: must be a whole number from 1 to 255'],
  ])('rejects %o for the range %o', (value, range, message) => {
    expect(() => checkInteger('shares', value, range)).toThrow(invalidInput(message));
  });
});
