import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import { VaultError } from '../../../src/core/errors.ts';
import { loadConfig } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { slowFake } from './slow-fake.ts';

function setUp(delayMs = 0) {
  const schema = z.object({ n: z.number() });
  const options = { from: 'secret/a', schema, fallback: { n: 0 }, onChange: vi.fn(), onError: vi.fn() };
  return { ...slowFake(delayMs, { attempts: 1 }), options };
}

it('loadConfig returns the fallback while the server is sealed, and switches to the secrets when it recovers', async () => {
  const { clock, fake, options, seal, open } = setUp();
  seal();
  const session = await open();
  const loading = loadConfig(session, { ...options, watch: true });
  await clock.advance(1000);
  const config = await loading;
  expect(config.current).toEqual({ n: 0 });
  expect(config.health()).toEqual({ ready: true, state: 'degraded', checkedAt: new Date(0) });
  expect(session.health()).toMatchObject({ ready: false, what: expect.stringContaining('no token yet') });
  expect(options.onError).toHaveBeenCalledOnce();

  await clock.advance(60_000);
  fake.faults.clear();
  await clock.advance(30_000);
  expect([config.current.n, config.health().state, session.health().ready]).toEqual([1, 'fresh', true]);
  seal('secret/*');
  await clock.advance(30_000);
  expect(options.onChange.mock.calls).toEqual([[{ n: 1 }]]);
  await session.close();
  expect(clock.timers).toBe(0);
});

it.each([900, 1900, 2500])(
  "loadConfig returns the secrets, not the fallback, when the server's latency is %i ms",
  async delayMs => {
    for (const watch of [false, true]) {
      const { clock, open, options } = setUp(delayMs);
      const starting = loadConfig(await open(), { ...options, watch }).then(({ current }) => current);
      await clock.advance(30_000);
      expect([await starting, options.onError.mock.calls]).toEqual([{ n: 1 }, []]);
    }
  },
);

it('loadConfig returns the fallback if the server takes over 5 s, and switches to the secrets when they arrive, even without watch: true', async () => {
  const { clock, vault, options } = setUp(6000);
  const loading = loadConfig(vault, options);
  await clock.advance(5000);
  const config = await loading;
  expect(config.current.n).toBe(0);
  await clock.advance(30_000);
  expect([config.current.n, config.health().state]).toEqual([1, 'fresh']);
});

it('loadConfig throws instead of using its fallback if a secret is missing or invalid, or access is denied', async () => {
  const { vault, options, seal, open } = setUp();
  expect((await loadConfig(await open(), options)).current.n).toBe(1);
  const codeOf = async (...args: Parameters<typeof loadConfig>) => (await failure(loadConfig(...args))).code;
  expect(await codeOf(vault, { ...options, from: 'secret/b' })).toBe('NOT_FOUND');
  expect(await codeOf(vault, { ...options, schema: z.object({ n: z.literal(0) }) })).toBe('INVALID_INPUT');
  expect(await codeOf(await open('wrong'), options)).toBe('CREDENTIALS_REJECTED');
  seal('secret/data/a');
  expect(await codeOf(await open(), { ...options, from: ['secret/a', 'secret/b'] })).toBe(
    'PERMISSION_DENIED',
  );
});

it.each([
  ['n must be a number (fallback)', () => ({ n: 'hunter2' })],
  ['fallback: ', () => JSON.parse('hunter2')],
])('loadConfig reports an invalid fallback as "%s", without its values', async (message, fallback) => {
  const { vault, options, seal } = setUp();
  seal();
  expect((await failure(loadConfig(vault, { ...options, fallback }))).code).toBe('SEALED');
  expect(String(options.onError.mock.calls)).toContain(message);
  expect(String(options.onError.mock.calls)).not.toContain('hunter2');
});

it('loadConfig passes the VaultError of a failing fallback function to onError', async () => {
  const { clock, vault, options, seal } = setUp();
  seal();
  const denied = new VaultError('PERMISSION_DENIED', 'the other server denies it');
  const loading = failure(
    loadConfig(vault, { ...options, watch: true, fallback: () => Promise.reject(denied) }),
  );
  await clock.advance(1500);
  expect((await loading).code).toBe('SEALED');
  expect(options.onError.mock.calls[0]?.[0].message).toContain('the other server denies it');
});

it('config.check() finds the mount teams/shop of a secret, although the server was sealed at load and denied the first check', async () => {
  const { clock, fake, vault, options, seal } = setUp();
  fake.seed({ mounts: { 'teams/shop': { type: 'kv' } }, kv: { 'teams/shop/a': { n: 1 } } });
  seal();
  const loading = loadConfig(vault, { ...options, from: 'teams/shop/a' });
  await clock.advance(1000);
  const config = await loading;
  fake.faults.clear();
  fake.faults.on({ path: '*' }).respond(403, { errors: ['permission denied'] });
  await expect(config.check()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  fake.faults.clear();
  await config.check();
  expect(config.current).toEqual({ n: 1 });
});
