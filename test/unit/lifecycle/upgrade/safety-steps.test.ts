/** Each of these fails if one step that protects the cluster, its data or its shares is removed. */
import { describe, expect, it, vi } from 'vitest';
import { changesBetween } from '../../../../src/cluster/version-changes.ts';
import { VaultError } from '../../../../src/core/errors.ts';
import { openSession, tokenMethod, type VaultClient } from '../../../../src/index.ts';
import { unsealNode } from '../../../../src/lifecycle/index.ts';
import type { UpgradeProgress } from '../../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { failure } from '../../../support/failure.ts';
import { responseOf } from '../../../support/response-of.ts';
import { wrongShare } from '../../../support/wrong-share.ts';
import { type OldFake, oldFake, rewriting } from './old-fake.ts';

const flavor = 'openbao-2.7';
const planOnly = true;
const takeOver = true;
const allowDowntime = true;

/** Returns a client for which one text is replaced in the responses of a node, or of all. */
function replacing({ fake, connect }: OldFake, from: string | RegExp, to: string, id?: string): VaultClient {
  return connect(
    rewriting(fake.transport, (text, origin) =>
      id === undefined || origin === fake.node(id).url ? text.replace(from, to) : text,
    ),
  );
}

function failingOn({ fake, connect }: OldFake, path: string): VaultClient {
  return connect(async request =>
    request.path.includes(path) ? responseOf(400, '{"errors":["broken"]}') : await fake.transport(request),
  );
}

async function errorOf(run: Promise<unknown>): Promise<string> {
  const { code, message } = await failure(run);
  return `${code} ${message}`;
}

describe('upgradeCluster restarts no node', () => {
  it.each<[string, string | RegExp, string, string | undefined, RegExp]>([
    [
      'during a seal migration',
      '"migration":false',
      '"migration":true',
      'node3',
      /^CLUSTER_MISMATCH .*migration/,
    ],
    ['while a node reports no raft index', '"raft_applied_index"', '"other"', 'node3', /at raft index 0/],
    [
      'with a secrets engine that the new version has removed',
      /"type":"cubbyhole"/g,
      '"type":"openldap"',
      undefined,
      /\(openldap\)/,
    ],
    [
      'with a storage other than raft',
      '"storage_type":"raft"',
      '"storage_type":"consul"',
      undefined,
      /restart the nodes yourself/,
    ],
  ])('%s', async (_, from, to, id, expected) => {
    const old = await oldFake();
    expect(await errorOf(old.upgrade({}, {}, replacing(old, from, to, id)))).toMatch(expected);
    expect(old.restarted).toEqual([]);
  });

  it('while a second node claims leadership', async () => {
    const { fake, connect, upgrade, restarted } = await oldFake();
    let isProbed = false;
    const split = rewriting(fake.transport, (text, origin) => {
      isProbed ||= text.includes('"wrap_info":{');
      const claims = isProbed && origin === fake.node('node3').url && text.includes('"leader_address"');
      return claims ? JSON.stringify({ ...JSON.parse(text), is_self: true }) : text;
    });
    await expect(upgrade({}, {}, connect(split))).rejects.toThrow(/under one leader.*8220 is active/);
    expect(restarted).toEqual([]);
  });

  it('if no node responds, even with takeOver', async () => {
    const { fake, upgrade, restarted } = await oldFake({ nodes: 1 });
    fake.kill('node1');
    expect(await errorOf(upgrade({}, { takeOver }))).toMatch(/^NOT_CONVERGED .*does not respond/);
    expect(restarted).toEqual([]);
  });

  it('while a member has lost its data, even with takeOver', async () => {
    const { fake, upgrade, restarted } = await oldFake();
    fake.wipe('node3');
    expect(await errorOf(upgrade({}, { takeOver }))).toMatch(
      /8220 is not initialized. No node was restarted/,
    );
    expect(restarted).toEqual([]);
  });

  it('while two members are down, and takeOver is not suggested', async () => {
    const { fake, upgrade } = await oldFake();
    fake.kill('node3');
    await expect(upgrade()).rejects.toThrow('set "takeOver"');
    fake.kill('node2');
    await expect(upgrade()).rejects.toThrow(/remove those that are lost$/);
  });

  it('if a node belongs to another cluster', async () => {
    const old = await oldFake();
    const vault = replacing(old, /(?<="cluster_id":")[^"]+/, 'other', 'node3');
    const steps: string[] = [];
    const upgrading = old.upgrade({}, { onProgress: ({ step }) => steps.push(step) }, vault);
    expect(await errorOf(upgrading)).toMatch(/^CLUSTER_MISMATCH upgradeCluster/);
    expect(steps).toEqual(['check']);
    expect(old.restarted).toEqual([]);
  });

  it('if the manifest of the backup cannot be stored, and its snapshot is deleted', async () => {
    const { store, upgrade } = await oldFake();
    store.onCommit = name => (name.endsWith('.json') ? Promise.reject(new Error('disk full')) : undefined);
    await expect(upgrade()).rejects.toThrow('disk full');
    expect([...store.files.keys()]).toEqual([]);
  });

  it('if the client has only a root token, and the upgrade crosses a release that disables root generation without a token', async () => {
    const { fake, connect, rootToken, upgrade } = await oldFake();
    const older = connect(rewriting(fake.transport, text => text.replace('"2.6.2"', '"2.5.0"')));
    await expect(upgrade({ admin: undefined }, {}, older.withToken(rootToken))).rejects.toThrow(
      'no longer generate a root token',
    );
  });

  it('if it is aborted during the login, and throws ABORTED instead of a login error', async () => {
    const { fake, connect, upgrade } = await oldFake();
    const stop = new AbortController();
    const vault = connect(request => {
      if (request.path.endsWith('/login')) stop.abort();
      return fake.transport(request);
    });
    expect(await errorOf(upgrade({}, { signal: stop.signal }, vault))).toMatch(/^ABORTED/);
  });

  it('if the mounts cannot be read', async () => {
    const old = await oldFake();
    await expect(old.upgrade({}, {}, failingOn(old, 'sys/mounts'))).rejects.toThrow('broken');
    expect(old.restarted).toEqual([]);
  });

  it('if the target is Vault 2 and "admin" is a token that expires', async () => {
    const { root, upgrade, restarted } = await oldFake({ product: 'vault' });
    const { client_token: token } = await root.auth.token.create({ policies: ['admin'], ttl: '1h' });
    await expect(upgrade({ admin: tokenMethod(token) })).rejects.toThrow('no longer generate a root token');
    expect(restarted).toEqual([]);
  });
});

describe('upgradeCluster stops before the second node', () => {
  it.each<[string, (servers: { node_id: string; voter: boolean }[]) => unknown]>([
    ['was added', servers => servers.push({ node_id: 'node4', voter: true })],
    ['was replaced', servers => Object.assign(servers.at(-1) ?? {}, { node_id: 'node4' })],
    ['has lost its vote', servers => Object.assign(servers.at(-1) ?? {}, { voter: false })],
  ])('if a member %s', async (_, change) => {
    const { fake, connect, upgrade, restarted } = await oldFake();
    const changed = rewriting(fake.transport, text => {
      if (restarted.length === 0 || !text.includes('"servers":[')) return text;
      const body = JSON.parse(text);
      change(body.data.config.servers);
      return JSON.stringify(body);
    });
    await expect(upgrade({}, {}, connect(changed))).rejects.toThrow('members or their votes changed');
    expect(restarted).toEqual(['node2']);
  });

  it('if the first node, which was down and was restarted by takeOver, dies again during the pause between nodes', async () => {
    const { fake, connect, upgrade, restarted } = await oldFake();
    fake.kill('node3');
    let probes = 0;
    const vault = connect(request => {
      if (restarted.length > 0 && request.path.endsWith('wrapping/wrap') && ++probes === 2)
        fake.kill('node3');
      return fake.transport(request);
    });
    await expect(upgrade({}, { takeOver }, vault)).rejects.toThrow(
      /must reach raft index.*8220 does not respond/,
    );
    expect(restarted).toEqual(['node3']);
  });

  it('if the first node restarts as another product, and sends it no share', async () => {
    const old = await oldFake();
    const vault = replacing(old, /^\{(?=.*"server_time_utc")(?=.*"version":"2.7.2")/, '{"enterprise":false,');
    await expect(old.upgrade({}, {}, vault)).rejects.toThrow('node2 came back as another product');
    expect(await old.states()).toEqual(['2.6.2', 'sealed', '2.6.2']);
  });

  it('if the first node restarts in a seal migration', async () => {
    const old = await oldFake();
    const migrating = replacing(old, /(?<="version":"2.7.2".*)"migration":false/, '"migration":true');
    await expect(old.upgrade({}, {}, migrating)).rejects.toThrow('node2 came back with another seal');
    expect(await old.states()).toEqual(['2.6.2', 'sealed', '2.6.2']);
  });

  it('if the first node restarts with another auto-unseal', async () => {
    const old = await oldFake({ seal: 'transit' });
    const other = replacing(old, /"type":"transit"(?=.*"version":"2.7.2")/, '"type":"static"');
    await expect(old.upgrade({}, {}, other)).rejects.toThrow(
      /node2 came back with another seal.*finished nodes: none/,
    );
  });

  it('if the auto-unseal of the first node does not work', async () => {
    const old = await oldFake({ seal: 'transit' });
    const sealed = replacing(old, /"sealed":false(?=.*"version":"2.7.2")/, '"sealed":true');
    await expect(old.upgrade({}, {}, sealed)).rejects.toThrow('node2 did not unseal with its "transit" seal');
    expect(old.restarted).toEqual(['node2']);
  });

  it('if the "restart" callback does not return in time', async () => {
    const { upgrade } = await oldFake();
    const restart = () => new Promise(() => queueMicrotask(() => vi.advanceTimersByTime(40_000)));
    const hanging = upgrade(
      { restart },
      { onProgress: ({ step }) => step === 'restart' && vi.useFakeTimers({ toFake: ['setTimeout'] }) },
    );
    await expect(hanging.finally(() => vi.useRealTimers())).rejects.toThrow(
      '"restart" did not return for node2',
    );
  });

  it('if the "restart" callback does nothing in a rolling restart', async () => {
    const { upgrade } = await oldFake();
    const idle = upgrade({ to: undefined, restart() {} });
    await expect(idle).rejects.toThrow('node2 still runs 2.6.2 and is unsealed');
  });

  it('if the "restart" callback does nothing on a cluster with auto-unseal', async () => {
    const { upgrade } = await oldFake({ seal: 'transit' });
    await expect(upgrade({ restart() {} })).rejects.toThrow('node2 still runs 2.6.2');
  });
});

it('upgradeCluster fails while the last node is partitioned', async () => {
  const { fake, upgrade } = await oldFake();
  const upgrading = upgrade(
    {},
    { onProgress: ({ step, id }) => step === 'catch-up' && id === 'node1' && fake.partition([id]) },
  );
  await expect(upgrading).rejects.toThrow(/must reach raft index.*finished nodes: node2, node3\./);
});

describe('upgradeCluster keeps waiting', () => {
  it.each([
    ['starts late', 30_000, undefined],
    [
      'responds as the old process behind a proxy at first',
      10_000,
      '{"sealed":true,"initialized":true,"version":"2.6.2"}',
    ],
  ])('for a node that %s', async (_, forMs, body) => {
    const { fake, connect, upgrade, states } = await oldFake();
    let untilMs = 0;
    const vault = connect(async request => {
      if (request.origin !== fake.node('node2').url || fake.clock.now() >= untilMs)
        return await fake.transport(request);
      if (body !== undefined) return responseOf(200, body);
      throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    });
    const onProgress = ({ step, id }: UpgradeProgress): void => {
      if (step === 'restart' && id === 'node2') untilMs = fake.clock.now() + forMs;
    };
    await upgrade({}, { onProgress }, vault);
    expect(await states()).toEqual(['2.7.2', '2.7.2', '2.7.2']);
  });

  it.each([
    ['is still starting', '"sealed":false', '"sealed":true,"recovery_seal":true'],
    ['is still catching up', /(?<="raft_applied_index":)\d+/, '1'],
  ])('for a node that %s', async (_, from, to) => {
    const { fake, connect, upgrade } = await oldFake({ seal: 'transit' });
    const untilMs = fake.clock.now() + 10_000;
    const late = rewriting(fake.transport, (text, origin) =>
      origin === fake.node('node3').url && fake.clock.now() < untilMs ? text.replace(from, to) : text,
    );
    expect((await upgrade({}, { planOnly }, connect(late))).nodes).toHaveLength(3);
    expect(fake.clock.now()).toBeGreaterThanOrEqual(untilMs);
  });
});

describe('upgrading a single sealed node', () => {
  it('sends no share in a dry run', async () => {
    const { fake, upgrade, states } = await oldFake({ nodes: 1 });
    fake.restart('node1');
    await expect(upgrade({ to: undefined }, { takeOver, planOnly })).rejects.toThrow('8200 is sealed');
    expect(await states()).toEqual(['sealed']);
  });

  it('sends no share while it has the old version, because it may have been sealed deliberately', async () => {
    const { fake, upgrade, states } = await oldFake({ nodes: 1 });
    await upgrade({}, { planOnly });
    fake.seal('node1');
    await expect(upgrade({ allowDowntime }, { takeOver })).rejects.toThrow('8200 is sealed');
    expect(await states()).toEqual(['sealed']);
  });

  it('sends no share if the only backup was taken for another target version', async () => {
    const { fake, upgrade } = await oldFake({ nodes: 1 });
    await upgrade({ to: '2.7.1' }, { planOnly });
    fake.restart('node1', { flavor });
    await expect(upgrade({ allowDowntime })).rejects.toThrow('has no backup from before 2.7.2');
  });

  it('unseals the node if it runs the new version, but only after verifying the pre-upgrade backup', async () => {
    const { fake, store, upgrade, states } = await oldFake({ nodes: 1 });
    const { backup } = await upgrade({}, { planOnly });
    fake.restart('node1', { flavor });
    const outage = new VaultError('NETWORK', 'the store is unreachable');
    const unreachable = Object.assign(Object.create(store), { list: () => Promise.reject(outage) });
    await expect(upgrade({ allowDowntime, backup: unreachable })).rejects.toBe(outage);
    expect(await states()).toEqual(['sealed']);
    expect((await upgrade({ allowDowntime })).backup).toEqual(backup);
    expect(await states()).toEqual(['2.7.2']);
  });
});

describe('after an interrupted upgrade', () => {
  it('a sealed node of the new version is unsealed without another restart', async () => {
    const { fake, upgrade, restarted } = await oldFake();
    fake.restart('node3', { flavor });
    const { nodes } = await upgrade();
    expect(nodes.map(({ id }) => id)).toEqual(['node3', 'node2', 'node1']);
    expect(restarted).toEqual(['node2', 'node1']);
  });

  it('a rolling restart restarts a sealed node again, since that node may still have the old configuration', async () => {
    const { fake, upgrade } = await oldFake();
    fake.restart('node3');
    const restarted: string[] = [];
    await upgrade(
      { to: undefined, restart: ({ id }) => [restarted.push(id), fake.restart(id)] },
      { takeOver },
    );
    expect(restarted).toEqual(['node3', 'node2', 'node1']);
  });

  it('the sealed node of a two-node cluster is unsealed first, because no leader can be elected without it', async () => {
    const { fake, upgrade, states } = await oldFake({ nodes: 2 });
    await upgrade({}, { planOnly });
    fake.restart('node2', { flavor });
    fake.clock.advance('1m');
    await upgrade({ allowDowntime });
    expect(await states()).toEqual(['2.7.2', '2.7.2']);
  });

  it('the check for breaking changes starts from the oldest version that a node still runs', async () => {
    const { fake, root, keys, upgrade } = await oldFake();
    await root.sys.auth.enable('staff', { type: 'ldap' });
    fake.elect('node2');
    fake.restart('node1', { flavor });
    await unsealNode(root.withNode(fake.node('node1').url), keys);
    await expect(upgrade({}, { planOnly })).rejects.toThrow('no built-in plugin for auth/staff/');
  });

  it('the backup of another cluster is not used for the rollback', async () => {
    const { fake, connect, upgrade } = await oldFake();
    await upgrade();
    const other = rewriting(fake.transport, text => text.replace(/(?<="cluster_id":")[^"]+/, 'other'));
    const { backup, unchecked } = await upgrade({}, {}, connect(other));
    expect(backup).toBeUndefined();
    expect(unchecked).toEqual([expect.stringContaining('whether a rollback is possible')]);
  });
});

describe('a dry run of upgradeCluster reports', () => {
  it('that no login was tested, if the client has only a token', async () => {
    const { root, plan, upgrade } = await oldFake();
    await using session = await openSession(root, plan.admin);
    const { id } = await session.vault.auth.token.lookupSelf();
    const { unchecked } = await upgrade({ admin: undefined }, { planOnly }, root.withToken(id));
    expect(unchecked).toEqual([expect.stringContaining('only a token was tried')]);
  });

  it('a wrong share', async () => {
    const { keys, upgrade } = await oldFake();
    const { wrongShares, nextSteps } = await upgrade(
      { shares: [...keys.slice(0, 2), wrongShare(...keys)] },
      { planOnly },
    );
    expect(wrongShares).toEqual(['shares[2]']);
    expect(nextSteps[0]).toContain('replace the wrong shares');
  });

  it.each([
    [
      'an external plugin as unverified, even if its type is that of a removed built-in plugin',
      { running_sha256: 'ab', type: 'ldap' },
      'external plugin',
    ],
    ['a deprecated plugin', { deprecation_status: 'pending removal' }, '"pending removal"'],
  ])('%s', async (_, fields, words) => {
    const { fake, connect, upgrade } = await oldFake();
    const changed = rewriting(fake.transport, text => {
      if (!text.includes('"people/":{')) return text;
      const body = JSON.parse(text);
      Object.assign(body.data['people/'], fields);
      return JSON.stringify(body);
    });
    const { unchecked } = await upgrade({}, { planOnly }, connect(changed));
    expect(unchecked).toEqual([expect.stringContaining(words)]);
  });

  it('an outage if only two of three members are voters', async () => {
    const old = await oldFake();
    const twoVoters = replacing(old, /(?<="node_id":"node2"[^}]*"voter":)true/, 'false');
    expect((await old.upgrade({}, { planOnly }, twoVoters)).downtime).toBe(true);
  });
});

it.each([
  ['2.6.2', '2.7.0', ['2.7.0']],
  ['2.7.0', '2.7.2', []],
  ['2.6.0', '2.6.2', []],
  ['1.0.0', '2.7.2', ['2.5.3', '2.7.0']],
])('an OpenBao upgrade from %s to %s is checked for the breaking changes of %j', (from, to, expected) => {
  expect(changesBetween('openbao', from, to).map(({ version }) => version)).toEqual(expected);
});
