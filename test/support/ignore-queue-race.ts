/**
 * A new database mount fills its rotation queue in the background. If that adds a static role while a request writes or
 * rotates it, the server applies the request and then fails.
 */
export function ignoreQueueRace(error: Error): void {
  if (!error.message.endsWith('500 duplicate item')) throw error;
}
