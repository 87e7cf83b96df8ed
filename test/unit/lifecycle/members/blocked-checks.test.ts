import assert from 'node:assert';
import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { forwardsReads } from '../../../../src/cluster/forwards-reads.ts';
import { runCheck } from '../../../../src/cluster/run-check.ts';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import { type Transport, TransportTimeout } from '../../../../src/http/transport.ts';
import {
  demoteNode,
  joinNode,
  promoteNode,
  removeNode,
  replaceNode,
} from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

const failsWith =
  (error: Error): Transport =>
  () =>
    Promise.reject(error);
const responds = (status: number, body: string): Transport =>
  fetchTransport(async () => new Response(body, { status }));
const refused = failsWith(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }));
const reset = failsWith(Object.assign(new Error('reset'), { code: 'ECONNRESET' }));
const writes = /wrapping\/wrap|tools\/hash/;

/** A cluster whose first `times` requests for these paths go to `instead`. */
function intercepted(paths: RegExp, instead: Transport, times = Number.POSITIVE_INFINITY) {
  const { fake, shares, connect, nodeOf } = unsealedCluster({ timing: { autopilotMs: 500 } });
  let count = 0;
  const transport: Transport = request =>
    (paths.test(request.path) && count++ < times ? instead : fake.transport)(request);
  return { fake, shares, vault: connect({ transport }), node: nodeOf(fake.add().id) };
}

describe.each<[string, Transport, string]>([
  ['is refused', refused, 'ECONNREFUSED'],
  ['throws an Error', failsWith(new Error('the circuit is open')), 'the circuit is open'],
  ['throws a TypeError', failsWith(new TypeError('no handler')), 'no handler'],
  ['fails an assertion', () => assert.fail('unexpected'), 'ERR_ASSERTION'],
  ['returns nothing', fetchTransport(async () => undefined as never), 'undefined'],
  ["gets a 400 that is not the server's", responds(400, '{"errors":["unknown path"]}'), 'unknown path'],
])('a check that %s', (_, instead, reason) => {
  const unverified = expect.stringMatching(new RegExp(`not (be )?verified.*${reason}`));

  it('is reported once by each membership change, with its error', async () => {
    const { vault, node, shares } = intercepted(writes, instead);
    expect((await demoteNode(vault, 'node3')).nextSteps).toEqual([unverified]);
    expect((await promoteNode(vault, 'node3')).nextSteps).toEqual([unverified]);
    const { nextSteps } = await replaceNode(vault, { oldId: 'node3', node, join: { shares } });
    expect(nextSteps).toEqual([unverified, expect.stringContaining('wipe')]);
  });

  it('needs neither a timer nor sys/leader to count as blocked', async () => {
    let ids = ['n1', 'n2', 'n3'];
    const transport: Transport = request => {
      const reply = (data: object) => responds(200, JSON.stringify({ data }))(request);
      const servers = ids.map(id => ({ node_id: id, address: id, leader: id === 'n1', voter: true }));
      const health = Object.fromEntries(
        ids.map(id => [id, { id, healthy: true, last_index: 50, last_contact: '0s' }]),
      );
      if (request.path.endsWith('raft/configuration')) return reply({ config: { servers } });
      if (request.path.endsWith('autopilot/state'))
        return reply({ healthy: true, leader: 'n1', voters: ids, servers: health });
      if (!request.path.endsWith('remove-peer')) return instead(request);
      ids = ['n1', 'n2'];
      return reply({});
    };
    // Time has to pass, because the plan waits for heartbeats that are newer than the call.
    let ticks = 0;
    const clock = {
      nowMs: () => 0,
      monotonicMs: () => ticks++,
      schedule: () => assert.fail('a timer was started'),
    };
    const vault = new VaultClient({ address: 'http://127.0.0.1:8200', token: 'test', transport, clock });
    expect((await removeNode(vault, 'n3')).nextSteps).toContainEqual(unverified);
  });

  it('is not skipped by removeNode if that happens only twice', async () => {
    const { nextSteps } = await removeNode(intercepted(writes, instead, 2).vault, 'node3');
    expect(nextSteps).toEqual([expect.stringContaining('wipe')]);
  });

  it.each([
    ['skipped by joinNode with a warning', undefined, [unverified]],
    ['not skipped by joinNode if that happens only twice', 2, []],
  ])('is %s', async (_, times, nextSteps) => {
    const { vault, node, shares } = intercepted(/bootstrap\/challenge/, instead, times);
    expect((await joinNode(node, { member: vault, shares })).nextSteps).toEqual(nextSteps);
  });
});

it.each<[string, Transport, string]>([
  ['a server error', responds(500, '{"errors":["internal error"]}'), 'SERVER_ERROR'],
  [
    'a server error, and its fallback is blocked',
    request => (request.path.endsWith('hash') ? refused : responds(500, '{"errors":["no space"]}'))(request),
    'SERVER_ERROR',
  ],
  ["the server's own 400", responds(400, '{"errors":["invalid"]}\n'), 'INVALID_REQUEST'],
  ['a socket timeout', failsWith(Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' })), 'NETWORK'],
  ['a timeout', failsWith(new TransportTimeout(1000, false)), 'TIMEOUT'],
])('removeNode removes nobody if its check gets %s', async (_, instead, code) => {
  const { vault } = intercepted(writes, instead);
  expect((await failure(removeNode(vault, 'node3'))).code).toBe(code);
  expect((await vault.raft.configuration()).servers).toHaveLength(3);
});

it('a check that times out holds up the procedure for only one timeout', async () => {
  const hangs = vi.fn(failsWith(new TransportTimeout(60_000, false)));
  await failure(removeNode(intercepted(writes, hangs).vault, 'node3'));
  expect(hangs).toHaveBeenCalledOnce();
});

it('removeNode does not skip a check that is reset for a second', async () => {
  const { fake, connect } = unsealedCluster();
  let untilMs: number | undefined;
  const transport: Transport = request => {
    if (!writes.test(request.path)) return fake.transport(request);
    untilMs ??= fake.clock.now() + 1000;
    return (fake.clock.now() < untilMs ? reset : fake.transport)(request);
  };
  const { nextSteps } = await removeNode(connect({ transport }), 'node3');
  expect(nextSteps).toEqual([expect.stringContaining('wipe')]);
});

it('removeNode removes nobody after a server error, if a gateway hides whether a standby has sent it', async () => {
  const { vault } = intercepted(/wrapping\/wrap|tools\/hash|sys\/leader/, request =>
    (request.path.endsWith('wrap') ? responds(500, '{"errors":["no space"]}') : responds(403, ''))(request),
  );
  const gateway = vault.withNodes(vault.nodes.slice(0, 1));
  expect((await failure(removeNode(gateway, 'node3'))).code).toBe('SERVER_ERROR');
});

it("the check of a standby's setup is retried after a reset connection", async () => {
  const { fake, vault } = intercepted(/internal\/ui\/mounts/, reset, 1);
  expect(await forwardsReads(vault, fake.node('node2').url, undefined)).toBe(false);
});

describe('runCheck', () => {
  /** Runs a check at an address that serves (+) and resets (-) requests in this order, over and over. */
  function check(pattern: string, resetAfterMs = 0) {
    const { fake, nodeOf, token } = unsealedCluster();
    let count = 0;
    const transport: Transport = request => {
      if (pattern[count++ % pattern.length] === '+') return fake.transport(request);
      fake.clock.advance(resetAfterMs);
      return reset(request);
    };
    const { vault } = nodeOf('node1', { transport, token, reads: 'any', retry: { attempts: 1 } });
    return runCheck(vault, () => vault.sys.health(), undefined);
  }
  const onlyChecksFail = '-++-++-+++';

  it('returns the error if only the check fails', async () => {
    expect((await check(onlyChecksFail)).blockedBy?.message).toContain('ECONNRESET');
  });

  it.each([
    ['the node is down', '-', 0],
    ['the node goes down with the last attempt', '-++-++----', 0],
    ['one of two backends is down', '-+', 0],
    ['one of three backends is down', '-++', 0],
    ['two of three backends are down', '--+', 0],
    ['the check hangs until a proxy resets it', onlyChecksFail, 5000],
  ])('throws if %s', async (_, pattern, resetAfterMs) => {
    expect((await failure(check(pattern, resetAfterMs))).code).toBe('NETWORK');
  });
});
