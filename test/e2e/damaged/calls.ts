/** The columns of the table. Each call returns the trouble that it reports, or throws. */
import { expect } from 'vitest';
import {
  auditCluster,
  migrateSeal,
  planRecovery,
  rehearseShares,
  rekeyCluster,
  removeNode,
  replaceNode,
  restoreSnapshot,
  unsealCluster,
  upgradeCluster,
  type WatchStatus,
  watchCluster,
  withRootToken,
} from '../../../src/lifecycle/index.ts';
import type { Scene } from './scene.ts';

export interface Call {
  run(scene: Scene): Promise<readonly string[]>;
  /** If it does not throw, the next call needs a new cluster. */
  readonly changes?: true;
}

export type CallName =
  | 'unsealCluster'
  | 'unsealCluster without a token'
  | 'audit'
  | 'planRecovery'
  | 'watchCluster'
  | 'takeBackup'
  | 'rehearseShares'
  | 'withRootToken'
  | 'rekeyCluster'
  | 'removeNode'
  | 'removeNode, dry run'
  | 'replaceNode, dry run'
  | 'rolling restart'
  | 'rolling restart, dry run'
  | 'restoreSnapshot'
  | 'migrateSeal';

const timeoutMs = 40_000;

export const availabilityChecks: readonly string[] = [
  'NODE-1',
  'NODE-2',
  'SEAL-4',
  'RFT-3',
  'RFT-6',
  'RFT-7',
  'AUD-8',
];

/** Drops the next steps that every run has. */
const troubleIn = (steps: readonly string[]): string[] =>
  steps.filter(step =>
    /raft address|its setup|whether the cluster.*: the check|wrong shares|is unsealed, but|seal migration/.test(
      step,
    ),
  );

const restartOf =
  (scene: Scene) =>
  async ({ id }: { readonly id: string }) => {
    scene.restarted.push(id);
    await scene.bed.restart(id, scene.newKmsKey === undefined ? undefined : { kmsKey: scene.newKmsKey });
  };

async function rollingRestart(scene: Scene, planOnly: boolean): Promise<string[]> {
  const { vault, addresses, shape } = scene;
  const shares = (scene.newKmsKey ?? shape.kmsKey) === undefined ? scene.shares : undefined;
  const plan = { restart: restartOf(scene), shares, addresses };
  return troubleIn((await upgradeCluster(vault, plan, { planOnly, timeoutMs, pauseMs: 0 })).nextSteps);
}

async function watch(scene: Scene): Promise<string[]> {
  const { backgroundClock } = scene.bed;
  // The watch reports a stall after minutes, which pass eight times as fast for it.
  const startedMs = backgroundClock.nowMs();
  const clock = {
    monotonicMs: () => backgroundClock.monotonicMs(),
    schedule: backgroundClock.schedule.bind(backgroundClock),
    nowMs: () => startedMs + 8 * (backgroundClock.nowMs() - startedMs),
  };
  const stop = new AbortController();
  let last: WatchStatus | undefined;
  const onStatus = (status: WatchStatus): void => {
    last = status;
  };
  const options = {
    format: 1,
    intervalMs: 500,
    limits: { clockSkewSeconds: 1e6 },
    signal: stop.signal,
    onStatus,
  } as const;
  const watching = (async () => {
    for await (const _ of watchCluster(scene.bed.connect(scene.ids, clock), options));
  })();
  for (let turn = 0; turn < 50; turn++) {
    if (!scene.isQuiet && !scene.hasOutage) await scene.write();
    await scene.bed.passTime(500);
  }
  stop.abort();
  await watching.catch((error: unknown) => expect(error).toMatchObject({ code: 'ABORTED' }));
  expect(last?.autopilot === undefined).toBe(scene.hasOutage);
  return last?.problems.map(({ message }) => message) ?? [];
}

export const calls: Readonly<Record<CallName, Call>> = {
  unsealCluster: {
    async run(scene) {
      const { nodes, nextSteps } = await unsealCluster(scene.vault, scene.shares);
      const members = (await scene.memberIds()).map(id => scene.bed.addressOf(id));
      expect(nodes.filter(({ changed, address }) => changed && !members.includes(address))).toEqual([]);
      return nextSteps;
    },
  },
  audit: {
    async run(scene) {
      return auditCluster(await scene.survey()).flatMap(({ id, result, evidence }) =>
        availabilityChecks.includes(id) && (result === 'fail' || result === 'manual') ? evidence : [],
      );
    },
  },
  planRecovery: {
    async run(scene) {
      const { action, reason, steps } = planRecovery(await scene.survey());
      return action === 'nothing' ? steps : [reason, ...steps];
    },
  },
  watchCluster: { run: watch },
  takeBackup: { run: scene => scene.backUp().then(() => []) },
  rehearseShares: { run: async ({ vault, shares }) => (await rehearseShares(vault, shares)).wrong },
  withRootToken: { run: ({ vault, shares }) => withRootToken(vault, shares, async () => []) },
  'removeNode, dry run': {
    async run({ vault, standby }) {
      const { plan, nextSteps } = await removeNode(vault, standby, { planOnly: true });
      return [...plan.refusals, ...nextSteps];
    },
  },
  'replaceNode, dry run': {
    async run({ vault, bed, standby, shares }) {
      const change = {
        oldId: standby,
        node: { id: 'node4', vault: bed.connect(['node4']) },
        join: { shares },
      };
      return (await replaceNode(vault, change, { planOnly: true, timeoutMs })).nextSteps;
    },
  },
  'rolling restart, dry run': { run: scene => rollingRestart(scene, true) },
  'rolling restart': { changes: true, run: scene => rollingRestart(scene, false) },
  removeNode: {
    changes: true,
    run: async ({ vault, standby }) => troubleIn((await removeNode(vault, standby, { timeoutMs })).nextSteps),
  },
  restoreSnapshot: {
    changes: true,
    async run(scene) {
      const { vault, snapshot, shares, addresses, rejectOtherCluster } = scene;
      const options = { restart: restartOf(scene), shares, addresses, rejectOtherCluster, timeoutMs };
      return troubleIn((await restoreSnapshot(vault, snapshot, options)).nextSteps);
    },
  },
  migrateSeal: {
    changes: true,
    async run(scene) {
      const { bed, ids, shares, shape } = scene;
      const [from, to] =
        shape.kmsKey === undefined ? (['shamir', 'transit'] as const) : (['transit', 'shamir'] as const);
      const { nextSteps, wrongShares } = await migrateSeal(
        ids.map(id => ({ id, vault: bed.connect([id]) })),
        {
          backup: false,
          from,
          to,
          shares,
          async restart({ id }, { keepPreviousSeal }) {
            scene.restarted.push(id);
            const { kmsKey } = shape;
            await bed.restart(
              id,
              kmsKey === undefined ? { kmsKey: 'new' } : keepPreviousSeal ? { previousKmsKey: kmsKey } : {},
            );
          },
        },
        { timeoutMs },
      );
      return [...troubleIn(nextSteps), ...wrongShares];
    },
  },
  rekeyCluster: {
    changes: true,
    async run({ vault, shares }) {
      const { valid } = await rekeyCluster(vault, {
        backup: false,
        shares,
        secret_shares: 3,
        secret_threshold: 2,
        onKeys() {},
      });
      return valid === 'new' ? [] : [`the ${valid} shares are valid`];
    },
  },
  'unsealCluster without a token': {
    changes: true,
    run: async ({ vault, shares }) => (await unsealCluster(vault.withToken(undefined), shares)).nextSteps,
  },
};
