import { describe, expect, it } from 'vitest';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

/** The fake's new nodes are never stale, so `respond` can replace the response to a request for a list of mounts. */
function withNewcomer(
  respond: (url: URL, isNewcomer: boolean) => Response | undefined,
  flavor: FakeFlavor = 'openbao-2.7',
) {
  const { fake, token, shares, nodeOf } = unsealedCluster({ flavor });
  const { id, url: address } = fake.add();
  const lists: string[] = [];
  const transport: Transport = request => {
    const url = new URL(request.path, request.origin);
    if (!/^\/v1\/sys\/(mounts|auth)$/.test(url.pathname)) return fake.transport(request);
    lists.push(url.pathname);
    const response = respond(url, url.origin === address);
    return response ? fetchTransport(async () => response)(request) : fake.transport(request);
  };
  const { vault } = nodeOf('node1', { transport, token });
  return { vault, node: nodeOf(id, { transport }), join: { shares }, lists };
}

const old = (): Response => Response.json({ data: { 'old/': { accessor: 'old_1' } } });
const denied = (): Response => Response.json({ errors: ['permission denied'] }, { status: 403 });
const restart = expect.stringContaining('restart and unseal node4');

describe('the check of addNode for stale mount tables on the new node', () => {
  it.each(['mounts', 'auth'])(
    'advises a restart if sys/%s differs from the leader and is the only readable mount table',
    async list => {
      const { vault, node, join } = withNewcomer(({ pathname }, isNewcomer) => {
        if (!pathname.endsWith(list)) return denied();
        return isNewcomer ? old() : undefined;
      });
      expect(await addNode(vault, node, join)).toEqual({ nextSteps: [restart] });
      expect((await node.vault.sys.sealStatus()).sealed).toBe(false);
    },
  );

  it('advises a restart if a mount has the same path as on the leader but another accessor', async () => {
    const { vault, node, join } = withNewcomer((_, isNewcomer) =>
      isNewcomer ? old() : Response.json({ data: { 'old/': { accessor: 'old_2' } } }),
    );
    expect(await addNode(vault, node, join)).toEqual({ nextSteps: [restart] });
  });

  it('gives no warning if only the order of the mounts differs', async () => {
    const [a, b] = [{ accessor: 'a_1' }, { accessor: 'b_1' }];
    const { vault, node, join } = withNewcomer((_, isNewcomer) =>
      Response.json({ data: isNewcomer ? { 'a/': a, 'b/': b } : { 'b/': b, 'a/': a } }),
    );
    expect(await addNode(vault, node, join)).toEqual({ nextSteps: [] });
  });

  it('also runs in replaceNode, and advises a restart', async () => {
    const { vault, node, join } = withNewcomer((_, isNewcomer) => (isNewcomer ? old() : undefined));
    const { nextSteps } = await replaceNode(vault, { oldId: 'node3', node, join });
    expect(nextSteps).toEqual([restart, expect.stringContaining('stop the server node3')]);
  });

  it("gives no warning if the node's mounts lag only briefly", async () => {
    let lagging = 4;
    const { vault, node, join } = withNewcomer((_, isNewcomer) =>
      isNewcomer && lagging-- > 0 ? old() : undefined,
    );
    expect(await addNode(vault, node, join)).toEqual({ nextSteps: [] });
    expect(lagging).toBeLessThan(0);
  });

  it.each([
    ['a policy', denied],
    ['a gateway', () => new Response('<h1>Not Found</h1>', { status: 404 })],
    [
      'a mock',
      (): never => {
        throw new Error('unexpected request');
      },
    ],
  ])('gives no warning if %s blocks the reads on either node', async (_, block) => {
    for (const onNewcomer of [true, false]) {
      const { vault, node, join } = withNewcomer((_, isNewcomer) =>
        isNewcomer === onNewcomer ? block() : old(),
      );
      expect(await addNode(vault, node, join)).toEqual({ nextSteps: [] });
    }
  });

  it.each(['vault-1.21', 'vault-2.0'] as const)('is skipped on %s', async flavor => {
    const { vault, node, join, lists } = withNewcomer(old, flavor);
    expect(await addNode(vault, node, join)).toEqual({ nextSteps: [] });
    expect(lists).toEqual([]);
  });
});
