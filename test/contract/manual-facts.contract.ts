// @module-tag heavy

/** Behaviour that the manual describes in a sentence, without a program. */
import { expect, it, onTestFinished } from 'vitest';
import { leases, pki } from '../../src/engines/index.ts';
import { LeaseSet } from '../../src/secrets/index.ts';
import { responseError } from './errors.ts';
import { sharedNode, startReady, unique } from './shared.ts';

it('a secret ID without a TTL outlives the maximum TTL of its mount', async () => {
  const { root, passTime } = await sharedNode();
  const mount = unique('approle');
  await root.sys.auth.enable(mount, { type: 'approle', config: { default_lease_ttl: 1, max_lease_ttl: 1 } });
  const approle = root.auth.approle(mount);
  await approle.writeRole('app', { token_policies: ['default'] });
  const { secret_id, secret_id_ttl } = await approle.createSecretId('app');
  await passTime(2500);
  const { policies } = await approle.login({ role_id: await approle.readRoleId('app'), secret_id });
  expect([secret_id_ttl, policies]).toEqual([0, ['default']]);
});

it('an update of a userpass user keeps the password and the other fields', async () => {
  const { root, vault } = await sharedNode();
  const [mount, password] = [unique('userpass'), 'correct horse'];
  await root.sys.auth.enable(mount, { type: 'userpass' });
  await root.write(`auth/${mount}/users/ada`, { password, token_policies: ['old'], token_ttl: 100 });
  await root.write(`auth/${mount}/users/ada`, { token_policies: ['new'] });
  const { auth } = await vault.write(`auth/${mount}/login/ada`, { password });
  expect([auth?.policies, auth?.lease_duration]).toEqual([['default', 'new'], 100]);
});

it('path "*" lists the leases below a prefix, but all leases only with a rule for sys/leases/lookup', async () => {
  const subject = await startReady({ storage: 'inmem' });
  onTestFinished(() => subject.stop());
  const { root } = subject;
  const allow = (path: string) => `path "${path}" { capabilities = ["list", "sudo"] }\n`;
  await root.sys.policies.write('admin', allow('*'));
  const { client_token } = await root.auth.token.create({ policies: ['admin'] });
  const admin = leases(root.withToken(client_token));
  expect(await admin.list('auth')).toHaveLength(1);
  await responseError('PERMISSION_DENIED', admin.list());
  await root.sys.policies.write('admin', allow('*') + allow('sys/leases/lookup'));
  expect(await admin.list()).toHaveLength(1);
});

it('a LeaseSet replaces a lease that cannot be renewed before it expires, and attempts no renewal', async () => {
  const subject = await startReady({ storage: 'inmem' });
  onTestFinished(() => subject.stop());
  const paths: string[] = [];
  const vault = subject.connect({
    token: subject.rootToken,
    ...(subject.fake && { clock: subject.fake.clientOptions.clock }),
    transport(request) {
      paths.push(request.path);
      return subject.transport(request);
    },
  });
  await vault.sys.mounts.enable('pki', { type: 'pki' });
  await pki(vault).generateRoot({ common_name: 'Root', key_type: 'ec', ttl: '1h' });
  await pki(vault).writeRole('web', { allow_any_name: true, key_type: 'ec', generate_lease: true });
  await using set = new LeaseSet(vault);
  const lease = await set.issue({
    name: 'web',
    issue: call => vault.write('pki/issue/web', { common_name: 'a.test', ttl: '24s' }, call),
  });
  const [first, release] = [lease.leaseId, lease.hold()];
  await subject.eventually('the lease is replaced', async () => lease.leaseId !== first);
  const { renewable, ttl } = await vault.sys.leases.lookup(first);
  release();
  expect([renewable, ttl > 0 && ttl <= 12]).toEqual([false, true]);
  expect(paths.filter(path => path.endsWith('/renew'))).toEqual([]);
});
