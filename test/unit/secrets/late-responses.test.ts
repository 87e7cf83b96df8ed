import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, type Step, scriptedTransport } from '../http/scripted-transport.ts';
import { openCluster } from '../seal/open-cluster.ts';

it('a lease that arrives after its LeaseSet was closed is revoked', async () => {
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
  'a KV write creates one version when the connection breaks (first attempt applied: %s)',
  async applied => {
    let writes = 0;
    const { vault } = openCluster(send => async request => {
      if (request.method !== 'POST' || request.path !== '/v1/kv/data/app' || writes++ > 0)
        return await send(request);
      if (applied) await send(request);
      throw networkError('ECONNRESET');
    });
    await vault.sys.mounts.enable('kv', { type: 'kv', options: { version: '2' } });
    expect((await vault.kv('kv').write('app', { a: 1 }, { cas: 0 })).version).toBe(1);
    expect((await vault.kv('kv').get('app')).data).toEqual({ a: 1 });
  },
);

function leasesOf(...steps: Step[]) {
  const clock = new VirtualClock();
  const transport = scriptedTransport(...steps);
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock });
  return { clock, sent: transport.sent, leases: new LeaseSet(vault) };
}

const issued = { body: { lease_id: 'db/creds/app/1', lease_duration: 60, renewable: true, data: {} } };

it('lease.onChange rejects a listener that is not a function', async () => {
  const { leases } = leasesOf(issued, { status: 204 });
  const lease = await leases.issue('db/creds/app');
  expect(() => lease.onChange('reconnect' as never)).toThrow('listener: must be a function');
  await leases.close();
});

it('a second lease.revoke() retries a revocation that failed', async () => {
  const { leases, sent } = leasesOf(issued, { status: 400, body: { errors: [] } }, { status: 204 });
  const lease = await leases.issue('db/creds/app');
  await expect(lease.revoke()).rejects.toMatchObject({ status: 400 });
  await lease.revoke();
  expect(sent.filter(({ path }) => path.includes('/revoke'))).toHaveLength(2);
});

it('LeaseSet.issue() throws the denial if the first lease arrives already expired and the second request is denied', async () => {
  const { leases, clock } = leasesOf(
    async () => {
      await new Promise<void>(resolve => clock.schedule(2000, resolve));
      return { body: { ...issued.body, lease_duration: 1 } };
    },
    { status: 403, body: { errors: ['permission denied'] } },
  );
  const issuing = failure(leases.issue('db/creds/app'));
  await clock.advance(40_000);
  expect((await issuing).message).toContain('permission denied');
  expect(clock.timers).toBe(0);
});

it.each([true, false])(
  'a lease revoked while it waits for a concurrency slot is not renewed or reissued (renewable: %s)',
  async renewable => {
    const clock = new VirtualClock();
    let isSlow = false;
    let serial = 0;
    const transport = scriptedTransport(async ({ path }) => {
      if (path.includes('/revoke')) return { status: 204 };
      if (isSlow) await new Promise<void>(resolve => clock.schedule(5000, resolve));
      return { body: { ...issued.body, lease_id: `db/creds/app/${++serial}`, renewable } };
    });
    const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock, random: () => 0.5 });
    const leases = new LeaseSet(vault, { concurrency: 1 });
    const both = [await leases.issue('db/creds/app'), await leases.issue('db/creds/app')];
    isSlow = true;
    await clock.advanceUntil(() => transport.sent.length > 2, 60_000, 1000);
    await Promise.all(both.map(lease => lease.revoke()));
    await clock.advance(60_000);
    expect(transport.sent.filter(({ path }) => !path.includes('/revoke'))).toHaveLength(3);
  },
);
