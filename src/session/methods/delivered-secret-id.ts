import { CredentialsError } from '../../auth/credentials-error.ts';
import { backgroundController } from '../../core/background.ts';
import { type Clock, systemClock } from '../../core/clock.ts';
import type { Secret } from '../../core/secret.ts';
import { waitAtMost, waitFor } from '../../core/wait.ts';
import { classifyLogin } from '../../renewal/classify-failure.ts';
import type { CredentialContext, NormalizedCredential } from './credential-source.ts';
import { type ExpectedWrap, unwrapSecretId, wrappedName } from './unwrap-secret-id.ts';

/** How long a login that has a secret_id waits for the source, which may block until the next delivery. */
const sourceWaitMs = 3000;

/** Keeps the secret_id of the newest wrapping token that a source has delivered. Sessions may share it. */
export class DeliveredSecretId {
  /** True once a login has read the source. */
  wasRead = false;
  readonly #source: NormalizedCredential;
  readonly #expected: ExpectedWrap;
  #kept: { readonly wrappingToken: string; readonly secretId: Secret } | undefined;
  #unusable: { readonly wrappingToken: string; readonly error: CredentialsError } | undefined;
  /** A slow read of the source may return this token after its successor has been unwrapped. */
  #previousToken: string | undefined;
  /** The last `WRAP_TAMPERED` error that has failed a login. */
  #alarm: CredentialsError | undefined;
  #reading: Promise<Secret> | undefined;
  #unwrapping: Promise<unknown> | undefined;

  constructor(source: NormalizedCredential, expected: ExpectedWrap) {
    this.#source = source;
    this.#expected = expected;
  }

  /** Returns the secret_id for a login. The old one is returned only if nothing usable has replaced it. */
  async forLogin(context: CredentialContext): Promise<Secret> {
    const { refused, login } = context;
    const spare = (): Secret | undefined => {
      const secretId = this.#kept?.secretId;
      return secretId === undefined || (login?.wasRejected(secretId) ?? refused) ? undefined : secretId;
    };
    this.wasRead = true;
    const before = this.#kept;
    await this.#unwrapped(context);
    // A function may create a token at each call. A login must not start over when a slow unwrap has ended.
    if (!this.#source.isWatched && this.#kept !== before) return this.#kept?.secretId as Secret;
    const wrappingToken =
      spare() === undefined ? await this.#read(context) : await this.#readIfAvailable(context);
    try {
      if (wrappingToken !== undefined) return await this.#secretIdOf(wrappingToken, context);
    } catch (error) {
      // After a transient failure the new secret_id can still be had, and the old one may have been destroyed.
      if (spare() === undefined || classifyLogin(error).kind === 'transient') throw this.#alarmOnce(error);
      login?.skipped(wrappedName, error);
    }
    return this.#kept?.secretId as Secret;
  }

  /** Unwraps the token that the source has now, unless that has been done. */
  async unwrapNew(context: CredentialContext): Promise<void> {
    await this.#secretIdOf(await this.#source.read({ ...context, isOptional: true }), context);
  }

  /** Concurrent logins share one read, because a source may return each token only once. */
  #read(context: CredentialContext): Promise<Secret> {
    this.#reading ??= this.#source.read(context).finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  /** Returns `undefined` if the source fails. A deployment tool may remove a token that has been used. */
  async #readIfAvailable(context: CredentialContext): Promise<Secret | undefined> {
    const clock: Clock = context.login?.clock ?? systemClock;
    const reading = this.#read({ ...context, isOptional: true }).catch(() => undefined);
    const wait = { clock, signal: context.signal, where: wrappedName };
    const inTime = await waitAtMost(sourceWaitMs, reading, wait);
    if (inTime === undefined) void this.#unwrapLate(reading, context);
    return inTime?.value;
  }

  /** Unwraps a token that no login is waiting for any more, because the source may not return it again. */
  async #unwrapLate(reading: Promise<Secret | undefined>, context: CredentialContext): Promise<void> {
    const token = await reading;
    if (token === undefined) return;
    const { signal } = backgroundController();
    await this.#secretIdOf(token, { ...context, signal }).catch((error: unknown) =>
      context.login?.skipped(wrappedName, error),
    );
  }

  async #secretIdOf(token: Secret, context: CredentialContext): Promise<Secret> {
    const wrappingToken = token.reveal();
    // A token can be unwrapped only once, so callers take turns.
    while (this.#unwrapping !== undefined) await this.#unwrapped(context);
    const kept = this.#kept;
    if (kept && [kept.wrappingToken, this.#previousToken].includes(wrappingToken)) return kept.secretId;
    if (this.#unusable?.wrappingToken === wrappingToken) throw this.#unusable.error;
    const unwrapping = this.#unwrap(token, context);
    this.#unwrapping = unwrapping.catch(() => {});
    return await waitFor(unwrapping, { signal: context.signal, where: wrappedName });
  }

  async #unwrap(token: Secret, context: CredentialContext): Promise<Secret> {
    const wrappingToken = token.reveal();
    try {
      const secretId = await unwrapSecretId(context, token, this.#expected);
      this.#previousToken = this.#kept?.wrappingToken;
      this.#kept = { wrappingToken, secretId };
      return secretId;
    } catch (error) {
      if (error instanceof CredentialsError) this.#unusable = { wrappingToken, error };
      throw error;
    } finally {
      this.#unwrapping = undefined;
    }
  }

  /** Waits until the running unwrap has ended, however it ends. */
  async #unwrapped({ signal }: CredentialContext): Promise<void> {
    if (this.#unwrapping !== undefined) await waitFor(this.#unwrapping, { signal, where: wrappedName });
  }

  /** Only the first login that a token fails reports `WRAP_TAMPERED`, so that one token raises one alarm. */
  #alarmOnce(error: unknown): unknown {
    if (!(error instanceof CredentialsError) || error.code !== 'WRAP_TAMPERED') return error;
    const { message, remedy } = error;
    if (error === this.#alarm)
      return new CredentialsError(message, { code: 'WRAPPING_TOKEN_INVALID', remedy, cause: error });
    this.#alarm = error;
    return error;
  }
}
