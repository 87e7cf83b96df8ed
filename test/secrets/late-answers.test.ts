import { expect, it } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { LeaseSet } from '../../src/secrets/index.ts';
import { failure } from '../failure.ts';
import { networkError, scriptedTransport } from '../http/scripted-transport.ts';
import { openCluster } from '../seal/open-cluster.ts';
import { VirtualClock } from '../virtual-clock.ts';

it('revokes a lease that arrives after its set was closed', async () => {
  const clock = new VirtualClock();
  const transport = scriptedTransport(
    () => {
      void leases.close();
      return { body: { lease_id: 'db/creds/app/1', lease_duration: 60, renewable: true, data: {} } };
    },
    { status: 204 },
  );
  const leases: LeaseSet = new LeaseSet(
    new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock }),
  );
  expect((await failure(leases.issue('db/creds/app'))).code).toBe('SESSION_CLOSED');
  await clock.settle();
  expect(transport.sent.at(-1)?.path).toContain('/sys/leases/revoke');
});

it.each([true, false])(
  'creates a secret once when the connection breaks (carried out: %s)',
  async carriedOut => {
    let writes = 0;
    const { vault } = openCluster(send => async request => {
      if (request.method !== 'POST' || request.path !== '/v1/kv/data/app' || writes++ > 0)
        return await send(request);
      if (carriedOut) await send(request);
      throw networkError('ECONNRESET');
    });
    await vault.sys.mounts.enable('kv', { type: 'kv', options: { version: '2' } });
    expect((await vault.kv('kv').write('app', { a: 1 }, { cas: 0 })).version).toBe(1);
    expect((await vault.kv('kv').get('app')).data).toEqual({ a: 1 });
  },
);
