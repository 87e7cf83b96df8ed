import type { VaultClient } from '../client.ts';
import { checkDurations } from '../cluster/check-durations.ts';
import { eachNode } from '../cluster/query-nodes.ts';
import { singleNodeAddress } from '../cluster/single-node.ts';
import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { eitherSignal } from '../core/either-signal.ts';
import { InvalidInputError, isVaultError } from '../core/errors.ts';
import { isError } from '../core/is-error.ts';
import { notify } from '../core/notify.ts';
import { sleep } from '../core/wait.ts';
import { withOptions } from '../http/request/with-options.ts';
import { checkSealOptions } from './check-options.ts';
import { isShuttingDown } from './is-shutting-down.ts';
import { RejectedSets } from './shares/rejected-sets.ts';
import type { ShareSource } from './shares/share-source.ts';
import { unsealOnce } from './unseal-node.ts';

/** An event about one node that {@link keepUnsealed} watches. It contains no secret. */
export type KeepUnsealedEvent = { readonly at?: Date } & (
  | { readonly type: 'opened'; readonly node: string; readonly wrongShares: readonly string[] }
  /** The node is sealed, and is left sealed until someone unseals it manually. */
  | { readonly type: 'held'; readonly node: string; readonly reason: HoldReason }
  /**
   * The node could not be unsealed, or the client could not send the poll. The next poll reads the shares
   * again and retries.
   */
  | { readonly type: 'failed'; readonly node: string; readonly error: unknown }
);

export type HoldReason =
  /**
   * The node was sealed while its process kept running: by an operator, or by the server to protect itself.
   */
  | 'sealed-while-running'
  /** The `hold` callback returned true, or threw. */
  | 'hold';

export interface KeepUnsealedOptions {
  /**
   * The source of the key shares. A function is called each time a node is unsealed, so the shares need not
   * stay in memory. A source that can be read only once, such as `storedShares(store)`, must be wrapped in a
   * function.
   */
  readonly shares: ShareSource | (() => ShareSource | Promise<ShareSource>);
  /**
   * Returns true to leave a node sealed. It is called before each unseal, and is the only protection for a
   * node that was sealed deliberately before `keepUnsealed` started. Keep that decision somewhere that
   * survives a restart of both the node and this process, such as a file or a flag in your alerting.
   */
  readonly hold: (node: string) => boolean | Promise<boolean>;
  /** Stops watching, as `close()` does. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The time between polls. Default 1000. A restart that takes less time is mistaken for a deliberate seal.
   */
  readonly intervalMs?: number | undefined;
  readonly onEvent?: ((event: KeepUnsealedEvent) => void) | undefined;
}

/**
 * Watches nodes and unseals those that were restarted, until it is closed or aborted. Nodes that were sealed
 * deliberately stay sealed.
 *
 * The server does not report why it is sealed, so this infers the reason from its process. A node that was
 * unsealed, went down and came back sealed was restarted. It counts as down if its port, host or DNS name is
 * unreachable, or if it does not respond for 10 s. A node that becomes sealed while it still accepts new
 * connections was sealed deliberately, and is left alone until someone has unsealed it. Only `hold` protects
 * a node that is already sealed at the first poll, that is sealed while this process cannot reach it, or that
 * is sealed and stopped between two polls.
 *
 * After SIGTERM, Vault's leader closes its port and reports `sealed` until it exits, which counts as a
 * restart. A proxy in front of the node hides the closed port, so such a leader may be left sealed.
 *
 * Shares that a node has rejected are sent again only after it restarts, or after five minutes if nobody else
 * is unsealing it. The result is a promise that also has `close()`. It keeps the process alive.
 *
 * Anyone who can run this can unseal the cluster, so keep it and the shares off the machines that run the
 * nodes.
 *
 * Wire: `GET /sys/seal-status` on each node, and what {@link unsealNode} sends. Token: none. Retried: at the next poll.
 *
 * @param nodes - One client for each node, or one client for the whole cluster.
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
      'must be a function that returns true for a node that has to stay sealed; () => false unseals every restarted node',
    );
  }
  if (typeof (options.shares as { readonly next?: unknown } | undefined)?.next === 'function') {
    throw new InvalidInputError(
      'shares',
      'can be read only once, and every restart needs them; pass a function, such as () => storedShares(keyStore)',
    );
  }
  checkSealOptions(options);
  checkDurations(options, 'intervalMs');
  const { signal, unsubscribe } = eitherSignal(closed, options.signal);
  await Promise.all(clients.map(node => keepOneUnsealed(node, options, signal))).finally(unsubscribe);
}

/**
 * How long a node must be unresponsive to count as restarted. A rebooting host may silently drop packets, but
 * a shorter gap may be a node that is busy sealing itself.
 */
const rebootMs = 10_000;

/**
 * Rejected shares are retried after this time, because correct shares also fail if someone enters a wrong one
 * between them.
 */
const retryRejectedMs = 300_000;

/**
 * These codes mean that no process listens, the host is down, or its name no longer resolves (a deleted pod).
 */
const downCodes: readonly unknown[] = ['ECONNREFUSED', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENOTFOUND'];

/** What is known of a node from earlier polls. */
type NodeHistory = 'nothing' | 'open' | 'away' | 'held';

async function keepOneUnsealed(
  vault: VaultClient,
  options: KeepUnsealedOptions,
  signal: AbortSignal,
): Promise<void> {
  const { intervalMs = 1000, onEvent } = options;
  const node = singleNodeAddress(vault, 'keepUnsealed');
  const rejected = new RejectedSets(vault.clock);
  const report = (event: KeepUnsealedEvent): void =>
    notify(onEvent, { ...event, at: new Date(vault.clock.nowMs()) });
  let history: NodeHistory = 'nothing';
  let heldFor: HoldReason | undefined;
  let silentSinceMs: number | undefined;
  // A process that is shutting down can respond to several polls, and must not get shares.
  let isStopping = false;
  const hold = (reason: HoldReason): void => {
    if (heldFor !== reason) report({ type: 'held', node, reason });
    heldFor = reason;
  };
  const unseal = async (): Promise<boolean> => {
    const { shares } = options;
    try {
      const source = typeof shares === 'function' ? await shares() : shares;
      const { wrongShares } = await unsealOnce(vault, source, { signal }, rejected);
      report({ type: 'opened', node, wrongShares });
      return true;
    } catch (error) {
      if (!isVaultError(error, 'ABORTED')) report({ type: 'failed', node, error });
      return false;
    }
  };
  while (!signal.aborted) {
    const polledAtMs = vault.clock.monotonicMs();
    let state = await pollNode(vault, signal, error => report({ type: 'failed', node, error }));
    if (state === 'sealed' && (history === 'open' || isStopping)) {
      isStopping = await isShuttingDown(vault, signal);
      if (isStopping) state = 'away';
      if (signal.aborted) return;
    }
    silentSinceMs = state === 'silent' ? (silentSinceMs ?? polledAtMs) : undefined;
    const silentMs = silentSinceMs === undefined ? 0 : vault.clock.monotonicMs() - silentSinceMs;
    if (state === 'open' || state === 'away') rejected.forget();
    if (state === 'sealed') rejected.forget(retryRejectedMs);
    if (state === 'open') {
      history = 'open';
      heldFor = undefined;
    } else if (state === 'away' || silentMs >= rebootMs) {
      // A deliberately sealed node stays held, even across a restart.
      if (history === 'open') history = 'away';
    } else if (state === 'sealed' || state === 'unsealing') {
      if (history === 'open') history = 'held';
      if (history === 'held') hold('sealed-while-running');
      else if (await mustHold(options, node)) hold('hold');
      else if (await unseal()) history = 'open';
    }
    try {
      await sleep(vault.clock, intervalMs, { signal, where: 'keepUnsealed' });
    } catch (error) {
      if (isVaultError(error, 'ABORTED')) return;
      throw error;
    }
  }
}

/**
 * Polls one node. `away` means that its process is not running, while a `silent` one may still be running.
 */
async function pollNode(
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
    if (isDown(error)) return 'away';
    // A status of 502 or higher comes from a proxy in front of the node.
    const { status } = error as { readonly status?: number };
    return status === undefined || status >= 502 ? 'silent' : 'unclear';
  }
}

function isDown(error: unknown): boolean {
  for (let at = error; isError(at); at = at.cause)
    if (downCodes.includes((at as { code?: unknown }).code)) return true;
  return false;
}

async function mustHold({ hold }: KeepUnsealedOptions, node: string): Promise<boolean> {
  try {
    return (await hold(node)) !== false;
  } catch {
    return true;
  }
}
