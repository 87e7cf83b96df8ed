// @module-tag heavy

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { rekeyCluster } from '../../src/lifecycle/index.ts';
import { recoverSecrets } from '../../src/lifecycle/secret-recovery/recover-secrets.ts';
import { openSnapshot } from '../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { accessOf, openKv } from '../../src/lifecycle/snapshot-reader/snapshot-view.ts';
import {
  compareTree,
  enableKv,
  growTree,
  snapshotOf,
} from '../unit/lifecycle/snapshot-reader/random-tree.ts';
import { memoryStore } from '../unit/seal/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { target } from './target.ts';

/** `VAULT_LIFECYCLE_TREES=10` compares more trees. */
const seeds = Array.from({ length: Number(process.env['VAULT_LIFECYCLE_TREES'] ?? 1) }, (_, at) => at + 1);
const isOpenbao = target().line.startsWith('openbao');

let subject: ReadySubject;
let root: VaultClient;
let shares: readonly string[];
beforeAll(async () => {
  subject = await startReady();
  root = subject.connect({ clock: subject.clock, token: subject.rootToken });
  shares = subject.unsealKeys;
});
afterAll(async () => await subject.stop());

const open = async () => await openSnapshot(await snapshotOf(root), { shares });

async function engine(version: number): Promise<string> {
  const mount = unique('kv');
  await enableKv(root, mount, version);
  return mount;
}

describe('a snapshot decrypted by openSnapshot', () => {
  it.each(seeds)(
    'returns the same KV data as the server after random writes and a key rotation (seed %i)',
    async seed => {
      const [one, two] = [unique('deep/one'), unique('two')];
      await growTree(root, one, { version: 1, seed, steps: 32 });
      await root.write('sys/rotate', {});
      await growTree(root, two, { version: 2, seed, steps: 64 });
      const backup = await open();
      expect((await compareTree(root, backup, one, 1)).found).toBeGreaterThan(2);
      const { found, missing } = await compareTree(root, backup, two, 2);
      expect(Math.min(found, missing)).toBeGreaterThan(10);
    },
  );

  it('reads an empty KV engine, one upgraded from v1 to v2, long paths and large values', async () => {
    const [empty, mount] = [await engine(2), await engine(1)];
    await root.kv1(mount).write('old/one', { a: 1 });
    await root.sys.mounts.tune(mount, { options: { version: '2' } });
    await subject.eventually('it is upgraded', () =>
      root
        .secrets(mount)
        .get('old/one')
        .then(
          ({ metadata }) => metadata,
          () => undefined,
        ),
    );
    await root.kv(mount).write(`${'long'.repeat(150)}/${'er'.repeat(300)}/x`, { large: 'x'.repeat(400_000) });
    await root.kv(mount).write('old', {});
    const backup = await open();
    expect(await compareTree(root, backup, mount, 2)).toEqual({ found: 6, missing: 3 });
    expect(await backup.secrets(empty).list()).toEqual([]);
    expect((await failure(backup.secrets(empty).get('x'))).code).toBe('NOT_FOUND');
  });

  it('lists the same mounts and policies as the server, and its prove() method decrypts every encrypted record', async () => {
    await root.sys.policies.write('Team/App', '# ü\npath "a/*" { capabilities = ["read"] }\n');
    await root.write(`sys/auth/${unique('login')}`, { type: 'approle' });
    const backup = await open();
    const logins = Object.entries(Object((await root.read('sys/auth')).data)).map(([path, one]) => [
      `auth/${path}`,
      one,
    ]);
    const served = { ...(await root.sys.mounts.list()), ...Object.fromEntries(logins) };
    expect(Object.keys(await backup.mounts()).sort()).toEqual(Object.keys(served).sort());
    expect(served).toMatchObject(await backup.mounts());
    const names = await backup.policies.list();
    expect([...names, 'root'].sort()).toEqual([...(await root.sys.policies.list())].sort());
    for (const name of [...names, 'TEAM/app'])
      expect((await backup.policies.read(name)).policy).toBe((await root.sys.policies.read(name)).policy);
    const proof = await backup.prove();
    expect(proof).toMatchObject({
      ok: true,
      shut: [],
      nextSteps: [],
      records: proof.opened + proof.outsideKeyring,
    });
    expect(proof.outsideKeyring).toBeLessThan(5);
  });
});

describe('recoverSecrets', () => {
  it('omits secret values from its plan, recovers deleted secrets, and replaces changed ones only with overwrite: true', async () => {
    const mount = await engine(2);
    const kv = root.kv(mount);
    for (const name of ['changed', 'deleted', 'old', 'purged', 'same'])
      await kv.write(`app/${name}`, { word: 'hunter2' });
    const settings = {
      max_versions: 3,
      cas_required: true,
      delete_version_after: '1h30m0s',
      custom_metadata: { owner: 'hunter3' },
      ...(isOpenbao && { metadata_cas_required: true }),
    };
    await kv.writeMetadata('app/purged', settings);
    await kv.delete('app/old');
    const backup = await open();
    expect(await backup.secrets(mount).readMetadata('app/purged')).toMatchObject(settings);
    await kv.write('app/changed', { word: 'newer' });
    await kv.writeMetadata('app/changed', { custom_metadata: { a: 'b' }, delete_version_after: '1h' });
    await kv.write('app/later', { word: 'later' });
    await kv.delete('app/deleted');
    await kv.deleteMetadata('app/purged');
    const recover = (more = {}) => recoverSecrets(root, backup, { mount, path: 'app/', ...more });
    const actions = async (more = {}) => (await recover(more)).secrets.map(({ action }) => action).join();

    const plan = await recover({ planOnly: true });
    expect(plan).toMatchObject({
      skipped: ['app/old'],
      secrets: [
        {
          path: 'app/changed',
          found: 'different',
          action: 'keep',
          otherMetadata: ['delete_version_after', 'custom_metadata'],
        },
        { path: 'app/deleted', found: 'deleted', action: 'write' },
        { path: 'app/purged', found: 'missing', action: 'write' },
        { path: 'app/same', found: 'same', action: 'none' },
      ],
    });
    expect(JSON.stringify(plan)).not.toMatch(/hunter/);
    expect((await recover()).secrets).toEqual(plan.secrets);
    expect(await kv.get('app/purged')).toMatchObject({
      data: { word: 'hunter2' },
      metadata: { deletion_time: '' },
    });
    expect(await kv.readMetadata('app/purged')).toMatchObject(settings);
    expect(await actions()).toBe('keep,none,none,none');
    expect((await kv.get('app/changed')).data).toEqual({ word: 'newer' });

    expect(await actions({ overwrite: true })).toBe('write,none,none,none');
    expect(await actions({ overwrite: true })).toBe('none,none,none,none');
    expect(await kv.get('app/changed')).toMatchObject({
      data: { word: 'hunter2' },
      metadata: { deletion_time: '' },
    });
    expect((await kv.get('app/changed', { version: 2 })).data).toEqual({ word: 'newer' });
    expect((await kv.get('app/later')).data).toEqual({ word: 'later' });
  });

  it.each([1, 2])(
    're-enables a disabled KV v%i engine, and recovers a secret without altering its JSON numbers',
    async version => {
      const mount = await engine(version);
      const text = '{"big":12345678901234567890123,"odd":9007199254740993,"price":1.50}';
      const [path, body] = version === 2 ? [`${mount}/data/n`, `{"data":${text}}`] : [`${mount}/n`, text];
      await root.send({ route: 'POST /{+path}', params: { path }, rawBody: Buffer.from(body) });
      const config = {
        max_versions: 4,
        cas_required: true,
        ...(isOpenbao && { metadata_cas_required: true }),
      };
      if (version === 2) await root.kv(mount).writeConfig(config);
      const storedText = async () =>
        await accessOf(await open())({}, async (reading, namespace) => {
          const kv = await openKv(reading, namespace, mount);
          const { record } = Object(kv.choose(Object(await kv.find('n')), {}));
          return (await kv.decode(record, await reading.get(record))).text;
        });
      const [backup, before] = [await open(), await storedText()];
      await compareTree(root, backup, mount, version);
      await root.sys.mounts.disable(mount);

      for (const planOnly of [true, false]) {
        const report = await recoverSecrets(root, backup, { mount, path: 'n', planOnly });
        expect(report).toMatchObject({
          mount: { missing: true },
          secrets: [{ found: 'missing', action: 'write' }],
        });
      }
      expect(await storedText()).toBe(before);
      expect((await root.sys.mounts.list())[`${mount}/`]?.description).toBe('ours');
      if (version === 2) expect(await root.kv(mount).readConfig()).toMatchObject(config);
      else expect((await root.kv1(mount).read('n'))['big']).toBe(12345678901234567890123n);
      expect(await recoverSecrets(root, backup, { mount, path: '' })).toMatchObject({
        secrets: [{ action: 'none' }],
        nextSteps: [],
      });
    },
  );

  it('recovers a disabled KV v2 engine with access to only its data, metadata and config paths and sys/mounts', async () => {
    const mount = await engine(2);
    await root.kv(mount).writeConfig({ delete_version_after: '-1s' });
    await root.kv(mount).write('a', { a: 1 });
    await root.kv(mount).writeMetadata('a', { max_versions: 2 });
    const backup = await open();
    await root.sys.mounts.disable(mount);
    const all = ['read', 'create', 'update'];
    const rules = {
      [`${mount}/data/*`]: all,
      [`${mount}/metadata/*`]: all,
      [`${mount}/config`]: ['read', 'update'],
      'sys/mounts': ['read'],
      [`sys/mounts/${mount}`]: ['update'],
    };
    await root.sys.policies.write(
      mount,
      Object.entries(rules)
        .map(([path, capabilities]) => `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`)
        .join('\n'),
    );
    const vault = root.withToken(
      (await root.write('auth/token/create', { policies: [mount] })).auth?.client_token,
    );
    expect((await recoverSecrets(vault, backup, { mount, path: 'a' })).nextSteps).toEqual([]);
    expect((await root.kv(mount).get('a')).data).toEqual({ a: 1 });
    expect((await root.kv(mount).readConfig()).delete_version_after).toMatch(/^-/);
  });
});

it.runIf(isOpenbao)(
  'openSnapshot needs namespaceShares for an OpenBao namespace with its own seal, and prove() lists the namespaces left encrypted',
  async () => {
    const team = unique('team');
    const namespaceShares: Record<string, readonly string[]> = {};
    const paths = [team, `${team}/own`, `${team}/own/child`, `${team}/own/inner`] as const;
    for (const [seed, path] of paths.entries()) {
      const parent = root.withNamespace(path.replace(/\/?[^/]+$/, ''));
      const route = `sys/namespaces/${path.split('/').at(-1)}`;
      const seal = seed % 2 === 1 ? 'seal "shamir" {\nshares = 3\nthreshold = 2\n}' : undefined;
      const { data } = await parent.write(route, { seal });
      if (seal) namespaceShares[path] = Object(data).key_shares.slice(1);
      for (const key of namespaceShares[path] ?? []) await parent.write(`${route}/unseal`, { key });
      await growTree(root.withNamespace(path), 'kv', { version: 2, seed: seed + 1, steps: 8 });
    }
    const file = await snapshotOf(root);

    const partly = await openSnapshot(file, { shares });
    expect(await partly.namespaces()).toEqual([
      { path: `${team}/`, sealed: false },
      { path: `${team}/own/`, sealed: true },
    ]);
    expect((await failure(partly.withNamespace(paths[2]).mounts())).code).toBe('NAMESPACE_SEALED');
    const { ok, shut } = await partly.prove();
    expect([ok, ...shut.map(({ reason, namespace }) => namespace ?? reason).sort()]).toEqual([
      false,
      `${team}/own/`,
      'unlisted-namespace',
      'unlisted-namespace',
    ]);
    expect(
      (await failure(openSnapshot(file, { shares, namespaceShares: { [paths[1]]: shares } }))).code,
    ).toBe('SHARES_REJECTED');

    const backup = await openSnapshot(file, { shares, namespaceShares });
    expect((await backup.prove()).shut).toEqual([]);
    for (const path of paths)
      expect(
        (await compareTree(root.withNamespace(path), backup.withNamespace(path), 'kv', 2)).found,
      ).toBeGreaterThan(0);
    const [vault, view] = [root.withNamespace(paths[2]), backup.withNamespace(paths[2])];
    expect(await view.policies.list()).toEqual(['default']);
    await vault.sys.mounts.disable('kv');
    expect((await failure(recoverSecrets(root, view, { mount: 'kv', path: '' }))).code).toBe(
      'CLUSTER_MISMATCH',
    );
    expect((await recoverSecrets(vault, view, { mount: 'kv', path: '' })).secrets[0]?.action).toBe('write');
  },
);

it('openSnapshot accepts only the shares that were valid when the snapshot was taken, also after a rekey to one share', async () => {
  const taken = [{ file: await snapshotOf(root), shares }];
  for (const count of [2, 1]) {
    const keyStore = memoryStore();
    await rekeyCluster(root, {
      backup: false,
      shares,
      secret_shares: count,
      secret_threshold: count,
      keyStore,
      allowSingleShare: true,
    });
    shares = keyStore.keys?.keys ?? [];
    taken.push({ file: await snapshotOf(root), shares });
  }
  const outcomes: string[] = [];
  for (const { file } of taken)
    for (const { shares } of taken)
      outcomes.push(
        await openSnapshot(file, { shares }).then(
          () => 'opens',
          error => error.code,
        ),
      );
  const no = 'SHARES_REJECTED';
  expect(outcomes).toEqual(['opens', no, no, no, 'opens', no, no, no, 'opens']);
});
