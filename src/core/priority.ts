/**
 * Work that keeps credentials valid, or revokes them, must not queue behind the caller's requests. Its signal
 * says so, because the signal also reaches the requests of a caller's function, such as the `issue` of a lease.
 * That function must pass the signal on, or its requests lose their priority.
 */

import { backgroundController, isBackground } from './background.ts';
import { globalState } from './global-state.ts';
import { watchOf, withWatch } from './request-watch.ts';

/**
 * Each class has its own queue, because a program can have thousands of leases, and loses all of them if its
 * token expires.
 *
 * - `session`: logins, and the renewal, lookup and revocation of a session's token.
 * - `renewal`: the renewal, lookup and replacement of leases and certificates.
 * - `revocation`: the revocation of leases.
 */
export type PriorityClass = 'session' | 'renewal' | 'revocation';

const classes = /* @__PURE__ */ globalState('priorities', new WeakMap<AbortSignal, PriorityClass>());

/** Returns a controller for background work whose requests do not wait for a full connection pool. */
export function priorityController(priority: PriorityClass): AbortController {
  const controller = backgroundController();
  classes.set(controller.signal, priority);
  return controller;
}

/** Returns a controller for a part of the work that `signal` belongs to, with the same priority. */
export function controllerLike(signal: AbortSignal | undefined): AbortController {
  const priority = priorityOf(signal);
  if (priority !== undefined) return priorityController(priority);
  return withWatch(isBackground(signal) ? backgroundController() : new AbortController(), watchOf(signal));
}

export function priorityOf(signal: AbortSignal | undefined): PriorityClass | undefined {
  return signal && classes.get(signal);
}
