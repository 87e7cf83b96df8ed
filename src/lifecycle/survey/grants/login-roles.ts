import type { NamespaceInspection } from '../inspection.ts';
import { olderSurvey, type SeenList } from '../seen.ts';
import { loginTypes } from '../survey-namespace.ts';
import type { SurveyedLoginRole } from '../types/credentials.ts';

/** Normalizes a policy name as the server does. A role stores the name as it was written. */
export function policyName(name: string): string {
  return name.trim().toLowerCase();
}

/** The roles of the Kubernetes, JWT, OIDC and certificate auth methods. */
export function loginRoles(view: NamespaceInspection): SeenList<SurveyedLoginRole> {
  return (
    view.here.loginRoles ??
    (view.see(view.here.authMethods) ?? [])
      .filter(({ type }) => loginTypes.includes(type))
      .map(({ path }) => ({ path, ...olderSurvey(`the roles of ${path}`) }))
  );
}

/** The policies of the token that a login gets. */
export function policiesOf(role: SurveyedLoginRole): readonly string[] {
  const named = (role.token_policies ?? []).map(policyName);
  return [...new Set(role.token_no_default_policy ? named : [...named, 'default'])];
}
