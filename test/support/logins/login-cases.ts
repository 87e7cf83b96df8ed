import type { AuthMethod } from '../../../src/session/methods/auth-method.ts';
import type { Credential } from '../../../src/session/methods/credential-source.ts';
import { github, jwt, kubernetes, ldap, okta, radius, userpass } from '../../../src/session/methods/index.ts';
import { startGithub, startLdap, startOkta, startRadius } from './directory-stand-ins.ts';
import { jwtIssuer } from './jwt-issuer.ts';
import { startKubernetes } from './kubernetes-stand-in.ts';

/** A mount whose logins get the policy `app`. */
interface LoginSetup {
  /** Bodies by path below the mount. */
  readonly writes: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly standIn?: AsyncDisposable;
  readonly right: string;
  readonly wrong: string;
}

export interface LoginCase {
  setUp(): Promise<LoginSetup>;
  method(mount: string, credential: Credential): AuthMethod;
  readonly name: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** The code for wrong credentials. Those that are `CREDENTIALS_REJECTED` are sent only once. */
  readonly rejectionCode: 'CREDENTIALS_REJECTED' | 'LOGIN_FAILED';
}

export type LoginType = 'userpass' | 'jwt' | 'kubernetes' | 'ldap' | 'radius' | 'okta' | 'github';

const right = ' twö words ';
const passwords = { right, wrong: 'not hers' };
const withPassword = (method: typeof userpass, more = {}): Omit<LoginCase, 'setUp'> => ({
  method: (mount, password) => method({ mount, username: 'ada', password }),
  name: 'ada',
  metadata: { username: 'ada', ...more },
  rejectionCode: 'CREDENTIALS_REJECTED',
});
const policies = ['app'];

export const loginCases: Readonly<Record<LoginType, LoginCase>> = {
  userpass: {
    ...withPassword(userpass),
    setUp: async () => ({ ...passwords, writes: { 'users/ada': { password: right, policies } } }),
  },
  ldap: {
    ...withPassword(ldap),
    async setUp() {
      const standIn = await startLdap(right);
      return { ...passwords, standIn, writes: { config: standIn.config, 'groups/ops': { policies } } };
    },
  },
  radius: {
    ...withPassword(radius, { policies: 'app' }),
    async setUp() {
      const standIn = await startRadius(right);
      return { ...passwords, standIn, writes: { config: standIn.config, 'users/ada': { policies } } };
    },
  },
  okta: {
    ...withPassword(okta, { policies: 'app' }),
    async setUp() {
      const standIn = await startOkta(right);
      return {
        ...passwords,
        standIn,
        writes: { config: standIn.config, 'users/ada': { groups: ['dev'] }, 'groups/dev': { policies } },
      };
    },
  },
  github: {
    method: (mount, token) => github({ mount, token }),
    name: 'ada',
    metadata: { username: 'ada', org: 'acme' },
    rejectionCode: 'LOGIN_FAILED',
    async setUp() {
      const standIn = await startGithub('her-token');
      return {
        right: 'her-token',
        wrong: 'old-token',
        standIn,
        writes: { config: standIn.config, 'map/teams/ops': { value: 'app' } },
      };
    },
  },
  jwt: {
    method: (mount, token) => jwt({ mount, jwt: token }),
    name: 'ada',
    metadata: { role: 'app' },
    rejectionCode: 'LOGIN_FAILED',
    async setUp() {
      const { sign, publicPem } = jwtIssuer();
      const config = { jwt_validation_pubkeys: [publicPem], default_role: 'app' };
      const role = { role_type: 'jwt', user_claim: 'sub', bound_subject: 'ada', policies };
      return {
        right: sign({ sub: 'ada' }),
        wrong: sign({ sub: 'ada', exp: 1_600_000_000 }),
        writes: { config, 'role/app': role },
      };
    },
  },
  kubernetes: {
    method: (mount, jwt) => kubernetes({ mount, role: 'app', jwt }),
    name: 'default-app',
    metadata: {
      role: 'app',
      service_account_name: 'app',
      service_account_namespace: 'default',
      service_account_secret_name: '',
      service_account_uid: 'uid-default-app',
    },
    rejectionCode: 'LOGIN_FAILED',
    async setUp() {
      const standIn = await startKubernetes();
      const role = {
        bound_service_account_names: 'app',
        bound_service_account_namespaces: 'default',
        policies,
      };
      return {
        right: standIn.token(),
        wrong: standIn.token({ name: 'other' }),
        standIn,
        writes: { config: standIn.config, 'role/app': role },
      };
    },
  },
};
