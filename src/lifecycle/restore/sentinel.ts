/**
 * A sentinel is a record that is newer than the snapshot, so that its absence proves the restore. It is a wrapping token,
 * because that does not depend on the caller's token surviving.
 */
import type { VaultClient } from '../../client.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { isRejection, undefinedIf } from '../../http/ignore-failure.ts';
import type { CallOptions } from '../../routes.ts';
import { withoutSession } from '../../seal/watch/poll-node.ts';

/** Returns a sentinel that the leader was seen to have, or the rejection that prevents one. */
export async function setSentinel(leader: VaultClient, call: CallOptions): Promise<string | VaultError> {
  try {
    const wrap = { ...call, wrapTtl: '24h', repeat: 'safe', needs: ['wrap_info.token'] } as const;
    // Wrapping a public response needs no permission, but a gateway may block the paths of the UI.
    const { body } =
      (await anonymous(leader)
        .send({ ...wrap, route: 'GET /sys/internal/ui/mounts' })
        .catch(undefinedIf(isRejection))) ??
      (await leader.send({ ...wrap, route: 'POST /sys/wrapping/wrap', body: { restore: 'pending' } }));
    const sentinel = String(propertiesOf(propertiesOf(body).wrap_info).token);
    if (await hasSentinel(leader, sentinel, { ...call, repeat: 'safe' })) return sentinel;
    return new VaultError(
      'NOT_CONVERGED',
      'the leader does not know a wrapping token that it has just issued',
    );
  } catch (error) {
    if (isRejection(error)) return error;
    throw error;
  }
}

export async function hasSentinel(
  leader: VaultClient,
  token: string,
  call: CallOptions & { readonly repeat: 'safe' | 'never' },
): Promise<boolean> {
  try {
    await anonymous(leader).request('POST /sys/wrapping/lookup', { ...call, body: { token } });
    return true;
  } catch (error) {
    if (isVaultError(error, 'WRAPPING_TOKEN_INVALID')) return false;
    throw error;
  }
}

function anonymous(node: VaultClient): VaultClient {
  return withoutSession(node).withToken(undefined).withNamespace('');
}
