// @module-tag heavy

import { beforeAll, describe, expect, it } from 'vitest';
import type { AppRoleApi } from '../../src/auth/approle.ts';
import type { VaultClient } from '../../src/client.ts';
import { Secret } from '../../src/core/secret.ts';
import { rotateSecretId } from '../../src/lifecycle/credentials/rotate-secret-id.ts';
import { failure, messageLike, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

let subject: ReadySubject;
let root: VaultClient;
let mount: string;
let approle: AppRoleApi;
/** The same API without a token, as a machine has it before it logs in. */
let anonymous: AppRoleApi;
beforeAll(async () => {
  subject = await sharedNode();
  root = subject.root;
  mount = unique('approle');
  await root.sys.auth.enable(mount, { type: 'approle' });
  approle = root.auth.approle(mount);
  anonymous = subject.vault.auth.approle(mount);
});

describe('AppRole roles', () => {
  it('are an empty list on a new mount, and reading a missing role throws NOT_FOUND', async () => {
    expect(await approle.listRoles()).toEqual([]);
    expect((await responseError('NOT_FOUND', approle.readRole('no-such-role'))).errors).toEqual([]);
    expect((await responseError('NOT_FOUND', approle.readRoleId('no-such-role'))).errors).toEqual([]);
    await approle.deleteRole('no-such-role');
  });

  it('are updated field by field, read with TTLs in seconds, listed in lower case and deleted', async () => {
    const role = unique('Role');
    await approle.writeRole(role, { token_policies: ['app'], token_ttl: '20m', token_max_ttl: '1h' });
    await approle.writeRole(role, { secret_id_num_uses: 3, secret_id_ttl: '24h' });
    expect(await approle.readRole(role)).toMatchObject({
      bind_secret_id: true,
      secret_id_num_uses: 3,
      secret_id_ttl: 86400,
      secret_id_bound_cidrs: null,
      token_policies: ['app'],
      token_ttl: 1200,
      token_max_ttl: 3600,
      token_period: 0,
      token_type: 'default',
      local_secret_ids: false,
    });
    expect(await approle.listRoles()).toEqual([role.toLowerCase()]);
    await approle.deleteRole(role);
    expect(await approle.listRoles()).toEqual([]);
  });

  it('have a role_id that can be set', async () => {
    const role = unique('role');
    await approle.writeRole(role, { token_policies: ['app'] });
    expect(await approle.readRoleId(role)).toMatch(/^[0-9a-f-]{36}$/);
    const chosen = unique('my-role-id');
    await approle.writeRoleId(role, chosen);
    expect(await approle.readRoleId(role)).toBe(chosen);
  });

  it('are rejected with SERVER_ERROR if bind_secret_id is false and no other constraint is set', async () => {
    const error = await responseError(
      'SERVER_ERROR',
      approle.writeRole(unique('role'), { bind_secret_id: false }),
    );
    expect(error.name).toBe('ServerError');
    expect(error.message).toMatch(
      messageLike(
        'POST /auth/{+approle}/role/{role}: 500 at least one constraint should be enabled on the role',
      ),
    );
    expect(error.attempts).toBe(4);
  });

  it('are rejected if token_ttl exceeds token_max_ttl', async () => {
    const call = approle.writeRole(unique('role'), { token_ttl: '2h', token_max_ttl: '1h' });
    const error = await responseError('INVALID_REQUEST', call);
    expect(error.message).toMatch(
      messageLike(
        "POST /auth/{+approle}/role/{role}: 400 'token_ttl' cannot be greater than 'token_max_ttl'",
      ),
    );
  });
});

describe('AppRole secret IDs', () => {
  let role: string;
  beforeAll(async () => {
    role = unique('role');
    await approle.writeRole(role, { token_policies: ['app'] });
  });

  it('are created, looked up by value and by accessor, listed and destroyed', async () => {
    expect(await approle.listSecretIdAccessors(role)).toEqual([]);
    const created = await approle.createSecretId(role, {
      metadata: JSON.stringify({ host: 'web-1' }),
      ttl: '1h',
      num_uses: 2,
    });
    expect(created).toMatchObject({ secret_id_ttl: 3600, secret_id_num_uses: 2 });
    const known = {
      secret_id_accessor: created.secret_id_accessor,
      secret_id_num_uses: 2,
      secret_id_ttl: 3600,
      metadata: { host: 'web-1' },
    };
    expect(await approle.lookupSecretId(role, created.secret_id)).toMatchObject(known);
    expect(await approle.lookupSecretIdAccessor(role, created.secret_id_accessor)).toMatchObject(known);
    expect(await approle.listSecretIdAccessors(role)).toEqual([created.secret_id_accessor]);
    await approle.destroySecretId(role, created.secret_id);
    await approle.destroySecretId(role, created.secret_id);
    expect(await approle.listSecretIdAccessors(role)).toEqual([]);
  });

  it('that do not exist are undefined in a lookup, and cannot be destroyed by accessor', async () => {
    const nothing = '00000000-0000-4000-8000-000000000000';
    expect(await approle.lookupSecretId(role, 'canary-unknown-secret-id')).toBeUndefined();
    expect(await approle.lookupSecretIdAccessor(role, nothing)).toBeUndefined();
    const error = await responseError('SERVER_ERROR', approle.destroySecretIdAccessor(role, nothing));
    expect(error.errors[0]).toContain('failed to find accessor entry for secret_id_accessor');
  });

  it('throw UNSUPPORTED_BY_SERVER in a lookup if AppRole is not mounted', async () => {
    const elsewhere = root.auth.approle(unique('approle'));
    await responseError('UNSUPPORTED_BY_SERVER', elsewhere.lookupSecretIdAccessor(role, 'any'));
  });

  it('are destroyed by their accessor', async () => {
    const { secret_id, secret_id_accessor } = await approle.createSecretId(role);
    await approle.destroySecretIdAccessor(role, secret_id_accessor);
    expect(await approle.lookupSecretId(role, secret_id)).toBeUndefined();
  });

  it('cannot be created or listed for an unknown role', async () => {
    const creating = await responseError('NOT_FOUND', approle.createSecretId('no-such-role'));
    expect(creating.message).toMatch(
      messageLike('POST /auth/{+approle}/role/{role}/secret-id: 404 role "no-such-role" does not exist'),
    );
    const listing = await responseError('INVALID_REQUEST', approle.listSecretIdAccessors('no-such-role'));
    expect(listing.errors).toEqual(['role "no-such-role" does not exist']);
  });

  it('can be response-wrapped, with their accessor in wrapped_accessor', async () => {
    const info = await approle.createWrappedSecretId(role, {}, { ttl: '3m' });
    expect(info).toMatchObject({ ttl: 180, creation_path: `auth/${mount}/role/${role}/secret-id` });
    const opened = await subject.vault.sys.wrapping.unwrap<{ secret_id: string; secret_id_accessor: string }>(
      new Secret(info.token),
    );
    expect(opened.data.secret_id_accessor).toBe(info.wrapped_accessor);
    const role_id = await approle.readRoleId(role);
    expect((await anonymous.login({ role_id, secret_id: opened.data.secret_id })).orphan).toBe(true);
  });

  it('can have a custom value, which cannot be registered twice', async () => {
    const secret_id = `canary-secret-id-${unique('chosen')}`;
    const created = await approle.createCustomSecretId(role, { secret_id });
    expect(created.secret_id).toBe(secret_id);
    const role_id = await approle.readRoleId(role);
    expect((await anonymous.login({ role_id, secret_id })).metadata).toMatchObject({ role_name: role });
    const again = await responseError('SERVER_ERROR', approle.createCustomSecretId(role, { secret_id }));
    expect(again.errors[0]).toContain('SecretID is already registered');
  });
});

describe('an AppRole login', () => {
  let role: string;
  let role_id: string;
  beforeAll(async () => {
    role = unique('role');
    await approle.writeRole(role, { token_policies: ['app'], token_ttl: '20m', token_max_ttl: '1h' });
    role_id = await approle.readRoleId(role);
  });

  it('returns a token with the policies and TTL of the role', async () => {
    const { secret_id } = await approle.createSecretId(role, { metadata: '{"host":"web-1"}' });
    const auth = await anonymous.login({ role_id: new Secret(role_id), secret_id: new Secret(secret_id) });
    expect(auth).toMatchObject({
      policies: ['app', 'default'],
      lease_duration: 1200,
      renewable: true,
      token_type: 'service',
      orphan: true,
      metadata: { role_name: role, host: 'web-1' },
    });
    expect(auth.entity_id).toMatch(/^[0-9a-f-]{36}$/);
    const info = await subject.vault.withToken(auth.client_token).auth.token.lookupSelf();
    expect(info).toMatchObject({ path: `auth/${mount}/login`, display_name: mount, creation_ttl: 1200 });
  });

  it('succeeds even if the client has an invalid token', async () => {
    const { secret_id } = await approle.createSecretId(role);
    const vault = subject.vault.withToken('canary-some-old-dead-token');
    expect((await vault.auth.approle(mount).login({ role_id, secret_id })).policies).toContain('app');
  });

  it('throws CREDENTIALS_REJECTED for a wrong role ID or secret ID, with a message that says what to check', async () => {
    const { secret_id } = await approle.createSecretId(role);
    const message = messageLike(
      'POST /auth/{+approle}/login: 400 invalid role or secret ID (check the role ID, and issue a new secret ID if this one is expired or used up; an OpenBao standby also rejects one that it has not replicated yet; five failed logins lock the role)',
    );
    const wrong = { role_id, secret_id: 'canary-wrong-secret-id' };
    const first = await responseError('CREDENTIALS_REJECTED', anonymous.login(wrong));
    expect(first.name).toBe('InvalidRequestError');
    expect(first).toMatchObject({ attempts: 1, retryable: false });
    expect(first.message).toMatch(message);
    const stranger = { role_id: unique('no-such-role-id'), secret_id };
    expect((await responseError('CREDENTIALS_REJECTED', anonymous.login(stranger))).message).toMatch(message);
    const missing = await responseError('INVALID_REQUEST', anonymous.login({ role_id }));
    expect(missing.message).toMatch(messageLike('POST /auth/{+approle}/login: 400 missing secret_id'));
  });

  it('is not sent if a credential is empty or contains white space', async () => {
    const cases: readonly [where: string, credentials: { role_id: string; secret_id: string }][] = [
      ['secret_id', { role_id, secret_id: 'canary-from-a-file\n' }],
      ['role_id', { role_id: ` ${role_id}`, secret_id: 'x' }],
    ];
    for (const [where, credentials] of cases) {
      const error = await failure(anonymous.login(credentials));
      expect(error.message).toBe(`${where}: contains white space; does it include a trailing newline?`);
    }
    const empty = await failure(anonymous.login({ role_id: '', secret_id: 'x' }));
    expect(empty.message).toBe('role_id: must be a non-empty string');
    const none = await failure(anonymous.login({ role_id: undefined as unknown as string }));
    expect(none.message).toBe('role_id: must be a non-empty string');
  });

  it('succeeds only num_uses times with one secret ID', async () => {
    const { secret_id } = await approle.createSecretId(role, { num_uses: 2 });
    await anonymous.login({ role_id, secret_id });
    expect((await approle.lookupSecretId(role, secret_id))?.secret_id_num_uses).toBe(1);
    await anonymous.login({ role_id, secret_id });
    expect(await approle.lookupSecretId(role, secret_id)).toBeUndefined();
    await responseError('CREDENTIALS_REJECTED', anonymous.login({ role_id, secret_id }));
  });

  it('succeeds without a secret ID if the role is bound only to CIDRs', async () => {
    const open = unique('role');
    await approle.writeRole(open, { bind_secret_id: false, token_bound_cidrs: ['127.0.0.0/8'] });
    const auth = await anonymous.login({ role_id: await approle.readRoleId(open) });
    expect(auth.metadata).toMatchObject({ role_name: open });
  });

  it('can return a batch token', async () => {
    const batch = unique('role');
    await approle.writeRole(batch, { token_type: 'batch', token_policies: ['app'], token_ttl: '10m' });
    const batchId = await approle.readRoleId(batch);
    const { secret_id } = await approle.createSecretId(batch);
    const auth = await anonymous.login({ role_id: batchId, secret_id });
    expect(auth).toMatchObject({ token_type: 'batch', accessor: '', renewable: false });
  });

  it('with an expired secret ID is rejected since OpenBao 2.7.1, and still succeeds on other servers', async () => {
    const logIn = async () => {
      const { secret_id } = await approle.createSecretId(role, { ttl: '1s' });
      await subject.passTime(2200);
      return await anonymous.login({ role_id, secret_id }).then(
        () => 'allowed',
        () => 'rejected',
      );
    };
    // Servers delete expired secret IDs once a minute, which can explain one rejection but not two.
    const outcome = (await logIn()) === 'allowed' ? 'allowed' : await logIn();
    expect(outcome).toBe(fact('loginWithExpiredSecretId'));
  });

  it('returns a token that stays valid after the secret ID is destroyed', async () => {
    const { secret_id } = await approle.createSecretId(role);
    const { client_token } = await anonymous.login({ role_id, secret_id });
    await approle.destroySecretId(role, secret_id);
    const own = subject.vault.withToken(client_token);
    expect((await own.auth.token.renewSelf()).lease_duration).toBe(1200);
  });

  it('returns a token that cannot be renewed beyond token_max_ttl', async () => {
    const { secret_id } = await approle.createSecretId(role);
    const { client_token } = await anonymous.login({ role_id, secret_id });
    const renewed = await subject.vault.withToken(client_token).auth.token.renewSelf({ increment: '9h' });
    expect(renewed.lease_duration).toBeLessThanOrEqual(3600);
    expect(renewed.lease_duration).toBeGreaterThan(3500);
  });

  it.each(['token_period', 'token_ttl'])(
    'applies a changed %s at the next renewal, without a warning',
    async field => {
      const name = unique('changed');
      await approle.writeRole(name, { [field]: 1200 });
      const { secret_id } = await approle.createSecretId(name);
      const { client_token } = await anonymous.login({ role_id: await approle.readRoleId(name), secret_id });
      const renew = () => subject.vault.withToken(client_token).write('auth/token/renew-self', {});
      for (const seconds of [600, 2400]) {
        await approle.writeRole(name, { [field]: seconds });
        expect(await renew()).toMatchObject({ auth: { lease_duration: seconds }, warnings: null });
      }
    },
  );

  it('is locked out after five failed logins, even with the correct secret ID', async () => {
    const locked = unique('role');
    await approle.writeRole(locked, { token_policies: ['app'] });
    const lockedId = await approle.readRoleId(locked);
    const { secret_id } = await approle.createSecretId(locked);
    for (let attempt = 0; attempt < 5; attempt++) {
      await responseError(
        'CREDENTIALS_REJECTED',
        anonymous.login({ role_id: lockedId, secret_id: 'canary-wrong-id' }),
      );
    }
    const error = await responseError('PERMISSION_DENIED', anonymous.login({ role_id: lockedId, secret_id }));
    expect(error.errors).toEqual(['permission denied']);
  });

  it.for([{ 'app.name': 'a' }, { 'vault-app': 'a' }, { app: 'a'.repeat(513) }])(
    'validates the metadata of its alias only if it creates that alias (case %#)',
    async invalid => {
      const role = unique('metadata');
      await approle.writeRole(role, { role_id: role });
      const logIn = async (metadata: object) => {
        const path = `auth/${mount}/role/${role}/secret-id`;
        const { data } = await root.write<{ secret_id: string }>(path, {
          metadata: JSON.stringify(metadata),
        });
        return await approle.login({ role_id: role, secret_id: data.secret_id });
      };
      const { errors } = await responseError('SERVER_ERROR', logIn(invalid));
      expect(errors).toEqual([expect.stringMatching(/^invalid alias metadata: /)]);
      await logIn({ app_name: 'a'.repeat(512) });
      await logIn(invalid);
    },
  );

  it.for([
    ['role', { secret_id_bound_cidrs: ['192.0.2.0/24'] }, {}],
    ['secret ID', {}, { cidr_list: ['192.0.2.0/24'] }],
  ] as const)(
    'from an address that the %s excludes spends a use only on Vault',
    async ([, rules, request]) => {
      const role = unique('spent');
      await approle.writeRole(role, { role_id: role, ...rules });
      for (const num_uses of [1, 2]) {
        const { secret_id } = await approle.createSecretId(role, { num_uses, ...request });
        await expect(approle.login({ role_id: role, secret_id })).rejects.toThrow('CIDR');
        const left = (await approle.lookupSecretId(role, secret_id))?.secret_id_num_uses ?? 0;
        expect(left).toBe(num_uses - Number(fact('deniedLoginSpendsUse')));
      }
    },
  );

  it('at a missing mount throws PERMISSION_DENIED', async () => {
    const nowhere = subject.vault.auth.approle(unique('nowhere'));
    await responseError('PERMISSION_DENIED', nowhere.login({ role_id, secret_id: 'x' }));
  });
});

describe('rotateSecretId', () => {
  const elsewhere = ['10.0.0.0/8'];
  it.each([
    ['secret_id_bound_cidrs of the role', { secret_id_bound_cidrs: elsewhere }, {}],
    ['token_bound_cidrs of the role', { token_bound_cidrs: elsewhere }, {}],
    ['cidr_list of the request', {}, { cidr_list: elsewhere }],
    ['token_bound_cidrs of the request', {}, { token_bound_cidrs: elsewhere }],
    ['an unreadable role', { secret_id_bound_cidrs: elsewhere }, {}, 'update only'],
  ])(
    'verifies the new secret ID by lookup, not login, if %s excludes the client IP',
    async (_who, rules, request, capabilities = '') => {
      const role = unique('bound');
      await approle.writeRole(role, { token_policies: ['app'], ...rules });
      let vault = root;
      if (capabilities !== '') {
        const path = `auth/${mount}/role/${role}`;
        const policy = `path "${path}/secret-id*" { capabilities = ["update"] } path "${path}/role-id" { capabilities = ["read"] }`;
        await root.sys.policies.write(role, policy);
        vault = root.withToken((await root.auth.token.create({ policies: [role] })).client_token);
      }
      const stored: string[] = [];
      const store = (secretId: Secret): void => void stored.push(secretId.reveal());
      const rotated = await rotateSecretId(vault, { role, mount, request, store });
      expect(rotated).toMatchObject({ provedBy: 'lookup', oldDestroyed: false });
      expect((await approle.lookupSecretId(role, stored[0] as string))?.secret_id_accessor).toBe(
        rotated.accessor,
      );
      // The rotation attempted no login, so the role is not locked out.
      const login = await failure(
        anonymous.login({ role_id: await approle.readRoleId(role), secret_id: 'canary-wrong-secret-id' }),
      );
      expect(login.code).toBe('CREDENTIALS_REJECTED');
    },
  );

  it("succeeds and reports the old secret ID's accessor if only its last step, destroying that secret ID, fails", async () => {
    const role = unique('kept');
    await approle.writeRole(role, { token_policies: ['app'] });
    const old = await approle.createSecretId(role);
    const stop = new AbortController();
    const rotated = await rotateSecretId(root, {
      role,
      mount,
      old: { secretId: old.secret_id },
      store: id => void (id.reveal() && stop.abort()),
      signal: stop.signal,
    });
    expect(rotated).toMatchObject({
      provedBy: 'login',
      oldDestroyed: false,
      oldAccessor: old.secret_id_accessor,
      problem: expect.stringContaining('secret-id/destroy'),
    });
    await approle.destroySecretIdAccessor(role, rotated.oldAccessor as string);
    expect(await approle.listSecretIdAccessors(role)).toEqual([rotated.accessor]);
  });

  it.for<[string, (id: Secret) => unknown]>([
    ['serializes the Secret', secret_id => JSON.stringify({ secret_id })],
    ['puts it into a template', id => `SECRET_ID=${id}`],
  ])('throws, and leaves only the old secret ID, if store %s before it reveals it', async ([, use]) => {
    const role = unique('stored');
    await approle.writeRole(role, { role_id: role });
    const old = await approle.createSecretId(role);
    const plan = { role, mount, old: { secretId: old.secret_id }, store: (id: Secret) => void use(id) };
    expect((await failure(rotateSecretId(root, plan))).message).toContain('save secretId.reveal()');
    expect(await approle.listSecretIdAccessors(role)).toEqual([old.secret_id_accessor]);
  });

  it('rejects the old secret ID as a plain string instead of { secretId }, and keeps it out of the error', async () => {
    const error = await failure(
      rotateSecretId(root, { role: 'any', mount, old: 'canary-old' as never, store() {} }),
    );
    expect(error.message).toBe('old: must be { secretId } or { accessor }');
  });

  it('destroys the new secret ID if storing it fails', async () => {
    const role = unique('undone');
    await approle.writeRole(role, { token_policies: ['app'] });
    const { secret_id_accessor } = await approle.createSecretId(role);
    const store = (): never => {
      throw new Error('the disk is full');
    };
    const old = { accessor: secret_id_accessor };
    await expect(rotateSecretId(root, { role, mount, old, store })).rejects.toThrow('the disk is full');
    expect(await approle.listSecretIdAccessors(role)).toEqual([secret_id_accessor]);
  });
});
