import { expect, it, vi } from 'vitest';
import { refusal } from './refusal.ts';
import { sharedNode, unique } from './shared.ts';

async function engine(version: string) {
  const { root } = await sharedNode();
  const mount = unique('any-kv');
  await root.sys.mounts.enable(mount, { type: 'kv', options: { version } });
  return { root, mount, secrets: root.secrets(mount) };
}

it.each([
  ['1', 'app/db', undefined],
  ['2', 'data/app/db', 1],
])(
  'vault.secrets writes, reads, lists and deletes in an engine of version %s',
  async (version, stored, numbered) => {
    const { root, mount, secrets } = await engine(version);
    await secrets.write('app/db', { user: 'ada' });
    const { data, metadata } = await secrets.get('app/db');
    expect([data, metadata?.version]).toEqual([{ user: 'ada' }, numbered]);
    expect(JSON.stringify((await root.read(`${mount}/${stored}`)).data)).toContain('ada');
    expect(await secrets.list()).toEqual(['app/']);
    await secrets.delete('app/db');
    await refusal('NOT_FOUND', secrets.get('app/db'));
  },
);

it('vault.secrets goes on after the engine was upgraded', async () => {
  const { root, mount, secrets } = await engine('1');
  await secrets.write('app', { user: 'ada' });
  await root.sys.mounts.tune(mount, { options: { version: '2' } });
  await vi.waitFor(() => root.read(`${mount}/data/app`), 30_000);
  await secrets.write('app', { user: 'bob' });
  expect(await secrets.get('app')).toMatchObject({ data: { user: 'bob' }, metadata: { version: 2 } });
});

it('vault.secrets is denied with a token that has no access to the mount', async () => {
  const { root, mount } = await engine('1');
  const { auth } = await root.write('auth/token/create', { policies: ['default'] });
  await refusal(
    'PERMISSION_DENIED',
    root.withToken(auth?.client_token).secrets(mount).write('app', { a: 1 }),
  );
  expect(await root.kv1(mount).list()).toEqual([]);
});
