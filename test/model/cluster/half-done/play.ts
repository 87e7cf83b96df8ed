/**
 * Plays a history in which an operation is left half done, and other operators go on: they run procedures, nodes stay
 * down, and leaders change. A procedure may refuse. Then the operations are finished, and verdict.ts checks the reports.
 */
import * as fc from 'fast-check';
import { messageOf } from '../../../../src/core/is-error.ts';
import { plainBirth } from '../history.ts';
import { running } from '../model.ts';
import { live } from '../play.ts';
import { type Product, today } from '../product.ts';
import type { SealType, Site } from '../site.ts';
import { seldom } from '../step.ts';
import { describeNodes, elect, findLeader, logInAndWrite, startAll } from './by-hand.ts';
import type { Ledger } from './ledger.ts';
import { forgetUnlisted, memberChanges, nodeEvents, replaceLockedOut } from './members.ts';
import { migrations, settleSeal } from './migrations.ts';
import type { Action, Operation } from './operation.ts';
import { rekeys } from './rekeys.ts';
import { backUp, restores } from './restores.ts';
import { checkKeysAndData } from './verdict.ts';

const operations: readonly Operation[] = [
  ...migrations,
  ...rekeys,
  ...restores,
  ...memberChanges,
  ...nodeEvents,
];

/** The operations that can be left half done. */
export const interruptible: readonly string[] = [
  'migrate the seal',
  'begin a migration by hand',
  'rekey',
  'rekey with holders',
  'restore',
  'upgrade',
  'add a node',
  'replace a node',
];

/** The histories that real servers play at night. fixed-seeds.slow.ts checks that they leave each operation half done. */
export const nightlySeeds: readonly number[] = [6, 8, 20, 28, 33, 38];

const anyOf = (names?: readonly string[]): fc.Arbitrary<Action> =>
  fc.oneof(...operations.filter(({ name }) => names?.includes(name) ?? true));

export interface History {
  readonly seed: number;
  readonly seal: SealType;
  /** An action that `stops` is left half done. */
  readonly steps: readonly { readonly action: Action; readonly stops: boolean }[];
  readonly isByHand: boolean;
}

const histories = fc.record({
  seal: fc.constantFrom('shamir', 'shamir', 'transit'),
  // An old cluster has had some of these, and one of its nodes may be down.
  before: fc.tuple(
    ...['election', 'rekey', 'back up', 'stop a node', 'rekey', 'rotate'].map(name =>
      fc.option(anyOf([name]), { freq: 2 }),
    ),
  ),
  halfDone: anyOf(interruptible),
  meanwhile: fc.array(fc.record({ action: anyOf(), stops: seldom }), { minLength: 1, maxLength: 3 }),
  isByHand: seldom,
});

/** The seed alone decides what the operators do, so real servers can play a history that fails on the fake. */
export async function historyOf(seed: number): Promise<History> {
  const [drawn] = await fc.sample(fc.noBias(histories), { seed, numRuns: 1 });
  const { before, halfDone, meanwhile, ...rest } = drawn as NonNullable<typeof drawn>;
  const steps = [
    ...before.flatMap(action => (action ? { action, stops: false } : [])),
    { action: halfDone, stops: true },
  ];
  return { ...rest, seed, steps: [...steps, ...meanwhile] };
}

/** A step of a history that a test writes itself. */
export function stepOf(name: string, chosen: object = {}, stops = false): History['steps'][number] {
  return { action: (operations.find(one => one.name === name) as Operation).actionOf(chosen), stops };
}

/** Returns the steps and situations that occurred, and what the procedures reported. */
export async function playHalfDone(
  site: Site,
  { seed, seal, steps, isByHand }: History,
  product: Product = today,
): Promise<{ readonly met: readonly string[]; readonly story: readonly string[] }> {
  const story: string[] = [];
  const met: string[] = [];
  const birth = { ...plainBirth(seed), seal, killsScripts: true };
  await live({ site, product, birth, length: 0, met: situation => met.push(situation) }, async model => {
    const ledger: Ledger = {
      model,
      configs: new Map(model.members.map(id => [id, { seal }])),
      valid: [model.valid],
      backups: [],
      writes: [],
      undone: [],
      toReplace: new Set(),
      unfinished: [],
    };
    const step = async (name: string, detail: object, work: () => Promise<unknown>): Promise<void> => {
      model.met(name);
      model.messages.push(`== ${name} ${JSON.stringify(detail)}`);
      await work();
      await logInAndWrite(ledger);
      model.messages.push(`(${await describeNodes(ledger)})`);
    };
    const run = ({ name, chosen, run }: Action, stops: boolean): Promise<void> =>
      step(name, { ...chosen, stops }, async () => {
        const finish = await run(ledger, stops);
        if (finish !== undefined) ledger.unfinished.push({ name, finish });
      });
    const repair = async (): Promise<void> => {
      await replaceLockedOut(ledger);
      await startAll(ledger);
      await forgetUnlisted(ledger, model.members);
      await settleSeal(ledger);
    };
    model.messages = story;
    try {
      await step('back up', {}, () => backUp(ledger));
      for (const { action, stops } of steps) await run(action, stops);
      for (const [at, { name, finish }] of ledger.unfinished.entries()) {
        await step(`finish: ${name}`, { isByHand }, () => finish(isByHand));
        // The next election can come before anyone has finished the other operations.
        if (at === 0 && ledger.unfinished.length > 1)
          await step('finish: election', {}, () => electNext(ledger));
      }
      await step('start every node', {}, repair);
      await checkKeysAndData(ledger);
    } catch (cause) {
      throw new Error(`seed ${seed}: ${messageOf(cause)}`, { cause });
    }
  });
  return { met, story };
}

async function electNext(ledger: Ledger): Promise<void> {
  const active = await findLeader(ledger);
  for (const id of running(ledger.model)) if (id !== active && (await elect(ledger, id))) return;
}
