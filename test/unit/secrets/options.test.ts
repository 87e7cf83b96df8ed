import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import type { VaultClient } from '../../../src/client.ts';
import {
  copyFolder,
  LeaseSet,
  listFolder,
  loadConfig,
  moveFolder,
  patchMetadata,
  secretCache,
  watchSecret,
} from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { kvOnFake } from './kv-on-fake.ts';

/** The options are those of a script without a type check. */
type Call = (vault: VaultClient, options: never) => unknown;

const schema = z.object({});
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
const issue: Call = async (vault, options) => {
  await using leases = new LeaseSet(vault);
  const response = { data: {}, lease_id: 'queue/creds/app/1', lease_duration: 3600, renewable: true };
  const request = vi.fn(async (_: object) => response as never);
  await leases.issue({ name: 'queue', issue: request }, options);
  expect(request.mock.calls[0]?.[0]).toMatchObject(options);
};

it.each<[string, Call]>([
  ['kv.get', get],
  ['secrets.delete', (vault, options) => vault.secrets('kv').delete('app', options)],
  ['a cache hit', cacheHit],
  [
    'the target of copyFolder',
    (vault, options) => copyFolder(vault, { from, to: { ...to, ...(options as object) } }),
  ],
])("%s rejects another Vault token, and accepts the client's own", async (_, call) => {
  const { vault: root } = await kvOnFake('2');
  const [own, other] = [await root.auth.token.create({}), await root.auth.token.create({})];
  const vault = root.withToken(own.client_token);
  await expect(call(vault, { token: other.client_token } as never)).rejects.toMatchObject({ where: 'token' });
  await call(vault, { token: own.client_token } as never);
});

it.each<[warning: string, Call, mistake: unknown, lookAlike: unknown]>([
  [
    'kv.get: a string in place of options has no effect; the call returns all fields',
    get,
    'a',
    { version: 1 },
  ],
  ['kv.write: "version" has no effect; to write only if', write, { version: 1 }, { cas: 2 }],
  [
    'cache.kv.get: "namespace" has no effect',
    cacheHit,
    { namespace: 'team' },
    { namespace: '', stale: true },
  ],
  [
    'secretCache: "stale" has no effect; pass it with the options of each read',
    (vault, options) => secretCache(vault, options).close(),
    { stale: true },
    { ttlMs: 1 },
  ],
  [
    'listFolder: "namespace" has no effect',
    (vault, options) => listFolder(vault, 'kv', '', options),
    { namespace: 'team' },
    { concurrency: 1 },
  ],
  ['copyFolder (to): "overwrite" has no effect', copy, { to: { ...to, overwrite: true } }, { purge: true }],
  [
    'kv.writeMetadata: the field "maxVersions" has no effect',
    (vault, metadata) => vault.kv('kv').writeMetadata('app', metadata),
    { maxVersions: 2 },
    { custom_metadata: { teamName: 'shop' } },
  ],
  [
    'patchMetadata: the field "customMetadata" has no effect',
    (vault, patch) => patchMetadata(vault, 'kv', 'app', patch),
    { customMetadata: {} },
    { custom_metadata: {} },
  ],
  [
    'loadConfig (from[0]): "optinal" has no effect; did you mean "optional"?',
    (vault, entry) => loadConfig(vault, { from: entry, schema }),
    { path: 'kv/app', optinal: true },
    { path: 'kv/app', optional: true },
  ],
  [
    'watchSecret: "interval" has no effect; did you mean "intervalMs"?',
    async (vault, options) => (await watchSecret(vault, 'kv', 'app', () => {}, options)).close(),
    { interval: 5 },
    { intervalMs: 5 },
  ],
  ['leases.issue: "namespace" has no effect on renewals', issue, { namespace: 'team' }, { timeoutMs: 500 }],
])('a call still runs, and warns: %s', async (warning, call, mistake, lookAlike) => {
  const { vault } = await kvOnFake('2');
  const warnings = captureWarnings();
  await call(vault, mistake as never);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
  const later = captureWarnings();
  await call(vault, lookAlike as never);
  expect(later).toEqual([]);
});

it('copyFolder warns of from.vault only if that is not the client that it reads with', async () => {
  const { vault } = await kvOnFake('2');
  const warnings = captureWarnings();
  await copy(vault, { from: { ...from, vault } } as never);
  expect(warnings).toEqual([]);
  await copy(vault, { from: { ...from, vault: vault.withNamespace('team') } } as never);
  expect(warnings).toEqual([expect.stringContaining('pass the client of the source as the first argument')]);
});

it.each<[string, string, Call, unknown]>([
  ['kv.get', 'options', get, [1]],
  ['a cache hit', 'options', cacheHit, 0],
  ['kv.write', 'options.cas', write, { options: { cas: 1 } }],
  ['kv.writeMetadata', 'request', (vault, metadata) => vault.kv('kv').writeMetadata('app', metadata), 5],
  ['moveFolder', 'dryRun', (vault, place) => moveFolder(vault, { from, to: place }), { ...to, dryRun: true }],
  ['leases.onEvent', 'listener', async (vault, type) => new LeaseSet(vault).onEvent(type), 'renewed'],
])('%s rejects a wrong "%s"', async (_, where, call, given) => {
  const { vault } = await kvOnFake('2');
  expect(await failure(Promise.resolve(call(vault, given as never)))).toMatchObject({ where });
});

it.each<[string, Call]>([
  ['get', get],
  ['write', write],
])('kv.%s obeys a namespace among its options', async (_, call) => {
  const { vault } = await kvOnFake('2');
  const send = vi.spyOn(vault, 'send');
  await Promise.allSettled([call(vault, { namespace: 'team' } as never)]);
  expect(send).toHaveBeenCalledWith(expect.objectContaining({ namespace: 'team' }));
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
  await leases.close({ revoke: 'false' as never });
  expect(events.filter(type => type.startsWith('revoke'))).toEqual([]);
});
