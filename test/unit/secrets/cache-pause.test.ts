import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { secretCache } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from '../http/scripted-transport.ts';

const secret = { body: { data: { data: { colour: 'blue' }, metadata: { version: 1 } } } };
const hang = () => new Promise<never>(() => {});

function setUp() {
  const clock = new PausingClock(createFakeVault());
  let realMs = 0;
  const realTime = vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => realMs);
  const healthy = (): Promise<ScriptedResponse> => clock.sleep(20).then(() => secret);
  const server = { respond: healthy };
  const transport = scriptedTransport(() => server.respond());
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock, retry: { attempts: 1 } });
  const cache = secretCache(vault, { ttlMs: 200, maxAgeMs: 5000 });
  onTestFinished(() => {
    cache.close();
    realTime.mockRestore();
  });
  /** Starts a read and lets time pass. `from` is set once the read has ended. */
  async function get(ms: number, path = 'app') {
    const result: { from?: string } = {};
    const reading = cache.kv('secret').get(path, { stale: true, fallback: { colour: 'grey' } });
    void reading.then(({ from }) => Object.assign(result, { from }));
    await clock.advance(ms);
    return result;
  }
  function pause(ms: number): void {
    realMs += ms;
    clock.freeze(ms);
  }
  return { clock, server, healthy, get, pause };
}

describe('after the process was paused, a cached read with a fallback', () => {
  it('gets the secret, although the refresh from before the pause has lost its connection', async () => {
    const { server, healthy, get, pause } = setUp();
    await get(300);
    server.respond = hang;
    expect(await get(0)).toEqual({ from: 'stale' });
    pause(6000);
    server.respond = healthy;
    expect([await get(20), await get(20, 'other')]).toEqual([{ from: 'server' }, { from: 'server' }]);
  });

  it.each([
    ['succeeds', () => secret],
    ['fails', () => Promise.reject(networkError('ECONNRESET', 'read'))],
  ])('gets the secret if it was waiting, and its request then %s', async (_, end) => {
    const { clock, server, healthy, get, pause } = setUp();
    server.respond = () => clock.sleep(6020).then<ScriptedResponse>(end);
    const read = await get(0);
    pause(6000);
    server.respond = healthy;
    await clock.advance(100);
    expect(read).toEqual({ from: 'server' });
  });

  it('falls back once the server has been silent for 5 s of running time', async () => {
    const { clock, server, get, pause } = setUp();
    server.respond = hang;
    const read = await get(2000);
    pause(6000);
    await clock.advance(2000);
    expect(read).toEqual({});
    await clock.advance(1000);
    expect([read, await get(0, 'other')]).toEqual([{ from: 'fallback' }, { from: 'fallback' }]);
  });

  it('falls back at once during a known outage, which pauses do not prolong', async () => {
    const { server, healthy, get, pause } = setUp();
    server.respond = hang;
    await get(5000);
    pause(20_000);
    expect(await get(0)).toEqual({ from: 'fallback' });
    server.respond = healthy;
    pause(20_000);
    expect(await get(20)).toEqual({ from: 'server' });
  });
});

it('a cached read falls back if a test advances its clock by 6 s in one step, which is no pause', async () => {
  const { clock, server, get } = setUp();
  server.respond = hang;
  const read = await get(0);
  clock.freeze(6000);
  await clock.advance(0);
  expect(read).toEqual({ from: 'fallback' });
});

it.each([30_000, 600_000])(
  'a request that hung for %i ms before a pause shows no outage after it',
  async ms => {
    const { server, healthy, get, pause } = setUp();
    server.respond = hang;
    await get(ms);
    pause(40_000);
    server.respond = healthy;
    expect(await get(20)).toEqual({ from: 'server' });
  },
);

describe.each(['fetch', 'transport'])('with a %s that never settles, a cached read', option => {
  it.each(['runAllTimersAsync', 'runOnlyPendingTimersAsync'] as const)('falls back after %s', async run => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    await using cache = secretCache(new VaultClient({ address: 'http://vault.invalid', [option]: hang }));
    const onRead = vi.fn();
    void cache.kv('secret').get('app', { fallback: {} }).then(onRead);
    await vi[run]();
    expect(onRead).toHaveBeenCalledWith(expect.objectContaining({ from: 'fallback' }));
  });

  it('falls back at once while that request hangs in a running process', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    await using cache = secretCache(new VaultClient({ address: 'http://vault.invalid', [option]: hang }));
    const onRead = vi.fn();
    for (const ms of [55_000, 0]) {
      void cache.kv('secret').get('app', { fallback: {} }).then(onRead);
      await vi.advanceTimersByTimeAsync(ms);
    }
    expect(onRead).toHaveBeenCalledTimes(2);
  });
});
