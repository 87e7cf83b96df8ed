import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { meaningOf } from '../../core/options/flags.ts';
import { respell } from '../../core/options/names.ts';
import { readOptions } from '../../core/options/read-options.ts';
import { misplacedIn } from '../../core/options/table.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { belongIn } from '../members/misplaced.ts';
import { warnOfMisplacedOptions } from '../members/misplaced-join-options.ts';
import { type AnyBootstrapPlan, checkPlan, planOptions } from './bootstrap-plan.ts';
import { type BootstrapOptions, bootstrapOptions } from './bootstrap-run.ts';
import { misplacedPgpKeys } from './init-cluster.ts';

const where = 'bootstrapCluster';
const intoPlan = 'has no effect here; put it into the plan';

/**
 * Checks the plan of a bootstrap, and returns its options. One object may serve as both. The run keeps the caller's
 * own plan, because `configure` may change it, for example to keep the root token.
 */
export function readArguments(
  givenPlan: AnyBootstrapPlan,
  givenOptions: BootstrapOptions,
  client: VaultClient | undefined,
): BootstrapOptions {
  const [inPlan, inOptions] = [propertiesOf(givenPlan), propertiesOf(givenOptions)];
  // The reader would accept text for this flag, and `false` for those that are in the wrong argument.
  if (typeof (inPlan.revokeRootToken ?? false) !== 'boolean')
    throw new InvalidInputError('revokeRootToken', 'must be true or false');
  for (const name of ['revokeRootToken', 'emergencyLogin', 'keyStore']) {
    if (inPlan[name] === undefined && inOptions[name] !== undefined)
      throw new InvalidInputError(`options.${name}`, intoPlan);
  }
  if (inPlan.revokeRootToken === undefined) {
    rejectKeptRootToken('options', givenOptions);
    rejectKeptRootToken('init', inPlan.init);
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
  checkPlan(readOptions(where, givenPlan, planTable, client));
  if ((inPlan.planOnly ?? false) !== false && inPlan !== inOptions)
    throw new InvalidInputError('plan.planOnly', misplacedIn('plan').rejected);
  const optionsTable = {
    ...pgpKeys,
    ...belongIn(givenPlan, Object.keys(planOptions), () => ({ ignored: 'put it into the plan' })),
    ...bootstrapOptions,
  };
  const options = readOptions(where, givenOptions, optionsTable, client);
  checkDurations(options, 'timeoutMs');
  warnOfMisplacedOptions(where, { tls: givenPlan.join });
  return options;
}

/** The root token would be revoked in spite of this option, in any spelling. */
function rejectKeptRootToken(place: string, given: unknown): void {
  for (const [key, value] of Object.entries(propertiesOf(given))) {
    if (respell(key, ['revokeRootToken']) !== undefined && meaningOf(value) === false)
      throw new InvalidInputError(`${place}.${key}`, `${intoPlan}, as "revokeRootToken"`);
  }
}

/** Returns the plan's `join` without the keys of which {@link readArguments} has warned. */
export function joinOf({ join }: AnyBootstrapPlan): AnyBootstrapPlan['join'] {
  return readOptions(where, { join }, { join: planOptions.join }).join;
}
