import type { Envelope, WrapInfo } from '../../core/envelope.ts';
import { VaultError } from '../../core/errors.ts';

/** Returns the wrapping token from a response for which wrapping was requested. */
export function wrapInfo(envelope: Envelope | undefined): WrapInfo {
  const info = envelope?.wrap_info;
  if (info === null || info === undefined) {
    throw new VaultError(
      'PROTOCOL',
      'the response should have been wrapped but arrived unwrapped, and was discarded',
    );
  }
  return info;
}
