import { resolveSrv } from 'node:dns/promises';
import { VaultError } from '../core/errors.ts';
import { rejectKeyMaterial } from '../core/key-material.ts';
import { readOptions } from '../core/options/read-options.ts';
import { parseAddress } from '../http/request/build-url.ts';

/** One SRV record, as `node:dns` returns it. */
export interface SrvRecord {
  readonly name: string;
  readonly port: number;
  readonly priority: number;
  readonly weight: number;
}

/**
 * Resolves the addresses of a cluster's nodes from DNS SRV records, for
 * `new VaultClient({ address, nodes })`. Pass a name such as `_vault._tcp.example.org`. The addresses are
 * sorted by ascending priority, and then by descending weight.
 *
 * @throws {@link VaultError} `NETWORK` if the name does not resolve or has no records.
 *
 * @example
 * ```ts
 * const client = vault.withNodes(await nodesFromSrv('_vault._tcp.example.com'));
 * ```
 */
export async function nodesFromSrv(
  name: string,
  options: {
    /** The scheme of the returned addresses. Default `https`. */
    readonly scheme?: 'https' | 'http' | undefined;
    readonly resolve?: ((name: string) => Promise<readonly SrvRecord[]>) | undefined;
  } = {},
): Promise<readonly string[]> {
  rejectKeyMaterial('name', name, 'pass the name of an SRV record');
  const { scheme = 'https', resolve = resolveSrv } = readOptions(
    'nodesFromSrv',
    options,
    {
      scheme: 'value',
      resolve: 'callback',
    },
    arguments[2],
  );
  let records: readonly SrvRecord[];
  try {
    records = await resolve(name);
  } catch (cause) {
    throw new VaultError('NETWORK', `nodesFromSrv: ${name} does not resolve`, { cause, retryable: true });
  }
  if (records.length === 0)
    throw new VaultError('NETWORK', `nodesFromSrv: ${name} has no SRV records`, { retryable: true });
  return [...records]
    .sort((a, b) => a.priority - b.priority || b.weight - a.weight)
    .map(({ name: host, port }) => parseAddress(`${scheme}://${host.replace(/\.$/, '')}:${port}`, name));
}
