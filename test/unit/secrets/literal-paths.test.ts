import { inspect } from 'node:util';
import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import type { VaultClient } from '../../../src/index.ts';
import { loadConfig, patchMetadata, readSubkeys, secretCache } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

const schema = z.unknown();

it.each<[string, (vault: VaultClient, name: string) => Promise<unknown>]>([
  ['read', (vault, name) => vault.read(`secret/data/${name}`)],
  ['kv.get', (vault, name) => vault.kv('secret').get(name, { version: 1 })],
  ['kv.read', (vault, name) => vault.kv('secret').read(name)],
  ['kv.patch', (vault, name) => vault.kv('secret').patch(name, { a: 1 })],
  ['kv.readMetadata', (vault, name) => vault.kv('secret').readMetadata(name)],
  ['kv1.read', (vault, name) => vault.kv1('one').read(name)],
  ['secrets.get on KV v1', (vault, name) => vault.secrets('one').get(name)],
  ['secrets.get on KV v2', (vault, name) => vault.secrets('secret').get(name)],
  ['readSubkeys', (vault, path) => readSubkeys(vault, 'secret', path)],
  ['patchMetadata', (vault, path) => patchMetadata(vault, 'secret', path, { max_versions: 1 })],
  ['a cached read', (vault, name) => secretCache(vault).kv('secret').get(name)],
  ['loadConfig', (vault, name) => loadConfig(vault, { from: `secret/${name}`, schema })],
])('the NOT_FOUND of %s says that paths are literal, only for one that looks like a URL', async (_, read) => {
  const { root } = hookedFake();
  await root.sys.mounts.enable('one', { type: 'kv' });
  for (const name of ['app?version=canary', 'ada%40example.com']) {
    const error = await failure(read(root, name));
    expect([error.code, error.message]).toEqual(['NOT_FOUND', expect.stringContaining('paths are literal')]);
    expect(inspect(error)).not.toMatch(/canary|KV v1/);
  }
  for (const name of ['ada@example.com', '10%off'])
    expect((await failure(read(root, name))).message).not.toContain('literal');
});

it("loadConfig's PERMISSION_DENIED does not show the query of a path", async () => {
  const { root } = hookedFake();
  const { client_token } = await root.auth.token.create({ policies: ['default'] });
  const error = await failure(
    loadConfig(root.withToken(client_token), { from: 'secret/a?b=canary', schema }),
  );
  expect(error.code).toBe('PERMISSION_DENIED');
  expect(inspect(error)).not.toContain('canary');
});

it.each([
  ['secret/data/app', [/secret\/data\/app.*without the "data\/"/]],
  ['team/data/data/app', [/without the "data\/"/]],
  ['secret/app?version=1', [/secret\/app\?\[not shown\].*paths are literal/]],
  ['secret/ada%40example.com', [/paths are literal/]],
  ['secret/absent', []],
  ['secret/team/data/absent', []],
  ['team/data/absent', []],
  ['secret/data/present', []],
  ['secret/present?', []],
])(
  'loadConfig warns once of an optional path, if it is missing and looks like a URL: %s',
  async (path, warnings) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    const { root } = hookedFake();
    await root.sys.mounts.enable('team/data', { type: 'kv-v2' });
    for (const name of ['app', 'data/present', 'present?']) await root.kv('secret').write(name, { a: 1 });
    const onError = vi.fn();
    const config = await loadConfig(root, { from: { path, optional: true }, schema, onError });
    await config.check();
    expect(warn.mock.calls.flat()).toEqual(warnings.map(pattern => expect.stringMatching(pattern)));
    expect([config.health().state, onError.mock.calls]).toEqual(['fresh', []]);
  },
);

it('loadConfig accepts a mocked mount lookup that leaves out the namespace', async () => {
  const { fake, root } = hookedFake();
  await root.sys.mounts.enable('team/kv', { type: 'kv' });
  await root.write('team/kv/app', { a: 1 });
  fake.faults
    .on({ path: 'sys/internal/ui/mounts/team/kv/app' })
    .respond(200, { data: { type: 'kv', path: 'kv/' } });
  expect((await loadConfig(root, { from: 'team/kv/app', schema })).current).toEqual({ a: 1 });
});
