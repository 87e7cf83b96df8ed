import { appendFileSync, closeSync, createReadStream, existsSync, openSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { type AuditAlert, auditAlerts, readAuditLog, whoRead } from '../../../src/audit/index.ts';
import { VaultClient } from '../../../src/client.ts';
import { followAuditLog } from '../../../src/node/audit/follow-audit-log.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { initAndUnseal, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { alertOptions, busyDay, summaryOf } from '../../unit/audit/busy-day.ts';
import { logrotate } from '../../unit/audit/logrotate.ts';
import { all, testFolder, withoutComments } from '../../unit/audit/logs.ts';
import { policyOf } from '../../unit/policy/policy-helpers.ts';

const ordinary = Number(process.env['VAULT_LIFECYCLE_REQUESTS'] ?? 20_000);
const patience = { timeout: 1_200_000, retry: 0 };

/** The log is rotated under load: once while the reader runs, and twice while it is stopped. */
async function watchBusyDay(root: VaultClient, path: string, reopen: () => void): Promise<void> {
  const day = await busyDay(root);
  writeFileSync(path, '', { flag: 'a' });
  const positionFile = join(dirname(path), 'position.json');
  const alerts: AuditAlert[] = [];
  const events: string[] = [];
  const startReader = () => {
    const stop = new AbortController();
    const log = followAuditLog(path, {
      positionFile,
      signal: stop.signal,
      onEvent: ({ type }) => events.push(type),
    });
    const found = all(auditAlerts(log, alertOptions));
    return {
      counts: log.counts,
      async stop() {
        stop.abort();
        alerts.push(...(await found));
      },
    };
  };
  const first = startReader();
  await waitUntil('the reader has a position', () => existsSync(positionFile));
  let reader = first;
  await day.play(ordinary, async done => {
    if ([5, 11, 13].includes(done)) await logrotate(path, 'create', 'compress', 'delaycompress').then(reopen);
    if (done === 9) await first.stop();
    if (done === 15) reader = startReader();
  });
  let written = 0;
  for (const ending of ['.3.gz', '.2.gz', '.1', ''])
    for await (const _ of readAuditLog(createReadStream(path + ending))) written += 1;
  const followed = (): number => first.counts.entries + reader.counts.entries;
  await waitUntil('the reader has caught up', async () => followed() >= written).finally(reader.stop);
  expect(written).toBeGreaterThan(2 * ordinary);
  expect(followed()).toBe(written);
  expect(events).toEqual(['rotated', 'rotated', 'rotated']);
  expect(alerts.map(summaryOf)).toEqual(day.expected);
  expect(alerts).toHaveLength(20);
}

describeOnServers('the audit log', flavor => {
  const isOpenBao = flavor.product !== 'vault';

  it(
    `raises 20 alerts for 20 suspicious operations among ${ordinary} requests on the server`,
    patience,
    async context => {
      needsProgram(context, 'logrotate');
      await using cluster = await startCluster({ flavor: flavor.id, nodes: 1, allowApiAudit: true });
      const { rootToken: token } = await initAndUnseal(cluster);
      const node = cluster.first;
      await watchBusyDay(new VaultClient({ address: node.address, token }), node.auditLogPath, () =>
        node.signal('SIGHUP'),
      );
    },
  );

  it(
    `raises 20 alerts for 20 suspicious operations among ${ordinary} requests on the fake`,
    patience,
    async context => {
      needsProgram(context, 'logrotate');
      const product = isOpenBao
        ? ({ flavor: 'openbao-2.7', unsafeAllowApiAudit: true } as const)
        : ({ flavor: 'vault-1.21' } as const);
      const fake = createFakeVault({ ...product, storage: 'raft', rootToken: 'root' });
      const path = join(testFolder(), 'audit.log');
      let file = openSync(path, 'a');
      context.onTestFinished(() => closeSync(file));
      fake.audit.on(({ line }) => appendFileSync(file, `${line}\n`));
      await watchBusyDay(
        new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' }),
        path,
        () => {
          closeSync(file);
          file = openSync(path, 'a');
        },
      );
    },
  );

  it('is parsed from stdout with a prefix, and raises alerts for a new root token and a seal', async () => {
    const extra = 'allow_audit_log_prefixing = true';
    await using cluster = await startCluster({
      flavor: flavor.id,
      storage: 'inmem',
      allowApiAudit: true,
      extra,
    });
    const { rootToken: token, keys } = await initAndUnseal(cluster, { shares: 1, threshold: 1 });
    const root = new VaultClient({ address: cluster.first.address, token });
    const { admin } = await busyDay(root);
    await admin.sys.audit.enable('out', {
      type: 'file',
      options: { file_path: 'stdout', prefix: '@cee: {a} ' },
    });
    await generateRootToken(admin, keys);
    await root.sys.seal();
    await cluster.first.stop();
    const reasons = new Set<string>();
    const log = readAuditLog(createReadStream(cluster.first.logPath), {
      onEvent: ({ reason }) => reasons.add(reason),
    });
    expect((await all(auditAlerts(log))).map(summaryOf)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^root-token sys\/generate-root.*\/update$/),
        'root-token sys/seal',
      ]),
    );
    expect([...reasons]).toEqual(['not-an-entry']);
  });

  it.runIf(isOpenBao)("lets leastPolicy derive paths relative to the policy's namespace", async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem', audit: true });
    const { address, auditLogPath } = cluster.first;
    const root = new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken });
    await root.write('sys/namespaces/team', {});
    await root.write('team/sys/mounts/kv', { type: 'kv' });
    await root.write('team/kv/a', { mode: 'on' });
    const log = () => readAuditLog(createReadStream(auditLogPath));
    for (const [policy, home, path] of [
      ['outer', '', 'team/kv/a'],
      ['inner', 'team/', 'kv/a'],
    ] as const) {
      await root.write(`${home}sys/policies/acl/${policy}`, { policy: policyOf('* read') });
      const created = await root.write(`${home}auth/token/create`, { policies: [policy] });
      const service = root.withToken(created?.auth?.client_token ?? '');
      await service.read('team/kv/a');
      const least = await leastPolicy(log(), { policy });
      expect(withoutComments(least)).toBe(leastPolicy({ [path]: ['read'] }));
      await root.write(`${home}sys/policies/acl/${policy}`, { policy: least });
      await service.read('team/kv/a');
    }
    expect(await whoRead(log(), 'team/kv/a')).toMatchObject([{ reads: 2 }, { reads: 2 }]);
    await expect(leastPolicy(log())).rejects.toThrow('several namespaces');
  });
});
