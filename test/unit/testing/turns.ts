/**
 * Some turns of the event loop. When the process stood still, timers that are due come before the bytes that have
 * arrived meanwhile; after these the bytes were seen.
 */
export async function turns(count = 20): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise(resolve => setImmediate(resolve));
}
