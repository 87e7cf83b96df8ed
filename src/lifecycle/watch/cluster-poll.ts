import { waitAtMost } from '../../core/wait.ts';
import type { Answers } from './problem-finder.ts';
import type { WatchClusterOptions, WatchSettings } from './watch-options.ts';
import { viewOf, type WatchedNode } from './watched-node.ts';

export interface PollSettings extends WatchSettings, Pick<WatchClusterOptions, 'signal' | 'snapshotAgeMs'> {
  /**
   * If true, each poll sends one request to every node and produces one view of all nodes. The view includes
   * the autopilot state only if that poll read it.
   */
  readonly inRounds: boolean;
}

/**
 * Polls each node whose previous request has finished, and keeps the latest responses. A slow request does
 * not delay the others.
 */
export class ClusterPoll {
  readonly #nodes: readonly WatchedNode[];
  readonly #settings: PollSettings;
  readonly #asking = new Set<unknown>();
  readonly #answeredLook = new Map<WatchedNode, number>();
  #look = -1;
  #removed: readonly string[] = [];
  #snapshot: { readonly ageMs: number | undefined } | undefined;
  #announce = (): void => {};
  /** Resolves once a response has arrived since the last call of `take`. */
  news: Promise<void> = Promise.resolve();

  constructor(nodes: readonly WatchedNode[], settings: PollSettings) {
    this.#nodes = nodes;
    this.#settings = settings;
  }

  /**
   * Starts a poll. The promise resolves when all of its requests have finished or timed out, and never
   * rejects.
   */
  ask(): Promise<unknown> {
    const look = ++this.#look;
    // The membership requests are written to the audit log, so they are only sent on every other poll.
    const leader = look % 2 === 1 ? this.#leader() : undefined;
    const asked = this.#nodes.filter(node => node !== leader || !this.#settings.inRounds);
    const questions = asked.map(node =>
      this.#unlessAsking(node, () => node.ask('health').then(() => this.#answeredLook.set(node, look))),
    );
    if (leader !== undefined) questions.push(this.#unlessAsking('members', () => leader.ask('members')));
    if (this.#settings.snapshotAgeMs !== undefined)
      questions.push(this.#unlessAsking('snapshot', () => this.#askSnapshotAge()));
    return Promise.all(questions);
  }

  take(atMs: number): Answers {
    this.news = new Promise(resolve => {
      this.#announce = resolve;
    });
    const leader = this.#leader();
    const reports = this.#nodes.flatMap(node => node.take() ?? []);
    for (const { removed } of reports) this.#removed = removed ?? this.#removed;
    const snapshotAgeMs = this.#snapshot?.ageMs;
    return {
      view: {
        atMs,
        nodes: this.#nodes.flatMap(node => (node.view === undefined ? [] : viewOf(node, this.#removed))),
        autopilot: (this.#settings.inRounds ? reports[0] : leader)?.autopilot,
        auditStalled: leader?.audit === 'stalled',
        snapshotAgeMs,
      },
      look: this.#look,
      completeLook: this.#nodes
        .filter(node => node.view?.state !== 'unreachable')
        .reduce((oldest, node) => Math.min(oldest, this.#answeredLook.get(node) ?? -1), this.#look),
      leader,
      snapshotUnknown: this.#snapshot !== undefined && snapshotAgeMs === undefined,
    };
  }

  #leader(): WatchedNode | undefined {
    return this.#nodes.find(node => node.view?.state === 'active');
  }

  async #unlessAsking(subject: unknown, ask: () => Promise<unknown>): Promise<void> {
    // A round must also wait for a request that is still pending. `WatchedNode` reuses that request instead
    // of sending another.
    if (this.#asking.has(subject) && !this.#settings.inRounds) return;
    this.#asking.add(subject);
    await ask();
    this.#asking.delete(subject);
    this.#announce();
  }

  /** A backup store that fails or hangs is a problem to report, and must not end the watch. */
  async #askSnapshotAge(): Promise<void> {
    const { snapshotAgeMs, signal } = this.#settings;
    const asking = (async () => snapshotAgeMs?.())();
    const answer = await waitAtMost(this.#settings.nodeTimeoutMs, asking, { signal }).catch(() => undefined);
    this.#snapshot = { ageMs: Number.isFinite(answer?.value) ? answer?.value : undefined };
  }
}
