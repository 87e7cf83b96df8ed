import type { SealStatus } from '../../sys/routes.ts';
import type { BootstrapPlan } from './bootstrap-plan.ts';
import { keyStoresOf } from './init-seed.ts';

/**
 * Warns if the plan's `init` differs from the cluster's scheme. `init` applies only once, so editing it later
 * has no effect.
 */
export function reviewScheme({ init }: BootstrapPlan, { t, n, recovery_seal }: SealStatus): string[] {
  const recovery = recovery_seal ? init.recovery_shares !== undefined : init.secret_shares === undefined;
  const kind = recovery ? 'recovery' : 'secret';
  const planned = schemeText(init[`${kind}_threshold`] ?? 0, init[`${kind}_shares`] ?? 0, recovery);
  const actual = schemeText(t, n, recovery_seal);
  if (planned === actual) return [];
  const procedure = recovery === recovery_seal ? 'rekeyCluster' : 'migrateSeal';
  return [
    `the plan asks for ${planned}, but the cluster has ${actual}. A bootstrap never changes them: correct "init", or run ${procedure}`,
  ];
}

/** Warns if a second store has the shares in plaintext, which defeats encrypting them for their holders. */
export async function reviewPlaintextCopy(plan: BootstrapPlan): Promise<string[]> {
  const stores = keyStoresOf(plan);
  const holders = stores.find(store => store.init !== undefined && store.init.pgp_keys === undefined);
  const copy = stores.find(store => store.init === undefined);
  if (holders === undefined || copy === undefined || (await copy.load()) === undefined) return [];
  return [
    `${copy.name} has key shares in plaintext. If they are the current ones, whoever reads it does not need the holders of ${holders.name}. ` +
      "Verify the holders' shares with rehearseShares, then move it into a safe and take it out of the plan. " +
      'Do not delete it while it has the only root token, or earlier shares that a backup needs',
  ];
}

function schemeText(threshold: number, shares: number, recovery: boolean): string {
  return `${threshold} of ${shares} ${recovery ? 'recovery keys' : 'key shares'}`;
}
