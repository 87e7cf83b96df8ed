import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { VaultClient } from '../../../src/client.ts';
import { abortable } from '../../../src/core/wait.ts';
import { appRole, openSession, VaultError } from '../../../src/index.ts';
import type { CallOptions } from '../../../src/routes.ts';
import { validateLayers } from '../../../src/secrets/config/validate-layers.ts';
import {
  LeaseSet,
  loadConfig,
  moveFolder,
  patchMetadata,
  readFolder,
  readSubkeys,
  watchSecret,
} from '../../../src/secrets/index.ts';
import { Kv2 } from '../../../src/secrets/kv/kv2.ts';
import { walkFolders } from '../../../src/secrets/kv/walk-folders.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { ScriptedServer } from '../session/scripted-server.ts';
import { kvOnFake } from './kv-on-fake.ts';

it.each<[string, (vault: VaultClient) => Promise<unknown>]>([
  ['path: must not be empty', vault => watchSecret(vault, { mount: 'kv', path: '', onChange() {} })],
  ['onChange: must be a function', vault => watchSecret(vault, { mount: 'kv', path: 'app' } as never)],
  ['issue: must be a path or a function', vault => new LeaseSet(vault).issue({} as never)],
  ['data: must be an object', vault => vault.kv1('kv').write('app', 'text' as never)],
  ['patch: must be an object of settings', vault => patchMetadata(vault, 'kv', 'app', [] as never)],
  ['from: must be { mount, path }', vault => moveFolder(vault, { from: 'kv/a', to: 'kv/b' } as never)],
  [
    'signal: must be an AbortSignal',
    vault =>
      watchSecret(
        vault,
        { mount: 'kv', path: 'app', onChange() {} },
        { signal: new AbortController() as never },
      ),
  ],
])('a KV or lease function rejects an invalid argument with the message "%s"', async (message, call) => {
  const { vault } = await kvOnFake('1');
  await expect(call(vault)).rejects.toThrow(message);
});

it.each([null, 'text'])('KV writes reject %j as their data', async data => {
  const { vault } = await kvOnFake('2');
  await expect(vault.kv('kv').write('app', data as never)).rejects.toThrow('data: must be an object');
  await expect(vault.kv1('kv').write('app', data as never)).rejects.toThrow('data: must be an object');
  await expect(patchMetadata(vault, 'kv', 'app', data as never)).rejects.toThrow('patch: must be an object');
});

describe('a KV call sends nothing', () => {
  type KvCall = (vault: VaultClient, options: never) => Promise<unknown>;
  const reads: [string, KvCall][] = [
    ['kv1.read', (vault, options) => vault.kv1('kv').read('app', options)],
    ['kv1.list', (vault, options) => vault.kv1('kv').list('', options)],
    ['kv.read', (vault, options) => vault.kv('kv').read('app', options)],
    ['kv.list', (vault, options) => vault.kv('kv').list('', options)],
    ['kv.readMetadata', (vault, options) => vault.kv('kv').readMetadata('app', options)],
    ['kv.readConfig', (vault, options) => vault.kv('kv').readConfig(options)],
    ['secrets.get', (vault, options) => vault.secrets('kv').get('app', options)],
  ];
  const write: KvCall = (vault, options) => vault.kv('kv').write('app', {}, options);
  const writeV1: KvCall = (vault, options) => vault.kv1('kv').write('app', {}, options);
  const changes: [string, KvCall][] = [
    ['kv1.write', writeV1],
    ['kv1.delete', (vault, options) => vault.kv1('kv').delete('app', options)],
    ['kv.write', write],
    ['kv.delete', (vault, options) => vault.kv('kv').delete('app', options)],
    ['kv.deleteMetadata', (vault, options) => vault.kv('kv').deleteMetadata('app', options)],
  ];

  async function outcomeOf(call: KvCall, options: unknown): Promise<unknown> {
    const transport = scriptedTransport({ status: 204 });
    const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport });
    return [(await failure(call(vault, options as never))).code, transport.sent];
  }

  it.each([...reads, ...changes])('if %s gets a version number in place of its options', async (_, call) => {
    expect(await outcomeOf(call, 2)).toEqual(['INVALID_INPUT', []]);
  });

  it.each<[string, KvCall]>([...reads, ['kv.write', write]])('if %s gets wrapTtl', async (_, call) => {
    expect(await outcomeOf(call, { wrapTtl: '5m' })).toEqual(['INVALID_INPUT', []]);
  });

  it.each<[string, KvCall, object]>([
    ['kv1.write gets cas', writeV1, { cas: 0 }],
    ['kv.write gets cas in upper case', write, { CAS: 0 }],
  ])('if %s, which would have no effect', async (_, call, options) => {
    expect(await outcomeOf(call, options)).toEqual(['INVALID_INPUT', []]);
  });
});

it.each<[string, (vault: VaultClient) => Promise<unknown>]>([
  ['kv1.read', vault => vault.kv1('kv').read('app')],
  ['readSubkeys', vault => readSubkeys(vault, 'kv', 'app')],
])('%s throws PROTOCOL for a response without data', async (_, call) => {
  const { vault, overrides } = await kvOnFake('2');
  for (const path of ['app', 'subkeys/app?version=0&depth=0'])
    overrides.set(`GET kv/${path}`, [200, { warnings: null }]);
  expect((await failure(call(vault))).code).toBe('PROTOCOL');
});

it('moveFolder throws "holds no secret" for a nonexistent source folder, even if reading that path is denied', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET kv/data/typo', [403, { errors: ['permission denied'] }]);
  const move = { from: { mount: 'kv', path: 'typo' }, to: { mount: 'kv', path: 'new' } };
  await expect(moveFolder(vault, move)).rejects.toThrow('holds no secret, and neither does the target');
});

it('config validation (validateLayers) names an unknown field in its error, but never a secret value', async () => {
  const layers = [{ secret: 'kv/app', value: { pasword: 'canary' } }];
  const unknown = await failure(validateLayers(z.object({}).strict(), layers));
  expect(unknown.message).toContain('pasword');
  const valueInPath = z.object({}).refine(() => false, { path: ['canary'] });
  const refined = await failure(validateLayers(valueInPath, layers));
  expect(unknown.message + refined.message).not.toContain('canary');
});

it("loadConfig rejects a secret's path if the mount that the server reports for it is not a prefix of that path", async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET sys/internal/ui/mounts/kv/app', [200, { data: { type: 'kv', path: 'other/' } }]);
  await expect(loadConfig(vault, { from: 'kv/app', schema: z.object({}) })).rejects.toThrow(
    'must be a mount and the path of a secret',
  );
});

it('kv.readConfig throws if the response is a KV v1 secret named "config", not a KV v2 configuration', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET kv/config', [200, { data: { a: 1 } }]);
  await expect(vault.kv('kv').readConfig()).rejects.toThrow('not a KV engine of version 2');
});

it('a KV v2 write that lands on a KV v1 mount throws, and says where the data was stored', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('POST kv/data/app', [200, {}]);
  await expect(vault.kv('kv').write('app', { a: 2 })).rejects.toThrow('stored there below "data/"');
});

it("moveFolder throws the server's error from its check whether an empty source folder is really a secret", async () => {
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

it('walkFolders reports a listed key "/" to onError as INVALID_INPUT, and walks a folder that is listed twice only once', async () => {
  const list = async (folder: string) => (folder === '' ? ['/', 'a/', 'a/'] : ['b']);
  const onError = vi.fn();
  const paths: string[] = [];
  for await (const path of walkFolders('', { onError }, list)) paths.push(path);
  expect(paths).toEqual(['a/b']);
  expect(onError.mock.calls).toEqual([[expect.objectContaining({ code: 'INVALID_INPUT' }), '/']]);
});

it.each([
  ['an outage below the top folder', 'top/a/', new VaultError('SEALED', 'sealed')],
  ['a server error below the top folder', 'top/a/', new VaultError('SERVER_ERROR', '', { retryable: false })],
  ['a temporary denial', 'top/a/', new VaultError('PERMISSION_DENIED', 'denied', { retryable: true })],
  ['a denial of the top folder', 'top/', new VaultError('PERMISSION_DENIED', 'denied')],
])('walkFolders throws on %s, even if onError is set', async (_, failing, error) => {
  const list = (folder: string) => (folder === failing ? Promise.reject(error) : Promise.resolve(['a/']));
  await expect(walkFolders('top/', { onError() {} }, list).next()).rejects.toBe(error);
});

it('walkFolders passes timeoutMs and its abort signal to each list request, and obeys the concurrency option', async () => {
  const controller = new AbortController();
  const pending: CallOptions[] = [];
  const options = { concurrency: 2, timeoutMs: 500, signal: controller.signal };
  const walk = walkFolders('', options, async (folder, call) => {
    if (folder === '') return ['a/', 'b/', 'c/'];
    pending.push(call);
    return await abortable<string[]>({ signal: call.signal }, () => () => {});
  });
  const walking = failure(walk.next());
  await new VirtualClock().settle();
  controller.abort();
  expect((await walking).code).toBe('ABORTED');
  const calls = pending.map(({ signal, timeoutMs }) => ({ aborted: signal?.aborted, timeoutMs }));
  expect(calls).toEqual(Array(2).fill({ aborted: true, timeoutMs: 500 }));
});

it('moveFolder rethrows a non-Vault error from a write unchanged, and keeps the source secret', async () => {
  const { vault } = await kvOnFake('2');
  await vault.kv('kv').write('old/app', { a: 1 });
  const bug = new RangeError('a bug');
  vi.spyOn(Kv2.prototype, 'write').mockRejectedValue(bug);
  const move = { from: { mount: 'kv', path: 'old' }, to: { mount: 'kv', path: 'new' } };
  await expect(moveFolder(vault, move)).rejects.toBe(bug);
  expect((await vault.kv('kv').get('old/app')).data).toEqual({ a: 1 });
});

it('vault.secrets throws SESSION_CLOSED if the session closed before the KV engine version was looked up', async () => {
  const server = new ScriptedServer(new VirtualClock());
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  const session = await openSession(server.client(), method);
  await session.close();
  expect((await failure(session.vault.secrets('secret').get('app'))).code).toBe('SESSION_CLOSED');
});
