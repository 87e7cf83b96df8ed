/** Surveys a cluster and audits the result. It only reads, and must not use code that changes a cluster. */

export { auditCluster } from './audit-cluster.ts';
export type { AuditLimits, AuditOptions, Finding, FindingSeverity, IgnoredFinding } from './finding.ts';
export type { Seen, SeenList, Unseen } from './seen.ts';
export { type SurveyOptions, surveyCluster } from './survey-cluster.ts';
export { surveyPolicy } from './survey-policy.ts';
export type { SurveyedAppRole, SurveyedMfa, SurveyedToken, SurveyedTokenRole } from './types/credentials.ts';
export type {
  NodeCertificate,
  NodeSettings,
  SurveyedConfig,
  SurveyedHost,
  SurveyedListener,
} from './types/node.ts';
export type { ClusterSettings, SurveyedMount } from './types/settings.ts';
export type { ClusterSurvey, LeaderSurvey, SurveyedAuditDevice, SurveyedNode } from './types/survey.ts';
