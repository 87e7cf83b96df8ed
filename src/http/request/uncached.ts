import { toHex } from '../../core/bytes.ts';

type Headers = Readonly<Record<string, string>>;

/**
 * Returns the options of a request with a header that gets it past the cache of a Vault agent or proxy. That cache
 * answers a request that it has seen before with the same token or lease, and with the TTL of that time.
 *
 * The servers allow this header in cross-origin requests. Its value is not from the client's `random`, which may be the
 * same in two processes.
 */
export function uncached<const Options extends object>(options: Options): Options & { headers: Headers } {
  const { headers } = options as { readonly headers?: Headers };
  const unique = toHex(crypto.getRandomValues(new Uint8Array(12)));
  return { ...options, headers: { 'X-Requested-With': `vault-lifecycle/${unique}`, ...headers } };
}
