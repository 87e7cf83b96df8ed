import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { keyringTerm } from '../ask.ts';
import { firstScheme, keyStoreAt, noteGeneration, readSet, replaceValid } from '../custody.ts';
import { type Life, law, type Scheme, type ShareSet, voidSets, wasTold } from '../model.ts';
import { startStopped } from '../operator.ts';
import { type Kill, kills, reportOf, runToEnd } from '../script.ts';
import { anyOne, pick, type Step, seldom, step } from '../step.ts';
import { backUp } from './backups.ts';

const schemes = fc.constantFrom(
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

const emptyPlace = (life: Life): string => join(mkdtempSync(join(life.folder, 'rekey-')), 'keys');

function runRekey(life: Life, { shares }: ShareSet, path: string, { scheme, compromised, kill }: Rekey) {
  async function* fromHolders(): AsyncGenerator<string> {
    yield* readSet(life, { path, scheme }).shares;
  }
  return runToEnd(
    life,
    async ({ vault }, again) => {
      const plan = {
        shares,
        secret_shares: scheme.shares,
        secret_threshold: scheme.threshold,
        keyStore: await keyStoreAt(life, { path, scheme }),
        newShares: life.birth.custody === 'envelopes' ? fromHolders() : undefined,
        compromised,
      };
      return await life.product.rekeyCluster(vault, plan, again);
    },
    kill,
  );
}

function noteMissedKey(life: Life): void {
  const address = life.stopped && life.site.address(life.stopped);
  if (!address || !wasTold(life, new RegExp(`${address}.* missed the new encryption key`))) return;
  life.stoppedNeedsRestart = true;
  life.met('node missed a rotation');
}

async function rekey(life: Life, how: Rekey): Promise<void> {
  const path = emptyPlace(life);
  const term = await keyringTerm(life);
  const { valid, mark, previousMark } = reportOf(await runRekey(life, life.valid, path, how));
  const made = readSet(life, { path, scheme: how.scheme });
  life.sets.push(made);
  if (valid === 'old') return;
  noteGeneration(life.valid, previousMark);
  noteGeneration(made, mark);
  replaceValid(life, made);
  noteMissedKey(life);
  if (how.compromised)
    law(4, (await keyringTerm(life)) > term, 'exposed shares still give the encryption key');
  if (wasTold(life, /Take a backup now/)) await backUp(life);
}

export const keySteps: readonly Step[] = [
  step('rekey', {
    weight: 2,
    choices: { scheme: schemes, compromised: seldom, kill: kills(50) },
    run: rekey,
  }),

  step('rekey with outdated shares', {
    choices: { scheme: schemes, shares: anyOne },
    when: life => life.sets.length > 1,
    async run(life, { scheme, shares }) {
      const ending = await runRekey(life, pick(voidSets(life), shares), emptyPlace(life), { scheme });
      law(4, 'code' in ending, 'a rekey accepts void shares');
    },
  }),

  step('rekey into a used place', {
    choices: { scheme: schemes, shares: anyOne, place: anyOne },
    async run(life, { scheme, shares, place }) {
      const used = pick(life.sets, place);
      const ending = await runRekey(life, pick(life.sets, shares), used.path, { scheme });
      law(4, `${readSet(life, used).shares}` === `${used.shares}`, 'shares were written over');
      if (!('report' in ending) || ending.report.valid === 'old') return;
      const isRepeat = used === life.valid && used.scheme === scheme && wasTold(life, /made no new shares/);
      law(4, isRepeat, 'a rekey that changed nothing reports new shares');
    },
  }),

  step('rotate', {
    choices: { kill: kills(6) },
    async run(life, { kill }) {
      const term = await keyringTerm(life);
      reportOf(await runToEnd(life, ({ vault }) => life.product.rotateKeyring(vault), kill));
      noteMissedKey(life);
      law(4, (await keyringTerm(life)) > term, 'the keyring was not rotated');
    },
  }),

  step('rehearse', {
    choices: { shares: anyOne, kill: kills(20) },
    async run(life, { shares, kill }) {
      const set = pick(life.sets, shares);
      const ending = await runToEnd(
        life,
        ({ vault }, again) => life.product.rehearseShares(vault, set.shares, again),
        kill,
      );
      const proven = 'report' in ending ? ending.report.proven.length : 0;
      law(4, proven === (set === life.valid ? set.shares.length : 0), 'a rehearsal misjudges shares');
    },
  }),

  step('migrate the seal', {
    choices: { kill: kills(250) },
    async run(life, { kill }) {
      await startStopped(life);
      const { seal: from, site, product, members, valid } = life;
      const to = from === 'shamir' ? 'transit' : 'shamir';
      const plan: Parameters<typeof product.migrateSeal>[1] = {
        from,
        to,
        shares: valid.shares,
        restart: ({ id }, { keepPreviousSeal }) => site.start(id, to, keepPreviousSeal ? from : undefined),
      };
      reportOf(
        await runToEnd(life, ({ node }, again) => product.migrateSeal(members.map(node), plan, again), kill),
      );
      life.seal = to;
      if (to === 'shamir' && life.sets.length > 1 && wasTold(life, /rekeyCluster/)) await rekey(life, valid);
      else if (wasTold(life, /Take a backup now/)) await backUp(life);
    },
  }),
];
