/** The rows of the table: damaged clusters, and the harmless ones that look the same. */
import { addNode, type RecoveryAction } from '../../../src/lifecycle/index.ts';
import { sealFromError } from '../../../src/seal/node-seal.ts';
import { mistyped } from '../../support/wrong-share.ts';
import type { CallName } from './calls.ts';
import { Scene } from './scene.ts';
import type { Shape, StartTestbed } from './testbed.ts';

/**
 * - `works`: it reports no trouble. In a damaged cluster, it must hold no evidence, and do no harm.
 * - `names`: it returns, and names the state.
 * - `stops`: it throws before any change, and names the state.
 * - `fails`: it throws after a change, and names the state.
 */
export type Outcome = 'works' | 'names' | 'stops' | 'fails';

export interface State {
  readonly name: string;
  readonly shape?: Shape;
  readonly isOnlyOpenBao?: true;
  readonly isOnlyVault?: true;
  /** The audit may fail a check of availability for a moment, which needs no step. */
  readonly isTransient?: true;
  /** The action of the recovery plan, where it matters. */
  readonly action?: RecoveryAction;
  /** Brings a healthy cluster into the state, and waits until the servers show it. */
  enter?(scene: Scene, start: StartTestbed): Promise<void>;
  /** What a text has that names the state. */
  sign?(scene: Scene): RegExp;
  /** What no call may say in this state. */
  readonly never?: RegExp;
  /** Every other call works. */
  readonly outcomes?: Partial<Record<CallName, Outcome>>;
  /** The calls that make no sense in this state. */
  readonly omits?: readonly CallName[];
  /** Limits the row to these calls. */
  readonly only?: readonly CallName[];
}

const node =
  (id: string) =>
  ({ bed }: Scene): RegExp =>
    new RegExp(`${id}|${new URL(bed.addressOf(id)).host}\\b`);

const monitors = {
  unsealCluster: 'names',
  'unsealCluster without a token': 'names',
  audit: 'names',
  planRecovery: 'names',
  watchCluster: 'names',
} as const;
const restarts = {
  'rolling restart, dry run': 'stops',
  'rolling restart': 'stops',
  restoreSnapshot: 'stops',
  migrateSeal: 'stops',
} as const;
const removals = {
  'removeNode, dry run': 'names',
  'replaceNode, dry run': 'stops',
  removeNode: 'stops',
} as const;
const memberChanges = ['removeNode, dry run', 'replaceNode, dry run', 'removeNode'] as const;

/** node4 joins, and is removed while it is down. */
async function removeWhileDown(scene: Scene): Promise<void> {
  const { bed, vault } = scene;
  await bed.connect(['node4']).raft.join({ leader_api_addr: bed.addressOf('node1') });
  for (const key of bed.shares.slice(0, 2)) await bed.connect(['node4']).sys.unseal({ key });
  const isVoter = async (): Promise<boolean> => (await vault.raft.autopilot.state())?.voters.length === 4;
  await scene.until('node4 is a voter', isVoter);
  await bed.stop('node4');
  await vault.raft.removePeer('node4');
  await scene.until('autopilot has forgotten node4', async () => !(await isVoter()));
  await scene.write();
  scene.ids = [...scene.ids, 'node4'];
}

const observers = ['audit', 'planRecovery', 'watchCluster'] as const;
const allName = { audit: 'names', planRecovery: 'names', watchCluster: 'names' } as const;
const sealObservers = ['unsealCluster', 'audit', 'planRecovery', 'rolling restart, dry run'] as const;

async function addNonVoter(scene: Scene): Promise<void> {
  const { bed, vault, shares } = scene;
  await addNode(vault, { id: 'node4', vault: bed.connect(['node4']) }, { shares, nonVoter: true });
  scene.ids = [...scene.ids, 'node4'];
  await scene.untilHealthy();
}

/** The member misses more entries than `max_trailing_logs` allows. */
async function leaveBehind(scene: Scene, id: string): Promise<void> {
  await scene.vault.raft.autopilot.configure({ max_trailing_logs: 20 });
  await scene.bed.stall(id);
  for (let writes = 0; writes < 30; writes++) await scene.write();
  // The others seem to be as far behind until their next heartbeat.
  await scene.bed.passTime(10_000);
}

/** The standbys get the new seal and the shares, as in a migration by hand. */
async function migrateStandbys(scene: Scene): Promise<void> {
  const { bed, shares } = scene;
  scene.newKmsKey = 'new';
  for (const id of ['node2', 'node3']) {
    await bed.restart(id, { kmsKey: 'new' });
    for (const key of shares.slice(0, 2))
      await bed
        .connect([id])
        .sys.unseal({ key, migrate: true })
        .catch((error: unknown) => {
          // OpenBao cannot report its status once the last share has unsealed it.
          if (sealFromError(error) === undefined) throw error;
        });
    await bed.passTime(12_000);
  }
}

async function leaveOldSeal(scene: Scene): Promise<void> {
  await migrateStandbys(scene);
  await scene.vault.sys.stepDown();
  await scene.bed.passTime(20_000);
}

export const states: readonly State[] = [
  {
    name: 'a node was removed, and is down',
    enter: removeWhileDown,
    sign: node('node4'),
    never: /Start or restart it,/,
    outcomes: { ...monitors, ...restarts, restoreSnapshot: 'works' },
    omits: ['replaceNode, dry run'],
  },
  {
    name: 'a node was removed, and has started again',
    async enter(scene) {
      await removeWhileDown(scene);
      await scene.bed.restart('node4');
    },
    sign: node('node4'),
    outcomes: { ...monitors, ...restarts, restoreSnapshot: 'works' },
    omits: ['replaceNode, dry run'],
  },
  {
    name: 'a node was removed, and is unsealed',
    // Vault's seals itself.
    isOnlyOpenBao: true,
    async enter(scene) {
      await removeWhileDown(scene);
      await scene.restartAndUnseal('node4');
      await scene.until(
        'node4 sends heartbeats',
        async () => (await scene.vault.sys.haStatus()).length === 4,
      );
    },
    sign: node('node4'),
    outcomes: { ...monitors, ...restarts, restoreSnapshot: 'works' },
    omits: ['replaceNode, dry run'],
  },
  {
    name: 'two nodes were given up in a recovery, and have started again',
    async enter(scene) {
      await scene.bed.giveUpOthers();
      await scene.write();
      for (const id of ['node2', 'node3']) await scene.bed.restart(id);
    },
    sign: node('node3'),
    outcomes: { ...monitors, ...restarts },
    // One voter cannot spare a node. Without a token, nothing tells the others from members before they are unsealed.
    omits: [...memberChanges, 'restoreSnapshot', 'unsealCluster without a token'],
  },
  {
    name: 'a member has missed a key rotation',
    // With standby reads, a race decides whether the member gets the key.
    shape: { disableStandbyReads: true },
    async enter(scene) {
      const { bed, vault } = scene;
      await bed.stop('node3');
      await vault.write('sys/rotate', {});
      await bed.endKeyUpgrade();
      await vault.sys.stepDown();
      await bed.passTime(15_000);
      if ((await bed.connect(['node2']).sys.leader()).is_self) scene.standby = 'node1';
      await scene.restartAndUnseal('node3');
      await scene.until('node3 fails', () =>
        bed
          .connect(['node3'])
          .sys.leader()
          .then(
            () => false,
            () => true,
          ),
      );
    },
    sign: () => /no decryption key|reports the voter node3 as unhealthy/,
    never: /pass "addresses"/,
    outcomes: {
      ...monitors,
      ...restarts,
      ...removals,
      // It begins with the restart of that member, which is the cure.
      migrateSeal: 'works',
    },
  },
  {
    name: 'a member has missed a key rotation, and no election has followed',
    // A standby of Vault forwards every request that would show it.
    isOnlyOpenBao: true,
    async enter(scene) {
      await scene.bed.stop('node3');
      await scene.vault.write('sys/rotate', {});
      await scene.bed.passTime(140_000);
      await scene.restartAndUnseal('node3');
      await scene.untilHealthy();
    },
    sign: () => /missed a rotation/,
    outcomes: {
      ...removals,
      audit: 'names',
      planRecovery: 'names',
    },
    // With no node to unseal, it uses its token only if it happens to see a standby behind.
    omits: ['unsealCluster'],
  },
  {
    name: 'the setup of a member has failed',
    // A standby of Vault runs no setup.
    isOnlyOpenBao: true,
    async enter(scene) {
      await scene.bed.breakSetup('node3');
      await scene.restartAndUnseal('node3');
      await scene.bed.passTime(5000);
      await scene.untilHealthy();
    },
    sign: () => /post-unseal setup failed/,
    outcomes: {
      ...monitors,
      ...removals,
      // A watch reads only the health and the leader's reports, which do not show it.
      watchCluster: 'works',
      'rolling restart, dry run': 'names',
      // A restart may be the cure, so these go on until it turns out not to be.
      'rolling restart': 'fails',
      migrateSeal: 'fails',
      restoreSnapshot: 'stops',
    },
  },
  {
    name: 'a voter gets no raft entries',
    async enter(scene) {
      await scene.bed.stall('node3');
      await scene.write();
    },
    sign: node('node3'),
    outcomes: {
      ...monitors,
      ...restarts,
      ...removals,
      // One reading cannot tell it from a voter that catches up, and these dry runs write nothing.
      audit: 'works',
      planRecovery: 'works',
      'removeNode, dry run': 'works',
      'replaceNode, dry run': 'works',
    },
  },
  {
    name: "the leader's raft address is wrong",
    shape: { hasWrongAddress: true },
    sign: () => /node1 at its raft address/,
    outcomes: {
      audit: 'names',
      planRecovery: 'names',
      'removeNode, dry run': 'names',
      'replaceNode, dry run': 'names',
      removeNode: 'names',
      'rolling restart, dry run': 'names',
      'rolling restart': 'fails',
      restoreSnapshot: 'fails',
      migrateSeal: 'fails',
    },
  },
  {
    name: 'the cluster cannot use its KMS',
    shape: { kmsKey: 'own' },
    enter: async ({ bed }) => bed.loseKms(),
    sign: () => /cannot use (?:its|the) KMS key/,
    never: /"force"|leave out|mistyped|another KMS key/,
    outcomes: {
      ...restarts,
      // It lists the KMS as unchecked, as it does if that works.
      'rolling restart, dry run': 'works',
      takeBackup: 'stops',
      rehearseShares: 'stops',
      withRootToken: 'stops',
      rekeyCluster: 'stops',
    },
  },
  {
    name: 'the only audit device fails',
    async enter(scene) {
      await scene.bed.breakAudit('fails');
      scene.hasOutage = true;
    },
    sign: () => /audited requests fail/,
    never: /restart it/,
    action: 'wait',
    only: observers,
    outcomes: allName,
  },
  {
    name: 'the only audit device hangs',
    async enter(scene) {
      await scene.bed.breakAudit('hangs');
      scene.hasOutage = true;
      scene.surveyTimeoutMs = 4000;
    },
    sign: () => /audited requests (?:fail|time out)/,
    never: /restart it/,
    action: 'wait',
    only: ['audit', 'planRecovery'],
    outcomes: allName,
  },
  {
    name: 'a voter is far behind',
    enter: scene => leaveBehind(scene, 'node3'),
    sign: node('node3'),
    action: 'nothing',
    only: observers,
    outcomes: allName,
  },
  {
    name: 'a non-voter is far behind',
    // Vault's community edition has no non-voters.
    isOnlyOpenBao: true,
    async enter(scene) {
      await addNonVoter(scene);
      await leaveBehind(scene, 'node4');
    },
    sign: node('node4'),
    never: /one more voter|the voter/,
    action: 'nothing',
    only: observers,
    outcomes: allName,
  },
  {
    name: 'a non-voter gets no raft entries',
    isOnlyOpenBao: true,
    async enter(scene) {
      await addNonVoter(scene);
      await scene.bed.stall('node4');
    },
    sign: node('node4'),
    never: /one more voter|the voter/,
    only: observers,
    outcomes: { watchCluster: 'names' },
  },
  {
    name: 'a non-voter that the client does not list is down',
    isOnlyOpenBao: true,
    async enter(scene) {
      await addNonVoter(scene);
      await scene.bed.stop('node4');
      await scene.bed.passTime(15_000);
      scene.ids = scene.ids.slice(0, 3);
    },
    sign: node('node4'),
    never: /one more voter|the voter/,
    only: observers,
    outcomes: allName,
  },
  {
    name: 'a node is sealed in a seal migration',
    enter: ({ bed }) => bed.restart('node3', { kmsKey: 'new' }),
    sign: () => /seal migration|node3.*unhealthy/,
    never: /with the cluster's key shares/,
    action: 'unseal',
    only: ['unsealCluster', 'audit', 'planRecovery'],
    outcomes: monitors,
  },
  {
    name: 'a seal migration waits for its step-down',
    enter: migrateStandbys,
    sign: () => /seal migration|seal type of/,
    never: /still has the seal|may be running/,
    only: sealObservers,
    outcomes: { ...monitors, ...restarts },
  },
  {
    name: 'the former leader was left on the old seal',
    isOnlyVault: true,
    enter: leaveOldSeal,
    sign: scene => new RegExp(`(?:${node('node1')(scene).source}) still has the seal "shamir"`),
    action: 'nothing',
    only: [...sealObservers, 'rolling restart'],
    // The restart installs the new seal, which is the cure.
    outcomes: { ...monitors, 'rolling restart, dry run': 'names' },
  },
  {
    name: 'the former leader was left on the old seal, and reports no status',
    isOnlyOpenBao: true,
    enter: leaveOldSeal,
    sign: () => /seal migration|seal type of/,
    only: [...sealObservers, 'rolling restart'],
    outcomes: { ...monitors, 'rolling restart, dry run': 'names' },
  },
  {
    name: 'the former leader was left on the old seal, and leads again',
    async enter(scene) {
      await leaveOldSeal(scene);
      // Each election is a matter of chance, and a node sits out the one after its step-down.
      for (let turn = 0; !(await scene.bed.connect(['node1']).sys.leader()).is_self; turn++) {
        if (turn === 30) throw new Error('node1 was not elected again');
        await scene.vault.sys.stepDown();
        await scene.bed.passTime(15_000);
      }
    },
    sign: scene => new RegExp(`(?:${node('node1')(scene).source}) is in .*seal migration`),
    never: /still has the seal/,
    only: ['unsealCluster', 'audit', 'planRecovery'],
    outcomes: monitors,
  },
  {
    name: 'a member was wiped, and runs under its old ID',
    async enter({ bed }) {
      await bed.stop('node3');
      await bed.wipe('node3');
      await bed.restart('node3');
      await bed.passTime(20_000);
    },
    sign: ({ bed }) =>
      new RegExp(`${bed.addressOf('node3')}.*(?:uninitialized|not initialized|empty|lost its data)`),
    only: [...observers, 'unsealCluster'],
    outcomes: monitors,
  },
  {
    name: 'a member is down, beside an empty spare',
    async enter(scene) {
      await scene.bed.stop('node3');
      await scene.bed.passTime(20_000);
      scene.ids = [...scene.ids, 'node4'];
    },
    sign: node('node3'),
    never: /empty|lost its data/,
    action: 'restart',
    only: observers,
    outcomes: allName,
  },

  {
    name: 'one of two audit devices fails',
    enter: ({ bed }) => bed.breakAudit('fails', true),
    only: observers,
  },
  { name: 'a non-voter follows', isOnlyOpenBao: true, enter: addNonVoter, only: observers },
  {
    name: 'a seal migration is finished',
    async enter(scene) {
      await leaveOldSeal(scene);
      await scene.bed.restart('node1', { kmsKey: 'new' });
      await scene.bed.passTime(5000);
      await scene.untilHealthy();
    },
    only: [...sealObservers, 'watchCluster'],
  },
  {
    name: 'an election has just ended',
    async enter(scene) {
      await scene.vault.sys.stepDown();
      const successors = ['node2', 'node3'].map(id => scene.bed.connect([id]));
      await scene.until('another node is active', async () =>
        (await Promise.all(successors.map(one => one.sys.health()))).some(({ state }) => state === 'active'),
      );
    },
    isTransient: true,
    only: ['planRecovery', 'watchCluster'],
  },
  {
    name: 'the key has just been rotated',
    enter: async ({ vault }) => void (await vault.write('sys/rotate', {})),
    only: observers,
  },
  {
    name: 'the cluster is quiet',
    async enter(scene) {
      scene.isQuiet = true;
    },
  },
  { name: 'the cluster can use its KMS', shape: { kmsKey: 'own' } },
  {
    name: 'the standbys have disable_standby_reads',
    shape: { disableStandbyReads: true },
    isOnlyOpenBao: true,
  },
  {
    name: 'a member is catching up',
    async enter(scene) {
      await scene.bed.stop('node3');
      for (let writes = 0; writes < 100; writes++) await scene.write();
      await scene.restartAndUnseal('node3');
    },
    isTransient: true,
    // These follow autopilot, which may call the member unhealthy for some more seconds.
    omits: ['audit', 'removeNode'],
  },
  {
    name: 'a cluster_addr is a name for the raft address',
    async enter(scene) {
      scene.bed.useHostName('node3');
      await scene.restartAndUnseal('node3');
      await scene.bed.passTime(20_000);
      await scene.untilHealthy();
    },
  },
  {
    name: 'a node has begun to join, and has no data',
    async enter(scene) {
      const { bed } = scene;
      await bed.connect(['node4']).raft.join({ leader_api_addr: bed.addressOf('node1'), retry: true });
      await scene.until('node4 has its challenge', () => bed.connect(['node4']).sys.initialized());
      scene.ids = [...scene.ids, 'node4'];
    },
    sign: node('node4'),
    never: /got no share\. Stop it/,
    outcomes: { ...monitors, ...restarts, restoreSnapshot: 'works' },
  },
  {
    name: 'a share is mistyped',
    async enter(scene) {
      scene.shares = scene.shares.with(0, mistyped(scene.shares[0] as string));
    },
    sign: () => /shares\[0]/,
    never: /KMS/,
    outcomes: {
      rehearseShares: 'names',
      'rolling restart, dry run': 'names',
      'rolling restart': 'names',
      migrateSeal: 'names',
    },
  },
  {
    name: 'the snapshot has another KMS key',
    shape: { kmsKey: 'own' },
    async enter(scene, start) {
      const other = new Scene(await start({ kmsKey: 'other' }), {});
      scene.snapshot = await other.backUp().finally(() => other.bed.close());
      scene.rejectOtherCluster = false;
    },
    sign: () => /needs another KMS key/,
    never: /cannot use/,
    outcomes: { restoreSnapshot: 'stops' },
  },
];

export function statesOf(product: 'openbao' | 'vault'): readonly State[] {
  return states.filter(state => !(product === 'vault' ? state.isOnlyOpenBao : state.isOnlyVault));
}
