import { inspect } from 'node:util';
import * as v from 'valibot';
import { expect, expectTypeOf, it, vi } from 'vitest';
import { z } from 'zod';
import { openSession, tokenMethod } from '../../../src/index.ts';
import type { StandardSchema } from '../../../src/secrets/config/standard-schema.ts';
import { type ConfigError, loadConfig, type SecretData } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

const numbered = { from: 'secret/0', schema: z.object({ n: z.number() }) };
const shown = (value: unknown): string => inspect(value, { depth: 9 }) + JSON.stringify(value);

async function loaded<Config>(schema: StandardSchema<Config>, ...secrets: SecretData[]) {
  const { root } = hookedFake();
  for (const [at, data] of secrets.entries()) await root.kv('secret').write(`${at}`, data);
  return await loadConfig(root, { from: secrets.map((_, at) => `secret/${at}`), schema });
}

it('the result of loadConfig has the output type of its schema, and shows no secret value when logged', async () => {
  const data = { port: '80', key: 'hunter2' };
  const zod = await loaded(z.object({ port: z.coerce.number(), key: z.string() }), data);
  const valibot = await loaded(v.objectAsync({ port: v.pipe(v.string(), v.transform(Number)) }), data);
  expectTypeOf(zod.current).toEqualTypeOf<{ port: number; key: string }>();
  expectTypeOf(valibot.current).toEqualTypeOf<{ port: number }>();
  expect([zod.current.port, valibot.current.port]).toEqual([80, 80]);
  expect(shown(zod)).not.toContain('hunter2');
});

it('loadConfig merges objects across secrets, and replaces arrays and other values', async () => {
  const { current } = await loaded(
    z.unknown(),
    { a: { b: 1, c: 1 }, list: [1, 2], gone: { x: 1 }, reset: { x: 1 } },
    { a: { c: 2 }, list: [3], gone: null, reset: false },
    { reset: { y: 1 }, constructor: { z: 1 } },
  );
  expect(current).toEqual({
    a: { b: 1, c: 2 },
    list: [3],
    gone: null,
    reset: { y: 1 },
    constructor: { z: 1 },
  });
});

it.each<[string, StandardSchema]>([
  ['zod', z.strictObject({ mail: z.object({ port: z.number(), key: z.string() }), urls: z.array(z.url()) })],
  [
    'valibot',
    v.strictObject({
      mail: v.object({ port: v.number(), key: v.string() }),
      urls: v.array(v.pipe(v.string(), v.url())),
    }),
  ],
])('one ConfigError names every invalid field and its secret, with a %s schema', async (_, schema) => {
  const error = await failure(
    loaded(
      schema,
      { mail: { port: 'hunter2' }, urls: [] },
      { mail: { auth: 'key' }, urls: ['hunter2'], typo: 'hunter2' },
    ),
  );
  expect(error.message.split('\n  ').slice(1)).toEqual([
    'mail.port must be a number (secret/0)',
    'mail.key is missing (secret/0, secret/1)',
    'urls[0] must be a URL (secret/1)',
    'typo is not in the schema (secret/1)',
  ]);
  expect((error as ConfigError).fields[0]).toEqual({
    field: 'mail.port',
    secrets: ['secret/0'],
    problem: 'must be a number',
  });
  expect(shown(error)).not.toContain('hunter2');
});

const numbers = z.record(z.string(), z.number());

it.each<[string, StandardSchema]>([
  ['transforms and quotes the value', v.object({ a: v.pipe(v.string(), v.toUpperCase(), v.email()) })],
  ['quotes the value as its expectation', v.object({ a: v.pipe(v.string(), v.notValue('hunter2')) })],
  [
    'has a custom message with the value',
    z.object({ a: z.number({ error: ({ input }) => `bad ${input}` }) }),
  ],
  ['throws an error with the value', z.object({ a: z.string().transform(text => JSON.parse(text)) })],
  ['turns the value into a key', z.object({ a: z.preprocess(text => ({ [`${text}`]: '' }), numbers) })],
  [
    'turns the value into a key of its parent',
    z.preprocess(({ a }: { a: string }) => ({ [a]: '' }), numbers),
  ],
  [
    'turns part of the value into a key of its parent',
    z.preprocess(({ list }: { list: string }) => ({ [list.slice(2).toUpperCase()]: '' }), numbers),
  ],
])('a ConfigError contains no value, even if the schema %s', async (_, schema) => {
  const error = await failure(loaded(schema, { a: 'hunter2', list: 'x,hunter2-b' }));
  expect(error.name).toBe('ConfigError');
  expect(shown(error)).not.toMatch(/hunter2/i);
});

it('a ConfigError does not redact the name of a missing field, even if that name occurs in a secret value', async () => {
  const schema = z.object({ port: z.coerce.number(), env: z.enum(['test']) });
  const error = await failure(loaded(schema, { dsn: 'host=envoy port=5432' }));
  expect(error).toMatchObject({ fields: [{ field: 'port' }, { field: 'env' }] });
});

it('loadConfig without watch reads its secrets concurrently, and merges them in the listed order', async () => {
  const held: (() => void)[] = [];
  const { vault, fake } = hookedFake(async ({ path }, send) => {
    if (path.startsWith('/v1/secret/')) await new Promise<void>(resolve => held.push(resolve));
    return await send();
  });
  fake.seed({ kv: { 'secret/a': { n: 1 }, 'secret/b': { n: 2 } } });
  const loading = loadConfig(vault, { ...numbered, from: ['secret/a', 'secret/b'] });
  await vi.waitFor(() => expect(held).toHaveLength(2), 30_000);
  for (const release of held.toReversed()) release();
  expect((await loading).current).toEqual({ n: 2 });
});

it('loadConfig with watch: true keeps polling after an invalid update, an outage and a failing onChange', async () => {
  const clock = new VirtualClock();
  const { fake, root, vault } = hookedFake(undefined, { clock, retry: { attempts: 1 } });
  const write = (n: number | string) => root.kv('secret').write('0', { n });
  await write(1);
  const session = await openSession(vault, tokenMethod(fake.keys.root));
  const events: object[] = [];
  const onChange = vi.fn().mockRejectedValueOnce(new Error('hunter2'));
  const config = await loadConfig(session, {
    ...numbered,
    watch: true,
    onChange,
    onEvent: event => events.push(event),
  });
  const afterPoll = async () => {
    await clock.advance(10_000);
    return `${config.current.n} ${config.health().state}`;
  };
  await write('hunter2');
  expect(await afterPoll()).toBe('1 degraded');
  await write(1);
  expect(await afterPoll()).toBe('1 fresh');
  await write(2);
  fake.faults
    .on({ path: 'secret/*' })
    .respond(503, { errors: ['Vault is sealed'] })
    .times(1);
  expect([await afterPoll(), await afterPoll(), await afterPoll()]).toEqual([
    '1 degraded',
    '2 degraded',
    '2 fresh',
  ]);
  await session.close();
  expect(onChange.mock.calls).toEqual([[{ n: 2 }], [{ n: 2 }]]);
  expect(events).toMatchObject([
    { type: 'check-failed', code: 'INVALID_INPUT', message: expect.stringContaining('n must be a number') },
    { type: 'check-failed', code: 'SEALED' },
    { type: 'changed' },
    { type: 'listener-failed' },
    { type: 'closed' },
  ]);
  expect(shown(events)).not.toContain('hunter2');
  expect(clock.timers).toBe(0);
});

it('a hundred concurrent config.check() calls send only two read requests', async () => {
  const { root, fake } = hookedFake();
  fake.seed({ kv: { 'secret/0': { n: 1 } } });
  const config = await loadConfig(root, numbered);
  fake.requests.clear();
  await Promise.all(Array.from({ length: 100 }, config.check));
  expect(fake.requests.match({ path: 'secret/*' })).toHaveLength(2);
});

it.each([
  ['from', { from: [] }],
  ['from', { from: undefined }],
  ['from', { from: ['secret/a', 'secret/../b'] }],
  ['from[1]', { from: ['secret/a', 'orders'] }],
  ['from[0]', { from: [null] }],
  ['from[0].version', { from: { path: 'secret/a', version: 2 } }],
  ['schema', { schema: {} }],
  ['fallback', { fallback: '/etc/app.json' }],
  ['from[0].fallback', { from: { path: 'secret/a', fallback: {} } }],
  ['watch', { watch: 'false' }],
  ['onChange', { onChange: true }],
  ['intervalMs', { intervalMs: Number.NaN }],
])('loadConfig rejects an invalid "%s" option and sends nothing (case %#)', async (where, options) => {
  const { root, fake } = hookedFake();
  await expect(loadConfig(root, { ...numbered, ...options } as never)).rejects.toMatchObject({ where });
  expect(fake.requests.match({})).toEqual([]);
});
