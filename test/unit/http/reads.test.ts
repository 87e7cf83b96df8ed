import { describe, expect, test } from 'vitest';
import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import type { TransportRequest } from '../../../src/http/transport.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

const [one, two, three] = ['http://node1:8200', 'http://node2:8200', 'http://node3:8200'];
const lost = networkError('ECONNRESET');
const unreachable = networkError('ECONNREFUSED', 'connect');

type Responder = (request: TransportRequest) => ScriptedResponse | Error | Promise<ScriptedResponse>;

function open(respond: Responder, options: Partial<VaultClientOptions> = {}) {
  const transport = scriptedTransport(respond);
  const clock = manualClock();
  const vault = new VaultClient({
    address: one,
    nodes: [two, three],
    token: 'hvs.token',
    transport,
    clock,
    random: () => 0.5,
    ...options,
  });
  /** Returns the requests since the last call: node, method, path, and the consistency that each requires. */
  let seen = 0;
  const sent = () => {
    const recent = transport.sent.slice(seen);
    seen = transport.sent.length;
    return recent.map(({ origin, method, path, headers }) => {
      const index = headers['X-Vault-Index'];
      const required = index === undefined ? undefined : JSON.parse(atob(index));
      const stays = headers['X-Vault-No-Request-Forwarding'] === 'true' ? 'stays' : undefined;
      const forwards = headers['X-Vault-Inconsistent'] === 'forward-active-node';
      if (forwards !== (index !== undefined))
        throw new Error('X-Vault-Index and X-Vault-Inconsistent must be sent together');
      return [
        origin,
        `${method} ${path.slice(3)}`,
        required ? `${required.cluster} ${required.value}` : stays,
      ].filter(Boolean);
    });
  };
  return { vault, clock, sent };
}

const indexed = (value: number | string, cluster = 'a', body: object = {}): ScriptedResponse => ({
  body: { data: {}, version: '2.7.2', ...body }, // also stands for the node's health
  headers: { 'x-vault-index': btoa(JSON.stringify({ cluster, value: String(value) })) },
});
const furthest = String(2n ** 64n - 1n);

describe('read-your-writes with a server that returns X-Vault-Index', () => {
  test("every request after a write carries the write's index, and earlier requests carry none", async () => {
    const { vault, sent } = open(() => indexed(7));
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.withToken('other').withNamespace('').kv1('kv').write('b', {});
    expect(sent()).toEqual([
      [one, 'GET /kv/a'],
      [one, 'GET /sys/leader'],
      [one, 'POST /kv/a'],
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /kv/a', 'a 7'],
      [one, 'POST /kv/b', 'a 7'],
    ]);
  });

  test('the highest index is sent, in whatever order the responses arrive', async () => {
    const responses = [indexed(10), indexed(9), indexed(8)];
    const { vault, sent } = open(() => responses.shift() ?? indexed(10));
    await Promise.all(['a', 'b', 'c'].map(path => vault.kv1('kv').write(path, {})));
    sent();
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /kv/a', 'a 10'],
    ]);
  });

  test('the index of a read that creates a lease is sent with later requests, like that of a write', async () => {
    const { vault, sent } = open(() => indexed(5, 'a', { lease_id: 'database/creds/app/1', data: {} }));
    await vault.send({ route: 'GET /database/creds/app' });
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', 'a 5']);
  });

  test("the client adopts the server's lower index after a snapshot restore", async () => {
    let value = 900;
    const { vault, sent } = open(() => indexed(value));
    await vault.kv1('kv').write('a', {});
    value = 30;
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /kv/a', 'a 900'],
      [one, 'GET /kv/a', 'a 30'],
    ]);
  });

  test("a late response to a reads: 'leader' read does not replace the higher index of a newer write", async () => {
    let respond = (_: ScriptedResponse): void => {};
    const late = new Promise<ScriptedResponse>(resolve => (respond = resolve));
    let value = 7;
    const { vault, sent } = open(({ path }) => (path === '/v1/kv/slow' ? late : indexed(value)));
    await vault.kv1('kv').write('a', {});
    const reading = vault.withReads('leader').kv1('kv').read('slow');
    value = 10;
    await vault.kv1('kv').write('a', {});
    respond(indexed(7));
    await reading;
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', 'a 10']);
  });

  test('a read after a write stays at an OpenBao 2.7.0 standby, which honours the index', async () => {
    const leader = older({ active: two });
    const { vault, sent } = open(request =>
      request.path === '/v1/sys/leader' ? leader(request) : indexed(7, 'a', { version: '2.7.0' }),
    );
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', 'a 7']);
  });

  test("if a new cluster replaces the old one, the client sends the old cluster's index only once", async () => {
    let cluster = 'old';
    const { vault, sent } = open(() => indexed(5, cluster));
    await vault.kv1('kv').write('a', {});
    cluster = 'new';
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /kv/a', 'old 5'],
      [one, 'GET /kv/a'],
    ]);
  });

  test('the client looks up the cluster ID of a new node, and sends the index only to nodes of the same cluster', async () => {
    const { vault, sent } = open(({ origin, path }) => {
      const cluster = origin === one ? 'a' : 'b';
      return path.startsWith('/v1/sys/health')
        ? { body: { cluster_id: cluster, version: '2.7.2' } }
        : indexed(5, cluster);
    });
    await vault.kv1('kv').write('a', {});
    const other = vault.withNodes([three]);
    await other.kv1('kv').read('a');
    await other.kv1('kv').read('a');
    await vault.withNodes([two, one]).kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [three, 'GET /sys/health?standbyok=true'],
      [three, 'GET /kv/a'],
      [three, 'GET /kv/a'],
      [two, 'GET /sys/health?standbyok=true'],
      [two, 'GET /kv/a', 'a 5'],
    ]);
  });

  test('after a write whose response was lost, the next read sends the maximum index, so that standbys forward it', async () => {
    const { vault, sent } = open(request => (request.path.endsWith('/lost') ? lost : indexed(7)));
    await vault.kv1('kv').write('a', {});
    await expect(vault.send({ route: 'POST /kv/lost', body: {} })).rejects.toThrow();
    sent();
    await vault.withNodes([one]).kv1('kv').read('a');
    await vault.withNodes([one]).kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'GET /kv/a', `a ${furthest}`],
      [one, 'GET /kv/a', 'a 7'],
    ]);
  });

  test('a write is retried if a node behind a load balancer redirects instead of forwarding', async () => {
    let redirects = 0;
    const { vault, sent } = open(
      () => (redirects-- > 0 ? { status: 307, headers: { location: `${two}/v1/kv/a` } } : indexed(7)),
      { nodes: [] },
    );
    await vault.kv1('kv').write('a', {});
    redirects = 6;
    await vault.kv1('kv').write('a', {});
    // A redirected write may have been applied, so the last index no longer covers all writes.
    expect(sent().slice(1)).toEqual([
      [one, 'POST /kv/a', 'a 7'],
      ...Array.from({ length: 6 }, () => [one, 'POST /kv/a', `a ${furthest}`]),
    ]);
  });

  test('requests through withNode, sys.sealStatus and sys.stepDown carry no index', async () => {
    const { vault, sent } = open(() => indexed(7, 'a', { sealed: false, initialized: true, data: {} }));
    await vault.withNode(two).kv1('kv').write('a', {});
    await vault.withNode(one).kv1('kv').read('a');
    await vault.sys.sealStatus();
    await vault.sys.stepDown();
    await vault.kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [one, 'GET /kv/a'],
      [one, 'GET /sys/seal-status'],
      [one, expect.stringMatching(/ \/sys\/step-down$/)],
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /kv/a', 'a 7'],
    ]);
  });
});

describe('read-your-writes with a non-numeric X-Vault-Index', () => {
  const forwarded = 'a FFFFFFFF/FFFFFFFF';
  const ownRequests = (sent: () => unknown[][]) =>
    sent().filter(([, what]) => !String(what).includes('/sys/'));

  test.each(['0/1532D68', '1A/B8'])(
    'with the PostgreSQL index %s, every request after a write demands forwarding to the leader',
    async position => {
      const { vault, sent } = open(() => indexed(position), { nodes: [] });
      await vault.kv1('kv').write('a', {});
      await vault.kv1('kv').read('a');
      await vault.kv1('kv').read('a');
      expect(ownRequests(sent).map(([, , index]) => index)).toEqual([undefined, forwarded, forwarded]);
    },
  );

  test("with PostgreSQL storage, a read before any write demands forwarding only with reads: 'leader'", async () => {
    const status = { cluster_id: 'a', storage_type: 'postgresql' };
    const { vault, sent } = open(() => indexed('0/1532D68', 'a', status), { nodes: [] });
    await vault.withReads('leader').kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(ownRequests(sent).map(([, , index]) => index)).toEqual([forwarded, undefined]);
  });

  test.each([
    ['the active node', [two, three], two],
    ['its only address', [], one],
  ])('an index of unknown format is sent unchanged with the next read, to %s', async (_, nodes, node) => {
    const leader = older({ active: two });
    const { vault, sent } = open(
      request => (request.path === '/v1/sys/leader' ? leader(request) : indexed('x-7')),
      { nodes },
    );
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([node, 'GET /kv/a', 'a x-7']);
  });
});

/** Nodes without an index, as in OpenBao 2.6: standbys forward writes, or redirect if forwarding is disabled. */
function older(state: { active: string | undefined }): Responder {
  return ({ origin, path, method, headers }) => {
    if (path === '/v1/sys/leader') {
      return {
        body: {
          ha_enabled: true,
          ...(origin === state.active && { is_self: true }),
          leader_address: state.active,
        },
      };
    }
    const stays = 'X-Vault-No-Request-Forwarding' in headers;
    if (stays && method !== 'GET' && origin !== state.active) {
      return { status: 307, headers: { location: `${state.active}${path}` } };
    }
    return { body: { data: {} } };
  };
}
const leaderProbes = [one, two, three].map(node => [node, 'GET /sys/leader']);

describe('read-your-writes with a server that returns no X-Vault-Index', () => {
  test('the active node is looked up once, and gets every request after a write', async () => {
    const { vault, sent } = open(older({ active: two }));
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').write('b', {});
    await vault.kv1('kv').read('b');
    expect(sent()).toEqual([
      [one, 'GET /kv/a'],
      [one, 'GET /sys/leader'],
      [one, 'POST /kv/a'],
      [two, 'GET /sys/leader'],
      [two, 'GET /kv/a', 'stays'],
      [two, 'POST /kv/b', 'stays'],
      [two, 'GET /kv/b', 'stays'],
    ]);
  });

  test('the active node is looked up again after a step-down redirects a write', async () => {
    const state = { active: two as string };
    const { vault, sent } = open(older(state));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    state.active = three;
    sent();
    await vault.kv1('kv').read('a'); // The former leader has every write so far.
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [two, 'GET /kv/a', 'stays'],
      [two, 'POST /kv/a', 'stays'],
      [three, 'POST /kv/a', 'stays'],
      ...[two, one, three].map(node => [node, 'GET /sys/leader']),
      [three, 'GET /kv/a', 'stays'],
    ]);
  });

  test('the active node is looked up again after a withNode write to another node', async () => {
    const state = { active: two as string };
    const { vault, sent } = open(older(state));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    state.active = three;
    await vault.withNode(one).kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([three, 'GET /kv/a', 'stays']);
  });

  test('a read waits for an election instead of going to a standby', async () => {
    const state: { active: string | undefined } = { active: two };
    const respond = older(state);
    const { vault, sent, clock } = open(request => {
      if (clock.monotonicMs() > 3000) state.active = three;
      return request.origin === two ? unreachable : respond(request);
    });
    await vault.kv1('kv').write('a', {});
    sent();
    await vault.kv1('kv').read('a');
    const reads = sent().filter(([, what]) => what === 'GET /kv/a');
    expect(reads).toEqual([[three, 'GET /kv/a', 'stays']]);
    expect(clock.monotonicMs()).toBeGreaterThan(3000);
  });

  test('a read throws NO_ACTIVE_NODE instead of using a standby if one node is unreachable and the leader address matches no configured node', async () => {
    const respond = older({ active: 'http://10.0.0.2:8200' });
    const { vault } = open(request => (request.origin === two ? unreachable : respond(request)));
    await vault.kv1('kv').write('a', {});
    await expect(vault.kv1('kv').read('a')).rejects.toMatchObject({ code: 'NO_ACTIVE_NODE' });
  });

  test('no leader lookup is sent to a single address, which may be a load balancer', async () => {
    const { vault, sent } = open(older({ active: two }), { nodes: [] });
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'POST /kv/a'],
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /kv/a'],
    ]);
  });

  test("reads stay at the current node if the active node is not among the client's nodes, and nothing shows that it serves them itself", async () => {
    const { vault, sent } = open(older({ active: 'http://node4:8200' }));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().slice(-2)).toEqual([
      [one, 'GET /kv/a'],
      [one, 'GET /kv/a'],
    ]);
  });
});

describe('read-your-writes in a cluster of mixed OpenBao versions', () => {
  test('reads go to the leader, not to an OpenBao 2.6 standby, which relays X-Vault-Index but does not honour it', async () => {
    const leader = older({ active: two });
    const { vault, sent } = open(request =>
      request.path === '/v1/sys/leader'
        ? leader(request)
        : indexed(7, 'a', request.origin === one ? { version: '2.6.2' } : {}),
    );
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.withReads('leader').kv1('kv').read('a');
    expect(
      sent()
        .filter(([, what]) => what === 'GET /kv/a')
        .map(([node]) => node),
    ).toEqual([two, two]);
  });

  test('after a write that returned no index, every read demands forwarding, even once a read has returned an index', async () => {
    const { vault, sent } = open(({ method }) => (method === 'POST' ? { status: 204 } : indexed(7)), {
      nodes: [],
    });
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', `a ${furthest}`]);
  });

  test('a read at a 2.7 standby demands forwarding after a withNode write to an older leader, which returns no index', async () => {
    const status = { body: { version: '2.7.2', cluster_id: 'a', storage_type: 'raft' } };
    const { vault, sent } = open(({ path }) =>
      path.startsWith('/v1/sys/') ? status : { body: { data: {} } },
    );
    await vault.withReads('leader').kv1('kv').read('a');
    await vault.withNode(two).kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', `a ${furthest}`]);
  });

  test('a read demands forwarding if the latest write returned no index, although an earlier write returned one', async () => {
    const { vault, sent } = open(({ path }) => (path === '/v1/kv/b' ? { body: { data: {} } } : indexed(7)));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').write('b', {});
    await vault.kv1('kv').read('b');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/b', `a ${furthest}`]);
  });
});

test('an active node whose gateway blocks sys/leader is found through the standbys', async () => {
  const respond = older({ active: two });
  const { vault, sent } = open(request =>
    request.origin === two && request.path === '/v1/sys/leader' ? { status: 404 } : respond(request),
  );
  await vault.kv1('kv').write('a', {});
  await vault.kv1('kv').read('a');
  expect(sent().at(-1)).toEqual([two, 'GET /kv/a', 'stays']);
});

test('on Vault, whose standbys forward everything, the client looks up the leader once and sends its reads there', async () => {
  const { vault, sent } = open(({ origin, path }) =>
    path === '/v1/sys/leader'
      ? { body: { ha_enabled: true, is_self: origin === two, performance_standby: false } }
      : { body: { data: {} } },
  );
  for (const path of ['a', 'b']) {
    await vault.kv1('kv').write(path, {});
    await vault.kv1('kv').read(path);
  }
  expect(sent()).toEqual([
    [one, 'POST /kv/a'],
    ...leaderProbes,
    [two, 'GET /kv/a', 'stays'],
    [one, 'POST /kv/b'],
    [two, 'GET /kv/b', 'stays'],
  ]);
});

describe('withReads', () => {
  test("('any') sends no X-Vault-Index after a write", async () => {
    const { vault, sent } = open(() => indexed(7));
    await vault.kv1('kv').write('a', {});
    await vault.withReads('any').kv1('kv').read('a');
    expect(sent()[1]).toEqual([one, 'GET /kv/a']);
  });

  test("('leader') has the active node serve every read, even behind a load balancer", async () => {
    const { vault, sent } = open(
      ({ path }) => (path.startsWith('/v1/sys/health') ? { body: { cluster_id: 'a' } } : indexed(7)),
      { nodes: [], reads: 'leader' },
    );
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /sys/seal-status'],
      [one, 'GET /kv/a', `a ${furthest}`],
      [one, 'GET /kv/a', `a ${furthest}`],
    ]);
  });

  test("('leader') checks the active node before each read if the server returns no index", async () => {
    const { vault, sent } = open(older({ active: two }));
    await vault.withReads('leader').kv1('kv').read('a');
    await vault.withReads('leader').kv1('kv').read('a');
    const reads = sent().filter(([, what]) => !/health|seal-status/.test(String(what)));
    const read = [two, 'GET /kv/a', 'stays'];
    expect(reads).toEqual([...leaderProbes, read, [two, 'GET /sys/leader'], read]);
  });

  const health = { version: '2.7.2', cluster_id: 'a' };

  test.each([
    ['the storage type lookup gets a 403', { status: 403 }],
    ['the storage type has an unknown index format', { body: { storage_type: 'other-backend' } }],
  ])("('leader') reads from the active node itself if %s", async (_, sealStatus) => {
    const respond = older({ active: two });
    const { vault, sent } = open(request => {
      if (request.path === '/v1/sys/seal-status') return sealStatus;
      return request.path.startsWith('/v1/sys/health') ? { body: health } : respond(request);
    });
    await vault.withReads('leader').kv1('kv').read('a');
    expect(sent().at(-1)?.slice(0, 2)).toEqual([two, 'GET /kv/a']);
  });

  test.each([
    ['health', 'comes from a sealed node', { status: 503, body: { version: '2.7.2', sealed: true } }],
    ['seal-status', 'fails', lost],
  ])("('leader') queries sys/%s again if the first response %s", async (endpoint, _, first) => {
    const once = [first];
    const { vault, sent } = open(
      ({ path }) =>
        (path === `/v1/sys/${endpoint}` && once.pop()) || {
          body: { ...health, storage_type: 'postgresql', data: {} },
        },
      { nodes: [], reads: 'leader' },
    );
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', 'a FFFFFFFF/FFFFFFFF']);
  });

  test("('leader') needs no leader lookup on Vault's community edition, whose standbys forward", async () => {
    const body = { version: '1.21.0', performance_standby: false, data: {} };
    const { vault, sent } = open(() => ({ body }), { reads: 'leader' });
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'GET /sys/health?standbyok=true'],
      [one, 'GET /sys/seal-status'],
      [one, 'GET /kv/a'],
    ]);
  });

  test('rejects an unknown mode', () => {
    const { vault } = open(() => indexed(7));
    expect(() => vault.withReads('standby' as never)).toThrow(
      "reads: must be 'own-writes', 'leader' or 'any'",
    );
  });
});
