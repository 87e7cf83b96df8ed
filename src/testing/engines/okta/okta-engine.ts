import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { sanitizePolicies } from '../../server/sanitize-policies.ts';
import { refuse } from '../../wire/refusal.ts';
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
  token: ['string'],
  ttl: ['duration'],
};

const directory: Directory = {
  unconfigured: refuse('Okta auth method not configured'),
  memberOf({ username, password }, { storage, config: { own } }) {
    const account = findAccount(storage, password, username);
    if (account === undefined) throw refuse('Okta auth failed: Authentication failed (E0000004)');
    const user = `users/${username}`;
    // Okta tells a user's groups only to a server with an API token.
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
    ...configRoutes('okta', settings, own => {
      const name = own['org_name'] || own['organization'];
      if (!name) throw refuse('org_name is missing');
      return { org_name: name, organization: name };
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
        run: call =>
          logInAt(directory, call, { username: call.params.username, password: call.input.password ?? '' }),
      },
      'GET /auth/{+okta}/verify/{+nonce}': { fields: {}, unauthenticated: true, run: () => undefined },
    }),
  },
  renewed: renewalAt(directory),
};
