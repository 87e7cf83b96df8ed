import { compareVersions } from '../core/compare-versions.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { readForWarning } from '../http/ignore-failure.ts';
import type { PreparedRequest } from '../http/request/prepare.ts';
import { endLease, isInChildNamespace, type LeaseEnder } from '../renewal/end-lease.ts';
import type { UntimedSessionEvent } from './session-event.ts';

interface SessionToken {
  readonly text: string;
  readonly accessor: string;
  readonly revocable: boolean;
}

const concurrency = 8;

/** The leases that a session's tokens have got in child namespaces. OpenBao before 2.7.3 does not revoke them with a token. */
export class ChildLeases {
  readonly #leases = new Map<string, { readonly owner: SessionToken; endMs: number; isEnding?: boolean }>();
  readonly #vault: LeaseEnder;
  readonly #emit: (event: UntimedSessionEvent) => void;
  /** Expired leases are forgotten when there are this many. */
  #sweepAt = 100;

  constructor(vault: LeaseEnder, emit: (event: UntimedSessionEvent) => void) {
    this.#vault = vault;
    this.#emit = emit;
  }

  /** Call this with each successful response. */
  record(
    owner: SessionToken | undefined,
    { call, path }: Pick<PreparedRequest, 'call' | 'path'>,
    body: unknown,
  ): void {
    if (this.#leases.size > 0 && path.includes('/sys/leases/revoke'))
      this.#leases.delete(String(propertiesOf(call.body ?? call.params).lease_id));
    const { lease_id: id, lease_duration } = propertiesOf(body);
    if (!id || typeof id !== 'string') return;
    const endMs = this.#vault.clock.monotonicMs() + (Number(lease_duration) * 1000 || Infinity);
    const known = this.#leases.get(id);
    if (known !== undefined) known.endMs = endMs;
    // What a session renews or unwraps may belong to another token.
    else if (owner?.revocable && !path.includes('/sys/') && isInChildNamespace(id, owner.accessor))
      this.#leases.set(id, { owner, endMs });
    if (this.#leases.size >= this.#sweepAt) this.#forgetExpired();
  }

  /**
   * Revokes the leases of one token, or else ends all that no such call has taken. Those that are left cause an event.
   *
   * @param sender - The token that sends the requests. Without its text, the session has no valid one.
   * @returns The error for the caller of `close`, if a revocation was denied.
   */
  async end(
    sender: { readonly text?: string; readonly accessor: string },
    signal: AbortSignal,
    only?: SessionToken,
  ): Promise<VaultError | undefined> {
    this.#forgetExpired();
    const queue = [...this.#leases].filter(([, { owner, isEnding }]) => (only ? owner === only : !isEnding));
    for (const [, lease] of queue) lease.isEnding ||= only === undefined;
    if (queue.length === 0 || (await this.#areRevokedWithToken(signal))) return undefined;
    const noToken = new VaultError('SESSION_CLOSED', 'it had no valid token to revoke them');
    const failures = sender.text === undefined ? queue.splice(0).map(() => noToken) : [];
    const endings: Promise<void>[] = [];
    const work = async (): Promise<void> => {
      for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
        const [id] = next;
        await new Promise<void>(goOn => {
          // The credentials of a replaced token may still be in use, so they are not shortened.
          const options = { signal, token: sender.text, onShortened: only ? undefined : goOn };
          const ending = endLease(this.#vault, id, options).then(
            () => void this.#leases.delete(id),
            (error: unknown) => void (isVaultError(error) && failures.push(error)),
          );
          endings.push(ending.finally(goOn));
        });
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
    await Promise.all(endings);

    const denial = failures.find(({ code }) => code === 'PERMISSION_DENIED');
    const cause = denial ?? failures[0];
    if (cause === undefined) return undefined;
    const isLate = cause.code === 'ABORTED';
    const reason = denial
      ? 'the token needs "update" on NAMESPACE/sys/leases/revoke'
      : isLate
        ? 'there was no time left'
        : cause.message;
    const message = `session: ${failures.length} of its leases in child namespaces may stay valid until they expire; ${reason}`;
    const { accessor } = only ?? sender;
    this.#emit({ type: 'revoke-failed', accessor, code: isLate ? 'TIMEOUT' : cause.code, message });
    return denial && new VaultError('PERMISSION_DENIED', message, { cause });
  }

  async #areRevokedWithToken(signal: AbortSignal): Promise<boolean> {
    const call = { route: 'GET /sys/health', query: { standbyok: true }, signal };
    const { version } = await readForWarning(this.#vault, {
      ...call,
      authority: { current: () => undefined },
    });
    return typeof version === 'string' && compareVersions(version, '2.7.3') >= 0;
  }

  #forgetExpired(): void {
    const nowMs = this.#vault.clock.monotonicMs();
    for (const [id, { endMs }] of this.#leases) if (endMs <= nowMs) this.#leases.delete(id);
    this.#sweepAt = 2 * this.#leases.size + 100;
  }
}
