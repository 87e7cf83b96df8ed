import {
  certificateLimits,
  checkLimits,
  type Limits,
  rejectBoundCidrs,
  secretIdLimits,
  sshLimits,
  tokenLimits,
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

/** Rejects a limit that an operation would ignore when it creates a credential. */
export function checkOperationLimits(engine: string, path: string, fields: object, options: unknown): void {
  const [, limits = []] = operations.find(([operation]) => operation.test(`${engine} ${path}`)) ?? [];
  checkLimits(limits, fields, options);
  if (limits === tokenLimits && !path.startsWith('create/')) rejectBoundCidrs(fields);
}
