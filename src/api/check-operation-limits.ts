import {
  certificateLimits,
  checkLimits,
  type Limits,
  rejectBoundCidrs,
  secretIdLimits,
  sshLimits,
  tokenLimits,
  withRoleLimits,
} from '../http/request/check-limits.ts';

/** The operations that create a credential and take limits for it, as the engine and the path template. */
const operations: readonly (readonly [operation: RegExp, limits: Limits])[] = [
  [/^auth\/token create/, tokenLimits],
  [/^auth\/approle role\/[^/]+\/(?:custom-)?secret-id$/, secretIdLimits],
  [
    /^pki (?:.+\/)?(?:issue|sign|sign-verbatim|sign-intermediate|root\/generate|root\/rotate|generate\/root)(?:\/|$)/,
    certificateLimits,
  ],
  [/^ssh (?:issue|sign)\//, sshLimits],
  [/^(?:aws|kubernetes) (?:creds|sts)\//, [{ field: 'ttl', mistakenAs: ['max_ttl', 'token_ttl'] }]],
];

/** Rejects a limit that an operation would ignore when it creates a credential. Returns the fields to send. */
export function checkOperationLimits(engine: string, path: string, fields: object, options: unknown): object {
  const [, limits = []] = operations.find(([operation]) => operation.test(`${engine} ${path}`)) ?? [];
  if (limits !== tokenLimits || path.startsWith('create/')) return withRoleLimits(limits, fields, options);
  checkLimits(limits, fields, options);
  rejectBoundCidrs(fields);
  return fields;
}
