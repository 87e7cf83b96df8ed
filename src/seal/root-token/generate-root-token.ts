import type { VaultClient } from '../../client.ts';
import { queryNodes } from '../../cluster/query-nodes.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { notify } from '../../core/notify.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { pollUntil } from '../../core/poll.ts';
import type { Secret } from '../../core/secret.ts';
import { ceremonyCall, ceremonyOptions, explainExpiredToken } from '../ceremony.ts';
import { SharesRejectedError } from '../errors.ts';
import { explainRejection } from '../rejection.ts';
import { findWorkingShares } from '../shares/find-working-shares.ts';
import type { ShareIntake } from '../shares/share-intake.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { openIntake, takeShares } from '../shares/take-shares.ts';
import { revocationWarning } from './revocation-warning.ts';
import { type GenerateRootOptions, RootAttempt } from './root-attempt.ts';

const where = 'generateRootToken';

/**
 * Generates a root token from key shares. Revoke it when your task is done, or use `withRootToken`.
 * Its child tokens and leases are revoked with it; orphans are not.
 *
 * All shares are collected first and then sent together. No attempt is pending on the server while people
 * type, and nobody has to enter a share twice if the leader changes. With auto-unseal, pass the recovery
 * keys.
 *
 * Request: `sys/generate-root-token/*` on OpenBao 2.6 and later, `sys/generate-root/*` elsewhere.
 * Permissions: on OpenBao
 * create, read, update and delete on `sys/generate-root-token/*`, or none where its listener allows that; on Vault none
 * before 2.0. Retries: as a new attempt, if the leader changes.
 *
 * @throws {@link SharesRejectedError} when no set of the shares works.
 * @throws {@link VaultError} `UNSUPPORTED_BY_SERVER` when the server rejects the request without a token. The
 *   message names the configuration option that allows it.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { generateRootToken } from '@org/vault-lifecycle/lifecycle';
 * import { promptShares } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const token = await generateRootToken(vault, promptShares({ threshold: 3 }));
 * await vault.withToken(token).auth.token.lookupSelf();
 * ```
 */
export async function generateRootToken(
  source: ClientOrSession<VaultClient>,
  shares: ShareSource,
  options: GenerateRootOptions = {},
): Promise<Secret> {
  rejectExtra('generateRootToken', arguments[3]);
  const vault = clientOf(source);
  const call = ceremonyCall(vault, where, options, ceremonyOptions);
  const { signal, onEvent } = call;
  const attempt = new RootAttempt(vault, call);
  const threshold = await attempt.threshold();
  let intake: ShareIntake | undefined;
  try {
    intake = openIntake(shares, threshold, call);
    await takeShares(intake, threshold, onEvent);
    if (intake.taken.length < threshold) throw intake.tooFew();
    const found = await findWorkingShares(intake, threshold, chosen => attempt.submit(chosen));
    if (found.good === undefined) {
      const why = explainRejection(intake.taken.length, threshold, found);
      throw new SharesRejectedError(
        vault.nodes[0] as string,
        `${where}: the server rejected the shares: ${why}`,
        { cause: attempt.rejection },
      );
    }
  } catch (error) {
    const state =
      'No root token was generated, and the shares are still valid. Log in again, and run this again with "takeOver"';
    throw await explainExpiredToken(error, vault, {
      where,
      state,
      findRoutes: leader => attempt.routes(leader),
    });
  } finally {
    await attempt.cancel();
    await intake?.close();
  }
  const token = attempt.token as Secret;
  await untilTokenReplicated(vault.withToken(token), signal);
  notify(onEvent, {
    type: 'step',
    step: 'root-token-made',
    detail: `revoke it when the job is done. ${revocationWarning}`,
  });
  return token;
}

/** Waits until all nodes accept the new token, because OpenBao standbys replicate it with a short delay. */
async function untilTokenReplicated(root: VaultClient, signal: AbortSignal | undefined): Promise<void> {
  await pollUntil(
    signal => queryNodes(root, (node, call) => node.auth.token.lookupSelf(call), { signal }),
    // A node that is unreachable or sealed is not waited for.
    results => results.every(({ error }) => error?.code !== 'PERMISSION_DENIED'),
    { clock: root.clock, where, timeoutMs: 5000, intervalMs: 100, signal, missing: () => '' },
  ).catch(() => {});
}
