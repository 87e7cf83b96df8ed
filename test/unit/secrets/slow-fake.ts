import type { VaultClient, VaultClientOptions } from '../../../src/client.ts';
import { abortable } from '../../../src/core/wait.ts';
import { appRole, openSession, type Session } from '../../../src/index.ts';
import type { FakeVault } from '../../../src/testing/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

interface SlowFake {
  readonly clock: VirtualClock;
  readonly fake: FakeVault;
  readonly vault: VaultClient;
  seal(path?: string): void;
  /** Opens a session without waiting for its login. */
  open(secretId?: string): Promise<Session<VaultClient>>;
}

/** A fake with the secrets `secret/a` (KV 2) and `old/a` (KV 1), whose responses take `delayMs` on a virtual clock. */
export function slowFake(delayMs: number, retry?: VaultClientOptions['retry']): SlowFake {
  const clock = new VirtualClock();
  const { fake, vault } = hookedFake(
    async ({ timeoutMs = delayMs, signal }, send) => {
      const waitMs = Math.min(delayMs, timeoutMs);
      if (waitMs > 0) await abortable<void>({ signal }, resolve => clock.schedule(waitMs, resolve));
      if (waitMs < delayMs) throw Object.assign(new Error('timed out'), { code: 'TRANSPORT_TIMEOUT' });
      return await send();
    },
    { clock, retry, random: () => 0.5 },
  );
  fake.seed({
    mounts: { old: { type: 'kv' } },
    kv: { 'secret/a': { n: 1 }, 'old/a': { n: 1 } },
    policies: { app: 'path "secret/+/a" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'app', secret_id: 'right', token_policies: ['app'] } },
  });
  return {
    clock,
    fake,
    vault,
    seal: (path = '*') => fake.faults.on({ path }).respond(503, { errors: ['Vault is sealed'] }),
    open: (secretId = 'right') =>
      openSession(vault, appRole({ roleId: 'app', secretId }), { openWithinMs: 0 }),
  };
}
