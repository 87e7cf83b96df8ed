import { describe, expect, test, vi } from 'vitest';
import { type Clock, systemClock } from '../../../src/core/clock.ts';
import { abortable, sleep, waitAtMost, waitFor } from '../../../src/core/wait.ts';

describe('sleep', () => {
  function manualClock(): { clock: Clock; pending: Map<number, () => void> } {
    const pending = new Map<number, () => void>();
    const schedule = (delayMs: number, callback: () => void) => {
      pending.set(delayMs, callback);
      return () => void pending.delete(delayMs);
    };
    return { clock: { ...systemClock, schedule }, pending };
  }

  test('resolves when its timer fires, and removes its abort listener', async () => {
    const { clock, pending } = manualClock();
    const controller = new AbortController();
    const removed = vi.spyOn(controller.signal, 'removeEventListener');
    const slept = sleep(clock, 500, { signal: controller.signal });
    pending.get(500)?.();
    await expect(slept).resolves.toBeUndefined();
    expect(removed).toHaveBeenCalledOnce();
  });

  test('rejects with ABORTED and cancels its timer when the signal aborts', async () => {
    const { clock, pending } = manualClock();
    const controller = new AbortController();
    const slept = sleep(clock, 500, { signal: controller.signal, where: 'GET /sys/leader' });
    controller.abort(new Error('shutdown'));
    await expect(slept).rejects.toMatchObject({
      code: 'ABORTED',
      message: 'GET /sys/leader: aborted by the caller',
      cause: { message: 'shutdown' },
    });
    expect(pending.size).toBe(0);
  });

  test('starts no timer if the signal is already aborted', async () => {
    const { clock, pending } = manualClock();
    await expect(sleep(clock, 500, { signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'ABORTED',
    });
    expect(pending.size).toBe(0);
  });
});

describe('waitAtMost', () => {
  test('returns the value of the promise', async () => {
    expect(await waitAtMost(60_000, Promise.resolve('done'))).toEqual({ value: 'done' });
  });

  test('returns undefined at the timeout, and ignores a later rejection', async () => {
    let fail = (_: Error): void => {};
    const work = new Promise((_, reject) => {
      fail = reject;
    });
    expect(await waitAtMost(1, work)).toBeUndefined();
    fail(new Error('too late'));
  });

  test('rejects with the error of the promise, or with ABORTED', async () => {
    const fault = new Error('no such thing');
    await expect(waitAtMost(60_000, Promise.reject(fault))).rejects.toBe(fault);
    const signal = AbortSignal.abort();
    await expect(waitAtMost(60_000, Promise.reject(fault), { signal })).rejects.toMatchObject({
      code: 'ABORTED',
    });
  });
});

test('waitFor rejects with ABORTED without cancelling the awaited promise', async () => {
  const controller = new AbortController();
  let finish = (_: string): void => {};
  const work = new Promise<string>(resolve => {
    finish = resolve;
  });
  const waiting = waitFor(work, { signal: controller.signal, where: 'test' });
  controller.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'ABORTED', message: 'test: aborted by the caller' });
  finish('done');
  expect(await work).toBe('done');
});

test('abortable runs its cleanup function once, even if the promise is resolved synchronously', async () => {
  const cleanUp = vi.fn();
  const wait = abortable<string>({}, resolve => {
    resolve('at once');
    resolve('again');
    return cleanUp;
  });
  expect(await wait).toBe('at once');
  expect(cleanUp).toHaveBeenCalledOnce();
});
