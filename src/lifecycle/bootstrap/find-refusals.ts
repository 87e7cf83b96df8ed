import type { BootstrapRun } from './bootstrap-run.ts';
import { findIgnoredQuorum } from './changes/autopilot.ts';
import type { Refusal } from './changes/change.ts';
import { findLockout } from './changes/lockout.ts';
import { findOverwrittenCredentials } from './check-namespace.ts';
import type { Login } from './find-login.ts';
import { willRevokeRoot } from './revoke-root.ts';
import { findDependents } from './root-dependents.ts';

/** Returns the harm that the plan would do to an existing cluster. It runs before the first write. */
export async function findRefusals(run: BootstrapRun, login: Login): Promise<Refusal[]> {
  if (run.ledger.isNewCluster) return [];
  const vault = login.vault.withReads('leader');
  return [
    ...(await findOverwrittenCredentials(run, vault)),
    ...(await findIgnoredQuorum(run, vault)),
    ...(login.hasGivenToken && run.hasInitialToken ? [] : await findLockout(run, vault)),
    ...((await willRevokeRoot(run, login)) ? await findDependents(run, vault) : []),
  ];
}
