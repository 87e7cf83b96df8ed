import { checkNumber } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { type OptionTable, otherKeys } from '../../core/options/table.ts';
import type { AuditLimits, AuditOptions } from './finding.ts';
import type { ClusterSurvey } from './types/survey.ts';

const defaultLimits: Required<AuditLimits> = {
  certificateDays: 30,
  clockSkewSeconds: 5,
  keyAgeDays: 365,
  tokenAgeDays: 90,
  loginHours: 24,
  leases: 256_000,
  diskFreePercent: 15,
  backupAgeHours: 48,
  drillAgeDays: 90,
};

const limitOptions: OptionTable<AuditLimits> = {
  certificateDays: 'value',
  clockSkewSeconds: 'value',
  keyAgeDays: 'value',
  tokenAgeDays: 'value',
  loginHours: 'value',
  leases: 'value',
  diskFreePercent: 'value',
  backupAgeHours: 'value',
  drillAgeDays: 'value',
  // `checkAuditOptions` rejects them.
  [otherKeys]: 'pass',
};

export const auditOptions: OptionTable<AuditOptions> = {
  ignore: 'value',
  expectedMembers: 'value',
  adminPolicies: 'value',
  backups: 'value',
  lastDrillAt: 'value',
  limits: { nested: limitOptions },
};

export function checkSurvey(where: string, survey: ClusterSurvey): void {
  if (survey?.format !== 1 || !Array.isArray(survey.nodes))
    throw new InvalidInputError(where, 'must be the result of "await surveyCluster(vault)"');
}

export function checkNames(where: string, names: readonly string[] | undefined): void {
  if (names !== undefined && !(Array.isArray(names) && names.every(name => typeof name === 'string')))
    throw new InvalidInputError(where, 'must be an array of strings');
}

/** Validates the options, and returns the limits with their defaults applied. */
export function checkAuditOptions(options: AuditOptions, ids: readonly string[]): Required<AuditLimits> {
  const { ignore = [], backups, lastDrillAt, limits = {} } = options;
  checkNames('expectedMembers', options.expectedMembers);
  checkNames('adminPolicies', options.adminPolicies);
  if (backups !== undefined && !Array.isArray(backups?.backups))
    throw new InvalidInputError('backups', 'must be the result of "await listBackups(store)"');
  if (lastDrillAt !== undefined) endOf(lastDrillAt, 'lastDrillAt');
  if (!Array.isArray(ignore))
    throw new InvalidInputError('ignore', 'must be an array of { id, reason, until }');
  for (const [index, entry] of ignore.entries()) {
    if (!ids.includes(entry?.id))
      throw new InvalidInputError(`ignore[${index}].id`, 'must be the id of a finding, such as "AUD-2"');
    if (typeof entry.reason !== 'string' || entry.reason.trim() === '')
      throw new InvalidInputError(`ignore[${index}].reason`, 'must say why the finding is accepted');
    endOf(entry.until, `ignore[${index}].until`);
  }
  const given = Object.entries(limits).filter(([, value]) => value !== undefined);
  for (const [name, value] of given) {
    if (!Object.hasOwn(defaultLimits, name))
      throw new InvalidInputError(
        `limits.${name}`,
        `is not a limit; there are ${Object.keys(defaultLimits).join(', ')}`,
      );
    checkNumber(`limits.${name}`, value, { min: 0 });
  }
  // A limit of 0 is rejected because the suggested fix would write a TTL of 0, which means unlimited.
  checkNumber('limits.loginHours', limits.loginHours ?? defaultLimits.loginHours, { unit: 'hours' });
  return { ...defaultLimits, ...Object.fromEntries(given) };
}

/** Parses a date. A day without a time means the end of that day in UTC. */
export function endOf(time: Date | string, where = 'until'): Date {
  if (time instanceof Date && !Number.isNaN(time.getTime())) return time;
  const [, day, rest = 'T23:59:59.999Z'] =
    /^(\d{4}-\d\d-\d\d)(T.+(?:Z|[+-]\d\d:\d\d))?$/.exec(String(time)) ?? [];
  const end = new Date(`${day}${rest}`);
  // The round trip rejects invalid days, because JavaScript parses 30 February as a day in March.
  if (day && !Number.isNaN(end.getTime()) && new Date(day).toISOString().startsWith(day)) return end;
  throw new InvalidInputError(where, 'must be a Date, or a day such as "2027-03-31"');
}
