import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { appRole, isVaultError, openSession, type Session } from '../../../src/index.ts';
import { takeBackup } from '../../../src/lifecycle/backups/take-backup.ts';
import { verifyBackup } from '../../../src/lifecycle/backups/verify-backup.ts';
import { auditCluster, type ClusterSurvey, surveyCluster } from '../../../src/lifecycle/survey/index.ts';
import { type WatchEvent, type WatchStatus, watchCluster } from '../../../src/lifecycle/watch/index.ts';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { plainRequest, waitUntil } from '../../servers/index.ts';
import { showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import type { FaultyCluster, FaultyNode } from './faulty-cluster.ts';
import { keepWriting, type Writer } from './keep-writing.ts';

/** A watch, and a session that keeps writing, on a cluster that is healthy at first. */
export interface Observers {
  readonly leader: FaultyNode;
  readonly standby: FaultyNode;
  readonly session: Session;
  readonly writer: Writer;
  readonly events: readonly WatchEvent[];
  /** Waits until the open problems of the watch are exactly those with these keys. */
  untilProblems(...keys: readonly string[]): Promise<void>;
  /** Waits until exactly these checks of availability fail, and returns that survey. */
  untilFindings(...ids: readonly string[]): Promise<ClusterSurvey>;
  /** Returns `taken` for a backup that has all that was committed before it, or the code of an error that left no file. */
  backUp(): Promise<string>;
  /** Repairs the cluster. Every problem must end, and every acknowledged write must be there. */
  expectRecovery(): Promise<void>;
}

const availability = ['AUD-8', 'NODE-1', 'NODE-2', 'RFT-3', 'RFT-7', 'TIM-1'];
const patiently = { timeout: 90_000, interval: 500 };

export async function observe(cluster: FaultyCluster): Promise<Observers> {
  const { root, servers, nodes } = cluster;
  const stop = new AbortController();
  const events: WatchEvent[] = [];
  let status: WatchStatus | undefined;
  const onStatus = (now: WatchStatus): void => {
    status = now;
  };
  const watching = (async () => {
    for await (const event of watchCluster(root, {
      format: 1,
      intervalMs: 500,
      signal: stop.signal,
      onStatus,
    }))
      events.push(event);
  })();
  const session = await logIn(cluster);
  const writer = keepWriting(session.vault.kv('secret'));
  showLogsIfThisTestFails(servers, 10);
  onTestFailed(() => console.error(events.map(({ at, message }) => `${at} ${message}`).join('\n')));
  onTestFinished(async () => {
    stop.abort();
    await cluster.stop();
    await Promise.allSettled([watching, writer[Symbol.asyncDispose](), session.close()]);
  });

  const untilProblems: Observers['untilProblems'] = async (...keys) => {
    await expect
      .poll(() => status?.problems.map(({ key }) => key).sort(), patiently)
      .toEqual([...keys].sort());
  };
  const untilFindings: Observers['untilFindings'] = async (...ids) => {
    const surveys: ClusterSurvey[] = [];
    const failing = async (): Promise<readonly string[]> => {
      const survey = await surveyCluster(root, { depth: 'status' });
      surveys.push(survey);
      const findings = auditCluster(survey);
      return availability.filter(id => findings.some(one => one.id === id && one.result === 'fail'));
    };
    await expect.poll(failing, patiently).toEqual(ids);
    return surveys.at(-1) as ClusterSurvey;
  };

  await writer.untilAcknowledged();
  await untilProblems();
  const { leader } = await untilFindings();
  return {
    leader: nodes.find(node => node.address === leader) as FaultyNode,
    standby: nodes.find(node => node.address !== leader) as FaultyNode,
    session,
    writer,
    events,
    untilProblems,
    untilFindings,
    backUp: () => backUp(cluster),
    async expectRecovery() {
      await cluster.repair();
      await untilProblems();
      await untilFindings();
      await writer.expectNothingLost();
      expect(session.health().ready).toBe(true);
      expect(await backUp(cluster)).toBe('taken');
      await untilProblems();
      const keysOf = (phase: string): readonly string[] =>
        events.flatMap(event => (event.phase === phase ? event.key : [])).sort();
      expect(keysOf('end')).toEqual(keysOf('begin'));
      console.info(`problems that began and ended: ${keysOf('end').join(', ')}`);
    },
  };
}

/** The token has a TTL of 20 s, so the session has to renew it during every fault. */
async function logIn({ root }: FaultyCluster): Promise<Session> {
  const role = 'auth/approle/role/app';
  await root.write('sys/storage/raft/autopilot/configuration', { server_stabilization_time: '1s' });
  await root.write('sys/mounts/secret', { type: 'kv', options: { version: '2' } });
  await waitUntil('the mount works', () => root.kv('secret').write('first', { ready: true }));
  await root.write('sys/policies/acl/app', {
    policy: 'path "secret/*" { capabilities = ["create", "read", "update"] }',
  });
  await root.write('sys/auth/approle', { type: 'approle' });
  await root.write(role, { role_id: 'app', token_policies: ['app'], token_ttl: '20s' });
  await root.write(`${role}/custom-secret-id`, { secret_id: 'for-this-test' });
  return await openSession(root.withToken(undefined), appRole({ roleId: 'app', secretId: 'for-this-test' }));
}

async function backUp({ root, servers }: FaultyCluster): Promise<string> {
  const responses = await Promise.all(
    servers.nodes.map(node =>
      plainRequest(node, 'GET', 'sys/leader', { timeoutMs: 5000 }).catch(() => undefined),
    ),
  );
  const applied = Math.max(...responses.map(response => Number(response?.body?.['raft_applied_index'] ?? 0)));
  const folder = mkdtempSync(join(servers.folder, 'backups-'));
  const store = backupFolder(folder);
  try {
    const manifest = await takeBackup(root, store, {
      attempts: 2,
      leaderTimeoutMs: 20_000,
      idleTimeoutMs: 10_000,
    });
    expect(await verifyBackup(store, manifest)).toMatchObject({ ok: true });
    expect(manifest.index).toBeGreaterThanOrEqual(applied);
    return 'taken';
  } catch (error) {
    if (!isVaultError(error)) throw error;
    expect(readdirSync(folder)).toEqual([]);
    console.info(`no backup: ${error.code}: ${error.message}`);
    return error.code;
  }
}
