/**
 * Polls until the probe returns neither `undefined` nor `false`, and returns that result. A probe that throws is
 * retried, and its last error becomes the cause of the timeout error.
 */
export async function waitUntil<T>(
  what: string,
  probe: () => Promise<T | undefined | false> | T | undefined | false,
  options: { timeoutMs?: number; everyMs?: number } = {},
): Promise<T> {
  const { timeoutMs = 60_000, everyMs = 50 } = options;
  const started = performance.now();
  let lastError: unknown;
  for (;;) {
    try {
      const result = await probe();
      if (result !== undefined && result !== false) return result;
      lastError = undefined;
    } catch (error) {
      if (error instanceof StopPolling) throw error;
      lastError = error;
    }
    if (performance.now() - started >= timeoutMs) {
      throw new Error(`timed out after ${timeoutMs} ms waiting until ${what}`, { cause: lastError });
    }
    await new Promise(resolve => setTimeout(resolve, everyMs));
  }
}

/** A probe throws this to stop polling at once. */
export class StopPolling extends Error {
  override readonly name = 'StopPolling';
}
