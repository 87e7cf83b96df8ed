import { describe, expect, it, vi } from 'vitest';
import type { Transport, TransportRequest } from '../../../src/http/transport.ts';
import {
  generateRootToken,
  keepUnsealed,
  migrateSeal,
  readKeyAges,
  rehearseShares,
  rekeyCluster,
} from '../../../src/lifecycle/index.ts';
import { readKeyGeneration } from '../../../src/seal/key-generation/read-key-generation.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { responseOf } from '../../support/response-of.ts';
import { memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

type Change = (request: TransportRequest) => object | number | undefined;

/** A cluster whose responses to some requests get other fields. A number rejects the request with that status. */
function clusterWith(route: RegExp, change: Change) {
  return openCluster(
    (send): Transport =>
      async request => {
        const fields = route.test(`${request.method} ${request.path}`) ? change(request) : undefined;
        if (fields === undefined) return await send(request);
        if (typeof fields === 'number') return responseOf(fields, '{"errors":["refused"]}');
        const body = JSON.parse(await (await send(request)).text());
        Object.assign(body.data ?? body, fields);
        return responseOf(200, JSON.stringify(body));
      },
  );
}

it.each([
  ['has no recovery keys', /seal-status$|attempt$/, { n: 0, required: 0 }],
  ['accepted 3 shares and needs more', /update$/, { complete: false }],
])('rehearseShares and generateRootToken fail if the server %s', async (message, route, fields) => {
  for (const procedure of [rehearseShares, generateRootToken]) {
    const { vault, keys } = clusterWith(route, () => fields);
    await expect(procedure(vault, keys)).rejects.toThrow(message);
  }
});

describe('a rekey', () => {
  const rekey = ({ vault, keys }: ReturnType<typeof openCluster>) =>
    rekeyCluster(vault, {
      backup: false,
      secret_shares: 3,
      secret_threshold: 2,
      shares: keys,
      keyStore: memoryStore(),
    });

  it('fails if every share submission gets a 500, and reports that it has replaced no share', async () => {
    await expect(rekey(clusterWith(/update$/, () => 500))).rejects.toThrow(
      /interrupted \d+ times.*replaced no share/,
    );
  });

  it('retries and succeeds if the last old share and the status check after it both get a 400', async () => {
    let sent = 0;
    const cluster = clusterWith(/update$|^GET .*init$/, ({ method }) => {
      if (method === 'GET' && sent !== 3) return undefined;
      return [3, 4].includes(++sent) ? 400 : undefined;
    });
    expect((await rekey(cluster)).valid).toBe('new');
    expect(sent).toBe(7);
  });

  it('retries and succeeds if two consecutive verification requests get a 400', async () => {
    let sent = 0;
    const cluster = clusterWith(/verify$/, () => ([3, 4].includes(++sent) ? 400 : undefined));
    expect((await rekey(cluster)).valid).toBe('new');
    expect(sent).toBe(8);
  });

  it('reports the old shares as valid if the server says that no verification is in progress', async () => {
    const cluster = clusterWith(/^GET .*verify$/, () => ({ started: false }));
    expect((await rekey(cluster)).valid).toBe('old');
    expect((await rehearseShares(cluster.vault, cluster.keys)).proven).toHaveLength(5);
  });

  it('fails with SHARES_REJECTED if the server requires more new shares than their threshold', async () => {
    const cluster = openCluster(
      send => async request =>
        request.method === 'POST' && request.path.endsWith('/verify')
          ? responseOf(200, '{"data":{"started":true,"nonce":"n"}}')
          : await send(request),
    );
    expect((await failure(rekey(cluster))).code).toBe('SHARES_REJECTED');
  });
});

it('readKeyAges throws PERMISSION_DENIED if it may not read the policy named by the "datePolicy" option', async () => {
  const { vault } = clusterWith(/key-shares$/, () => 403);
  expect((await failure(readKeyAges(vault, { datePolicy: 'key-shares' }))).code).toBe('PERMISSION_DENIED');
});

it('readKeyGeneration throws ABORTED if it is aborted while it requests a snapshot', async () => {
  const stop = new AbortController();
  const { vault } = clusterWith(/snapshot$/, () => void stop.abort());
  expect((await failure(readKeyGeneration(vault, stop.signal))).code).toBe('ABORTED');
});

it.each([{ initialized: false }, { removed_from_cluster: true }])(
  'keepUnsealed emits no event for a sealed node whose status has %j',
  async fields => {
    const stop = new AbortController();
    let polls = 0;
    const { vault, keys } = clusterWith(/seal-status$/, () => {
      if (++polls === 9) stop.abort();
      return { sealed: true, ...fields };
    });
    const events: unknown[] = [];
    await keepUnsealed(vault, {
      shares: keys,
      hold: () => false,
      signal: stop.signal,
      onEvent: event => events.push(event),
    });
    expect(events).toEqual([]);
  },
);

describe('a seal migration', () => {
  const migrate = ({ fake, vault, keys }: ReturnType<typeof openCluster>, count = 3, timeoutMs = 120_000) =>
    migrateSeal(
      fake.nodes.slice(0, count).map(({ id, url }) => ({ id, vault: vault.withNode(url) })),
      {
        backup: false,
        from: 'shamir',
        to: 'transit',
        shares: keys,
        restart: ({ id }) => fake.restart(id, { seal: { type: 'transit' } }),
      },
      { timeoutMs },
    );

  it.each<[string, RegExp, Change]>([
    ['belong to different clusters', /seal-status$/, ({ origin }) => ({ cluster_id: origin })],
    ['all nodes are sealed', /seal-status$/, () => ({ sealed: true })],
    ['node1 is not initialized', /seal-status$/, () => ({ initialized: false })],
    ['does not use integrated storage', /seal-status$/, () => ({ storage_type: 'consul' })],
    ['has the seal "awskms", but the plan', /seal-status$/, () => ({ type: 'awskms' })],
    [
      'needs "update" and "sudo" on sys/step-down',
      /capabilities-self$/,
      () => ({ 'sys/step-down': ['update'] }),
    ],
    ['/sys/unseal: 403', /unseal$/, () => 403],
    ['/sys/step-down: 403', /step-down$/, () => 403],
  ])('stops at a failed check or request with "%s"', async (message, route, change) => {
    await expect(migrate(clusterWith(route, change))).rejects.toThrow(message);
  });

  it('migrates three nodes to the new seal, and advises keeping the KMS key', async () => {
    const cluster = openCluster();
    expect(await migrate(cluster)).toMatchObject({
      shares: 'recovery',
      nextSteps: expect.arrayContaining([expect.stringContaining('Never delete the KMS key')]),
    });
    for (const { url } of cluster.fake.nodes) {
      const status = await cluster.vault.withNode(url).sys.sealStatus();
      expect(status).toMatchObject({ type: 'transit', sealed: false, migration: false });
    }
  });

  it('continues with a node that an earlier run left sealed', async () => {
    const cluster = openCluster();
    cluster.fake.restart('node2', { seal: { type: 'transit' } });
    expect((await migrate(cluster)).shares).toBe('recovery');
  });

  it('describes each node in its timeout error', async () => {
    const cluster: ReturnType<typeof openCluster> = clusterWith(/seal-status$|leader$/, ({ origin }) =>
      origin === cluster.fake.nodes[0]?.url ? 403 : undefined,
    );
    await expect(migrate(cluster, 3, 1000)).rejects.toThrow(
      /waiting for an active node. node1 cannot be queried .*403 refused.*node2 is a standby at index \d+ \(shamir\)/,
    );
  });

  it('waits 15 seconds before it retries the step-down of a leader that stays active', async () => {
    let calls = 0;
    const cluster = openCluster(send => async request => {
      if (!request.path.endsWith('/step-down')) return await send(request);
      calls++;
      return responseOf(204, '');
    });
    await expect(migrate(cluster, 3, 20_000)).rejects.toThrow('another node to take over from node1');
    expect(calls).toBe(2);
  });

  it('restarts no node while there is no active node', async () => {
    let isLost = false;
    const { fake, vault, keys: shares } = clusterWith(/leader$/, () => (isLost ? 403 : undefined));
    const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
    const restart = vi.fn();
    const onProgress = ({ step }: { readonly step: string }): void => {
      isLost ||= step === 'shares-proven';
    };
    await expect(
      migrateSeal(
        nodes,
        { backup: false, from: 'shamir', to: 'transit', shares, restart },
        { timeoutMs: 2000, onProgress },
      ),
    ).rejects.toThrow('all nodes to be unsealed and up to date');
    expect(restart).not.toHaveBeenCalled();
  });

  it('restarts no node once it is aborted', async () => {
    const { fake, vault, keys: shares } = openCluster();
    const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
    const stop = new AbortController();
    const restart = vi.fn();
    const migration = migrateSeal(
      nodes,
      { backup: false, from: 'shamir', to: 'transit', shares, restart },
      { signal: stop.signal, onProgress: ({ step }) => void (step === 'restarting' && stop.abort()) },
    );
    expect((await failure(migration)).code).toBe('ABORTED');
    expect(restart).not.toHaveBeenCalled();
  });

  it('rejects a node list that omits a member', async () => {
    await expect(migrate(openCluster(), 2)).rejects.toThrow('the members are node1, node2, node3');
  });
});

it.each(['polls', 'waits'])('keepUnsealed rethrows an unexpected error while it %s', async when => {
  const { vault, keys, options } = openCluster();
  const bug = (): never => {
    throw new RangeError('a bug');
  };
  const node = vault.withNode(vault.nodes[0] ?? '');
  if (when === 'polls') vi.spyOn(node, 'request').mockImplementation(bug);
  else vi.spyOn(options.clock, 'schedule').mockImplementation(bug);
  await expect(keepUnsealed([node], { shares: keys, hold: () => false })).rejects.toThrow(RangeError);
});

it('keepUnsealed leaves a node sealed when the "hold" callback throws', async () => {
  const { fake, vault, keys } = openCluster();
  fake.restart('node2');
  const node = vault.withNode(fake.nodes[1]?.url ?? '');
  const stop = new AbortController();
  let calls = 0;
  const hold = (): never => {
    if (++calls === 3) stop.abort();
    throw new Error('the flag cannot be read');
  };
  await keepUnsealed([node], { shares: keys, hold, signal: stop.signal });
  expect(await node.sys.sealStatus()).toMatchObject({ sealed: true, progress: 0 });
});

it('after a rekey of recovery shares, nextSteps says that the old shares cannot decrypt a backup without the KMS key', async () => {
  const { vault, shares } = unsealedCluster({ seed: 1, seal: { type: 'transit' } });
  const plan = {
    backup: false as const,
    secret_shares: 3,
    secret_threshold: 2,
    shares,
    keyStore: memoryStore(),
  };
  expect((await rekeyCluster(vault, plan)).nextSteps).toContainEqual(
    expect.stringContaining('Without the KMS key the old recovery shares cannot decrypt any backup'),
  );
});
