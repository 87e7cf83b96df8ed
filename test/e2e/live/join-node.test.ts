import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import { findLeader } from '../../../src/cluster/find-leader.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { addNode } from '../../../src/lifecycle/members/add-node.ts';
import { joinNode } from '../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../src/lifecycle/members/replace-node.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import {
  createCertificateAuthority,
  initAndUnseal,
  selectedFlavors,
  serverAvailable,
  startCluster,
} from '../../servers/index.ts';
import { describeOnServer, describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { startHardenedCluster } from './hardened-cluster.ts';
import { startTransitSeal } from './transit-seal.ts';

describeOnServers('a new node of a cluster with a private CA', flavor => {
  it('joins using the CA file in its retry_join stanza, and reports at once if it has no CA', async () => {
    const authority = createCertificateAuthority();
    const folder = mkdtempSync(join(tmpdir(), 'join-node-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const caFile = join(folder, 'ca.pem');
    writeFileSync(caFile, authority.caPem);
    await using cluster = await startCluster({
      flavor: flavor.id,
      nodes: 3,
      tls: authority,
      extraStorage: ({ id }, [first]) =>
        id === 'node2'
          ? `retry_join {\n leader_api_addr = "${first?.address}"\n leader_ca_cert_file = "${caFile}"\n}`
          : '',
    });
    showLogsIfThisTestFails(cluster);
    const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [cluster.first] });
    const named = (id: string): ClusterNode => ({
      id,
      vault: new VaultClient({ address: cluster.node(id).address, tls: { ca: authority.caPem } }),
    });
    const plan = { member: named('node1').vault.withToken(token), shares };
    expect(await joinNode(named('node2'), plan, { timeoutMs: 20_000 })).toMatchObject({ node_id: 'node2' });

    const stop = new AbortController();
    const joining = joinNode(named('node3'), plan, { signal: stop.signal, onProgress: () => stop.abort() });
    expect(await failure(joining)).toMatchObject({
      code: 'ABORTED',
      message: expect.stringContaining('leader_ca_cert'),
    });
  }, 180_000);

  it("joins after a network outage of 25 s, if the CA is in the system's trust store", async () => {
    const authority = createCertificateAuthority();
    const folder = mkdtempSync(join(tmpdir(), 'join-node-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const env = { SSL_CERT_FILE: join(folder, 'ca.pem') };
    writeFileSync(env.SSL_CERT_FILE, authority.caPem);
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2, tls: authority, env });
    showLogsIfThisTestFails(cluster);
    const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [cluster.first] });
    const clientOf = (id: string): VaultClient =>
      new VaultClient({ address: cluster.node(id).address, tls: { ca: authority.caPem }, token });
    const { hostname, port } = new URL(cluster.first.address);
    const endMs = performance.now() + 25_000;
    const link = createServer(socket => {
      if (performance.now() < endMs) socket.destroy();
      else pipeline(socket, connect(Number(port), hostname), socket, () => {});
    }).listen(0, hostname);
    onTestFinished(() => void link.close());
    await once(link, 'listening');
    const leaderApiAddress = `https://${hostname}:${(link.address() as AddressInfo).port}`;
    const plan = { member: clientOf('node1'), shares, leaderApiAddress };
    expect(await joinNode({ id: 'node2', vault: clientOf('node2') }, plan)).toMatchObject({
      node_id: 'node2',
    });
    expect(performance.now()).toBeGreaterThan(endMs);
  }, 180_000);
});

describeOnServers('a new node with retry_join and auto-unseal', flavor => {
  it('becomes a voter through addNode if it joins by itself after the first read of the members', async () => {
    await using kms = await startTransitSeal(flavor);
    await using cluster = await startHardenedCluster(flavor, {
      nodes: 2,
      env: kms.env,
      config: { seal: kms.seal },
    });
    showLogsIfThisTestFails(cluster);
    const { address, caPem: ca = '' } = cluster.first;
    const second = cluster.node('node2');
    await second.kill();
    const first = cluster.vault.withNode(address);
    const { root_token: token } = await first.sys.init({ recovery_shares: 1, recovery_threshold: 1 });
    await findLeader(first, { timeoutMs: 60_000 });
    const { raft } = first.withToken(token);
    await raft.autopilot.configure({ server_stabilization_time: '1s' });

    const send = nodeTransport({ tls: { ca } });
    let started = false;
    const transport: Transport = async request => {
      const response = await send(request);
      if (started || !request.path.endsWith('raft/configuration')) return response;
      started = true;
      await second.start();
      await expect
        .poll(async () => (await raft.configuration()).servers, { timeout: 30_000 })
        .toHaveLength(2);
      return response;
    };
    const node = { id: second.id, vault: cluster.vault.withNode(second.address) };
    await addNode(new VaultClient({ address, token, transport }), node, {});
    expect((await raft.configuration()).servers.map(({ voter }) => voter)).toEqual([true, true]);
  }, 180_000);
});

describeOnServers('a wiped node that restarts at its old address with a new node_id', flavor => {
  it('replaces its old ID through replaceNode, which reports no nextSteps', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const { keys: shares, rootToken: token } = await initAndUnseal(cluster);
    const nodes = cluster.nodes.map(({ address }) => address);
    const vault = new VaultClient({ address: cluster.first.address, nodes, token });
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    const { servers } = await vault.raft.configuration();
    const lost = cluster.node(servers.find(server => !server.leader)?.node_id ?? '');
    await lost.kill();
    rmSync(lost.dataDir, { recursive: true });
    mkdirSync(lost.dataDir);
    const config = readFileSync(lost.configPath, 'utf8');
    writeFileSync(lost.configPath, config.replace(/node_id = ".*"/, 'node_id = "rebuilt"'));
    await lost.start();

    const node = { id: 'rebuilt', vault: new VaultClient({ address: lost.address }) };
    const { plan, nextSteps } = await replaceNode(vault, { oldId: lost.id, node, join: { shares } });
    expect(plan.after.voters).toHaveLength(3);
    expect(plan.after.voters).toContain('rebuilt');
    expect(nextSteps).toEqual([]);
  }, 120_000);
});

for (const [older, newer] of [
  ['openbao-2.6.2', 'openbao-2.7.2'],
  ['vault-1.21.4', 'vault-2.0.1'],
] as const) {
  if (!selectedFlavors().includes(newer) || !serverAvailable(older).ok) continue;
  describeOnServer(newer, `a node of the older version ${older}`, ({ product }) => {
    it(product === 'openbao' ? 'is rejected' : 'joins with a warning', async () => {
      await using cluster = await startCluster({ flavor: newer, nodes: 2 });
      showLogsIfThisTestFails(cluster);
      const second = cluster.node('node2');
      second.install(older);
      await second.restart();
      const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [cluster.first] });
      const vault = new VaultClient({ address: cluster.first.address, token });
      await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
      const node = { id: second.id, vault: new VaultClient({ address: second.address }) };
      if (product === 'openbao') {
        expect((await failure(addNode(vault, node, { shares }))).message).toMatch(/2\.6\.2.*2\.7\.2/);
        expect((await node.vault.sys.sealStatus()).initialized).toBe(false);
      } else {
        const { nextSteps } = await addNode(vault, node, { shares });
        expect(nextSteps).toEqual([expect.stringMatching(/upgrade node2 .*1\.21\.4.*2\.0\.1/)]);
      }
    }, 120_000);
  });
}
