import { afterEach, describe, expect, it, vi } from 'vitest';
import { leasedUser } from '../../support/leased-user.ts';

afterEach(() => vi.restoreAllMocks());

describe('a lease whose onChange listener fails', () => {
  const error = new Error('cannot connect with canary-password');
  const fail = () => Promise.reject(error);

  it("reports the listener's error, and is usable only until the old credentials expire", async () => {
    const { clock, user, rotate } = await leasedUser({ ttl: '100s' });
    const onError = vi.fn();
    const listener = vi.fn<() => Promise<void>>(fail);
    user.onChange(listener, { onError });
    await rotate();
    expect([user.usable, user.problem, onError.mock.calls]).toEqual([true, error, [[error]]]);
    await clock.advance(101_000);
    expect(user.usable).toBe(false);
    listener.mockResolvedValue();
    await clock.advance(30_000);
    expect([user.usable, user.problem]).toEqual([true, undefined]);
  });

  it('warns without quoting the error, which may contain the credentials', async () => {
    const { user, rotate } = await leasedUser();
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    user.onChange(fail);
    await rotate();
    expect(warn.mock.calls).toEqual([[expect.not.stringContaining('canary')]]);
  });

  it('clears lease.problem and revokes the old credentials when the listener is unsubscribed', async () => {
    const { clock, user, users, rotate } = await leasedUser();
    const unsubscribe = user.onChange(fail, { onError() {} });
    await rotate();
    unsubscribe();
    await clock.advance(0);
    expect([user.problem, [...users]]).toEqual([undefined, ['user-2']]);
  });
});

it('lease.usable stays true for only 1 s after reissue() while an onChange listener hangs on the new credentials', async () => {
  const { clock, user } = await leasedUser();
  user.onChange(() => new Promise(() => {}));
  await clock.advance(30_000);
  user.reissue();
  await clock.advance(1000);
  expect(user.usable).toBe(true);
  await clock.advance(1);
  expect([user.usable, user.problem]).toEqual([false, undefined]);
});

it('lease.onChange calls a listener once per rotation, even after repeated subscribes and unsubscribes', async () => {
  const { user, rotate } = await leasedUser();
  const listener = vi.fn();
  const unsubscribe = user.onChange(listener);
  unsubscribe();
  user.onChange(listener);
  unsubscribe();
  user.onChange(listener);
  await rotate();
  expect(listener).toHaveBeenCalledOnce();
});
