import * as fc from 'fast-check';
import { invariant, running, wasReported } from '../model.ts';
import { request } from '../requests.ts';
import { type Kill, runScript } from '../script.ts';
import type { SealType } from '../site.ts';
import { catchUp, findLeader, restart, start, startAll, storedSeal, typeSets, unseal } from './by-hand.ts';
import { configOf, type Finish, type Ledger, otherSeal, type Seals, sharesOf } from './ledger.ts';
import { killsOf, type Operation, operation, patience } from './operation.ts';
import { rekeyNow } from './rekeys.ts';

/** What an operator does about a node that needs the previous shares. */
const remedies = ['passes all shares', 'types them with migrate', 'starts it with its old seal'] as const;
type Remedy = (typeof remedies)[number];

const sealsFor = (to: SealType, keepsPrevious: boolean): Seals => ({
  seal: to,
  previous: keepsPrevious ? otherSeal(to) : undefined,
});

/** Returns whether the migration is finished. An error is obeyed, unless the script was killed. */
async function migrate(ledger: Ledger, to: SealType, remedy: Remedy, kill?: Kill): Promise<boolean> {
  const { model } = ledger;
  let shares = sharesOf(ledger);
  let takeOver = false;
  for (let run = 1; run <= 5; run++) {
    model.messages.push('(migrateSeal)');
    const ending = await runScript(
      model,
      ({ node }) =>
        model.product.migrateSeal(
          model.members.map(node),
          {
            backup: false,
            from: otherSeal(to),
            to,
            shares,
            restart: async ({ id }, { keepPreviousSeal }) =>
              void (await start(ledger, id, sealsFor(to, keepPreviousSeal))),
          },
          { ...patience, takeOver },
        ),
      kill,
    );
    if ('killed' in ending) return false;
    if ('report' in ending) {
      const proven = shares.filter((_, at) => !ending.report.wrongShares.includes(`shares[${at}]`));
      ledger.valid = ledger.valid.filter(set => set.shares.includes(proven[0] as string));
      invariant(1, ledger.valid.length > 0, 'a migration has proven retired shares');
      await noteMigrated(ledger, to);
      return true;
    }
    const error = model.messages.at(-1) ?? '';
    if (/"takeOver"/.test(error)) takeOver = true;
    else if (/needs the previous shares once/.test(error)) {
      model.met(`an operator ${remedy}`);
      if (remedy === 'passes all shares') shares = allShares(ledger);
      else for (const id of model.members) await usePreviousShares(ledger, id, to, remedy);
    } else if (ending.code === 'SHARES_REJECTED' && run < ledger.valid.length)
      shares = ledger.valid[run]?.shares ?? [];
    else return false;
  }
  return false;
}

/** Two shares with the same last byte count as duplicates, so the later one is left out. */
function allShares({ model, valid }: Ledger): string[] {
  const shares = [...valid, ...model.sets].flatMap(set => set.shares);
  return shares.filter((share, at) => shares.findIndex(one => one.endsWith(share.slice(-2))) === at);
}

async function usePreviousShares(ledger: Ledger, id: string, to: SealType, remedy: Remedy): Promise<void> {
  if ((await request(ledger.model, id, 'sys/seal-status')).sealed !== true) return;
  if (remedy === 'starts it with its old seal') await restart(ledger, id, { seal: otherSeal(to) });
  else await typeSets(ledger, id, ledger.model.sets);
}

async function noteMigrated(ledger: Ledger, to: SealType): Promise<void> {
  const { model } = ledger;
  model.seal = to;
  // The manual and the report say so, because the servers still use the unseal key of an earlier Shamir seal.
  if (to === 'shamir' && model.sets.length > 1) await rekeyNow(ledger);
}

/** The first part of the vendor's procedure: each standby is restarted with both seals, and unsealed with `migrate`. */
async function prepareStandbys(
  ledger: Ledger,
  to: SealType,
  count: number,
  leavesSealed: boolean,
): Promise<void> {
  const active = await findLeader(ledger);
  const due = running(ledger.model).filter(id => id !== active && configOf(ledger, id).seal !== to);
  for (const [at, id] of due.slice(0, count).entries()) {
    await start(ledger, id, sealsFor(to, true));
    if (leavesSealed && at === count - 1) return;
    await unseal(ledger, id);
    await catchUp(ledger, id);
  }
}

async function stepDown(ledger: Ledger): Promise<void> {
  const active = await findLeader(ledger);
  if (active !== undefined) await request(ledger.model, active, 'sys/step-down', {});
  await ledger.model.site.pass(10_000);
}

async function finishByHand(ledger: Ledger, to: SealType): Promise<boolean> {
  const { model } = ledger;
  for (let round = 0; round < 3 && (await storedSeal(ledger)) !== to; round++) {
    await prepareStandbys(ledger, to, model.members.length, false);
    await stepDown(ledger);
  }
  if ((await storedSeal(ledger)) !== to) return false;
  const active = await findLeader(ledger);
  for (const id of model.members.toSorted((a, b) => Number(a === active) - Number(b === active))) {
    if (configOf(ledger, id).seal !== to) await restart(ledger, id, sealsFor(to, true));
    await catchUp(ledger, id);
    await restart(ledger, id, sealsFor(to, false));
    await catchUp(ledger, id);
  }
  await noteMigrated(ledger, to);
  return true;
}

/** If `migrateSeal` could not finish, someone gives every node the seal that the keys are stored under. */
export async function settleSeal(ledger: Ledger): Promise<void> {
  const seal = await storedSeal(ledger);
  const configs = ledger.model.members.map(id => configOf(ledger, id));
  if (seal === undefined || configs.every(one => one.seal === seal)) return;
  ledger.model.met('seal settled by hand');
  await finishByHand(ledger, seal);
}

function finisher(ledger: Ledger, to: SealType, remedy: Remedy, rollsBack: boolean): Finish {
  return async isByHand => {
    const { model } = ledger;
    await startAll(ledger);
    if (isByHand && (await finishByHand(ledger, to))) return;
    if (rollsBack) model.met('rollback of a migration');
    const goal = rollsBack ? otherSeal(to) : to;
    for (let run = 0; run < 2; run++) {
      if (await migrate(ledger, goal, remedy)) return;
      if (wasReported(model, /pass exactly these nodes|is not initialized/))
        return model.met('migration blocked');
      await startAll(ledger);
    }
    model.met('migration blocked');
  };
}

const choices = { remedy: fc.constantFrom(...remedies), rollsBack: fc.nat(3).map(fourth => fourth === 0) };

export const migrations: readonly Operation[] = [
  operation('migrate the seal', {
    weight: 3,
    choices: { ...choices, kill: killsOf(200) },
    async run(ledger, { remedy, rollsBack, kill }, stops) {
      const from = await storedSeal(ledger);
      if (from === undefined) return undefined;
      const to = otherSeal(from);
      ledger.model.met(`migration to ${to}`);
      const isFinished = await migrate(ledger, to, remedy, stops ? kill : undefined);
      return isFinished ? undefined : finisher(ledger, to, remedy, rollsBack);
    },
  }),

  operation('begin a migration by hand', {
    weight: 3,
    choices: { ...choices, standbys: fc.integer({ min: 1, max: 2 }), stop: fc.nat(5) },
    async run(ledger, { remedy, rollsBack, standbys, stop }) {
      const from = await storedSeal(ledger);
      if (from === undefined) return undefined;
      const to = otherSeal(from);
      ledger.model.met(`migration to ${to}`);
      await prepareStandbys(ledger, to, standbys, stop === 0);
      if (stop === 1) await stepDown(ledger);
      return finisher(ledger, to, remedy, rollsBack);
    },
  }),
];
