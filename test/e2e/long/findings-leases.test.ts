import { expect, it } from 'vitest';
import { auditCluster, type Finding, surveyCluster } from '../../../src/lifecycle/survey/index.ts';
import { waitUntil } from '../../servers/index.ts';
import { postgresPlugin } from '../../servers/postgres-plugin.ts';
import { createUserSql, startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import {
  type SurveyedServers,
  soundConfig,
  startSurveyed,
} from '../../unit/lifecycle/survey/surveyed-servers.ts';

const slow = { timeout: 1_800_000, retry: 0 };

async function untilLeases({ root }: SurveyedServers, result: string): Promise<readonly Finding[]> {
  let findings: readonly Finding[] = [];
  const check = async (): Promise<boolean> => {
    findings = auditCluster(await surveyCluster(root, { timeoutMs: 60_000 }));
    return finding(findings, 'LEA-1').result === result;
  };
  await waitUntil(`LEA-1 is "${result}"`, check, { timeoutMs: slow.timeout, everyMs: 7000 });
  return findings;
}

describeOnServers('auditCluster findings for leases', flavor => {
  // The server gives up after six attempts, which take about ten minutes. No setting shortens them.
  it('only LEA-1 reports a lease that cannot be revoked because its database is down', slow, async () => {
    const plugin = await postgresPlugin(flavor.id);
    await using servers = await startSurveyed(flavor, {
      tls: false,
      extra: soundConfig + (plugin?.extra ?? ''),
    });
    const { root, rootToken, cluster } = servers;
    await plugin?.register(cluster.first.address, rootToken);
    const before = await untilLeases(servers, 'pass');
    {
      await using postgres = await startPostgres();
      await root.write('sys/mounts/database', { type: 'database' });
      await root.write('database/config/main', { ...postgres.connection, allowed_roles: 'app' });
      await root.write('database/roles/app', { db_name: 'main', creation_statements: createUserSql });
      await root.read('database/creds/app');
    }
    await root.write('sys/leases/revoke-prefix/database', { sync: false });

    const after = await untilLeases(servers, 'fail');
    expect(worsened(before, after)).toEqual(['LEA-1']);
    expect(finding(after, 'LEA-1').evidence).toContain('1 lease could not be revoked');
    await root.write('sys/leases/revoke-force/database');
    await untilLeases(servers, 'pass');
  });

  // This takes 3 GB and five minutes of CPU time. The test above shows that every server reports its lease count.
  if (flavor.id !== 'openbao-2.7.2') return;

  it('only LEA-1 reports more than 256,000 leases', slow, async () => {
    await using servers = await startSurveyed(flavor, { tls: false, logLevel: 'error' });
    const before = await untilLeases(servers, 'pass');
    let left = 256_001;
    const create = async (): Promise<void> => {
      while (left-- > 0) await servers.root.write('auth/token/create-orphan', { policies: ['default'] });
    };
    await Promise.all(Array.from({ length: 4 }, create));

    const after = await untilLeases(servers, 'fail');
    expect(worsened(before, after)).toEqual(['LEA-1']);
    expect(finding(after, 'LEA-1').evidence).toEqual(['there are 256001 leases']);
  });
});
