import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { certificate } from '../../../src/engines/index.ts';
import { appRole, openSession, type Session } from '../../../src/index.ts';
import { loadConfig, watchSecret } from '../../../src/secrets/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

type Listeners = Record<'onChange' | 'onEvent' | 'onError', () => void>;

/** Each opens a handle, and returns the call that refreshes it. */
const handles: Record<string, (session: Session, listeners: Listeners) => Promise<() => Promise<unknown>>> = {
  async certificate(session, { onChange, onEvent, onError }) {
    const handle = await certificate(session, { role: 'app', request: { common_name: 'app' }, onEvent });
    handle.onChange(onChange, { onError });
    return () => handle.renew();
  },
  watchSecret: async (session, listeners) =>
    (await watchSecret(session, { mount: 'secret', path: 'app', ...listeners })).check,
  loadConfig: async (session, listeners) =>
    (
      await loadConfig(session, {
        from: 'secret/app',
        schema: z.object({ n: z.number() }),
        watch: true,
        ...listeners,
      })
    ).check,
};

describe.each(Object.entries(handles))('%s', (_, open) => {
  it.each(['a shared timer', 'a new login', 'a call'])(
    "runs its requests and listeners in its creator's async context after %s of another tenant",
    async cause => {
      const tenant = new AsyncLocalStorage<string>();
      onTestFinished(() => tenant.disable());
      const seen = new Set<string>();
      const note = (what: string): void => void seen.add(`${what}: ${tenant.getStore()}`);
      const clock = new VirtualClock();
      const { fake, root, vault } = hookedFake(
        (request, send) => {
          if (request.path.includes('/app') && !request.path.includes('/auth/')) note('request');
          return send();
        },
        {
          clock: {
            nowMs: (): number => fake.clock.now(),
            monotonicMs: () => clock.monotonicMs(),
            schedule: (ms, run) => clock.schedule(ms, run),
          },
        },
      );
      await fake.seed({
        mounts: { pki: 'pki' },
        policies: { all: 'path "*" { capabilities = ["read", "update"] }' },
        approle: { app: { role_id: 'role', secret_id: 'secret', token_policies: ['all'] } },
        kv: { 'secret/app': { n: 1 } },
        writes: [
          { path: 'pki/root/generate/internal', data: { common_name: 'CA', key_type: 'ec' } },
          {
            path: 'pki/roles/app',
            data: { allow_any_name: true, key_type: 'ec', ttl: 600, generate_lease: true },
          },
        ],
      });
      await using session = await openSession(vault, appRole({ roleId: 'role', secretId: 'secret' }));
      const refresh = await tenant.run('creator', open, session, {
        onEvent: () => note('onEvent'),
        onError: () => note('onError'),
        onChange() {
          note('onChange');
          throw new Error('The timer of the retry is shared too.');
        },
      });
      await root.kv('secret').write('app', { n: 2 });
      seen.clear();
      await tenant.run('other', async () => {
        if (cause === 'a call') await refresh();
        if (cause === 'a new login') {
          await root.auth.token.revokeAccessor((await session.vault.auth.token.lookupSelf()).accessor);
          await session.vault.auth.token.lookupSelf();
        }
        await clock.advance(cause === 'a shared timer' ? 500_000 : 20_000);
        await session.close();
        expect(tenant.getStore()).toBe('other');
      });
      expect([...seen].sort()).toEqual(
        ['onChange', 'onError', 'onEvent', 'request'].map(what => `${what}: creator`),
      );
    },
  );
});
