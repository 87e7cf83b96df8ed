import { VaultError } from '../../core/errors.ts';

/** Thrown where a real server supports something and the fake does not. */
export class UnsupportedByFake {
  readonly what: string;

  constructor(what: string) {
    this.what = what;
  }

  /** The error that the test gets. It never looks like a server's response. */
  toError(): VaultError {
    return new VaultError(
      'UNSUPPORTED_BY_FAKE',
      `${this.what}: the fake does not support this; use a real server for this test, or stub the engine or its route with stubEngine`,
    );
  }
}
