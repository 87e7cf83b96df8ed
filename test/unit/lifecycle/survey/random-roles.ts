import * as fc from 'fast-check';
import { expect } from 'vitest';
import { isVaultError, type VaultClient } from '../../../../src/index.ts';
import { auditCluster, type Finding, surveyCluster } from '../../../../src/lifecycle/survey/index.ts';
import { jwtIssuer } from '../../../support/logins/jwt-issuer.ts';
import { finding } from './findings.ts';

/** An auth method: its configuration, what each role needs, and the body of a login. */
export interface Method {
  readonly type: string;
  readonly config?: object;
  role(name: string): object;
  login(name: string): object;
}

const issuer = jwtIssuer();

export const appRoleMethod: Method = {
  type: 'approle',
  role: role_id => ({ role_id, bind_secret_id: false, secret_id_bound_cidrs: '0.0.0.0/0' }),
  login: role_id => ({ role_id }),
};

export const jwtMethod: Method = {
  type: 'jwt',
  config: { jwt_validation_pubkeys: [issuer.publicPem] },
  role: () => ({
    role_type: 'jwt',
    user_claim: 'sub',
    bound_claims_type: 'glob',
    bound_claims: { sub: 'ci-*' },
  }),
  login: role => ({ role, jwt: issuer.sign({ sub: 'ci-1' }) }),
};

const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_261_125);
const hour = 3600;
const span = fc.constantFrom(0, 0, 0, 1, 8, 24, 25, 720, 2000).map(hours => hours * hour);
const draw = <Value>(what: fc.Arbitrary<Value>, numRuns: number, salt = 0): Promise<Value[]> =>
  fc.sample(fc.noBias(what), { numRuns, seed: seed + salt });

const tunes = fc
  .record({
    default_lease_ttl: span,
    max_lease_ttl: span,
    token_type: fc.constantFrom('default-service', 'default-service', 'default-batch', 'service', 'batch'),
  })
  .filter(tune => tune.default_lease_ttl <= (tune.max_lease_ttl || 768 * hour));

const loginRoles = fc
  .record({
    token_ttl: span,
    token_max_ttl: span,
    token_explicit_max_ttl: fc.oneof(fc.constant(0), span),
    token_period: fc.oneof(fc.constant(0), span),
    token_type: fc.constantFrom('default', 'default', 'service', 'batch'),
    token_policies: fc.subarray(['app', 'ops', 'OPS', 'Fence', 'missing'], { maxLength: 2 }),
  })
  .filter(role => role.token_ttl <= (role.token_max_ttl || role.token_ttl))
  .filter(role => role.token_type !== 'batch' || role.token_period === 0);

const names = fc.subarray(['app', 'ops', 'OPS', 'missing'], { maxLength: 1 });
const globs = fc.subarray(['*', '**', 'O*', '*p*s', 'a*'], { maxLength: 1 });
const tokenRoles = fc.record({
  allowed_policies: names,
  allowed_policies_glob: globs,
  disallowed_policies: names,
  disallowed_policies_glob: fc.oneof(fc.constant([]), globs),
  token_period: span,
  token_explicit_max_ttl: span,
  renewable: fc.boolean(),
  token_type: fc.constantFrom('service', 'default-service'),
});

/** `ops` is privileged, and `fence` denies those privileges. */
export async function writePolicies(root: VaultClient): Promise<void> {
  for (const [name, path, capability] of [
    ['app', 'secret/data/app', 'read'],
    ['ops', 'sys/policies/acl/*', 'update'],
    ['fence', 'sys/policies/acl/*', 'deny'],
    ['caller', 'auth/token/create/*', 'update'],
    ['spare', 'secret/data/spare', 'read'],
  ] as const)
    await root.sys.policies.write(name, `path "${path}" { capabilities = ["${capability}"] }`);
}

/** Draws ten roles for each mount, logs in and renews, and compares with the verdict. Then does so again after the fix. */
export async function compareLoginRoles(root: VaultClient, method: Method, mounts: number): Promise<void> {
  const { type } = method;
  const id = type === 'approle' ? 'APR-4' : 'AUT-3';
  const roles = [];
  for (const [number, tune] of (await draw(tunes, mounts, type.length)).entries()) {
    const mount = `auth/random/${type}-${number}`;
    await root.write(`sys/${mount}`, { type });
    if (method.config) await root.write(`${mount}/config`, method.config);
    for (const [index, fields] of (await draw(loginRoles, 10, 100 * type.length + number)).entries()) {
      const [name, path] = [`r${index}`, `${mount}/${type === 'cert' ? 'certs' : 'role'}/r${index}`];
      const logIn = () => tokenFrom(root.withToken(undefined), `${mount}/login`, method.login(name));
      // Some methods reject a period above the maximum.
      const token_period = Math.min(fields.token_period, 768 * hour);
      // A certificate login cannot be renewed if its role spells a policy with capitals.
      const token_policies = fields.token_policies.map(one => (type === 'cert' ? one.toLowerCase() : one));
      await root.write(path, { ...method.role(name), ...fields, token_period, token_policies });
      roles.push({
        path,
        logIn,
        stored: (await root.read<object>(path)).data,
        about: JSON.stringify({ seed, tune, fields }),
      });
    }
    await root.write(`sys/${mount}/tune`, tune);
  }

  const before = await audit(root, id);
  const measured = [];
  for (const role of roles) {
    const token = await role.logIn();
    const [first, total] = await hoursOf(root, token);
    const renewed = total > first ? `, and ${inWords(total)} if it is renewed` : '';
    const wanted = [
      ...(total > 24 ? [`a token of ${role.path} lasts ${first}h${renewed}`] : []),
      ...((await isPrivileged(root, token)) ? [expect.stringContaining(' grants ')] : []),
    ];
    expect.soft(about(before, role.path), role.about).toEqual(wanted);
    measured.push({ ...role, first, total, faults: wanted.length });
  }
  expect(new Set(measured.map(({ faults }) => faults > 0)).size).toBe(2);

  await sendWrites(root, before);
  expect((await audit(root, id)).evidence.filter(line => line.includes(' lasts '))).toEqual([]);
  for (const { path, logIn, stored, first, total, about } of measured) {
    expect
      .soft(await hoursOf(root, await logIn()), about)
      .toEqual([Math.min(first, 24), Math.min(total, 24)]);
    expect.soft((await root.read(path)).data).toMatchObject({
      ...stored,
      token_explicit_max_ttl: expect.any(Number),
      token_period: expect.any(Number),
    });
  }
}

/** The same for token roles, with a caller that has none of the policies that it requests. */
export async function compareTokenRoles(root: VaultClient, count: number): Promise<void> {
  const caller = root.withToken(
    (await tokenFrom(root, 'auth/token/create', { policies: ['caller'] })).client_token,
  );
  const roles = await draw(tokenRoles, count);
  const grantedBy = async (index: number) => {
    const tokens = new Map<string, Token>();
    for (const policy of ['ops', 'new', 'app', 'missing', 'default']) {
      const body = { policies: [policy], ttl: '9000h' };
      const token = await unless('INVALID_REQUEST', tokenFrom(caller, `auth/token/create/r${index}`, body));
      if (token) tokens.set(policy, token);
    }
    const [policies, [token]] = [[...tokens.keys()], tokens.values()];
    if (token === undefined) return { policies };
    const body = { policies: policies.slice(0, 1), ttl: '9000h', type: 'batch' };
    const batch = await tokenFrom(caller, `auth/token/create/r${index}`, body);
    return { policies, hours: Math.max(batch.lease_duration / hour, ...(await hoursOf(root, token))) };
  };
  for (const [index, role] of roles.entries()) await root.write(`auth/token/roles/r${index}`, role);

  const before = await audit(root, 'TOK-4');
  const measured = [];
  for (const [index, role] of roles.entries()) {
    const { policies, hours } = await grantedBy(index);
    const evidence = about(before, `auth/token/roles/r${index}`).join('\n');
    expect
      .soft(
        [
          /privileges: "ops"/.test(evidence),
          /every policy/.test(evidence),
          hours && /can last (.+)/.exec(evidence)?.[1],
        ],
        JSON.stringify({ seed, role }),
      )
      .toEqual([
        policies.includes('ops'),
        policies.includes('new'),
        hours && hours > 768 ? inWords(hours) : undefined,
      ]);
    measured.push({ policies, hours });
  }
  expect(new Set(measured.map(({ policies }) => policies.includes('ops'))).size).toBe(2);

  await sendWrites(root, before);
  // These surveys do not look up the tokens that the roles have issued.
  expect(await audit(root, 'TOK-4')).toMatchObject({
    result: 'unknown',
    evidence: [expect.stringContaining('lookUpTokens')],
  });
  for (const [index, earlier] of measured.entries()) {
    const { policies, hours = 0 } = await grantedBy(index);
    expect(earlier.policies.filter(name => name !== 'ops' && name !== 'new')).toEqual(
      expect.arrayContaining(policies),
    );
    expect(hours).toBeLessThanOrEqual(Math.min(earlier.hours ?? 0, 768));
  }
}

type Token = NonNullable<Awaited<ReturnType<VaultClient['write']>>['auth']>;

async function tokenFrom(vault: VaultClient, path: string, body: object): Promise<Token> {
  return (await vault.write(path, body)).auth as Token;
}

/** The hours that a token has at first, and with all renewals. */
async function hoursOf(
  root: VaultClient,
  { client_token: token, lease_duration, renewable }: Token,
): Promise<[number, number]> {
  const first = Math.round(lease_duration / hour);
  if (!renewable) return [first, first];
  const renew = async (increment: string): Promise<number> =>
    Math.round((await tokenFrom(root, 'auth/token/renew', { token, increment })).lease_duration / hour);
  // Only a periodic token gets more than it requests.
  if ((await renew('10m')) === 0) return [first, await renew('9000h')];
  const { data } = await root.write<{ explicit_max_ttl: number; role?: string }>('auth/token/lookup', {
    token,
  });
  const limits = data.role
    ? (await root.read<{ token_explicit_max_ttl: number }>(`auth/token/roles/${data.role}`)).data
    : undefined;
  return [
    first,
    (limits?.token_explicit_max_ttl ?? data.explicit_max_ttl) / hour || Number.POSITIVE_INFINITY,
  ];
}

async function isPrivileged(root: VaultClient, { client_token }: Token): Promise<boolean> {
  const writing = root.withToken(client_token).sys.policies.write('spare', '# nothing');
  return (
    (await unless(
      'PERMISSION_DENIED',
      writing.then(() => true),
    )) ?? false
  );
}

function unless<Value>(
  code: 'INVALID_REQUEST' | 'PERMISSION_DENIED',
  work: Promise<Value>,
): Promise<Value | undefined> {
  return work.catch(error => (isVaultError(error, code) ? undefined : Promise.reject(error)));
}

async function audit(root: VaultClient, id: string): Promise<Finding> {
  return finding(auditCluster(await surveyCluster(root, { timeoutMs: 60_000 })), id);
}

/** Sends the writes of a fix, also those in comments, without starting a command line for each. */
async function sendWrites(root: VaultClient, { fix = '' }: Finding): Promise<void> {
  for (const [, path = '', fields = ''] of fix
    .replaceAll("'", '')
    .matchAll(/(?:bao|vault) write (\S+) (.+)/g))
    await root.write(path, Object.fromEntries(fields.split(' ').map(field => field.split('='))));
}

const about = ({ evidence }: Finding, path: string): string[] =>
  evidence.filter(line => line.includes(`${path} `));
const inWords = (hours: number): string => (Number.isFinite(hours) ? `${hours}h` : 'forever');
