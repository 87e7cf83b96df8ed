import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { rejectExtra } from '../core/options/read-options.ts';
import type { Requester } from '../routes.ts';
import { GenerateRootApi } from './generate-root.ts';
import { RekeyApi } from './rekey.ts';
import { RotateApi } from './rotate.ts';

/** The endpoints of `sys/` that replace keys and generate root tokens. */
export interface SysKeys {
  /** Creates new unseal keys, on Vault. On OpenBao, use `rotate.root`. */
  readonly rekey: RekeyApi;
  /** Creates new recovery keys, on Vault with a KMS seal. On OpenBao, use `rotate.recovery`. */
  readonly rekeyRecoveryKey: RekeyApi;
  /** Rotates the encryption key and, on OpenBao, the unseal and recovery keys. */
  readonly rotate: RotateApi;
  /** Generates a root token from key shares, on Vault. On OpenBao, use `generateRootToken`. */
  readonly generateRoot: GenerateRootApi;
  /** Generates a root token from key shares, on OpenBao 2.6 and later. */
  readonly generateRootToken: GenerateRootApi;
}

/**
 * Returns the low-level APIs for rekeys, key rotation and root tokens. Prefer `rekeyCluster`, `rotateKeyring`
 * and `generateRootToken`, which do all steps on either product.
 *
 * @example
 * ```ts
 * import { sysKeys } from '@org/vault-lifecycle/lifecycle';
 *
 * const { max_operations } = await sysKeys(vault).rotate.readConfig();
 * ```
 */
export function sysKeys(source: ClientOrSession<Requester>): SysKeys {
  rejectExtra('sysKeys', arguments[1]);
  const vault = clientOf(source);
  return {
    rekey: new RekeyApi(vault, '/sys/rekey'),
    rekeyRecoveryKey: new RekeyApi(vault, '/sys/rekey-recovery-key'),
    rotate: new RotateApi(vault),
    generateRoot: new GenerateRootApi(vault, '/sys/generate-root'),
    generateRootToken: new GenerateRootApi(vault, '/sys/generate-root-token'),
  };
}
