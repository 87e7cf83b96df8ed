import type { VaultClient } from '../../../src/client.ts';
import { type ClusterSurvey, surveyCluster, takeBackup, unsealNode } from '../../../src/lifecycle/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import type { Shape, Testbed } from './testbed.ts';

/** A cluster in one state, and what its operator has. */
export class Scene {
  readonly bed: Testbed;
  readonly shape: Shape;
  /** The nodes in the operator's list. */
  ids: readonly string[] = ['node1', 'node2', 'node3'];
  /** A standby that is healthy. */
  standby = 'node2';
  shares: readonly string[];
  snapshot: Uint8Array = new Uint8Array();
  /** False if the operator means to restore another cluster's snapshot. */
  rejectOtherCluster: false | undefined;
  /** Nobody writes while the cluster is watched. */
  isQuiet = false;
  /** The leader serves no requests. */
  hasOutage = false;
  surveyTimeoutMs = 40_000;
  /** The KMS key of a migration, which each restart installs. */
  newKmsKey: string | undefined;
  /** The nodes that the call under test has restarted. */
  readonly restarted: string[] = [];

  constructor(bed: Testbed, shape: Shape) {
    this.bed = bed;
    this.shape = shape;
    this.shares = bed.shares;
  }

  get vault(): VaultClient {
    return this.bed.connect(this.ids);
  }

  /** The `addresses` of a procedure, because all nodes are on one host. */
  get addresses(): Record<string, string> {
    return Object.fromEntries(this.ids.map(id => [id, this.bed.addressOf(id)]));
  }

  async backUp(): Promise<Uint8Array> {
    const store = new MemoryStore();
    const { snapshot } = await takeBackup(this.vault, store);
    return store.files.get(snapshot) as Uint8Array;
  }

  survey(): Promise<ClusterSurvey> {
    return surveyCluster(this.vault, { timeoutMs: this.surveyTimeoutMs });
  }

  async write(): Promise<void> {
    await this.vault.sys.policies.write('written', `# ${this.vault.clock.nowMs()}\n`);
  }

  async restartAndUnseal(id: string): Promise<void> {
    await this.bed.restart(id);
    await unsealNode(this.bed.connect([id]), this.bed.shares);
  }

  async memberIds(): Promise<string[]> {
    return (await this.vault.withReads('leader').raft.configuration()).servers
      .map(({ node_id }) => node_id)
      .sort();
  }

  async until(what: string, isTrue: () => Promise<unknown>): Promise<void> {
    for (let polls = 0; !(await isTrue()); polls++) {
      if (polls === 120) throw new Error(`timed out waiting until ${what}`);
      await this.bed.passTime(500);
    }
  }

  /** A new leader knows a standby only after its first heartbeat. */
  async untilHealthy(): Promise<void> {
    await this.until('autopilot calls every member healthy', async () => {
      const state = await this.vault.raft.autopilot.state();
      return state?.healthy && (await this.vault.sys.haStatus()).length === Object.keys(state.servers).length;
    });
  }
}
