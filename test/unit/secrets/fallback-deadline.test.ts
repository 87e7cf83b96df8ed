import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { VaultClient } from '../../../src/client.ts';
import { type CacheEvent, loadConfig, secretCache } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import type { VirtualClock } from '../../support/virtual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { slowFake } from './slow-fake.ts';

const silentMs = 600_000;
const fallback = { n: 0 };
const never = (): Promise<never> => new Promise(() => {});

/** Returns what `AbortSignal.timeout` does, on a virtual clock. */
function deadline(clock: VirtualClock, afterMs: number): AbortSignal {
  const controller = new AbortController();
  clock.schedule(afterMs, () => controller.abort(new DOMException('timed out', 'TimeoutError')));
  return controller.signal;
}

function slowFallback(clock: VirtualClock, delayMs: number): () => Promise<typeof fallback> {
  return () => new Promise(resolve => clock.schedule(delayMs, () => resolve(fallback)));
}

type Setup = ReturnType<typeof slowFake>;
type Source = Setup['vault'] | Awaited<ReturnType<Setup['open']>>;

interface Options {
  readonly signal: AbortSignal;
  readonly fallback?: typeof fallback | (() => Promise<typeof fallback>);
}

const schema = z.object({ n: z.number() });
const readers: Record<string, (source: Source, options: Options) => Promise<unknown>> = {
  'a cached read of KV v2': async (source, options) =>
    (await secretCache(source).kv('secret').get('a', options)).data,
  'a cached read of KV v1': async (source, options) =>
    (await secretCache(source).kv1('old').get('a', options)).data,
  loadConfig: async (source, options) =>
    (await loadConfig(source, { from: 'secret/a', schema, onError() {}, ...options })).current,
};

/** Returns the result or the error code of a call, and the time at which it settled. */
async function outcome(clock: VirtualClock, call: Promise<unknown>): Promise<unknown> {
  const ended = call.catch(({ code }) => code).then(result => [result, clock.monotonicMs()]);
  await clock.advance(20_000);
  return await Promise.race([ended, 'still waiting']);
}

describe.each(Object.entries(readers))('%s with a timeout signal', (_, read) => {
  it.each([3000, 5000])('returns its fallback value after %i ms if the server hangs', async afterMs => {
    const { clock, vault } = slowFake(silentMs);
    const options = { fallback: slowFallback(clock, 10), signal: deadline(clock, afterMs) };
    expect(await outcome(clock, read(vault, options))).toEqual([fallback, afterMs + 10]);
  });

  it('returns its fallback value if the signal times out during a login', async () => {
    const { clock, open } = slowFake(silentMs);
    const reading = read(await open(), { fallback, signal: deadline(clock, 3000) });
    expect(await outcome(clock, reading)).toEqual([fallback, 3000]);
  });

  it('returns its fallback value if the signal times out during an election', async () => {
    const { clock } = slowFake(0);
    const transport = scriptedTransport(() => ({
      status: 500,
      body: { errors: ['active cluster node not found'] },
    }));
    const vault = new VaultClient({ address: 'http://node1:8200', transport, clock });
    const reading = read(vault, { fallback, signal: deadline(clock, 3000) });
    expect(await outcome(clock, reading)).toEqual([fallback, 3000]);
  });

  it('returns its fallback value if the signal has timed out before the call', async () => {
    const { clock, vault } = slowFake(silentMs);
    const signal = deadline(clock, 3000);
    await clock.advance(3000);
    expect(await outcome(clock, read(vault, { fallback, signal }))).toEqual([fallback, 3000]);
  });

  it('returns its fallback value if the signal is an AbortSignal.any that contains an AbortSignal.timeout', async () => {
    const timeout = AbortSignal.timeout(5);
    const signal = AbortSignal.any([new AbortController().signal, timeout]);
    expect(await read(slowFake(silentMs).vault, { fallback, signal })).toEqual(fallback);
    expect(timeout.aborted).toBe(true);
  });

  it('gets the secret from a server that responds in time', async () => {
    const { clock, vault } = slowFake(500);
    const reading = read(vault, { fallback, signal: deadline(clock, 3000) });
    expect(await outcome(clock, reading)).toEqual([{ n: 1 }, expect.any(Number)]);
  });

  it('throws ABORTED if the caller cancels first', async () => {
    const { clock, vault } = slowFake(silentMs);
    const caller = new AbortController();
    clock.schedule(100, () => caller.abort());
    const signal = AbortSignal.any([caller.signal, deadline(clock, 3000)]);
    expect(await outcome(clock, read(vault, { fallback, signal }))).toEqual(['ABORTED', 100]);
  });

  it.each([
    ['is missing', {}, 3000],
    ['fails', { fallback: () => Promise.reject(new Error('no file')) }, 3000],
    ['hangs', { fallback: never }, 8000],
  ])('throws ABORTED if the fallback %s', async (_, options, endMs) => {
    const { clock, vault } = slowFake(silentMs);
    const reading = read(vault, { ...options, signal: deadline(clock, 3000) });
    expect(await outcome(clock, reading)).toEqual(['ABORTED', endMs]);
  });
});

describe('a cache, after the signal of a read has timed out,', () => {
  it('returns the fallback at once for another secret, after the first request has hung for 5 s', async () => {
    const { clock, vault } = slowFake(silentMs);
    const events: unknown[] = [];
    const onEvent = ({ type, code }: CacheEvent): unknown => events.push([type, code]);
    const kv = secretCache(vault, { onEvent }).kv('secret');
    await Promise.all([kv.get('a', { fallback, signal: deadline(clock, 3000) }), clock.advance(5000)]);
    expect(events).toEqual([['fallback', 'TIMEOUT']]);
    expect(await outcome(clock, kv.get('b', { fallback }))).toMatchObject([{ from: 'fallback' }, 5000]);
  });

  it('still returns the secret from a slow server to a second read with a longer deadline', async () => {
    const { clock, vault } = slowFake(2000);
    const kv = secretCache(vault).kv('secret');
    const [hasty] = await Promise.all([
      kv.get('a', { fallback, signal: deadline(clock, 100) }),
      clock.advance(200),
    ]);
    const signal = deadline(clock, 3000);
    const [patient] = await Promise.all([kv.get('a', { fallback, signal }), clock.advance(2000)]);
    expect([hasty.from, patient.from]).toEqual(['fallback', 'server']);
  });

  it('prefers a stale secret to the fallback if the read sets stale: true', async () => {
    const { clock, vault } = slowFake(2000);
    const kv = secretCache(vault, { ttlMs: 500, maxAgeMs: 60_000 }).kv('secret');
    const signal = deadline(clock, 1000);
    await Promise.all([kv.get('a'), clock.advance(3000)]);
    expect((await kv.get('a', { fallback, signal, stale: true })).from).toBe('stale');
    expect((await kv.get('a', { fallback, signal })).from).toBe('fallback');
  });
});

describe('loadConfig whose signal has timed out', () => {
  it('emits check-failed and then closed when it returns the fallback, and leaves no timer', async () => {
    const { clock, vault } = slowFake(4000);
    const events: unknown[] = [];
    const [config] = await Promise.all([
      loadConfig(vault, {
        from: 'secret/a',
        schema,
        fallback,
        watch: true,
        signal: deadline(clock, 3000),
        onEvent: event => events.push(event),
      }),
      clock.advance(4000),
    ]);
    expect(events).toMatchObject([{ type: 'check-failed', code: 'TIMEOUT' }, { type: 'closed' }]);
    expect(config.health()).toEqual({ ready: false, state: 'closed', checkedAt: new Date(0) });
    expect(clock.timers).toBe(0);
  });

  it('throws ABORTED if its session closes while the fallback is read', async () => {
    const { clock, vault } = slowFake(silentMs);
    const session = { vault, signal: deadline(clock, 3500) };
    const options = { fallback: slowFallback(clock, 1000), signal: deadline(clock, 3000) };
    const loading = failure(loadConfig(session, { from: 'secret/a', schema, ...options }));
    await clock.advance(5000);
    expect((await loading).code).toBe('ABORTED');
  });
});
