import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type BackupTimes, checkTimes, nextDueMs } from '../../../../src/lifecycle/backups/backup-times.ts';

const at = (text: string): number => Date.parse(`${text}:00Z`);
const due = (times: BackupTimes, last: string): string =>
  new Date(nextDueMs(times, at(last))).toISOString().slice(0, 16);

describe('a backup is due', () => {
  it('immediately if there is no previous backup', () => {
    expect(nextDueMs({ everyMs: 3_600_000 }, undefined)).toBe(Number.NEGATIVE_INFINITY);
    expect(nextDueMs({ at: ['02:00'] }, undefined)).toBe(Number.NEGATIVE_INFINITY);
  });

  it('everyMs after the last backup', () => {
    expect(due({ everyMs: 6 * 3_600_000 }, '2026-03-01T20:30')).toBe('2026-03-02T02:30');
  });

  it('at the next time of day in "at"', () => {
    const times: BackupTimes = { at: ['14:30', '02:00'] };
    expect(due(times, '2026-03-01T01:59')).toBe('2026-03-01T02:00');
    expect(due(times, '2026-03-01T02:00')).toBe('2026-03-01T14:30');
    expect(due(times, '2026-03-01T14:31')).toBe('2026-03-02T02:00');
    expect(due(times, '2026-12-31T14:30')).toBe('2027-01-01T02:00');
  });

  it('always after the last backup, and at most a day after it', async () => {
    const time = fc.nat(24 * 60 - 1).map(minute => {
      const pad = (value: number): string => String(value).padStart(2, '0');
      return `${pad(Math.floor(minute / 60))}:${pad(minute % 60)}`;
    });
    await fc.assert(
      fc.property(fc.array(time, { minLength: 1, maxLength: 6 }), fc.nat(2 ** 41), (times, lastMs) => {
        const next = nextDueMs({ at: times }, lastMs);
        expect(next).toBeGreaterThan(lastMs);
        expect(next - lastMs).toBeLessThanOrEqual(86_400_000);
        expect(times).toContain(new Date(next).toISOString().slice(11, 16));
      }),
    );
  });
});

it.each([
  [{}, 'plan: needs one of "everyMs" and "at"'],
  [{ everyMs: 5000, at: ['02:00'] }, 'plan: needs one of "everyMs" and "at"'],
  [{ everyMs: 10 }, 'everyMs: must be a number of milliseconds, 1000 or more'],
  [{ everyMs: Number.NaN }, 'everyMs: must be a number of milliseconds, 1000 or more'],
  [{ at: [] }, 'at: must name at least one time of the day'],
  [{ at: ['02:00', '24:00'] }, 'at[1]: must be a time of the day in UTC, such as "02:30"'],
  [{ at: ['2:00'] }, 'at[0]: must be a time of the day in UTC, such as "02:30"'],
  [{ at: ['102:00'] }, 'at[0]: must be a time of the day in UTC'],
  [{ at: ['02:00+01:00'] }, 'at[0]: must be a time of the day in UTC'],
  [{ at: [['02:00']] }, 'at[0]: must be a time of the day in UTC'],
])('checkTimes rejects the invalid backup schedule %j', (times, message) => {
  expect(() => checkTimes(times as BackupTimes)).toThrow(message);
});
