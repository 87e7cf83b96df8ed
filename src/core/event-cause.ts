import { globalState } from './global-state.ts';

/**
 * The error that caused an event, for listeners inside this package. It is not a field of the event, because
 * events are logged and the error of a login method may contain secrets.
 */
export const eventCauses: WeakMap<object, unknown> = /* @__PURE__ */ globalState(
  'event-causes',
  new WeakMap(),
);
