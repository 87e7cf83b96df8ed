import type { RenewalState } from '../renewal/state.ts';
import type { DirectoryStatus } from './methods/password-retry.ts';

/**
 * Tells an LDAP or RADIUS login what the renewals have shown. The server checks the password at each renewal, and
 * does not count a failure there towards its lockout.
 */
export class DirectoryEvidence {
  #hasRecovered = false;
  #lastSerial = 0;

  /** Call this for a successful renewal, with the state before it. */
  renewed({ token, loginsRejected, lastSerial }: RenewalState): void {
    // If renewals keep succeeding while logins fail, they do not check that password.
    if (!token?.passwordRejections && (!loginsRejected || lastSerial === this.#lastSerial)) return;
    this.#hasRecovered = true;
    this.#lastSerial = lastSerial;
  }

  forLogin({ token }: RenewalState, nowMs: number): DirectoryStatus {
    const hasRecovered = this.#hasRecovered;
    this.#hasRecovered = false;
    return { hasRecovered, probedForMs: token?.passwordRejections ? token.expiresMs - nowMs : 0 };
  }
}
