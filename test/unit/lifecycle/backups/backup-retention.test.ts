import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type BackupManifest, newestFirst } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { type BackupRetention, chooseBackups } from '../../../../src/lifecycle/backups/backup-retention.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const start = Date.UTC(2026, 0, 1);

function manifestAt(ms: number, clusterId = 'one', place = 0): BackupManifest {
  return {
    format: 1,
    snapshot: `vault-${ms}-${place}.snap`,
    takenAt: new Date(ms).toISOString(),
    bytes: 1,
    sha256: '00'.repeat(32),
    index: 1,
    term: 1,
    version: '2.7.2',
    clusterId,
    leader: 'http://10.0.0.1:8200',
  };
}

const days = (manifests: readonly BackupManifest[]): string[] =>
  manifests.map(({ takenAt }) => takenAt.slice(0, 10));

describe('chooseBackups', () => {
  const daily = Array.from({ length: 100 }, (_, day) => manifestAt(start + day * dayMs + 2 * hourMs));

  it('keeps the newest N backups with "last"', () => {
    expect(days(chooseBackups(daily, { last: 3 }).keep)).toEqual(['2026-04-10', '2026-04-09', '2026-04-08']);
    expect(chooseBackups(daily, { last: 3 }).remove).toHaveLength(97);
  });

  it('keeps the newest of each of the latest days, weeks and months', () => {
    const hourly = Array.from({ length: 24 * 100 }, (_, hour) => manifestAt(start + hour * hourMs));
    const { keep } = chooseBackups(hourly, { daily: 2, weekly: 3, monthly: 3 });
    expect(keep.map(({ takenAt }) => takenAt.slice(0, 13))).toEqual([
      '2026-04-10T23', // newest day, week, month
      '2026-04-09T23', // the day before
      '2026-04-05T23', // Sunday: last of the week before
      '2026-03-31T23', // last of March
      '2026-03-29T23', // Sunday of the week before that
      '2026-02-28T23',
    ]);
  });

  it('keeps the newest of each of the latest hours, and ignores a rule that is undefined', () => {
    const thirds = Array.from({ length: 9 }, (_, third) => manifestAt(start + (third * hourMs) / 3));
    expect(chooseBackups(thirds, { hourly: 2, daily: undefined }).keep).toEqual([thirds[8], thirds[5]]);
  });

  it('counts only days that have a backup, so old backups survive a long downtime', () => {
    const some = [manifestAt(start), manifestAt(start + 40 * dayMs), manifestAt(start + 90 * dayMs)];
    expect(chooseBackups(some, { daily: 3 }).remove).toEqual([]);
  });

  it('treats the backup with the higher fencing token as the newer of two from the same second', () => {
    const [early, late] = [
      { ...manifestAt(start), fence: 3 },
      { ...manifestAt(start, 'one', 1), fence: 4 },
    ];
    expect(chooseBackups([early, late], { last: 1 }).keep).toEqual([late]);
  });

  it.each([
    [{}, 'keep: must keep something; to keep all backups, omit it'],
    [{ last: 0, daily: 0 }, 'keep: must keep something; to keep all backups, omit it'],
    [{ daily: -1 }, 'keep.daily: must be a whole number, 0 or more'],
    [{ last: 1.5 }, 'keep.last: must be a whole number, 0 or more'],
    [{ dayly: 3 }, 'keep.dayly: is not a retention rule; the rules are last, hourly, daily, weekly, monthly'],
  ])('rejects the invalid retention rules %j', (rules, message) => {
    expect(() => chooseBackups(daily, rules as BackupRetention)).toThrow(message);
  });
});

describe('invariants of retention', () => {
  const count = fc.option(fc.nat(8), { nil: undefined });
  const retention = fc
    .record({ last: count, hourly: count, daily: count, weekly: count, monthly: count }, { requiredKeys: [] })
    .map(
      rules =>
        Object.fromEntries(
          Object.entries(rules).filter(([, value]) => value !== undefined),
        ) as BackupRetention,
    )
    .filter(rules => Object.values(rules).some(value => (value ?? 0) > 0));
  const history = fc.array(
    fc.record({ hour: fc.nat(24 * 800), minute: fc.nat(59), cluster: fc.constantFrom('one', 'two') }),
    { maxLength: 120 },
  );
  const manifestsOf = (taken: readonly { hour: number; minute: number; cluster: string }[]) =>
    taken.map(({ hour, minute, cluster }, place) =>
      manifestAt(start + hour * hourMs + minute * 60_000, cluster, place),
    );
  const invariant = async (what: (manifests: BackupManifest[], rules: BackupRetention) => void) =>
    await fc.assert(
      fc.property(history, retention, (taken, rules) => what(manifestsOf(taken), rules)),
      { numRuns: 300 },
    );

  it('every backup is either kept or removed, and none is added', async () => {
    await invariant((manifests, rules) => {
      const { keep, remove } = chooseBackups(manifests, rules);
      expect(newestFirst([...keep, ...remove])).toEqual(newestFirst(manifests));
    });
  });

  it('the newest backup of each cluster is never removed', async () => {
    await invariant((manifests, rules) => {
      const { keep } = chooseBackups(manifests, rules);
      for (const cluster of ['one', 'two']) {
        const [newest] = newestFirst(manifests.filter(({ clusterId }) => clusterId === cluster));
        if (newest !== undefined) expect(keep).toContain(newest);
      }
    });
  });

  it('applying the rules again to the kept backups removes nothing', async () => {
    await invariant((manifests, rules) => {
      const { keep } = chooseBackups(manifests, rules);
      expect(chooseBackups(keep, rules).remove).toEqual([]);
    });
  });

  it('the order of the backups does not affect the result', async () => {
    await invariant((manifests, rules) => {
      const { keep } = chooseBackups(manifests, rules);
      expect(chooseBackups([...manifests].reverse(), rules).keep).toEqual(keep);
    });
  });

  it('a cluster keeps no more backups than the sum of the rule counts', async () => {
    await invariant((manifests, rules) => {
      const most = Math.max(
        Object.values(rules).reduce((sum, value) => sum + (value ?? 0), 0),
        1,
      );
      const { keep } = chooseBackups(manifests, rules);
      for (const cluster of ['one', 'two']) {
        expect(keep.filter(({ clusterId }) => clusterId === cluster).length).toBeLessThanOrEqual(most);
      }
    });
  });

  it('a larger count keeps every backup that a smaller count keeps', async () => {
    await invariant((manifests, rules) => {
      const more = Object.fromEntries(Object.entries(rules).map(([rule, value]) => [rule, (value ?? 0) + 1]));
      const { keep } = chooseBackups(manifests, more);
      expect(keep).toEqual(expect.arrayContaining([...chooseBackups(manifests, rules).keep]));
    });
  });

  it('the backups of one cluster do not affect the retention of another', async () => {
    await invariant((manifests, rules) => {
      const own = manifests.filter(({ clusterId }) => clusterId === 'one');
      const { keep } = chooseBackups(manifests, rules);
      expect(keep.filter(({ clusterId }) => clusterId === 'one')).toEqual(chooseBackups(own, rules).keep);
    });
  });

  it('pruning after each backup gives the same result as pruning once', async () => {
    await invariant((manifests, rules) => {
      const own = newestFirst(manifests.filter(({ clusterId }) => clusterId === 'one')).reverse();
      let kept: readonly BackupManifest[] = [];
      for (const manifest of own) kept = chooseBackups([...kept, manifest], rules).keep;
      // Each period keeps its newest backup, so an earlier run never removes one that the last run keeps.
      expect(kept).toEqual(chooseBackups(own, rules).keep);
    });
  });
});
