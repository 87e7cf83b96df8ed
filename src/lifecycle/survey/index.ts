/** One look at a cluster, and the verdict on it; it only reads, and must not know how anything is changed. */

export { auditCluster } from './audit-cluster.ts';
export type { AuditLimits, AuditOptions, Finding, FindingSeverity, IgnoredFinding } from './finding.ts';
export type { NodeCertificate } from './node-certificate.ts';
export type { NodeSettings, SurveyedHost } from './node-settings.ts';
export type { RecoveryOptions } from './recovery-situation.ts';
export type { Seen, SeenList, Unseen } from './seen.ts';
export type { ClusterSurvey, LeaderSurvey, SurveyedAuditDevice, SurveyedNode } from './survey.ts';
export { type SurveyOptions, surveyCluster } from './survey-cluster.ts';
export type { SurveyedMount } from './survey-mounts.ts';
export { surveyPolicy } from './survey-policy.ts';
export type { ClusterSettings } from './survey-settings.ts';
export type { SurveyedToken } from './survey-tokens.ts';
export type { SurveyedConfig, SurveyedListener } from './surveyed-config.ts';
export type { SurveyedAppRole, SurveyedMfa, SurveyedTokenRole } from './surveyed-roles.ts';
