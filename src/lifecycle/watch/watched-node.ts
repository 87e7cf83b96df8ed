import type { VaultClient } from '../../client.ts';
import { askNode, type NodeCall } from '../../cluster/ask-nodes.ts';
import { isVaultError, type VaultError, type VaultErrorCode } from '../../core/errors.ts';
import type { AutopilotState } from '../../raft/routes.ts';
import { type HealthState, readHealth } from '../../sys/health.ts';
import type { HaNode } from '../../sys/routes.ts';
import type { NodeView } from './cluster-view.ts';

/** What the leader said of the members when it was asked last. */
export interface MembersReport {
  readonly autopilot: AutopilotState;
  /** API addresses of nodes that call on the leader and are no members. Undefined when the token may not ask. */
  readonly removed: readonly string[] | undefined;
}

const nodeStates: Readonly<Record<HealthState, NodeView['state']>> = {
  active: 'active',
  standby: 'standby',
  'performance-standby': 'standby',
  'dr-secondary': 'standby',
  'standby-without-active': 'standby',
  sealed: 'sealed',
  uninitialized: 'uninitialized',
  removed: 'removed',
  unknown: 'unclear',
};

/** What servers without integrated storage answer. */
const withoutAutopilot: readonly VaultErrorCode[] = ['NOT_FOUND', 'UNSUPPORTED_BY_SERVER', 'INVALID_REQUEST'];

/**
 * One node that is asked again and again, one question of each kind at a time. A node that hangs, or sends its answer
 * byte by byte, is given up after `timeoutMs`; until then `view` holds what it said last.
 */
export class WatchedNode {
  readonly address: string;
  /** Undefined until the first question is answered or given up. */
  view: NodeView | undefined;
  /** `silent`: it left a question open that it has to audit. `stalled`: it is alive all the same. */
  audit: 'fine' | 'silent' | 'stalled' = 'fine';
  /** Its last report, while it leads and has not failed to give a newer one. */
  autopilot: AutopilotState | undefined;
  /** Why it has refused its report twice in a row. Once is usual during an election. */
  membersError: VaultErrorCode | undefined;
  #refusals = 0;
  readonly #vault: VaultClient;
  readonly #timeoutMs: number;
  readonly #ended = new AbortController();
  readonly #asking: { health?: Promise<void> | undefined; members?: Promise<void> | undefined } = {};
  #report: MembersReport | undefined;
  #failure: { readonly error: unknown } | undefined;

  /** @param vault - speaks to this node and no other. */
  constructor(vault: VaultClient, timeoutMs: number) {
    this.address = vault.nodes[0] as string;
    this.#vault = vault;
    this.#timeoutMs = timeoutMs;
  }

  /** Asks for its health, or for its report on the members, unless that question is still open. Never rejects. */
  ask(what: 'health' | 'members'): Promise<void> {
    this.#asking[what] ??= (what === 'health' ? this.#askHealth() : this.#askMembers())
      .catch((error: unknown) => {
        this.#failure = { error };
      })
      .finally(() => {
        this.#asking[what] = undefined;
      });
    return this.#asking[what];
  }

  /** The report on the members that came since the last call. @throws what was no failure of the node. */
  take(): MembersReport | undefined {
    if (this.#failure !== undefined) throw this.#failure.error;
    const report = this.#report;
    this.#report = undefined;
    return report;
  }

  /** Breaks off what is open. */
  end(): void {
    this.#ended.abort();
  }

  async #askHealth(): Promise<void> {
    const seconds = (): number => Math.floor(this.#vault.clock.nowMs() / 1000);
    const asked = seconds();
    try {
      const health = await this.#within(call => readHealth(this.#vault, call));
      this.view = {
        address: this.address,
        state: nodeStates[health.state],
        version: health.version,
        clusterId: health.cluster_id,
        // Any time between question and answer is right: a slow network is not a wrong clock.
        clockSkewSeconds:
          health.server_time_utc - Math.min(Math.max(health.server_time_utc, asked), seconds()),
      };
    } catch (error) {
      this.view = failedView(this.address, error);
    }
    if (this.view.state !== 'active') this.#reset(undefined);
    else if (this.audit === 'silent') this.audit = 'stalled';
  }

  /** Asked of a node whose health is known from the question before. */
  async #askMembers(): Promise<void> {
    if (this.view !== undefined && this.#asking.health === undefined)
      this.view = { ...this.view, clockSkewSeconds: undefined };
    try {
      const autopilot = await this.#within(
        async call =>
          (await this.#vault.request('GET /sys/storage/raft/autopilot/state', { ...call, needs: ['data'] }))
            .data,
      );
      this.#reset(autopilot);
      this.#report = { autopilot, removed: await this.#removed(autopilot) };
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      this.autopilot = undefined;
      if (error.code === 'TIMEOUT') {
        if (this.audit === 'fine') this.audit = 'silent';
      } else if (error.code === 'NETWORK' || error.code === 'SEALED') {
        this.view = failedView(this.address, error);
      } else if (withoutAutopilot.includes(error.code)) {
        this.#reset(undefined);
      } else if (++this.#refusals > 1) {
        this.audit = 'fine';
        this.membersError = error.code;
      }
    }
  }

  #reset(autopilot: AutopilotState | undefined): void {
    this.autopilot = autopilot;
    this.audit = 'fine';
    this.membersError = undefined;
    this.#refusals = 0;
  }

  /** A node that was removed from OpenBao does not notice, and goes on calling on the leader. */
  async #removed({ servers }: AutopilotState): Promise<readonly string[] | undefined> {
    const vault = this.#vault;
    try {
      const { data } = await this.#within(call =>
        vault.request('GET /sys/ha-status', { ...call, needs: ['data.nodes'] }),
      );
      const outside = (members: readonly { readonly address: string }[]): readonly HaNode[] =>
        data.nodes.filter(node =>
          members.every(({ address }) => `https://${address}` !== node.cluster_address),
        );
      if (outside(Object.values(servers)).length === 0) return [];
      // Autopilot lists a node that has just joined some seconds later than the configuration does.
      const { servers: members } = await this.#within(call => vault.raft.configuration(call));
      return outside(members).map(node => node.api_address.replace(/\/+$/, ''));
    } catch (error) {
      if (!isAboutNode(error)) throw error;
      return undefined;
    }
  }

  async #within<T>(ask: (call: NodeCall) => Promise<T>): Promise<T> {
    const limits = { signal: this.#ended.signal, nodeTimeoutMs: this.#timeoutMs };
    const { answer, error } = await askNode(this.#vault, (_, call) => ask(call), limits);
    if (error !== undefined) throw error;
    return answer;
  }
}

function isAboutNode(error: unknown): error is VaultError {
  return isVaultError(error) && error.code !== 'ABORTED' && error.code !== 'INVALID_INPUT';
}

function failedView(address: string, error: unknown): NodeView {
  if (!isAboutNode(error)) throw error;
  const state =
    error.code === 'SEALED'
      ? 'sealed'
      : error.code === 'NETWORK' || isVaultError(error, 'TIMEOUT')
        ? 'unreachable'
        : 'unclear';
  return { address, state, version: undefined, clusterId: undefined, clockSkewSeconds: undefined };
}

/** The view of a node that has answered, corrected by what the leader knows. */
export function viewOf({ view, address }: WatchedNode, removed: readonly string[]): NodeView {
  const known = view as NodeView;
  return known.state === 'standby' && removed.includes(address) ? { ...known, state: 'removed' } : known;
}
