/** Calls that leave a credential in another state than their caller expects. Each state is proved by a login. */
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { database, identity } from '../../src/engines/index.ts';
import { appRole, openSession, type Secret, type VaultClient } from '../../src/index.ts';
import { rotateSecretId } from '../../src/lifecycle/index.ts';
import { LeaseSet } from '../../src/secrets/index.ts';
import { postgresPlugin } from '../servers/postgres-plugin.ts';
import { findPostgres } from '../servers/start-postgres.ts';
import { notRun } from '../support/needs-program.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import * as issue from './credential-ends/credentials.ts';
import { startUsers, type Users } from './database-users.ts';
import { failure, responseError } from './errors.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { target } from './target.ts';

let subject: ReadySubject;
let root: VaultClient;
let site: issue.Site;
let users: Promise<Users> | undefined;

beforeAll(async () => {
  const { flavor } = target();
  const plugin = flavor && (await postgresPlugin(flavor));
  subject = await startReady({ extra: plugin?.extra ?? '' });
  await plugin?.register((await subject.active()).address, subject.rootToken);
  ({ root } = subject);
  site = { root, token: subject.rootToken, nodes: [], users: () => (users ??= startUsers(subject)) };
}, 600_000);
afterAll(async () => {
  await subject?.stop();
  await (await users)?.stop();
});

/** Returns a client whose token has one capability on each of these paths. */
async function clientWith(grants: Record<string, string>, no_default_policy = false): Promise<VaultClient> {
  const name = unique('policy');
  const rules = Object.entries(grants).map(([path, may]) => `path "${path}" { capabilities = ["${may}"] }`);
  await root.sys.policies.write(name, rules.join('\n'));
  const { client_token } = await root.auth.token.create({ policies: [name], ttl: '2h', no_default_policy });
  return root.withToken(client_token);
}

/** Lets the fake's time pass while a call waits. */
const inTime = async <Value>(call: Promise<Value>): Promise<Value> => {
  await subject.eventually('the call has ended', () => Promise.allSettled([call]));
  return await call;
};

function needsDatabase(context: TestContext): void {
  if (target().flavor !== undefined && findPostgres() === undefined) notRun(context, 'PostgreSQL');
}

describe('lease.revoke', () => {
  async function leased(context: TestContext, grants: (path: string) => Record<string, string> = () => ({})) {
    needsDatabase(context);
    const { mount, users } = await issue.databaseRole(site);
    const path = `${mount}/creds/app`;
    const vault = await clientWith({ [path]: 'read', ...grants(path) });
    const events: string[] = [];
    const leases = new LeaseSet(vault, { onEvent: ({ type }) => void events.push(type) });
    context.onTestFinished(() => leases.close());
    const user = await leases.issue<{ username: string; password: string }>(path);
    const { data } = user;
    return { vault, leases, user, events, warnings: captureWarnings(), logsIn: () => users.canLogIn(data) };
  }

  const mayRevoke = () => ({ 'sys/leases/revoke': 'update' });
  const mayNotRenew = () => ({ 'sys/leases/renew': 'deny' });

  it.for([
    ['the default policy', () => ({})],
    [
      'a rule for the leases of its role',
      (path: string) => ({ ...mayNotRenew(), [`sys/leases/revoke/${path}/*`]: 'update' }),
    ],
  ] as const)('and close() resolve under %s only when the user is gone', async ([, grants], context) => {
    const [first, second] = [await leased(context, grants), await leased(context, grants)];
    await inTime(first.user.revoke());
    expect([await first.logsIn(), first.events.at(-1)]).toEqual([false, 'revoked']);
    await inTime(second.leases.close());
    expect([await second.logsIn(), second.events.at(-1)]).toEqual([false, 'revoked']);
  });

  it('throws if the token can neither revoke nor shorten the lease, and close() emits revoke-failed', async context => {
    const [first, second] = [await leased(context, mayNotRenew), await leased(context, mayNotRenew)];
    expect((await failure(first.user.revoke())).code).toBe('PERMISSION_DENIED');
    await second.leases.close();
    for (const { logsIn, events } of [first, second])
      expect([await logsIn(), events.at(-1)]).toEqual([true, 'revoke-failed']);
  });

  it('is quiet if it works, and again, even once its token is invalid', async context => {
    const { vault, user, warnings, logsIn } = await leased(context, mayRevoke);
    await user.revoke();
    expect(await logsIn()).toBe(false);
    await user.revoke();
    await vault.auth.token.revokeSelf();
    await user.revoke();
    expect(warnings).toEqual([]);
  });

  it.for([true, false])(
    'after session.close() with revoke: %s, throws only if the user still logs in',
    async (revoke, context) => {
      needsDatabase(context);
      const { mount, users } = await issue.databaseRole(site);
      const [path, policy] = [`${mount}/creds/app`, unique('policy')];
      await root.sys.policies.write(policy, `path "${path}" { capabilities = ["read"] }`);
      const { mount: at, role_id, secret_id } = await issue.secretId(site, { token_policies: [policy] });
      const session = await openSession(
        root.withToken(undefined),
        appRole({ mount: at, role_id, secret_id }),
      );
      const user = await new LeaseSet(session).issue<{ username: string; password: string }>(path);
      const { data } = user;
      await session.close({ revoke });
      expect(
        await user.revoke().then(
          () => true,
          () => false,
        ),
      ).toBe(revoke);
      await subject.eventually(
        'the server has revoked the leases',
        async () => (await users.canLogIn(data)) !== revoke,
      );
    },
  );

  it('does not warn when a set discards credentials that arrive after close()', async context => {
    const { leases, warnings, user } = await leased(context);
    const late = failure(leases.issue(user.leaseId.replace(/\/[^/]+$/, '')));
    await leases.close({ revoke: false });
    expect([(await late).code, warnings]).toEqual(['SESSION_CLOSED', []]);
  });
});

describe('rotateSecretId', () => {
  const reloadFailed = new Error('the reload failed');
  const capabilities = {
    'secret-id': 'update',
    'secret-id/lookup': 'update',
    'secret-id/destroy': 'update',
    'role-id': 'read',
  };
  type Path = keyof typeof capabilities;

  const clientOf = (mount: string, paths: readonly Path[], noDefault?: boolean): Promise<VaultClient> =>
    clientWith(
      Object.fromEntries(paths.map(path => [`auth/${mount}/role/app/${path}`, capabilities[path]])),
      noDefault,
    );

  async function failToStore(vault: VaultClient, mount: string, reads: boolean) {
    let saved = '';
    const store = (secretId: Secret): never => {
      if (reads) saved = secretId.reveal();
      throw reloadFailed;
    };
    const warnings = captureWarnings();
    const error: unknown = await rotateSecretId(vault, { mount, role: 'app', store }).catch(error => error);
    return { saved, error, warnings };
  }

  it('keeps both secret IDs if store reads the secret ID and then throws', async () => {
    const old = await issue.secretId(site);
    const { saved, error, warnings } = await failToStore(root, old.mount, true);
    expect(error).toMatchObject({
      code: 'NOT_CONVERGED',
      message: expect.stringContaining(reloadFailed.message),
    });
    expect([await old.works(), await old.logsIn(saved), warnings]).toEqual([true, true, []]);
  });

  it('rolls back quietly if store throws before it reads the secret ID', async () => {
    const old = await issue.secretId(site);
    const { error, warnings } = await failToStore(root, old.mount, false);
    expect(error).toBe(reloadFailed);
    expect([await old.works(), warnings]).toEqual([true, []]);
    expect(await old.api.listSecretIdAccessors('app')).toEqual([old.accessor]);
  });

  it.for<[string, number, Path[], boolean]>([
    ['may only create secret IDs', 0, ['secret-id'], false],
    ['may only create secret IDs, and lacks the default policy', 0, ['secret-id'], true],
    ['may only create single-use secret IDs', 1, ['secret-id'], false],
    ['may not look up a single-use secret ID', 1, ['secret-id', 'role-id'], false],
  ])('stores nothing and leaves no secret ID behind if the token %s', async ([, uses, paths, noDefault]) => {
    const old = await issue.secretId(site, { secret_id_num_uses: uses });
    const vault = await clientOf(old.mount, paths, noDefault);
    const stored: Secret[] = [];
    const plan = { mount: old.mount, role: 'app', store: (id: Secret) => void stored.push(id) };
    expect((await failure(rotateSecretId(vault, plan))).code).toBe('PERMISSION_DENIED');
    expect(await old.api.listSecretIdAccessors('app')).toEqual([old.accessor]);
    expect([stored.length, await old.works()]).toEqual([0, true]);
  });

  it.for<[string, string, number, Path, boolean]>([
    ['login', 'may read the role ID', 0, 'role-id', false],
    ['login', 'may read the role ID, and lacks the default policy', 0, 'role-id', true],
    ['lookup', 'may not read the role ID of a single-use role', 1, 'secret-id/lookup', false],
    ['lookup', 'may not read the role ID of another role', 0, 'secret-id/lookup', true],
  ])('verifies by %s if the token %s', async ([provedBy, , uses, path, noDefault]) => {
    const { mount, api, logsIn } = await issue.appRole(site, { secret_id_num_uses: uses });
    const vault = await clientOf(mount, ['secret-id', path], noDefault);
    let saved = '';
    const store = (id: Secret): void => {
      saved = id.reveal();
    };
    const rotated = await rotateSecretId(vault, { mount, role: 'app', store });
    expect(await api.listSecretIdAccessors('app')).toEqual([rotated.accessor]);
    expect([rotated.provedBy, await logsIn(saved)]).toEqual([provedBy, true]);
  });
});

describe('entities.write', () => {
  it('rejects a lockout by a login name, or without fields, which would leave the login working', async () => {
    const { api, role_id, secret_id } = await issue.secretId(site);
    const { entity_id: id } = await api.login({ role_id, secret_id });
    const { entities } = identity(root);
    const before = await entities.list();
    for (const call of [
      () => entities.write(role_id, { disabled: true }),
      () => entities.write(role_id, { disabled: true, metadata: { reason: 'left' } }),
      () => entities.write(unique('typo'), { disabled: true }),
      () => entities.delete(role_id),
    ])
      expect((await failure(call)).message).toContain('nobody would be locked out');
    const edited = { ...(await entities.read({ id })), disabled: true };
    expect((await failure(entities.write(edited))).code).toBe('INVALID_INPUT');
    await entities.delete(unique('never'));
    expect(await entities.list()).toEqual(before);
  });

  it.for(['id', 'name'])('quietly disables an existing entity by its %s', async by => {
    const { entities } = identity(root);
    const { entity_id: id, works } = await issue.login(site);
    const warnings = captureWarnings();
    await entities.write(by === 'id' ? { id } : (await entities.read({ id })).name, { disabled: true });
    expect([await works(), warnings]).toEqual([false, []]);
  });

  it.for([{ disabled: false }, { disabled: true, policies: ['staff'] }])(
    'quietly creates an entity with %j',
    async request => {
      const warnings = captureWarnings();
      await identity(root).entities.write(unique('person'), request);
      expect(warnings).toEqual([]);
    },
  );
});

it.for([
  ['service', false],
  ['batch', true],
] as const)('after sys.auth.disable, whether a %s token works is %s', async ([token_type, works]) => {
  const { mount, api, role_id, secret_id } = await issue.secretId(site, { token_type });
  const { client_token } = await api.login({ role_id, secret_id });
  await root.sys.auth.disable(mount);
  expect(await issue.tokenWorks(root, client_token)).toBe(works);
});

it('an engine whose disable failed is said to be half disabled, and to be missing only once it is', async context => {
  needsDatabase(context);
  const { mount, works } = await issue.databaseUser(site);
  const api = database(root, mount);
  const explanation = async (): Promise<string> =>
    (await responseError('UNSUPPORTED_BY_SERVER', api.credentials('app'))).message;
  await api.deleteConnection('db');
  await failure(root.sys.mounts.disable(mount));
  expect([`${mount}/` in (await root.sys.mounts.list()), await works()]).toEqual([true, true]);
  expect(await explanation()).toContain('is being disabled or moved');
  expect(await explanation()).not.toContain('no secrets engine is mounted');

  await root.write(`sys/leases/revoke-force/${mount}`, {});
  await root.sys.mounts.disable(mount);
  expect(await explanation()).toContain('no secrets engine is mounted');
});
