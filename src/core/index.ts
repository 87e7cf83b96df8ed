/** Shared utilities that depend on no protocol: errors, secrets, time, durations, JSON and bytes. */
export { concatBytes } from './bytes.ts';
export { checkInteger, checkNumber, checkTimeLimit, type NumberRange } from './check-number.ts';
export { type Clock, clockJumps, dateOf, maxTimerMs, type Random, systemClock } from './clock.ts';
export { type Duration, durationMs } from './duration.ts';
export type { AuthEnvelope, AuthInfo, Envelope, KeyList, WrapInfo } from './envelope.ts';
export {
  InvalidInputError,
  isVaultError,
  VaultError,
  type VaultErrorCode,
  type VaultErrorOptions,
} from './errors.ts';
export { EventFeed } from './event-feed.ts';
export { parseJson, stringifyJson } from './json.ts';
export { notify } from './notify.ts';
export { abortedError, onAbort } from './on-abort.ts';
export { readOptions } from './options/read-options.ts';
export { type PollOptions, pollUntil } from './poll.ts';
export { credentialText, reveal, Secret } from './secret.ts';
export { abortable, runAtMost, sleep, type WaitOptions, waitAtMost, waitFor } from './wait.ts';
