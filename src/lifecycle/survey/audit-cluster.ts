import { readOptions } from '../../core/options/read-options.ts';
import { auditOptions, checkAuditOptions, checkSurvey, endOf } from './audit-options.ts';
import { type Check, runCheck } from './check.ts';
import { auditChecks } from './checks/audit-devices.ts';
import { configurationChecks } from './checks/configuration.ts';
import { keyChecks } from './checks/keys.ts';
import { listenerChecks } from './checks/listeners.ts';
import { loginChecks } from './checks/logins.ts';
import { mountChecks } from './checks/mounts.ts';
import { nodeChecks } from './checks/nodes.ts';
import { operationChecks } from './checks/operations.ts';
import { policyChecks } from './checks/policies.ts';
import { raftChecks } from './checks/raft.ts';
import { sealChecks } from './checks/seals.ts';
import { tokenChecks } from './checks/tokens.ts';
import { versionChecks } from './checks/versions.ts';
import type { AuditOptions, Finding } from './finding.ts';
import type { Audit } from './inspection.ts';
import type { ClusterSurvey } from './types/survey.ts';
import { printableLines, severities, Verdict } from './verdict.ts';

/**
 * Runs the health and security checks on a survey, and returns one finding per check, with the most severe
 * failures first.
 *
 * A check that depends on something the survey could not read, such as a member, a namespace or a denied
 * path, reports `unknown` and never `pass`. It sends no requests, and uses the time of the survey as the
 * current time.
 *
 * See `docs/monitoring.md#health-checks-and-security-audit`.
 *
 * @throws {@link InvalidInputError} for an entry of `ignore` without a known id, a reason or an end date.
 *
 * @example
 * ```ts
 * const findings = auditCluster(await surveyCluster(vault), {
 *   ignore: [{ id: 'QTA-1', reason: 'the load balancer limits requests', until: '2027-06-30' }],
 * });
 * for (const { id, result, ignored, evidence } of findings)
 *   if (result === 'fail' && !ignored) console.log(id, evidence);
 * ```
 */
export function auditCluster(survey: ClusterSurvey, options: AuditOptions = {}): readonly Finding[] {
  checkSurvey('survey', survey);
  const own = readOptions('auditCluster', options, auditOptions, arguments[2]);
  const checks = allChecks();
  const limits = checkAuditOptions(
    own,
    checks.map(({ id }) => id),
  );
  const cli = survey.product === 'vault' ? 'vault' : 'bao';
  const cache: Audit['cache'] = { blocks: new Map(), privileges: new Map() };
  const findings = checks.map(check => {
    const verdict = new Verdict();
    runCheck(check, { survey, options: own, limits, verdict, cache });
    return applyIgnore(verdict.toFinding(check, cli), own, new Date(survey.at));
  });
  return findings.sort((a, b) => rank(a) - rank(b));
}

export function allChecks(): readonly Check[] {
  return [
    nodeChecks,
    sealChecks,
    raftChecks,
    keyChecks,
    tokenChecks,
    auditChecks,
    listenerChecks,
    configurationChecks,
    versionChecks,
    policyChecks,
    loginChecks,
    mountChecks,
    operationChecks,
  ].flat();
}

function applyIgnore(finding: Omit<Finding, 'ignored'>, { ignore = [] }: AuditOptions, now: Date): Finding {
  const [entry] = ignore
    .filter(({ id }) => id === finding.id)
    .map(({ reason, until }) => ({ reason, end: endOf(until) }))
    .sort((a, b) => b.end.getTime() - a.end.getTime());
  if (entry === undefined || finding.result === 'pass') return { ...finding, ignored: undefined };
  const until = entry.end.toISOString();
  if (entry.end >= now) return { ...finding, ignored: { reason: entry.reason, until } };
  const note = printableLines([`it was ignored until ${until}: ${entry.reason}`]);
  return { ...finding, evidence: [...finding.evidence, ...note], ignored: undefined };
}

function rank({ result, severity, ignored }: Finding): number {
  const group = ['fail', 'unknown', 'manual', 'ignored', 'pass'].indexOf(ignored ? 'ignored' : result);
  return group * severities.length + severities.indexOf(severity);
}
