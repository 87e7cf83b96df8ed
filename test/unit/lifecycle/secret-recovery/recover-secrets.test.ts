import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { recoverSecrets } from '../../../../src/lifecycle/secret-recovery/recover-secrets.ts';
import { versionName } from '../../../../src/lifecycle/snapshot-reader/kv2-names.ts';
import { openSnapshot } from '../../../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { unsealKeyOf } from '../../../../src/lifecycle/snapshots/unseal-key.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { editSnapshot } from '../snapshot-reader/edit-snapshot.ts';
import { fakeWithSecrets } from '../snapshot-reader/fake-with-secrets.ts';
import { snapshotOf } from '../snapshot-reader/random-tree.ts';

const db = { mount: 'secret', path: 'app/db' };

async function backedUp(before?: (vault: VaultClient) => Promise<unknown>) {
  const { fake, vault, shares } = await fakeWithSecrets();
  await before?.(vault);
  // The time of its creation tells a recovered secret from the original.
  fake.clock.advance('1s');
  const through = (transport: Transport) =>
    new VaultClient({ address: fake.url, token: fake.keys.root, transport, retry: { attempts: 1 } });
  return {
    fake,
    vault,
    kv: vault.kv('secret'),
    through,
    backup: await openSnapshot(await snapshotOf(vault), { shares }),
  };
}

it.each([1, 2, 3, 4])(
  'recoverSecrets finishes the recovery on a rerun if the first run lost the response to write request %i',
  async last => {
    const settings = { delete_version_after: '1h0m0s', custom_metadata: { a: 'b' } };
    const { fake, vault, kv, through, backup } = await backedUp(vault =>
      vault.kv('secret').writeMetadata('app/db', settings),
    );
    await vault.sys.mounts.disable('secret');
    let writes = 0;
    const breaking = through(async request => {
      const response = await fake.transport(request);
      if (request.method !== 'GET' && ++writes === last) throw new Error('cut');
      return response;
    });
    await failure(recoverSecrets(breaking, backup, db));
    expect((await recoverSecrets(vault, backup, db)).nextSteps).toEqual([]);
    expect(await kv.readMetadata('app/db')).toMatchObject({
      ...settings,
      current_version: 1,
      versions: { 1: { deletion_time: '' } },
    });
  },
);

it('recoverSecrets reports a conflict and keeps the other value if another client writes the secret just before it does', async () => {
  const { fake, kv, through, backup } = await backedUp();
  await kv.deleteMetadata('app/db');
  const racing = through(async request => {
    if (request.method !== 'GET') await kv.write('app/db', { word: 'theirs' });
    return await fake.transport(request);
  });
  expect(await failure(recoverSecrets(racing, backup, db))).toMatchObject({ left: [{ reason: 'conflict' }] });
  expect((await kv.get('app/db')).data).toEqual({ word: 'theirs' });
});

it('recoverSecrets without "overwrite" writes nothing if max_versions would then evict a soft-deleted version', async () => {
  const { vault, kv, backup } = await backedUp(vault => vault.kv('secret').writeConfig({ max_versions: 1 }));
  await kv.write('app/db', { word: 'newer' });
  await kv.delete('app/db');
  expect((await recoverSecrets(vault, backup, db)).secrets).toMatchObject([
    { found: 'deleted', action: 'keep' },
  ]);
  await kv.undelete('app/db', [2]);
  expect((await kv.get('app/db')).data).toEqual({ word: 'newer' });
});

it.each([
  ['deleted', /; undelete the secret, or pass "overwrite"$/],
  ['destroyed', /; to accept that, pass "overwrite"$/],
])('recoverSecrets gives advice that works for a %s secret at its max_versions', async (state, advice) => {
  const { vault, kv, backup } = await backedUp(vault => vault.kv('secret').writeConfig({ max_versions: 2 }));
  await kv.write('app/db', { word: 'newer' });
  await (state === 'deleted' ? kv.delete('app/db') : kv.destroy('app/db', [2]));
  expect((await recoverSecrets(vault, backup, db)).nextSteps[0]).toMatch(advice);
});

it.each([
  ['2.7.2', 'write'],
  ['2.7.3', 'keep'],
])("on OpenBao %s, a secret's own lower max_versions makes recoverSecrets %s", async (version, action) => {
  const { fake, vault, kv, backup } = await backedUp(vault =>
    vault.kv('secret').writeConfig({ max_versions: 5 }),
  );
  await kv.writeMetadata('app/db', { max_versions: 1 });
  await kv.delete('app/db');
  fake.faults.on({ path: 'sys/seal-status' }).respond(200, { ...(await vault.sys.sealStatus()), version });
  expect((await recoverSecrets(vault, backup, { ...db, planOnly: true })).secrets).toMatchObject([
    { action },
  ]);
});

it.each([
  ['stops after a server error', [500], 1, 1, /seal-status.*500/],
  ['writes if no version is at stake', [500], 3, 2, /^write $/],
  ['keeps the secret after a short outage', ['reset', 200], 1, 1, /^keep /],
  ['writes and says so if the path is denied', [403, 403], 1, 2, /^write .*is blocked/],
  ['writes and says so if a gateway rejects the path', [400, 400], 1, 2, /^write .*is blocked/],
  ['writes and says so if only that path breaks', ['reset', 'reset'], 1, 2, /^write .*is blocked/],
])(
  "if reading the server's version fails, recoverSecrets %s",
  async (_, statuses, limit, version, outcome) => {
    const { fake, vault, kv, through, backup } = await backedUp(vault =>
      vault.kv('secret').writeConfig({ max_versions: 5 }),
    );
    await kv.writeMetadata('app/db', { max_versions: limit });
    await kv.delete('app/db');
    const newer = { ...(await vault.sys.sealStatus()), version: '2.7.3' };
    let status: number | string | undefined;
    const client = through(async request => {
      // A status lasts until the client reads the secret again.
      if (request.path.endsWith('metadata/app/db')) status = statuses.shift();
      if (!request.path.endsWith('sys/seal-status')) return await fake.transport(request);
      if (typeof status === 'string') throw Object.assign(new Error(status), { code: 'ECONNRESET' });
      if (status !== undefined)
        fake.faults
          .on({ path: 'sys/seal-status' })
          .respond(status, status === 200 ? newer : { errors: ['no'] });
      return await fake.transport(request);
    });
    const seen = await recoverSecrets(client, backup, db).then(
      ({ secrets, nextSteps }) =>
        `${secrets[0]?.action} ${nextSteps.filter(step => step.includes('seal-status'))}`,
      String,
    );
    expect(seen).toMatch(outcome);
    expect((await kv.readMetadata('app/db')).current_version).toBe(version);
  },
);

it('recoverSecrets with "includeDeleted" recovers a soft-deleted, non-current version to another path', async () => {
  const { vault, kv, backup } = await backedUp(async vault => {
    await vault.kv('secret').delete('app/db');
    await vault.kv('secret').write('app/db', { word: 'second' });
  });
  expect((await failure(recoverSecrets(vault, backup, { ...db, version: 1 }))).message).toContain(
    'includeDeleted',
  );
  for (const path of ['found/', 'found/copy'])
    expect(
      (await recoverSecrets(vault, backup, { ...db, version: 1, includeDeleted: true, to: { path } }))
        .nextSteps,
    ).toEqual([]);
  for (const path of ['found/db', 'found/copy'])
    expect((await kv.get(path)).data).toEqual({ word: 'hunter2' });
});

it('recoverSecrets recovers a secret that expired after the snapshot, and reports when the recovered copy expires', async () => {
  const { fake, vault, backup } = await backedUp(async vault => {
    await vault.kv('secret').writeMetadata('app/db', { delete_version_after: '1h' });
    await vault.kv('secret').write('app/db', { word: 'short' });
  });
  fake.clock.advance(7_200_000);
  expect(await recoverSecrets(vault, backup, db)).toMatchObject({
    secrets: [{ found: 'deleted', action: 'write' }],
    nextSteps: [expect.stringContaining('the copy expires at')],
  });
});

it('recoverSecrets requires the option "to" if the target is another cluster or the engine was moved', async () => {
  const { vault, backup } = await backedUp();
  const other = (await fakeWithSecrets(2)).vault;
  await other.kv('secret').deleteMetadata('app/db');
  expect((await failure(recoverSecrets(other, backup, db))).code).toBe('CLUSTER_MISMATCH');
  expect((await recoverSecrets(other, backup, { ...db, to: { mount: 'secret' } })).secrets).toMatchObject([
    { action: 'write' },
  ]);
  await vault.write('sys/remount', { from: 'secret', to: 'moved' });
  expect((await failure(recoverSecrets(vault, backup, db))).message).toContain('was moved to moved/');
});

it('recoverSecrets between KV v1 and v2 skips a secret whose numbers would be rounded, and reports lost metadata', async () => {
  const { vault, backup } = await backedUp(async vault => {
    await vault.kv1('one').write('app/db', { id: 2n ** 53n + 1n });
    await vault.kv('secret').writeMetadata('app/db', { custom_metadata: { a: 'b' } });
  });
  const error = await failure(
    recoverSecrets(vault, backup, { mount: 'one', path: '', to: { mount: 'secret', path: 'x' } }),
  );
  expect(error).toMatchObject({
    done: ['app/mail'],
    left: [{ path: 'app/db', error: { where: 'to.mount' } }],
  });
  const plan = { ...db, to: { mount: 'one' } };
  expect((await recoverSecrets(vault, backup, plan)).secrets).toMatchObject([{ action: 'keep' }]);
  expect((await recoverSecrets(vault, backup, { ...plan, overwrite: true })).nextSteps).toEqual([
    expect.stringContaining('lacks custom_metadata'),
  ]);
});

it('recoverSecrets fails a dry run for a secret name with an invisible character, but recovers the secret under another name', async () => {
  const { fake, vault, shares } = await fakeWithSecrets();
  const [path, headers] = ['app/a\u3164b', { 'X-Vault-Token': fake.keys.root }];
  await fake.fetch(`${fake.url}/v1/one/${encodeURI(path)}`, { method: 'POST', headers, body: '{"a":1}' });
  const backup = await openSnapshot(await snapshotOf(vault), { shares });
  await vault.sys.mounts.disable('one');
  expect(
    await failure(recoverSecrets(vault, backup, { mount: 'one', path: '', planOnly: true })),
  ).toMatchObject({
    left: [{ path, error: { message: expect.stringContaining('another name in "to.path"') } }],
  });
  await recoverSecrets(vault, backup, { mount: 'one', path: `/${path}`, to: { path: 'app/ab' } });
  expect(await vault.kv1('one').read('app/ab')).toEqual({ a: 1 });
});

it('recoverSecrets recovers a secret stored as "app//db" when it is requested as "app/db"', async () => {
  const { vault, file, shares } = await fakeWithSecrets();
  const editor = await editSnapshot(file, unsealKeyOf(shares));
  const [base, salt] = [
    editor.nameLike(/\/salt$/).slice(0, -4),
    `${editor.read(editor.nameLike(/\/salt$/))}`,
  ];
  for (const name of [...editor.records.keys()].filter(one => one.startsWith(`${base}metadata/`)))
    editor.write(
      name,
      Buffer.from(editor.read(name).toString('latin1').replace('\n\x06app/db', '\n\x07app//db'), 'latin1'),
    );
  editor.write(base + versionName(salt, 'app//db', 1), '\n\x07{"a":1}');
  const backup = await openSnapshot(await editor.pack(), { shares });
  await recoverSecrets(vault, backup, { ...db, to: { path: 'found/' } });
  expect((await vault.kv('secret').get('found/db')).data).toEqual({ a: 1 });
  await recoverSecrets(vault, backup, { ...db, path: 'app//', to: { path: 'all/' } });
  expect(await vault.kv('secret').list('all')).toEqual(['db', 'mail']);
});

it('recoverSecrets suggests "includeDeleted" for skipped secrets only if that option was not set', async () => {
  const { vault, backup } = await backedUp(vault => vault.kv('secret').destroy('app/db', [1]));
  const stepsWith = async (includeDeleted: boolean) =>
    (await recoverSecrets(vault, backup, { ...db, path: 'app/', includeDeleted })).nextSteps;
  expect(await stepsWith(false)).toEqual([expect.stringContaining('pass "includeDeleted"')]);
  expect(await stepsWith(true)).toEqual(['1 skipped, without data in the snapshot: use an earlier backup']);
});

it('an abort stops recoverSecrets between two secrets', async () => {
  const { vault, backup } = await backedUp();
  const stop = new AbortController();
  const options = { signal: stop.signal, concurrency: 1, onProgress: () => stop.abort() };
  const error = await failure(
    recoverSecrets(vault, backup, { mount: 'one', path: 'app/', to: { path: 'x' } }, options),
  );
  expect(error).toMatchObject({ code: 'ABORTED', done: ['app/db'], left: [{ path: 'app/mail' }] });
});

it('recoverSecrets rejects an invalid plan before any request', async () => {
  const { vault, through, backup } = await backedUp();
  const offline = through(() => Promise.reject(new Error('sent')));
  const plans: [object, RegExp][] = [
    [{ path: undefined }, /^path: /],
    [{ path: 'app' }, /end "path" with a slash/],
    [{ path: 'app/db/' }, /leave out the slash/],
    [{ path: 'secret/app/' }, /leave out secret\/$/],
    [{ path: 'secret/data/app/db' }, /leave out secret\/data\/$/],
    [{ path: 'app/', version: 1 }, /^version: /],
    [{ mount: 'one', version: 1 }, /^version: /],
    [{ planOnly: 'true' }, /^planOnly: /],
    [{ to: 'other' }, /^to: /],
    [{ to: { vault } }, /^to.vault: /],
    [{ to: { path: '../x' } }, /^to.path: /],
  ];
  for (const [change, message] of plans)
    await expect(recoverSecrets(offline, backup, { ...db, ...change })).rejects.toThrow(message);
});

it('recoverSecrets writes nothing through a standby that it cannot make forward its reads', async () => {
  const cluster = createFakeCluster({ flavor: 'openbao-2.6' });
  const { keys: shares, rootToken: token } = cluster.initAndUnseal();
  cluster.elect('node1');
  const at = (id: string): VaultClient =>
    new VaultClient({
      address: cluster.node(id).url,
      token,
      transport: cluster.transport,
      clock: movingClock(cluster),
    });
  const vault = at('node1');
  await vault.sys.mounts.enable('secret', { type: 'kv' });
  await vault.kv1('secret').write('app/db', { word: 'x' });
  const backup = await openSnapshot(await snapshotOf(vault), { shares });
  await vault.kv1('secret').delete('app/db');
  cluster.heal();
  cluster.lag('node2', Number.POSITIVE_INFINITY);
  captureWarnings();
  expect(await failure(recoverSecrets(at('node2'), backup, db))).toMatchObject({
    left: [{ reason: 'failed', error: { message: expect.stringContaining('reaches a standby of OpenBao') } }],
  });
});

it('a snapshot and recoverSecrets say that paths are literal only if a missing path has URL syntax', async () => {
  const { vault, backup } = await backedUp();
  const get = (path: string) => backup.secrets('secret').get(path);
  const recover = (path: string) => recoverSecrets(vault, backup, { ...db, path });
  for (const call of [get, recover]) {
    expect((await failure(call('app/db?version=1'))).message).toContain('paths are literal');
    expect((await failure(call('app/100%'))).message).not.toContain('paths are literal');
  }
});
