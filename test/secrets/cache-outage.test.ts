import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { type CacheEvent, secretCache } from '../../src/secrets/index.ts';
import { failure } from '../failure.ts';
import { networkError, type ScriptedAnswer, scriptedTransport } from '../http/scripted-transport.ts';
import { VirtualClock } from '../virtual-clock.ts';

const secret = { body: { data: { data: { colour: 'blue' }, metadata: { version: 1 } } } };
const refused = networkError('ECONNREFUSED', 'connect');
const grey = { fallback: { colour: 'grey' } };

async function inOutage(outage: ScriptedAnswer | Error | Promise<never>, signal?: AbortSignal) {
  const clock = new VirtualClock();
  const server: { answer: typeof outage } = { answer: secret };
  const transport = scriptedTransport(() => server.answer);
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock, random: () => 0.5 });
  const events: CacheEvent['type'][] = [];
  const cache = secretCache(vault, { signal, onEvent: ({ type }) => events.push(type) });
  await cache.kv('secret').get('first');
  server.answer = outage;
  return { clock, server, cache, events, kv: cache.kv('secret') };
}

describe('a read with a fallback', () => {
  it.each([
    ['refuses connections', refused],
    ['hangs', new Promise<never>(() => {})],
    ['has no leader', { status: 500, body: { errors: ['active cluster node not found'] } }],
    ['is gone behind its proxy', { status: 502 }],
  ])('waits 1.5 s once, and then not at all, while the server %s', async (_, outage) => {
    const { clock, cache, kv } = await inOutage(outage);
    const first = kv.get('app', grey).then(({ from }) => [from, clock.monotonicMs()]);
    await clock.advance(2000);
    expect(await first).toEqual(['fallback', 1500]);
    for (let round = 0; round < 4; round++) {
      expect((await kv.get('app', grey)).from).toBe('fallback');
      expect((await cache.kv1('old').get('other', grey)).from).toBe('fallback');
      await clock.advance(20_000);
    }
    cache.close();
  });

  it('reports the failure behind it, and gets the secret when the server is back', async () => {
    const { clock, server, kv, events } = await inOutage(refused);
    await Promise.all([kv.get('app', grey), clock.advance(31_000)]);
    expect(events).toEqual(['read', 'fallback', 'refresh-failed']);
    await kv.get('app', grey);
    server.answer = secret;
    await clock.advance(1000);
    expect([(await kv.get('app', grey)).from, (await kv.get('other', grey)).from]).toEqual([
      'cache',
      'server',
    ]);
  });

  it('gets it while a gateway redirects to a page of its own', async () => {
    const { kv } = await inOutage({ status: 302, headers: { location: 'http://status.example' } });
    expect((await kv.get('app', grey)).from).toBe('fallback');
  });

  it('gets the secret while only an old request for another one hangs', async () => {
    const { clock, server, kv } = await inOutage(new Promise<never>(() => {}));
    await Promise.all([kv.get('app', grey), clock.advance(2000)]);
    server.answer = secret;
    await kv.get('second');
    expect([(await kv.get('app', grey)).from, (await kv.get('third', grey)).from]).toEqual([
      'fallback',
      'server',
    ]);
  });

  it('that fails goes on waiting for the server', async () => {
    const { clock, server, kv } = await inOutage(refused);
    const read = kv.get('app', { fallback: () => Promise.reject(new Error('no file')) });
    await clock.advance(5000);
    server.answer = secret;
    await clock.advance(1000);
    expect((await read).from).toBe('server');
  });
});

it.each(['close', 'dispose', 'signal'])(
  '%s leaves no secret, request, timer or loop of a cache',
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
