import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';
import { VaultError } from '../../../src/core/errors.ts';
import { type PollOptions, pollUntil, type RecordFailure } from '../../../src/core/poll.ts';

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  const timers = vi.getTimerCount();
  vi.useRealTimers();
  expect(timers).toBe(0);
});

async function pass(ms: number): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms);
}

function poll<Seen>(
  check: (signal: AbortSignal, failed: RecordFailure) => Promise<Seen>,
  options: Partial<PollOptions<Seen>> = {},
  done: (seen: Seen) => boolean = seen => seen === true,
): Promise<unknown> {
  const all = { clock: systemClock, where: 'test', timeoutMs: 10_000, intervalMs: 100, missing: () => 'it' };
  return pollUntil(check, done, { ...all, ...options }).catch((error: unknown) => error);
}

/** A frozen node: it accepts the request and never responds. */
function hang(): Promise<never> {
  return new Promise(() => {});
}

describe('pollUntil', () => {
  it('polls until the condition holds, and returns the last value', async () => {
    let polls = 0;
    const polling = poll(
      async () => ++polls,
      {},
      seen => seen === 4,
    );
    await pass(300);
    expect(await polling).toBe(4);
  });

  it('waits past the timeout while the remaining work shrinks', async () => {
    let left = 300;
    const polling = poll(
      async () => --left,
      { remaining: seen => seen },
      seen => seen === 0,
    );
    await pass(30_000);
    expect(await polling).toBe(0);
  });

  it.each([
    [
      'stops shrinking',
      (polls: number) => Math.max(0, 50 - polls),
      15_000,
      'within 10 s of the last progress: it',
    ],
    ['only fluctuates', (polls: number) => 6 - (polls % 2), 10_100, 'within 10 s: it'],
    ['is unknown', () => undefined, 10_100, 'within 10 s: it'],
  ])('times out if the remaining work %s', async (_, remaining, afterMs, text) => {
    let polls = 0;
    const polling = poll(async () => ++polls, { remaining });
    await pass(afterMs - 300);
    expect(vi.getTimerCount()).toBeGreaterThan(0);
    await pass(300);
    expect(await polling).toMatchObject({ code: 'NOT_CONVERGED', message: expect.stringContaining(text) });
  });

  it('throws NOT_CONVERGED with the unmet condition at the timeout', async () => {
    const polling = poll(async () => false);
    await pass(10_100);
    expect(await polling).toMatchObject({
      code: 'NOT_CONVERGED',
      message: 'test: not reached within 10 s: it',
    });
  });

  it('does not poll again after a poll used the entire timeout, even if the timer fired early', async () => {
    let polls = 0;
    const clock = { ...systemClock, monotonicMs: () => performance.now() * 0.999 };
    const polling = poll(
      () => {
        polls++;
        return hang();
      },
      { clock },
    );
    await pass(15_000);
    expect(await polling).toMatchObject({ code: 'NOT_CONVERGED' });
    expect(polls).toBe(1);
  });

  it('aborts a hanging poll at the overall timeout', async () => {
    let signal: AbortSignal | undefined;
    const polling = poll(pollSignal => {
      signal = pollSignal;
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

  it('abandons a poll after pollTimeoutMs and starts the next, which may succeed', async () => {
    let polls = 0;
    const polling = poll(() => (++polls === 1 ? hang() : Promise.resolve(true)), { pollTimeoutMs: 1000 });
    await pass(1100);
    expect(await polling).toBe(true);
    expect(polls).toBe(2);
  });

  it('lets a poll that starts just before the timeout finish, even if it takes 1.5 s', async () => {
    let polls = 0;
    const late = (): Promise<boolean> => new Promise(resolve => setTimeout(() => resolve(true), 1500));
    const polling = poll(() => (++polls === 1 ? Promise.resolve(false) : late()), {
      timeoutMs: 200,
      intervalMs: 150,
    });
    await pass(1700);
    expect(await polling).toBe(true);
  });

  it('polls once without a time limit if timeoutMs is 0', async () => {
    const slow = (): Promise<boolean> => new Promise(resolve => setTimeout(() => resolve(true), 60_000));
    const polling = poll(slow, { timeoutMs: 0 });
    await pass(60_000);
    expect(await polling).toBe(true);
  });

  it("throws ABORTED if the caller's signal aborts during a hanging poll", async () => {
    const caller = new AbortController();
    let signal: AbortSignal | undefined;
    const polling = poll(
      pollSignal => {
        signal = pollSignal;
        return hang();
      },
      { signal: caller.signal },
    );
    await pass(50);
    caller.abort();
    expect(await polling).toMatchObject({ code: 'ABORTED' });
    expect(signal?.aborted).toBe(true);
  });

  it('does not poll if the signal is already aborted', async () => {
    let polls = 0;
    const polling = poll(async () => ++polls, { signal: AbortSignal.abort() });
    expect(await polling).toMatchObject({ code: 'ABORTED' });
    expect(polls).toBe(0);
  });

  it('rethrows the error of a poll', async () => {
    const error = new Error('no such thing');
    expect(await poll(() => Promise.reject(error))).toBe(error);
  });
});

describe('pollUntil, when polls record failures,', () => {
  const first = new VaultError('NETWORK', 'first');
  const second = new VaultError('PROTOCOL', 'second');

  /** Records these failures in turn, and hangs after the last. */
  function failing(...errors: (VaultError | undefined)[]) {
    return async (_: AbortSignal, failed: RecordFailure) =>
      errors.length > 0 ? failed(errors.shift()) : hang();
  }

  it('reports each change once, and attaches the last failure to the timeout', async () => {
    const onFailure = vi.fn();
    const polling = poll(failing(first, first, second, second), { onFailure });
    await pass(11_000);
    expect(onFailure.mock.calls).toEqual([[first], [second]]);
    expect(await polling).toMatchObject({
      code: 'NOT_CONVERGED',
      message: expect.stringMatching(/was: second$/),
      cause: second,
    });
  });

  it('does not blame a failure that is over', async () => {
    const polling = poll(failing(first, undefined));
    await pass(11_000);
    expect(await polling).not.toHaveProperty('cause');
  });

  it.each([50, 150])(
    "names the failure in an abort after %i ms, whose cause stays the signal's reason",
    async ms => {
      const stop = new AbortController();
      const polling = poll(failing(first), { signal: stop.signal });
      await pass(ms);
      stop.abort('deadline');
      expect(await polling).toMatchObject({
        code: 'ABORTED',
        message: expect.stringMatching(/was: first$/),
        cause: 'deadline',
      });
    },
  );
});
