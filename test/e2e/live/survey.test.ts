import { spawn } from 'node:child_process';
import { randomUUID, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { auditCluster, surveyCluster } from '../../../src/lifecycle/survey/index.ts';
import { freePort } from '../../servers/free-port.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, serious } from '../../unit/lifecycle/survey/findings.ts';
import { binaryOf, startSurveyed } from '../../unit/lifecycle/survey/surveyed-servers.ts';

const patient = { timeoutMs: 60_000 };

describeOnServers('a survey by surveyCluster', flavor => {
  const token = randomUUID();
  let address: string;
  let stop: (() => void) | undefined;
  beforeAll(async () => {
    const listen = `127.0.0.1:${await freePort()}`;
    const folder = createDoomedFolder();
    const args = [
      'server',
      '-dev',
      '-dev-no-store-token',
      `-dev-listen-address=${listen}`,
      `-dev-root-token-id=${token}`,
    ];
    const server = spawn(binaryOf(flavor), args, { cwd: folder, env: { HOME: folder }, stdio: 'ignore' });
    stop = () => {
      server.kill('SIGKILL');
      removeDoomedFolder(folder);
    };
    address = `http://${listen}`;
    const vault = new VaultClient({ address, token });
    await vi.waitFor(() => vault.read('secret/config'), { timeout: 60_000, interval: 100 });
  });
  afterAll(() => stop?.());

  it('of a dev server yields at least 8 critical or high findings', async () => {
    const found = serious(auditCluster(await surveyCluster(new VaultClient({ address, token }), patient)));
    // TLS-1 and TOK-2 fail too. They are not counted, because here they duplicate TLS-2 and TOK-1.
    expect(found).toEqual(
      expect.arrayContaining(['AUD-1', 'CFG-1', 'RFT-1', 'SEAL-1', 'SEAL-2', 'TLS-2', 'TLS-4', 'TOK-1']),
    );
  });

  it('sends only GET requests, plus POSTs to lookup-accessor if the option lookUpTokens is set', async () => {
    const sent: string[] = [];
    const proxy = createServer((incoming, outgoing) => {
      const { method, url, headers } = incoming;
      sent.push(`${method} ${url}`);
      const onward = request(address + url, { method, headers }, upstream =>
        upstream.pipe(outgoing.writeHead(upstream.statusCode ?? 502, upstream.headers)),
      );
      incoming.pipe(onward.on('error', () => outgoing.destroy()));
    });
    onTestFinished(() => proxy.close().closeAllConnections());
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const vault = new VaultClient({
      address: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      token,
    });
    const others = (): string[] => [...new Set(sent.filter(line => !line.startsWith('GET ')))];

    expect((await surveyCluster(vault, patient)).unseen).toEqual([]);
    expect(sent.length).toBeGreaterThan(25);
    expect(others()).toEqual([]);
    await surveyCluster(vault, { ...patient, lookUpTokens: true });
    expect(others()).toEqual(['POST /v1/auth/token/lookup-accessor']);
  });

  it('has no gap for tokens that are revoked while it runs', async () => {
    // Raft makes a revocation slow enough for lookups to coincide with it.
    await using servers = await startSurveyed(flavor, { storage: 'raft' });
    const { root } = servers;
    for (let round = 0; round < 3; round++) {
      const tokens = await Promise.all(
        Array.from({ length: 100 }, () => root.auth.token.create({ policies: ['default'] })),
      );
      const revoke = async (): Promise<void> => {
        for (let token = tokens.pop(); token; token = tokens.pop())
          await root.auth.token.revokeAccessor(token.accessor);
      };
      const survey = async (): Promise<void> => {
        while (tokens.length > 0) {
          const { unseen } = await surveyCluster(root, { ...patient, lookUpTokens: true });
          expect(unseen.filter(({ path }) => path.startsWith('auth/token/'))).toEqual([]);
        }
      };
      await Promise.all([survey(), revoke(), revoke()]);
    }
  });

  it("includes the node's TLS certificate on every run, and no secret from the node's configuration", async () => {
    const extraListener = 'custom_response_headers { "default" = { "X-Key" = ["not-for-reports"] } }';
    await using servers = await startSurveyed(flavor, { extraListener });
    const file = new X509Certificate(readFileSync(join(servers.cluster.first.folder, 'tls-cert.pem')));
    for (const survey of [await servers.survey(), await servers.survey()]) {
      expect(survey.nodes[0]?.certificate.value).toMatchObject({
        fingerprint: file.fingerprint256,
        names: ['localhost', '127.0.0.1'],
        notAfter: new Date(file.validTo).toISOString(),
      });
      expect(JSON.stringify(survey)).not.toContain('not-for-reports');
    }
    const withoutCa = await surveyCluster(
      new VaultClient({ address: servers.cluster.first.address }),
      patient,
    );
    expect(withoutCa.nodes).toMatchObject([{ state: 'unclear', untrusted: true }]);
    expect(finding(auditCluster(withoutCa), 'NODE-2').result).toBe('unknown');
  });
});
