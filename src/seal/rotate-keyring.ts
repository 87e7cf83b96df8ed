import type { VaultClient } from '../client.ts';
import { activeNode } from '../cluster/active-node.ts';
import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { pollUntil } from '../core/poll.ts';
import type { KeyStatus } from '../sys/routes.ts';
import { sysKeys } from '../sys/sys-keys.ts';
import { checkOptions } from './check-options.ts';

export interface RotateKeyringOptions {
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for an active node, and then for the new key. Default 60 000. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Makes a new encryption key for everything written from now on, and returns when it is in use. What was written before
 * stays readable, and the key shares stay valid: nobody has to do anything.
 *
 * Wire: `POST /sys/rotate`, `GET /sys/key-status`. Token: update and sudo on `sys/rotate`, read on `sys/key-status`.
 * Retried: the rotation only if nothing was sent.
 */
export async function rotateKeyring(
  source: ClientOrSession<VaultClient>,
  options: RotateKeyringOptions = {},
): Promise<KeyStatus> {
  const vault = clientOf(source);
  checkOptions(options);
  const { signal, timeoutMs = 60_000 } = options;
  const where = 'rotateKeyring';
  const node = await activeNode(vault, { where, signal, timeoutMs });
  const { term } = await node.sys.keyStatus({ signal });
  await sysKeys(node).rotate.keyring({ signal });
  return await pollUntil(
    async within => await node.sys.keyStatus({ signal: within }),
    now => now.term > term,
    {
      clock: vault.clock,
      where,
      timeoutMs,
      intervalMs: 100,
      signal,
      missing: now => `the encryption key still has term ${now?.term ?? term}`,
    },
  );
}
