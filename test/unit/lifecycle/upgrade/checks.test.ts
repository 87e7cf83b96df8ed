import { describe, expect, it } from 'vitest';
import { appRole, openSession, tokenMethod } from '../../../../src/index.ts';
import { pruneBackups, takeBackup, unsealNode, verifyBackup } from '../../../../src/lifecycle/index.ts';
import { upgradeCluster } from '../../../../src/lifecycle/upgrade/upgrade-cluster.ts';
import { isDowngrade, isNewer, matchesVersion } from '../../../../src/lifecycle/upgrade/versions.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { type OldFake, oldFake, rewriting, type Shape } from './old-fake.ts';

const replacing = (old: OldFake, from: string, to: string) =>
  old.connect(rewriting(old.fake.transport, text => text.replaceAll(from, to)));

describe('upgradeCluster restarts no node', () => {
  const itRejects = (
    name: string,
    expected: RegExp,
    run: (old: OldFake) => Promise<unknown>,
    shape?: Shape,
  ) =>
    it(name, async () => {
      const old = await oldFake(shape);
      const { code, message } = await failure(run(old));
      expect(`${code} ${message}`).toMatch(expected);
      expect(old.restarted).toEqual([]);
    });

  itRejects('while a voter is down', /^NOT_CONVERGED .*8210 does not respond/, old => {
    old.fake.kill('node2');
    return old.upgrade();
  });
  itRejects('while a voter is sealed', /^NOT_CONVERGED .*8210 is sealed/, old => {
    old.fake.seal('node2');
    return old.upgrade();
  });
  itRejects(
    'in a rolling restart while a voter is sealed',
    /^NOT_CONVERGED .*8210 is sealed.*takeOver/,
    old => {
      old.fake.seal('node2');
      return old.upgrade({ to: undefined });
    },
  );
  itRejects(
    'while two voters are down, even with takeOver',
    /^NOT_CONVERGED .*8210.*8220/,
    old => {
      for (const id of ['node2', 'node3']) old.fake.kill(id);
      return old.upgrade({}, { takeOver: true });
    },
    { nodes: 5 },
  );
  itRejects(
    'while a voter responds but is partitioned from the leader',
    /^NOT_CONVERGED .*must reach raft index/,
    old => {
      old.fake.partition(['node3']);
      return old.upgrade({ admin: undefined }, {}, old.root);
    },
  );
  itRejects('if the client lacks a member', /^CLUSTER_MISMATCH .*node1, node2, node3/, old =>
    old.upgrade({}, {}, old.root.withNodes(old.root.nodes.slice(0, 2))),
  );
  itRejects('if the client lacks the leader', /^CLUSTER_MISMATCH .*the leader \S+8200 is not among/, old =>
    old.upgrade({}, {}, old.root.withNodes(old.root.nodes.slice(1))),
  );
  itRejects(
    'for a downgrade',
    /^INVALID_INPUT .*downgrade from 2.6.2.*2.6.2 has led already, so never start 2.6.1/,
    old => old.upgrade({ to: '2.6.1' }),
  );
  itRejects('without shares', /^INVALID_INPUT shares/, old => old.upgrade({ shares: undefined }));
  itRejects('with the shares of another cluster', /^SHARES_REJECTED/, old =>
    old.upgrade({ shares: createFakeCluster({ seed: 2 }).initAndUnseal({ shares: 3, threshold: 2 }).keys }),
  );
  itRejects(
    'with an LDAP mount in a namespace',
    /^UNSUPPORTED_BY_SERVER .*team\/auth\/staff\/ \(ldap\)/,
    async old => {
      await old.root.write('sys/namespaces/team');
      await old.root.withNamespace('team').sys.auth.enable('staff', { type: 'ldap' });
      return old.upgrade({ to: '2.9.0' });
    },
  );
  itRejects(
    'with a seal that the new version has removed',
    /^UNSUPPORTED_BY_SERVER .*"awskms"/,
    old => old.upgrade(),
    {
      seal: 'awskms',
    },
  );
  itRejects(
    'with a storage backend that the new version has removed',
    /^UNSUPPORTED_BY_SERVER .*does not start with "file"/,
    old => old.upgrade({}, {}, replacing(old, '"raft"', '"file"')),
  );
  itRejects('if versions are hidden', /^UNSUPPORTED_BY_SERVER .*hides its version/, old =>
    old.upgrade({}, {}, replacing(old, '2.6.2', '')),
  );
  itRejects('if the login fails', /^LOGIN_FAILED/, old =>
    old.upgrade({ admin: appRole({ mount: 'people', roleId: 'a', secretId: 'b' }) }),
  );
  itRejects('if the session cannot log in again', /^LOGIN_FAILED/, async old => {
    await using session = await openSession(old.root, old.plan.admin);
    await old.root.delete('auth/people/role/admin');
    return await upgradeCluster(session, { ...old.plan, admin: undefined });
  });
  itRejects('without an administrator', /^INVALID_INPUT admin.*may not write policies/, old =>
    old.upgrade({ admin: undefined }),
  );
  itRejects(
    'for Vault 2 with only a root token',
    /^INVALID_INPUT admin.*no longer generate a root token/,
    old => old.upgrade({ admin: undefined }, {}, old.root),
    { product: 'vault' },
  );
  itRejects('if the backup cannot be stored', /^SNAPSHOT_NOT_TAKEN/, old => {
    old.store.onCommit = () => Promise.reject(new Error('disk full'));
    return old.upgrade();
  });
  itRejects(
    'in a cluster of two, unless the outage is accepted',
    /^QUORUM_AT_RISK upgradeCluster.*outage/,
    old => old.upgrade(),
    { nodes: 2 },
  );
  itRejects(
    'and unseals no new version without a backup',
    /^INVALID_INPUT backup.*stays sealed/,
    old => {
      old.fake.restart('node1', { flavor: 'openbao-2.7' });
      return old.upgrade({ allowDowntime: true });
    },
    { nodes: 1 },
  );
  itRejects('in a rolling restart of mixed versions', /^INVALID_INPUT to.*2.6.2 and 2.7.2/, old => {
    old.fake.restart('node2', { flavor: 'openbao-2.7' });
    return old.upgrade({ to: undefined });
  });
});

it('upgradeCluster rejects an invalid plan before any request', async () => {
  const old = await oldFake({ nodes: 1 });
  const silent = old.connect(() => expect.unreachable());
  const plans: object[] = [
    { to: '2.7' },
    { to: '' },
    { backup: undefined },
    { backup: 'backups' },
    { restart: 'reboot' },
    { shares: 'abc' },
    { admin: 'token' },
    { planOnly: true },
    { pauseMs: 60_000 },
    { timeoutMs: 60_000 },
  ];
  for (const plan of plans)
    await expect(old.upgrade(plan, {}, silent)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: expect.stringContaining(`${Object.keys(plan)}`),
    });
  for (const options of [{ allowDowntime: true }, { to: '2.7.2' }, { backup: old.store }] as object[])
    await expect(old.upgrade({}, options, silent)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: Object.keys(options)[0],
    });
});

describe('upgradeCluster with planOnly', () => {
  const planOnly = true;

  it('returns the restart order, restarts nothing, and takes a verified backup that pruneBackups keeps', async () => {
    const { fake, root, store, upgrade, restarted } = await oldFake();
    const { nodes, backup, ...report } = await upgrade({ to: 'v2.7.2\r\n' }, { planOnly });
    expect(nodes.map(({ id }) => id)).toEqual(['node2', 'node3', 'node1']);
    expect(report).toMatchObject({ changed: false, downtime: false, unchecked: [] });
    expect(restarted).toEqual([]);
    for (let day = 0; day < 2; day++) {
      fake.clock.advance('48h');
      await takeBackup(root, store);
    }
    expect(await pruneBackups(store, { last: 1 }, { nowMs: fake.clock.now() })).toHaveLength(2);
    expect(backup && (await verifyBackup(store, backup)).ok).toBe(true);
  });

  it('fails on a sealed node in a partly upgraded cluster, but only warns if "takeOver" is set', async () => {
    const { fake, root, keys, upgrade } = await oldFake();
    fake.restart('node2', { flavor: 'openbao-2.7' });
    await unsealNode(root.withNode(root.nodes[1] as string), keys);
    fake.restart('node3');
    await expect(upgrade({}, { planOnly })).rejects.toThrow('8220 is sealed');
    const { nextSteps } = await upgrade({}, { planOnly, takeOver: true });
    expect(nextSteps[0]).toMatch(/^stop no other node: \S+8220 is sealed/);
  });

  it('reports the expected downtime, and lists what it could not check', async () => {
    const { root, upgrade } = await oldFake({ nodes: 1, seal: 'awskms' });
    await root.write('sys/namespaces/safe', { seal: 'seal "shamir" {\n shares = 1\n threshold = 1\n}' });
    const report = await upgrade({ to: '2.8.0', sealPlugin: true, admin: undefined }, { planOnly }, root);
    expect(report.downtime).toBe(true);
    expect(report.unchecked).toEqual(
      ['knows 2.6.0 to 2.7.2', 'seal "awskms"', 'namespace safe/', 'only a token'].map(words =>
        expect.stringContaining(words),
      ),
    );
    expect(report.nextSteps.join()).toMatch(/not checked.*announce an outage/);
  });

  it('accepts a root token as "admin" for an upgrade to Vault 2, and advises keeping that token', async () => {
    const { rootToken, upgrade } = await oldFake({ product: 'vault' });
    const { unchecked } = await upgrade({ admin: tokenMethod(rootToken) }, { planOnly });
    expect(unchecked).toEqual([expect.stringContaining('Keep it')]);
  });

  it('requires the option "addresses" if the cluster advertises other node addresses than the client uses', async () => {
    const old = await oldFake();
    const forwarded = replacing(old, '"api_address":"http://127.0.0.1', '"api_address":"http://inside');
    await expect(old.upgrade({}, { planOnly }, forwarded)).rejects.toThrow('pass "addresses"');
    const addresses = Object.fromEntries(old.fake.nodes.map(({ id, url }) => [id, url]));
    expect((await old.upgrade({ addresses }, { planOnly }, forwarded)).nodes).toHaveLength(3);
  });
});

it('isNewer orders versions numerically, and matchesVersion ignores build metadata', () => {
  const ordered = ['2.7.0-beta2', '2.7.0-beta10', '2.7.0-rc1', '2.7.0', '2.7.2+hsm', '2.10.0'];
  for (const [at, one] of ordered.entries())
    expect(ordered.filter(other => isNewer(one, other))).toEqual(ordered.slice(0, at));
  expect(['2.0.1', '2.0.1+ent', '2.0.10', '2.0.1-rc1'].filter(one => matchesVersion(one, '2.0.1'))).toEqual([
    '2.0.1',
    '2.0.1+ent',
  ]);
});

it.each([
  ['2.0.1-ubi', '2.0.1', 'matches'],
  ['2.7.2-1', '2.7.2+hsm', 'matches'],
  ['2.0.1-ent', '2.0.1+ent', 'matches'],
  ['2.0.1+ent-1', '2.0.1+ent', 'matches'],
  ['2.0.1+ent-1', '2.0.1+ent.hsm', 'matches'],
  ['2.0.1+ent', '2.0.1+ent.hsm.fips1403', 'matches'],
  ['2.0.1+ent.hsm', '2.0.1+ent', 'upgrades'],
  ['2.0.1+ent.hsm', '2.0.1+ent.hsm.fips1403', 'upgrades'],
  ['2.0.1-rc1-ent.hsm-ubi', '2.0.1-rc1+ent.hsm', 'matches'],
  ['2.7.0-beta20260101', '2.7.0-beta20260101', 'matches'],
  ['2.7.2-acme2', '2.7.2-acme2', 'matches'],
  ['2.0.1-ent', '2.0.1', 'upgrades'],
  ['2.0.1-1', '2.0.1-rc1', 'upgrades'],
  ['2.7.2-acme2', '2.7.2-acme1', 'upgrades'],
  ['2.7.2-acme1', '2.7.2-acme2', 'downgrades'],
  ['2.0.1-rc1', '2.0.1', 'downgrades'],
  ['2.0.0-ubi', '2.0.1', 'downgrades'],
])('the target %s, for a server of %s, %s it', (to, version, relation) => {
  expect([matchesVersion(version, to), isDowngrade(version, to)]).toEqual([
    relation === 'matches',
    relation === 'downgrades',
  ]);
});

it('upgrades to an image tag, and a second run changes nothing', async () => {
  const { upgrade, states } = await oldFake({ product: 'vault' });
  await upgrade({ to: '2.0.1-ubi' });
  expect(await states()).toEqual(['2.0.1', '2.0.1', '2.0.1']);
  expect((await upgrade({ to: '2.0.1-ubi' })).changed).toBe(false);
});
