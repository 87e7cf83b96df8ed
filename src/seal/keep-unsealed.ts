import type { VaultClient } from '../client.ts';
import { eachNode } from '../cluster/ask-nodes.ts';
import { checkWaits } from '../cluster/check-waits.ts';
import { oneNode } from '../cluster/one-node.ts';
import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { eitherSignal } from '../core/either-signal.ts';
import { InvalidInputError, isVaultError } from '../core/errors.ts';
import { isError } from '../core/is-error.ts';
import { notify } from '../core/notify.ts';
import { sleep } from '../core/wait.ts';
import { withOptions } from '../http/request/with-options.ts';
import { checkSealOptions } from './check-options.ts';
import { isShuttingDown } from './is-shutting-down.ts';
import { RefusedSets } from './shares/refused-sets.ts';
import type { ShareSource } from './shares/share-source.ts';
import { unsealOnce } from './unseal-node.ts';

/** What happened to a node. Holds no secret. */
export type KeepUnsealedEvent = { readonly at?: Date } & (
  | { readonly type: 'opened'; readonly node: string; readonly wrongShares: readonly string[] }
  /** It is sealed and stays so, until someone unseals it by hand. */
  | { readonly type: 'held'; readonly node: string; readonly reason: HoldReason }
  /** It could not be unsealed, or the client could not send the poll. The next poll tries again, and reads the shares again. */
  | { readonly type: 'failed'; readonly node: string; readonly error: unknown }
);

export type HoldReason =
  /** It was sealed while its process ran: by a person, or by the server itself for its protection. */
  | 'sealed-while-running'
  /** `hold` said so, or failed. */
  | 'hold';

export interface KeepUnsealedOptions {
  /**
   * Where the shares are. A function is called each time a node is opened, so that they need not stay in memory. A source
   * that can be read only once, such as `storedShares(store)`, must come from a function.
   */
  readonly shares: ShareSource | (() => ShareSource | Promise<ShareSource>);
  /**
   * Returns true to leave a sealed node alone. Asked before each opening, and the only protection for a node that was
   * sealed on purpose before this began: keep the answer where it outlives both, such as a file or a flag in your alerting.
   */
  readonly hold: (node: string) => boolean | Promise<boolean>;
  /** Stops it, as `close()` does. */
  readonly signal?: AbortSignal | undefined;
  /** Time between two polls. Default 1000; a restart that is shorter than that is taken for a seal on purpose. */
  readonly intervalMs?: number | undefined;
  readonly onEvent?: ((event: KeepUnsealedEvent) => void) | undefined;
}

/**
 * Unseals nodes that were restarted, until it is closed or aborted. Nodes that were sealed on purpose stay sealed.
 *
 * The server does not say whether a node was sealed or restarted. Its process shows the difference: a node that was open,
 * then was gone, and came back sealed was restarted. Gone means that its port, host or name was not there, or that it did
 * not answer for 10 s. One that is sealed and still accepts new connections was sealed on purpose; it is held until it
 * was open again. A node that is sealed at the first poll, or while it is cut off from this process, or that is sealed and
 * stopped between two polls, is protected only by `hold`.
 *
 * Shares that a node has refused are sent again only after a restart, or after five minutes while nobody is unsealing it.
 * The result is a promise that also has `close()`. It keeps the process alive.
 *
 * Whoever can run this can open the cluster: keep it, and the shares, away from the machines of the nodes.
 *
 * Wire: `GET /sys/seal-status` on each node, and what {@link unsealNode} sends. Token: none. Retried: at the next poll.
 *
 * @param nodes - one client for each node, or one that knows them all.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { keepUnsealed, storedShares } from '@org/vault-lifecycle/lifecycle';
 * import { keyFile } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const keyStore = await keyFile('keys.json');
 * await keepUnsealed(vault, { shares: () => storedShares(keyStore), hold: () => false });
 * ```
 */
export function keepUnsealed(
  nodes: Nodes,
  options: KeepUnsealedOptions,
  more?: { readonly signal?: AbortSignal | undefined },
): Promise<void> & AsyncDisposable & { close(): Promise<void> } {
  const closing = new AbortController();
  const running = keepAllUnsealed(nodes, options, more, closing.signal);
  const close = async (): Promise<void> => {
    closing.abort();
    await running;
  };
  return Object.assign(running, { close, [Symbol.asyncDispose]: close });
}

type Nodes = ClientOrSession<VaultClient> | readonly ClientOrSession<VaultClient>[];

async function keepAllUnsealed(
  nodes: Nodes,
  plan: KeepUnsealedOptions,
  more: object | undefined,
  closed: AbortSignal,
): Promise<void> {
  const options = withOptions(plan, more);
  const clients = Array.isArray(nodes)
    ? nodes.map((node, at) => clientOf<VaultClient>(node, `nodes[${at}]`))
    : eachNode(clientOf(nodes as ClientOrSession<VaultClient>, 'nodes'));
  if (typeof options?.hold !== 'function') {
    throw new InvalidInputError(
      'hold',
      'must be a function that returns true for a node that has to stay sealed; () => false opens every restarted one',
    );
  }
  if (typeof (options.shares as { readonly next?: unknown } | undefined)?.next === 'function') {
    throw new InvalidInputError(
      'shares',
      'can be read only once, and every restart needs them; pass a function, such as () => storedShares(keyStore)',
    );
  }
  checkSealOptions(options);
  checkWaits(options, 'intervalMs');
  const { signal, forget } = eitherSignal(closed, options.signal);
  await Promise.all(clients.map(node => keepOneUnsealed(node, options, signal))).finally(forget);
}

/** A host that reboots may just drop packets. A shorter silence may be a node that is busy sealing itself. */
const rebootMs = 10_000;

/** Good shares are refused too when somebody enters a wrong one between them, so a refusal is not final. */
const retryRefusedMs = 300_000;

/** No process listens, the host is down, or its name is gone, as that of a deleted pod is. */
const goneCodes: readonly unknown[] = ['ECONNREFUSED', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENOTFOUND'];

/** What is known of a node from earlier polls. */
type Seen = 'nothing' | 'open' | 'away' | 'held';

async function keepOneUnsealed(
  vault: VaultClient,
  options: KeepUnsealedOptions,
  signal: AbortSignal,
): Promise<void> {
  const { intervalMs = 1000, onEvent } = options;
  const node = oneNode(vault, 'keepUnsealed');
  const refused = new RefusedSets(vault.clock);
  const report = (event: KeepUnsealedEvent): void =>
    notify(onEvent, { ...event, at: new Date(vault.clock.nowMs()) });
  let seen: Seen = 'nothing';
  let heldFor: HoldReason | undefined;
  let silentSinceMs: number | undefined;
  // A process that is shutting down can respond to several polls, and must not get shares.
  let isStopping = false;
  const hold = (reason: HoldReason): void => {
    if (heldFor !== reason) report({ type: 'held', node, reason });
    heldFor = reason;
  };
  const open = async (): Promise<boolean> => {
    const { shares } = options;
    try {
      const source = typeof shares === 'function' ? await shares() : shares;
      const { wrongShares } = await unsealOnce(vault, source, { signal }, refused);
      report({ type: 'opened', node, wrongShares });
      return true;
    } catch (error) {
      if (!isVaultError(error, 'ABORTED')) report({ type: 'failed', node, error });
      return false;
    }
  };
  while (!signal.aborted) {
    const askedMs = vault.clock.monotonicMs();
    let state = await lookAt(vault, signal, error => report({ type: 'failed', node, error }));
    if (state === 'sealed' && (seen === 'open' || isStopping)) {
      isStopping = await isShuttingDown(vault, signal);
      if (isStopping) state = 'away';
      if (signal.aborted) return;
    }
    silentSinceMs = state === 'silent' ? (silentSinceMs ?? askedMs) : undefined;
    const silentMs = silentSinceMs === undefined ? 0 : vault.clock.monotonicMs() - silentSinceMs;
    if (state === 'open' || state === 'away') refused.forget();
    if (state === 'sealed') refused.forget(retryRefusedMs);
    if (state === 'open') {
      seen = 'open';
      heldFor = undefined;
    } else if (state === 'away' || silentMs >= rebootMs) {
      // A restart does not undo a seal on purpose.
      if (seen === 'open') seen = 'away';
    } else if (state === 'sealed' || state === 'unsealing') {
      if (seen === 'open') seen = 'held';
      if (seen === 'held') hold('sealed-while-running');
      else if (await mustHold(options, node)) hold('hold');
      else if (await open()) seen = 'open';
    }
    try {
      await sleep(vault.clock, intervalMs, { signal, where: 'keepUnsealed' });
    } catch (error) {
      if (isVaultError(error, 'ABORTED')) return;
      throw error;
    }
  }
}

/** `away` is a process that is not there. A `silent` one may be running. */
async function lookAt(
  vault: VaultClient,
  signal: AbortSignal | undefined,
  onInvalidInput: (error: unknown) => void,
): Promise<'open' | 'sealed' | 'unsealing' | 'away' | 'silent' | 'unclear'> {
  try {
    const call = { signal, timeoutMs: 3000, repeat: 'never' } as const;
    const { initialized, sealed, progress, removed_from_cluster } = await vault.request(
      'GET /sys/seal-status',
      call,
    );
    if (!sealed) return 'open';
    if (!initialized || removed_from_cluster === true) return 'unclear';
    return progress > 0 ? 'unsealing' : 'sealed';
  } catch (error) {
    if (!isVaultError(error)) throw error;
    if (error.code === 'INVALID_INPUT') {
      // Nothing was sent, so this must not count as the silence of a restart.
      onInvalidInput(error);
      return 'unclear';
    }
    if (isGone(error)) return 'away';
    // From 502 on it is a proxy that answers in place of the node.
    const { status } = error as { readonly status?: number };
    return status === undefined || status >= 502 ? 'silent' : 'unclear';
  }
}

function isGone(error: unknown): boolean {
  for (let at = error; isError(at); at = at.cause)
    if (goneCodes.includes((at as { code?: unknown }).code)) return true;
  return false;
}

async function mustHold({ hold }: KeepUnsealedOptions, node: string): Promise<boolean> {
  try {
    return (await hold(node)) !== false;
  } catch {
    return true;
  }
}
