import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { sanitizePolicies } from '../../server/sanitize-policies.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import { findAccount } from '../directory/accounts.ts';
import { type Directory, logInAt, renewalAt } from '../directory/directory-login.ts';
import { configRoutes, listIn, mappingRoutes } from '../directory/directory-routes.ts';
import type { SettingsTable } from '../login-settings.ts';

const settings: SettingsTable = {
  api_token: ['string'],
  base_url: ['string', ''],
  bypass_okta_mfa: ['bool', false],
  max_ttl: ['duration'],
  org_name: ['string', ''],
  organization: ['string', ''],
  production: ['bool'],
  token: ['string'],
  ttl: ['duration'],
};

const bypassWarning =
  'Okta MFA bypass is configured. In addition to ignoring Okta MFA requests, certain other account statuses will not be seen, such as PASSWORD_EXPIRED. Authentication will succeed in these cases.';

const directory: Directory = {
  unconfigured: errorResponse('Okta auth method not configured'),
  memberOf({ username, password }, { storage, config: { own } }) {
    const account = findAccount(storage, password, username);
    if (account === undefined) {
      throw errorResponse(
        `Okta auth failed: HTTP Method: POST - URL: https://${own['org_name']}.${own['base_url'] || 'okta.com'}/api/v1/authn: - HTTP Status Code: 401, OKTA Error Code: E0000004, OKTA Error Summary: Authentication failed, OKTA Error Causes: []`,
      );
    }
    const user = `users/${username}`;
    // Okta returns a user's groups only to a server with an API token.
    const groups = [
      ...(own['api_token'] || own['token'] ? account.groups : []),
      ...listIn(storage, user, 'groups'),
    ];
    const policies = [...groups.map(group => `groups/${group.toLowerCase()}`), user].flatMap(key =>
      listIn(storage, key, 'policies'),
    );
    return { name: username, groups, policies, metadata: { policies: policies.join(','), username } };
  },
};

/** Logins of the users that `setDirectory` names. None of them has a second factor at Okta. */
export const oktaEngine: Engine = {
  type: 'okta',
  class: 'auth',
  routes: {
    ...configRoutes('okta', settings, {
      checksExistence: true,
      complete({ org_name }, { input }) {
        const name = org_name || input['organization'] || '';
        return { org_name: name, organization: name };
      },
      problems({ org_name }, { input, storage }) {
        // The server really joins the two with a comma for this check.
        const problem = 'base_url' in input && urlProblem(`https://${org_name},${input['base_url']}`);
        return [
          !org_name && !storage.get('config') && 'org_name is missing',
          problem && `Error parsing given base_url: ${problem}`,
        ];
      },
      warningsOf: own => (own['bypass_okta_mfa'] ? [bypassWarning] : []),
    }),
    ...mappingRoutes('okta', 'groups', {
      fields: { policies: 'comma-strings' },
      entry: ({ policies = [] }) => ({ policies: sanitizePolicies(policies) }),
    }),
    ...mappingRoutes('okta', 'users', {
      fields: { groups: 'comma-strings', policies: 'comma-strings' },
      keyOf: name => name,
      entry: ({ groups = [], policies = [] }) => ({ groups, policies }),
    }),
    ...endpoints({
      'POST /auth/{+okta}/login/{+username}': {
        fields: { password: 'string', totp: 'string', provider: 'string', nonce: 'string' },
        unauthenticated: true,
        run: call => ({
          data: {},
          ...logInAt(directory, call, {
            username: call.params.username,
            password: call.input.password ?? '',
          }),
        }),
      },
      'GET /auth/{+okta}/verify/{+nonce}': { fields: {}, unauthenticated: true, run: () => undefined },
    }),
  },
  renewed: renewalAt(directory),
};
