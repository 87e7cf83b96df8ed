import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { type Transport, TransportTimeout } from '../../../../src/http/transport.ts';
import {
  askShares,
  bootstrapCluster,
  joinNode,
  rekeyCluster,
  replaceNode,
  type ShareSource,
  unsealNode,
} from '../../../../src/lifecycle/index.ts';
import { rekeyRoutes } from '../../../../src/seal/rekey/rekey-routes.ts';
import { failure } from '../../../support/failure.ts';
import { mistyped } from '../../../support/wrong-share.ts';
import { clusterWithSpare } from './cluster-with-spare.ts';

const challenge = { path: '/v1/sys/storage/raft/bootstrap/challenge' };
const scheme = { secret_shares: 5, secret_threshold: 3 };

describe.each(['openbao-2.7', 'vault-2.0'] as const)('the shares for a node that joins %s', flavor => {
  function site(options: Parameters<typeof clusterWithSpare>[0] = {}) {
    const cluster = clusterWithSpare({ flavor, seed: 7, ...options });
    const {
      fake,
      vault,
      node,
      nodeOf,
      join: { shares: keys },
    } = cluster;
    return {
      ...cluster,
      keys,
      withTypo: keys.slice(0, 4).map((share, at) => (at === 0 ? mistyped(share) : share)),
      sharesSent: () => cluster.writes().filter(path => path === 'unseal').length,
      join: (shares: ShareSource, joining = node) =>
        joinNode(joining, { member: vault, shares }, { timeoutMs: 5000 }),
      beginJoin: () => node.vault.raft.join({ leader_api_addr: fake.node('node1').url }),
      async bootstrap(shares: ShareSource, ids = fake.nodes.map(({ id }) => id)) {
        const { id: token } = await vault.auth.token.lookupSelf();
        return await bootstrapCluster(ids.map(nodeOf), { init: scheme, onKeys() {} }, { shares, token });
      },
      async rekey(): Promise<string[]> {
        const created: string[] = [];
        await rekeyCluster(vault, {
          backup: false,
          ...scheme,
          shares: keys,
          onKeys: made => void created.push(...(made.keys ?? [])),
        });
        return created;
      },
    };
  }

  function holders(entries: readonly string[]) {
    const left = [...entries];
    const ask = vi.fn(async () => left.shift());
    return { ask, shares: askShares({ threshold: 3, ask }) };
  }

  it.each([
    ['three holders if all are right', 'keys', 3],
    ['a fourth holder if one is mistyped', 'withTypo', 4],
  ] as const)('come from %s, and only right ones are sent', async (_, entries, prompts) => {
    const cluster = site();
    const { ask, shares } = holders(cluster[entries]);
    await cluster.join(shares);
    expect([ask.mock.calls.length, cluster.sharesSent()]).toEqual([prompts, 3]);
  });

  it('can be retyped if no other holder is present', async () => {
    const { join, keys, withTypo, sharesSent } = site();
    const { ask } = holders([...withTypo.slice(0, 3), keys[0]!, '', '']);
    await join(askShares({ threshold: 3, holders: ['Ann', 'Ben', 'Cy'], ask }));
    expect(sharesSent()).toBe(3);
  });

  it('are not sent if too few are right, and replaceNode removes nobody', async () => {
    const { vault, node, withTypo, sharesSent, writes } = site();
    const error = await failure(
      replaceNode(vault, { oldId: 'node3', node, join: { shares: withTypo.slice(0, 3) } }),
    );
    expect([error.code, sharesSent(), writes().includes('remove-peer')]).toEqual([
      'SHARES_REJECTED',
      0,
      false,
    ]);
  });

  it('are verified by a bootstrap that finds the join pending', async () => {
    const { beginJoin, bootstrap, withTypo, sharesSent } = site();
    await beginJoin();
    const error = await failure(bootstrap(withTypo.slice(0, 3)));
    expect([error.code, sharesSent()]).toEqual(['SHARES_REJECTED', 0]);
  });

  it.each(['joinNode', 'bootstrapCluster'])(
    'are verified by %s for a listed member that has lost its data',
    async name => {
      const { fake, nodeOf, withTypo, join, bootstrap, sharesSent } = site();
      fake.kill('node3');
      fake.wipe('node3');
      fake.restart('node3');
      await nodeOf('node3').vault.raft.join({ leader_api_addr: fake.node('node1').url });
      const shares = withTypo.slice(0, 3);
      const error = await failure(
        name === 'joinNode' ? join(shares, nodeOf('node3')) : bootstrap(shares, ['node1', 'node2', 'node3']),
      );
      expect([error.code, sharesSent()]).toEqual(['SHARES_REJECTED', 0]);
    },
  );

  it.each(['joinNode', 'bootstrapCluster'])(
    'may be the previous ones if %s finds a member that missed a rekey',
    async name => {
      const { fake, nodeOf, keys, rekey, join, bootstrap } = site();
      fake.kill('node3');
      await rekey();
      fake.restart('node3');
      await (name === 'joinNode'
        ? join(keys, nodeOf('node3'))
        : bootstrap(keys, ['node1', 'node2', 'node3']));
      expect((await nodeOf('node3').vault.sys.sealStatus()).sealed).toBe(false);
    },
  );

  it('are the new ones if a rekey finishes after the challenge was issued', async () => {
    const { vault, rekey, join } = site();
    await vault.write('sys/storage/raft/bootstrap/challenge', { server_id: 'node4' });
    async function* shares(): AsyncGenerator<string> {
      yield* await rekey();
    }
    expect(await join(shares())).toMatchObject({ node_id: 'node4' });
  });

  it.each(['node1', 'node4'])('are kept if %s restarts while the holders type', async id => {
    const { fake, keys, join } = site();
    async function* shares(): AsyncGenerator<string> {
      fake.kill(id);
      yield* keys.slice(0, 2);
      fake.restart(id);
      fake.clock.advance('30s');
      yield keys[2]!;
    }
    expect(await join(shares())).toMatchObject({ node_id: 'node4' });
  });

  it('are verified for two joins at once, without disturbing a rekey', async () => {
    const { fake, vault, nodeOf, keys, withTypo, join, sharesSent } = site();
    const { api } = await rekeyRoutes(vault, 'test', {});
    const { nonce = '' } = await api.start(scheme);
    await api.update({ key: keys[0]!, nonce });
    await Promise.all([join(withTypo), join(withTypo, nodeOf(fake.add().id))]);
    expect([sharesSent(), await api.status()]).toMatchObject([6, { nonce, progress: 1 }]);
  });

  it.each([
    ['with auto-unseal', { seal: { type: 'transit' } }, 'node4'],
    ['for a running member', {}, 'node3'],
  ] as const)('are not requested %s', async (_, options, id) => {
    const { vault, nodeOf } = site(options);
    const { ask, shares } = holders([]);
    await joinNode(nodeOf(id), { member: vault, shares });
    expect(ask).not.toHaveBeenCalled();
  });

  it.each([
    ['is denied', 403, { errors: ['permission denied'] }],
    ['is rate-limited', 429, { data: { error: 'too many raft challenges in flight' } }],
    ['is not base64', 200, { data: { challenge: '?' } }],
    ['has an unknown format', 200, { data: { challenge: 'AAAA' } }],
  ])('are sent unverified, with a warning, if the challenge %s', async (_, status, body) => {
    const { fake, join, withTypo } = site();
    fake.faults.on(challenge).respond(status, body);
    expect((await join(withTypo)).nextSteps).toEqual([expect.stringContaining('could not be verified')]);
  });

  it.each([429, 503])('are verified after a %i for the challenge', async status => {
    const { fake, join, withTypo, sharesSent } = site();
    fake.faults.on(challenge).respond(status, 'try later').times(2);
    await join(withTypo);
    expect(sharesSent()).toBe(3);
  });

  it('are verified in the root namespace', async () => {
    const { vault, node, keys, sent } = site();
    if (flavor === 'openbao-2.7') await vault.write('sys/namespaces/team', {});
    await joinNode(node, { member: vault.withNamespace('team'), shares: keys });
    const checks = sent.filter(({ path }) => path.includes('/bootstrap/'));
    expect(checks).not.toEqual([]);
    expect(JSON.stringify(checks.map(({ headers }) => headers))).not.toContain('team');
  });

  it("leave the node's own challenge alone if they are rejected", async () => {
    const { beginJoin, bootstrap, join, withTypo, sent } = site();
    await beginJoin();
    for (const procedure of [join, bootstrap]) await failure(procedure(withTypo.slice(0, 3)));
    expect(
      sent.filter(({ body }) => String(body).includes('"server_id":"node4"')).map(({ path }) => path),
    ).toEqual([]);
  });

  it('can hang it, and then the error says to restart it', async () => {
    const { fake, vault, node, keys, edit } = site();
    const controller = new AbortController();
    edit('sys/unseal', () => new Promise(() => controller.abort()));
    const aborted = await failure(
      joinNode(node, { member: vault, shares: keys }, { signal: controller.signal }),
    );
    const transport: Transport = request =>
      request.path.endsWith('/unseal')
        ? Promise.reject(new TransportTimeout(1600, false))
        : fake.transport(request);
    const timedOut = await failure(
      unsealNode(new VaultClient({ address: fake.node('node4').url, transport }), keys),
    );
    for (const { message } of [aborted, timedOut]) expect(message).toContain('(SIGKILL), restart it');
  });

  it('are not blamed if it responds and stays sealed', async () => {
    const { join, keys } = site({ timing: { joinUnsealMs: 3_600_000 } });
    expect((await failure(join(keys))).message).not.toContain('SIGKILL');
  });
});
