import { mkdirSync, rmSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { Transport } from '../../../src/http/transport.ts';
import {
  addNode,
  bootstrapCluster,
  joinNode,
  replaceNode,
  type ShareSource,
} from '../../../src/lifecycle/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { rekeyRoutes } from '../../../src/seal/rekey/rekey-routes.ts';
import { type Flavor, initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { mistyped } from '../../support/wrong-share.ts';

const timeout = 400_000;
const scheme = { secret_shares: 3, secret_threshold: 2 };
const policy = 'path "sys/storage/raft/*" { capabilities = ["read", "update"] }';

/** Starts a leader, and three nodes that wait for shares with `retry_join`. */
async function site(flavor: Flavor, transport?: Transport) {
  const cluster = await startCluster({
    flavor: flavor.id,
    nodes: 4,
    extraStorage: ({ id }, [first]) =>
      id === first?.id ? '' : `retry_join { leader_api_addr = "${first?.address}" }`,
  });
  onTestFinished(() => cluster.stop());
  showLogsIfThisTestFails(cluster);
  const { address } = cluster.first;
  const { keys, rootToken } = await initAndUnseal(
    { ...cluster, nodes: [cluster.first] },
    { shares: 3, threshold: 2 },
  );
  const root = new VaultClient({ address, token: rootToken });
  await root.write('sys/storage/raft/autopilot/configuration', { server_stabilization_time: '1s' });
  const write = () => root.write('sys/policies/acl/members', { policy });
  await write();
  const { client_token: token } = await root.auth.token.create({ policies: ['members'] });
  const node = (id: string) => ({ id, vault: new VaultClient({ address: cluster.node(id).address }) });
  for (const { id } of cluster.nodes)
    await expect
      .poll(() => node(id).vault.sys.sealStatus(), { timeout: 30_000 })
      .toMatchObject({ initialized: true });
  const members = async () => (await root.raft.configuration()).servers.map(({ node_id }) => node_id).sort();
  const vault = new VaultClient({ address, token, transport });
  return {
    cluster,
    keys,
    withTypo: [mistyped(keys[0]!), ...keys.slice(1)],
    root,
    rootToken,
    vault,
    node,
    write,
    members,
  };
}

/** A wrong share hangs a node only once its `retry_join` has replaced the requested join, which takes two seconds. */
async function* typed(shares: readonly string[]): AsyncGenerator<string> {
  for (const share of shares) yield await setTimeout(2000, share);
}

const direct = nodeTransport();
const gateway: Transport = async request =>
  request.path.includes('/raft/bootstrap/') ? responseOf(403, '<html></html>') : await direct(request);

describeOnServers('a node that joins with retry_join', flavor => {
  it.for([
    ['never gets a mistyped share, even if the token may not rekey', false],
    ['hangs on a mistyped share if a gateway blocks the check, and joins after the advised restart', true],
  ] as const)('%s', { timeout }, async ([, isBlocked]) => {
    const { cluster, keys, withTypo, vault, node, write, members } = await site(
      flavor,
      isBlocked ? gateway : undefined,
    );
    const joins: Record<string, (shares: ShareSource, options?: object) => Promise<unknown>> = {
      node2: (shares, options) => joinNode(node('node2'), { member: vault, shares }, options),
      node3: (shares, options) => addNode(vault, node('node3'), { shares }, options),
      node4: (shares, options) =>
        replaceNode(vault, { oldId: 'node2', node: node('node4'), join: { shares } }, options),
    };
    for (const [id, join] of Object.entries(joins)) {
      const before = await members();
      const { message } = await failure(join(typed(withTypo.slice(0, 2)), { timeoutMs: 12_000 }));
      expect(message).toContain(isBlocked ? '(SIGKILL), restart it' : 'pass 3 or more shares');
      await write();
      expect(await members()).toEqual(before);
      if (isBlocked) {
        await cluster.node(id).kill();
        await cluster.node(id).start();
      }
      await join(typed(isBlocked ? keys : withTypo));
      await write();
    }
    expect(await members()).toEqual(['node1', 'node3', 'node4']);
  });

  it('joins beside another join and a pending rekey, and with the new shares after it', {
    timeout,
  }, async () => {
    const { keys, withTypo, root, vault, node, write, members } = await site(flavor);
    const { api } = await rekeyRoutes(root, 'test', {});
    const { nonce = '' } = await api.start(scheme);
    await api.update({ key: keys[0]!, nonce });
    await Promise.all(['node2', 'node3'].map(id => addNode(vault, node(id), { shares: withTypo })));
    const result = await api.update({ key: keys[1]!, nonce });
    if (result.complete !== true) throw new Error('the joins have disturbed the rekey');
    expect((await failure(addNode(vault, node('node4'), { shares: keys }))).code).toBe('SHARES_REJECTED');
    await addNode(vault, node('node4'), { shares: result.keys });
    await write();
    expect(await members()).toHaveLength(4);
  });

  it('gets no mistyped share if it is still listed, but has lost its data', { timeout }, async () => {
    const { cluster, keys, withTypo, vault, node, write } = await site(flavor);
    for (const id of ['node2', 'node3']) await addNode(vault, node(id), { shares: keys });
    const lost = cluster.node('node3');
    await lost.kill();
    rmSync(lost.dataDir, { recursive: true });
    mkdirSync(lost.dataDir);
    await lost.start();
    await expect
      .poll(() => node('node3').vault.sys.sealStatus(), { timeout: 30_000 })
      .toMatchObject({ initialized: true });
    const shares = typed(withTypo.slice(0, 2));
    await expect(joinNode(node('node3'), { member: vault, shares })).rejects.toThrow('None was sent');
    await write();
  });

  it('gets no mistyped share from a resumed bootstrap', { timeout }, async () => {
    const { cluster, withTypo: shares, rootToken: token, node, write, members } = await site(flavor);
    await bootstrapCluster(
      cluster.nodes.map(({ id }) => node(id)),
      { init: scheme, onKeys() {} },
      { shares, token },
    );
    await write();
    expect(await members()).toHaveLength(4);
  });
});
