import { compareVersions } from '../core/compare-versions.ts';
import { productOf } from '../core/product.ts';
import type { Requester } from '../routes.ts';
import type { HealthBody } from '../sys/routes.ts';

/** The product and version of a server, and the optional features that it supports. */
export interface ServerInfo {
  readonly product: 'openbao' | 'vault';
  /** For example `2.7.2`, or `1.21.0+ent` for Vault Enterprise. */
  readonly version: string;
  readonly can: {
    /** Namespaces inside the root namespace: OpenBao from 2.3, and Vault Enterprise. */
    readonly namespaces: boolean;
    /** Recursive lists (`scan`): OpenBao from 2.2. */
    readonly scan: boolean;
    /** Paginated lists (`after` and `limit`): OpenBao. */
    readonly pages: boolean;
    /** Versioned policies with check-and-set: OpenBao from 2.3. */
    readonly policyVersions: boolean;
  };
}

const cache = new WeakMap<Requester, Promise<ServerInfo>>();

/** Returns the server's details, which are cached for each client. A failure is not cached. */
export function serverInfo(vault: Requester): Promise<ServerInfo> {
  const cached = cache.get(vault);
  if (cached !== undefined) return cached;
  const pending = fetchServerInfo(vault);
  cache.set(vault, pending);
  pending.catch(() => cache.delete(vault));
  return pending;
}

async function fetchServerInfo(vault: Requester): Promise<ServerInfo> {
  const { body } = await vault.send({
    route: 'GET /sys/health',
    accept: () => true,
    acceptsOnlyVault: true,
    needs: ['version'],
  });
  const { version, enterprise } = body as HealthBody & { readonly version: string };
  const product = productOf({ version, enterprise });
  const openbao = product === 'openbao';
  const from = (first: string): boolean => openbao && compareVersions(version, first) >= 0;
  return {
    product,
    version,
    can: {
      namespaces: from('2.3') || (!openbao && (enterprise ?? version.includes('+ent'))),
      scan: from('2.2'),
      pages: openbao,
      policyVersions: from('2.3'),
    },
  };
}
