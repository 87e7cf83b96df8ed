// @module-tag heavy

import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/core/clock.ts';
import { appRole, openSession } from '../../src/index.ts';
import { LeaseSet } from '../../src/secrets/index.ts';
import { sharedNode, unique } from './shared.ts';

it.each(['service', 'batch'] as const)(
  'a session with a single-use secret ID keeps its %s token when the clock is set forward',
  async token_type => {
    const subject = await sharedNode();
    const mount = unique('approle');
    await subject.root.sys.auth.enable(mount, { type: 'approle' });
    const approle = subject.root.auth.approle(mount);
    await approle.writeRole('app', { token_type, token_ttl: '1h', secret_id_num_uses: 1 });
    const { secret_id } = await approle.createSecretId('app');
    let behindMs = 7_200_000;
    const vault = subject.connect({ clock: { ...systemClock, nowMs: () => Date.now() - behindMs } });
    await using session = await openSession(
      vault,
      appRole({ mount, role_id: await approle.readRoleId('app'), secret_id }),
    );
    const { id } = await session.vault.auth.token.lookupSelf();
    behindMs = 0;
    expect((await session.vault.auth.token.lookupSelf()).id === id).toBe(true);
  },
);

it("ready({ verify: true }) replaces a lease that has ended with its creator's token, as its caller", async () => {
  const subject = await sharedNode();
  const { root } = subject;
  const mount = unique('pki');
  await root.sys.mounts.enable(mount, { type: 'pki' });
  await root.write(`${mount}/root/generate/internal`, { common_name: 'CA', key_type: 'ec' });
  await root.write(`${mount}/roles/app`, {
    allow_any_name: true,
    key_type: 'ec',
    ttl: 600,
    generate_lease: true,
  });
  await root.sys.policies.write(mount, `path "${mount}/issue/app" { capabilities = ["update"] }`);
  const newToken = async () => (await root.auth.token.create({ policies: [mount] })).client_token;
  const [creator, caller] = [await newToken(), await newToken()];
  const job = new AsyncLocalStorage<string>();
  onTestFinished(() => job.disable());
  const vault = root.withAuthority({ current: () => job.getStore() });
  await using leases = new LeaseSet(vault);
  const lease = await job.run(creator, () =>
    leases.issue({
      name: 'app',
      issue: async call => (await vault.write(`${mount}/issue/app`, { common_name: 'app' }, call))!,
    }),
  );
  const first = lease.leaseId;
  await job.run(caller, () => lease.ready({ verify: true }));
  expect(lease.leaseId).toBe(first);

  await root.write('auth/token/revoke', { token: creator });
  await subject.eventually(
    'the server has revoked the lease in the background',
    async () => (await root.list(`sys/leases/lookup/${mount}/issue/app`)).data.keys.length === 0,
  );
  await job.run(caller, () => lease.ready({ verify: true }));
  expect(lease.leaseId).not.toBe(first);
  expect((await root.sys.leases.lookup(lease.leaseId)).ttl).toBeGreaterThan(500);
});
