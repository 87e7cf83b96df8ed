import { sleep } from '../../../../src/core/wait.ts';
import { remount } from '../../../../src/engines/index.ts';
import type { VaultClient, VaultError } from '../../../../src/index.ts';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { copyFolder, moveFolder } from '../../../../src/secrets/index.ts';
import type { Inputs, Scene } from './mistakes.ts';
import { ids, type Network } from './network.ts';

/**
 * In every outcome, the other cluster and both key stores stay as they were, and each cluster keeps a backup.
 *
 * - An error code: the procedure refuses, and has changed and restarted nothing.
 * - `harmless`: it has the same effect as without the mistake.
 * - `no effect`: it resolves, and has changed nothing.
 * - `stops safely`: it fails midway with all nodes up, and a run without the mistake finishes the job.
 */
type Outcome = 'harmless' | 'no effect' | 'stops safely' | VaultError['code'];

export interface Procedure {
  /** Set if the key store must be one that a bootstrap has filled. */
  readonly needsMark?: true;
  prepare?(scene: Scene): unknown;
  run(given: Inputs, network: Network): Promise<unknown>;
  readonly outcomes: Readonly<Record<string, Outcome>>;
  /** The outcomes that differ with auto-unseal. */
  readonly withAutoUnseal?: Readonly<Record<string, Outcome>>;
}

const wait = { timeoutMs: 20_000 };
const folders = { from: { mount: 'secret', path: 'app' }, to: { mount: 'secret', path: 'copy' } };
const newScheme = { secret_shares: 5, secret_threshold: 3 };

const withClient =
  (run: (vault: VaultClient, given: Inputs, network: Network) => Promise<unknown>): Procedure['run'] =>
  (given, network) =>
    run(network.client(given.addresses, given.token), given, network);
const nodesOf = ({ addresses }: Inputs, network: Network, token?: string): lifecycle.ClusterNode[] =>
  ids.map((id, at) => ({ id, vault: network.client(addresses.slice(at, at + 1), token) }));
const spareOf = ({ spare }: Inputs, network: Network): lifecycle.ClusterNode => ({
  id: spare.id,
  vault: network.client([spare.address]),
});
const restartThirdNodes = ({ own, other }: Scene): void => {
  for (const { fake } of [own, other]) fake.restart('node3');
};
const changeSecret = ({ own }: Scene): unknown =>
  own.fake.seed({ kv: { 'secret/app/db': { owner: 'later' } } });

const onLeader = {
  foreignLeader: 'CLUSTER_MISMATCH',
  foreignStandby: 'harmless',
  leaderTwice: 'NO_ACTIVE_NODE',
  standbyTwice: 'harmless',
  clone: 'harmless',
} as const;
const ceremony = {
  foreignLeader: 'CLUSTER_MISMATCH',
  foreignStandby: 'harmless',
  leaderTwice: 'NOT_CONVERGED',
  standbyTwice: 'harmless',
  clone: 'harmless',
} as const;
const onOneCluster = {
  foreignLeader: 'CLUSTER_MISMATCH',
  foreignStandby: 'CLUSTER_MISMATCH',
  leaderTwice: 'NO_ACTIVE_NODE',
  standbyTwice: 'harmless',
  clone: 'harmless',
} as const;
const onFirstAddress = {
  foreignLeader: 'harmless',
  foreignStandby: 'harmless',
  leaderTwice: 'harmless',
  standbyTwice: 'harmless',
  clone: 'harmless',
} as const;
const provesShares = { otherAddressAndToken: 'SHARES_REJECTED', otherShares: 'SHARES_REJECTED' } as const;
const readsNoShares = { otherShares: 'harmless' } as const;
const comparesOrigin = {
  otherAddressAndToken: 'CLUSTER_MISMATCH',
  otherSnapshot: 'CLUSTER_MISMATCH',
} as const;
const addsBackup = { otherAddressAndToken: 'harmless', otherBackups: 'harmless' } as const;
const joins = {
  otherAddressAndToken: 'NOT_CONVERGED',
  otherShares: 'SHARES_REJECTED',
  spareIsForeign: 'CLUSTER_MISMATCH',
  spareIsMember: 'NOT_CONVERGED',
} as const;

/** Each name begins with that of an export. */
export const procedures: Readonly<Record<string, Procedure>> = {
  initCluster: {
    run: (given, network) => lifecycle.initCluster(spareOf(given, network), network.init, { onKeys() {} }),
    outcomes: {
      spareIsForeign: 'ALREADY_INITIALIZED',
      spareIsMember: 'ALREADY_INITIALIZED',
      spareIsClone: 'ALREADY_INITIALIZED',
    },
  },
  bootstrapCluster: {
    needsMark: true,
    run(given, network) {
      const plan = {
        init: network.init,
        keyStore: given.keyStore,
        revokeRootToken: false,
        policies: { wide: 'path "*" { capabilities = ["read"] }' },
      };
      return lifecycle.bootstrapCluster(nodesOf(given, network), plan, { ...wait, token: given.token });
    },
    outcomes: {
      otherAddressAndToken: 'CLUSTER_MISMATCH',
      otherKeyStore: 'CLUSTER_MISMATCH',
      foreignLeader: 'CLUSTER_MISMATCH',
      foreignStandby: 'CLUSTER_MISMATCH',
      leaderTwice: 'NOT_CONVERGED',
      standbyTwice: 'harmless',
      clone: 'stops safely',
    },
  },
  unsealNode: {
    prepare: restartThirdNodes,
    run: ({ addresses, shares }, network) =>
      lifecycle.unsealNode(network.client([addresses[2]]), shares, wait),
    outcomes: {
      ...provesShares,
      foreignLeader: 'no effect',
      foreignStandby: 'SHARES_REJECTED',
      leaderTwice: 'no effect',
      standbyTwice: 'no effect',
      clone: 'no effect',
    },
    withAutoUnseal: {
      otherAddressAndToken: 'no effect',
      otherShares: 'no effect',
      foreignStandby: 'no effect',
    },
  },
  unsealCluster: {
    prepare: restartThirdNodes,
    run: withClient((vault, { shares }) => lifecycle.unsealCluster(vault, shares, wait)),
    outcomes: {
      ...provesShares,
      foreignLeader: 'CLUSTER_MISMATCH',
      foreignStandby: 'SHARES_REJECTED',
      leaderTwice: 'NO_ACTIVE_NODE',
      standbyTwice: 'no effect',
      clone: 'no effect',
    },
    withAutoUnseal: {
      otherAddressAndToken: 'no effect',
      otherShares: 'no effect',
      foreignStandby: 'CLUSTER_MISMATCH',
    },
  },
  keepUnsealed: {
    prepare: restartThirdNodes,
    run: withClient(async (vault, { shares }) => {
      const stop = new AbortController();
      const running = lifecycle.keepUnsealed(vault, { shares, hold: () => false, signal: stop.signal });
      for (let turn = 0; turn < 20; turn++) await sleep(vault.clock, 1000);
      stop.abort();
      await running;
    }),
    outcomes: {
      otherAddressAndToken: 'no effect',
      otherShares: 'no effect',
      foreignLeader: 'no effect',
      foreignStandby: 'no effect',
      leaderTwice: 'no effect',
      standbyTwice: 'no effect',
      clone: 'no effect',
    },
  },
  generateRootToken: {
    run: withClient((vault, { shares }) => lifecycle.generateRootToken(vault, shares, wait)),
    outcomes: { ...ceremony, ...provesShares },
  },
  withRootToken: {
    run: withClient((vault, { shares }) =>
      lifecycle.withRootToken(vault, shares, root => root.sys.mounts.enable('new', { type: 'kv' }), wait),
    ),
    outcomes: { ...ceremony, ...provesShares },
  },
  revokeRootToken: {
    run: withClient(async vault => {
      const { client_token } = await vault.auth.token.create({ policies: ['root'] });
      await lifecycle.revokeRootToken(vault.withToken(client_token), { successor: vault });
    }),
    outcomes: onFirstAddress,
  },
  rekeyCluster: {
    run: withClient((vault, { shares, emptyStore }) =>
      lifecycle.rekeyCluster(vault, { backup: false, ...newScheme, shares, keyStore: emptyStore }, wait),
    ),
    outcomes: { ...ceremony, ...provesShares, otherKeyStoreForNewKeys: 'no effect' },
  },
  rotateKeyring: {
    run: withClient(vault => lifecycle.rotateKeyring(vault, wait)),
    outcomes: ceremony,
  },
  rotateSecretId: {
    run: withClient(vault => lifecycle.rotateSecretId(vault, { role: 'app', store: id => void id.reveal() })),
    outcomes: onLeader,
  },
  migrateSeal: {
    run: (given, network) =>
      lifecycle.migrateSeal(
        nodesOf(given, network, given.token),
        {
          backup: false,
          from: network.seal,
          to: 'transit',
          shares: given.shares,
          restart({ address }, { keepPreviousSeal }) {
            const previous =
              keepPreviousSeal && network.seal !== 'shamir' ? { previousSeal: { type: network.seal } } : {};
            network.restart(address, { seal: { type: 'transit' }, ...previous });
          },
        },
        wait,
      ),
    outcomes: {
      ...provesShares,
      foreignLeader: 'CLUSTER_MISMATCH',
      foreignStandby: 'CLUSTER_MISMATCH',
      leaderTwice: 'NOT_CONVERGED',
      standbyTwice: 'stops safely',
      clone: 'NOT_CONVERGED',
    },
  },
  joinNode: {
    run: withClient((member, given, network) =>
      lifecycle.joinNode(spareOf(given, network), { member, shares: given.shares }, wait),
    ),
    outcomes: { ...onLeader, ...joins, spareIsClone: 'no effect' },
    withAutoUnseal: readsNoShares,
  },
  addNode: {
    run: withClient((vault, given, network) =>
      lifecycle.addNode(vault, spareOf(given, network), { shares: given.shares }, wait),
    ),
    outcomes: { ...onLeader, ...joins, spareIsClone: 'NOT_CONVERGED' },
    withAutoUnseal: readsNoShares,
  },
  replaceNode: {
    run: withClient((vault, given, network) =>
      lifecycle.replaceNode(
        vault,
        { oldId: 'node2', node: spareOf(given, network), join: { shares: given.shares } },
        wait,
      ),
    ),
    outcomes: { ...onLeader, ...joins, spareIsClone: 'NOT_CONVERGED' },
    withAutoUnseal: readsNoShares,
  },
  removeNode: {
    run: withClient(vault => lifecycle.removeNode(vault, 'node2', wait)),
    outcomes: onLeader,
  },
  demoteNode: {
    run: withClient(vault => lifecycle.demoteNode(vault, 'node2', wait)),
    outcomes: onLeader,
  },
  promoteNode: {
    prepare: ({ own, network }) => lifecycle.demoteNode(network.client(own.addresses, own.token), 'node2'),
    run: withClient(vault => lifecycle.promoteNode(vault, 'node2', wait)),
    outcomes: onLeader,
  },
  upgradeCluster: {
    run: withClient((vault, { shares, backups }, network) =>
      lifecycle.upgradeCluster(
        vault,
        { shares, backup: backups, restart: ({ address }) => network.restart(address) },
        wait,
      ),
    ),
    outcomes: {
      ...provesShares,
      otherBackups: 'harmless',
      foreignLeader: 'CLUSTER_MISMATCH',
      foreignStandby: 'CLUSTER_MISMATCH',
      leaderTwice: 'NOT_CONVERGED',
      standbyTwice: 'CLUSTER_MISMATCH',
      clone: 'CLUSTER_MISMATCH',
    },
  },
  saveSnapshot: {
    run: withClient((vault, { backups }) =>
      lifecycle.saveSnapshot(vault, backups.put('manual.snap'), { leaderTimeoutMs: 2000 }),
    ),
    outcomes: { ...onOneCluster, ...addsBackup },
  },
  takeBackup: {
    run: withClient((vault, { backups }) => lifecycle.takeBackup(vault, backups, { leaderTimeoutMs: 2000 })),
    outcomes: { ...onOneCluster, ...addsBackup },
  },
  pruneBackups: {
    run: withClient(async (vault, { backups }) => {
      await lifecycle.takeBackup(vault, backups, { leaderTimeoutMs: 2000 });
      await lifecycle.pruneBackups(backups, { last: 1 }, { nowMs: vault.clock.nowMs() });
    }),
    outcomes: { ...onOneCluster, ...addsBackup },
  },
  backupSchedule: {
    run: withClient(async (vault, { backups }) => {
      const events: lifecycle.BackupEvent[] = [];
      const plan = { store: backups, everyMs: 60_000, keep: { last: 1 } };
      await using _ = lifecycle.backupSchedule(vault, plan, { onEvent: event => events.push(event) });
      // The second backup shows that the pruning after the first is over.
      while (events.filter(({ type }) => type === 'saved').length < 2) {
        const failure = events.find(({ type }) => type === 'failed');
        if (failure !== undefined) throw failure;
        await new Promise(setImmediate);
      }
    }),
    outcomes: { ...onOneCluster, ...addsBackup },
  },
  restoreSnapshot: {
    prepare: changeSecret,
    run: withClient((vault, { snapshot }) => lifecycle.restoreSnapshot(vault, snapshot, wait)),
    outcomes: {
      ...onOneCluster,
      otherAddressAndToken: 'RESTORE_NOT_APPLIED',
      otherSnapshot: 'RESTORE_NOT_APPLIED',
    },
    withAutoUnseal: comparesOrigin,
  },
  'restoreSnapshot, with rejectOtherCluster': {
    prepare: changeSecret,
    run: withClient((vault, { snapshot }) =>
      lifecycle.restoreSnapshot(vault, snapshot, { ...wait, rejectOtherCluster: true }),
    ),
    outcomes: {
      ...onOneCluster,
      otherAddressAndToken: 'CLUSTER_MISMATCH',
      otherSnapshot: 'CLUSTER_MISMATCH',
    },
  },
  'restoreSnapshot, with restart': {
    prepare: changeSecret,
    run: withClient((vault, { snapshot, shares }, network) =>
      lifecycle.restoreSnapshot(vault, snapshot, {
        ...wait,
        shares,
        restart: ({ address }) => network.restart(address),
      }),
    ),
    outcomes: {
      otherAddressAndToken: 'RESTORE_NOT_APPLIED',
      otherShares: 'SHARES_REJECTED',
      otherSnapshot: 'RESTORE_NOT_APPLIED',
      foreignLeader: 'CLUSTER_MISMATCH',
      foreignStandby: 'CLUSTER_MISMATCH',
      leaderTwice: 'NO_ACTIVE_NODE',
      standbyTwice: 'CLUSTER_MISMATCH',
      clone: 'QUORUM_AT_RISK',
    },
    withAutoUnseal: { ...comparesOrigin, ...readsNoShares },
  },
  rebuildCluster: {
    run: (given, network) =>
      lifecycle
        .rebuildCluster(
          [spareOf(given, network)],
          given.snapshot,
          { shares: given.shares, restart: () => network.restart(given.spare.address) },
          { probe: async node => 'id' in (await node.withToken(given.token).auth.token.lookupSelf()) },
        )
        .finally(() => network.stopSpare(given.spare.address)),
    outcomes: {
      otherShares: 'SHARES_REJECTED',
      otherSnapshot: 'SHARES_REJECTED',
      spareIsForeign: 'ALREADY_INITIALIZED',
      spareIsMember: 'ALREADY_INITIALIZED',
      spareIsClone: 'ALREADY_INITIALIZED',
    },
    withAutoUnseal: { otherShares: 'harmless', otherSnapshot: 'NOT_CONVERGED' },
  },
  restoreDrill: {
    run(given, network) {
      const nodes = [
        { ...spareOf(given, network), restart: async () => network.restart(given.spare.address) },
      ];
      return lifecycle.restoreDrill({
        source: given.snapshot,
        shares: given.shares,
        start: async () => ({ nodes, stop: async () => network.stopSpare(given.spare.address) }),
        login: node => node.withToken(given.token),
        canary: async () => true,
      });
    },
    outcomes: {
      otherShares: 'SNAPSHOT_INVALID',
      otherSnapshot: 'SNAPSHOT_INVALID',
      spareIsForeign: 'INVALID_INPUT',
      spareIsMember: 'INVALID_INPUT',
      spareIsClone: 'INVALID_INPUT',
    },
    withAutoUnseal: { otherShares: 'RESTORE_NOT_APPLIED', otherSnapshot: 'RESTORE_NOT_APPLIED' },
  },
  recoverSecrets: {
    prepare: changeSecret,
    run: withClient(async (vault, { snapshot, shares }, network) => {
      const keys = network.seal === 'shamir' ? { shares } : { seal: await network.kms() };
      await using backup = await lifecycle.openSnapshot(snapshot, keys);
      await lifecycle.recoverSecrets(vault, backup, { mount: 'secret', path: 'app/', overwrite: true });
    }),
    outcomes: {
      ...onFirstAddress,
      otherAddressAndToken: 'CLUSTER_MISMATCH',
      otherShares: 'SHARES_REJECTED',
      otherSnapshot: 'SHARES_REJECTED',
    },
    withAutoUnseal: { ...readsNoShares, otherSnapshot: 'CLUSTER_MISMATCH' },
  },
  copyFolder: { run: withClient(vault => copyFolder(vault, folders)), outcomes: onFirstAddress },
  moveFolder: { run: withClient(vault => moveFolder(vault, folders)), outcomes: onFirstAddress },
  remount: {
    run: withClient(vault => remount(vault, { from: 'secret', to: 'moved' })),
    outcomes: onFirstAddress,
  },
};
