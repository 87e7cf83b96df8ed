import { once } from 'node:events';
import { readFileSync, statfsSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { auditCluster, type Finding, surveyCluster } from '../../../src/lifecycle/survey/index.ts';
import { startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import {
  clientOf,
  inDays,
  lastingAuthority,
  soundConfig,
  startSurveyed,
} from '../../unit/lifecycle/survey/surveyed-servers.ts';

type Fault = [ids: string, what: string, options: Parameters<typeof startSurveyed>[1]];

const also = (line: string): { extra: string } => ({ extra: soundConfig + line });
const patience = { timeout: 60_000, interval: 500 };

const faults: readonly Fault[] = [
  ['SEAL-2 SEAL-3', 'a single key share', { shares: 1, threshold: 1 }],
  ['SEAL-3', 'a threshold without a spare share', { shares: 2, threshold: 2 }],
  ['AUD-7', 'audit prefixes', also('allow_audit_log_prefixing = true')],
  ['TLS-1 TLS-2 TLS-4', 'TLS disabled', { tls: false }],
  ['TLS-4', 'an http address in the environment', { env: { VAULT_API_ADDR: 'http://vault.invalid:8200' } }],
  ['TLS-4', 'a wildcard address in the environment', { env: { VAULT_API_ADDR: 'https://[::]:8200' } }],
  ['TLS-2', 'TLS 1.0', { extraListener: 'tls_min_version = "tls10"' }],
  [
    'LSN-1 LSN-4',
    'unauthenticated metrics',
    { extraListener: 'telemetry { unauthenticated_metrics_access = true }' },
  ],
  [
    'LSN-1 LSN-4',
    'unauthenticated pprof access',
    { extraListener: 'profiling { unauthenticated_pprof_access = "true" }' },
  ],
  [
    'LSN-3',
    'X-Forwarded-For trusted from any address',
    {
      extraListener:
        'x_forwarded_for_authorized_addrs = "0.0.0.0/0"\nx_forwarded_for_reject_not_present = false',
    },
  ],
  ['CFG-1', 'the raw storage endpoint', also('raw_storage_endpoint = true')],
  ['AUT-2 CFG-3', 'leases of a year', also('max_lease_ttl = "8760h"')],
  ['CFG-4', 'a disabled cache', also('disable_cache = true')],
  [
    'CFG-6',
    'a UI without HSTS',
    {
      ...also('ui = true'),
      extraListener:
        'custom_response_headers { "default" = { "Strict-Transport-Security" = ["max-age=0"] } }',
    },
  ],
  ['CFG-7', 'missing telemetry', { extra: 'default_lease_ttl = "1h"' }],
];
const faultsOfOpenBao: readonly Fault[] = [
  [
    'KEY-3 LSN-2',
    'unauthenticated rekey endpoints',
    { extraListener: 'disable_unauthed_rekey_endpoints = false' },
  ],
];

describeOnServers('auditCluster findings for the server configuration', flavor => {
  let sound: readonly Finding[];
  beforeAll(async () => {
    await using servers = await startSurveyed(flavor);
    sound = await servers.audit();
  }, 120_000);

  for (const [ids, what, options] of [...faults, ...(flavor.product === 'openbao' ? faultsOfOpenBao : [])]) {
    it(`a server with ${what} fails only the checks ${ids}`, async () => {
      await using servers = await startSurveyed(flavor, options);
      expect(worsened(sound, await servers.audit())).toEqual(ids.split(' '));
    });
  }

  it('only the durability check (SEAL-1) differs between in-memory and raft storage', async () => {
    await using servers = await startSurveyed(flavor, { storage: 'raft' });
    expect(worsened(await servers.audit(), sound)).toEqual(['SEAL-1']);
  });

  it('only TLS-3 reports a reloaded certificate that expires soon or has the wrong name', async () => {
    const tls = lastingAuthority();
    await using servers = await startSurveyed(flavor, { tls });
    const node = servers.cluster.first;
    await servers.survey();
    const cases = [
      [{ notAfter: inDays(20) }, 'medium', 'valid until'],
      [{ notAfter: inDays(2) }, 'high', 'valid until'],
      [{ ipAddresses: [] }, 'high', 'handshake failed'],
    ] as const;
    for (const [request, severity, words] of cases) {
      const { certificatePem, keyPem } = tls.issue(request);
      writeFileSync(join(node.folder, 'tls-cert.pem'), certificatePem);
      writeFileSync(join(node.folder, 'tls-key.pem'), keyPem);
      node.signal('SIGHUP');
      await expect
        .poll(async () => finding(await servers.audit(), 'TLS-3'), patience)
        .toMatchObject({
          result: 'fail',
          severity,
          evidence: expect.arrayContaining([expect.stringContaining(words)]),
        });
      expect(worsened(sound, await servers.audit())).toEqual(['TLS-3']);
    }
  });

  it('RFT-7 reports nodes of two clusters, TLS-5 reports their different CAs, and TIM-1 reports clock skew', async () => {
    await using one = await startSurveyed(flavor);
    await using other = await startSurveyed(flavor, { tls: lastingAuthority('another CA') });
    const options = {
      address: one.cluster.first.address,
      tls: { ca: `${one.cluster.caPem}${other.cluster.caPem}` },
    };
    const audit = async (more: object): Promise<readonly Finding[]> =>
      auditCluster(
        await surveyCluster(new VaultClient({ ...options, ...more }), { depth: 'status', timeoutMs: 60_000 }),
      );
    const alone = await audit({});
    const both = await audit({ nodes: other.root.nodes });
    expect(worsened(alone, both).filter(id => finding(alone, id).result === 'pass')).toEqual([
      'RFT-7',
      'TLS-5',
    ]);
    expect(
      worsened(alone, await audit({ clock: { ...systemClock, nowMs: () => Date.now() - 300_000 } })),
    ).toEqual(['TIM-1']);
  });

  it("the surveyed disk space and swap match the kernel's figures", async () => {
    await using servers = await startSurveyed(flavor);
    const survey = await servers.survey();
    const [disk] = survey.nodes[0]?.settings.value?.host.value?.disks ?? [];
    const { bavail, bsize } = statfsSync(disk?.path ?? '');
    expect((disk?.freeBytes ?? 0) / (bavail * bsize)).toBeCloseTo(1, 1);
    expect(finding(sound, 'HST-2').result).toBe(
      /SwapTotal:\s+0 /.test(readFileSync('/proc/meminfo', 'utf8')) ? 'pass' : 'fail',
    );
  });

  it('AUD-8 reports an audit socket that is down, and AUD-6 reports the past failures once it is up again', async () => {
    await using servers = await startSurveyed(flavor, { allowApiAudit: true });
    const sockets: Socket[] = [];
    const receiver = createServer(socket => sockets.push(socket.resume().on('error', () => {})));
    onTestFinished(() => void receiver.close());
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    const { port } = receiver.address() as AddressInfo;
    await servers.root.write('sys/audit/socket', {
      type: 'socket',
      options: { address: `127.0.0.1:${port}` },
    });
    const before = await servers.audit();
    receiver.close();
    for (const socket of sockets) socket.destroy();
    const changes = async (): Promise<string[]> => worsened(before, await servers.audit());
    await expect.poll(changes, patience).toEqual(['AUD-8']);
    await once(receiver.listen(port, '127.0.0.1'), 'listening');
    await expect.poll(changes, patience).toEqual(['AUD-6']);
  });

  // Vault has no static seal, and does not initialize without recovery keys.
  if (flavor.product === 'openbao') {
    it('SEAL-6 reports a static seal, and SEAL-5 missing recovery keys', async () => {
      const seal = `seal "static" {\ncurrent_key_id = "a"\ncurrent_key = "${'ab'.repeat(32)}"\n}`;
      await using cluster = await startCluster({
        flavor: flavor.id,
        storage: 'inmem',
        tls: lastingAuthority(),
        ...also(seal),
      });
      const { root_token } = await clientOf(cluster).request('PUT /sys/init', {
        body: { recovery_shares: 0, recovery_threshold: 0 },
      });
      const root = clientOf(cluster, root_token);
      const changes = async (): Promise<string[]> => worsened(sound, auditCluster(await surveyCluster(root)));
      await expect.poll(changes, patience).toEqual(['SEAL-5', 'SEAL-6']);
      await root.write('sys/rotate/recovery/init', { secret_shares: 5, secret_threshold: 3 });
      await expect.poll(changes, patience).toEqual(['SEAL-6']);
    });
  }
});
