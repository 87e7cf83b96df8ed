import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import { findAccount } from '../directory/accounts.ts';
import { type Directory, logInAt, renewalAt } from '../directory/directory-login.ts';
import { configRoutes, listIn, mappingRoutes } from '../directory/directory-routes.ts';
import type { SettingsTable } from '../login-settings.ts';

const settings: SettingsTable = {
  base_url: ['string', ''],
  max_ttl: ['duration'],
  organization: ['string', ''],
  organization_id: ['int64', 1],
  ttl: ['duration'],
};

const directory: Directory = {
  unconfigured: errorResponse('configuration has not been set', 500),
  changed: multiErrorResponse('failed to renew entry: policies do not match'),
  memberOf({ password }, { storage, config: { own } }) {
    const account = findAccount(storage, password);
    if (account === undefined)
      throw errorResponse(
        `GET ${own['base_url'] || 'https://api.github.com/'}user: 401 Bad credentials []`,
        500,
      );
    const { name, groups } = account;
    const entries = [
      ...['default', ...groups].map(team => `teams/${team}`),
      'users/default',
      `users/${name}`,
    ];
    const policies = entries.flatMap(entry => listIn(storage, `map/${entry.toLowerCase()}`, 'value'));
    return { name, groups, policies, metadata: { org: String(own['organization']), username: name } };
  },
};

const mapRoutes = (folder: string): Engine['routes'] =>
  mappingRoutes('github', folder, {
    fields: { value: 'string' },
    isPathMap: true,
    checksExistence: true,
    entry: ({ value }, key) => ({ key, value }),
  });

/** Logins of the users that `setDirectory` names: their passwords are their tokens, their groups their teams. */
export const githubEngine: Engine = {
  type: 'github',
  class: 'auth',
  routes: {
    ...configRoutes('github', settings, {
      complete: ({ base_url }) =>
        base_url === undefined ? {} : { base_url: String(base_url).replace(/\/?$/, '/') },
      problems({ organization, base_url }) {
        const problem = urlProblem(String(base_url ?? ''));
        return [
          !organization && 'organization is a required parameter',
          problem && `error parsing given base_url: ${problem}`,
        ];
      },
    }),
    ...mapRoutes('map/teams'),
    ...mapRoutes('map/users'),
    ...endpoints({
      'POST /auth/{+github}/login': {
        fields: { token: 'string' },
        unauthenticated: true,
        run: call => logInAt(directory, call, { username: '', password: call.input.token ?? '' }),
      },
    }),
  },
  renewed: renewalAt(directory),
};
