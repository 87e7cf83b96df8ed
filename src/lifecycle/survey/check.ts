import type { FindingSeverity } from './finding.ts';
import { type Audit, Inspection, NamespaceInspection, NodesInspection } from './inspection.ts';
import { namespacesOf, unsurveyedMembers } from './scope.ts';

interface CheckOf<Needs, View> {
  readonly id: string;
  /** What the survey must cover for the check to pass. It also determines which data `run` can access. */
  readonly needs: Needs;
  readonly severity: FindingSeverity;
  readonly title: string;
  /** What an operator must do about a failure, before or instead of running the suggested command. */
  readonly advice?: string;
  /**
   * Marks a check of availability, whose failures become steps of `planRecovery`. In an `outage`, the leader serves no
   * requests. At `risk`, it still does.
   */
  readonly impact?: 'outage' | 'risk';
  run(view: View): void;
}

export type Check =
  | CheckOf<'the cluster', Inspection>
  | CheckOf<'every node', NodesInspection>
  | CheckOf<'every namespace', NamespaceInspection>;

/** Runs a check, and records a gap for every node or namespace that the check needs but the survey lacks. */
export function runCheck(check: Check, audit: Audit): void {
  const view = new Inspection(audit);
  switch (check.needs) {
    case 'the cluster':
      check.run(view);
      break;
    case 'every node':
      check.run(new NodesInspection(audit));
      for (const { reason } of view.see(unsurveyedMembers(audit.survey)) ?? []) view.unknown(reason);
      break;
    case 'every namespace': {
      const all = [...view.each(namespacesOf(audit.survey))];
      for (const one of all) check.run(new NamespaceInspection(audit, one, all));
    }
  }
}
