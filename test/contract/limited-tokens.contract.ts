import { beforeAll, describe, expect, it } from 'vitest';
import { api } from '../../src/api/index.ts';
import type { VaultClient } from '../../src/client.ts';
import type { AuthInfo, WrapInfo } from '../../src/core/envelope.ts';
import { allowWarnings, captureWarnings } from '../support/process-warnings.ts';
import { failure } from './errors.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

allowWarnings(/specified both/);

const [mount, reader, creator] = [unique('kv'), unique('reader'), unique('creator')];
let subject: ReadySubject;
let root: VaultClient;

beforeAll(async () => {
  subject = await sharedNode();
  ({ root } = subject);
  await root.sys.mounts.enable(mount, { type: 'kv' });
  await root.write(`${mount}/payroll`, { total: '1' });
  await root.sys.policies.write(reader, `path "${mount}/*" { capabilities = ["read"] }`);
  await root.sys.policies.write(creator, 'path "auth/token/create*" { capabilities = ["update"] }');
});

type Create = (vault: VaultClient, request: object, role?: string) => Promise<AuthInfo | null | undefined>;

const pathOf = (role?: string) => (role ? `auth/token/create/${role}` : 'auth/token/create');
const unwrap = async ({ token }: WrapInfo) => (await root.sys.wrapping.unwrap(token)).auth;

const plainWays: [string, Create][] = [
  ['token.create', (vault, request, role) => vault.auth.token.create(request, { role })],
  ['vault.write', async (vault, request, role) => (await vault.write(pathOf(role), request)).auth],
  [
    'api',
    async (vault, request, role_name) => {
      const tokens = api(vault, 'auth/token');
      const created = role_name
        ? tokens.write('create/{role_name}', { ...request, role_name })
        : tokens.write('create', request);
      return (await created).auth as AuthInfo;
    },
  ],
];

const ways: [string, Create][] = [
  ...plainWays,
  [
    'token.createWrapped',
    async (vault, request, role) => unwrap(await vault.auth.token.createWrapped(request, { role, ttl: 60 })),
  ],
  [
    'a wrapped vault.write',
    async (vault, request, role) =>
      unwrap((await vault.write(pathOf(role), request, { wrapTtl: 60 })).wrap_info),
  ],
];

async function mayRead(auth: AuthInfo | null | undefined) {
  const job = root.withToken(auth?.client_token ?? 'none');
  await job.auth.token.lookupSelf();
  return await job.read(`${mount}/payroll`).then(
    () => true,
    error => (error.code === 'PERMISSION_DENIED' ? false : Promise.reject(error)),
  );
}

/** Returns the error of a call, which must not leave a new token. */
async function leavesNoToken(create: () => Promise<unknown>) {
  const before = await root.auth.token.accessors();
  const error = await failure(create());
  await subject.eventually('no new token is left', async () =>
    (await root.auth.token.accessors()).every(accessor => before.includes(accessor)),
  );
  return error;
}

async function tokenRole(settings: object) {
  const role = unique('role');
  await root.auth.token.roles.write(role, settings);
  return role;
}

/** Returns a client whose entity may read the secret. */
async function member() {
  const entity_alias = unique('ada');
  const role = await tokenRole({ allowed_entity_aliases: ['*'], orphan: true });
  const auth = await root.auth.token.create({ policies: [creator], entity_alias }, { role });
  await root.write(`identity/entity/id/${auth.entity_id}`, { policies: [reader] });
  return root.withToken(auth.client_token);
}

describe.for(ways)('%s', ([, create]) => {
  it.for([{ policies: [] }, { policies: [' '] }, { token_policies: [] }, { token_policies: ['default'] }])(
    'rejects %j, which would inherit every policy',
    async request => {
      expect((await leavesNoToken(() => create(root, request))).code).toBe('INVALID_INPUT');
    },
  );

  it('inherits the policies only if the request names none', async () => {
    expect(await mayRead(await create(root, { ttl: '5m' }))).toBe(true);
    expect(await mayRead(await create(root, { policies: ['Default '] }))).toBe(false);
  });

  it("rejects a child that its creator's entity would widen", async () => {
    const ada = await member();
    const { message } = await leavesNoToken(() => create(ada, { policies: ['default'] }));
    expect(message).toContain(`the policies of your entity and its groups (${reader})`);
    await leavesNoToken(() => create(ada, { policies: ['default'], type: 'batch' }));
    expect(await mayRead(await create(ada, {}))).toBe(true);
    const role = await tokenRole({ orphan: true, allowed_policies: ['default'] });
    expect(await mayRead(await create(ada, { policies: ['default'] }, role))).toBe(false);
  });

  it('gives a token the policies of the entity that it asks for', async () => {
    const [role, entity_alias] = [await tokenRole({ allowed_entity_aliases: ['*'] }), unique('bob')];
    const request = { policies: ['default'], entity_alias };
    const first = await create(root, request, role);
    await root.write(`identity/entity/id/${first?.entity_id}`, { policies: [reader] });
    expect(await mayRead(await create(root, request, role))).toBe(true);
  });

  it.for(['explicit_max_ttl', 'period'])('rejects a %s that a renewal would discard', async name => {
    const [without, longer, same] = [
      await tokenRole({}),
      await tokenRole({ [`token_${name}`]: '1h' }),
      await tokenRole({ [`token_${name}`]: '1m' }),
    ];
    const request = { policies: ['default'], [name]: '1m' };
    for (const role of [without, longer])
      expect((await leavesNoToken(() => create(root, request, role))).message).toContain(`"token_${name}"`);

    const kept = root.withToken((await create(root, request, same))?.client_token);
    expect((await kept.auth.token.renewSelf({ increment: '24h' })).lease_duration).toBeLessThanOrEqual(60);
    expect(await create(root, { ...request, renewable: false }, without)).toMatchObject({
      renewable: false,
      lease_duration: 60,
    });
  });

  it("rejects a ttl that the role's period would replace", async () => {
    const role = await tokenRole({ token_period: '24h' });
    expect((await leavesNoToken(() => create(root, { ttl: '5m' }, role))).message).toContain('"ttl"');
    expect(await create(root, { ttl: '48h' }, role)).toMatchObject({ lease_duration: 86_400 });
  });

  it('rejects no_parent for a role that creates children', async () => {
    const [child, orphan] = [await tokenRole({}), await tokenRole({ orphan: true })];
    const request = { policies: ['default'], no_parent: true };
    expect((await leavesNoToken(() => create(root, request, child))).message).toContain('set "orphan"');
    expect(await create(root, request, orphan)).toMatchObject({ orphan: true });
  });
});

describe.for(plainWays)('%s', ([, create]) => {
  it.for([{ policies: ['default'] }, { ttl: '1m' }, { num_uses: 1 }])(
    'revokes the token if a proxy has dropped %j',
    async request => {
      const proxied = subject
        .connect({
          transport: sent =>
            subject.transport(sent.path.endsWith('/token/create') ? { ...sent, body: '{}' } : sent),
        })
        .withToken(subject.rootToken);
      const error = await leavesNoToken(() => create(proxied, request));
      expect(error).toMatchObject({
        code: 'INVALID_REQUEST',
        message: expect.stringContaining('was revoked'),
      });
    },
  );

  it('decides from the response if the token may not read the role', async () => {
    const { client_token } = await root.auth.token.create({ policies: [creator] });
    const request = { explicit_max_ttl: '1m' };
    const [without, same] = [await tokenRole({}), await tokenRole({ token_explicit_max_ttl: '1m' })];
    const { message } = await leavesNoToken(() => create(root.withToken(client_token), request, without));
    expect(message).toContain('was revoked');
    expect(await create(root.withToken(client_token), request, same)).toMatchObject({ lease_duration: 60 });
  });

  it("returns the token for a request that names only a role, and warns of the entity's policies", async () => {
    const [ada, role] = [await member(), await tokenRole({ allowed_policies: ['default'] })];
    const warnings = captureWarnings();
    expect(await mayRead(await create(ada, {}, role))).toBe(true);
    expect(warnings).toEqual([expect.stringContaining('set "orphan" in the role')]);
  });
});

it("an orphan has none of the policies of its creator's entity", async () => {
  const { token } = (await member()).auth;
  const request = { policies: ['default'] };
  expect(await mayRead(await token.create(request, { orphan: true }))).toBe(false);
  expect(await mayRead(await unwrap(await token.createWrapped(request, { orphan: true, ttl: 60 })))).toBe(
    false,
  );
});
