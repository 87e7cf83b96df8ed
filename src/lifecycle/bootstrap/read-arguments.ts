import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { readOptions } from '../../core/options/read-options.ts';
import { misplacedIn } from '../../core/options/table.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { belongIn } from '../members/misplaced.ts';
import { type AnyBootstrapPlan, checkPlan, planOptions } from './bootstrap-plan.ts';
import { type BootstrapOptions, bootstrapOptions } from './bootstrap-run.ts';
import { misplacedPgpKeys } from './init-cluster.ts';

const where = 'bootstrapCluster';

/** Reads and checks the plan and the options of a bootstrap. One object may serve as both. */
export function readArguments(
  givenPlan: AnyBootstrapPlan,
  givenOptions: BootstrapOptions,
  client: VaultClient | undefined,
): { readonly plan: AnyBootstrapPlan; readonly options: BootstrapOptions } {
  const [inPlan, inOptions] = [propertiesOf(givenPlan), propertiesOf(givenOptions)];
  // The reader would accept text for this flag, and `false` for those that are in the wrong argument.
  if (typeof (inPlan.revokeRootToken ?? false) !== 'boolean')
    throw new InvalidInputError('revokeRootToken', 'must be true or false');
  for (const name of ['revokeRootToken', 'emergencyLogin', 'keyStore']) {
    if (inPlan[name] === undefined && inOptions[name] !== undefined)
      throw new InvalidInputError(`options.${name}`, 'has no effect here; put it into the plan');
  }
  const pgpKeys = misplacedPgpKeys(inPlan.init, '"init"');
  // A rule would reject other spellings too, such as the `_token` of a class.
  const credentials = ['shares', 'token'].filter(name => name in inPlan);
  const planTable = {
    ...pgpKeys,
    ...belongIn(givenOptions, credentials, () => misplacedIn('plan')),
    ...planOptions,
    planOnly: 'protective undeclared',
  } as const;
  const read = readOptions(where, givenPlan, planTable, client);
  // `condition && deliver` would otherwise fail after the initialization.
  const plan = { ...read, deliver: read.deliver || undefined };
  checkPlan(plan);
  if ((inPlan.planOnly ?? false) !== false && inPlan !== inOptions)
    throw new InvalidInputError('plan.planOnly', misplacedIn('plan').rejected);
  const optionsTable = {
    ...pgpKeys,
    ...belongIn(givenPlan, Object.keys(planOptions), () => ({ ignored: 'put it into the plan' })),
    ...bootstrapOptions,
  };
  const options = readOptions(where, givenOptions, optionsTable, client);
  checkDurations(options, 'timeoutMs');
  return { plan, options };
}
