/** Parses audit logs, raises alerts from their entries, and searches them. It does not access files. */
export type { AuditAlert, AuditAlertStatus } from './alert.ts';
export { type AuditAlertOptions, auditAlerts } from './audit-alerts.ts';
export type { AuditLogEntry } from './entry.ts';
export { type AuditLogOptions, readAuditLog } from './read-audit-log.ts';
export { tokenEntries } from './token-entries.ts';
export { type PathReader, whoRead } from './who-read.ts';
