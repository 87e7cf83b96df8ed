import { existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { RekeyReport } from '../../../../src/lifecycle/index.ts';
import { firstScheme, keyStoreAt, readSet } from '../custody.ts';
import type { Scheme, ShareSet } from '../model.ts';
import { type Ending, type Kill, runScript } from '../script.ts';
import { seldom } from '../step.ts';
import { schemes } from '../steps/keys.ts';
import { type Finish, type Ledger, sharesOf } from './ledger.ts';
import { killsOf, type Operation, operation, patience } from './operation.ts';

interface Attempt {
  readonly kill?: Kill | undefined;
  readonly takeOver?: boolean;
  /** The holders read their new shares back when this resolves. */
  readonly holders?: (() => Promise<void>) | undefined;
}

/** One rekey plan with its key store, which can be run several times. */
function planRekey(ledger: Ledger, scheme: Scheme): (attempt: Attempt) => Promise<Ending<RekeyReport>> {
  const { model } = ledger;
  const place = { path: join(mkdtempSync(join(model.folder, 'rekey-')), 'keys'), scheme };
  const shares = sharesOf(ledger);
  let created: ShareSet | undefined;
  const noteStored = (): void => {
    if (created !== undefined || !existsSync(place.path)) return;
    created = readSet(model, place);
    model.sets.push(created);
  };
  const run = async ({ kill, takeOver, holders }: Attempt): Promise<Ending<RekeyReport>> => {
    async function* fromHolders(): AsyncGenerator<string> {
      noteStored();
      await holders?.();
      yield* readSet(model, place).shares;
    }
    const ending = await runScript(
      model,
      async ({ vault }) => {
        const plan = {
          backup: false as const,
          shares,
          secret_shares: scheme.shares,
          secret_threshold: scheme.threshold,
          keyStore: await keyStoreAt(model, place),
          newShares: holders && fromHolders(),
        };
        return await model.product.rekeyCluster(vault, plan, { ...patience, takeOver });
      },
      kill,
    );
    noteStored();
    const error = 'code' in ending ? (model.messages.at(-1) ?? '') : '';
    if (/seal migration/.test(error)) model.met('rekey refused');
    if (/set "takeOver"/.test(error) && !takeOver) return await run({ kill, holders, takeOver: true });
    if (created === undefined) return ending;
    const others = ledger.valid.filter(set => set !== created);
    if ('report' in ending) model.met(`${ending.report.valid} shares`);
    if ('report' in ending) ledger.valid = ending.report.valid === 'new' ? [created] : others;
    else if ('killed' in ending || /keep both/i.test(error)) ledger.valid = [...others, created];
    return ending;
  };
  return run;
}

export async function rekeyNow(ledger: Ledger): Promise<void> {
  await planRekey(ledger, firstScheme)({});
}

export const rekeys: readonly Operation[] = [
  operation('rekey', {
    weight: 3,
    choices: { scheme: schemes, kill: killsOf(45) },
    async run(ledger, { scheme, kill }, stops) {
      const run = planRekey(ledger, scheme);
      const ending = await run({ kill: stops ? kill : undefined });
      return 'killed' in ending ? async () => void (await run({})) : undefined;
    },
  }),

  operation('rekey with holders', {
    weight: 2,
    choices: { scheme: schemes, isKilled: seldom },
    async run(ledger, { scheme, isKilled }, stops) {
      const run = planRekey(ledger, scheme);
      // Unless it is killed, the script keeps running while its holders are away.
      return await new Promise<Finish | undefined>((resolve, reject) => {
        const holders = (): Promise<void> =>
          new Promise(areBack =>
            stops
              ? resolve(async () => {
                  if (!isKilled) areBack();
                  await (isKilled ? run({}) : ended);
                })
              : areBack(),
          );
        const ended = run({ holders });
        ended.then(() => resolve(undefined), reject);
      });
    },
  }),

  operation('rehearse', {
    choices: {},
    async run(ledger) {
      const { model } = ledger;
      const [set] = ledger.valid as [ShareSet];
      const ending = await runScript(model, ({ vault }) =>
        model.product.rehearseShares(vault, set.shares, patience),
      );
      if ('report' in ending && ending.report.proven.length > 0) ledger.valid = [set];
      return undefined;
    },
  }),

  operation('rotate', {
    choices: {},
    async run({ model }) {
      // As docs/keys.md advises, because the previous step can end with a step-down.
      await model.site.pass(10_000);
      await runScript(model, ({ vault }) => model.product.rotateKeyring(vault));
      return undefined;
    },
  }),

  operation('generate a root token', {
    choices: {},
    async run(ledger) {
      const { model } = ledger;
      await runScript(model, ({ vault }) =>
        model.product.withRootToken(vault, sharesOf(ledger), async () => ({}), patience),
      );
      return undefined;
    },
  }),
];
