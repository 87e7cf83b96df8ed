import type { VaultClient } from '../client.ts';
import type { RekeyApi } from '../sys/rekey.ts';
import { offeredRoutes } from './offered-routes.ts';

/** New unseal keys, or new recovery keys where a KMS unseals; by the routes that the server offers. */
export async function rekeyRoutes(
  node: VaultClient,
  where: string,
  call: { readonly signal?: AbortSignal | undefined; readonly timeoutMs?: number | undefined },
): Promise<{ readonly api: RekeyApi }> {
  const { sys } = node;
  const byKms = (await sys.sealStatus(call)).recovery_seal;
  const families = byKms
    ? {
        withToken: sys.rotate.recovery,
        withoutToken: sys.rekeyRecoveryKey,
        policyPath: 'sys/rotate/recovery/*',
        vaultPolicyPath: 'sys/rekey-recovery-key/*',
      }
    : {
        withToken: sys.rotate.root,
        withoutToken: sys.rekey,
        policyPath: 'sys/rotate/root/*',
        vaultPolicyPath: 'sys/rekey/*',
      };
  return await offeredRoutes(
    where,
    {
      ...families,
      openbaoOption: 'disable_unauthed_rekey_endpoints',
      vaultOption: 'enable_unauthenticated_access = ["rekey"]',
    },
    call,
  );
}
