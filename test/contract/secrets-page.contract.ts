// @module-tag heavy

import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { transit } from '../../src/engines/index.ts';
import { isVaultError, type Kv2, type VaultClient } from '../../src/index.ts';
import { runProgram } from '../interop/libraries/manual-reader.ts';
import { clientWith, policyOf } from '../unit/policy/policy-helpers.ts';
import { responseError } from './errors.ts';
import { sharedNode, unique } from './shared.ts';

type TryLock = (kv: Kv2, path: string) => Promise<(() => Promise<unknown>) | undefined>;

const recipe = readFileSync(new URL('../../examples/recipes/kv-lock.ts', import.meta.url), 'utf8');
const [, program = ''] = /^export (.*)/ms.exec(recipe) ?? [];
const { code } = transformSync(program, { loader: 'ts' });
const tryLock: TryLock = new Function('isVaultError', `${code}; return tryLock;`)(isVaultError);

const mount = unique('kv2');
let root: VaultClient;
let kv: Kv2;
beforeAll(async () => {
  ({ root } = await sharedNode());
  await root.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
  kv = root.kv(mount);
});

async function acquire(path: string, engine: Kv2 = kv): Promise<() => Promise<unknown>> {
  const release = await tryLock(engine, path);
  if (release === undefined) throw new Error('the lock is held');
  return release;
}

describe('the KV lock example in examples/recipes/kv-lock.ts', () => {
  it('excludes other callers until it is released, and needs only the create, read and update capabilities', async () => {
    const path = unique('lock');
    const limited = (await clientWith(root, policyOf(`${mount}/data/${path} create read update`))).kv(mount);
    for (let round = 0; round < 2; round++) {
      const release = await acquire(path, limited);
      expect(await tryLock(limited, path)).toBeUndefined();
      await release();
    }
  });

  it('is acquired by exactly one of several concurrent callers, both on first use and after a release', async () => {
    const path = unique('lock');
    for (let round = 0; round < 2; round++) {
      const results = await Promise.all([1, 2, 3, 4].map(() => tryLock(kv, path)));
      const winners = results.filter(release => release !== undefined);
      expect(winners).toHaveLength(1);
      await winners[0]?.();
    }
  });

  it('cannot be released by a former owner', async () => {
    const path = unique('lock');
    const releaseFormer = await acquire(path);
    await kv.write(path, { owner: null });
    const release = await acquire(path);
    await responseError('CHECK_AND_SET_FAILED', releaseFormer());
    expect(await tryLock(kv, path)).toBeUndefined();
    await release();
  });

  it('can be recreated with cas: 0 after deleteMetadata, but not after a soft delete', async () => {
    const path = unique('lock');
    await acquire(path);
    await kv.delete(path);
    await responseError('CHECK_AND_SET_FAILED', kv.write(path, { owner: 'next' }, { cas: 0 }));
    await kv.deleteMetadata(path);
    expect(await kv.write(path, { owner: 'next' }, { cas: 0 })).toMatchObject({ version: 1 });
  });
});

it('a Date in a KV secret is read back as an ISO string', async () => {
  const path = unique('s');
  await kv.write(path, { at: new Date(0) });
  expect((await kv.get(path)).data).toEqual({ at: '1970-01-01T00:00:00.000Z' });
});

it('a soft-deleted secret is NOT_FOUND for get, but readMetadata and list find it', async () => {
  const path = unique('s');
  await responseError('NOT_FOUND', kv.readMetadata(path));
  await kv.write(path, { n: 1 });
  await kv.delete(path);
  await responseError('NOT_FOUND', kv.get(path));
  expect(await kv.readMetadata(path)).toMatchObject({ current_version: 1 });
  expect(await kv.list()).toContain(path);
});

/** Runs a program of docs/secrets.md with `folder` in place of `app`, and returns what it logs. */
async function runIn(folder: string, words: string): Promise<unknown[][]> {
  const logged: unknown[][] = [];
  await runProgram('secrets', words, {
    given: { vault: root, console: { log: (...values: unknown[]) => logged.push(values) } },
    edits: [
      [/'secret'/g, `'${mount}'`],
      [/'app\b/g, `'${folder}`],
    ],
  });
  return logged;
}

describe('the versions and folders of docs/secrets.md', () => {
  it.for([false, true])('the check-and-set program writes a secret (deleted before: %s)', async isDeleted => {
    const folder = unique('s');
    await kv.write(`${folder}/db`, { user: 'app' });
    if (isDeleted) await kv.delete(`${folder}/db`);
    await runIn(folder, 'cas: metadata.version');
    expect((await kv.get(`${folder}/db`)).data).toEqual({ ...(!isDeleted && { user: 'app' }), port: 5432 });
  });

  it('the eleventh write removes the first version, unless max_versions is higher', async () => {
    const [usual, longer] = [unique('s'), unique('s')];
    await kv.writeMetadata(longer, { max_versions: 50 });
    for (let n = 1; n <= 11; n++) for (const path of [usual, longer]) await kv.write(path, { n });
    await responseError('NOT_FOUND', kv.get(usual, { version: 1 }));
    expect((await kv.get(usual, { version: 2 })).data).toEqual({ n: 2 });
    expect((await kv.get(longer, { version: 1 })).data).toEqual({ n: 1 });
  });

  it('the rollback writes an earlier version as the newest, even if the secret is deleted', async () => {
    const folder = unique('f');
    for (let n = 1; n <= 4; n++) await kv.write(`${folder}/db`, { n });
    await kv.delete(`${folder}/db`);
    await runIn(folder, 'current_version');
    expect(await kv.get(`${folder}/db`)).toMatchObject({ data: { n: 3 }, metadata: { version: 5 } });
  });

  it('a folder is read and deleted with its subfolders, and a folder with a longer name stays', async () => {
    const folder = unique('f');
    const paths = [`${folder}/db`, `${folder}/mail/smtp`] as const;
    for (const path of [...paths, ...paths, `${folder}s/db`]) await kv.write(path, { word: 'a' });
    expect(await runIn(folder, 'readFolder(')).toEqual([[paths], ...paths.map(path => [path, ['word']])]);

    await runIn(folder, '.delete(path)');
    expect(await runIn(folder, 'readFolder(')).toEqual([[paths]]);
    expect((await kv.get(paths[0], { version: 1 })).data).toEqual({ word: 'a' });
    expect((await kv.get(`${folder}s/db`)).data).toEqual({ word: 'a' });
  });
});

it('docs/engines.md moves every version of a transit key, and its two settings cannot be undone', async () => {
  const [old, fresh] = [unique('transit'), unique('transit')];
  for (const path of [old, fresh]) await root.sys.mounts.enable(path, { type: 'transit' });
  const [from, to] = [transit(root, old), transit(root, fresh)];
  await from.keys.create('orders', { auto_rotate_period: '24h' });
  const ciphertext = await from.encrypt('orders', 'in an old database backup');
  await from.keys.rotate('orders');
  await runProgram('engines', 'keys.restore', {
    given: { vault: root, target: root },
    edits: [
      [/transit\(vault/, `$&, '${old}'`],
      [/transit\(target/, `$&, '${fresh}'`],
    ],
  });
  expect(await to.decryptText('orders', ciphertext)).toBe('in an old database backup');
  for (const path of [old, fresh]) {
    await root.write(`${path}/keys/orders/config`, { exportable: false, allow_plaintext_backup: false });
    expect(await transit(root, path).keys.read('orders')).toMatchObject({
      latest_version: 2,
      auto_rotate_period: 0,
      exportable: true,
      allow_plaintext_backup: true,
    });
  }
});
