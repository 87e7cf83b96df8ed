import type { VaultClient } from '../client.ts';
import { onActiveNode } from '../cluster/active-node.ts';
import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import {
  type FindRootTokensOptions,
  findRootTokens,
  type RootTokenInfo,
} from './root-token/find-root-tokens.ts';
import { readShareDate } from './shares/share-date.ts';

export interface ReadKeyAgesOptions extends FindRootTokensOptions {
  /** The policy that {@link RekeyPlan.datePolicy} names. Without it, the age of the shares is not known. */
  readonly datePolicy?: string | undefined;
}

/** How old the keys of a cluster are. */
export interface KeyAges {
  /** Encrypts what is written. `rotateKeyring` replaces it, and so does the server after many encryptions. */
  readonly encryptionKey: {
    readonly term: number;
    readonly madeAt: Date;
    readonly encryptions: number;
  };
  /** `undefined` when no rekey has recorded it: servers do not keep it. */
  readonly shares: { readonly madeAt: Date | undefined };
  /** The root tokens that are alive, the oldest first. There should be none. */
  readonly rootTokens: readonly RootTokenInfo[];
}

/**
 * Returns how old the encryption key, the key shares and the root tokens are.
 *
 * Wire: `GET /sys/key-status`, `GET /sys/policies/acl/{name}`, and what {@link findRootTokens} sends. Token: read, and
 * what that one needs. Retried: yes.
 */
export async function readKeyAges(
  source: ClientOrSession<VaultClient>,
  options: ReadKeyAgesOptions = {},
): Promise<KeyAges> {
  const vault = clientOf(source);
  const { signal, datePolicy } = options;
  return await onActiveNode(vault, { where: 'readKeyAges', signal }, async leader => {
    const { term, install_time, encryptions } = await leader.sys.keyStatus({ signal });
    const madeAt = datePolicy === undefined ? undefined : await readShareDate(leader, datePolicy, signal);
    return {
      encryptionKey: { term, madeAt: new Date(install_time), encryptions },
      shares: { madeAt },
      rootTokens: await findRootTokens(leader, options),
    };
  });
}
