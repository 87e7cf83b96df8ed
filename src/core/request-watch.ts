/**
 * A procedure watches its own requests, and not those of others who share its client. Its signal carries the watch,
 * because the signal reaches each of those requests.
 */
import { globalState } from './global-state.ts';

const watches = /* @__PURE__ */ globalState('request-watches', new WeakMap<AbortSignal, object>());

export function watchOf<Watch extends object>(signal: AbortSignal | undefined): Watch | undefined {
  return signal && (watches.get(signal) as Watch | undefined);
}

/** Lets `watch` see the requests that have the signal of `controller`. Returns `controller`. */
export function withWatch(controller: AbortController, watch: object | undefined): AbortController {
  if (watch !== undefined) watches.set(controller.signal, watch);
  return controller;
}
