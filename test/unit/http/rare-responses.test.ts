import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { VaultError } from '../../../src/core/errors.ts';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import { RequestTimer } from '../../../src/http/request-timer.ts';
import { type ListResponse, paginate } from '../../../src/http/response/paginate.ts';
import { Consistency } from '../../../src/http/routing/consistency.ts';
import { EnterpriseIndex } from '../../../src/http/routing/enterprise-index.ts';
import { Prober } from '../../../src/http/routing/probe.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, scriptedTransport } from './scripted-transport.ts';

const address = 'http://127.0.0.1:8200';

it.each([
  [400, 'operation only available in root namespace', 'INVALID_REQUEST', "withNamespace('')"],
  [503, 'namespace is sealed', 'NAMESPACE_SEALED', 'unseal this namespace'],
  [400, 'Upgrading from non-versioned to versioned data', 'INVALID_REQUEST', 'needs a moment'],
  [472, 'secondary', 'NO_ACTIVE_NODE', 'does not serve requests'],
])('the error for %i "%s" adds a troubleshooting hint', async (status, message, code, advice) => {
  const transport = scriptedTransport({ status, body: { errors: [message] } });
  const error = await failure(
    new VaultClient({ address, transport, clock: manualClock() }).send({ route: 'GET /sys/mounts' }),
  );
  expect(error.code).toBe(code);
  expect(error.message).toContain(advice);
});

it.each([
  ['announces', () => new Response('{}', { headers: { 'content-length': '2000' } })],
  ['has', () => new Response(' '.repeat(2000))],
])('a response that %s more than maxAnswerBytes throws without a retry', async (_, respond) => {
  const fetch = vi.fn(async () => respond());
  const vault = new VaultClient({ address, transport: fetchTransport(fetch) });
  await expect(vault.request('GET /sys/seal-status', { maxAnswerBytes: 1000 })).rejects.toThrow(
    'request less at once',
  );
  expect(fetch).toHaveBeenCalledOnce();
});

describe('a list under a pagination limit', () => {
  it.each([
    ['the next page', (query: object) => 'after' in query],
    ['the request that discovers the page size limit', (query: object) => 'limit' in query],
  ])('throws instead of returning a partial list when %s fails', async (_, fails) => {
    const list = paginate(async query => {
      if (query.limit === -1 || query.limit === 3) throw new VaultError('PERMISSION_DENIED', 'denied');
      if (fails(query)) throw new VaultError('SEALED', 'sealed');
      return { data: { keys: ['a', 'b'] } } as unknown as ListResponse;
    });
    expect((await failure(list)).code).toBe('SEALED');
  });
});

it('EnterpriseIndex adds the highest valid X-Vault-Index of past writes to the request headers for one minute', async () => {
  const clock = new VirtualClock();
  const index = new EnterpriseIndex(clock);
  const highest = btoa('v1:cluster:10:0:');
  for (const header of [highest, btoa('v1:cluster:9:0:'), '***']) index.recordWrite(address, header);
  expect(index.headers([address])).toEqual({ 'X-Vault-Index': highest });
  await clock.advance(60_001);
  expect(index.headers([address])).toBeUndefined();
});

it('EnterpriseIndex breaks a tie between X-Vault-Index values by the replicated index, and sends none to other clusters', () => {
  const index = new EnterpriseIndex(manualClock());
  const replicated = btoa('v1:cluster:10:6:');
  for (const header of [btoa('v1:cluster:10:5:'), replicated, btoa('v1:cluster:10:4:')])
    index.recordWrite(address, header);
  expect(index.headers([address])).toEqual({ 'X-Vault-Index': replicated });
  expect(index.headers(['http://other:8200'])).toBeUndefined();
});

it('paginate throws if a page does not overlap the previous one, because names may be missing between them', async () => {
  const list = paginate(async query => {
    if (query.limit === -1 || query.limit === 3) throw new VaultError('PERMISSION_DENIED', 'denied');
    return { data: { keys: 'after' in query ? ['c', 'd'] : ['a', 'b'] } } as unknown as ListResponse;
  });
  await expect(list).rejects.toThrow('a pagination_limit may hide names');
});

it('paginate throws for a wrapped list that a pagination limit may have truncated', async () => {
  const list = paginate(async query => {
    if (query.limit === -1) throw new VaultError('PERMISSION_DENIED', 'denied');
    return { data: null, wrap_info: { token: 'wrapping' } } as unknown as ListResponse;
  });
  await expect(list).rejects.toThrow('a pagination_limit may hide names');
});

it('a response with both data and wrap_info is returned, not treated as APPROVAL_PENDING', async () => {
  const wrap_info = { token: 'wrapping', accessor: 'accessor', ttl: 600, creation_path: 'sys/mounts' };
  const transport = scriptedTransport({ body: { data: { a: 1 }, wrap_info } });
  const { body } = await new VaultClient({ address, transport }).send({ route: 'GET /sys/mounts' });
  expect(body).toMatchObject({ data: { a: 1 } });
});

it.each([
  ['a cluster ID', '{"value":"7"}'],
  ['a value', '{"cluster":"a"}'],
])('the client does not send back an X-Vault-Index that lacks %s', async (_, index) => {
  const headers = { 'x-vault-index': btoa(index) };
  const transport = scriptedTransport({ body: { data: {}, version: '2.7.2' }, headers });
  const kv = new VaultClient({ address, transport, clock: manualClock() }).kv1('kv');
  await kv.write('a', {});
  await kv.read('a');
  expect(transport.sent.at(-1)?.path).toBe('/v1/kv/a');
  expect(transport.sent.at(-1)?.headers).not.toHaveProperty('X-Vault-Index');
});

it.each([
  [
    'ERR_SSL_TLSV1_ALERT_UNKNOWN_CA',
    'is reported as a rejected client certificate',
    { message: expect.stringContaining('rejected the client certificate') },
  ],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'does not mark the request as unsent', { unsent: false }],
])('%s after the TLS handshake %s', async (code, _, expected) => {
  const transport = scriptedTransport(Object.assign(networkError(code), { unsent: false }));
  const vault = new VaultClient({ address, transport, clock: manualClock() });
  expect(await failure(vault.send({ route: 'POST /sys/seal' }))).toMatchObject(expected);
});

it('wrapping.wrap rejects conflicting ttl and wrapTtl, and sends nothing', async () => {
  const transport = scriptedTransport();
  const { wrapping } = new VaultClient({ address, transport }).sys;
  const options = { ttl: '5m', wrapTtl: '1h' };
  await expect(wrapping.wrap({ a: 1 }, options as never)).rejects.toThrow('wrapTtl: is not an option');
  expect(transport.sent).toEqual([]);
});

it('a probe ends without a result, instead of throwing, if its query throws', async () => {
  const probe = new Prober(() => Promise.reject(new RangeError('a bug'))).send({
    route: 'GET /sys/leader',
    origin: address,
  });
  await probe.done;
  expect(probe).toMatchObject({ isPending: false, body: undefined, isBlocked: false });
});

it("an error thrown by header() of a custom transport's response is rethrown without a retry", async () => {
  const transport = scriptedTransport({ status: 307 });
  const bug = new RangeError('a bug');
  const odd: Transport = async request => ({
    ...(await transport(request)),
    header() {
      throw bug;
    },
  });
  const vault = new VaultClient({ address, transport: odd, clock: manualClock() });
  await expect(vault.send({ route: 'POST /sys/seal' })).rejects.toBe(bug);
  expect(transport.sent).toHaveLength(1);
});

it('RequestTimer keeps the first reason for aborting a request', () => {
  const abort = vi.fn();
  const timer = new RequestTimer({ abort: abort, timeoutMs: undefined, signal: undefined });
  timer.end('first');
  timer.end('second');
  expect([timer.reason, abort.mock.calls]).toEqual(['first', [['first']]]);
});

it('paginate throws if names were deleted between two pages', async () => {
  const list = paginate(async query => {
    if (query.limit === -1 || query.limit === 3) throw new VaultError('PERMISSION_DENIED', 'denied');
    if (!('after' in query)) return { data: { keys: ['a', 'b'] } } as unknown as ListResponse;
    const transport = scriptedTransport({ status: 404, body: { errors: [] } });
    throw await failure(new VaultClient({ address, transport }).send({ route: 'GET /sys/mounts' }));
  });
  await expect(list).rejects.toThrow('a pagination_limit may hide names');
});

it('the Consistency class remembers the X-Vault-Index of only a bounded number of clusters', () => {
  const consistency = new Consistency(manualClock());
  const originOf = (n: number): string => `http://node${n}:8200`;
  const indexOf = (n: number) =>
    consistency.requirement(originOf(n), { origins: [originOf(n)], reads: 'own-writes' }, undefined, false)
      .index?.value;
  for (let n = 0; n <= 1000; n++)
    consistency.recordWrite(
      originOf(n),
      [],
      btoa(JSON.stringify({ cluster: `c${n}`, value: '7' })),
      undefined,
    );
  expect([indexOf(0), indexOf(1000)]).toEqual([undefined, '7']);
});
