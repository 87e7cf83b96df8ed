import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { firstScheme, keyStoreAt, noteGeneration, readSet, replaceValid } from '../custody.ts';
import { invariant, type Model, type Scheme, type ShareSet, voidSets, wasReported } from '../model.ts';
import { startStopped } from '../operator.ts';
import { keyringTerm } from '../requests.ts';
import { type Kill, kills, reportOf, runToEnd } from '../script.ts';
import { anyOne, pick, type Step, seldom, step } from '../step.ts';
import { backUp } from './backups.ts';

export const schemes: fc.Arbitrary<Scheme> = fc.constantFrom(
  firstScheme,
  { shares: 4, threshold: 2 },
  { shares: 4, threshold: 3 },
  { shares: 2, threshold: 2 },
);

interface Rekey {
  readonly scheme: Scheme;
  readonly compromised?: boolean;
  readonly kill?: Kill | undefined;
}

const emptyPlace = (model: Model): string => join(mkdtempSync(join(model.folder, 'rekey-')), 'keys');

function runRekey(model: Model, { shares }: ShareSet, path: string, { scheme, compromised, kill }: Rekey) {
  async function* fromHolders(): AsyncGenerator<string> {
    yield* readSet(model, { path, scheme }).shares;
  }
  return runToEnd(
    model,
    async ({ vault }, again) => {
      const plan = {
        backup: false as const,
        shares,
        secret_shares: scheme.shares,
        secret_threshold: scheme.threshold,
        keyStore: await keyStoreAt(model, { path, scheme }),
        newShares: model.birth.custody === 'envelopes' ? fromHolders() : undefined,
        compromised,
      };
      return await model.product.rekeyCluster(vault, plan, again);
    },
    kill,
  );
}

function noteMissedKey(model: Model): void {
  const address = model.stopped && model.site.address(model.stopped);
  if (!address || !wasReported(model, new RegExp(`${address}.* missed the new encryption key`))) return;
  model.stoppedNeedsRestart = true;
  model.met('node missed a rotation');
}

async function rekey(model: Model, how: Rekey): Promise<void> {
  const path = emptyPlace(model);
  const term = await keyringTerm(model);
  const { valid, mark, previousMark } = reportOf(await runRekey(model, model.valid, path, how));
  const created = readSet(model, { path, scheme: how.scheme });
  model.sets.push(created);
  if (valid === 'old') return;
  noteGeneration(model.valid, previousMark);
  noteGeneration(created, mark);
  replaceValid(model, created);
  noteMissedKey(model);
  if (how.compromised)
    invariant(
      4,
      (await keyringTerm(model)) > term,
      'compromised shares still yield the current encryption key',
    );
  if (wasReported(model, /Take a backup now/)) await backUp(model);
}

export const keySteps: readonly Step[] = [
  step('rekey', {
    weight: 2,
    choices: { scheme: schemes, compromised: seldom, kill: kills(50) },
    run: rekey,
  }),

  step('rekey with outdated shares', {
    choices: { scheme: schemes, shares: anyOne },
    when: model => model.sets.length > 1,
    async run(model, { scheme, shares }) {
      const ending = await runRekey(model, pick(voidSets(model), shares), emptyPlace(model), { scheme });
      invariant(4, 'code' in ending, 'a rekey accepts obsolete shares');
    },
  }),

  step('rekey into a used place', {
    choices: { scheme: schemes, shares: anyOne, place: anyOne },
    async run(model, { scheme, shares, place }) {
      const used = pick(model.sets, place);
      const ending = await runRekey(model, pick(model.sets, shares), used.path, { scheme });
      invariant(4, `${readSet(model, used).shares}` === `${used.shares}`, 'shares were overwritten');
      if (!('report' in ending) || ending.report.valid === 'old') return;
      const isRerun =
        used === model.valid && used.scheme === scheme && wasReported(model, /made no new shares/);
      invariant(4, isRerun, 'a rekey that changed nothing reports new shares');
    },
  }),

  step('rotate', {
    choices: { kill: kills(6) },
    async run(model, { kill }) {
      // As docs/keys.md advises, because the checks of the previous step can end with a step-down.
      if (!model.site.shortcuts) await model.site.pass(10_000);
      const term = await keyringTerm(model);
      reportOf(await runToEnd(model, ({ vault }) => model.product.rotateKeyring(vault), kill));
      noteMissedKey(model);
      invariant(4, (await keyringTerm(model)) > term, 'the keyring was not rotated');
    },
  }),

  step('rehearse', {
    choices: { shares: anyOne, kill: kills(20) },
    async run(model, { shares, kill }) {
      const set = pick(model.sets, shares);
      const ending = await runToEnd(
        model,
        ({ vault }, again) => model.product.rehearseShares(vault, set.shares, again),
        kill,
      );
      const proven = 'report' in ending ? ending.report.proven.length : 0;
      invariant(4, proven === (set === model.valid ? set.shares.length : 0), 'a rehearsal misjudges shares');
    },
  }),

  step('migrate the seal', {
    isProcedure: true,
    choices: { kill: kills(250) },
    async run(model, { kill }) {
      await startStopped(model);
      const { seal: from, site, product, members, valid } = model;
      const to = from === 'shamir' ? 'transit' : 'shamir';
      const plan: Parameters<typeof product.migrateSeal>[1] = {
        backup: false,
        from,
        to,
        shares: valid.shares,
        restart: ({ id }, { keepPreviousSeal }) => site.start(id, to, keepPreviousSeal ? from : undefined),
      };
      reportOf(
        await runToEnd(model, ({ node }, again) => product.migrateSeal(members.map(node), plan, again), kill),
      );
      model.seal = to;
      if (to === 'shamir' && model.sets.length > 1 && wasReported(model, /rekeyCluster/))
        await rekey(model, valid);
      else if (wasReported(model, /Take a backup now/)) await backUp(model);
    },
  }),
];
