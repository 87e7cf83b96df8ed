import { describe, expect, test } from 'vitest';
import { priorityController, priorityOf } from '../../../src/core/priority.ts';
import type { TransportRequest } from '../../../src/http/transport.ts';
import { one, podIp, type ScriptedCluster, scriptedCluster, three, two } from './scripted-cluster.ts';
import { networkError } from './scripted-transport.ts';
import { deadline, outcome, read, write } from './timed-calls.ts';

const isStatus = ({ path }: TransportRequest) => /sys\/(?:leader|health|seal-status)/.test(path);
const probesOf = ({ sent }: ScriptedCluster) => sent.filter(({ path }) => path.startsWith('/v1/sys/')).length;
const rateLimited = { status: 429, body: { errors: ['rate limit quota exceeded'] } };

const slowParts: Record<string, (request: TransportRequest) => boolean> = {
  'the leader': request => request.origin === one || !isStatus(request),
  'a standby': ({ origin }) => origin === two,
  'every link': () => true,
  'the link to the leader': ({ origin }) => origin === one,
  'the operation': ({ path }) => path === '/v1/kv/a',
};

describe.each(['vault', 'openbao'] as const)('on %s', { tags: 'heavy' }, product => {
  const rows = Object.keys(slowParts).flatMap(part =>
    [600, 3000, 8000].flatMap(ms => [one, two].map(address => [part, ms, address] as const)),
  );
  test.each(rows)(
    'if %s takes %i ms, a client of %s fails no call, and soon sends each once and at most one probe a second',
    async (part, ms, address) => {
      const cluster = scriptedCluster(product);
      const { clock } = cluster;
      const vault = cluster.client({ address });
      await write(vault);
      cluster.delayMs = request => (slowParts[part]!(request) ? ms : 0);
      const failures: unknown[] = [];
      for (let second = 0; second < 30; second++) {
        if (second === 10) cluster.sent.length = 0;
        (second % 2 ? write : read)(vault, deadline(cluster, ms + 450)).catch(error => failures.push(error));
        await clock.advance(1000);
      }
      expect(probesOf(cluster)).toBeLessThanOrEqual(20);
      await clock.advance(10_000);
      expect([failures, cluster.requested().length]).toEqual([[], 20]);
    },
  );

  test('probes delay the first write of a client on a slow link by 400 ms, and the next one not at all', async () => {
    const cluster = scriptedCluster(product);
    cluster.delayMs = () => 3000;
    const vault = cluster.client({ address: two });
    expect((await outcome(cluster, write(vault))).afterMs).toBe(3400);
    await outcome(cluster, read(vault));
    await cluster.clock.advance(10_000);
    expect((await outcome(cluster, write(vault))).afterMs).toBe(3000);
  });
});

test('probes of a leader that takes 15 s stop timing out, because each timeout replaces its connections', async () => {
  const cluster = scriptedCluster();
  cluster.delayMs = request => (slowParts['the leader']!(request) ? 15_000 : 0);
  const vault = cluster.client();
  for (let count = 0; count < 20; count++) {
    void read(vault);
    await cluster.clock.advance(2000);
  }
  expect(cluster.sent.findLast(sent => sent.origin === one && isStatus(sent))?.timeoutMs).toBeGreaterThan(
    15_000,
  );
});

test.each([
  ['one probe goes ahead of most of a burst', 200, [31]],
  ['a few concurrent reads need no probe', 20, []],
])('%s', async (_, length, positions) => {
  const cluster = scriptedCluster();
  const vault = cluster.client();
  await write(vault);
  await read(vault);
  cluster.sent.length = 0;
  await Promise.all(Array.from({ length }, () => read(vault)));
  expect(cluster.sent.flatMap((request, at) => (request.isProbe ? at : []))).toEqual(positions);
});

test('a write to a namespace waits for a slow check of the edition', async () => {
  const cluster = scriptedCluster('openbao');
  cluster.delayMs = () => 12_000;
  const vault = cluster.client({ namespace: 'team', retry: { attempts: 1 } });
  expect((await outcome(cluster, write(vault))).result).toBe(one);
});

describe('a read that is hedged, because its standby is much slower than the leader,', () => {
  function slowStandby(leaderMs: number) {
    const cluster = scriptedCluster('openbao');
    cluster.delayMs = request => (request.origin === two ? 3000 : isStatus(request) ? 0 : leaderMs);
    return { cluster, vault: cluster.client({ address: two }) };
  }

  test('returns the response of the standby if that comes first, and aborts the other attempt', async () => {
    const { cluster, vault } = slowStandby(2900);
    expect(await outcome(cluster, read(vault))).toEqual({ result: two, afterMs: 3000 });
    const hedged = cluster.sent.findLast(request => !isStatus(request));
    expect([hedged?.origin, hedged?.signal?.aborted]).toEqual([one, true]);
  });

  test.each([
    ['keeps waiting for the standby if the leader fails', one, 500, 0, { result: two, afterMs: 3000 }],
    ['keeps waiting for the leader if the standby fails', two, 500, 5000, { result: one, afterMs: 6000 }],
    ["keeps waiting after a 403, since it may have taken the token's last use", one, 403, 0, { result: two }],
    ['ends with the 404 of the leader', one, 404, 0, { result: 'NOT_FOUND', afterMs: 1000 }],
    ['ends with the 404 of the standby', two, 404, 5000, { result: 'NOT_FOUND', afterMs: 3000 }],
  ])('%s', async (_, origin, status, leaderMs, expected) => {
    const { cluster, vault } = slowStandby(leaderMs);
    cluster.override = request =>
      request.origin === origin && !isStatus(request) ? { status, body: { errors: [] } } : undefined;
    expect(await outcome(cluster, read(vault))).toMatchObject(expected);
  });

  test('keeps the priority of a renewal', async () => {
    const { cluster, vault } = slowStandby(0);
    await outcome(cluster, read(vault, { signal: priorityController('renewal').signal }));
    const attempts = cluster.sent.filter(sent => !isStatus(sent));
    expect(attempts.map(({ signal }) => priorityOf(signal))).toEqual(['renewal', 'renewal']);
  });

  test('ends both attempts at its deadline', async () => {
    const { cluster, vault } = slowStandby(5000);
    const ended = await outcome(cluster, read(vault, deadline(cluster, 2000)));
    expect(ended).toMatchObject({ result: 'ABORTED', afterMs: 2000 });
    expect(cluster.sent.filter(sent => !isStatus(sent)).map(sent => sent.signal?.aborted)).toEqual([
      true,
      true,
    ]);
  });
});

test('a read at a slow OpenBao leader does not end with the 404 of a standby, which may be stale', async () => {
  const cluster = scriptedCluster('openbao');
  cluster.delayMs = ({ origin }) => (origin === one ? 8000 : 0);
  cluster.override = sent =>
    sent.origin === one || isStatus(sent) ? undefined : { status: 404, body: { errors: [] } };
  expect([(await outcome(cluster, read(cluster.client()))).result, cluster.requested()]).toEqual([
    one,
    [one, two],
  ]);
});

describe('after a hedge has failed,', () => {
  test('a read whose first attempt breaks is retried, and does not end with the stale 404', async () => {
    const cluster = scriptedCluster('openbao');
    const { clock } = cluster;
    cluster.delayMs = ({ origin }) => (origin === one && clock.monotonicMs() < 8000 ? 8000 : 0);
    cluster.override = sent =>
      isStatus(sent) || clock.monotonicMs() > 8000
        ? undefined
        : { status: sent.origin === one ? 500 : 404, body: { errors: [] } };
    expect((await outcome(cluster, read(cluster.client()))).error).toBeUndefined();
  });

  test('its attempts count against retry.attempts', async () => {
    const cluster = scriptedCluster('openbao');
    cluster.states[one] = 'frozen';
    cluster.override = sent =>
      sent.origin === one || isStatus(sent) ? undefined : { status: 500, body: { errors: [] } };
    cluster.clock.schedule(6000, () => cluster.elect(three));
    await outcome(cluster, read(cluster.client({ retry: { attempts: 3 } })));
    expect(cluster.requested()).toEqual([one, two, two]);
  });
});

test('a rate-limited sys/health is not probed for every read', async () => {
  const cluster = scriptedCluster('openbao');
  cluster.override = ({ path }) => (path.startsWith('/v1/sys/health') ? rateLimited : undefined);
  const vault = cluster.client({ address: two });
  await write(vault);
  for (let count = 0; count < 120; count++) await outcome(cluster, read(vault));
  expect(probesOf(cluster)).toBeLessThan(35);
});

test("a namespaced read is kept from Vault's community edition although an earlier check timed out", async () => {
  const cluster = scriptedCluster();
  const vault = cluster.client({ nodes: [], namespace: 'team', retry: { attempts: 1 } });
  cluster.states[one] = 'frozen';
  await outcome(cluster, read(vault));
  cluster.states[one] = 'active';
  cluster.delayMs = () => 5;
  expect((await outcome(cluster, read(vault))).result).toBe('UNSUPPORTED_BY_SERVER');
});

test.each([
  ['NOT_FOUND', 404, []],
  ['PERMISSION_DENIED', 403, ['1 error occurred:\n\t* permission denied\n\n']],
])('a read at a frozen OpenBao leader ends with the %s of its successor', async (code, status, errors) => {
  const cluster = scriptedCluster('openbao');
  cluster.states[one] = 'frozen';
  cluster.override = sent =>
    sent.origin === one || isStatus(sent) ? undefined : { status, body: { errors } };
  cluster.clock.schedule(6000, () => cluster.elect(three));
  const { result, afterMs } = await outcome(cluster, read(cluster.client()));
  expect([result, cluster.requested()]).toEqual([code, [one, two, three]]);
  expect(afterMs).toBeLessThanOrEqual(8000);
});

test('a write that misses its deadline at the leader does not make the next one wait for a probe', async () => {
  const cluster = scriptedCluster('openbao');
  cluster.delayMs = () => 1500;
  const vault = cluster.client({ address: two });
  for (let count = 0; count < 6; count++) await outcome(cluster, write(vault, deadline(cluster, 1400)));
  expect(await outcome(cluster, write(vault, deadline(cluster, 1600)))).toEqual({
    result: one,
    afterMs: 1500,
  });
});

test('a redirect is followed to a leader that once missed a probe', async () => {
  const cluster = scriptedCluster();
  const vault = cluster.client({ address: two });
  cluster.states[three] = 'frozen';
  await write(vault);
  await cluster.clock.advance(60_000);
  cluster.elect(three);
  expect((await outcome(cluster, vault.withNode(two).read('kv/snapshot'))).result).toBe(three);
});

describe.each([
  ['their api_addr', (origin: string) => origin],
  ['other names', podIp],
])('after a step-down on OpenBao without X-Vault-Index, with nodes known by %s,', (_, names) => {
  const rows = (
    [
      ['the former leader takes 300 ms', [one], 300],
      ['the former leader takes 3 s', [one], 3000],
      ['the former leader is rate limited', [], 0],
      ['the new leader takes 600 ms', [three], 600],
      ['the new leader takes 3 s', [three], 3000],
      ['every link takes 300 ms', [one, two, three], 300],
    ] as const
  ).flatMap(row => (['own-writes', 'leader'] as const).map(reads => [reads, ...row] as const));
  test.each(rows)("a read with reads: '%s' goes to the new leader if %s", async (reads, _, slow, ms) => {
    const cluster = scriptedCluster('openbao');
    cluster.advertised = names;
    let isLimited = false;
    cluster.override = ({ origin, path }) => {
      if (path === '/v1/sys/leader') return isLimited && origin === one ? rateLimited : undefined;
      return { body: { request_id: 'id', version: '2.6.2', data: { node: origin } } };
    };
    const vault = cluster.client({ address: two, reads });
    const readAfterWrite = async () => {
      await outcome(cluster, write(vault.withNode(two)));
      return (await outcome(cluster, read(vault))).result;
    };
    await readAfterWrite();
    cluster.delayMs = ({ origin }) => (slow.some(node => node === origin) ? ms : 0);
    isLimited = ms === 0;
    for (let count = 0; count < 30; count++) expect(await readAfterWrite()).toBe(one);
    cluster.elect(three);
    expect(await readAfterWrite()).toBe(three);
  });
});

describe("on OpenBao without X-Vault-Index, with reads: 'leader',", () => {
  function open() {
    const cluster = scriptedCluster('openbao');
    cluster.override = ({ origin, path }) =>
      path === '/v1/sys/leader'
        ? undefined
        : { body: { request_id: 'id', version: '2.6.2', data: { node: origin } } };
    return { cluster, vault: cluster.client({ reads: 'leader', retry: { attempts: 1 } }) };
  }

  test('a burst of reads shares one probe', async () => {
    const { cluster, vault } = open();
    await read(vault);
    cluster.sent.length = 0;
    await Promise.all(Array.from({ length: 100 }, () => read(vault)));
    expect(probesOf(cluster)).toBe(1);
  });

  test('the first read after a network outage goes to the new leader', async () => {
    const { cluster, vault } = open();
    await read(vault);
    cluster.delayMs = () => Number.POSITIVE_INFINITY;
    await outcome(cluster, read(vault, deadline(cluster, 5000)));
    await cluster.clock.advance(60_000);
    cluster.delayMs = () => 5;
    cluster.elect(three);
    expect((await outcome(cluster, read(vault))).result).toBe(three);
  });

  test('a read goes to the new leader long after all probes were rate limited', async () => {
    const { cluster, vault } = open();
    const { override } = cluster;
    await read(vault);
    cluster.override = sent => (isStatus(sent) ? rateLimited : override(sent));
    await outcome(cluster, read(vault));
    cluster.override = override;
    cluster.delayMs = () => 5;
    cluster.elect(three);
    await cluster.clock.advance(60_000);
    expect((await outcome(cluster, read(vault))).result).toBe(three);
  });

  test('a rate-limited standby is not taken for the leader, which is down', async () => {
    const { cluster, vault } = open();
    const { override } = cluster;
    cluster.advertised = podIp;
    cluster.states[one] = 'down';
    cluster.override = sent => (sent.origin === two && isStatus(sent) ? rateLimited : override(sent));
    expect((await outcome(cluster, read(vault))).result).toBe('NO_ACTIVE_NODE');
  });

  test.each([
    ['CERT_HAS_EXPIRED', /node1:8200: CERT_HAS_EXPIRED.*renew it/, false],
    ['ECONNREFUSED', /node1:8200: ECONNREFUSED/, true],
  ])("the error names the %s of the leader's probe", async (code, message, fitsElection) => {
    const { cluster, vault } = open();
    const { override } = cluster;
    cluster.override = sent => (sent.origin === one ? Promise.reject(networkError(code)) : override(sent));
    const { error } = await outcome(cluster, read(vault));
    expect(error).toMatchObject({ code: 'NO_ACTIVE_NODE', cause: { code: 'NETWORK' } });
    expect(error?.message).toMatch(message);
    expect(error?.message.includes('election')).toBe(fitsElection);
  });

  test('reads stop waiting for probes that always hang at a gateway', async () => {
    const { cluster, vault } = open();
    cluster.delayMs = ({ path }) => (path === '/v1/sys/leader' ? Number.POSITIVE_INFINITY : 0);
    const delaysMs: number[] = [];
    while (delaysMs.length < 200) delaysMs.push((await outcome(cluster, read(vault))).afterMs);
    expect(new Set(delaysMs.slice(1))).toEqual(new Set([0]));
  });
});

test('reads return to a standby of OpenBao once it is no longer slow', async () => {
  const cluster = scriptedCluster('openbao');
  const vault = cluster.client({ address: two });
  await read(vault);
  cluster.delayMs = ({ origin }) => (origin === two ? 600 : 0);
  await outcome(cluster, read(vault));
  expect((await outcome(cluster, read(vault))).result).toBe(one);
  cluster.delayMs = () => 0;
  await cluster.clock.advance(5000);
  await outcome(cluster, read(vault));
  expect((await outcome(cluster, read(vault))).result).toBe(two);
});

describe.each([
  ['their api_addr', (origin: string) => origin],
  ['other names', podIp],
])(
  'on OpenBao without X-Vault-Index, with nodes known by %s, reads after a write go to a leader',
  (_, names) => {
    test.each([
      ['whose probes are rate limited', rateLimited, 0],
      ['that is slow', undefined, 8000],
    ] as const)('%s', async (_, probeResponse, ms) => {
      const cluster = scriptedCluster('openbao');
      cluster.advertised = names;
      cluster.delayMs = ({ origin }) => (origin === one ? ms : 0);
      cluster.override = ({ origin, path }) => {
        if (path === '/v1/sys/leader') return origin === one ? probeResponse : undefined;
        return { body: { request_id: 'id', version: '2.6.2', data: { node: origin } } };
      };
      const vault = cluster.client({ address: two });
      await write(vault);
      for (let count = 0; count < 100; count++)
        expect((await outcome(cluster, read(vault, deadline(cluster, ms + 450)))).result).toBe(one);
      expect(probesOf(cluster)).toBeLessThan(20 + cluster.clock.monotonicMs() / 1000);
    });
  },
);

describe('reads of a client whose address is a standby of Vault', () => {
  async function nodesOf(cluster: ScriptedCluster, vault = cluster.client({ address: two }), count = 3) {
    const nodes: string[] = [];
    while (nodes.length < count) nodes.push((await outcome(cluster, read(vault))).result);
    return nodes;
  }

  test('go to the leader once it is found, and follow a step-down', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    expect(await nodesOf(cluster, vault)).toEqual([two, two, one]);
    cluster.elect(three);
    expect(await nodesOf(cluster, vault)).toEqual([three, two, three]);
  });

  test("stay there with withNode, with reads: 'any', and without retries", async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    const withoutRetries = cluster.client({ address: two, retry: { attempts: 1 } });
    await Promise.all([write(vault), write(withoutRetries)]);
    for (const client of [vault.withNode(two), vault.withReads('any'), withoutRetries])
      expect(await nodesOf(cluster, client)).toEqual([two, two, two]);
  });

  test.each([
    ['every link', 300],
    ['the link to the leader', 150],
  ])('stay there if %s takes %i ms', async (part, ms) => {
    const cluster = scriptedCluster();
    cluster.delayMs = request => (slowParts[part]!(request) ? ms : 0);
    expect(new Set(await nodesOf(cluster, undefined, 20))).toEqual(new Set([two]));
  });

  test.each([
    ["return there if the leader's gateway rejects them", 'Forbidden', two],
    ['fail if the leader itself rejects them', { errors: ['permission denied'] }, 'PERMISSION_DENIED'],
  ])('%s', async (_, body, result) => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    await nodesOf(cluster, vault);
    cluster.override = sent => (sent.origin === one && !isStatus(sent) ? { status: 403, body } : undefined);
    expect(await nodesOf(cluster, vault)).toEqual([result, result, result]);
  });

  test('stay there if it is a performance standby', async () => {
    const cluster = scriptedCluster();
    cluster.override = ({ origin, path }) =>
      origin === two && path === '/v1/sys/leader'
        ? { body: { is_self: false, performance_standby: true } }
        : undefined;
    expect(await nodesOf(cluster)).toEqual([two, two, two]);
  });

  test('stay there if the leader is not among the nodes, and the search for it backs off', async () => {
    const cluster = scriptedCluster();
    const nodes = await nodesOf(cluster, cluster.client({ address: two, nodes: [three] }), 240);
    expect(new Set(nodes)).toEqual(new Set([two]));
    expect(probesOf(cluster)).toBeLessThanOrEqual(20);
  });

  test('return there within a second if only this client can no longer reach the leader, and so do writes', async () => {
    const cluster = scriptedCluster();
    const vault = cluster.client({ address: two });
    await nodesOf(cluster, vault);
    cluster.delayMs = ({ origin }) => (origin === one ? Number.POSITIVE_INFINITY : 0);
    expect(await outcome(cluster, read(vault))).toEqual({ result: two, afterMs: 1000 });
    for (const call of [write, read, write, read]) {
      expect(await outcome(cluster, call(vault))).toEqual({ result: two, afterMs: 0 });
      await cluster.clock.advance(20_000);
    }
  });

  test.each([
    ['before', 1500],
    ['after', 0],
  ])(
    'return there and stay if the leader becomes slow %s this client loses its route',
    async (_, beforeMs) => {
      const cluster = scriptedCluster();
      const vault = cluster.client({ address: two });
      await nodesOf(cluster, vault);
      let [slowMs, isCut] = [beforeMs, false];
      cluster.delayMs = sent =>
        isCut && sent.origin === one ? Number.POSITIVE_INFINITY : slowParts['the leader']!(sent) ? slowMs : 0;
      await nodesOf(cluster, vault);
      isCut = true;
      expect((await outcome(cluster, read(vault, deadline(cluster, 8000)))).result).toBe(two);
      slowMs = 1500;
      for (let count = 0; count < 20; count++)
        expect(await outcome(cluster, read(vault))).toEqual({ result: two, afterMs: 1500 });
    },
  );
});

describe('a request that has no connection yet', () => {
  async function vanishedStandby() {
    const cluster = scriptedCluster('openbao');
    const vault = cluster.client({ address: two });
    await outcome(cluster, write(vault));
    cluster.states[two] = 'vanished';
    return { cluster, vault };
  }

  test.each([
    ['POST /kv/a', 'unsent'],
    ['DELETE /kv/a', 'safe'],
    ['GET /sys/health', 'safe'],
  ] as const)('fails over within a second: %s', async (route, repeat) => {
    const { cluster, vault } = await vanishedStandby();
    expect(await outcome(cluster, vault.send({ route, repeat }))).toEqual({ result: 'ok', afterMs: 1000 });
  });

  test('stays with its node if it would seal another one', async () => {
    const { cluster, vault } = await vanishedStandby();
    const ended = await outcome(cluster, vault.sys.seal(deadline(cluster, 20_000)));
    expect([ended.result, cluster.abandoned]).toEqual(['ABORTED', []]);
  });

  test('is still unsent if the next node rejects it', async () => {
    const { cluster, vault } = await vanishedStandby();
    cluster.override = ({ origin, method }) =>
      origin !== two && method === 'POST' ? rateLimited : undefined;
    expect((await outcome(cluster, write(vault))).error).toMatchObject({
      code: 'RATE_LIMITED',
      unsent: true,
    });
  });
});

describe("a write that ends at its caller's deadline", () => {
  test('during the lookup of a KV version is unsent', async () => {
    const cluster = scriptedCluster();
    cluster.states[one] = 'frozen';
    const writing = cluster.client().kv('kv').write('a', {}, deadline(cluster, 300));
    expect((await outcome(cluster, writing)).error).toMatchObject({ code: 'ABORTED', unsent: true });
    // The lookup outlives the write, and its probes have real timers.
    await cluster.clock.advance(60_000);
  });

  test.each([
    ['a rate limit', rateLimited, true],
    ['an error of the server', { status: 500, body: { errors: ['disk full'] } }, false],
  ])('during the backoff after %s names that, and whether it is unsent', async (_, response, unsent) => {
    const cluster = scriptedCluster();
    cluster.override = sent => (isStatus(sent) ? undefined : response);
    const writing = cluster
      .client()
      .send({ route: 'DELETE /kv/a', repeat: 'safe', ...deadline(cluster, 50) });
    const { error } = await outcome(cluster, writing);
    expect(error).toMatchObject({ code: 'ABORTED', unsent, cause: { name: 'TimeoutError' } });
    expect(error?.message).toContain(response.body.errors[0]);
  });
});
