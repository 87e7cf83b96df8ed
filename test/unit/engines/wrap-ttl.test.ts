import { expect, it } from 'vitest';
import { transit } from '../../../src/engines/transit/index.ts';
import { hookedFake } from './hooked-fake.ts';

it('wrapTtl is ignored by a secrets engine method that returns nothing, and rejected by one that returns data', async () => {
  const headers: string[] = [];
  const { root, vault } = hookedFake((request, send) => {
    headers.push(...Object.keys(request.headers));
    return send();
  });
  await root.sys.mounts.enable('transit', { type: 'transit' });
  const { keys } = transit(vault);
  const options = { wrapTtl: '5m', timeoutMs: 1000 };
  await keys.create('orders');

  expect(await keys.configure('orders', { deletion_allowed: true }, options)).toBeUndefined();
  expect((await keys.read('orders')).deletion_allowed).toBe(true);
  expect(headers).toContain('X-Vault-Token');
  expect(headers).not.toContain('X-Vault-Wrap-TTL');
  await expect(keys.read('orders', options)).rejects.toMatchObject({
    code: 'INVALID_INPUT',
    where: 'wrapTtl',
  });
});
