import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';
import { listBackups } from '../../../src/lifecycle/backups/list-backups.ts';
import { takeBackup } from '../../../src/lifecycle/backups/take-backup.ts';
import {
  type AuditOptions,
  auditCluster,
  type Finding,
  surveyCluster,
} from '../../../src/lifecycle/survey/index.ts';
import { defectsAsOf } from '../../../src/lifecycle/survey/known-defects.ts';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import {
  clientOf,
  inDays,
  type SurveyedServers,
  startSurveyed,
} from '../../unit/lifecycle/survey/surveyed-servers.ts';

// The dates are the server's and the limits are the defaults. The client's clock is a day before a limit, then a day after.
describeOnServers('age-based auditCluster findings', flavor => {
  let servers: SurveyedServers;
  beforeAll(async () => {
    servers = await startSurveyed(flavor, { storage: 'raft' });
  });
  afterAll(() => servers?.cluster.stop());

  async function auditIn(days: number, options?: AuditOptions): Promise<readonly Finding[]> {
    const clock = { ...systemClock, nowMs: () => inDays(days).getTime() };
    const vault = clientOf(servers.cluster, servers.rootToken, clock);
    return auditCluster(await surveyCluster(vault, { lookUpTokens: true, timeoutMs: 60_000 }), options);
  }
  const changesAt = async (days: number, options?: AuditOptions): Promise<string[]> =>
    worsened(await auditIn(days - 1, options), await auditIn(days + 1, options));

  it('only KEY-4 reports an encryption key older than a year, and its fix rotates the key', async () => {
    expect(await changesAt(365)).toEqual(['KEY-4']);
    await servers.applyFix(finding(await auditIn(366), 'KEY-4'));
    expect((await servers.root.read('sys/key-status')).data).toMatchObject({ term: 2 });
  });

  it('only TOK-3 reports a periodic orphan token older than 90 days, and its fix resolves it', async () => {
    await servers.root.write('auth/token/create-orphan', { policies: ['default'], period: '1h' });
    expect(await changesAt(90)).toEqual(['TOK-3']);
    await servers.applyFix(finding(await auditIn(91), 'TOK-3'));
    expect(finding(await auditIn(91), 'TOK-3').result).toBe('pass');
  });

  it('only BKP-1 reports a backup older than two days', async () => {
    const store = backupFolder(join(servers.cluster.folder, 'backups'));
    await takeBackup(servers.root, store);
    expect(await changesAt(2, { backups: await listBackups(store) })).toEqual(['BKP-1']);
  });

  it('only VER-2 changes, to "unknown", once the bundled list of known server defects is 180 days old', async () => {
    const days = (Date.parse(defectsAsOf[flavor.product]) - Date.now()) / 86_400_000 + 180;
    const [before, after] = [await auditIn(days - 1), await auditIn(days + 1)];
    // LEA-1 is unknown whenever the server's metrics have just begun a new interval.
    const changed = after.filter(({ id, result }) => id !== 'LEA-1' && result !== finding(before, id).result);
    expect(changed).toMatchObject([{ id: 'VER-2', result: 'unknown' }]);
  });

  it('the checks that the API cannot decide (OUT-1, OUT-2, OUT-3, OUT-4) have the result "manual"', async () => {
    const outside = (await servers.audit()).filter(({ id }) => id.startsWith('OUT-'));
    expect(outside.map(({ result }) => result)).toEqual(Array(4).fill('manual'));
  });
});
