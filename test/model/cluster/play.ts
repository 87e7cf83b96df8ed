/**
 * Plays histories of a cluster: procedures in any order, by an operator who knows only the reports, letters and
 * errors. invariants.ts lists what must hold. To add a procedure, write one `step` in steps/: it runs its script with
 * `runToEnd`, and updates the `Model` according to `wasReported`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { messageOf } from '../../../src/core/is-error.ts';
import { createBackupStorage } from './backup-storage.ts';
import type { Beginning, Birth, Model } from './model.ts';
import { changeTeam, createToken, logIn, writeSecret } from './operator.ts';
import { type Product, today } from './product.ts';
import { type Kill, kills } from './script.ts';
import { machines, type Site } from './site.ts';
import { type Command, type Step, seldom } from './step.ts';
import { backUp, backupSteps } from './steps/backups.ts';
import { bootstrapSteps, firstBootstrap } from './steps/bootstrap.ts';
import { joinSteps } from './steps/joins.ts';
import { keySteps } from './steps/keys.ts';
import { nodeSteps } from './steps/nodes.ts';
import { recoverySteps } from './steps/recovery.ts';
import { restoreSteps } from './steps/restores.ts';
import { rollbackSteps } from './steps/rollback.ts';
import { timeSteps } from './steps/time.ts';
import { upgradeSteps } from './steps/upgrade.ts';

export const allSteps: readonly Step[] = [
  ...bootstrapSteps,
  ...keySteps,
  ...backupSteps,
  ...restoreSteps,
  ...recoverySteps,
  ...nodeSteps,
  ...timeSteps,
  ...upgradeSteps,
  ...rollbackSteps,
  ...joinSteps,
];

export interface PlayOptions extends Pick<fc.Parameters, 'seed' | 'numRuns' | 'endOnFailure'> {
  readonly site: (seed: number) => Promise<Site>;
  /** The number of steps in each history. Default 30. */
  readonly length?: number;
  /** The names of the steps to draw from. Default: all. */
  readonly only?: readonly string[];
  readonly product?: Product;
}

const births: fc.Arbitrary<Birth> = fc.record({
  seed: fc.noShrink(fc.nat()),
  seal: fc.constantFrom('shamir', 'transit'),
  // Encrypting and decrypting envelopes costs as much as the rest of a history.
  custody: fc.nat(7).map(eighth => (eighth === 7 ? 'envelopes' : 'key file')),
  adminExpires: seldom,
  shelf: fc.nat(5).map(sixth => (sixth < 4 ? 'memory' : sixth < 5 ? 'bucket' : 'locked bucket')),
  killsScripts: fc.constant(true),
  restartCheck: fc.constant('after each procedure'),
});

/** Returns how often each step and situation occurred. Throws with the shortest history that breaks an invariant. */
export async function playHistories(options: PlayOptions): Promise<Record<string, number>> {
  const { site, length = 30, only, product = today, ...parameters } = options;
  const counts: Record<string, number> = {};
  const commands = new EnoughCommands(
    allSteps.filter(({ name }) => only?.includes(name) ?? true),
    length,
  );
  const property = fc.property(births, kills(100), commands, async (birth, kill, drawn) => {
    const met = (situation: string): void => {
      counts[situation] = (counts[situation] ?? 0) + 1;
    };
    await live({ site: await site(birth.seed), product, birth, met, kill, length }, async state => {
      await fc.asyncModelRun(() => ({ model: state, real: undefined }), drawn);
      if (state.stepsLeft === 0) met('complete history');
    });
  });
  await fc.assert(property, {
    ...parameters,
    plugins: [fc.unbiased(), fc.defaultReporter({ includeErrorInReport: true })],
  });
  return counts;
}

interface Setting extends Pick<Beginning, 'site' | 'product' | 'birth' | 'met'> {
  /** Where the first bootstrap is killed. */
  readonly kill?: Kill | undefined;
  readonly length: number;
}

/** Bootstraps a cluster, plays steps on it, and closes the site. An error gets the last advice and the servers' logs. */
export async function live(
  { kill, length, ...setting }: Setting,
  play: (model: Model) => Promise<void>,
): Promise<void> {
  const { site, birth } = setting;
  const model: Beginning = {
    ...setting,
    shelf: createBackupStorage(birth.shelf, site),
    folder: mkdtempSync(join(tmpdir(), 'history-')),
    messages: [],
    members: machines.slice(0, 3),
    stopped: undefined,
    seal: birth.seal,
    logins: {},
    token: undefined,
  };
  try {
    await play(await begin(model, kill, length));
  } catch (cause) {
    const story = [messageOf(cause), ...model.messages].join('\n  reported: ');
    throw new Error(`${story}\n${site.logs?.() ?? ''}`, { cause });
  } finally {
    await site.close();
    rmSync(model.folder, { recursive: true });
  }
}

async function begin(beginning: Beginning, kill: Kill | undefined, stepsLeft: number): Promise<Model> {
  // These envelopes keep no root token, so only a script with a key file can be resumed.
  const valid = await firstBootstrap(beginning, beginning.birth.custody === 'key file' ? kill : undefined);
  const store = beginning.shelf.open();
  const model: Model = Object.assign(beginning, {
    valid,
    sets: [valid],
    neededByStopped: [],
    stoppedNeedsRestart: false,
    store,
    backups: [],
    lineage: [],
    wasRestored: false,
    release: 'first' as const,
    secret: '',
    team: 0,
    teams: 0,
    namespaceShare: undefined,
    lastingToken: undefined,
    stepsLeft,
  });
  await logIn(model);
  await writeSecret(model, 'first');
  await changeTeam(model);
  model.lastingToken = await createToken(model, 'admin', '720h');
  if (model.birth.seed % 4 > 0) await backUp(model);
  return model;
}

/**
 * `fc.commands` has no minimum length. This draws three times as many steps as a history needs, since not every step
 * applies in every state.
 */
class EnoughCommands extends fc.Arbitrary<Iterable<Command>> {
  readonly #commands: fc.Arbitrary<Iterable<Command>>;
  readonly #least: number;

  constructor(steps: readonly Step[], length: number) {
    super();
    this.#least = 3 * length;
    this.#commands = fc.commands([fc.oneof(...steps)], {
      maxCommands: 6 * length,
      size: 'max',
      disableReplayLog: true,
    });
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<Iterable<Command>> {
    const drawn = this.#commands.generate(random, bias);
    return [...drawn.value_].length >= this.#least ? drawn : this.generate(random, bias);
  }

  canShrinkWithoutContext(_value: unknown): _value is Iterable<Command> {
    return false;
  }

  shrink(value: Iterable<Command>, context: unknown): IteratorObject<fc.Value<Iterable<Command>>> {
    return this.#commands.shrink(value, context);
  }
}
