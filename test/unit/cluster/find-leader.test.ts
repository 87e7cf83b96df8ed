import { afterEach, describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { findLeader, leaderFor } from '../../../src/cluster/find-leader.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { isVaultError } from '../../../src/core/errors.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedCluster } from '../lifecycle/scripted-cluster.ts';

it('findLeader returns the node that reports itself as the leader', async () => {
  const cluster = new ScriptedCluster('standby', 'dead', 'leader');
  expect((await findLeader(cluster.client())).nodes).toEqual(['http://10.0.0.3:8200']);
});

it('findLeader throws NO_ACTIVE_NODE if the leader that a standby reports is unreachable, and names that leader', async () => {
  const cluster = new ScriptedCluster('standby', 'leader', 'sealed');
  const inner = cluster.transport;
  const vault = cluster.client({
    transport: request => {
      if (request.origin === 'http://10.0.0.2:8200')
        return Promise.reject(Object.assign(new Error('no'), { code: 'ECONNREFUSED' }));
      return inner(request);
    },
  });
  const error = await findLeader(vault).catch((thrown: unknown) => thrown);
  expect(isVaultError(error, 'NO_ACTIVE_NODE') && error.retryable).toBe(true);
  expect((error as Error).message).toBe(
    'findLeader: no node is active: http://10.0.0.1:8200 is a standby and names http://10.0.0.2:8200; http://10.0.0.2:8200 does not respond ' +
      '(GET /sys/leader: http://10.0.0.2:8200: ECONNREFUSED (nothing was sent; check that the server is running and the address is right)); ' +
      'http://10.0.0.3:8200 is sealed; more than half of the members must be up and unsealed: start those that do not respond ' +
      'and unseal the sealed ones (with auto-unseal, read their logs); if they are lost for good, "planRecovery" says how to recover',
  );
});

it("the error of findLeader names the leader if it is not among the client's nodes", async () => {
  const cluster = new ScriptedCluster('standby', 'standby', 'leader');
  const [first = '', second = ''] = cluster.nodes.map(node => node.address);
  const error = await findLeader(cluster.client().withNodes([first, second])).catch(
    (thrown: unknown) => thrown,
  );
  expect((error as Error).message).toMatch(
    /names http:\/\/10\.0\.0\.3:8200; give the client all nodes of the cluster \(not a load balancer\)$/,
  );
});

it('findLeader waits for an election within timeoutMs', async () => {
  const clock = new VirtualClock(0);
  const cluster = new ScriptedCluster('standby', 'standby');
  let found: readonly string[] | undefined;
  void findLeader(cluster.client({ clock }), { timeoutMs: 10_000 }).then(leader => {
    found = leader.nodes;
  });
  await clock.advance(4000);
  expect(found).toBeUndefined();
  cluster.node(1).state = 'leader';
  await clock.advance(400);
  expect(found).toEqual(['http://10.0.0.2:8200']);
});

describe('findLeader with sealed nodes', () => {
  it('waits for a KMS to unseal them, as after a restart', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('sealed', 'sealed');
    for (const node of cluster.nodes) node.sealType = 'awskms';
    let found: readonly string[] | undefined;
    void findLeader(cluster.client({ clock }), { timeoutMs: 120_000 }).then(leader => {
      found = leader.nodes;
    });
    await clock.advance(6000);
    expect(found).toBeUndefined();
    cluster.node(0).state = 'leader';
    await clock.advance(400);
    expect(found).toEqual(['http://10.0.0.1:8200']);
  });

  it('throws SEALED if a KMS does not unseal them within 15 s', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('sealed', 'sealed');
    for (const node of cluster.nodes) node.sealType = 'awskms';
    let error: Error | undefined;
    findLeader(cluster.client({ clock }), { timeoutMs: 120_000 }).catch((thrown: Error) => {
      error = thrown;
    });
    await clock.advance(14_000);
    expect(error).toBeUndefined();
    await clock.advance(2000);
    expect(error).toMatchObject({ code: 'SEALED', retryable: true });
    expect(error?.message).toContain('check the KMS and the logs');
  });

  it('throws NOT_INITIALIZED if no node was ever initialized', async () => {
    const cluster = new ScriptedCluster('sealed', 'sealed');
    for (const node of cluster.nodes) node.initialized = false;
    const error = await findLeader(cluster.client(), { timeoutMs: 120_000 }).catch(
      (thrown: unknown) => thrown,
    );
    expect(error).toMatchObject({ code: 'NOT_INITIALIZED' });
  });

  it('keeps waiting while another node is unreachable, because it may become the leader', {
    tags: 'heavy',
  }, async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('sealed', 'sealed', 'dead');
    let found: readonly string[] | undefined;
    void findLeader(cluster.client({ clock }), { timeoutMs: 120_000 }).then(leader => {
      found = leader.nodes;
    });
    await clock.advance(60_000);
    cluster.node(2).state = 'leader';
    await clock.advance(400);
    expect(found).toEqual(['http://10.0.0.3:8200']);
  });
});

it('findLeader waits while two nodes claim leadership, until one steps down', async () => {
  const clock = new VirtualClock(0);
  const cluster = new ScriptedCluster('leader', 'leader');
  let found: readonly string[] | undefined;
  void findLeader(cluster.client({ clock }), { timeoutMs: 10_000 }).then(leader => {
    found = leader.nodes;
  });
  await clock.advance(1000);
  expect(found).toBeUndefined();
  cluster.node(0).state = 'standby';
  await clock.advance(400);
  expect(found).toEqual(['http://10.0.0.2:8200']);
});

it('findLeader calls its discover callback again for each poll', async () => {
  const clock = new VirtualClock(0);
  const cluster = new ScriptedCluster('standby', 'standby', 'leader');
  const [first, second, third] = cluster.nodes.map(node => node.address) as [string, string, string];
  const known = [[first], [first, second], [second, third]];
  const polls: (readonly string[])[] = [];
  let found: readonly string[] | undefined;
  const discover = async (): Promise<readonly string[]> => {
    const now = known[Math.min(polls.length, 2)] as string[];
    polls.push(now);
    return now;
  };
  const vault = cluster.client({ clock }).withNode(first);
  void findLeader(vault, { timeoutMs: 10_000, discover }).then(leader => {
    found = leader.nodes;
  });
  await clock.advance(1000);
  expect(polls).toEqual(known);
  expect(found).toEqual([third]);
});

it('the no-leader error of findLeader advises listing all nodes only if findLeader knows a single node', async () => {
  const cluster = new ScriptedCluster('standby', 'standby');
  const [first, second] = cluster.nodes.map(node => node.address) as [string, string];
  const vault = cluster.client().withNode(first);
  const alone = await findLeader(vault).catch((thrown: unknown) => thrown);
  expect((alone as Error).message).toContain('; give the client all nodes of the cluster');
  const known = await findLeader(vault, { discover: () => [first, second] }).catch(
    (thrown: unknown) => thrown,
  );
  expect((known as Error).message).toContain(`; ${second} is a standby`);
  expect((known as Error).message).not.toContain('give the client all nodes');
});

it("findLeader throws INVALID_INPUT if its discover callback returns no nodes, and rethrows the callback's error", async () => {
  const vault = new ScriptedCluster('leader').client();
  await expect(findLeader(vault, { discover: () => [] })).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  const broken = new Error('the inventory is down');
  await expect(findLeader(vault, { discover: () => Promise.reject(broken) })).rejects.toBe(broken);
});

/** The first node is frozen: it accepts requests and never responds. */
function withPausedNode(...states: ConstructorParameters<typeof ScriptedCluster>): VaultClient {
  const cluster = new ScriptedCluster('standby', ...states);
  return cluster.client({
    clock: systemClock,
    transport: request => {
      if (request.origin !== 'http://10.0.0.1:8200') return cluster.transport(request);
      return new Promise((_, reject) => {
        const timer = setTimeout(
          () => reject(new TransportTimeout(request.timeoutMs ?? 0)),
          request.timeoutMs,
        );
        request.signal?.addEventListener('abort', () => {
          clearTimeout(timer);
          reject(request.signal?.reason);
        });
      });
    },
  });
}

afterEach(() => {
  vi.useRealTimers();
});

it.each([
  [1, 2000],
  [1000, 2000],
  [5000, 5000],
])('findLeader finds the leader despite a frozen node, with timeoutMs %i', async (timeoutMs, atMostMs) => {
  vi.useFakeTimers();
  let found: readonly string[] | undefined;
  const finding = findLeader(withPausedNode('leader', 'standby'), { timeoutMs, nodeTimeoutMs: 20_000 });
  void finding.then(leader => {
    found = leader.nodes;
  });
  await vi.advanceTimersByTimeAsync(atMostMs);
  expect(found).toEqual(['http://10.0.0.2:8200']);
  expect(vi.getTimerCount()).toBe(0);
});

it('the errors of findLeader and leaderFor name the node that timed out when there is no leader', async () => {
  vi.useFakeTimers();
  const options = { timeoutMs: 1000, nodeTimeoutMs: 20_000 };
  const failures = [
    findLeader(withPausedNode('standby'), options),
    leaderFor(withPausedNode(), 'here', options),
  ];
  const messages = Promise.all(failures.map(failing => failing.catch((error: Error) => error.message)));
  await vi.advanceTimersByTimeAsync(5000);
  expect(await messages).toEqual([
    expect.stringMatching(
      /no node is active: \S+1:8200 does not respond \(.* within 1600 ms.*\); \S+2:8200 is a standby/,
    ),
    expect.stringMatching(/here: no node is active: \S+1:8200 does not respond \(.* within 1600 ms/),
  ]);
});

it('findLeader still finds the leader if its discover callback uses half of timeoutMs', async () => {
  vi.useFakeTimers();
  const vault = withPausedNode('leader');
  const { nodes } = vault;
  const discover = () => new Promise<readonly string[]>(resolve => setTimeout(resolve, 1000, nodes));
  const finding = findLeader(vault, { timeoutMs: 2000, nodeTimeoutMs: 20_000, discover });
  await vi.advanceTimersByTimeAsync(2000);
  expect((await finding).nodes).toEqual(['http://10.0.0.2:8200']);
});

describe('findLeader with the leaders of two clusters', () => {
  const both = ['http://127.0.0.1:8200', 'http://127.0.0.1:9200'];
  function client(): VaultClient {
    const [blue, green] = [unsealedCluster({ seed: 1 }), unsealedCluster({ seed: 2, basePort: 9200 })];
    return blue
      .connect({ transport: request => (request.origin === both[0] ? blue : green).fake.transport(request) })
      .withNodes(both);
  }

  it('names the cluster of each', async () => {
    await expect(findLeader(client())).rejects.toMatchObject({
      code: 'CLUSTER_MISMATCH',
      retryable: false,
      message: expect.stringMatching(/2 clusters: \S+:8200 to \S+; \S+:9200 to /),
    });
  });

  it('waits until discovery lists only one', async () => {
    const lists = [both, both];
    const discover = () => lists.pop() ?? both.slice(1);
    expect((await findLeader(client(), { discover, timeoutMs: 5000 })).nodes).toEqual(both.slice(1));
  });

  it('calls both active in a retryable error if discovery keeps listing them', async () => {
    await expect(findLeader(client(), { discover: () => both })).rejects.toMatchObject({
      code: 'NO_ACTIVE_NODE',
      retryable: true,
      message: expect.stringMatching(/8200 is active; \S+ is active; .*two clusters/),
    });
  });
});
