import {
  compareKeyGenerations,
  describeKeyGeneration,
  type KeyMark,
} from '../../../seal/key-generation/key-mark.ts';
import type { BackupManifest } from '../../backups/backup-manifest.ts';
import type { Check } from '../check.ts';
import type { Inspection } from '../inspection.ts';
import { hasRaftStorage } from '../scope.ts';
import { olderSurvey, type Seen } from '../seen.ts';
import { unusedName } from '../verdict.ts';

export const operationChecks: readonly Check[] = [
  {
    id: 'LEA-1',
    needs: 'the cluster',
    severity: 'medium',
    title: 'Leases are few, and can be revoked',
    advice:
      'Find the mount that issues them. Shorten its TTLs, or fix its connection and revoke the leases again.',
    run(view) {
      const stuck = view.see(view.settings?.irrevocableLeases) ?? 0;
      if (stuck > 0) view.fail(`${stuck} ${stuck === 1 ? 'lease' : 'leases'} could not be revoked`);
      const metrics = view.leader && view.see(view.settings?.metrics);
      if (metrics === undefined) return;
      if (metrics.leases === undefined) view.unknown('sys/metrics has no count of leases yet');
      else if (metrics.leases > view.limits.leases) view.fail(`there are ${metrics.leases} leases`);
    },
  },
  {
    id: 'QTA-1',
    needs: 'the cluster',
    severity: 'low',
    title: 'Requests have a rate limit',
    advice: 'Choose a rate above what your busiest client needs in a second.',
    run(view) {
      const names = view.see(view.settings?.rateLimits);
      if (names === undefined) return;
      const quotas =
        view.settings?.rateLimitPaths ?? names.map(path => ({ path, ...olderSurvey('the paths of quotas') }));
      const paths = Array.from(view.each(quotas), ([, path]) => path);
      if (paths.includes('') || paths.length < quotas.length) return;
      view.fail(
        paths.length > 0
          ? `there is a rate limit only for ${paths.join(', ')}`
          : 'there is no rate limit quota',
        {
          command: ['write', `sys/quotas/rate-limit/${unusedName('global', names)}`, 'rate=1000'],
        },
      );
    },
  },
  {
    id: 'BKP-1',
    needs: 'the cluster',
    severity: 'high',
    title: 'There is a recent verified backup',
    advice: 'Take one now with takeBackup, and find out why the schedule did not.',
    run(view) {
      const { clusterId } = view.survey;
      const all = view.options.backups?.backups;
      const own = all?.filter(backup => backup.clusterId === clusterId) ?? [];
      const isRecent = (takenAt: string): boolean =>
        view.daysSince(takenAt) * 24 <= view.limits.backupAgeHours;
      const newest = own
        .map(({ takenAt }) => takenAt)
        .sort()
        .at(-1);
      if (all === undefined && !hasRaftStorage(view.survey))
        view.manual(`check the backups of the storage "${view.survey.storage}"; snapshots need raft`);
      else if (all === undefined)
        view.manual('check your backups, or pass the result of listBackups as "backups"');
      else if (clusterId === undefined) view.unknown('the id of the cluster');
      else if (newest === undefined) view.fail('there is no verified backup of this cluster');
      else if (!isRecent(newest)) view.fail(`the newest backup was taken at ${newest}`);
      else {
        reportFutureDate(view, 'the newest backup', newest);
        checkBackupShares(
          view,
          own.filter(({ takenAt }) => isRecent(takenAt)),
        );
      }
    },
  },
  {
    id: 'BKP-2',
    needs: 'the cluster',
    severity: 'high',
    title: 'A restore was tested recently',
    advice: 'Restore the newest backup on a throw-away server with restoreDrill.',
    run(view) {
      const { lastDrillAt } = view.options;
      const drill = hasRaftStorage(view.survey) ? 'run restoreDrill' : 'test a restore of the storage';
      if (lastDrillAt === undefined) view.manual(`${drill}, and pass its date as "lastDrillAt"`);
      else if (view.daysSince(lastDrillAt) > view.limits.drillAgeDays)
        view.fail(`the last drill was ${Math.floor(view.daysSince(lastDrillAt))} days ago`);
      else reportFutureDate(view, 'the last drill', lastDrillAt);
    },
  },
  {
    id: 'OUT-1',
    needs: 'the cluster',
    severity: 'info',
    title: 'The hosts are hardened',
    run: view =>
      view.manual(
        'check the user of the server, file modes, core dumps, SSH, the firewall, and other tenants',
      ),
  },
  {
    id: 'OUT-2',
    needs: 'the cluster',
    severity: 'info',
    title: 'The audit log reaches a store that cannot be changed',
    run: view => view.manual('make a request, and find it in that store'),
  },
  {
    id: 'OUT-3',
    needs: 'the cluster',
    severity: 'info',
    title: 'Every holder still has a working key share',
    run: view => view.manual('run rehearseShares each quarter'),
  },
  {
    id: 'OUT-4',
    needs: 'the cluster',
    severity: 'info',
    title: 'Restarts, load and the runbook were tested',
    run: view => view.manual('restart each node in turn, test with your peak load, and print the runbook'),
  },
];

/**
 * Checks that a recent backup uses the current key shares. A restored backup needs the shares from the time
 * it was taken, and their holders may have destroyed them after a rekey.
 */
function checkBackupShares(view: Inspection, recent: readonly BackupManifest[]): void {
  const seen: Seen<KeyMark> | undefined =
    view.settings && (view.settings.keyMark ?? olderSurvey('the generation of the key shares'));
  const seal = view.surveyedNodes.find(({ state }) => state === 'active')?.seal.value;
  const current = seen?.value ?? (seal && { seal: seal.type, shares: seal.n, threshold: seal.t });
  const results = recent.map(({ mark }) => compareKeyGenerations(mark, current));
  if (results.includes('same')) return;
  if (current !== undefined && !results.includes('unknown'))
    view.fail(
      `every recent backup needs key shares that were replaced; the cluster has ${describeKeyGeneration(current)}`,
      {
        advice: 'Keep the old key shares as long as you keep the backups that need them.',
      },
    );
  else if (view.see(seen) !== undefined)
    view.unknown(
      current?.generation === undefined
        ? 'the generation of the key shares; that needs "read" on sys/storage/raft/snapshot'
        : 'whether a recent backup has the current key shares; take a new one',
    );
}

/**
 * Reports a date in the future as unknown, because a wrong year or clock would otherwise pass until that
 * date. One day of tolerance allows for time zones.
 */
function reportFutureDate(view: Inspection, what: string, time: Date | string): void {
  if (view.daysSince(time) < -1)
    view.unknown(`${what} is dated ${new Date(time).toISOString()}, after the survey; check that date`);
}
