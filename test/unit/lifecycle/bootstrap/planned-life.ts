import { expect } from 'vitest';
import { type BootstrapPlan, bootstrapCluster } from '../../../../src/lifecycle/index.ts';
import type { InitResult } from '../../../../src/sys/routes.ts';
import type { Subject } from '../../../contract/target.ts';
import { policyOf } from '../../policy/policy-helpers.ts';

/** Takes three empty servers through init, growth and a restart, each time with a dry run first. */
export async function planEachStep(subject: Subject, isVault: boolean): Promise<void> {
  const writes: string[] = [];
  const nodes = subject.nodes.map(({ id, address }) => ({
    id,
    vault: subject.connect({
      address,
      nodes: [],
      clock: subject.clock,
      transport: request => {
        if (!['GET', 'LIST'].includes(request.method) && !request.path.endsWith('/login'))
          writes.push(request.path);
        return subject.transport(request);
      },
    }),
  }));
  let keys: InitResult | undefined;
  let credentials = { role_id: '', secret_id: '' };
  const plan: BootstrapPlan = {
    init: { secret_shares: 3, secret_threshold: 2 },
    autopilot: { server_stabilization_time: '1s' },
    mounts: { secret: { type: 'kv-v2' } },
    policies: { admin: policyOf('* create read update delete list sudo') },
    appRoles: { approle: { admin: { token_policies: ['admin'] } } },
    onKeys: created => {
      keys = created;
    },
    deliver: ({ role_id, secret_id }) => {
      credentials = { role_id, secret_id };
    },
    configure: () => void writes.push('configure'),
    admin: async vault => vault.withToken((await vault.auth.approle().login(credentials)).client_token),
  };
  const known = () => ({ shares: keys?.keys, token: keys?.root_token });
  const dryRun = async (some = nodes, more: Partial<BootstrapPlan> = {}) => {
    writes.length = 0;
    return await bootstrapCluster(some, { ...plan, ...more }, { ...known(), planOnly: true }).finally(() =>
      expect(writes).toEqual([]),
    );
  };
  const change = async (some = nodes): Promise<string[]> => {
    const { changes } = await dryRun(some);
    const report = await bootstrapCluster(some, plan, known());
    expect([report.changes, report.rootTokenRevoked]).toEqual([changes, true]);
    expect(await dryRun(some)).toMatchObject({
      changes: [],
      conflicts: [],
      unplanned: [],
      // Without a key store, only lookups that a dry run does not send show that this token was the initial one.
      rootTokenRevoked: false,
    });
    return changes.map(({ action, kind, name }) => `${action} ${kind} ${name}`.trim());
  };

  expect(await change(nodes.slice(0, 1))).toEqual([
    'create cluster',
    'create member node1',
    'update autopilot',
    'create mount secret/',
    'create policy admin',
    'create auth approle/',
    'create role approle/admin',
    'create secret-id approle/admin',
    'revoke root-token',
  ]);
  expect(await change()).toEqual(['create member node2', 'create member node3']);

  const standby = (await dryRun()).nodes.findIndex(({ state }) => state === 'standby');
  const name = nodes[standby]?.id;
  expect(await dryRun(nodes.map(node => (node.id === name ? { ...node, id: 'typo' } : node)))).toMatchObject({
    conflicts: [{ name: 'typo', stopsRun: true }],
    unplanned: [{ kind: 'member', name }],
  });
  await subject.nodes[standby]?.kill();
  await subject.nodes[standby]?.start();
  expect(await change()).toEqual([`update member ${name}`]);

  const audit = { more: { type: 'file', options: { file_path: 'discard' } } };
  const { changes, conflicts } = await dryRun(nodes, { audit });
  expect(isVault ? changes : conflicts).toMatchObject([{ kind: 'audit' }]);
  expect(await bootstrapCluster(nodes, { ...plan, audit }).catch(error => error)).toMatchObject(
    isVault ? { changes } : { missing: [conflicts[0]?.message] },
  );

  for (const node of subject.nodes) await node.kill();
  for (const node of subject.nodes) await node.start();
  await expect(dryRun()).rejects.toMatchObject({ code: 'SEALED' });
}
