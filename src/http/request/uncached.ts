type Headers = Readonly<Record<string, string>>;

/**
 * Adds a header to the request options that bypasses the cache of a Vault agent or proxy. For a request that
 * it has seen before, that cache returns the same token or lease again, with the original TTL.
 *
 * The servers allow this header in cross-origin requests. Its value does not come from the client's `random`,
 * which may produce the same values in two processes.
 */
export function uncached<const Options extends object>(
  options: Options,
  prefix: string = '',
): Options & { headers: Headers } {
  const { headers } = options as { readonly headers?: Headers };
  const unique = crypto.getRandomValues(new Uint8Array(12)).toHex();
  return { ...options, headers: { 'X-Requested-With': `vault-lifecycle/${prefix}${unique}`, ...headers } };
}
