/**
 * Waits for some turns of the event loop. After the process was stalled, due timers fire before the bytes that arrived
 * meanwhile are read. After these turns, those bytes have been read.
 */
export async function turns(count = 20): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise(resolve => setImmediate(resolve));
}
