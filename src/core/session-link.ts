/** The symbol is in the global registry, so that a second copy of the package finds the session too. */
const link = Symbol.for('@org/vault-lifecycle/session');

/** Records that `target`, such as a client, gets its tokens from `session`. Returns `target`. */
export function linkSession<Target extends object>(target: Target, session: object | undefined): Target {
  if (session !== undefined) Reflect.defineProperty(target, link, { value: session, configurable: true });
  return target;
}

/** Returns the session that {@link linkSession} recorded. */
export function linkedSession(target: object | undefined): object | undefined {
  return (target as { readonly [link]?: object } | undefined)?.[link];
}

/**
 * Returns the session itself, or the one that a client gets its tokens from; `undefined` for any other
 * client. Send requests with `clientOf(source)`: it may have another namespace than the session's own client.
 */
export function sessionOf<Session extends { readonly vault: unknown }>(
  source: Session | object,
): Session | undefined {
  return ('vault' in source && 'onEvent' in source ? source : linkedSession(source)) as Session | undefined;
}
