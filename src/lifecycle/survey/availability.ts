import { allChecks } from './audit-cluster.ts';
import { checkAuditOptions } from './audit-options.ts';
import { runCheck } from './check.ts';
import type { Audit } from './inspection.ts';
import type { ClusterSurvey } from './types/survey.ts';
import { printable, Verdict } from './verdict.ts';

/** A failure of a check of availability that does not pass by itself. */
export interface AvailabilityProblem {
  readonly evidence: string;
  readonly step: string;
  /** The ID or address of the node, if the failure matters only while that node is an unsealed member. */
  readonly node: string | undefined;
  /** The leader serves no requests. */
  readonly isOutage: boolean;
}

/** Runs the audit's checks of availability, for a recovery plan. */
export function availabilityProblems(survey: ClusterSurvey): readonly AvailabilityProblem[] {
  const limits = checkAuditOptions({}, []);
  const cache: Audit['cache'] = { blocks: new Map(), privileges: new Map() };
  return allChecks().flatMap(check => {
    if (check.impact === undefined) return [];
    const verdict = new Verdict();
    runCheck(check, { survey, options: {}, limits, verdict, cache });
    const { advice = "Read the servers' logs.", impact } = check;
    return verdict.failures.flatMap(({ evidence, node, step = `${evidence}. ${advice}` }) =>
      step === false
        ? []
        : { evidence: printable(evidence), step: printable(step), node, isOutage: impact === 'outage' },
    );
  });
}
