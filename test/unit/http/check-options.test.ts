import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { removeNode } from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { scriptedTransport } from './scripted-transport.ts';

function open() {
  const transport = scriptedTransport({ body: { data: { version: 1, options: { version: '2' } } } });
  return { vault: new VaultClient({ address: 'http://node1:8200', transport }), sent: transport.sent };
}

/** The calls of a script without a type check. */
// biome-ignore lint/suspicious/noExplicitAny: The table passes what the types forbid.
type Call = (vault: any) => unknown;

const { signal } = new AbortController();

describe('a mistake that would lose or expose data', () => {
  it.each<[string, Call]>([
    [
      'cass: is not an option of kv.write; did you mean "cas"?',
      vault => vault.kv('secret').write('app', {}, { cass: 0 }),
    ],
    ['did you mean "cas"?', vault => vault.kv('secret').write('app', {}, { CAS: 0 })],
    ['did you mean "versions"?', vault => vault.kv('secret').delete('app', { Versions: [1] })],
    ['dry_run: is not an option', vault => vault.kv('secret').deleteMetadata('app', { dry_run: true })],
    ['wrapTtl: is not an option', vault => vault.kv('secret').get('app', { wrapTtl: '5m' })],
    ['namespace: is not an option', vault => vault.kv('secret').write('app', {}, { namespace: 'team' })],
    ['kv.write: has one argument too many', vault => vault.kv('secret').write('app', {}, {}, { cas: 0 })],
    ['kv.patch: has one argument too many', vault => vault.kv('secret').patch('app', {}, {}, { cas: 1 })],
    [
      'kv.delete: has one argument too many',
      vault => vault.kv('secret').delete('app', {}, { versions: [1] }),
    ],
    ['vault.kv: has one argument too many', vault => vault.kv('secret', { namespace: 'team' })],
    ['did you mean "wrapTtl"?', vault => vault.read('secret/data/app', {}, { WrapTTL: '5m' })],
    ['wrap-ttl: has no effect here', vault => vault.read('secret/data/app', { 'wrap-ttl': '5m' })],
    ['planOnly: has no effect here', vault => vault.delete('secret/metadata/app', { planOnly: true })],
    ['dry_run: has no effect here', vault => vault.delete('secret/metadata/app', { dry_run: true })],
    ['cas: has no effect here', vault => vault.delete('secret/metadata/app', { cas: 1 })],
    ['signal: is an option, not a field', vault => vault.write('sys/rotate', { signal })],
    ['"query"', vault => vault.send({ route: 'GET /secret/data/app', params: { version: 1 } })],
    ['did you mean "planOnly"?', vault => removeNode(vault, 'node2', { plan: true } as never)],
    ['token: cannot be assigned', vault => Object.assign(vault, { token: 'other' }).sys.mounts.list()],
    ['namespace: cannot be assigned', vault => Object.assign(vault, { namespace: 'team' }).sys.mounts.list()],
  ])('is rejected before any request: %s', async (text, call) => {
    const { vault, sent } = open();
    const error = await failure((async () => await call(vault))());
    expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringContaining(text) });
    expect(sent).toEqual([]);
  });
});

it('the data of a request may have the name of an option', async () => {
  const { vault, sent } = open();
  await vault.kv('secret').write('app', { dry_run: true });
  await vault.write('plugin/sync', { dry_run: true, wrap_ttl: '1m' });
  await vault.send({ route: 'DELETE /plugin/sync', query: { dry_run: true } });
  expect(sent.filter(({ path }) => !path.includes('/sys/')).map(({ method }) => method)).toEqual([
    'POST',
    'POST',
    'DELETE',
  ]);
});

it("a client accepts the fake's clientOptions, also spread into other options", async () => {
  const { clientOptions } = createFakeVault();
  await new VaultClient(clientOptions).kv('secret').write('app', { a: 'b' });
  const vault = new VaultClient({ ...clientOptions, timeoutMs: 1000 });
  expect((await vault.kv('secret').get('app')).data).toEqual({ a: 'b' });
});
