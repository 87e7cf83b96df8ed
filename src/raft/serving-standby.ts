import { productOf } from '../core/product.ts';
import { readForWarning } from '../http/ignore-failure.ts';
import { noForwarding } from '../http/routing/target.ts';
import type { CallOptions, Requester } from '../routes.ts';

/**
 * Returns whether the client's node is proven to be a standby of OpenBao that serves requests itself. A restore is often an
 * emergency, so a probe that fails or is slow does not hold it up.
 */
export async function isServingStandby(
  vault: Requester,
  { signal, timeoutMs }: CallOptions,
): Promise<boolean> {
  // The token is one that no node knows, so that a proxy does not add its own.
  const probe = {
    signal,
    timeoutMs,
    authority: { current: (): string => 'none' },
    accept: (): boolean => true,
  };
  const health = await readForWarning(vault, {
    ...probe,
    route: 'GET /sys/health',
    query: { standbyok: true },
  });
  if (health.standby !== true || productOf(health) !== 'openbao') return false;
  // With `disable_standby_reads`, a standby redirects this request, as it does a restore.
  const headers = { [noForwarding]: 'true' };
  const { errors } = await readForWarning(vault, { ...probe, route: 'GET /sys/host-info', headers });
  return String(errors).includes('cannot forward local-only request');
}
