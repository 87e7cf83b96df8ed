import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { type CacheEvent, secretCache } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from '../http/scripted-transport.ts';
import { slowFake } from './slow-fake.ts';

const secret = { body: { data: { data: { colour: 'blue' }, metadata: { version: 1 } } } };
const refused = networkError('ECONNREFUSED', 'connect');
const leaderless = { status: 500, body: { errors: ['active cluster node not found'] } };
const grey = { fallback: { colour: 'grey' } };

async function inOutage(outage: ScriptedResponse | Error | Promise<never>, signal?: AbortSignal) {
  const clock = new VirtualClock();
  const server: { response: typeof outage } = { response: secret };
  const transport = scriptedTransport(() => server.response);
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock, random: () => 0.5 });
  const events: CacheEvent['type'][] = [];
  const cache = secretCache(vault, { signal, onEvent: ({ type }) => events.push(type) });
  await cache.kv('secret').get('first');
  server.response = outage;
  return { clock, server, cache, events, kv: cache.kv('secret') };
}

describe('a cached read with a fallback value for outages', () => {
  it.each([
    ['hangs', new Promise<never>(() => {})],
    ['has no leader', leaderless],
    ['is down behind its proxy', { status: 502 }],
  ])('returns the fallback after 5 s, and at once on later reads, while the server %s', async (_, outage) => {
    const { clock, cache, kv } = await inOutage(outage);
    const first = kv.get('app', grey).then(({ from }) => [from, clock.monotonicMs()]);
    await clock.advance(6000);
    expect(await first).toEqual(['fallback', 5000]);
    for (let round = 0; round < 4; round++) {
      expect((await kv.get('app', grey)).from).toBe('fallback');
      expect((await cache.kv1('old').get('other', grey)).from).toBe('fallback');
      await clock.advance(20_000);
    }
    cache.close();
  });

  it('returns the fallback at once if every node gives ECONNREFUSED', async () => {
    const { clock, cache, kv } = await inOutage(refused);
    const reads = [kv.get('app', grey), kv.get('app', grey), cache.kv1('old').get('other', grey)];
    expect((await Promise.all(reads)).map(({ from }) => from)).toEqual(['fallback', 'fallback', 'fallback']);
    expect(clock.monotonicMs()).toBe(0);
    cache.close();
  });

  it('gets the secret from the second node if the first node gives ECONNREFUSED', async () => {
    const transport = scriptedTransport(refused, secret);
    const cache = secretCache(
      new VaultClient({ address: 'http://node1:8200', nodes: ['http://node2:8200'], transport }),
    );
    expect((await cache.kv('secret').get('app', grey)).from).toBe('server');
    cache.close();
  });

  it('emits refresh-failed, and gets the secret once the server recovers', async () => {
    const { clock, server, kv, events } = await inOutage(refused);
    await Promise.all([kv.get('app', grey), clock.advance(31_000)]);
    expect(events).toEqual(['read', 'fallback', 'refresh-failed']);
    await kv.get('app', grey);
    server.response = secret;
    await clock.advance(1000);
    expect([(await kv.get('app', grey)).from, (await kv.get('other', grey)).from]).toEqual([
      'cache',
      'server',
    ]);
  });

  it('uses the fallback while a gateway redirects to its status page', async () => {
    const { kv } = await inOutage({ status: 302, headers: { location: 'http://status.example' } });
    expect((await kv.get('app', grey)).from).toBe('fallback');
  });

  it('gets other secrets from the server while the request for one secret still hangs', async () => {
    const { clock, server, kv } = await inOutage(new Promise<never>(() => {}));
    await Promise.all([kv.get('app', grey), clock.advance(6000)]);
    server.response = secret;
    await kv.get('second');
    expect([(await kv.get('app', grey)).from, (await kv.get('third', grey)).from]).toEqual([
      'fallback',
      'server',
    ]);
  });

  it('does not treat one hanging request as an outage while other requests succeed', async () => {
    const { clock, server, kv } = await inOutage(new Promise<never>(() => {}));
    const hanging = kv.get('app', grey);
    await clock.advance(1000);
    server.response = secret;
    await kv.get('second');
    await clock.advance(5000);
    expect([(await hanging).from, (await kv.get('third', grey)).from]).toEqual(['fallback', 'server']);
  });

  it('keeps waiting for the server if the fallback function rejects', async () => {
    const { clock, server, kv } = await inOutage(refused);
    const read = kv.get('app', { fallback: () => Promise.reject(new Error('no file')) });
    await clock.advance(8000);
    server.response = secret;
    await clock.advance(1000);
    expect((await read).from).toBe('server');
  });
});

describe('a cached read from a slow server, with a fallback option,', () => {
  it.each([2000, 4900])('gets the secret at a latency of %i ms, also after a cache expiry', async delayMs => {
    const { clock, vault } = slowFake(delayMs);
    const cache = secretCache(vault, { ttlMs: 500 });
    for (const kv of [cache.kv('secret'), cache.kv('secret'), cache.kv1('old')]) {
      const [{ from }] = await Promise.all([kv.get('a', grey), clock.advance(10_000)]);
      expect(from).toBe('server');
    }
  });

  it('gets the secret if the login and the read take over 5 s together', async () => {
    const { clock, open } = slowFake(3000);
    const reading = secretCache(await open())
      .kv('secret')
      .get('a', grey);
    await clock.advance(10_000);
    expect((await reading).from).toBe('server');
  });

  it('gets the secret after an election of 3 s', async () => {
    const { clock, server, kv } = await inOutage(leaderless);
    const reading = kv.get('app', grey);
    await clock.advance(3000);
    server.response = secret;
    await clock.advance(3000);
    expect((await reading).from).toBe('server');
  });

  it('gets the secret after the read of another secret failed slowly', async () => {
    const { clock, fake, vault } = slowFake(2000, { attempts: 1 });
    fake.faults.on({ path: 'secret/data/b' }).respond(429, { errors: ['rate limit quota exceeded'] });
    const kv = secretCache(vault).kv('secret');
    const [limited] = await Promise.all([kv.get('b', grey), clock.advance(3000)]);
    const [other] = await Promise.all([kv.get('a', grey), clock.advance(3000)]);
    expect([limited.from, other.from]).toEqual(['fallback', 'server']);
  });

  it('gets the fallback at once if an earlier read found the server sealed', async () => {
    const { clock, seal, vault } = slowFake(2000);
    seal();
    const kv = secretCache(vault).kv('secret');
    await Promise.all([kv.get('a', grey), clock.advance(3000)]);
    expect((await kv.get('a', grey)).from).toBe('fallback');
  });
});

it("a cached read returns its fallback as soon as the session's login finds the server sealed", async () => {
  const { clock, seal, open } = slowFake(100);
  seal();
  const codes: CacheEvent['code'][] = [];
  const cache = secretCache(await open(), { onEvent: ({ code }) => codes.push(code) });
  const reading = cache.kv('secret').get('a', grey);
  const timed = reading.then(({ from }) => [from, clock.monotonicMs()]);
  await clock.advance(6000);
  expect([await timed, codes]).toEqual([['fallback', 100], ['SEALED']]);
});

it.each(['close', 'dispose', 'signal'])(
  'a cache that is closed through "%s" leaves no secret, request, timer or event iterator',
  async how => {
    const controller = new AbortController();
    const { clock, cache, kv } = await inOutage(refused, controller.signal);
    const [running, event] = [failure(kv.get('app')), cache.events[Symbol.asyncIterator]().next()];
    await clock.settle();
    if (how === 'close') cache.close();
    else if (how === 'signal') controller.abort();
    else await cache[Symbol.asyncDispose]();
    expect([(await running).code, (await event).done, cache.size, clock.timers]).toEqual([
      'ABORTED',
      true,
      0,
      0,
    ]);
    await expect(kv.get('first', grey)).rejects.toThrow('this cache is closed');
  },
);
