/** A role that was created with the field names from before Vault 1.2 is read with both names, and the newer wins. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { sharedNode, unique } from './shared.ts';

let root: VaultClient;
const mounts = { userpass: unique('userpass'), approle: unique('approle'), jwt: unique('jwt') };
const password = 'correct-horse-battery';
const everywhere = ['0.0.0.0/1', '128.0.0.0/1'];
const elsewhere = ['10.0.0.0/8'];

beforeAll(async () => {
  root = (await sharedNode()).root;
  for (const [type, path] of Object.entries(mounts)) await root.sys.auth.enable(path, { type });
});

interface Kind {
  readonly folder: string;
  readonly required?: object;
  /** Returns the TTL of a new token, after using it from this address. */
  logIn(name: string): Promise<number>;
}

async function used(auth: {
  readonly client_token: string;
  readonly lease_duration: number;
}): Promise<number> {
  await root.withToken(auth.client_token).auth.token.lookupSelf();
  return auth.lease_duration;
}

const kinds = {
  'token role': {
    folder: 'auth/token/roles',
    logIn: async role => used(await root.auth.token.create({ policies: ['default'], ttl: 9000 }, { role })),
  },
  user: {
    folder: `auth/${mounts.userpass}/users`,
    required: { password },
    async logIn(name) {
      const { auth } = await root
        .withToken(undefined)
        .write(`auth/${mounts.userpass}/login/${name}`, { password });
      return await used(auth as NonNullable<typeof auth>);
    },
  },
} satisfies Record<string, Kind>;

describe.each([
  { kind: 'token role', field: 'explicit_max_ttl', value: 900, tighter: 60, ttl: 900 },
  { kind: 'token role', field: 'bound_cidrs', value: everywhere, tighter: elsewhere, ttl: 9000 },
  { kind: 'user', field: 'ttl', value: 900, tighter: 60, ttl: 900 },
  { kind: 'user', field: 'max_ttl', value: 900, tighter: 60, ttl: 900 },
  { kind: 'user', field: 'bound_cidrs', value: everywhere, tighter: elsewhere, ttl: 768 * 3600 },
] as const)('a $kind that was created with $field', ({ kind, field, value, tighter, ttl }) => {
  const { folder, required, logIn }: Kind = kinds[kind];

  async function writeBack(change: object): Promise<{ ttl: number; said: readonly string[] }> {
    const name = unique('old');
    await root.write(`${folder}/${name}`, { ...required, [field]: value });
    // A server warns that it ignores the name in the body of a token role.
    const { name: _, ...data } = (await root.read<Record<string, unknown>>(`${folder}/${name}`)).data;
    const warnings = captureWarnings();
    const said = await root.write(`${folder}/${name}`, { ...data, ...change }).then(
      () => [...warnings],
      error => [error.message],
    );
    return { ttl: await logIn(name), said };
  }

  it('rejects a write in which only that field is tightened, because logins would be as before', async () => {
    expect(await writeBack({ [field]: tighter })).toEqual({
      ttl,
      said: [expect.stringContaining(`pass only "token_${field}"`)],
    });
  });

  it('is written back unchanged without a warning', async () => {
    expect(await writeBack({})).toEqual({ ttl, said: [] });
  });
});

it('a JWT role is rejected if only num_uses is tightened', async () => {
  const path = `auth/${mounts.jwt}/role/old`;
  const role = { role_type: 'jwt', user_claim: 'sub', bound_subject: 'app' };
  await root.write(path, { ...role, num_uses: 5 });
  const { num_uses, token_num_uses } = (await root.read<Record<string, number>>(path)).data;
  expect(num_uses).toBe(5);
  await expect(root.write(path, { ...role, token_num_uses, num_uses: 1 })).rejects.toThrow(
    'pass only "token_num_uses"',
  );
});

it.for([{}, { explicit_max_ttl: '0s', bound_cidrs: [] }])(
  'an edited token_ field beside an older one that is zero takes effect without a warning (%j)',
  async zeros => {
    const { roles } = root.auth.token;
    const name = unique('new');
    await roles.write(name, {});
    const warnings = captureWarnings();
    const change = { ...zeros, token_explicit_max_ttl: 60, token_bound_cidrs: everywhere };
    await roles.write(name, { ...(await roles.read(name)), ...change });
    expect(warnings).toEqual([]);
    expect(await kinds['token role'].logIn(name)).toBe(60);
  },
);

it("an AppRole's ttl beside its token_ttl causes one warning", async () => {
  const roles = root.auth.approle(mounts.approle);
  const request = { token_ttl: 900, ttl: 60 };
  const warnings = captureWarnings();
  for (const name of ['one', 'two']) await roles.writeRole(name, request);
  expect(warnings).toEqual([expect.stringContaining('"token_ttl"')]);
  const { secret_id } = await roles.createSecretId('one');
  const auth = await roles.login({ role_id: await roles.readRoleId('one'), secret_id });
  expect(auth.lease_duration).toBe(900);
});

it("the ttl of a new token or secret ID takes effect beside a role's token_ttl, and no warning denies that", async () => {
  const roles = root.auth.approle(mounts.approle);
  await roles.writeRole('app', {});
  await root.auth.token.roles.write(mounts.approle, {});
  const request = { token_ttl: 900, ttl: 60 };
  const tokenRequest = { ...request, policies: ['default'] };
  const warnings = captureWarnings();
  expect((await roles.createSecretId('app', request)).secret_id_ttl).toBe(60);
  for (const options of [{}, { orphan: true }, { role: mounts.approle }])
    expect((await root.auth.token.create(tokenRequest, options)).lease_duration).toBe(60);
  expect(warnings.filter(text => text.includes('"ttl"'))).toEqual([]);
});

it('one address is the same with and without its prefix length', async () => {
  const warnings = captureWarnings();
  const limits = { bound_cidrs: '10.0.0.1/32', token_bound_cidrs: ['10.0.0.1'] };
  await root.write(`${kinds.user.folder}/${unique('one')}`, { password, ...limits });
  expect(warnings).toEqual([]);
});
