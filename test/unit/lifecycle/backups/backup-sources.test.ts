import { expect, it } from 'vitest';
import { type BackupManifest, backupName } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { chooseBackups } from '../../../../src/lifecycle/backups/backup-retention.ts';
import { lacksMember } from '../../../../src/lifecycle/backups/backup-sources.ts';

type Facts = Partial<Pick<BackupManifest, 'members' | 'index' | 'term' | 'leader' | 'clusterId'>> & {
  readonly prefix?: string;
  readonly minute?: number;
};

/** One backup a day, unless `minute` says otherwise. */
function backups(...all: readonly Facts[]): BackupManifest[] {
  return all.map(({ prefix = 'vault', minute, ...facts }, day) => {
    const ms = Date.UTC(2026, 0, 1) + (minute ?? day * 1440) * 60_000;
    return {
      format: 1,
      snapshot: backupName(prefix, ms, new Set()),
      takenAt: new Date(ms).toISOString(),
      bytes: 1,
      sha256: '00'.repeat(32),
      index: 100,
      term: 5,
      version: '2.7.2',
      clusterId: 'one',
      leader: 'http://a:8200',
      members: ['a', 'b', 'c'],
      ...facts,
    };
  });
}

const legacy = { members: undefined };

it.each<[string, Facts, Facts]>([
  ['another cluster id', {}, { clusterId: 'two' }],
  ['another prefix', {}, { prefix: 'vault-staging' }],
  ['another prefix, in manifests without members', legacy, { ...legacy, prefix: 'staging' }],
  ['no raft member in common with it', {}, { members: ['x'] }],
  ['the same raft members and a lower index', {}, { index: 99 }],
  ['the same raft members and a lower term', {}, { index: 200, term: 4 }],
  ['another leader, and the earlier lists no raft members', legacy, { leader: 'http://x:8200' }],
  ['another leader, and lists no raft members', {}, { ...legacy, leader: 'http://x:8200' }],
  ['a lower term, in the same minute', { minute: 0 }, { minute: 0.1, term: 4 }],
  ['a lower index, one minute later', { minute: 0 }, { minute: 1, index: 99 }],
])('chooseBackups with last: 1 also keeps the earlier backup if the later has %s', (_, earlier, later) => {
  expect(chooseBackups(backups(earlier, later), { last: 1 }).remove).toEqual([]);
});

it.each<[string, Facts, Facts]>([
  ['after a failover', {}, { leader: 'http://b:8200', term: 6, index: 101 }],
  ['after two nodes were replaced', {}, { members: ['c', 'd', 'e'] }],
  ['of a concurrent run with a lower index', { minute: 0 }, { minute: 0.1, index: 99 }],
  ['by an earlier SDK release, after a failover', legacy, { ...legacy, leader: 'http://b:8200' }],
  ['after an upgrade of this package', legacy, {}],
  ['after a downgrade of this package', {}, legacy],
])(
  'chooseBackups with last: 1 removes the earlier backup if the later one is a backup %s',
  (_, earlier, later) => {
    const all = backups(earlier, later);
    expect(chooseBackups(all, { last: 1 }).remove).toEqual([all[0]]);
  },
);

it('chooseBackups keeps the newest backup of both a cluster and its clone with the same node names', () => {
  const all = backups({}, { term: 3, index: 110 }, { index: 120 }, { term: 3, index: 130 }, { index: 140 });
  expect(chooseBackups(all, { last: 1 }).keep).toEqual([all[4], all[3]]);
});

it.each<[string, Facts, Facts]>([
  ['term', { term: 3, index: 110 }, {}],
  ['index', { members: ['a'] }, { members: ['b'], index: 110 }],
])(
  'chooseBackups attributes a backup that matches both a cluster and its clone to whichever has the higher raft %s',
  (_, copy, original) => {
    for (const earlier of [
      [copy, original],
      [original, copy],
    ]) {
      const all = backups(...earlier, { index: 120 });
      expect(chooseBackups(all, { last: 1 }).remove).toEqual([all[earlier.indexOf(original)]]);
    }
  },
);

it.each<[string, Facts, boolean]>([
  ['false if the node is listed', { members: ['a@10.0.0.1:8201', 'b@10.0.0.2:8201'] }, false],
  ['false if no members are listed', legacy, false],
  ['true if only a similar address is listed', { members: ['a@110.0.0.1:8201'] }, true],
])('lacksMember, which checks a manifest for a raft member, is %s', (_, facts, expected) => {
  expect(backups(facts).map(one => lacksMember(one, 'https://10.0.0.1:8201'))).toEqual([expected]);
});

it('chooseBackups still expires backups by the monthly rule when one node is replaced every day', () => {
  const days = Array.from({ length: 100 }, (_, day) => ({ members: [day, day + 1, day + 2].map(String) }));
  let kept: readonly BackupManifest[] = [];
  for (const manifest of backups(...days)) kept = chooseBackups([...kept, manifest], { monthly: 2 }).keep;
  expect(kept.at(-1)?.takenAt).toMatch(/^2026-03-31/);
});

const eightDays = 8 * 1440;

it.each<[string, Facts, Facts]>([
  ['all machines were replaced', {}, { members: ['x'], term: 6, index: 200 }],
  ['a total recovery', {}, { members: ['x'], term: 2 }],
  ['a rollback on the same machines', {}, { term: 2, index: 50 }],
  ['a failover at the upgrade of this package', legacy, { leader: 'http://b:8200' }],
])(
  'after %s, chooseBackups keeps the last backup from before that event until another is over 8 days newer',
  (_, earlier, later) => {
    const removedAt = (minute: number): number =>
      chooseBackups(backups(earlier, { ...later, minute }), { last: 1 }).remove.length;
    expect([removedAt(eightDays), removedAt(eightDays + 1)]).toEqual([0, 1]);
  },
);

it.each<Facts>([{ clusterId: 'two' }, { prefix: 'staging' }])(
  'chooseBackups keeps an old backup if the only later one has another cluster ID or prefix: %j',
  later => {
    expect(chooseBackups(backups({}, { ...later, minute: 10 * eightDays }), { last: 1 }).remove).toEqual([]);
  },
);

it('after all nodes were replaced, chooseBackups keeps older backups until the new nodes have enough to fill the retention rules', () => {
  const all = backups({}, {}, {}, { members: ['x'], minute: 2 * eightDays });
  expect(chooseBackups(all, { daily: 3 }).remove).toEqual([all[0]]);
});

it.each<[string, Facts, number]>([
  ['keeps a backup of other nodes', { members: ['x'] }, 3],
  ['keeps a backup with a higher term', { term: 6, members: ['x', 'a'], index: 50 }, 3],
  ['expires a backup of the same nodes after a rollback', { term: 2 }, 1],
  ['keeps a backup without members from another leader', { ...legacy, leader: 'http://b:8200' }, 3],
])('between two backups of one source, chooseBackups %s', (_, between, kept) => {
  expect(chooseBackups(backups({}, between, { minute: 2 * eightDays }), { last: 1 }).keep).toHaveLength(kept);
});

it('chooseBackups does not count the backups of a stopped clone against the retention limit of the live cluster', () => {
  const all = backups({}, { members: ['copy'] }, { minute: 2 * eightDays });
  expect(chooseBackups(all, { last: 2 }).keep).toContain(all[0]);
});

it("after all nodes were replaced, chooseBackups does not count a running clone's newer backups toward expiring the old nodes' backups", () => {
  const onDay = (day: number, member: string): Facts => ({ members: [member], minute: day * 1440 });
  const all = backups(onDay(0, 'old'), onDay(19, 'copy'), onDay(20, 'copy'), onDay(21, 'new'));
  expect(chooseBackups(all, { last: 2 }).remove).toEqual([]);
});

it("chooseBackups keeps a cluster's backup even if a clone of the cluster has one dated in the future", () => {
  const all = backups({}, { members: ['copy'], minute: 500 * 365 * 1440 });
  expect(chooseBackups(all, { last: 1 }).remove).toEqual([]);
});

it('chooseBackups keeps a much older backup with other raft members if neither backup has a cluster ID', () => {
  const unknown = { clusterId: undefined };
  const all = backups(unknown, { ...unknown, members: ['x'], minute: 2 * eightDays });
  expect(chooseBackups(all, { last: 1 }).remove).toEqual([]);
});

it.each([
  [0, '2025-01-01T00:00:00.000Z'],
  [1, '2026-02-02T00:00:00.000Z'],
])(
  "chooseBackups keeps the backups of two clones if a manifest's takenAt contradicts its file name (backup %i)",
  (damaged, takenAt) => {
    const all = backups({}, { members: ['copy'] }).map((one, at) =>
      at === damaged ? { ...one, takenAt } : one,
    );
    expect(chooseBackups(all, { last: 1 }).remove).toEqual([]);
  },
);
