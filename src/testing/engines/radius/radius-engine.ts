import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { sanitizePolicies } from '../../server/sanitize-policies.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { findAccount } from '../directory/accounts.ts';
import { type Directory, logInAt, renewalAt } from '../directory/directory-login.ts';
import { configRoutes, listIn, mappingRoutes } from '../directory/directory-routes.ts';
import type { SettingsTable } from '../login-settings.ts';

const settings: SettingsTable = {
  dial_timeout: ['duration', 10],
  host: ['lower-string', ''],
  nas_identifier: ['string', ''],
  nas_port: ['int', 10],
  port: ['int', 1812],
  read_timeout: ['duration', 10],
  secret: ['string'],
  unregistered_user_policies: ['string', []],
};

const rootPolicy = 'root policy cannot be granted by an auth method';

const directory: Directory = {
  unconfigured: errorResponse('radius backend not configured'),
  memberOf({ username, password }, { storage, core, config }) {
    if (username === '') throw errorResponse('username cannot be empty');
    if (password === '') throw errorResponse('password cannot be empty');
    if (!findAccount(storage, password, username))
      throw errorResponse('access denied by the authentication server');
    const user = `users/${core.facts.openbao ? username.toLowerCase() : username}`;
    const unregistered = (config.own['unregistered_user_policies'] ?? []) as readonly string[];
    const policies = storage.get(user) ? listIn(storage, user, 'policies') : unregistered;
    return { name: username, groups: [], policies, metadata: { policies: policies.join(','), username } };
  },
};

const { login } = endpoints({
  login: {
    fields: { username: 'string', password: 'string' },
    unauthenticated: true,
    run(call) {
      const username = call.input.username || ((call.params as { urlusername?: string }).urlusername ?? '');
      return logInAt(directory, call, { username, password: call.input.password ?? '' });
    },
  },
});

/** Logins of the users that `setDirectory` names. */
export const radiusEngine: Engine = {
  type: 'radius',
  class: 'auth',
  routes: {
    ...configRoutes('radius', settings, {
      checksExistence: true,
      complete: (_own, { input: { unregistered_user_policies: text } }) =>
        typeof text === 'string'
          ? { unregistered_user_policies: text.trim() === '' ? [] : text.split(',') }
          : {},
      problems: own => [
        ...['host', 'secret'].map(name => !own[name] && `config parameter \`${name}\` cannot be empty`),
        [own['unregistered_user_policies']].flat().includes('root') && rootPolicy,
      ],
    }),
    ...mappingRoutes('radius', 'users', {
      checksExistence: true,
      fields: { policies: 'comma-strings' },
      // OpenBao stores a name as it is, and looks for it in lower case..
      keyOf: (name, { core, request }) =>
        core.facts.openbao && request.operation === 'read' ? name.toLowerCase() : name,
      entry(input) {
        const policies = sanitizePolicies(input.policies ?? []);
        if (policies.includes('root')) throw errorResponse(rootPolicy);
        return { policies };
      },
    }),
    'POST /auth/{+radius}/login': login,
    'POST /auth/{+radius}/login/{+urlusername}': login,
  },
  renewed: renewalAt(directory),
};
