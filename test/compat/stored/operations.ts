import { createReadStream, readdirSync, renameSync, symlinkSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect } from 'vitest';
import { auditAlerts, readAuditLog } from '../../../src/audit/index.ts';
import { certificate } from '../../../src/engines/index.ts';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import {
  auditCluster,
  formatNdjson,
  formatPrometheus,
  listBackups,
  planRecovery,
  renderServerConfig,
  unsealNode,
  watchCluster,
  writePeersJson,
} from '../../../src/lifecycle/index.ts';
import { backupFolder, certificateFiles, followAuditLog } from '../../../src/node/index.ts';
import { createFakeCluster, type FakeCluster } from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { ndjson, rootClient, testSamples } from './samples.ts';

const seriesOf = (metrics: string) => metrics.split('\n').filter(line => /^\w/.test(line));

testSamples('surveys', 'is audited with the same results', async (sample, { at, json }) => {
  const { path, results, evidence = {} } = sample;
  const backups = sample.backups && (await listBackups(backupFolder(at(sample.backups))));
  const findings = auditCluster(json(path), { backups });
  expect(Object.fromEntries(findings.map(({ id, result }) => [id, result]))).toMatchObject(results);
  for (const [id, name] of Object.entries(evidence))
    expect(findings.find(finding => finding.id === id)?.evidence.join()).toContain(name);
});

testSamples('recoveries', 'gives the same recovery plan', ({ path, earlier, lost, peers }, { json }) => {
  const { action, peersJson } = Object(planRecovery(json(path), { lost, earlier: json(earlier) }));
  expect([action, JSON.parse(peersJson)]).toMatchObject(['peers-json', peers]);
});

testSamples('peersJson', 'is written as it was', ({ peers, text }) => {
  expect(writePeersJson(peers)).toBe(text);
});

testSamples(
  'serverConfigs',
  'the settings that stored data depends on stay',
  ({ path, options }, { text }) => {
    const settingsOf = (hcl: string) =>
      hcl
        .split('\n')
        .map(line => line.trim().replaceAll(/\s+/g, ' '))
        .filter(line => /^(storage|audit|path|node_id|api_addr|cluster_addr)\b|file_path/.test(line))
        .sort();
    expect(settingsOf(renderServerConfig(options))).toEqual(settingsOf(text(path)));
  },
);

testSamples('certificates', 'certificateFiles takes the folder over', async ({ path }, { at, text }) => {
  // The sample has no hidden folder and no link, because a checkout may lose them.
  renameSync(at(path, 'version'), at(path, '.certificate-4oBWzd'));
  symlinkSync('.certificate-4oBWzd', at(path, 'current'));
  const [names, before] = [readdirSync(at(path, 'current')), text(path, 'current/cert.pem')];

  const vault = rootClient();
  await vault.sys.mounts.enable('pki', { type: 'pki' });
  await vault.write('pki/root/generate/internal', { common_name: 'CA', key_type: 'ec', ttl: '48h' });
  await vault.write('pki/roles/web', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
  await vault.sys.policies.write('web', 'path "pki/*" { capabilities = ["read", "update"] }');
  await vault.sys.auth.enable('web', { type: 'approle' });
  await vault.write('auth/web/role/web', { role_id: 'web', token_policies: ['web'] });
  await vault.write('auth/web/role/web/custom-secret-id', { secret_id: 'sample' });
  const method = appRole({ mount: 'web', roleId: 'web', secretId: 'sample' });
  await using session = await openSession(vault.withToken(undefined), method);
  await using issued = await certificate(session, {
    role: 'web',
    request: { common_name: 'app.example.com' },
  });
  await (await certificateFiles(issued, { folder: at(path) })).close();

  expect(text(path, 'current/cert.pem')).not.toBe(before);
  expect(readdirSync(at(path, 'current'))).toEqual(expect.arrayContaining(names));
});

testSamples('watches', 'the same outage gives the same events and metrics', async ({ path }, { text }) => {
  const stored = ndjson(text(path, 'events.ndjson'));
  expect(stored.map(event => formatNdjson(event)).join('')).toBe(text(path, 'events.ndjson'));

  const { events, metrics } = await watchOutage();
  // Times, addresses and messages differ, so most fields are compared by their type.
  const shapeOf = (event: Record<string, unknown>) => {
    const { type, phase, format, severity, key } = event;
    const types = Object.fromEntries(Object.entries(event).map(([name, value]) => [name, typeof value]));
    return { ...types, type, phase, format, severity, key: String(key).replace(/https?:\S+/, 'NODE') };
  };
  for (const event of stored)
    expect(events.map(shapeOf)).toContainEqual(expect.objectContaining(shapeOf(event)));
  const namesOf = (all: string) => seriesOf(all).map(line => line.replaceAll(/="[^"]*"| \S+$/g, ''));
  expect(namesOf(metrics)).toEqual(expect.arrayContaining(namesOf(text(path, 'metrics.prom'))));
});

async function pass({ clock }: FakeCluster, seconds: number) {
  for (let step = 0; step < seconds * 4; step++) {
    clock.advance('250ms');
    for (let turn = 0; turn < 30; turn++) await setImmediate();
  }
}

/** Watches a cluster in which one node is down for a minute. */
async function watchOutage() {
  const cluster = createFakeCluster({ nodes: 3, seed: 3 });
  const { clock, transport } = cluster;
  const { keys, rootToken: token } = cluster.initAndUnseal();
  const nodes = cluster.nodes.map(({ url }) => url);
  const vault = new VaultClient({ address: nodes[0]!, nodes, transport, token, clock: clock.forClient });
  const stop = new AbortController();
  let metrics = '';
  const events = Array.fromAsync(
    watchCluster(vault, {
      format: 1,
      signal: stop.signal,
      onStatus: status => {
        metrics = formatPrometheus(status, { labels: { cluster: 'sample' } });
      },
    }),
  );
  await pass(cluster, 30);
  cluster.kill('node3');
  await pass(cluster, 60);
  cluster.restart('node3');
  await Promise.all([unsealNode(vault.withNode(nodes[2]!), keys), pass(cluster, 60)]);
  stop.abort();
  return { events: (await events).map(event => ({ ...event })), metrics };
}

testSamples(
  'changedCauses',
  'an outage whose cause changes gives the same event keys',
  async ({ path }, { text }) => {
    const stored = ndjson(text(path));
    expect(stored.map(event => formatNdjson(event)).join('')).toBe(text(path));

    const { fake, connect } = unsealedCluster({ seed: 7, now: () => Date.UTC(2030, 0, 1) });
    let isExpired = false;
    const vault = connect({
      clock: fake.clock.forClient,
      transport: async request => {
        if (!isExpired || request.origin !== fake.node('node3').url) return await fake.transport(request);
        throw Object.assign(new Error('certificate has expired'), { code: 'CERT_HAS_EXPIRED' });
      },
    });
    const watch = watchCluster(vault, { format: 1 });
    const events = Array.fromAsync(watch);
    await pass(fake, 30);
    fake.kill('node3');
    await pass(fake, 60);
    isExpired = true;
    await pass(fake, 60);
    isExpired = false;
    fake.restart('node3');
    await pass(fake, 60);
    await watch.close();

    expect((await events).filter(({ type }) => type === 'node-down')).toMatchObject(
      stored.map(({ phase, key, severity, state }) => ({ phase, key, severity, state })),
    );
  },
);

testSamples(
  'auditPositions',
  'reading resumes in the rotated log',
  async ({ path, log, entries }, { at }) => {
    const [read, events]: [string[], string[]] = [[], []];
    const followed = followAuditLog(at(log), {
      positionFile: at(path),
      onEvent: ({ type }) => void events.push(type),
    });
    for await (const { type, request } of followed)
      if (read.push(`${type} ${request.id}`) === entries.length) break;
    expect([read, events, followed.resumed]).toEqual([entries, ['rotated'], true]);
  },
);

testSamples('auditAlerts', 'the same log gives the same alerts and metrics', async (sample, { at, text }) => {
  const alerts = auditAlerts(readAuditLog(createReadStream(at(sample.log))), sample.options);
  const stored = ndjson(text(sample.path, 'alerts.ndjson'));
  const written = (await Array.fromAsync(alerts)).map(alert => JSON.parse(formatNdjson(alert)));
  expect(written).toMatchObject(stored.map(alert => ({ ...alert, message: expect.any(String) })));
  const series = seriesOf(text(sample.path, 'metrics.prom'));
  expect(seriesOf(formatPrometheus(alerts.status()))).toEqual(expect.arrayContaining(series));
});
