import { describe, expect, test } from 'vitest';
import { appRole, openSession, type VaultClient } from '../../../src/index.ts';
import { wrappedSecretId } from '../../../src/session/methods/index.ts';
import { one, podIp, scriptedCluster, three, two } from './scripted-cluster.ts';
import { networkError } from './scripted-transport.ts';
import { deadline, outcome, read, write } from './timed-calls.ts';

const login = appRole({ roleId: 'role', secretId: 'secret' });

describe('failover from a frozen node', () => {
  test('a read at a frozen standby fails over within a second, and later reads avoid that standby', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    cluster.states[two] = 'frozen';
    expect(await outcome(cluster, read(vault))).toEqual({ result: one, afterMs: 1000 });
    await cluster.clock.advance(60_000);
    expect(await outcome(cluster, read(vault))).toEqual({ result: one, afterMs: 0 });
  });

  test('a read at a frozen leader fails over within 1.5 s after a new leader is elected', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'frozen';
    cluster.clock.schedule(7100, () => cluster.elect(two));
    expect(await outcome(cluster, read(cluster.client()))).toEqual({ result: two, afterMs: 8000 });
  });

  test("if a read's deadline expires before the freeze is detected, the next read goes to another node", async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    cluster.states[one] = 'frozen';
    cluster.elect(three);
    expect((await outcome(cluster, read(vault, deadline(cluster, 100)))).result).toBe('ABORTED');
    expect(await outcome(cluster, read(vault, deadline(cluster, 100)))).toEqual({
      result: three,
      afterMs: 0,
    });
  });

  test('after all nodes were frozen, the second read with a 100 ms deadline reaches the new leader', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    Object.assign(cluster.states, { [one]: 'frozen', [two]: 'frozen', [three]: 'frozen' });
    for (let call = 0; call < 2; call++) await outcome(cluster, read(vault, deadline(cluster, 100)));
    await cluster.clock.advance(10_000);
    cluster.elect(three);
    await outcome(cluster, read(vault, deadline(cluster, 100)));
    expect((await outcome(cluster, read(vault, deadline(cluster, 100)))).result).toBe(three);
  });

  test('repeated sys.leader() calls with a 250 ms deadline eventually move to another node', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    cluster.states[one] = 'frozen';
    const results: string[] = [];
    for (let poll = 0; poll < 12; poll++)
      results.push((await outcome(cluster, vault.sys.leader(deadline(cluster, 250)))).result);
    expect([results[0], results.at(-1)]).toEqual(['ABORTED', 'ok']);
  });

  test.each([
    ['that needs read-your-writes after a write', { reads: 'own-writes' }],
    ["with reads: 'leader'", { reads: 'leader' }],
    ['with a namespace', { namespace: 'team', reads: 'any' }],
  ] as const)(
    'a client %s fails over after one read has missed its deadline, even if its status probes hang too',
    async (_, options) => {
      const cluster = scriptedCluster('openbao');
      const vault = cluster.client({ address: two, ...options });
      if (options.reads === 'own-writes') await write(vault);
      cluster.states[two] = 'frozen';
      await outcome(cluster, read(vault, deadline(cluster, 1500)));
      await cluster.clock.advance(600);
      expect(await outcome(cluster, read(vault, deadline(cluster, 1500)))).toEqual({
        result: one,
        afterMs: 0,
      });
    },
  );

  test("a client with reads: 'leader' demands forwarding from the node that it failed over to, which may have stepped down since", async () => {
    const cluster = scriptedCluster('openbao');
    cluster.override = ({ path }) =>
      path.endsWith('seal-status') ? { body: { storage_type: 'raft' } } : undefined;
    const vault = cluster.client({ address: two, reads: 'leader' });
    await read(vault);
    cluster.states[two] = 'frozen';
    await outcome(cluster, read(vault, deadline(cluster, 100)));
    await read(vault);
    cluster.elect(three);
    await read(vault);
    expect(cluster.sent.at(-1)?.headers).toHaveProperty('X-Vault-Inconsistent', 'forward-active-node');
    expect(cluster.sent.at(-1)?.headers).not.toHaveProperty('X-Vault-No-Request-Forwarding');
  });

  test('after a read has missed its deadline, the next read goes to a standby even if no leader is found', async () => {
    const cluster = scriptedCluster('openbao');
    cluster.states[one] = 'frozen';
    cluster.override = ({ origin, path }) =>
      origin === two && path === '/v1/kv/a' ? { body: { request_id: 'id', data: { node: two } } } : undefined;
    const vault = cluster.client();
    await outcome(cluster, read(vault, deadline(cluster, 100)));
    expect(await outcome(cluster, read(vault))).toEqual({ result: two, afterMs: 2500 });
  });

  test('a hanging probe of the server version delays only the first read after a write', async () => {
    const cluster = scriptedCluster('openbao');
    const vault = cluster.client({ address: two });
    await write(vault, { repeat: 'safe' });
    cluster.states[two] = 'frozen';
    expect(await outcome(cluster, read(vault))).toEqual({ result: one, afterMs: 400 });
    expect(await outcome(cluster, read(vault))).toEqual({ result: one, afterMs: 0 });
  });

  test.each([
    ['a renewal', 'auth/token/renew-self', 1000],
    ['an idempotent write, which could later undo a newer one,', 'kv/a', 60_000],
  ])('%s to %s fails over after %i ms', async (_, path, afterMs) => {
    const cluster = scriptedCluster();
    cluster.states[two] = 'frozen';
    const vault = cluster.client({ address: two, random: () => 0 });
    expect(await outcome(cluster, vault.write(path, {}, { repeat: 'safe' }))).toEqual({
      result: one,
      afterMs,
    });
  });

  test.each(['vault', 'openbao'] as const)(
    'on %s, a new or idle client writes to the new leader, never to the frozen one',
    async product => {
      const cluster = scriptedCluster(product);
      const idle = cluster.client();
      await write(idle);
      cluster.states[one] = 'frozen';
      cluster.elect(three);
      await cluster.clock.advance(10_000);
      cluster.requested();
      expect(await outcome(cluster, write(cluster.client()))).toEqual({ result: three, afterMs: 200 });
      expect(await outcome(cluster, write(idle))).toEqual({ result: three, afterMs: 200 });
      expect(cluster.requested()).toEqual([three, three]);
    },
  );

  test('on OpenBao, a write goes to a standby while the leader is overdue, and follows its redirect to the next leader', async () => {
    const cluster = scriptedCluster('openbao');
    cluster.states[one] = 'frozen';
    cluster.delayMs = ({ origin, method }) => (origin === two && method === 'POST' ? 12_000 : 0);
    cluster.override = ({ origin, method, path }) =>
      origin === two && method === 'POST'
        ? { status: 307, headers: { location: cluster.leader + path } }
        : undefined;
    cluster.clock.schedule(12_000, () => cluster.elect(three));
    await outcome(cluster, write(cluster.client()));
    expect(cluster.requested()).toEqual([two, three]);
  });

  test.each([
    ['does not follow a redirect to an overdue node while another one is active', true, three],
    ['follows a redirect to an overdue node that may still be the leader', false, one],
  ])('a write %s', async (_, isReplaced, result) => {
    const cluster = scriptedCluster('openbao');
    cluster.delayMs = ({ origin, method }) => (origin === one ? 8000 : method === 'POST' ? 1000 : 0);
    cluster.override = ({ origin, method, path }) =>
      origin === two && method === 'POST' ? { status: 307, headers: { location: one + path } } : undefined;
    if (isReplaced) cluster.elect(three);
    expect(await outcome(cluster, write(cluster.client({ address: two })))).toMatchObject({ result });
  });

  test('a write that was already sent waits for its timeout, because the response may still arrive', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    await write(vault);
    cluster.states[one] = 'frozen';
    cluster.elect(two);
    const ended = await outcome(cluster, write(vault));
    expect(ended).toMatchObject({ result: 'TIMEOUT', afterMs: 60_000, error: { unsent: false } });
  });

  test('a write throws ABORTED without being sent if its deadline expires while the leader probe hangs', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'frozen';
    const ended = await outcome(cluster, write(cluster.client(), deadline(cluster, 100)));
    expect([ended.result, ended.afterMs, cluster.requested()]).toEqual(['ABORTED', 100, []]);
    expect(ended.error).toMatchObject({ unsent: true });
  });

  test('a write goes straight to the new leader if a read has stalled at the old one since the last leader lookup', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    cluster.servesAfterMs = 20_000;
    // The first read causes a search at 500 ms. The second shares it, and starts none before 1750 ms.
    read(vault, deadline(cluster, 550)).catch(() => {});
    await cluster.clock.advance(250);
    read(vault, deadline(cluster, 1400)).catch(() => {});
    await cluster.clock.advance(350);
    cluster.states[one] = 'frozen';
    cluster.servesAfterMs = 0;
    cluster.elect(three);
    await cluster.clock.advance(700);
    expect(await outcome(cluster, write(vault))).toEqual({ result: three, afterMs: 0 });
  });

  test('when the current node goes down, sys.leader() fails over without trying a node that is known to be frozen', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    cluster.states[two] = 'frozen';
    cluster.elect(three);
    await write(vault);
    await cluster.clock.advance(2000);
    cluster.states[one] = 'down';
    expect(await outcome(cluster, vault.sys.leader())).toEqual({ result: 'ok', afterMs: 0 });
  });

  test('a read with no retries left does not fail over, and throws TIMEOUT after the full timeout', async () => {
    const cluster = scriptedCluster();
    cluster.states[two] = 'frozen';
    const vault = cluster.client({ address: two, retry: { attempts: 1 } });
    expect(await outcome(cluster, read(vault))).toMatchObject({ result: 'TIMEOUT', afterMs: 60_000 });
  });

  test('100 stalled reads cause the same number of sys/leader probes as 2 stalled reads', async () => {
    const probesFor = async (reads: number) => {
      const cluster = scriptedCluster();
      const vault = cluster.client();
      cluster.states[one] = 'frozen';
      cluster.clock.schedule(5000, () => cluster.elect(two));
      await outcome(cluster, Promise.all(Array.from({ length: reads }, () => read(vault))));
      return cluster.sent.filter(({ path }) => path === '/v1/sys/leader').length;
    };
    expect(await probesFor(100)).toBe(await probesFor(2));
  });
});

describe('when a Vault standby forwards to a frozen leader', () => {
  function frozenLeader() {
    const cluster = scriptedCluster();
    cluster.holdsForwarded = true;
    cluster.states[one] = 'frozen';
    cluster.clock.schedule(12_000, () => cluster.elect(three));
    return cluster;
  }

  test('the client abandons a read at the standby, and retries it at the new leader after the election', async () => {
    const cluster = frozenLeader();
    const { result, afterMs } = await outcome(cluster, read(cluster.client({ address: two })));
    expect([result, cluster.requested()]).toEqual([three, [two, three]]);
    expect(afterMs).toBeLessThanOrEqual(15_000);
  });

  test('the client abandons a read that keeps the standby from taking over, once the other standby names a new leader', async () => {
    const cluster = scriptedCluster();
    cluster.holdsForwarded = true;
    cluster.states[one] = 'frozen';
    const reading = read(cluster.client({ address: two }));
    await cluster.clock.advance(12_000);
    expect(cluster.abandoned).toEqual([]);
    cluster.elect(two);
    await cluster.clock.advance(4000);
    expect(cluster.abandoned).toEqual([two]);
    expect((await outcome(cluster, reading)).error).toBeUndefined();
  });

  test("a read reaches a new leader whose takeover another client's request delays", async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    await write(vault);
    cluster.states[one] = 'frozen';
    cluster.leader = two;
    const readyMs = cluster.clock.monotonicMs() + 11_000;
    cluster.delayMs = ({ origin }) => (origin === two ? readyMs - cluster.clock.monotonicMs() : 0);
    cluster.clock.schedule(11_000, () => cluster.elect(two));
    expect(await outcome(cluster, read(vault))).toMatchObject({ result: two, afterMs: 11_000 });
  });

  test('a client that knows the leader sends no read to a standby', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    await write(vault);
    cluster.holdsForwarded = true;
    cluster.states[one] = 'frozen';
    cluster.clock.schedule(25_000, () => cluster.elect(three));
    await outcome(cluster, read(vault));
    expect(cluster.requested()).toEqual([one, one, three]);
  });

  test('a read goes to the standby if a forwarded probe gets a 403, which shows that forwarding works', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'frozen';
    cluster.override = ({ origin, path }) => {
      if (path.endsWith('/ui/mounts')) return { status: 403, body: { errors: ['permission denied'] } };
      return origin === two && path === '/v1/kv/a'
        ? { body: { request_id: 'id', data: { node: two } } }
        : undefined;
    };
    expect((await outcome(cluster, read(cluster.client()))).result).toBe(two);
  });

  test('a write goes to the standby if the standby can reach the leader although the client cannot', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'frozen';
    cluster.override = ({ origin, path }) =>
      origin === two && path !== '/v1/sys/leader'
        ? { body: { request_id: 'id', data: { node: two } } }
        : undefined;
    expect(await outcome(cluster, write(cluster.client({ address: two })))).toEqual({
      result: two,
      afterMs: 200,
    });
  });
});

describe('a slow read does not fail over', () => {
  test.each([one, two])('if its node (%s) responds to probes', async address => {
    const cluster = scriptedCluster();
    cluster.servesAfterMs = 20_000;
    const ended = await outcome(cluster, read(cluster.client({ address })));
    expect([ended, cluster.requested()]).toEqual([{ result: address, afterMs: 20_000 }, [address]]);
  });

  test('at a standby that responds to probes more slowly than the leader', async () => {
    const cluster = scriptedCluster();
    cluster.servesAfterMs = 3000;
    cluster.override = ({ origin, path }) =>
      origin === two && path === '/v1/sys/leader'
        ? new Promise(resolve => cluster.clock.schedule(100, () => resolve({ body: { is_self: false } })))
        : undefined;
    expect(await outcome(cluster, read(cluster.client({ address: two })))).toEqual({
      result: two,
      afterMs: 3000,
    });
  });

  test('at a leader that is too busy for probes, while no other node is active', async () => {
    const cluster = scriptedCluster();
    cluster.servesAfterMs = 20_000;
    const reading = outcome(cluster, read(cluster.client()));
    cluster.states[one] = 'frozen';
    expect(await reading).toEqual({ result: one, afterMs: 20_000 });
  });
});

test('after an unseal request to a frozen node is aborted, the next unseal request goes to the same node', async () => {
  const cluster = scriptedCluster();
  const vault = cluster.client();
  const unseal = () => vault.send({ route: 'PUT /sys/unseal', body: {}, ...deadline(cluster, 5000) });
  cluster.states[one] = 'frozen';
  cluster.elect(two);
  await outcome(cluster, unseal());
  await outcome(cluster, unseal());
  expect(cluster.sent.map(({ origin }) => origin)).toEqual([one, one]);
});

test.each([
  ['a read', read],
  ['a write', write],
])('%s fails over if a node that claims to be active responds "Vault is sealed"', async (_, call) => {
  const cluster = scriptedCluster();
  cluster.override = ({ origin, path }) =>
    origin === one && path === '/v1/kv/a'
      ? { status: 503, body: { errors: ['Vault is sealed'] } }
      : undefined;
  expect((await call(cluster.client())).data.node).toBe(two);
});

test("a write fails over on ECONNREFUSED even if the node's sys/leader has just said that it is active", async () => {
  const cluster = scriptedCluster();
  cluster.override = ({ origin, path }) => {
    if (origin === one && path === '/v1/kv/a') throw networkError('ECONNREFUSED', 'connect');
    return undefined;
  };
  expect(await outcome(cluster, write(cluster.client()))).toEqual({ result: two, afterMs: 0 });
});

test.each(['sealed', 'frozen'] as const)(
  'a read fails over from a %s standby to the leader, not to the next standby',
  async state => {
    const cluster = scriptedCluster();
    cluster.states[two] = state;
    await outcome(cluster, read(cluster.client({ address: two, nodes: [three, one] })));
    expect(cluster.requested()).toEqual([two, one]);
  },
);

test('a read fails over to the third node after a 502 from the leader and a sealed standby', async () => {
  const cluster = scriptedCluster();
  cluster.states[two] = 'sealed';
  cluster.override = ({ origin, path }) =>
    origin === one && path === '/v1/kv/a' ? { status: 502 } : undefined;
  await outcome(cluster, read(cluster.client()));
  expect(cluster.requested()).toEqual([one, two, three]);
});

test('a read after a forwarded write goes to the new leader, not to the former one, which may lack the write', async () => {
  const cluster = scriptedCluster('openbao');
  const vault = cluster.client({ address: two });
  // The missed deadline makes the client search for the active node.
  cluster.states[two] = 'frozen';
  await outcome(cluster, read(vault, deadline(cluster, 100)));
  cluster.states[two] = 'standby';
  await vault.sys.leader();
  cluster.requested();
  cluster.override = ({ method }) => {
    if (method !== 'POST') return undefined;
    cluster.elect(three);
    return { status: 204 }; // Before 2.7, OpenBao returns no index.
  };
  await write(vault);
  await read(vault);
  expect(cluster.requested()).toEqual([two, three]);
});

test('an unseal request goes to the node in the address option, even if an earlier write found that node sealed', async () => {
  const cluster = scriptedCluster();
  const vault = cluster.client({ address: two });
  cluster.states[two] = 'sealed';
  await write(vault);
  cluster.states[two] = 'standby';
  cluster.sent.length = 0;
  await outcome(cluster, vault.send({ route: 'PUT /sys/unseal', body: {} }));
  expect(cluster.sent[0]?.origin).toBe(two);
});

test.each([
  ['a configured', (origin: string) => origin],
  ['an unconfigured', podIp],
])(
  'sys.leader() is still sent to the former leader after that node has redirected a write to %s node address',
  async (_, advertised) => {
    const cluster = scriptedCluster();
    cluster.advertised = advertised;
    const vault = cluster.client();
    await write(vault);
    cluster.elect(three);
    expect((await outcome(cluster, write(vault))).result).toBe(three);
    await vault.sys.leader();
    expect(cluster.sent.at(-1)?.origin).toBe(one);
  },
);

test('a read that misses its deadline triggers no probe if the node responds to other requests meanwhile', async () => {
  const cluster = scriptedCluster();
  const vault = cluster.client();
  cluster.servesAfterMs = 300;
  const hasty = outcome(cluster, read(vault, deadline(cluster, 100)));
  await Promise.resolve();
  await vault.sys.leader();
  expect((await hasty).result).toBe('ABORTED');
  cluster.servesAfterMs = 0;
  await read(vault);
  expect(cluster.sent.map(({ path }) => path)).toEqual(['/v1/kv/a', '/v1/sys/leader', '/v1/kv/a']);
});

test('100 writes that wait for an election share their sys/leader probes', async () => {
  const cluster = scriptedCluster();
  let draws = 0;
  const vault = cluster.client({ random: () => ((draws++ * 37) % 100) / 100 });
  cluster.states[one] = 'down';
  cluster.clock.schedule(2000, () => cluster.elect(two));
  await outcome(cluster, Promise.all(Array.from({ length: 100 }, () => write(vault))));
  expect(cluster.sent.filter(({ path }) => path === '/v1/sys/leader').length).toBeLessThan(80);
});

describe('when the leader gets sealed', () => {
  test.each([
    ['all nodes', [one, two, three]],
    ['two nodes', [one, two]],
  ])('requests of a client that lists %s succeed after the election', async (_, nodes) => {
    for (const call of [read, write]) {
      const cluster = scriptedCluster();
      cluster.states[one] = 'sealed';
      cluster.clock.schedule(12_000, () => cluster.elect(two));
      expect((await outcome(cluster, call(cluster.client({ nodes })))).result).toBe(two);
    }
  });

  test('a read that standbys redirect to the sealed node succeeds after the election, even if probes are blocked', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'sealed';
    cluster.override = ({ path }) => (path.startsWith('/v1/sys/') ? { status: 403 } : undefined);
    cluster.clock.schedule(12_000, () => cluster.elect(two));
    expect((await outcome(cluster, read(cluster.client()))).error).toBeUndefined();
  });

  test('a read succeeds after the election even if standbys relay "Vault is sealed" until then', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'sealed';
    cluster.override = ({ path }) =>
      path === '/v1/kv/a' && cluster.leader === one
        ? { status: 503, body: { errors: ['Vault is sealed'] } }
        : undefined;
    cluster.clock.schedule(1000, () => cluster.elect(two));
    expect((await outcome(cluster, read(cluster.client()))).error).toBeUndefined();
  });

  test('a read tries each node once and throws SEALED if all other nodes are sealed too', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    await read(vault);
    Object.assign(cluster.states, { [one]: 'sealed', [two]: 'sealed', [three]: 'sealed' });
    cluster.requested();
    expect((await outcome(cluster, read(vault))).result).toBe('SEALED');
    expect(cluster.requested()).toEqual([one, two, three]);
  });

  test('a read that fails with 400 "context canceled" is retried, and succeeds', async () => {
    const cluster = scriptedCluster();
    const canceled = [{ status: 400, body: { errors: ['failed to persist entry: context canceled'] } }];
    cluster.override = () => canceled.pop();
    expect((await outcome(cluster, read(cluster.client()))).result).toBe(one);
  });
});

describe('a redirect to an address that is not among the configured nodes', () => {
  function election() {
    const cluster = scriptedCluster();
    cluster.advertised = podIp;
    cluster.states[one] = 'down';
    return cluster;
  }

  test.each([
    ['all nodes', [one, two, three]],
    ['one standby', [two]],
  ])('is not followed, and the call succeeds after the election (nodes: %s)', async (_, nodes) => {
    for (const call of [read, write, (vault: VaultClient) => openSession(vault, login)]) {
      const cluster = election();
      cluster.clock.schedule(12_000, () => cluster.elect(three));
      const ended = await outcome(cluster, call(cluster.client({ address: nodes[0]!, nodes })));
      expect(ended.error).toBeUndefined();
      expect(cluster.sent.filter(({ origin }) => !(nodes as string[]).includes(origin))).toEqual([]);
    }
  });

  test('throws REDIRECT_REFUSED with a hint if it persists for 30 s', async () => {
    for (const call of [read, write, (vault: VaultClient) => openSession(vault, login)]) {
      const cluster = election();
      const ended = await outcome(cluster, call(cluster.client({ address: two, nodes: [] })));
      expect(ended).toMatchObject({ result: 'REDIRECT_REFUSED', afterMs: 30_000 });
      expect(ended.error?.message).toContain('http://10.0.0.1:8200, which is not among the nodes');
    }
  });

  test('is retried during an unwrap, so that a session still logs in with its wrapped secret ID', async () => {
    const cluster = scriptedCluster();
    const redirects = [{ status: 307, headers: { location: `${podIp(one)}/v1/sys/wrapping/unwrap` } }];
    cluster.override = ({ path }) => {
      if (path.endsWith('/lookup'))
        return { body: { data: { creation_path: 'auth/approle/role/app/secret-id' } } };
      return path.endsWith('/unwrap')
        ? (redirects.pop() ?? { body: { data: { secret_id: 'secret' } } })
        : undefined;
    };
    const vault = cluster.client({ reads: 'any' });
    const method = appRole({
      roleId: 'role',
      secretId: wrappedSecretId({ wrappingToken: 'wrapping', role: 'app' }),
    });
    expect((await outcome(cluster, openSession(vault, method))).error).toBeUndefined();
  });

  test('throws REDIRECT_REFUSED at once for a request with X-Vault-No-Request-Forwarding', async () => {
    const cluster = scriptedCluster();
    cluster.advertised = podIp;
    const vault = cluster.client({ address: two, nodes: [] });
    await read(vault);
    cluster.override = ({ path }) => ({ status: 307, headers: { location: podIp(one) + path } });
    const call = vault.send({ route: 'GET /kv/a', headers: { 'x-vault-no-request-forwarding': 'true' } });
    expect(await outcome(cluster, call)).toMatchObject({ result: 'REDIRECT_REFUSED', afterMs: 0 });
  });

  test('leaves unsent: false on the error of a write, whether its retries run out or its deadline expires', async () => {
    for (const [deadlineMs, code] of [
      [60_000, 'REDIRECT_REFUSED'],
      [1100, 'ABORTED'],
    ] as const) {
      const cluster = election();
      const vault = cluster.client({ address: two, nodes: [] });
      const { error } = await outcome(cluster, write(vault, deadline(cluster, deadlineMs)));
      expect(error).toMatchObject({ code, unsent: false });
    }
  });

  test('makes raft.snapshot() throw REDIRECT_REFUSED without a retry', async () => {
    const cluster = scriptedCluster();
    cluster.advertised = podIp;
    const ended = await outcome(cluster, cluster.client({ address: two }).raft.snapshot());
    expect(ended).toMatchObject({ result: 'REDIRECT_REFUSED', afterMs: 0 });
  });

  test.each([{}, { repeat: 'never' } as const])(
    'after a step-down sends the write to the configured address of the new leader, even with retries disabled (call options: %j)',
    async options => {
      const cluster = scriptedCluster();
      cluster.advertised = podIp;
      const vault = cluster.client({ retry: { attempts: 1 } });
      await write(vault);
      cluster.elect(three);
      expect(await outcome(cluster, write(vault, options))).toEqual({ result: three, afterMs: 0 });
    },
  );
});

describe('a request that is not idempotent', () => {
  test("goes to Vault's active node, and an idempotent write stays at the standby", async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    await write(vault);
    await vault.read('database/creds/app');
    await write(vault, { repeat: 'safe' });
    expect(cluster.sent.filter(({ path }) => path === '/v1/sys/leader')).toHaveLength(3);
    expect(cluster.requested()).toEqual([one, one, two]);
  });

  test('stays at a standby of OpenBao, which may serve it itself', async () => {
    const cluster = scriptedCluster('openbao');
    const vault = cluster.client({ address: two });
    await write(vault);
    await write(vault);
    expect(cluster.requested()).toEqual([two, two]);
  });

  test('causes only one sys/leader probe, however often it is sent to an OpenBao standby that keeps responding', async () => {
    const cluster = scriptedCluster('openbao');
    const vault = cluster.client({ address: two });
    for (let count = 0; count < 3; count++) await write(vault);
    expect(cluster.sent.filter(({ path }) => path === '/v1/sys/leader')).toHaveLength(1);
  });

  test('goes directly to a listed node within 5 s after that node takes over from an unlisted leader', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two, nodes: [three] });
    await write(vault);
    cluster.elect(three);
    await cluster.clock.advance(5000);
    expect((await write(vault)).data.node).toBe(three);
  });

  test('goes directly to the new leader after one redirect has revealed a step-down', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client();
    await write(vault);
    cluster.elect(three);
    await write(vault);
    await write(vault);
    expect(cluster.requested()).toEqual([one, one, three, three]);
  });

  test('stays at the standbys selected with withNodes instead of going to the active node', async () => {
    const cluster = scriptedCluster();
    await write(cluster.client().withNodes([two, three]));
    expect(cluster.requested()).toEqual([two]);
  });

  test('fails over only among the nodes in the origins option of send()', async () => {
    const cluster = scriptedCluster();
    cluster.states[two] = 'sealed';
    await cluster.client().send({ route: 'POST /kv/a', body: {}, origins: [two, three] });
    expect(cluster.requested()).toEqual([two, three]);
  });

  test('causes no probe of the other nodes if the first node is active', async () => {
    const cluster = scriptedCluster();
    await write(cluster.client());
    expect(cluster.sent.map(({ origin }) => origin)).toEqual([one, one]);
  });

  test.each([
    [{ repeat: 'never' }, {}],
    [{}, { retry: { attempts: 1 } }],
  ] as const)(
    'reaches the new leader without a retry after the old one went down (call options: %j, client options: %j)',
    async (options, clientOptions) => {
      const cluster = scriptedCluster();
      const vault = cluster.client({ address: two, ...clientOptions });
      await write(vault);
      cluster.states[one] = 'down';
      cluster.elect(three);
      expect((await write(vault, options)).data.node).toBe(three);
    },
  );

  test("is not sent again after a gateway's redirect to its login page", async () => {
    const cluster = scriptedCluster();
    cluster.override = ({ method }) =>
      method === 'POST' ? { status: 302, headers: { location: 'http://login.example/' } } : undefined;
    await expect(write(cluster.client(), { repeat: 'never' })).rejects.toMatchObject({
      code: 'REDIRECT_REFUSED',
    });
    expect(cluster.requested()).toEqual([one]);
  });

  test.each([
    ['is not among the nodes', [two, three]],
    ['cannot be reached by the client', [two, 'http://node4:8200']],
  ])('is forwarded by a standby if the leader %s', async (_, nodes) => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two, nodes });
    for (const call of [write, write, read]) expect((await call(vault)).data.node).toBe(two);
  });

  test('succeeds through a load balancer that routes the sys/leader probe to the leader, but the request to a standby', async () => {
    const cluster = scriptedCluster();
    cluster.advertised = podIp;
    cluster.override = ({ path }) =>
      path === '/v1/sys/leader' ? { body: { is_self: true, performance_standby: false } } : undefined;
    const vault = cluster.client({ address: two, nodes: [three] });
    expect(await outcome(cluster, write(vault))).toEqual({ result: two, afterMs: 0 });
  });

  test("is sent without a sys/leader probe if the client has reads: 'any'", async () => {
    const cluster = scriptedCluster();
    await write(cluster.client({ address: two, reads: 'any' }));
    expect(cluster.sent).toHaveLength(1);
  });
});

test('following a redirect does not request the token from the token provider (TokenAuthority) again', async () => {
  const cluster = scriptedCluster();
  const calls: string[] = [];
  const authority = {
    current: () => `token${calls.push('current')}`,
    settled: (token: string) => calls.push(token),
  };
  const vault = cluster.client({ address: two }).withAuthority(authority);
  await vault.send({ route: 'GET /kv/a', headers: { 'X-Vault-No-Request-Forwarding': 'true' } });
  expect([cluster.requested(), calls]).toEqual([
    [two, one],
    ['current', 'token1'],
  ]);
});
