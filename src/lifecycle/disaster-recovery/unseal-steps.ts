import type { ClusterSurvey } from '../survey/types/survey.ts';
import type { RecoverySituation, TroubledNode } from './recovery-plan.ts';

/** A situation, with what a survey has shown of the seal. */
export interface Situation extends RecoverySituation {
  /** It is `undefined` if the seal is unknown, and the steps then cover both kinds. */
  readonly autoUnseal?: boolean | undefined;
  /** The addresses of the nodes that report a pending seal migration. */
  readonly migrating?: readonly string[];
}

/** Returns whether the nodes unseal themselves, unless they differ or are in a seal migration. */
export function hasAutoUnseal(survey: ClusterSurvey | undefined): boolean | undefined {
  const seals = (survey?.nodes ?? []).flatMap(({ seal }) => (seal.value?.initialized ? seal.value : []));
  const kinds = new Set(seals.map(({ recovery_seal, migration }) => !migration && recovery_seal === true));
  return kinds.size === 1 ? kinds.has(true) : undefined;
}

/** Returns the step for a node that is sealed now. */
export function sealedStep(situation: Situation, { address }: TroubledNode, name: string): string {
  return situation.migrating?.includes(address)
    ? `run migrateSeal to unseal ${name}, which rejects a plain unseal until its seal migration is finished or rolled back`
    : unsealStep(situation, name, 'sealed');
}

/** Returns the step that unseals a node, which is either sealed now or is started by an earlier step. */
export function unsealStep({ autoUnseal }: Situation, node: string, state: 'sealed' | 'started'): string {
  const withShares = `unseal ${node} with the cluster's key shares`;
  if (autoUnseal === false) return withShares;
  const action = (name: string): string =>
    state === 'sealed'
      ? `restart ${name}, so that it unseals itself`
      : `wait until ${name} has unsealed itself`;
  const check = "if it stays sealed, check its seal's key and its KMS, and read its log";
  return autoUnseal
    ? `${action(node)}; ${check}`
    : `${withShares}. With auto-unseal, ${action('it')}; ${check}`;
}
