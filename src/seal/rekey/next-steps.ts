import { describeKeyGeneration, type KeyMark } from '../key-generation/key-mark.ts';
import { stepsAfterRotation } from '../rotate-keyring.ts';
import type { Replication } from '../until-replicated.ts';
import type { RekeyOutcome } from './rekey-report.ts';

interface RekeyFacts extends Replication, Pick<RekeyOutcome, 'earlier'> {
  /** The key generation of the cluster when this run began. */
  readonly before: KeyMark;
  readonly compromised: boolean;
}

/** Returns the next steps for the operator once the new shares are valid. */
export function stepsAfterRekey(facts: RekeyFacts): string[] {
  const { before, earlier, compromised } = facts;
  const byKms = before.seal !== 'shamir';
  const old = earlier === 'finished' ? 'the old shares' : `the old shares (${describeKeyGeneration(before)})`;
  const why = byKms ? 'restoring one makes them valid again' : 'only they can decrypt those backups';
  return [
    earlier === 'finished' &&
      'This run made no new shares. To replace the current ones, run it with an empty key store.',
    ...(byKms ? stepsAfterRotation(facts) : stepsForMissedNodes(facts)),
    `Take a backup now. Keep ${old} as long as you keep backups from before the rekey: ${why}.`,
    !byKms && 'Give the new shares to whatever unseals nodes, such as keepUnsealed.',
    riskOfOldShares(facts),
    compromised &&
      'The old shares could generate root tokens, and a backup has live tokens: run findRootTokens, and replace the tokens and secrets that may have been read.',
  ].filter(step => step !== false);
}

function stepsForMissedNodes({ missed, isComplete }: Replication): string[] {
  return [
    missed.length > 0 &&
      `${missed.join(', ')} may have missed the rekey. Keep a former member stopped, because it can depose the leader. Unseal a member with the old shares once, and let it catch up. Then restart it, and unseal it with the new shares. If it has a pending seal migration, first restart it without the new seal, even if it is unsealed: its election would make the old shares the recovery keys.`,
    !isComplete &&
      'Check that every member was running and unsealed: only the nodes of this client could be checked. One that missed the rekey needs the old shares once.',
  ].filter(step => step !== false);
}

function riskOfOldShares({ before, compromised, earlier }: RekeyFacts): string {
  if (before.seal !== 'shamir')
    return 'Without the KMS key the old recovery shares cannot decrypt any backup, unless they once were unseal shares. Then they and a backup of that time still give the root key and the keyring.';
  if (compromised && earlier === undefined)
    return 'The keyring was rotated first. Once you have a new backup, delete any that was taken during this run: in such a backup, the old shares can decrypt the new encryption key. Data that was not written again keeps the old key.';
  const unless =
    earlier === undefined
      ? 'The keyring was not rotated, so'
      : 'This run did not rotate the keyring. Unless the earlier run had "compromised",';
  return `${unless} the old shares and one older backup can also decrypt every later backup. If they may be in the wrong hands, rekey again with "compromised" and an empty key store.`;
}
