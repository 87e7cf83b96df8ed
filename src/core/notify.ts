/**
 * Calls an observer with an event, and ignores its errors. A failing observer must not make the caller lose a
 * one-time response, interrupt a restore, or crash the process.
 */
export function notify<Event>(observer: ((event: Event) => void) | undefined, event: Event): void {
  if (observer !== undefined) (async () => observer(event))().catch(() => {});
}
