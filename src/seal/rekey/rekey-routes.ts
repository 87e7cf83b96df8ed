import type { VaultClient } from '../../client.ts';
import type { RekeyApi } from '../../sys/rekey.ts';
import { sysKeys } from '../../sys/sys-keys.ts';
import { offeredRoutes } from '../offered-routes.ts';

/** New unseal keys, or new recovery keys where a KMS unseals; by the routes that the server offers. */
export async function rekeyRoutes(
  node: VaultClient,
  where: string,
  call: { readonly signal?: AbortSignal | undefined; readonly timeoutMs?: number | undefined },
): Promise<{ readonly api: RekeyApi }> {
  const keys = sysKeys(node);
  const byKms = (await node.sys.sealStatus(call)).recovery_seal;
  const families = byKms
    ? {
        withToken: keys.rotate.recovery,
        withoutToken: keys.rekeyRecoveryKey,
        policyPath: 'sys/rotate/recovery/*',
        vaultPolicyPath: 'sys/rekey-recovery-key/*',
      }
    : {
        withToken: keys.rotate.root,
        withoutToken: keys.rekey,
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
