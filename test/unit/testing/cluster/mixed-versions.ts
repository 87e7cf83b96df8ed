// The behaviour of clusters with mixed versions. The same steps run on the fake and, in test/e2e/long, on real
// servers.
import { expect } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { type Reply, request } from '../sys/request.ts';

/** Three voters with one key share. `node1` is active. */
export interface Site {
  readonly token: string;
  readonly key: string;
  fetchOf(id: string): typeof fetch;
  restart(id: string, flavor: FakeFlavor): Promise<void>;
  passTime(ms: number): Promise<void>;
}

const standbys = ['node2', 'node3'];
const all = ['node1', ...standbys];

function operate(site: Site) {
  function at(id: string, route: string, body?: unknown, token = site.token): Promise<Reply> {
    const [method = '', path = ''] = route.split(' ');
    return request(site.fetchOf(id), token, method, path, body);
  }
  const health = (id: string) =>
    at(id, 'GET sys/health').then(
      ({ status }) => status,
      () => 'down',
    );
  async function until<T>(probe: () => Promise<T | false | undefined>): Promise<T> {
    for (let attempt = 0; attempt < 200; attempt++) {
      const found = await probe();
      if (found) return found;
      await site.passTime(500);
    }
    throw new Error(`never true: ${probe}`);
  }
  const leader = (among = all) =>
    until(async () => among[(await Promise.all(among.map(health))).indexOf(200)]);
  async function peer(id: string) {
    const { data } = await at(await leader(), 'GET sys/storage/raft/autopilot/state');
    return (data['servers'] as Record<string, { version: string }> | undefined)?.[id];
  }
  const unseal = (id: string) => at(id, 'PUT sys/unseal', { key: site.key });
  async function upgrade(id: string, flavor: FakeFlavor): Promise<void> {
    await site.restart(id, flavor);
    const { version } = (await at(id, 'GET sys/seal-status')).body;
    expect(version).toContain(flavor.split('-')[1]);
    expect((await peer(id))?.version).not.toBe(version);
    await unseal(id);
    await until(async () => (await peer(id))?.version === version);
  }
  async function restartAll(ids: readonly string[], flavor: FakeFlavor): Promise<void> {
    for (const id of ids) await site.restart(id, flavor);
    for (const id of ids) await unseal(id);
  }
  async function handOver(): Promise<string> {
    if ((await leader()) === 'node1') await at('node1', 'PUT sys/step-down');
    return await leader(standbys);
  }
  const history = async () => (await at(await leader(), 'LIST sys/version-history')).data['keys'];
  return { at, handOver, health, history, leader, restartAll, until, upgrade };
}

export async function fromOpenbao26(site: Site): Promise<void> {
  const { at, handOver, health, history, leader, restartAll, until, upgrade } = operate(site);
  await at('node1', 'POST sys/auth/ldap', { type: 'ldap' });
  const { data } = await at('node1', 'POST sys/namespaces/own', {
    seal: 'seal "shamir" {\nshares = 1\nthreshold = 1\n}',
  });
  await at('node1', 'POST sys/namespaces/own/unseal', { key: (data['key_shares'] as string[])[0] });
  const unsealedAt = (id: string) => until(async () => (await at(id, 'GET own/sys/mounts')).status === 200);
  await unsealedAt('node2');
  for (const id of standbys) await upgrade(id, 'openbao-2.7');
  expect.soft(await history()).toEqual(['2.6.2']);
  await unsealedAt('node2');

  // A write to a mount that the new standbys cannot load crashes them.
  await site.passTime(5000);
  expect.soft((await at('node1', 'POST auth/ldap/groups/ops', { policies: 'ops' })).status).toBe(204);
  for (const id of standbys) await until(async () => (await health(id)) === 'down');
  await restartAll(standbys, 'openbao-2.7');
  await site.passTime(15_000);

  const active = await handOver();
  expect.soft(await history()).toEqual(['2.6.2', '2.7.2']);
  await unsealedAt(active);
  const mounts = (await at(active, 'GET sys/auth')).data;
  expect.soft(mounts).toMatchObject({
    'ldap/': { running_plugin_version: '' },
    'token/': { running_plugin_version: 'v2.7.2+builtin.bao' },
  });
  expect.soft(mounts['ldap/']).not.toHaveProperty('deprecation_status');
  expect.soft(await at(active, 'GET auth/ldap/config')).toMatchObject({
    status: 404,
    errors: ['no handler for route "auth/ldap/config". route entry found, but backend is nil.'],
  });
  expect.soft((await at(active, 'POST auth/ldap/login/ada', {}, '')).status).toBe(403);

  // The old standby returns the index of a write, but ignores the consistency headers.
  await until(async () => (await at('node1', 'POST auth/token/create', {})).headers.has('X-Vault-Index'));
  const withHeader = (id: string) =>
    request(site.fetchOf(id), site.token, 'GET', 'sys/auth', undefined, { 'X-Vault-Inconsistent': 'x' });
  expect.soft([(await withHeader('node1')).status, (await withHeader(active)).status]).toEqual([200, 400]);

  // There is no rollback on the same disks.
  await restartAll(all, 'openbao-2.6');
  await site.passTime(30_000);
  expect.soft(await Promise.all(all.map(health))).toEqual([429, 429, 429]);
  await restartAll(all, 'openbao-2.7');
  expect
    .soft((await at(await leader(), 'GET sys/auth/ldap/tune')).errors)
    .toEqual(['cannot fetch sysview for path "auth/ldap/"']);
}

export async function fromVault121(site: Site): Promise<void> {
  const { at, handOver, history, leader, restartAll, upgrade } = operate(site);
  const seenAt = async (id: string) => ({
    withoutToken: (await at(id, 'GET sys/generate-root/attempt', undefined, '')).status,
    policy: (await at(id, 'GET sys/policies/acl/default-ceiling')).status,
    plugin: (await at(id, 'GET sys/mounts/agent-registry')).data['running_plugin_version'],
  });
  for (const id of standbys) await upgrade(id, 'vault-2.0');
  expect.soft(await history()).toHaveLength(1);
  for (const id of all)
    expect.soft(await seenAt(id)).toEqual({ withoutToken: 200, policy: 404, plugin: undefined });

  await handOver();
  await site.passTime(10_000);
  expect.soft(await history()).toEqual([expect.stringMatching(/^1\.21/), '2.0.1']);
  for (const id of all)
    expect.soft(await seenAt(id)).toEqual({ withoutToken: 403, policy: 200, plugin: 'v2.0.1+builtin.vault' });

  // The rollback works, and leaves an unusable mount.
  await restartAll(all, 'vault-1.21');
  const old = await leader();
  expect.soft(await seenAt(old)).toEqual({ withoutToken: 200, policy: 200, plugin: 'v2.0.1+builtin.vault' });
  expect.soft((await at(old, 'GET agent-registry/x')).errors.join()).toContain('backend is nil');
}
