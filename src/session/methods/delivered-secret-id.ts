import { CredentialsError } from '../../auth/credentials-error.ts';
import { backgroundController } from '../../core/background.ts';
import { type Clock, systemClock } from '../../core/clock.ts';
import type { Secret } from '../../core/secret.ts';
import { waitAtMost, waitFor } from '../../core/wait.ts';
import { classifyLogin } from '../../renewal/classify-failure.ts';
import type { CredentialContext, NormalizedCredential } from './credential-source.ts';
import { type ExpectedWrap, lookUpWrappingToken, unwrapSecretId, wrappedName } from './unwrap-secret-id.ts';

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
  /** A valid token that is left alone for now, because it may be meant for the next process. */
  #pending: { readonly wrappingToken: string; dueInMs(): number } | undefined;
  /** The token that has passed a lookup, until an unwrap request is sent for it. */
  #lookedUp: string | undefined;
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

  get dueInMs(): number | undefined {
    return this.#pending?.dueInMs();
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
    const skip = (error: unknown, fallback: object | undefined): void => {
      // After a transient failure the new secret_id can still be had, and the old one may have been destroyed.
      if (fallback === undefined || classifyLogin(error).kind === 'transient') throw this.#alarmOnce(error);
      login?.skipped(wrappedName, error);
    };
    const token =
      (this.#pending ?? spare()) ? await this.#readIfAvailable(context) : await this.#read(context);
    if (token !== undefined && token.reveal() !== this.#pending?.wrappingToken)
      await this.#take(token.reveal(), context).catch(error => skip(error, this.#pending ?? spare()));
    await this.unwrapPending(context).catch(error => skip(error, spare()));
    // There is no secret_id if another caller has found the pending token unusable in the meantime.
    return this.#kept?.secretId ?? (await this.forLogin(context));
  }

  async unwrapNew(context: CredentialContext, clock: Clock): Promise<void> {
    const token = await this.#source.read({ ...context, isOptional: true });
    await this.#take(token.reveal(), context, clock);
  }

  /** With `clock`, only if it is due. */
  async unwrapPending(context: CredentialContext, clock?: Clock): Promise<void> {
    // The running request may replace the pending token.
    while (this.#unwrapping !== undefined) await this.#unwrapped(context);
    if (this.#pending === undefined || (clock && this.#pending.dueInMs() > 0)) return;
    await this.#take(this.#pending.wrappingToken, context);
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
    await this.#take(token.reveal(), { ...context, signal }).catch((error: unknown) =>
      context.login?.skipped(wrappedName, error),
    );
  }

  /** Unwraps a token, unless that has been done. With `deferOn`, one in the first half of its TTL stays pending. */
  async #take(wrappingToken: string, context: CredentialContext, deferOn?: Clock): Promise<void> {
    // A token can be unwrapped only once, so callers take turns.
    while (this.#unwrapping !== undefined) await this.#unwrapped(context);
    if ([this.#kept?.wrappingToken, this.#previousToken].includes(wrappingToken)) return;
    if (deferOn && this.#pending?.wrappingToken === wrappingToken) return;
    if (this.#unusable?.wrappingToken === wrappingToken) throw this.#unusable.error;
    const unwrapping = this.#unwrap(wrappingToken, context, deferOn);
    this.#unwrapping = unwrapping.catch(() => {});
    await waitFor(unwrapping, { signal: context.signal, where: wrappedName });
  }

  async #unwrap(wrappingToken: string, context: CredentialContext, deferOn?: Clock): Promise<void> {
    try {
      if (this.#lookedUp !== wrappingToken) {
        const waitMs = await lookUpWrappingToken(
          context,
          wrappingToken,
          this.#expected,
          deferOn ?? systemClock,
        );
        if (deferOn && waitMs > 0) {
          this.#lookedUp = wrappingToken;
          this.#pending = { wrappingToken, dueInMs: countdown(deferOn, waitMs) };
          return;
        }
      }
      this.#lookedUp = undefined;
      const secretId = await unwrapSecretId(context, wrappingToken, this.#expected);
      this.#previousToken = this.#kept?.wrappingToken;
      this.#kept = { wrappingToken, secretId };
      this.#pending = undefined;
    } catch (error) {
      if (!(error instanceof CredentialsError)) throw error;
      this.#unusable = { wrappingToken, error };
      if (this.#pending?.wrappingToken === wrappingToken) this.#pending = undefined;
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

/** Returns a function for the time that is left. Only the wall clock includes a suspend of the machine. */
function countdown(clock: Clock, totalMs: number): () => number {
  const [monotonicMs, wallMs] = [clock.monotonicMs(), clock.nowMs()];
  return () => Math.max(0, totalMs - Math.max(clock.monotonicMs() - monotonicMs, clock.nowMs() - wallMs));
}
