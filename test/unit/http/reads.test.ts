import { describe, expect, test } from 'vitest';
import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import type { TransportRequest } from '../../../src/http/transport.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

const [one, two, three] = ['http://node1:8200', 'http://node2:8200', 'http://node3:8200'];
const lost = networkError('ECONNRESET');
const gone = networkError('ECONNREFUSED', 'connect');

type Answering = (request: TransportRequest) => ScriptedResponse | Error;

function open(answer: Answering, options: Partial<VaultClientOptions> = {}) {
  const transport = scriptedTransport(answer);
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
  /** What was sent since the last look: node, method, path, and what it says of how recent the answer must be. */
  let seen = 0;
  const sent = () => {
    const news = transport.sent.slice(seen);
    seen = transport.sent.length;
    return news.map(({ origin, method, path, headers }) => {
      const index = headers['X-Vault-Index'];
      const asked = index === undefined ? undefined : JSON.parse(atob(index));
      const stays = headers['X-Vault-No-Request-Forwarding'] === 'true' ? 'stays' : undefined;
      const forwards = headers['X-Vault-Inconsistent'] === 'forward-active-node';
      if (forwards !== (index !== undefined))
        throw new Error('an index and the wish to forward belong together');
      return [origin, `${method} ${path.slice(3)}`, asked ? `${asked.cluster} ${asked.value}` : stays].filter(
        Boolean,
      );
    });
  };
  return { vault, clock, sent };
}

const indexed = (value: number | string, cluster = 'a', body: object = {}): ScriptedResponse => ({
  body: { data: {}, version: '2.7.2', ...body }, // also stands for the node's health
  headers: { 'x-vault-index': btoa(JSON.stringify({ cluster, value: String(value) })) },
});
const furthest = String(2n ** 64n - 1n);

describe('a server that tells the index of a write', () => {
  test('is asked for it by every request that follows, and by none before', async () => {
    const { vault, sent } = open(() => indexed(7));
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.withToken('other').withNamespace('').kv1('kv').write('b', {});
    expect(sent()).toEqual([
      [one, 'GET /kv/a'],
      [one, 'POST /kv/a'],
      [one, 'GET /sys/health'],
      [one, 'GET /kv/a', 'a 7'],
      [one, 'POST /kv/b', 'a 7'],
    ]);
  });

  test('is asked for the highest, in whatever order the answers come', async () => {
    const answers = [indexed(10), indexed(9), indexed(8)];
    const { vault, sent } = open(() => answers.shift() ?? indexed(10));
    await Promise.all(['a', 'b', 'c'].map(path => vault.kv1('kv').write(path, {})));
    sent();
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'GET /sys/health'],
      [one, 'GET /kv/a', 'a 10'],
    ]);
  });

  test('counts a read that made a lease as a write', async () => {
    const { vault, sent } = open(() => indexed(5, 'a', { lease_id: 'database/creds/app/1', data: {} }));
    await vault.send({ route: 'GET /database/creds/app' });
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', 'a 5']);
  });

  test('whose log begins anew after a restore is asked for the new index', async () => {
    let value = 900;
    const { vault, sent } = open(() => indexed(value));
    await vault.kv1('kv').write('a', {});
    value = 30;
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [one, 'GET /sys/health'],
      [one, 'GET /kv/a', 'a 900'],
      [one, 'GET /kv/a', 'a 30'],
    ]);
  });

  test('that was replaced by a new cluster gets the old index once at most', async () => {
    let cluster = 'old';
    const { vault, sent } = open(() => indexed(5, cluster));
    await vault.kv1('kv').write('a', {});
    cluster = 'new';
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [one, 'GET /sys/health'],
      [one, 'GET /kv/a', 'old 5'],
      [one, 'GET /kv/a'],
    ]);
  });

  test('of another cluster gets none: a node that is not known yet is asked for its cluster', async () => {
    const { vault, sent } = open(({ origin, path }) => {
      const cluster = origin === one ? 'a' : 'b';
      return path === '/v1/sys/health'
        ? { body: { cluster_id: cluster, version: '2.7.2' } }
        : indexed(5, cluster);
    });
    await vault.kv1('kv').write('a', {});
    const other = vault.withNodes([three]);
    await other.kv1('kv').read('a');
    await other.kv1('kv').read('a');
    await vault.withNodes([two, one]).kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([
      [three, 'GET /sys/health'],
      [three, 'GET /kv/a'],
      [three, 'GET /kv/a'],
      [two, 'GET /sys/health'],
      [two, 'GET /kv/a', 'a 5'],
    ]);
  });

  test('is asked for more than it can have after a write that may or may not have been carried out', async () => {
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

  test('and cannot pass a request on behind a balancer, is asked again', async () => {
    let redirects = 0;
    const { vault, sent } = open(
      () => (redirects-- > 0 ? { status: 307, headers: { location: `${two}/v1/kv/a` } } : indexed(7)),
      { nodes: [] },
    );
    await vault.kv1('kv').write('a', {});
    redirects = 6;
    await vault.kv1('kv').write('a', {});
    // A redirected write may have been carried out, so the last index no longer covers all writes.
    expect(sent().slice(1)).toEqual([
      [one, 'POST /kv/a', 'a 7'],
      ...Array.from({ length: 6 }, () => [one, 'POST /kv/a', `a ${furthest}`]),
    ]);
  });

  test('answers for itself where one node is named, and about itself', async () => {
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
      [one, 'GET /sys/health'],
      [one, 'GET /kv/a', 'a 7'],
    ]);
  });
});

describe('a server whose index is not a number', () => {
  const forwarded = 'a FFFFFFFF/FFFFFFFF';
  const ownRequests = (sent: () => unknown[][]) =>
    sent().filter(([, what]) => !String(what).includes('/sys/'));

  test('on PostgreSQL is made to forward every request that follows a write', async () => {
    const { vault, sent } = open(() => indexed('0/1532D68'), { nodes: [] });
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(ownRequests(sent).map(([, , index]) => index)).toEqual([undefined, forwarded, forwarded]);
  });

  test("on PostgreSQL is made to forward the first request with reads: 'leader', but not one without", async () => {
    const status = { cluster_id: 'a', storage_type: 'postgresql' };
    const { vault, sent } = open(() => indexed('0/1532D68', 'a', status), { nodes: [] });
    await vault.withReads('leader').kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(ownRequests(sent).map(([, , index]) => index)).toEqual([forwarded, undefined]);
  });

  test.each([
    ['the active node', [two, three], two],
    ['its only address', [], one],
  ])('of an unknown kind gets it back unchanged, at %s', async (_, nodes, node) => {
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

/** Nodes without an index, as those of OpenBao 2.6: standbys pass writes on, or redirect when they may not. */
function older(state: { active: string | undefined }): Answering {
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
const leaderAsked = [one, two, three].map(node => [node, 'GET /sys/leader']);

describe('a server that tells no index', () => {
  test('is asked once which node is active, and that one gets what follows a write', async () => {
    const { vault, sent } = open(older({ active: two }));
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').write('b', {});
    await vault.kv1('kv').read('b');
    expect(sent()).toEqual([
      [one, 'GET /kv/a'],
      [one, 'POST /kv/a'],
      ...leaderAsked,
      [two, 'GET /kv/a', 'stays'],
      [two, 'POST /kv/b', 'stays'],
      [two, 'GET /kv/b', 'stays'],
    ]);
  });

  test('is asked again when the active node has stepped down and a write was redirected', async () => {
    const state = { active: two as string };
    const { vault, sent } = open(older(state));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    state.active = three;
    sent();
    await vault.kv1('kv').read('a'); // the old one has everything that was written until then
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [two, 'GET /kv/a', 'stays'],
      [two, 'POST /kv/a', 'stays'],
      [three, 'POST /kv/a', 'stays'],
      ...leaderAsked,
      [three, 'GET /kv/a', 'stays'],
    ]);
  });

  test('is asked again after a write that went through another node', async () => {
    const state = { active: two as string };
    const { vault, sent } = open(older(state));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    state.active = three;
    await vault.withNode(one).kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([three, 'GET /kv/a', 'stays']);
  });

  test('is waited for during an election, and no standby is read meanwhile', async () => {
    const state: { active: string | undefined } = { active: two };
    const answer = older(state);
    const { vault, sent, clock } = open(request => {
      if (clock.monotonicMs() > 3000) state.active = three;
      return request.origin === two ? gone : answer(request);
    });
    await vault.kv1('kv').write('a', {});
    sent();
    await vault.kv1('kv').read('a');
    const reads = sent().filter(([, what]) => what === 'GET /kv/a');
    expect(reads).toEqual([[three, 'GET /kv/a', 'stays']]);
    expect(clock.monotonicMs()).toBeGreaterThan(3000);
  });

  test('is asked nothing when there is one address only: a balancer hides the nodes', async () => {
    const { vault, sent } = open(older({ active: two }), { nodes: [] });
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'POST /kv/a'],
      [one, 'GET /kv/a'],
    ]);
  });

  test('goes on as before when its active node is none of the client', async () => {
    const { vault, sent } = open(older({ active: 'http://node4:8200' }));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().slice(1)).toEqual([...leaderAsked, [one, 'GET /kv/a'], [one, 'GET /kv/a']]);
  });
});

describe('in a cluster of mixed versions', () => {
  test('an older standby is not read, though it passes on the index of a newer leader', async () => {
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

  test('a write without an index is still covered after a later read has returned one', async () => {
    const { vault, sent } = open(({ method }) => (method === 'POST' ? { status: 204 } : indexed(7)), {
      nodes: [],
    });
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', `a ${furthest}`]);
  });

  test('a newer standby forwards the read after a write that went straight to an older leader', async () => {
    const status = { body: { version: '2.7.2', cluster_id: 'a', storage_type: 'raft' } };
    const { vault, sent } = open(({ path }) =>
      path.startsWith('/v1/sys/') ? status : { body: { data: {} } },
    );
    await vault.withReads('leader').kv1('kv').read('a');
    await vault.withNode(two).kv1('kv').write('a', {});
    await vault.kv1('kv').read('a');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/a', `a ${furthest}`]);
  });

  test('a newer standby forwards the read after a write that an older leader answered', async () => {
    const { vault, sent } = open(({ path }) => (path === '/v1/kv/b' ? { body: { data: {} } } : indexed(7)));
    await vault.kv1('kv').write('a', {});
    await vault.kv1('kv').write('b', {});
    await vault.kv1('kv').read('b');
    expect(sent().at(-1)).toEqual([one, 'GET /kv/b', `a ${furthest}`]);
  });
});

test('an active node whose gateway does not pass sys/leader is found through the standbys', async () => {
  const answer = older({ active: two });
  const { vault, sent } = open(request =>
    request.origin === two && request.path === '/v1/sys/leader' ? { status: 404 } : answer(request),
  );
  await vault.kv1('kv').write('a', {});
  await vault.kv1('kv').read('a');
  expect(sent().at(-1)).toEqual([two, 'GET /kv/a', 'stays']);
});

test('Vault, whose standbys send everything on, is asked once and goes on as before', async () => {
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
    ...leaderAsked,
    [one, 'GET /kv/a'],
    [one, 'POST /kv/b'],
    [one, 'GET /kv/b'],
  ]);
});

describe('withReads', () => {
  test("('any') asks for nothing", async () => {
    const { vault, sent } = open(() => indexed(7));
    await vault.kv1('kv').write('a', {});
    await vault.withReads('any').kv1('kv').read('a');
    expect(sent()[1]).toEqual([one, 'GET /kv/a']);
  });

  test("('leader') has every read answered by the active node, also behind a balancer", async () => {
    const { vault, sent } = open(
      ({ path }) => (path === '/v1/sys/health' ? { body: { cluster_id: 'a' } } : indexed(7)),
      { nodes: [], reads: 'leader' },
    );
    await vault.kv1('kv').read('a');
    await vault.kv1('kv').read('a');
    expect(sent()).toEqual([
      [one, 'GET /sys/health'],
      [one, 'GET /sys/seal-status'],
      [one, 'GET /kv/a', `a ${furthest}`],
      [one, 'GET /kv/a', `a ${furthest}`],
    ]);
  });

  test("('leader') asks which node is active before each read where the server tells no index", async () => {
    const { vault, sent } = open(older({ active: two }));
    await vault.withReads('leader').kv1('kv').read('a');
    await vault.withReads('leader').kv1('kv').read('a');
    const reads = sent().filter(([, what]) => !/health|seal-status/.test(String(what)));
    const read = [two, 'GET /kv/a', 'stays'];
    expect(reads).toEqual([...leaderAsked, read, [two, 'GET /sys/leader'], read]);
  });

  test('refuses what it does not know', () => {
    const { vault } = open(() => indexed(7));
    expect(() => vault.withReads('standby' as never)).toThrow(
      "reads: must be 'own-writes', 'leader' or 'any'",
    );
  });
});
