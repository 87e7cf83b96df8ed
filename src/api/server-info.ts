import { productOf } from '../core/product.ts';
import type { Requester } from '../routes.ts';
import type { HealthBody } from '../sys/routes.ts';

/** What a server is, and what it can do that others cannot. */
export interface ServerInfo {
  readonly product: 'openbao' | 'vault';
  /** For example `2.7.2`, or `1.21.0+ent` for Vault Enterprise. */
  readonly version: string;
  readonly can: {
    /** Namespaces inside the root namespace: OpenBao from 2.3, and Vault Enterprise. */
    readonly namespaces: boolean;
    /** Lists that include folders inside folders (`scan`): OpenBao from 2.2. */
    readonly scan: boolean;
    /** Lists in parts (`after` and `limit`): OpenBao. */
    readonly pages: boolean;
    /** Policies with versions, that check them before they are overwritten: OpenBao from 2.3. */
    readonly policyVersions: boolean;
  };
}

const known = new WeakMap<Requester, Promise<ServerInfo>>();

/** Asks once for each client. A failure is not remembered. */
export function serverInfo(vault: Requester): Promise<ServerInfo> {
  const before = known.get(vault);
  if (before !== undefined) return before;
  const asked = ask(vault);
  known.set(vault, asked);
  asked.catch(() => known.delete(vault));
  return asked;
}

async function ask(vault: Requester): Promise<ServerInfo> {
  const { body } = await vault.send({ route: 'GET /sys/health', accept: () => true, needs: ['version'] });
  const { version, enterprise } = body as HealthBody & { readonly version: string };
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const product = productOf({ version, enterprise });
  const openbao = product === 'openbao';
  const from = (first: number): boolean => openbao && (major > 2 || minor >= first);
  return {
    product,
    version,
    can: {
      namespaces: from(3) || (!openbao && (enterprise ?? version.includes('+ent'))),
      scan: from(2),
      pages: openbao,
      policyVersions: from(3),
    },
  };
}
