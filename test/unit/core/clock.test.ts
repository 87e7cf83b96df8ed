import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';

describe('systemClock', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  test('calls back once, after the delay', () => {
    const callback = vi.fn();
    systemClock.schedule(1000, callback);
    vi.advanceTimersByTime(999);
    expect(callback).not.toHaveBeenCalled();
    vi.advanceTimersByTime(10_000);
    expect(callback).toHaveBeenCalledOnce();
  });

  test('does not call back after it is cancelled', () => {
    const callback = vi.fn();
    systemClock.schedule(1000, callback)();
    vi.advanceTimersByTime(10_000);
    expect(callback).not.toHaveBeenCalled();
  });

  test('supports a delay of 60 days, which can be cancelled midway', () => {
    const days = 86_400_000;
    const [kept, dropped] = [vi.fn(), vi.fn()];
    systemClock.schedule(60 * days, kept);
    const cancel = systemClock.schedule(60 * days, dropped);
    vi.advanceTimersByTime(59 * days);
    expect(kept).not.toHaveBeenCalled();
    cancel();
    vi.advanceTimersByTime(2 * days);
    expect(kept).toHaveBeenCalledOnce();
    expect(dropped).not.toHaveBeenCalled();
  });

  test('treats a negative delay as 0', () => {
    const callback = vi.fn();
    systemClock.schedule(-5, callback);
    vi.advanceTimersByTime(0);
    expect(callback).toHaveBeenCalledOnce();
  });
});
