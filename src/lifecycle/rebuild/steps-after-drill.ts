import { describeKeyGeneration, describeSeal, type KeyMark } from '../../seal/key-generation/key-mark.ts';

/** Returns the next steps after a drill that succeeded with the given number of key shares. */
export function stepsAfterDrill(mark: KeyMark | undefined, sharesGiven: number): string[] {
  const untried = (mark?.shares ?? 0) - sharesGiven;
  return [
    `as long as you keep this backup, keep ${neededBy(mark)} and a login that was valid when it was taken`,
    ...(untried > 0
      ? [
          `the drill did not get ${untried} of the ${mark?.shares} shares; if they are still the cluster's, prove them with rehearseShares`,
        ]
      : []),
    'pass the time of this drill to auditCluster as "lastDrillAt", and repeat the drill after a rekey, a seal migration or an upgrade',
  ];
}

function neededBy(mark: KeyMark | undefined): string {
  if (mark === undefined) return 'its key shares';
  return mark.seal === 'shamir' ? `its key shares (${describeKeyGeneration(mark)})` : describeSeal(mark);
}
