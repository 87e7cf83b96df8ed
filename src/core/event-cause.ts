/**
 * The error behind an event, for listeners of this package. It is no field of the event, because events are logged and
 * an error of a login method may contain secrets.
 */
export const eventCauses: WeakMap<object, unknown> = new WeakMap();
