import { expect } from 'vitest';
import { isVaultError } from '../../../src/index.ts';
import { auditCluster, planRecovery } from '../../../src/lifecycle/index.ts';
import { availabilityChecks, type CallName, calls } from './calls.ts';
import { Scene } from './scene.ts';
import type { State } from './states.ts';
import type { StartTestbed } from './testbed.ts';

/** The warnings that the states cause. Other tests check them, because rows can run side by side. */
export const expectedWarnings: RegExp = /at its raft address|still has the seal/;

/** Starts a cluster, takes its backup, and brings it into the state. */
export async function enterState({ shape = {}, enter }: State, start: StartTestbed): Promise<Scene> {
  const scene = new Scene(await start(shape), shape);
  try {
    await scene.untilHealthy();
    scene.snapshot = await scene.backUp();
    await enter?.(scene, start);
    return scene;
  } catch (error) {
    await scene.bed.close();
    throw error;
  }
}

/** Runs every call on a cluster in this state, and compares the outcomes with the table. */
export async function runRow(state: State, start: StartTestbed): Promise<void> {
  const names = (Object.keys(calls) as CallName[]).filter(
    name => (state.only?.includes(name) ?? true) && !state.omits?.includes(name),
  );
  const outcomes: Record<string, string> = {};
  let scene: Scene | undefined;
  try {
    scene = await enterState(state, start);
    await expectAgreement(state, scene);
    for (const name of names) {
      scene ??= await enterState(state, start);
      outcomes[name] = await outcomeOf(name, state, scene);
      if (!calls[name].changes || outcomes[name] === 'stops') continue;
      await scene.bed.close();
      scene = undefined;
    }
  } finally {
    await scene?.bed.close();
  }
  expect(outcomes).toEqual(Object.fromEntries(names.map(name => [name, state.outcomes?.[name] ?? 'works'])));
}

/** If the audit fails a check of availability, the plan of the same survey has a step for it. A harmless state has none. */
async function expectAgreement({ sign, outcomes, action, isTransient }: State, scene: Scene): Promise<void> {
  const survey = await scene.survey();
  const failed = auditCluster(survey).filter(
    ({ id, result }) => availabilityChecks.includes(id) && result === 'fail',
  );
  const plan = planRecovery(survey);
  const needsStep = (failed.length > 0 && !isTransient) || outcomes?.planRecovery === 'names';
  // On a slow machine, a member that has just returned was away long enough for this step.
  const steps = plan.steps.filter(
    step => !(isTransient && step.includes('Unless that was only just unsealed')),
  );
  expect({ ...plan, steps }, failed.flatMap(({ evidence }) => evidence).join('; ')).toMatchObject(
    needsStep
      ? {
          action: action ?? plan.action,
          steps: expect.arrayContaining([expect.stringMatching(sign?.(scene) ?? /^$/)]),
        }
      : { action: 'nothing', steps: [] },
  );
}

/** Returns an outcome of the table, or else what has happened. */
async function outcomeOf(name: CallName, { sign, never }: State, scene: Scene): Promise<string> {
  const memberIds = async (): Promise<string> => (scene.hasOutage ? '' : String(await scene.memberIds()));
  const members = await memberIds();
  const { text, hasThrown } = await calls[name].run(scene).then(
    trouble => ({ text: trouble.join('\n'), hasThrown: false }),
    (error: unknown) => {
      if (!isVaultError(error)) throw error;
      return { text: error.message, hasThrown: true };
    },
  );
  // Whatever the outcome, the cluster must still accept writes.
  if (!scene.hasOutage) await scene.write();
  if (!hasThrown && text === '') return 'works';
  if (!sign?.(scene).test(text) || never?.test(text)) return `${hasThrown ? 'throws' : 'says'}: ${text}`;
  if (!hasThrown) return 'names';
  const hasChanged = scene.restarted.length > 0 || (await memberIds()) !== members;
  return hasChanged ? 'fails' : 'stops';
}
