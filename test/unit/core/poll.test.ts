import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';
import { type PollOptions, pollUntil } from '../../../src/core/poll.ts';

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  expect(vi.getTimerCount()).toBe(0);
  vi.useRealTimers();
});

async function pass(ms: number): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms);
}

function poll<Seen>(
  look: (signal: AbortSignal) => Promise<Seen>,
  options: Partial<PollOptions<Seen>> = {},
  done: (seen: Seen) => boolean = seen => seen === true,
): Promise<unknown> {
  const all = { clock: systemClock, where: 'test', timeoutMs: 10_000, intervalMs: 100, missing: () => 'it' };
  return pollUntil(look, done, { ...all, ...options }).catch((error: unknown) => error);
}

/** A node that stands still: it takes the question and never answers. */
function hang(): Promise<never> {
  return new Promise(() => {});
}

describe('pollUntil', () => {
  it('looks until it is so, and gives what it saw last', async () => {
    let looks = 0;
    const polling = poll(
      async () => ++looks,
      {},
      seen => seen === 4,
    );
    await pass(300);
    expect(await polling).toBe(4);
  });

  it('ends with what is missing when the time is over', async () => {
    const polling = poll(async () => false);
    await pass(10_100);
    expect(await polling).toMatchObject({
      code: 'NOT_CONVERGED',
      message: 'test: not reached within 10 s: it',
    });
  });

  it('looks no more when a look took all the time, also when the timer was early', async () => {
    let looks = 0;
    const clock = { ...systemClock, monotonicMs: () => performance.now() * 0.999 };
    const polling = poll(
      () => {
        looks++;
        return hang();
      },
      { clock },
    );
    await pass(15_000);
    expect(await polling).toMatchObject({ code: 'NOT_CONVERGED' });
    expect(looks).toBe(1);
  });

  it('does not wait for a look beyond the time in all, and breaks it off', async () => {
    let signal: AbortSignal | undefined;
    const polling = poll(look => {
      signal = look;
      return hang();
    });
    await pass(9999);
    expect(signal?.aborted).toBe(false);
    await pass(1);
    expect(await polling).toMatchObject({
      code: 'NOT_CONVERGED',
      message: 'test: not reached within 10 s: it; the last status check timed out after 10 s',
    });
    expect(signal?.aborted).toBe(true);
  });

  it('abandons a poll after pollTimeoutMs and goes on with the next, which may succeed', async () => {
    let looks = 0;
    const polling = poll(() => (++looks === 1 ? hang() : Promise.resolve(true)), { pollTimeoutMs: 1000 });
    await pass(1100);
    expect(await polling).toBe(true);
    expect(looks).toBe(2);
  });

  it('gives a look that begins at the end two seconds all the same', async () => {
    let looks = 0;
    const late = (): Promise<boolean> => new Promise(resolve => setTimeout(() => resolve(true), 1500));
    const polling = poll(() => (++looks === 1 ? Promise.resolve(false) : late()), {
      timeoutMs: 200,
      intervalMs: 150,
    });
    await pass(1700);
    expect(await polling).toBe(true);
  });

  it('takes a time of 0 for one look, however long that takes', async () => {
    const slow = (): Promise<boolean> => new Promise(resolve => setTimeout(() => resolve(true), 60_000));
    const polling = poll(slow, { timeoutMs: 0 });
    await pass(60_000);
    expect(await polling).toBe(true);
  });

  it("ends with the caller's signal in the middle of a look that hangs", async () => {
    const caller = new AbortController();
    let signal: AbortSignal | undefined;
    const polling = poll(
      look => {
        signal = look;
        return hang();
      },
      { signal: caller.signal },
    );
    await pass(50);
    caller.abort();
    expect(await polling).toMatchObject({ code: 'ABORTED' });
    expect(signal?.aborted).toBe(true);
  });

  it('does not look at all when it was called off before', async () => {
    let looks = 0;
    const polling = poll(async () => ++looks, { signal: AbortSignal.abort() });
    expect(await polling).toMatchObject({ code: 'ABORTED' });
    expect(looks).toBe(0);
  });

  it('ends with what a look throws', async () => {
    const fault = new Error('no such thing');
    expect(await poll(() => Promise.reject(fault))).toBe(fault);
  });
});
