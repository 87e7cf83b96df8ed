import { waitAtMost } from '../../core/wait.ts';
import type { Answers } from './problem-finder.ts';
import type { WatchClusterOptions, WatchSettings } from './watch-options.ts';
import { viewOf, type WatchedNode } from './watched-node.ts';

export interface PollSettings extends WatchSettings, Pick<WatchClusterOptions, 'signal' | 'snapshotAgeMs'> {
  /** Each poll asks every node one question, and gives one view of all nodes, with autopilot only if it was just read. */
  readonly inRounds: boolean;
}

/** Asks each node again as soon as it is free, and keeps the latest answers. No question waits for another. */
export class ClusterPoll {
  readonly #nodes: readonly WatchedNode[];
  readonly #settings: PollSettings;
  readonly #asking = new Set<unknown>();
  readonly #answeredLook = new Map<WatchedNode, number>();
  #look = -1;
  #removed: readonly string[] = [];
  #snapshot: { readonly ageMs: number | undefined } | undefined;
  #announce = (): void => {};
  /** Resolves when an answer has come since the last `take`. */
  news: Promise<void> = Promise.resolve();

  constructor(nodes: readonly WatchedNode[], settings: PollSettings) {
    this.#nodes = nodes;
    this.#settings = settings;
  }

  /** Begins a poll. Resolves when all its questions are answered or given up, and never rejects. */
  ask(): Promise<unknown> {
    const look = ++this.#look;
    // These requests go into the audit log, so they are sent half as often.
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
    // A round also waits for a question that is still open. The node does not send it twice.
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
