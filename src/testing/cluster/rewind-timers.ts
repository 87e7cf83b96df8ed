import type { World } from './world.ts';

/**
 * Called when a test has set the clock back, or has restored real timers. Pending timers keep their remaining time,
 * because real servers use a monotonic clock. Stored dates, such as the expiry of a token, do not change.
 */
export function rewindTimers({ nodes, groups }: Pick<World, 'nodes' | 'groups'>, byMs: number): void {
  for (const { state } of [...nodes, ...groups]) shift(state, byMs);
  for (const { changes } of groups) changes.setBack(byMs);
}

/** Every number in these states whose name ends with `Ms` is a time. */
function shift(state: object, byMs: number): void {
  for (const [name, value] of Object.entries(state)) {
    if (typeof value === 'number' && name.endsWith('Ms')) Object.assign(state, { [name]: value - byMs });
    else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) shift(value, byMs);
  }
}
