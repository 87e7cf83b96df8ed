import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { type Reply, request } from './request.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

describe.each(flavors)('a rate limit of %s', flavor => {
  const setUp = () => {
    const vault = createFakeVault({ flavor });
    const send = (method: string, path: string, body?: unknown): Promise<Reply> =>
      request(vault.fetch, vault.keys.root, method, path, body);
    return { vault, send };
  };

  it('allows its rate in each interval, and responds with 429 to any further request', async () => {
    const { vault, send } = setUp();
    await send('POST', 'sys/quotas/rate-limit/kv', { rate: 2, interval: '10s', path: 'secret' });
    const statuses = async (count: number): Promise<number[]> => {
      const found: number[] = [];
      for (let sent = 0; sent < count; sent++) found.push((await send('GET', 'secret/data/a')).status);
      return found;
    };
    expect(await statuses(3)).toEqual([404, 404, 429]);
    const rejected = await request(vault.fetch, '', 'POST', 'secret/data/a', {});
    expect([rejected.status, rejected.errors]).toEqual([
      429,
      ['request path "secret/data/a": rate limit quota exceeded'],
    ]);
    expect((await send('GET', 'auth/token/lookup-self')).status).toBe(200);
    vault.clock.advance('10s');
    expect(await statuses(3)).toEqual([404, 404, 429]);
  });

  it('sends the remaining count and Retry-After in headers, if configured', async () => {
    const { vault, send } = setUp();
    await send('POST', 'sys/quotas/config', { enable_rate_limit_response_headers: true });
    await send('POST', 'sys/quotas/rate-limit/kv', { rate: 1, interval: '60s', path: 'secret/data/a' });
    const first = await send('GET', 'secret/data/a');
    expect(first.headers.get('x-ratelimit-remaining')).toBe('0');
    expect(first.headers.get('retry-after')).toBeNull();
    vault.clock.advance('20s');
    const second = await send('GET', 'secret/data/a');
    const seconds = Number(second.headers.get('retry-after'));
    expect(second.status).toBe(429);
    // OpenBao rounds down what is left, Vault rounds up
    expect(seconds).toBe(flavor === 'vault-1.21' ? 40 : 39);
  });

  it('blocks a client that exceeded the rate until block_interval has passed', async () => {
    const { vault, send } = setUp();
    const rule = { rate: 1, interval: '1s', block_interval: '30s', path: 'secret/' };
    await send('POST', 'sys/quotas/rate-limit/kv', rule);
    await send('GET', 'secret/data/a');
    expect((await send('GET', 'secret/data/a')).status).toBe(429);
    vault.clock.advance('29s');
    expect((await send('GET', 'secret/data/a')).status).toBe(429);
    vault.clock.advance('1s');
    expect((await send('GET', 'secret/data/a')).status).toBe(404);
  });

  it('with the most specific path takes precedence', async () => {
    const { send } = setUp();
    const rule = (name: string, rate: number, path: string): Promise<Reply> =>
      send('POST', `sys/quotas/rate-limit/${name}`, { rate, interval: '60s', path });
    await rule('mount', 100, 'secret/');
    await rule('pattern', 2, 'secret/data/a*');
    await rule('path', 1, 'secret/data/ab');
    const count = async (path: string): Promise<number> => {
      for (let sent = 0; sent < 10; sent++) if ((await send('GET', path)).status === 429) return sent;
      return 10;
    };
    expect(await count('secret/data/ab')).toBe(1);
    expect(await count('secret/data/abc')).toBe(2);
    expect(await count('secret/data/b')).toBe(10);
  });

  it('moves with its mount, is deleted with it, and survives a restart', async () => {
    const { vault, send } = setUp();
    await send('POST', 'sys/quotas/rate-limit/kv', { rate: 1, interval: '60s', path: 'secret/data/a' });
    await send('POST', 'sys/remount', { from: 'secret', to: 'moved' });
    expect((await send('GET', 'sys/quotas/rate-limit/kv')).data['path']).toBe('moved/data/a');
    vault.restart();
    await request(vault.fetch, '', 'POST', 'sys/unseal', { key: vault.keys.unseal[0] });
    await send('GET', 'moved/data/a');
    expect((await send('GET', 'moved/data/a')).status).toBe(429);
    await send('DELETE', 'sys/mounts/moved');
    expect((await send('GET', 'sys/quotas/rate-limit/kv')).status).toBe(404);
  });

  it('is restored, with its counters, when the fake is reset to a checkpoint', async () => {
    const { vault, send } = setUp();
    await send('POST', 'sys/quotas/rate-limit/kv', { rate: 1, interval: '60s', path: 'secret/' });
    const mark = vault.mark();
    await send('GET', 'secret/data/a');
    expect((await send('GET', 'secret/data/a')).status).toBe(429);
    vault.reset(mark);
    expect((await send('GET', 'secret/data/a')).status).toBe(404);
    vault.reset();
    expect((await send('LIST', 'sys/quotas/rate-limit')).status).toBe(404);
  });
});
