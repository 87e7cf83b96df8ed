import { expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { copyFolder, LeaseSet, moveFolder, patchMetadata, secretCache } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { kvOnFake } from './kv-on-fake.ts';

/** The options are those of a script without a type check. */
type Call = (vault: VaultClient, options: never) => unknown;

const from = { mount: 'kv', path: 'old' };
const to = { mount: 'kv', path: 'new' };

const get: Call = (vault, options) => vault.kv('kv').get('app', options);
const write: Call = (vault, options) => vault.kv('kv').write('app', { camelCase: 1 }, options);
const cacheHit: Call = async (vault, options) => {
  await using cache = secretCache(vault);
  await cache.kv('kv').get('app');
  expect((await cache.kv('kv').get('app', options)).from).toBe('cache');
};
const copy: Call = (vault, plan) => copyFolder(vault, { from, to, ...(plan as object) });

it.each<[string, Call]>([
  [
    'kv.writeMetadata: the field "customMetadata" has no effect',
    vault => vault.kv('kv').writeMetadata('app', { customMetadata: {} } as never),
  ],
  [
    'patchMetadata: the field "customMetadata" has no effect',
    vault => patchMetadata(vault, 'kv', 'app', { customMetadata: {} } as never),
  ],
])('a request is still sent, with the warning %s', async (warning, call) => {
  const { vault } = await kvOnFake('2');
  const warnings = captureWarnings();
  await call(vault, undefined as never);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

it.each<[string, string, Call, unknown]>([
  ['kv.get', 'options', get, [1]],
  ['a cache hit', 'options', cacheHit, 0],
  ['kv.get', 'token', get, { token: 'other' }],
  ['a cache hit', 'token', cacheHit, { token: 'other' }],
  ['a cache hit', 'namespace', cacheHit, { namespace: 'team' }],
  ['copyFolder', 'to.token', copy, { to: { ...to, token: 'other' } }],
  ['copyFolder', 'from.vault', copy, { from: { ...from, vault: {} } }],
  ['kv.write', 'options', write, { options: { cas: 1 } }],
  ['kv.writeMetadata', 'request', (vault, metadata) => vault.kv('kv').writeMetadata('app', metadata), 5],
  [
    'moveFolder',
    'to.dryRun',
    (vault, place) => moveFolder(vault, { from, to: place }),
    { ...to, dryRun: true },
  ],
  ['leases.onEvent', 'listener', async (vault, type) => new LeaseSet(vault).onEvent(type), 'renewed'],
])('%s rejects a wrong "%s"', async (_, where, call, given) => {
  const { vault } = await kvOnFake('2');
  expect(await failure(Promise.resolve(call(vault, given as never)))).toMatchObject({ where });
});

it("a LeaseSet emits the server's warning about new credentials, but not about a renewal", async () => {
  const { vault, clock, overrides } = await kvOnFake('2');
  const lease = { data: {}, lease_id: 'queue/creds/app/1', lease_duration: 60, renewable: true };
  overrides.set('GET queue/creds/app', [200, { ...lease, warnings: ['on issue'] }]);
  overrides.set('POST sys/leases/renew', [200, { ...lease, warnings: ['on renewal'] }]);
  const warnings = captureWarnings();
  const events: string[] = [];
  const leases = new LeaseSet(vault, { onEvent: ({ type }) => events.push(type) });
  onTestFinished(() => leases.close({ revoke: false }));
  await leases.issue('queue/creds/app');
  await clock.advance(50_000);
  expect(events).toContain('renewed');
  expect(warnings).toEqual(['leases.issue: the server warns: on issue']);
  await leases.close({ revoke: false });
  expect(events.filter(type => type.startsWith('revoke'))).toEqual([]);
});
