import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { auditCluster, surveyCluster, surveyPolicy } from '../../../src/lifecycle/survey/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import { type SurveyedServers, startSurveyed } from '../../unit/lifecycle/survey/surveyed-servers.ts';

/** The finding, the fault, the write that causes it, and how it is undone if the finding's `fix` cannot do that. */
type Fault = [id: string, what: string, path: string, body: object, undo?: 'delete'];

const pgpKeys = JSON.parse(
  readFileSync(new URL('../../unit/seal/fixtures/pgp-keys.json', import.meta.url), 'utf8'),
);
const pgpKey: string = pgpKeys.keys['rsa with an encryption subkey'].key;
const role = { secret_id_ttl: '1h', secret_id_num_uses: 1, token_ttl: '1h', token_max_ttl: '2h' };
const allow = (path: string, ...capabilities: string[]): { policy: string } => ({
  policy: `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`,
});
const auditTo = (file_path: string, options = {}): object => ({
  type: 'file',
  options: { file_path, ...options },
});

const faults: readonly Fault[] = [
  ['KEY-4', 'disabled key rotation', 'sys/rotate/config', { enabled: false, interval: '48h' }],
  ['TOK-4', 'a token role for root', 'auth/token/roles/a', { allowed_policies: ['root'] }],
  ['TOK-4', 'a token role for unrestricted orphan tokens', 'auth/token/roles/b', { orphan: true }],
  ['TOK-4', 'a token role for periodic tokens', 'auth/token/roles/c', { token_period: '1h' }],
  [
    'TOK-4',
    'a token role with only disallowed_policies',
    'auth/token/roles/d',
    { disallowed_policies: 'all-kv' },
  ],
  ['AUD-3', 'a raw audit log', 'sys/audit/raw', auditTo('raw.log', { log_raw: 'true' })],
  [
    'AUD-4',
    'unhashed accessors',
    'sys/audit/clear',
    auditTo('clear.log', { hmac_accessor: 'false' }),
    'delete',
  ],
  [
    'AUD-5',
    'an unhashed password',
    'sys/mounts/kv/tune',
    { audit_non_hmac_request_keys: ['password', 'user'] },
  ],
  [
    'AUD-5',
    'an unhashed secret ID',
    'sys/auth/approle/tune',
    { audit_non_hmac_response_keys: ['secret_id'] },
  ],
  ['CFG-2', 'a debug log', 'sys/loggers', { level: 'debug' }],
  ['CFG-5', 'CORS for all origins', 'sys/config/cors', { allowed_origins: '*' }],
  ['POL-1', 'sudo on all paths', 'sys/policies/acl/a', allow('*', 'read', 'sudo'), 'delete'],
  [
    'POL-1',
    'a policy that can rewrite itself',
    'sys/policies/acl/b',
    allow('sys/+/acl/b', 'update'),
    'delete',
  ],
  [
    'POL-3',
    'a role with access to an entire mount',
    'auth/approle/role/a',
    { ...role, token_policies: ['all-kv'] },
    'delete',
  ],
  ['APR-1', 'secret IDs that never expire', 'auth/approle/role/b', { ...role, secret_id_ttl: 0 }],
  ['APR-2', 'secret IDs with unlimited uses', 'auth/approle/role/c', { ...role, secret_id_num_uses: 0 }],
  [
    'APR-3',
    'a role without a secret ID',
    'auth/approle/role/d',
    { ...role, bind_secret_id: false, token_bound_cidrs: ['0.0.0.0/0'] },
  ],
  ['APR-4', 'tokens with a period of a week', 'auth/approle/role/e', { ...role, token_period: '168h' }],
  ['AUT-1', 'passwords without MFA', 'sys/auth/people', { type: 'userpass' }, 'delete'],
  [
    'AUT-1',
    'a disabled user lockout',
    'sys/auth/userpass/tune',
    { user_lockout_config: { lockout_disable: true } },
  ],
  ['AUT-2', 'a publicly listed auth method', 'sys/auth/approle/tune', { listing_visibility: 'unauth' }],
  ['AUT-2', 'a max token TTL of a year', 'sys/auth/approle/tune', { max_lease_ttl: '8760h' }],
  ['MNT-1', 'KV 1 with shell syntax in its name', "sys/mounts/-it's;$(false)", { type: 'kv' }],
  [
    'AUT-2',
    'a default token TTL of a year',
    'sys/auth/approle/tune',
    { default_lease_ttl: '8760h', max_lease_ttl: '8760h' },
  ],
  [
    'AUT-3',
    'JWT tokens with a TTL of a month',
    'auth/ci/jwt/role/a',
    { role_type: 'jwt', user_claim: 'sub', bound_subject: 'a' },
  ],
  ['QTA-1', 'a rate limit for one mount only', 'sys/quotas/rate-limit/global', { rate: 500, path: 'kv/' }],
  ['MNT-1', 'KV 1 mounted as type generic', 'sys/mounts/old', { type: 'generic' }],
  ['MNT-1', 'a deletable transit key', 'transit/keys/a/config', { deletion_allowed: true }],
  ['MNT-1', 'a PKI role for any name', 'pki/roles/a', { allow_any_name: true }],
];

describeOnServers('auditCluster findings for API settings', flavor => {
  let servers: SurveyedServers;
  let root: VaultClient;
  beforeAll(async () => {
    servers = await startSurveyed(flavor, { allowApiAudit: true });
    root = servers.root;
    for (const type of ['approle', 'userpass']) await root.write(`sys/auth/${type}`, { type });
    for (const type of ['transit', 'pki']) await root.write(`sys/mounts/${type}`, { type });
    for (const name of ['one', 'two']) await root.write(`sys/audit/${name}`, auditTo(`${name}.log`));
    await root.write('sys/mounts/kv', { type: 'kv-v2' });
    await root.write('sys/auth/ci/jwt', { type: 'jwt' });
    await root.write('sys/mounts/pki-int', { type: 'pki' });
    await root.write('transit/keys/a');
    await root.write('sys/policies/acl/all-kv', allow('kv/data/*', 'read'));
    await root.write('sys/quotas/rate-limit/global', { rate: 10_000 });
    const { data } = await root.write<{ method_id: string }>('identity/mfa/method/totp', { issuer: 'test' });
    const { accessor } = (await root.read<{ accessor: string }>('sys/auth/userpass')).data;
    await root.write('identity/mfa/login-enforcement/all', {
      mfa_method_ids: [data.method_id],
      auth_method_accessors: [accessor],
    });
  }, 120_000);
  afterAll(() => servers?.cluster.stop());

  async function expectOnly(
    id: string,
    cause: () => Promise<unknown>,
    undo?: () => Promise<unknown>,
  ): Promise<void> {
    const before = await servers.audit();
    expect(finding(before, id)).toMatchObject({ result: 'pass' });
    await cause();
    const after = await servers.audit();
    expect(worsened(before, after)).toEqual([id]);
    await (undo?.() ?? servers.applyFix(finding(after, id)));
    expect(finding(await servers.audit(), id)).toMatchObject({ result: 'pass' });
  }

  for (const [id, what, path, body, undo] of faults) {
    it(`only ${id} reports ${what}${undo ? '' : ', and its fix resolves it'}`, () =>
      expectOnly(id, () => root.write(path, body), undo && (() => root.delete(path))));
  }

  const isVault = flavor.product === 'vault';
  const rekey = isVault ? 'sys/rekey' : 'sys/rotate/root';

  it('the fixes for key rotation (KEY-4) and rate limits (QTA-1) preserve stricter settings', async () => {
    expect((await root.read('sys/rotate/config')).data).toMatchObject({ interval: '48h0m0s' });
    expect((await root.read('sys/quotas/rate-limit/global')).data).toMatchObject({ rate: 500, path: 'kv/' });
  });

  if (!isVault)
    it('only APR-1 reports a role in a namespace, and its fix resolves it there', async () => {
      await root.write('sys/namespaces/shop');
      await root.write('shop/sys/auth/approle', { type: 'approle' });
      await expectOnly('APR-1', () => root.write('shop/auth/approle/role/a', { ...role, secret_id_ttl: 0 }));
    });

  it("only APR-1 reports a secret ID that predates its role's limits, and its fix destroys it", () =>
    expectOnly('APR-1', async () => {
      await root.write('auth/approle/role/older', { ...role, secret_id_ttl: 0 });
      await root.write('auth/approle/role/older/secret-id');
      await root.write('auth/approle/role/older', role);
    }));

  it("only APR-4 reports a token that predates its role's limits, and its fix revokes it", () =>
    expectOnly('APR-4', async () => {
      await root.write('auth/approle/role/older', {
        role_id: 'older',
        token_ttl: '48h',
        token_max_ttl: '48h',
      });
      const { secret_id } = await root.auth.approle().createSecretId('older');
      await root.withToken(undefined).auth.approle().login({ role_id: 'older', secret_id });
      await root.write('auth/approle/role/older', role);
    }));

  it('only KEY-2 reports an abandoned rekey, and its fix resolves it', () =>
    expectOnly('KEY-2', () => root.write(`${rekey}/init`, { secret_shares: 3, secret_threshold: 2 })));

  it('only KEY-2 reports an abandoned root token generation, and its fix resolves it', () =>
    expectOnly('KEY-2', () => root.write(`sys/generate-root${isVault ? '' : '-token'}/attempt`)));

  it('only KEY-1 reports the key backup of a rekey, and its fix resolves it', () =>
    expectOnly('KEY-1', async () => {
      const plan = { secret_shares: 3, secret_threshold: 2, backup: true, pgp_keys: Array(3).fill(pgpKey) };
      const { body } = await root.send({ route: `POST /${rekey}/init`, body: plan });
      const { data, nonce = data.nonce } = body as { data: { nonce: string }; nonce?: string };
      for (const key of servers.keys.slice(0, 2)) await root.write(`${rekey}/update`, { key, nonce });
    }));

  it('TOK-1 reports a second root token, and TOK-2 also reports it if it never expires', async () => {
    const before = await servers.audit();
    await root.write('auth/token/create', { ttl: '1h', display_name: 'short' });
    expect(worsened(before, await servers.audit())).toEqual(['TOK-1']);
    await root.write('auth/token/create', { display_name: 'endless' });
    expect(worsened(before, await servers.audit())).toEqual(['TOK-1', 'TOK-2']);
  });

  it('a token with surveyPolicy can survey everything, and a survey as root adds only the finding TOK-5', async () => {
    const [mounts, authMethods] = [await root.sys.mounts.list(), await root.sys.auth.list()];
    await root.write('sys/policies/acl/survey', {
      policy: surveyPolicy({ lookUpTokens: true, mounts, authMethods, namespaces: { shop: {} } }),
    });
    const { auth } = await root.write('auth/token/create', { policies: ['survey'], no_default_policy: true });
    const survey = await surveyCluster(root.withToken(auth?.client_token), {
      lookUpTokens: true,
      timeoutMs: 60_000,
    });
    expect(survey.unseen).toEqual([]);
    expect(worsened(auditCluster(survey), await servers.audit())).toEqual(['TOK-5']);
  });

  it('only POL-2 reports a rule that was added to the default policy', async () => {
    const path = 'sys/policies/acl/default';
    const { policy } = (await root.read<{ policy: string }>(path)).data;
    await expectOnly(
      'POL-2',
      () => root.write(path, { policy: policy + allow('kv/data/a', 'read').policy }),
      () => root.write(path, { policy }),
    );
  });

  it('only QTA-1 reports a missing rate limit, and its fix resolves it', () =>
    expectOnly('QTA-1', async () => {
      // A request can fail with `500 store is stopped` while another one deletes its quota.
      for (const name of ['global', 'global-2']) await root.delete(`sys/quotas/rate-limit/${name}`);
    }));

  it('only AUD-2 reports a single audit device', () =>
    expectOnly(
      'AUD-2',
      () => root.delete('sys/audit/two'),
      isVault ? undefined : () => root.write('sys/audit/stdout', auditTo('stdout')),
    ));

  it('only AUD-1 reports that there is no audit device', () =>
    expectOnly(
      'AUD-1',
      () => Promise.all(['one', 'stdout'].map(name => root.delete(`sys/audit/${name}`))),
      () => root.write('sys/audit/one', auditTo('one.log')),
    ));
});
