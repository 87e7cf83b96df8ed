import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import type { VaultClient } from '../../../src/client.ts';
import { appRole, openSession } from '../../../src/index.ts';
import { validateLayers } from '../../../src/secrets/config/validate-layers.ts';
import {
  Kv2,
  LeaseSet,
  loadConfig,
  moveFolder,
  patchMetadata,
  readFolder,
  watchSecret,
} from '../../../src/secrets/index.ts';
import { walkFolders } from '../../../src/secrets/kv/walk-folders.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from '../session/scripted-server.ts';
import { kvOnFake } from './kv-on-fake.ts';

it.each<[string, (vault: VaultClient) => Promise<unknown>]>([
  ['path: must not be empty', vault => watchSecret(vault, 'kv', '', () => {})],
  ['onChange: must be a function', vault => watchSecret(vault, 'kv', 'app', undefined as never)],
  ['issue: must be a path or a function', vault => new LeaseSet(vault).issue({} as never)],
  ['data: must be an object', vault => vault.kv1('kv').write('app', 'text' as never)],
  ['patch: must be an object of settings', vault => patchMetadata(vault, 'kv', 'app', [] as never)],
  ['from: must be { mount, path }', vault => moveFolder(vault, { from: 'kv/a', to: 'kv/b' } as never)],
  [
    'signal: must be an AbortSignal',
    vault => watchSecret(vault, 'kv', 'app', () => {}, { signal: new AbortController() as never }),
  ],
])('invalid input is rejected with "%s"', async (message, call) => {
  const { vault } = await kvOnFake('1');
  await expect(call(vault)).rejects.toThrow(message);
});

it('moveFolder detects a mistyped folder without permission to read a secret of that name', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET kv/data/typo', [403, { errors: ['permission denied'] }]);
  const move = { from: { mount: 'kv', path: 'typo' }, to: { mount: 'kv', path: 'new' } };
  await expect(moveFolder(vault, move)).rejects.toThrow('holds no secret, and neither does the target');
});

it('validateLayers names an unknown field, and never a value', async () => {
  const layers = [{ secret: 'kv/app', value: { pasword: 'canary' } }];
  const unknown = await failure(validateLayers(z.object({}).strict(), layers));
  expect(unknown.message).toContain('pasword');
  const valueInPath = z.object({}).refine(() => false, { path: ['canary'] });
  const refined = await failure(validateLayers(valueInPath, layers));
  expect(unknown.message + refined.message).not.toContain('canary');
});

it('loadConfig rejects a path if the server reports a mount that is not its prefix', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET sys/internal/ui/mounts/kv/app', [200, { data: { type: 'kv', path: 'other/' } }]);
  await expect(loadConfig(vault, { from: 'kv/app', schema: z.object({}) })).rejects.toThrow(
    'must be a mount and the path of a secret',
  );
});

it('readConfig does not mistake a KV v1 secret for the KV v2 configuration', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET kv/config', [200, { data: { a: 1 } }]);
  await expect(vault.kv('kv').readConfig()).rejects.toThrow('not a KV engine of version 2');
});

it('a KV v2 write that lands on a KV v1 mount throws, and says where the data was stored', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('POST kv/data/app', [200, {}]);
  await expect(vault.kv('kv').write('app', { a: 2 })).rejects.toThrow('stored there below "data/"');
});

it("moveFolder throws the server's error if it cannot check whether an empty folder is a secret", async () => {
  const { vault, overrides } = await kvOnFake('1');
  overrides.set('GET kv/typo', [400, { errors: ['out of order'] }]);
  const move = { from: { mount: 'kv', path: 'typo' }, to: { mount: 'kv', path: 'new' } };
  await expect(moveFolder(vault, move)).rejects.toThrow('out of order');
});

it('readFolder throws PERMISSION_DENIED at a denied secret', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET kv/data/app', [403, { errors: ['permission denied'] }]);
  expect((await failure(readFolder(vault, 'kv').next())).code).toBe('PERMISSION_DENIED');
});

it('walkFolders reports a folder without a name, and walks a duplicate folder once', async () => {
  const list = async (folder: string) => (folder === '' ? ['/', 'a/', 'a/'] : ['b']);
  const onError = vi.fn();
  const paths: string[] = [];
  for await (const path of walkFolders('', { onError }, list)) paths.push(path);
  expect(paths).toEqual(['a/b']);
  expect(onError.mock.calls).toEqual([[expect.objectContaining({ code: 'INVALID_INPUT' }), '/']]);
});

it('moveFolder rethrows an unexpected error, and keeps the source', async () => {
  const { vault } = await kvOnFake('2');
  await vault.kv('kv').write('old/app', { a: 1 });
  const bug = new RangeError('a bug');
  vi.spyOn(Kv2.prototype, 'write').mockRejectedValue(bug);
  const move = { from: { mount: 'kv', path: 'old' }, to: { mount: 'kv', path: 'new' } };
  await expect(moveFolder(vault, move)).rejects.toBe(bug);
  expect((await vault.kv('kv').get('old/app')).data).toEqual({ a: 1 });
});

it('vault.secrets throws SESSION_CLOSED if the session closed before the version lookup', async () => {
  const server = new ScriptedServer(new VirtualClock());
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  const session = await openSession(server.client(), method);
  await session.close();
  expect((await failure(session.vault.secrets('secret').get('app'))).code).toBe('SESSION_CLOSED');
});
