import { expectTypeOf, test } from 'vitest';
import type { AuthInfo, Envelope } from '../../src/core/envelope.ts';
import {
  type AppRoleMethodOptions,
  appRole,
  type CallOf,
  isVaultError,
  type KnownRoute,
  type NotFoundError,
  openSession,
  type ReplyOf,
  type SealStatus,
  type SecretData,
  type Session,
  VaultClient,
  type VaultClientOptions,
  type VaultError,
  type VaultErrorCode,
} from '../../src/index.ts';
import {
  type BootstrapOptions,
  bootstrapCluster,
  migrateSeal,
  type SealMigrationPlan,
} from '../../src/lifecycle/index.ts';
import type { RouteOutsideContract } from '../../src/routes.ts';
import type { CachedSecret, SecretCache } from '../../src/secrets/index.ts';

/*
 * Checked by tsc, never run. Each "@ts-expect-error" is an error of its own when the line below it compiles, so a
 * contract that turns into `any` does not pass.
 */
declare const vault: VaultClient;
declare const cache: SecretCache;

test('each route has its own response type', () => {
  expectTypeOf(vault.request('GET /sys/seal-status')).resolves.toEqualTypeOf<SealStatus>();
  expectTypeOf<ReplyOf<'PUT /sys/seal'>>().toEqualTypeOf<undefined>();
  expectTypeOf<ReplyOf<'GET /sys/key-status'>['data']['term']>().toEqualTypeOf<number>();
  expectTypeOf<ReplyOf<'POST /sys/wrapping/wrap'>>().toEqualTypeOf<Envelope<null>>();
  expectTypeOf<ReplyOf<'GET /sys/storage/raft/snapshot'>>().toEqualTypeOf<ReadableStream<Uint8Array>>();
});

test('no route, request or response has the type "any"', () => {
  expectTypeOf<KnownRoute>().not.toBeAny();
  expectTypeOf<string>().not.toExtend<KnownRoute>();
  expectTypeOf<{ [R in KnownRoute]: 0 extends 1 & ReplyOf<R> ? R : never }[KnownRoute]>().toBeNever();
  expectTypeOf<{ [R in KnownRoute]: 0 extends 1 & CallOf<R> ? R : never }[KnownRoute]>().toBeNever();
});

test('a misspelt route does not compile', () => {
  // @ts-expect-error: seal-state
  void vault.request('GET /sys/seal-state');
  // @ts-expect-error: the method is part of the route
  void vault.request('POST /sys/seal-status');
  // @ts-expect-error: a filled path is no route
  void vault.request('GET /sys/policies/acl/app');
  // @ts-expect-error: lower case
  void vault.request('get /sys/seal-status');
});

test('the type error for an unknown route suggests vault.send', () => {
  expectTypeOf<RouteOutsideContract<'GET /sys/seal-state'>>()
    .toHaveProperty('hint')
    .toEqualTypeOf<'vault.send({ route, params, body }) takes any route'>();
  void vault.send({ route: 'GET /sys/seal-state' });
});

test('a misspelt request field or option does not compile', () => {
  // @ts-expect-error: secret_share
  void vault.request('PUT /sys/init', { body: { secret_share: 5, secret_threshold: 3 } });
  // @ts-expect-error: a number, not a text
  void vault.request('PUT /sys/init', { body: { secret_shares: '5', secret_threshold: 3 } });
  // @ts-expect-error: camelCase is ours, not Vault's
  void vault.sys.init({ secretShares: 5, secretThreshold: 3 });
  // @ts-expect-error: token_policy
  void vault.auth.approle().writeRole('app', { token_policy: ['app'] });
  // @ts-expect-error: standbyOk
  void vault.sys.health({ query: { standbyOk: true } });
  // @ts-expect-error: timeout
  void vault.sys.sealStatus({ timeout: 5 });
  // @ts-expect-error: leader_address
  void vault.raft.join({ leader_address: 'https://node1:8200' });
});

test('required params and bodies are enforced, and unexpected ones are rejected', () => {
  // @ts-expect-error: no body
  void vault.request('POST /auth/token/lookup', {});
  // @ts-expect-error: no params
  void vault.request('GET /sys/policies/acl/{+name}');
  // @ts-expect-error: the wrong param
  void vault.request('GET /sys/policies/acl/{+name}', { params: { policy: 'app' } });
  // @ts-expect-error: one of two params
  void vault.request('GET /{+kv2}/data/{+path}', { params: { kv2: 'secret' } });
  // @ts-expect-error: a body where there is none
  void vault.request('GET /sys/seal-status', { body: {} });
  // @ts-expect-error: a stream must be requested explicitly
  void vault.request('GET /sys/storage/raft/snapshot', {});
  void vault.request('GET /sys/storage/raft/snapshot', { expect: 'stream' });
  void vault.request('GET /sys/policies/acl/{+name}', { params: { name: 'app' } });
  void vault.request('GET /sys/seal-status', { timeoutMs: 5, headers: {}, signal: undefined });
});

test('a misspelt method does not compile', () => {
  // @ts-expect-error: sealState
  void vault.sys.sealState();
  // @ts-expect-error: remove
  void vault.raft.remove('node1');
  // @ts-expect-error: kv2
  void vault.kv2('secret');
  // @ts-expect-error: fetch
  void vault.kv('secret').fetch('app');
  // @ts-expect-error: a secret is forgotten where it is read, by `cache.kv('secret')`
  void cache.forget('secret/app');
});

test('optional fields accept undefined, such as an unset environment variable', () => {
  const text = process.env['ANY'];
  const count = text === undefined ? undefined : Number(text);
  const client = new VaultClient({ address: '', token: text, namespace: text, retry: { attempts: count } });
  void client.kv('secret').read('app', { version: count, signal: undefined });
  void client.kv('secret').write('app', {}, { cas: count });
  void client.kv('secret').writeConfig({ max_versions: count, delete_version_after: 3600 });
  void client.auth.token.create({ ttl: text }, { role: text });
  void client.request('GET /{+kv2}/data/{+path}', { params: { kv2: '', path: '' }, query: undefined });
  void openSession(client, appRole({ roleId: '', mount: text }), { identity: text, increment: text });
  void bootstrapCluster([], { init: { secret_shares: count }, onKeys: () => {} }, { token: text });
});

test('Session defaults to the VaultClient type', () => {
  const opening: Promise<Session> = openSession(vault, appRole({ roleId: 'r', secretId: 's' }));
  expectTypeOf(opening).resolves.toHaveProperty('vault').toEqualTypeOf<VaultClient>();
});

test('AppRole credentials are accepted in snake_case and in camelCase', () => {
  const approle = vault.auth.approle();
  void appRole({ role_id: 'r', secret_id: () => 's', mount: 'machines' });
  void approle.login({ role_id: 'r', secret_id: 's' });
  void approle.login({ roleId: 'r', secretId: 's' });
  const options: AppRoleMethodOptions = { roleId: 'r' };
  void appRole(options);
  // @ts-expect-error: a role_id is needed
  void appRole({ secretId: 's' });
  // @ts-expect-error: a login that is made once takes no function
  void approle.login({ roleId: 'r', secretId: () => 's' });
  // @ts-expect-error: secretID
  void appRole({ roleId: 'r', secretID: 's' });
});

test('isVaultError narrows the error type by its code', () => {
  const error: unknown = undefined;
  if (isVaultError(error, 'NOT_FOUND')) {
    expectTypeOf(error).toExtend<NotFoundError>();
    expectTypeOf(error.status).toBeNumber();
  }
  if (isVaultError(error, 'INVALID_INPUT')) expectTypeOf(error.where).toBeString();
  if (isVaultError(error, 'QUORUM_AT_RISK'))
    expectTypeOf(error.plan.refusals).toEqualTypeOf<readonly string[]>();
  // Procedures throw it too, without a request of their own.
  if (isVaultError(error, 'SEALED')) expectTypeOf(error.status).toEqualTypeOf<number | undefined>();
  if (isVaultError(error, 'INVALID_INPUT'))
    expectTypeOf(error.fields?.[0]?.field).toEqualTypeOf<string | undefined>();
  if (isVaultError(error, 'NOT_CONVERGED'))
    expectTypeOf(error.left?.[0]?.path).toEqualTypeOf<string | undefined>();
  if (isVaultError(error)) {
    expectTypeOf(error).toExtend<VaultError>();
    expectTypeOf(error.code).toEqualTypeOf<VaultErrorCode>();
    // Not every error comes from a request.
    expectTypeOf(error.unsent).toEqualTypeOf<boolean | undefined>();
    expectTypeOf(error.status).toEqualTypeOf<number | undefined>();
    expectTypeOf(error.errors).toExtend<readonly string[] | undefined>();
    expectTypeOf(error.route).toEqualTypeOf<string | undefined>();
    expectTypeOf(error.node).toEqualTypeOf<string | undefined>();
    expectTypeOf(error.attempts).toEqualTypeOf<number | undefined>();
    if ('status' in error) {
      expectTypeOf(error.requestId).toEqualTypeOf<string | undefined>();
      expectTypeOf(error.warnings).toExtend<readonly string[] | undefined>();
      expectTypeOf(error.retryAfterMs).toEqualTypeOf<number | undefined>();
    }
    switch (error.code) {
      case 'PERMISSION_DENIED':
        expectTypeOf(error.errors).toEqualTypeOf<readonly string[]>();
    }
  }
});

test('sys.mounts.readTune types default_lease_ttl as a number', () => {
  expectTypeOf(vault.sys.mounts.readTune('secret'))
    .resolves.toHaveProperty('default_lease_ttl')
    .toEqualTypeOf<number>();
});

test('kv get() returns data that is never null', async () => {
  const { data } = await vault.kv('secret').get<{ password: string }>('app/db');
  expectTypeOf(data.password).toBeString();
  expectTypeOf(vault.kv('secret').get('app')).resolves.toHaveProperty('data').toEqualTypeOf<SecretData>();
});

test('fields that the server may omit are optional or nullable', () => {
  expectTypeOf<AuthInfo['metadata']>().toEqualTypeOf<Readonly<Record<string, string>> | null>();
  expectTypeOf<SealStatus['cluster_id']>().toEqualTypeOf<string | undefined>();
  // Deleted versions have no data.
  expectTypeOf(vault.kv('secret').read<{ password: string }>('app'))
    .resolves.toHaveProperty('data')
    .toEqualTypeOf<{ password: string } | null>();
  expectTypeOf(vault.kv('secret').read('app')).resolves.toHaveProperty('data').toBeNullable();
  // An interface has no index signature, and is a shape for a secret all the same.
  interface Login {
    readonly password: string;
  }
  expectTypeOf(vault.kv('secret').read<Login>('app'))
    .resolves.toHaveProperty('data')
    .toEqualTypeOf<Login | null>();
  expectTypeOf(vault.kv1('old').read<Login>('app')).resolves.toEqualTypeOf<Login>();
  const login: Login = { password: '' };
  void vault.kv('secret').write('app', login);
  void vault.kv1('old').write('app', login);
  // @ts-expect-error: a secret is not an array
  void vault.kv('secret').write('app', [login]);
  // @ts-expect-error: a secret is not a string
  void vault.kv('secret').write('app', 'password');
  // @ts-expect-error: a secret is not a byte array
  void vault.kv('secret').write('app', new Uint8Array(1));
  expectTypeOf(cache.kv('secret').read<Login>('app')).resolves.toEqualTypeOf<CachedSecret<Login>>();
  // The type is also inferred from the fallback, or from a function that returns it.
  const fallback = (): Promise<Login> => Promise.resolve({ password: '' });
  expectTypeOf(cache.kv('secret').read('app', { fallback })).resolves.toEqualTypeOf<CachedSecret<Login>>();
  expectTypeOf(cache.kv1('old').read('app', { fallback: { port: 1 } })).resolves.toEqualTypeOf<
    CachedSecret<{ port: number }>
  >();
  // @ts-expect-error: several lists of options at once
  void vault.sys.seal({}, {});
  // Autopilot may be switched off.
  expectTypeOf(vault.raft.autopilot.state()).resolves.toBeNullable();
});

test('types that are derived from a signature work as the exported ones, and take what calls take', () => {
  type Options = ConstructorParameters<typeof VaultClient>[0];
  type Plan = Parameters<typeof migrateSeal>[1];
  void ((options: Options): VaultClientOptions => options);
  void ((options: VaultClientOptions): Options => options);
  void ({ address: '', headers: () => ({ 'X-Team': 'a' }) } satisfies Options);
  // @ts-expect-error A header is no number.
  void ({ address: '', headers: { 'X-Team': 1 } } satisfies Options);
  void ((plan: Plan): SealMigrationPlan => plan);
  void ((plan: SealMigrationPlan): Plan => plan);
  void ((plan: Plan, ...given: Parameters<SealMigrationPlan['restart']>) => plan.restart(...given));
  void ((({ address }) => void new URL(address)) satisfies Plan['restart']);
  new VaultClient({ address: 'https://vault.invalid', headers: () => ({}) });
  void migrateSeal([], {
    backup: false,
    from: 'shamir',
    to: 'transit',
    shares: [],
    restart: ({ address }) => void expectTypeOf(address).toBeString(),
  });
});

test('the progress of a bootstrap fits a structured logger', () => {
  expectTypeOf<(fields: Record<string, unknown>) => void>().toExtend<BootstrapOptions['onProgress']>();
});
