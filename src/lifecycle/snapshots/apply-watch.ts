import type { VaultClient } from '../../client.ts';
import { appliedIndexOf } from '../../cluster/applied-index.ts';
import { askNodes, eachNode } from '../../cluster/ask-nodes.ts';
import { leaderWentAway } from '../../cluster/find-leader.ts';
import { askForLeader } from '../../cluster/leader-search.ts';
import type { LeaderView } from '../../cluster/no-leader.ts';
import { systemClock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { optionalRequest, unknownIfRefused } from './optional-request.ts';

/** What the nodes are found to be in one look. */
export interface ApplyView {
  /** They have the restored data. */
  readonly applied: readonly string[];
  readonly sealed: readonly string[];
  /** They do not answer, as the leader while it applies. */
  readonly silent: readonly string[];
  /** Those of them that take no connection. */
  readonly down: readonly string[];
  readonly leader: { readonly address: string; readonly data: 'new' | 'old' | 'unknown' } | undefined;
}

interface Restore {
  /** The node that was handed the snapshot. */
  readonly leader: string;
  readonly sentinel: string | undefined;
  /** How long the network may take for a request to any node. */
  readonly linkMs: number;
  /** How long the leader took for a request before the upload. */
  readonly roundTripMs: number;
  readonly signal: AbortSignal | undefined;
}

/** A node that takes this much longer than the network explains is mute. */
const muteMs = 1000;

/**
 * A value in the token's own cubbyhole, that is in the data which is about to be replaced: when it is gone, the
 * new data has taken its place. Gives its path, or `undefined` for a token that may not, or has no cubbyhole.
 */
export async function setSentinel(
  leader: VaultClient,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const path = `restore-${Math.floor(leader.random() * 1e9).toString(36)}-${leader.clock.nowMs().toString(36)}`;
  const body = { restore: 'pending' };
  try {
    await leader.request('POST /cubbyhole/{+path}', { params: { path }, body, signal });
    return path;
  } catch (error) {
    return unknownIfRefused(error);
  }
}

/** Takes the sentinel away after a restore that was refused. */
export async function removeSentinel(leader: VaultClient, path: string | undefined): Promise<void> {
  if (path === undefined) return;
  const params = { path };
  await optionalRequest(
    leader,
    (node, call) => node.request('DELETE /cubbyhole/{+path}', { ...call, params }),
    undefined,
  );
}

/** Looks at all nodes at once, and briefly: the active node is mute while it applies. */
export class ApplyWatch {
  readonly #vault: VaultClient;
  readonly #restore: Restore;
  #muteSeen = false;
  /** The leader that was seen to have the snapshot, and the index that it had then. */
  #restored: { readonly leader: string; readonly index: bigint } | undefined;

  constructor(vault: VaultClient, restore: Restore) {
    this.#vault = vault;
    this.#restore = restore;
  }

  async look(): Promise<ApplyView> {
    const { leader: uploadedTo, linkMs, roundTripMs, signal } = this.#restore;
    const limits = { signal, nodeTimeoutMs: muteMs + linkMs };
    const sentMs = systemClock.monotonicMs();
    const ask = async (node: VaultClient): Promise<LeaderView> => {
      const [view] = (await askForLeader(node, limits)) as readonly [LeaderView];
      const isLate = systemClock.monotonicMs() - sentMs > muteMs + roundTripMs;
      if (view.address === uploadedTo && (isLate || view.leader === undefined)) this.#muteSeen = true;
      return view;
    };
    const [views, seals] = await Promise.all([
      Promise.all(eachNode(this.#vault).map(ask)),
      askNodes(this.#vault, (node, call) => node.request('GET /sys/seal-status', call), limits),
    ]);
    // Another one may lead by now, and then only that one tells: who took the upload may be dead.
    const active = views.find(view => view.leader?.is_self === true);
    const data = active && (await this.#dataOf(active.address));
    if (active !== undefined && data !== undefined && this.#restored?.leader !== active.address) {
      // Asked again: its first answer may be from before it applied the snapshot.
      const [after] = data === 'new' ? await askForLeader(this.#vault.withNode(active.address), limits) : [];
      this.#restored = after?.leader && {
        leader: active.address,
        index: BigInt(after.leader.raft_committed_index ?? 0),
      };
    }
    const target = this.#restored?.index;
    // With the data of another seal, `sys/seal-status` answers 500.
    const sealed = seals.flatMap(({ address, answer }, at) =>
      (answer?.sealed ?? views[at]?.problem === 'SEALED') ? [address] : [],
    );
    return {
      applied: views
        .filter(({ leader: own }) => target !== undefined && own && appliedIndexOf(own) >= target)
        .map(view => view.address),
      sealed,
      silent: views
        .filter(({ address, leader }) => leader === undefined && !sealed.includes(address))
        .map(view => view.address),
      down: views.filter(({ problem }) => problem === 'NETWORK').map(view => view.address),
      leader: active && data && { address: active.address, data },
    };
  }

  /** The data of the snapshot has taken the place of the old when the sentinel is gone, or the token with it. */
  async #dataOf(active: string): Promise<'new' | 'old' | 'unknown' | undefined> {
    if (this.#restored?.leader === active) return 'new';
    const { leader, sentinel: path, linkMs, signal } = this.#restore;
    if (path === undefined) {
      // Only the silence of the one that took it tells: it begins with the answer to the upload and ends with the new data.
      // A short silence can go unnoticed.
      return active === leader && this.#muteSeen ? 'new' : 'unknown';
    }
    const call = { params: { path }, timeoutMs: muteMs + linkMs, repeat: 'never', signal } as const;
    try {
      await this.#vault.withNode(active).request('GET /cubbyhole/{+path}', call);
      return 'old';
    } catch (error) {
      if (isVaultError(error, 'NOT_FOUND') || isVaultError(error, 'PERMISSION_DENIED')) return 'new';
      return leaderWentAway(error) ? undefined : unknownIfRefused(error);
    }
  }
}
