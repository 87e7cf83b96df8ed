import type { WorldEvent } from '../../../src/testing/cluster/world.ts';
import type { ClusterRig } from './cluster-rig.ts';
import { invariant } from './invariant-error.ts';

/** How long a node that stepped down is not a candidate. */
const sitOutMs = 10_000;
/** `server_stabilization_time`, which no run changes. */
const stabilizationMs = 10_000;
/** The autopilot settings that `cleanUpDead` writes. */
export const cleanUp = { min_quorum: 3, dead_server_last_contact_threshold: '1m' } as const;
const deadMs = 60_000;

/** Checks the invariants of a cluster's trace, event by event. */
export class TraceInvariants {
  readonly #voters: Set<string>;
  readonly #joined: Map<string, number> = new Map();
  readonly #steppedDown: Map<string, number> = new Map();
  /** When each server was last seen to be in touch with the leader. */
  readonly #inTouch: Map<string, number> = new Map();
  #at: number;

  constructor(voters: readonly string[], trace: readonly WorldEvent[]) {
    this.#voters = new Set(voters);
    this.#at = trace.length;
  }

  /** Checks the events since the last call. */
  check(rig: ClusterRig): void {
    const events = rig.cluster.trace();
    for (const event of events.slice(this.#at)) this.#happened(event, rig);
    this.#at = events.length;
    const leader = rig.cluster.leader()?.id;
    if (leader === undefined) return;
    for (const id of rig.serverIds()) {
      const { alive, sealed } = rig.cluster.node(id);
      if (alive && !sealed && rig.linked(leader, id)) this.#inTouch.set(id, rig.now);
    }
  }

  #happened(event: WorldEvent, rig: ClusterRig): void {
    const { kind, node, atMs } = event;
    switch (kind) {
      case 'joined':
        this.#joined.set(node, atMs);
        return;
      case 'promoted': {
        const joined = this.#joined.get(node) ?? 0;
        invariant(
          atMs - joined >= stabilizationMs,
          'a server is promoted when it was stable for long enough',
          {
            node,
            after: atMs - joined,
          },
        );
        this.#voters.add(node);
        return;
      }
      case 'demoted':
        this.#voters.delete(node);
        return;
      case 'removed':
        this.#removed(event, rig);
        return;
      case 'stepped-down':
        this.#steppedDown.set(node, atMs);
        return;
      case 'restarted':
        this.#steppedDown.delete(node);
        return;
      case 'elected': {
        const since = atMs - (this.#steppedDown.get(node) ?? Number.NEGATIVE_INFINITY);
        invariant(since >= sitOutMs, 'a node that stepped down is not re-elected at once', { node, since });
        return;
      }
      default:
    }
  }

  #removed(event: WorldEvent, rig: ClusterRig): void {
    const { node, atMs } = event;
    const wasVoter = this.#voters.delete(node);
    if (rig.removals.has(event)) return;
    invariant(
      !wasVoter || this.#voters.size >= cleanUp.min_quorum,
      'the cleanup of dead servers respects min_quorum',
      {
        node,
        voters: [...this.#voters],
      },
    );
    const missed = atMs - (this.#inTouch.get(node) ?? 0);
    invariant(missed >= deadMs, 'a server is dead when it was out of touch for long enough', {
      node,
      missed,
    });
  }
}
