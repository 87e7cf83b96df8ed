import { certificateLimits, checkLimits, type Limits, sshLimits } from '../http/request/check-limits.ts';

/** The operations that create a credential and take limits for it, and whose engine a raw path does not reveal. */
const operations: readonly (readonly [operation: RegExp, limits: Limits])[] = [
  [
    /^pki (?:.+\/)?(?:issue|sign|sign-verbatim|sign-intermediate|root\/generate|root\/rotate|generate\/root)(?:\/|$)/,
    certificateLimits,
  ],
  [/^ssh (?:issue|sign)\//, sshLimits],
  [/^(?:aws|kubernetes) (?:creds|sts)\//, [{ field: 'ttl', mistakenAs: ['max_ttl', 'token_ttl'] }]],
];

/** Rejects a limit that an operation would ignore when it creates a credential. */
export function checkOperationLimits(engine: string, path: string, fields: object): void {
  const [, limits = []] = operations.find(([operation]) => operation.test(`${engine} ${path}`)) ?? [];
  checkLimits(limits, fields);
}
