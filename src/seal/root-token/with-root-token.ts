import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { readOptions } from '../../core/options/read-options.ts';
import { sleep } from '../../core/wait.ts';
import type { CeremonyEvent } from '../ceremony-event.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { generateRootToken } from './generate-root-token.ts';
import { revokedWithIt } from './revoked-with-it.ts';
import { type GenerateRootOptions, generateRootOptions } from './root-attempt.ts';

/**
 * Generates a root token from key shares, runs `work` with it, and revokes it, whether `work` succeeds,
 * throws or is aborted. The token's child tokens and leases are revoked with it, so create lasting tokens with
 * `{ orphan: true }`.
 *
 * Wire and token: as {@link generateRootToken}; then `POST /auth/token/revoke-self`.
 *
 * @throws Any error that `work` throws. `NOT_CONVERGED`, with the token's accessor, when the token could not
 *   be revoked.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { withRootToken } from '@org/vault-lifecycle/lifecycle';
 * import { promptShares } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * await withRootToken(vault, promptShares({ threshold: 3 }), async root => {
 *   await root.sys.policies.write('admin', 'path "*" { capabilities = ["read", "list"] }');
 * });
 * ```
 */
export async function withRootToken<Result>(
  source: ClientOrSession<VaultClient>,
  shares: ShareSource,
  work: (root: VaultClient) => Promise<Result>,
  options: GenerateRootOptions = {},
): Promise<Result> {
  const vault = clientOf(source);
  const own = readOptions('withRootToken', options, generateRootOptions, vault);
  if (typeof work !== 'function')
    throw new InvalidInputError(
      'work',
      'must be a function, as in withRootToken(vault, shares, async root => {})',
    );
  const root = vault.withToken(await generateRootToken(vault, shares, own));
  let result: Result;
  try {
    result = await work(root);
  } catch (error) {
    await revokeWithRetries(root, 'withRootToken', error);
    throw error;
  }
  await revokeWithRetries(root, 'withRootToken');
  notify<CeremonyEvent>(own.onEvent, {
    type: 'step',
    at: new Date(vault.clock.nowMs()),
    step: 'root-token-revoked',
    detail: 'the job is done',
  });
  return result;
}

/**
 * Revokes the token, retrying for a minute to outlast an election or a restart. It ignores the caller's
 * signal.
 */
export async function revokeWithRetries(root: VaultClient, where: string, earlier?: unknown): Promise<void> {
  // A standby that has not replicated the token yet rejects it just as it would a revoked one.
  const { clock, auth } = root.withReads('leader');
  const deadlineMs = clock.monotonicMs() + 60_000;
  let accessor = '';
  for (;;) {
    try {
      accessor ||= (await auth.token.lookupSelf({ timeoutMs: 5000 })).accessor;
      await auth.token.revokeSelf({ timeoutMs: 5000 });
      return;
    } catch (error) {
      // The token is already revoked, either by an earlier attempt or by the caller's `work`.
      if (isVaultError(error, 'PERMISSION_DENIED')) return;
      if (clock.monotonicMs() < deadlineMs) {
        await sleep(clock, 500);
        continue;
      }
      const which = accessor === '' ? '' : ` (accessor ${accessor})`;
      throw new VaultError(
        'NOT_CONVERGED',
        `${where}: the root token${which} could not be revoked and is still valid; find it with findRootTokens and revoke it (${messageOf(error)}). ${revokedWithIt}`,
        { cause: earlier ?? error },
      );
    }
  }
}
