import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  identity,
  leases,
  namespaces,
  parseTransitValue,
  passwordPolicies,
  plugins,
  quotas,
  remount,
  transit,
} from '../../../src/engines/index.ts';
import { listFolder, moveFolder, readSubkeys, watchSecret } from '../../../src/secrets/index.ts';

const transport = vi.fn();
const vault = new VaultClient({ address: 'http://127.0.0.1', transport });
const from = { mount: 'secret', path: 'a' };

it.each<[string, () => unknown]>([
  ['vault', () => transit({} as never)],
  ['name', () => transit(vault).encrypt('a/b', 'a')],
  ['plaintext', () => transit(vault).encrypt('k', '\ud800')],
  ['associatedData', () => transit(vault).encrypt('k', 'a', { associatedData: 'b' } as never)],
  ['ciphertext', () => transit(vault).decrypt('k', 'never encrypted')],
  ['items', () => transit(vault).encryptMany('k', 'one string').next()],
  [
    'items[0].plaintext',
    () =>
      transit(vault)
        .encryptMany('k', [null as never])
        .next(),
  ],
  ['value', () => parseTransitValue('vault:v1:!')],
  ['canonical_id', () => identity(vault).entityAliases.write({ name: 'a', mount_accessor: 'b' } as never)],
  ['prefix', () => leases(vault).revokeForce('/')],
  ['timeoutMs', () => namespaces(vault).delete('a', { timeoutMs: -1 })],
  ['rules[0].charset', () => passwordPolicies(vault).write('a', { length: 8, rules: [{ charset: 'a\n' }] })],
  ['type', () => plugins(vault).read({ type: 'secrets' as never, name: 'kv' })],
  ['sha256', () => plugins(vault).register({ type: 'auth', name: 'a', command: 'a', sha256: 'abc' })],
  ['path', () => quotas(vault).writeRateLimit('a', { rate: 1 } as never)],
  ['interval', () => quotas(vault).writeRateLimit('a', { rate: 1, path: '', interval: '100ms' })],
  ['to', () => remount(vault, { from: 'a', to: '' })],
  ['concurrency', () => listFolder(vault, 'secret', '', { concurrency: 0 })],
  ['from', () => moveFolder(vault, { from: { mount: 'old' } as never, to: from })],
  ['to.path', () => moveFolder(vault, { from, to: { ...from, path: 'b/../a' } })],
  ['depth', () => readSubkeys(vault, 'secret', 'a', { depth: -1 })],
  ['intervalMs', () => watchSecret(vault, { mount: 'secret', path: 'a', onChange() {} }, { intervalMs: 0 })],
])('an engine call rejects a bad value for parameter "%s" before any request', async (where, call) => {
  await expect(async () => await call()).rejects.toMatchObject({ code: 'INVALID_INPUT', where });
  expect(transport).not.toHaveBeenCalled();
});
