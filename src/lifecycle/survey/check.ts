import type { FindingSeverity } from './finding.ts';
import { type Audit, Inspection, NamespaceInspection, NodesInspection } from './inspection.ts';
import { namespacesOf, unaskedMembers } from './scope.ts';

interface CheckOf<Needs, View> {
  readonly id: string;
  /** What it must have seen to pass. That also decides what `run` can read. */
  readonly needs: Needs;
  readonly severity: FindingSeverity;
  readonly title: string;
  /** What a person must do about a failure, before or instead of its command. */
  readonly advice?: string;
  run(it: View): void;
}

export type Check =
  | CheckOf<'the cluster', Inspection>
  | CheckOf<'every node', NodesInspection>
  | CheckOf<'every namespace', NamespaceInspection>;

/** Runs a check on what the survey has, and notes every node or namespace that it needs and the survey lacks. */
export function runCheck(check: Check, audit: Audit): void {
  const it = new Inspection(audit);
  switch (check.needs) {
    case 'the cluster':
      check.run(it);
      break;
    case 'every node':
      check.run(new NodesInspection(audit));
      for (const { reason } of it.see(unaskedMembers(audit.survey)) ?? []) it.unknown(reason);
      break;
    case 'every namespace': {
      const all = [...it.each(namespacesOf(audit.survey))];
      for (const one of all) check.run(new NamespaceInspection(audit, one, all));
    }
  }
}
