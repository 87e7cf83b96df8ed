import type { VaultError } from './errors.ts';

/** The symbol is in the global registry, so that a second copy of the package finds the cleanups too. */
const key = Symbol.for('@org/vault-lifecycle/session-cleanups');

/**
 * Revokes what was issued with a token that stays valid after its session has closed. It receives the token
 * itself, because the session's client sends no more requests. It never throws, and gives up when `signal` is
 * aborted.
 *
 * @param onLeft - Called for each thing that was not revoked.
 */
export type SessionCleanup = (token: string, signal: AbortSignal, onLeft: OnLeft) => Promise<void>;

export type OnLeft = (failure: Pick<VaultError, 'code' | 'message'>) => void;

/** Returns a set for the cleanups of `session`, which {@link addCleanup} adds to. */
export function acceptCleanups(session: object): ReadonlySet<SessionCleanup> {
  const cleanups = new Set<SessionCleanup>();
  Reflect.defineProperty(session, key, { value: cleanups });
  return cleanups;
}

/**
 * Registers a cleanup, and returns a function that removes it. Does nothing if `session` is a program's own
 * stub.
 */
export function addCleanup(session: object, cleanup: SessionCleanup): () => void {
  const cleanups: unknown = Reflect.get(session, key);
  if (!(cleanups instanceof Set)) return () => {};
  cleanups.add(cleanup);
  return () => cleanups.delete(cleanup);
}
