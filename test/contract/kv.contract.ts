import { beforeAll, describe, expect, it } from 'vitest';
import type { Kv1 } from '../../src/secrets/kv/kv1.ts';
import type { Kv2 } from '../../src/secrets/kv/kv2.ts';
import { allowWarnings } from '../support/process-warnings.ts';
import { failure, messageLike, responseError } from './errors.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';
import { target } from './target.ts';

allowWarnings(/has no effect on Vault/);

const canary = { password: 'canary-in-a-secret' };
const big = 12345678901234567890n;

describe('KV version 1', () => {
  let subject: ReadySubject;
  let mount: string;
  let kv: Kv1;
  beforeAll(async () => {
    subject = await sharedNode();
    mount = unique('kv1');
    await subject.root.sys.mounts.enable(mount, { type: 'kv' });
    kv = subject.root.kv1(mount);
  });

  it('lists no keys for an empty engine or a missing folder', async () => {
    expect(await kv.list()).toEqual([]);
    expect(await kv.list('no/such/folder')).toEqual([]);
    expect(await kv.list('no-such-folder/')).toEqual([]);
  });

  it('returns the written data, and throws NOT_FOUND after a delete', async () => {
    const path = unique('s');
    const data = { ...canary, n: 1.5, yes: true, none: null, list: ['a', 1], deep: { 'ü"\\': '\u2028' } };
    await kv.write(path, data);
    expect(await kv.read(path)).toEqual(data);
    await kv.write(path, { only: 'this' });
    expect(await kv.read(path)).toEqual({ only: 'this' });
    await kv.delete(path);
    await kv.delete(path);
    const error = await responseError('NOT_FOUND', kv.read(path));
    expect(error.name).toBe('NotFoundError');
    expect(error.errors).toEqual([]);
    expect(error.message).toMatch(messageLike('GET /{+kv1}/{+path}: 404 no reason given'));
  });

  it('lists secrets and folders, the folders with a slash', async () => {
    const folder = unique('f');
    for (const path of ['a', 'b/c', 'b', 'd/e/f']) await kv.write(`${folder}/${path}`, { path });
    expect(await kv.list(folder)).toEqual(['a', 'b', 'b/', 'd/']);
    expect(await kv.list(`${folder}/d/`)).toEqual(['e/']);
    expect(await kv.list()).toContain(`${folder}/`);
  });

  it('preserves 64-bit integers', async () => {
    const path = unique('s');
    await kv.write(path, { big, small: 9007199254740991, negative: -9223372036854775808n });
    expect(await kv.read(path)).toEqual({
      big,
      small: 9007199254740991,
      negative: -9223372036854775808n,
    });
  });

  it('accepts paths that need URL encoding', async () => {
    for (const name of [
      'a b',
      'per%cent',
      'ques?tion',
      'ha#sh',
      'ünïcode',
      'semi;colon',
      'plus+',
      "quo'te",
    ]) {
      const path = `${unique('odd')}/${name}/x`;
      await kv.write(path, { name });
      expect(await kv.read(path)).toEqual({ name });
      await kv.delete(path);
    }
  });

  it('rejects an empty secret', async () => {
    const error = await responseError('INVALID_REQUEST', kv.write(unique('s'), {}));
    expect(error.message).toMatch(messageLike('POST /{+kv1}/{+path}: 400 missing data fields'));
  });
});

describe('KV version 2', () => {
  let subject: ReadySubject;
  let mount: string;
  let kv: Kv2;
  beforeAll(async () => {
    subject = await sharedNode();
    mount = unique('kv2');
    await subject.root.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
    kv = subject.root.kv(mount);
  });

  // For some milliseconds after the mount, the server reports an upgrade and rejects requests.
  it('accepts a write immediately after the engine is enabled', async () => {
    for (let n = 0; n < 5; n++) {
      const path = unique('kv2');
      await subject.root.sys.mounts.enable(path, { type: 'kv', options: { version: '2' } });
      expect((await subject.root.kv(path).write('first', { n })).version).toBe(1);
      expect((await subject.root.kv(path).read('first')).data).toEqual({ n });
      await subject.root.sys.mounts.disable(path);
    }
  });

  it('lists no keys for an empty engine or a missing folder', async () => {
    expect(await kv.list()).toEqual([]);
    expect(await kv.list('no/such/folder')).toEqual([]);
  });

  it('numbers the versions of a secret, and reads any of them', async () => {
    const path = unique('s');
    const first = await kv.write(path, { n: 1 });
    expect(first).toMatchObject({ version: 1, deletion_time: '', destroyed: false });
    expect(await kv.write(path, { ...canary, n: 2 })).toMatchObject({ version: 2 });
    const newest = await kv.read(path);
    expect(newest.data).toEqual({ ...canary, n: 2 });
    expect(newest.metadata).toMatchObject({ version: 2, destroyed: false });
    const old = await kv.read(path, { version: 1 });
    expect(old).toMatchObject({ data: { n: 1 }, metadata: { version: 1, created_time: first.created_time } });
    expect((await kv.read(path, { version: 0 })).metadata.version).toBe(2);
  });

  it('throws NOT_FOUND for a missing secret or version', async () => {
    const path = unique('s');
    const error = await responseError('NOT_FOUND', kv.read(path));
    expect(error.name).toBe('NotFoundError');
    expect(error.message).toMatch(messageLike('GET /{+kv2}/data/{+path}: 404 no such secret or version'));
    await kv.write(path, { n: 1 });
    await responseError('NOT_FOUND', kv.read(path, { version: 7 }));
    expect((await responseError('NOT_FOUND', kv.readMetadata(unique('s')))).errors).toEqual([]);
  });

  it('rejects a write with an outdated cas', async () => {
    const path = unique('s');
    await kv.write(path, { n: 1 }, { cas: 0 });
    await kv.write(path, { n: 2 }, { cas: 1 });
    const late = await responseError('CHECK_AND_SET_FAILED', kv.write(path, { n: 3 }, { cas: 1 }));
    expect(late.name).toBe('InvalidRequestError');
    expect(late.message).toMatch(
      messageLike(
        'POST /{+kv2}/data/{+path}: 400 check-and-set parameter did not match the current version (it has changed since you read it; read it again)',
      ),
    );
    await responseError('CHECK_AND_SET_FAILED', kv.write(path, { n: 3 }, { cas: 0 }));
    expect((await kv.read(path)).data).toEqual({ n: 2 });
  });

  it('accepts only one of several concurrent writes with the same cas', async () => {
    const path = unique('s');
    await kv.write(path, { n: 0 });
    const outcomes = await Promise.allSettled(
      Array.from({ length: 6 }, (_, n) => kv.write(path, { n }, { cas: 1 })),
    );
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    expect((await kv.read(path)).metadata.version).toBe(2);
  });

  it('requires cas if cas_required is set', async () => {
    const path = unique('s');
    await kv.writeMetadata(path, { cas_required: true });
    const error = await responseError('CHECK_AND_SET_FAILED', kv.write(path, { n: 1 }));
    expect(error.errors).toEqual(['check-and-set parameter required for this call']);
    expect(error.message).toMatch(
      messageLike(
        'POST /{+kv2}/data/{+path}: 400 check-and-set parameter required for this call (pass "cas": the version that you read, or 0 for a new secret)',
      ),
    );
    await kv.write(path, { n: 1 }, { cas: 0 });
  });

  it('requires metadata_cas if metadata_cas_required is set, on OpenBao only', async () => {
    const path = unique('s');
    const required = kv.writeMetadata(path, { metadata_cas: 0, metadata_cas_required: true });
    if (target().line.startsWith('vault'))
      return await expect(required).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
    await required;
    const unchecked = kv.writeMetadata(path, { max_versions: 3 });
    const outdated = () => kv.writeMetadata(path, { max_versions: 3, metadata_cas: 7 });
    expect((await responseError('CHECK_AND_SET_FAILED', unchecked)).message).toMatch(
      messageLike(
        'POST /{+kv2}/metadata/{+path}: 400 metadata check-and-set parameter required for this call (pass "metadata_cas": the version that you read, or 0 for a new secret)',
      ),
    );
    await responseError('CHECK_AND_SET_FAILED', outdated());
    const { current_metadata_version } = await kv.readMetadata(path);
    await kv.writeMetadata(path, { max_versions: 3, metadata_cas: current_metadata_version });
    expect(await kv.readMetadata(path)).toMatchObject({ max_versions: 3, metadata_cas_required: true });
  });

  it('patch changes the given fields, removes null fields and keeps the rest', async () => {
    const path = unique('s');
    await kv.write(path, { keep: 'k', change: 'old', drop: 'd', deep: { a: 1, b: 2 } });
    const patched = await kv.patch(path, { change: 'new', drop: null, deep: { b: null, c: 3 } });
    expect(patched.version).toBe(2);
    expect((await kv.read(path)).data).toEqual({ keep: 'k', change: 'new', deep: { a: 1, c: 3 } });
    await responseError('CHECK_AND_SET_FAILED', kv.patch(path, { x: 1 }, { cas: 1 }));
    await responseError('NOT_FOUND', kv.patch(unique('s'), { x: 1 }));
  });

  it('read returns null data for a deleted version, and undelete restores it', async () => {
    const path = unique('s');
    await kv.write(path, { n: 1 });
    await kv.write(path, { n: 2 });
    await kv.delete(path);
    const deleted = await kv.read(path);
    expect(deleted.data).toBeNull();
    expect(deleted.metadata).toMatchObject({ version: 2, destroyed: false });
    expect(deleted.metadata.deletion_time).not.toBe('');
    await kv.delete(path, { versions: [1] });
    expect((await kv.read(path, { version: 1 })).data).toBeNull();
    await kv.undelete(path, [1, 2]);
    expect((await kv.read(path, { version: 1 })).data).toEqual({ n: 1 });
    expect((await kv.read(path)).data).toEqual({ n: 2 });
  });

  it('get returns the data, and throws NOT_FOUND for a deleted or destroyed version', async () => {
    const path = unique('s');
    await kv.write(path, { n: 1 });
    await kv.write(path, canary);
    expect(await kv.get(path)).toEqual(await kv.read(path));
    expect((await kv.get(path)).data).toEqual(canary);
    expect((await kv.get(path, { version: 1 })).data).toEqual({ n: 1 });
    await kv.delete(path);
    const deleted = await responseError('NOT_FOUND', kv.get(path));
    expect(deleted.name).toBe('NotFoundError');
    expect(deleted.message).toMatch(
      /^GET \/[\w-]+\/data\/[\w-]+: 404 version 2 was deleted at 20\S+Z; undelete restores it$/,
    );
    await kv.destroy(path, [1]);
    expect((await responseError('NOT_FOUND', kv.get(path, { version: 1 }))).message).toMatch(
      messageLike('GET /{+kv2}/data/{+path}: 404 version 1 is destroyed'),
    );
    expect((await responseError('NOT_FOUND', kv.get(unique('s')))).message).toMatch(
      messageLike('GET /{+kv2}/data/{+path}: 404 no such secret or version'),
    );
  });

  it('destroy removes a version permanently', async () => {
    const path = unique('s');
    await kv.write(path, { n: 1 });
    await kv.destroy(path, [1]);
    const destroyed = await kv.read(path);
    expect(destroyed).toMatchObject({ data: null, metadata: { version: 1, destroyed: true } });
    await kv.undelete(path, [1]);
    expect((await kv.read(path)).data).toBeNull();
  });

  it('readMetadata returns the max_versions, delete_version_after and custom_metadata that writeMetadata set', async () => {
    const path = unique('s');
    await kv.write(path, { n: 1 });
    await kv.writeMetadata(path, {
      max_versions: 2,
      delete_version_after: '1h30m',
      custom_metadata: { owner: 'blue' },
    });
    await kv.write(path, { n: 2 });
    await kv.write(path, { n: 3 });
    const metadata = await kv.readMetadata(path);
    expect(metadata).toMatchObject({
      current_version: 3,
      oldest_version: 2,
      max_versions: 2,
      cas_required: false,
      delete_version_after: '1h30m0s',
      custom_metadata: { owner: 'blue' },
    });
    expect(Object.keys(metadata.versions)).toEqual(['2', '3']);
    expect((await kv.read(path)).metadata.custom_metadata).toEqual({ owner: 'blue' });
    await kv.deleteMetadata(path);
    await kv.deleteMetadata(path);
    await responseError('NOT_FOUND', kv.readMetadata(path));
    await responseError('NOT_FOUND', kv.read(path));
  });

  it('lists secrets and folders, the folders with a slash', async () => {
    const folder = unique('f');
    for (const path of ['a', 'b/c', 'b', 'd/e/f']) await kv.write(`${folder}/${path}`, { path });
    expect(await kv.list(folder)).toEqual(['a', 'b', 'b/', 'd/']);
    expect(await kv.list(`${folder}/d`)).toEqual(['e/']);
    expect(await kv.list()).toContain(`${folder}/`);
    expect(await kv.list('/')).toContain(`${folder}/`);
  });

  it('lists all keys or the requested page, also with pagination_limit in the policy', async () => {
    const folder = unique('f');
    const names = ['a', 'b', 'b/c', 'd/e/f', 'é', '\u{1f511}'];
    for (const name of names) await kv.write(`${folder}/${name}`, { name });
    const all = ['a', 'b', 'b/', 'd/', 'é', '\u{1f511}'];
    const policy = unique('paged');
    // Only OpenBao has the setting.
    const setting = target().line.startsWith('openbao') ? 'pagination_limit = 2' : '';
    await subject.root.sys.policies.write(policy, `path "${mount}/*" { capabilities = ["list"] ${setting} }`);
    const { client_token } = await subject.root.auth.token.create({ policies: [policy], ttl: '10m' });
    for (const vault of [subject.root, subject.vault.withToken(client_token)]) {
      for (let times = 0; times < 2; times++) {
        const list: Kv2['list'] = (path, options) => vault.kv(mount).list(path, options);
        expect(await list(folder)).toEqual(all);
        expect(await list(folder, { limit: 3 })).toEqual(all.slice(0, 3));
        expect(await list(folder, { limit: 100 })).toEqual(all);
        expect(await list(folder, { after: 'b/' })).toEqual(all.slice(3));
        expect(await list(folder, { after: 'b/', limit: 2 })).toEqual(all.slice(3, 5));
        expect(await list(folder, { after: 'c', limit: 3 })).toEqual(all.slice(3));
        expect(await list(folder, { after: all.at(-1) })).toEqual([]);
        expect(await list(unique('none'))).toEqual([]);
      }
    }
    expect((await failure(() => kv.list(folder, { limit: 0 }))).message).toBe(
      'limit: must be a whole number, 1 or more',
    );
  });

  it('write and patch throw INVALID_INPUT for an integer of 2^53 or more, which the server would round', async () => {
    const path = unique('s');
    // A raw request shows that the server rounds them.
    const route = 'POST /{+kv2}/data/{+path}';
    const at = { kv2: mount, path };
    await subject.root.request(route, { params: at, body: { data: { big, small: 9007199254740991 } } });
    expect((await kv.read(path)).data).toEqual({ big: 12345678901234567000n, small: 9007199254740991 });
    for (const change of [kv.write.bind(kv), kv.patch.bind(kv)]) {
      const error = await failure(() => change(path, { owner: [{ id: big }] }));
      expect(error).toMatchObject({ code: 'INVALID_INPUT', where: 'data.owner[0].id' });
      expect(error.message).toBe(
        'data.owner[0].id: is 2^53 or more, which this engine rounds; write a string',
      );
    }
    expect((await kv.read(path)).metadata.version).toBe(1);
  });

  it('accepts paths that need URL encoding', async () => {
    for (const name of ['a b', 'per%cent', 'ques?tion', 'ha#sh', 'ünïcode', 'plus+']) {
      const path = `${unique('odd')}/${name}/x`;
      await kv.write(path, { name });
      expect((await kv.read(path)).data).toEqual({ name });
    }
  });

  it('reads and writes the engine configuration', async () => {
    expect(await kv.readConfig()).toMatchObject({
      max_versions: 0,
      cas_required: false,
      delete_version_after: '0s',
    });
    await kv.writeConfig({ max_versions: 5, delete_version_after: '2h' });
    expect(await kv.readConfig()).toMatchObject({ max_versions: 5, delete_version_after: '2h0m0s' });
    await kv.writeConfig({ max_versions: 0, delete_version_after: '0s' });
  });

  it('rejects invalid versions and data before it sends a request', async () => {
    const path = unique('s');
    const cases: readonly [call: () => Promise<unknown>, message: string][] = [
      [() => kv.read(path, { version: -1 }), 'version: must be a whole number, 0 or more'],
      [() => kv.write(path, { n: 1 }, { cas: 0.5 }), 'cas: must be a whole number, 0 or more'],
      [() => kv.destroy(path, []), 'versions: must contain at least one version'],
      [
        () => kv.delete(path, { versions: [1, Number.NaN] }),
        'versions[1]: must be a whole number, 0 or more',
      ],
      [() => kv.write(path, [] as never), 'data: must be an object of names and values'],
      [() => kv.write(path, 'canary-text' as never), 'data: must be an object of names and values'],
    ];
    for (const [call, message] of cases) expect((await failure(call)).message).toBe(message);
    await responseError('NOT_FOUND', kv.readMetadata(path));
  });

  it('throws UNSUPPORTED_BY_SERVER, not NOT_FOUND, for a missing mount', async () => {
    const error = await responseError('UNSUPPORTED_BY_SERVER', subject.root.kv(unique('nowhere')).read('s'));
    expect(error.name).toBe('UnsupportedByServerError');
    expect(error.errors[0]).toContain('no handler for route');
  });

  it('denies a token without read permission, and the error contains no secret data', async () => {
    const path = unique('s');
    await kv.write(path, canary);
    const { client_token } = await subject.root.auth.token.create({ policies: ['default'], ttl: '10m' });
    const error = await responseError(
      'PERMISSION_DENIED',
      subject.vault.withToken(client_token).kv(mount).read(path),
    );
    expect(error.message).toMatch(
      messageLike(
        'GET /{+kv2}/data/{+path}: 403 permission denied (the token needs "read" on this path, or it has expired; a KV v2 policy must include the "data/" of the path)',
      ),
    );
  });
});

describe('using the API of the wrong KV version', () => {
  let subject: ReadySubject;
  let one: string;
  let two: string;
  const notV2Message = 'vault.kv: this mount is not a KV engine of version 2; use vault.kv1 for version 1';
  beforeAll(async () => {
    subject = await sharedNode();
    one = unique('kv1');
    two = unique('kv2');
    await subject.root.sys.mounts.enable(one, { type: 'kv' });
    await subject.root.sys.mounts.enable(two, { type: 'kv', options: { version: '2' } });
  });

  const v2Calls: readonly [name: string, call: (kv: Kv2) => Promise<unknown>][] = [
    ['read', kv => kv.read('s')],
    ['read of a path that exists under data/', kv => kv.read('odd')],
    ['write', kv => kv.write('s', { n: 1 }, { cas: 0 })],
    ['patch', kv => kv.patch('s', { n: 1 })],
    ['delete', kv => kv.delete('odd')],
    ['delete versions', kv => kv.delete('s', { versions: [1] })],
    ['undelete', kv => kv.undelete('s', [1])],
    ['destroy', kv => kv.destroy('s', [1])],
    ['readMetadata', kv => kv.readMetadata('s')],
    ['readMetadata of a path that exists under metadata/', kv => kv.readMetadata('odd')],
    ['writeMetadata', kv => kv.writeMetadata('s', { max_versions: 2 })],
    ['deleteMetadata', kv => kv.deleteMetadata('odd')],
    ['list', kv => kv.list()],
    ['list a folder', kv => kv.list('folder')],
    ['readConfig', kv => kv.readConfig()],
    ['writeConfig', kv => kv.writeConfig({ max_versions: 2 })],
  ];
  it.each(v2Calls)(
    'kv().%s on KV v1 throws UNSUPPORTED_BY_SERVER and changes nothing',
    async (_name, call) => {
      const kv1 = subject.root.kv1(one);
      for (const path of ['data/odd', 'metadata/odd']) await kv1.write(path, { n: 1 });
      // The first call looks up the version, and the second uses the cached result.
      const vault = subject.vault.withToken(subject.rootToken);
      for (const kv of [vault.kv(one), vault.kv(one)]) {
        const error = await failure(call(kv));
        expect(error).toMatchObject({
          code: 'UNSUPPORTED_BY_SERVER',
          message: notV2Message,
          retryable: false,
        });
      }
      expect(await kv1.list()).toEqual(['data/', 'metadata/']);
      for (const folder of ['data', 'metadata']) {
        expect(await kv1.list(folder)).toEqual(['odd']);
        expect(await kv1.read(`${folder}/odd`)).toEqual({ n: 1 });
      }
    },
  );

  const v1Calls: readonly [name: string, call: (kv: Kv1) => Promise<unknown>][] = [
    ['read', kv => kv.read('s')],
    ['write', kv => kv.write('s', { n: 1 })],
    ['write to a path of version 2', kv => kv.write('metadata/s', { n: 1 })],
    ['write to the settings of version 2', kv => kv.write('config', { max_versions: 3 })],
    ['delete', kv => kv.delete('s')],
    ['delete at a path of version 2', kv => kv.delete('metadata/kept')],
    ['list', kv => kv.list()],
    ['list a folder', kv => kv.list('folder')],
    ['list a folder of version 2', kv => kv.list('metadata')],
  ];
  it.each(v1Calls)(
    'kv1().%s on KV v2 throws UNSUPPORTED_BY_SERVER and changes nothing',
    async (_name, call) => {
      await subject.root.kv(two).write('kept', { n: 1 });
      const error = await failure(call(subject.root.kv1(two)));
      expect(error.code).toBe('UNSUPPORTED_BY_SERVER');
      expect(error.message).toMatch(/version 2.*; use vault\.kv\b/);
      expect(await subject.root.kv(two).list()).toEqual(['kept']);
      expect((await subject.root.kv(two).readConfig()).max_versions).toBe(0);
    },
  );

  it('is detected with one version lookup per client and mount, and none for a successful read', async () => {
    const routes: string[] = [];
    const vault = subject.connect({
      token: subject.rootToken,
      onEvent: event => event.type === 'response' && routes.push(event.route),
    });
    await subject.root.kv(two).write('kept', { n: 1 });
    await vault.kv(two).read('kept');
    await vault.kv(two).readMetadata('kept');
    expect(routes).toEqual(['GET /{+kv2}/data/{+path}', 'GET /{+kv2}/metadata/{+path}']);
    routes.length = 0;
    await Promise.all(['a', 'b', 'c'].map(name => vault.kv(two).write(name, { name })));
    await vault.kv(two).delete('a');
    await responseError('NOT_FOUND', vault.kv(two).read('none'));
    await vault.kv1(one).write('plain', { n: 1 });
    expect(routes.filter(route => route.startsWith('GET /sys/'))).toHaveLength(1);
    for (const name of ['a', 'b', 'c']) await vault.kv(two).deleteMetadata(name);
    await vault.kv1(one).delete('plain');
  });

  it('is detected for kv1(), and no longer for kv(), after the engine is upgraded to KV v2', async () => {
    const mount = unique('upgraded');
    const { root } = subject;
    await root.sys.mounts.enable(mount, { type: 'kv' });
    await root.kv1(mount).write('s', { n: 1 });
    expect((await failure(root.kv(mount).write('s', { n: 1 }))).message).toBe(notV2Message);
    await root.sys.mounts.tune(mount, { options: { version: '2' } });
    await subject.eventually('the engine is upgraded', async () => {
      return await root
        .kv(mount)
        .readConfig()
        .then(
          () => true,
          () => false,
        );
    });
    expect((await root.kv(mount).write('s', { n: 2 })).version).toBeGreaterThan(0);
    for (const path of ['s', 'config']) {
      const error = await failure(root.kv1(mount).write(path, { n: 2 }));
      expect(error.code).toBe('UNSUPPORTED_BY_SERVER');
    }
    expect((await root.kv(mount).read('s')).data).toEqual({ n: 2 });
  });

  it('is detected with a write-only token, and the check does not use up a token with num_uses: 1', async () => {
    const policy = unique('writer');
    await subject.root.sys.policies.write(policy, `path "+/data/s" { capabilities = ["create", "update"] }`);
    const request = { policies: [policy], no_default_policy: true, ttl: '10m' };
    const { client_token: once } = await subject.root.auth.token.create({ ...request, num_uses: 1 });
    expect((await subject.vault.withToken(once).kv(two).write('s', { n: 1 })).version).toBeGreaterThan(0);
    const { client_token } = await subject.root.auth.token.create(request);
    expect((await failure(subject.vault.withToken(client_token).kv(one).write('s', { n: 1 }))).message).toBe(
      notV2Message,
    );
    await subject.root.kv(two).deleteMetadata('s');
  });

  it('is not reported if the token cannot look up the mount: the write throws PERMISSION_DENIED', async () => {
    const { client_token } = await subject.root.auth.token.create({ policies: ['default'], ttl: '10m' });
    await responseError(
      'PERMISSION_DENIED',
      subject.vault.withToken(client_token).kv(two).write('s', { n: 1 }),
    );
  });
});
