// @module-tag heavy

import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { Store } from '../../../../src/testing/storage/store.ts';

it.each(['lease', 'token'])(
  'clock.advance() revokes each %s on time, without reading all the others',
  async kind => {
    const count = 300;
    await using fake = createFakeVault({ url: 'http://vault.invalid' });
    const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
    const revoke = vi.fn();
    let ttl = '';
    fake.clock.freeze();
    fake.stubEngine('queue', {
      handle: () => ({ data: {}, lease: { ttl: kind === 'lease' ? ttl : '1h' } }),
      revoke,
    });
    for (let seconds = count; seconds > 0; seconds--) {
      ttl = `${seconds}s`;
      const { auth } = await vault.write('auth/token/create', { ttl: kind === 'token' ? ttl : '1h' });
      await vault.withToken(auth?.client_token).read('queue/creds');
    }
    const get = vi.spyOn(Store.prototype, 'get');
    for (let seconds = 1; seconds <= count; seconds++) {
      fake.clock.advance('1s');
      expect(revoke).toHaveBeenCalledTimes(seconds);
    }
    expect(get.mock.calls.length).toBeLessThan(30 * count);
  },
);
