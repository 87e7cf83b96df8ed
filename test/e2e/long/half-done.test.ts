import { afterAll, beforeAll, it } from 'vitest';
import {
  type History,
  historyOf,
  nightlySeeds,
  playHalfDone,
  stepOf,
} from '../../model/cluster/half-done/play.ts';
import { serverSite } from '../../model/cluster/server-site.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startTransitSeal, type TransitSeal } from '../live/transit-seal.ts';

const scheme = { shares: 4, threshold: 3 };
const rekey = stepOf('rekey', { scheme });
const waitingRekey = (isKilled: boolean) => stepOf('rekey with holders', { scheme, isKilled }, true);
const migration = stepOf('begin a migration by hand', { standbys: 2 }, true);
// node1 leads at first.
const elect = (node: 1 | 2) => stepOf('election', { which: node - 1 });
const afterMissedRekey = (remedy: string) => [
  stepOf('stop a node', { which: 1 }),
  rekey,
  stepOf('migrate the seal', { remedy }),
];

const situations: readonly [string, History['seal'], History['steps'], met: string][] = [
  ...['starts it with its old seal', 'types them with migrate', 'passes all shares'].map(
    (remedy): (typeof situations)[number] => [
      `a migration in which a standby needs the previous shares, and an operator ${remedy}`,
      'shamir',
      afterMissedRekey(remedy),
      `an operator ${remedy}`,
    ],
  ),
  ['a rekey during a migration', 'shamir', [migration, rekey, elect(2)], 'rekey refused'],
  ['a migration during a rekey', 'shamir', [waitingRekey(false), migration], 'rekey refused'],
  ['a migration before a rekey is resumed', 'shamir', [waitingRekey(true), migration], 'rekey refused'],
  [
    'a restore of other shares during a migration',
    'shamir',
    [rekey, migration, stepOf('restore', { which: 0 }), elect(2)],
    'restore refused',
  ],
  [
    'a rekey that waits at a former leader',
    'transit',
    [waitingRekey(false), migration, elect(2), elect(1)],
    'rekey refused',
  ],
  ['a rekey during a migration to Shamir', 'transit', [migration, rekey, elect(2)], 'new shares'],
  ['a rekey after the step-down from Shamir', 'shamir', [migration, elect(2), rekey], 'new shares'],
  ['a rekey after the step-down to Shamir', 'transit', [migration, elect(2), rekey], 'new shares'],
];

describeOnServers('the reported shares work under each leader and after a restart of every node', flavor => {
  const slow = { timeout: 1_800_000, retry: 0 };
  let kms: TransitSeal;
  beforeAll(async () => {
    kms = await startTransitSeal(flavor);
  });
  afterAll(() => kms?.stop());

  it.concurrent.for(situations)('after %s', slow, async ([, seal, steps, situation], { expect }) => {
    const { met } = await playHalfDone(await serverSite(flavor, kms), {
      seed: 1,
      seal,
      steps,
      isByHand: true,
    });
    expect(met.slice(0, met.indexOf('finish: begin a migration by hand'))).toContain(situation);
    if (situation !== 'rekey refused') expect(met).not.toContain('rekey refused');
  });

  it.concurrent.for(nightlySeeds)('after a random history (seed %i)', slow, async seed => {
    const { met } = await playHalfDone(await serverSite(flavor, kms), await historyOf(seed));
    console.log(`seed ${seed}: ${met.join(', ')}`);
  });
});
