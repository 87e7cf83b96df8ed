import { VaultError } from '../../core/errors.ts';

/** Where a fake runs: in a test, which can call its methods, or in the command `vault-fake`. */
export type Host = 'test' | 'command';

type Advice = Readonly<Record<Host, string>>;

const generalAdvice: Advice = {
  test: 'use a real server for this test, or stub the engine or its route with stubEngine',
  command: 'run this test with the real vault or bao binary instead of vault-fake',
};

/** Thrown where a real server supports something and the fake does not. */
export class UnsupportedByFake {
  readonly what: string;
  readonly #advice: Advice;

  constructor(what: string, advice: Partial<Advice> = {}) {
    this.what = what;
    this.#advice = { ...generalAdvice, ...advice };
  }

  /** The error that the test gets. It never looks like a server's response. */
  toError(host: Host): VaultError {
    return new VaultError(
      'UNSUPPORTED_BY_FAKE',
      `${this.what}: the fake does not support this; ${this.#advice[host]}`,
    );
  }
}
