import { describe, expect, it } from 'vitest';
import { rekeyCluster, unsealNode } from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { failWith, type Handler, interceptedCluster, nth, withFields } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

const transit = { seal: { type: 'transit' } } as const;

describe.each([
  ['rejects the current shares', 5],
  ['gets too few shares', 2],
])('if a node that has missed a rekey %s, unsealNode', (_, count) => {
  async function adviceOf(migrate: boolean): Promise<string> {
    const { fake, vault, keys } = interceptedCluster();
    fake.kill('node3');
    const keyStore = memoryStore();
    await rekeyCluster(vault, {
      backup: false,
      shares: keys,
      secret_shares: 5,
      secret_threshold: 3,
      keyStore,
    });
    fake.restart('node3', migrate ? transit : {});
    const shares = keyStore.keys?.keys?.slice(0, count) ?? [];
    return (await failure(unsealNode(vault.withNode(fake.node('node3').url), shares, { migrate }))).message;
  }

  it('warns against the previous shares in a seal migration', async () => {
    expect(await adviceOf(true)).toContain('needs the previous shares once, but not with "migrate"');
  });

  it('advises the previous shares outside a migration', async () => {
    expect(await adviceOf(false)).toMatch(/needs the previous shares once(?:$|\.)/);
  });
});

describe('an OpenBao standby reports no status once it is unsealed in a migration, and unsealNode', () => {
  function site() {
    const cluster = interceptedCluster();
    cluster.fake.restart('node3', transit);
    const node = cluster.vault.withNode(cluster.fake.node('node3').url);
    return { ...cluster, node, unseal: () => unsealNode(node, cluster.keys, { migrate: true }) };
  }
  const unsealed = { sealed: false, migration: true, type: 'transit', t: 3, n: 5, progress: 0 };

  it('resolves if that is the response to the last share', async () => {
    const { fake, intercept, unseal } = site();
    // A real standby responds so only if it has loaded its seal before it writes the response.
    const respondLate: Handler = async (send, request) => {
      await send();
      return await fake.transport({
        ...request,
        method: 'GET',
        path: '/v1/sys/seal-status',
        body: undefined,
      });
    };
    intercept(/unseal$/, respondLate, nth(3));
    expect(await unseal()).toMatchObject(unsealed);
  });

  it('resolves if that is the response to the poll after the last share', async () => {
    const { node, intercept, unseal } = site();
    const sealed = JSON.stringify(await node.sys.sealStatus());
    intercept(/unseal$/, async send => (await send()) && responseOf(200, sealed), nth(3));
    expect(await unseal()).toMatchObject(unsealed);
  });

  it('throws that error if the node had no pending migration', async () => {
    const { intercept, unseal } = site();
    intercept(/unseal$/, withFields({ migration: false }));
    intercept(
      /unseal$/,
      failWith(500, 'seal type of "shamir" does not match seal type of "transit"'),
      nth(3),
    );
    expect((await failure(unseal())).code).toBe('SERVER_ERROR');
  });

  it('says that the node is unsealed if it is called again', async () => {
    const { unseal } = site();
    await unseal();
    expect(await failure(unseal())).toMatchObject({
      code: 'SERVER_ERROR',
      message: expect.stringContaining('The node is already unsealed'),
    });
  });

  it('does not say so of a node with the same error that has no pending migration', async () => {
    const { intercept, unseal } = site();
    await unseal();
    intercept(/unseal$/, failWith(400, "can't perform a seal migration, no migration seal found"));
    expect((await failure(unseal())).message).not.toContain('Go on');
  });
});
