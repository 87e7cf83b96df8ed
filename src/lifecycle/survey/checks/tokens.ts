import type { FindingSeverity } from '../finding.ts';
import type { Check, Inspection } from '../inspection.ts';
import type { SurveyedToken } from '../survey-tokens.ts';

export const tokenChecks: readonly Check[] = [
  {
    id: 'TOK-1',
    severity: 'critical',
    title: 'No root token exists',
    advice:
      'First make sure that an administrator can log in another way. This also revokes the tokens that it made.',
    run(it) {
      for (const token of tokens(it))
        if (token.isRoot) report(it, token, 'is a root token', token.expires ? 'high' : 'critical');
    },
  },
  {
    id: 'TOK-2',
    severity: 'high',
    title: 'Every token expires',
    advice: 'First give its user another way to log in.',
    run(it) {
      for (const token of tokens(it)) if (!token.expires) report(it, token, 'never expires');
    },
  },
  {
    id: 'TOK-3',
    severity: 'medium',
    title: 'No old token can be renewed forever',
    advice: 'First give its user a new token, or a way to log in.',
    run(it) {
      for (const token of tokens(it))
        if (token.renewsForever && it.daysSince(token.createdAt) > it.limits.tokenAgeDays)
          report(it, token, 'is periodic and has no parent');
    },
  },
  {
    id: 'TOK-4',
    severity: 'high',
    title: 'Token roles limit what they hand out',
    advice: 'Add the policies that the role needs to allowed_policies.',
    run(it) {
      for (const [path, role] of it.each(it.settings?.tokenRoles)) {
        const names = role.allowed_policies ?? [];
        const globs = role.allowed_policies_glob ?? [];
        const kept = names.filter(name => name !== 'root').join() || 'default';
        const command = [
          'write',
          path,
          `allowed_policies=${kept}`,
          `allowed_policies_glob=${globs.filter(glob => glob !== '*')}`,
        ];
        if (names.includes('root') || globs.includes('*'))
          it.fail(`${path} allows root or every policy`, { command });
        else if (role.orphan && names.length + globs.length === 0)
          it.fail(`${path} makes orphans with any policy of its caller`, { command });
        if (role.token_period > 0 && !role.token_explicit_max_ttl)
          it.fail(`${path} makes tokens that can be renewed forever`, {
            severity: 'medium',
            command: ['write', path, 'token_explicit_max_ttl=720h'],
          });
      }
    },
  },
  {
    id: 'TOK-5',
    severity: 'medium',
    title: 'The survey does not run as root',
    advice: 'Use a token with the policy that surveyPolicy() returns.',
    run(it) {
      if (it.see(it.settings?.ownToken)?.isRoot) it.fail('the survey was made with a root token');
    },
  },
];

/** The survey's own token is known even if the others were not looked up. */
function tokens(it: Inspection): readonly SurveyedToken[] {
  const own = it.settings?.ownToken.value;
  return [...Array.from(it.each(it.settings?.tokens), ([, token]) => token), ...(own ? [own] : [])];
}

function report(it: Inspection, token: SurveyedToken, problem: string, severity?: FindingSeverity): void {
  const command = token.accessor ? ['token', 'revoke', '-accessor', token.accessor] : undefined;
  it.fail(`"${token.displayName}" of ${token.createdAt} ${problem}`, { severity, command });
}
