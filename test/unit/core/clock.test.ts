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

  test('does not call back when it was called off', () => {
    const callback = vi.fn();
    systemClock.schedule(1000, callback)();
    vi.advanceTimersByTime(10_000);
    expect(callback).not.toHaveBeenCalled();
  });

  test('waits 60 days for 60 days, and can be called off in between', () => {
    const days = 86_400_000;
    const [kept, dropped] = [vi.fn(), vi.fn()];
    systemClock.schedule(60 * days, kept);
    const callOff = systemClock.schedule(60 * days, dropped);
    vi.advanceTimersByTime(59 * days);
    expect(kept).not.toHaveBeenCalled();
    callOff();
    vi.advanceTimersByTime(2 * days);
    expect(kept).toHaveBeenCalledOnce();
    expect(dropped).not.toHaveBeenCalled();
  });

  test('takes a negative delay for none', () => {
    const callback = vi.fn();
    systemClock.schedule(-5, callback);
    vi.advanceTimersByTime(0);
    expect(callback).toHaveBeenCalledOnce();
  });
});
