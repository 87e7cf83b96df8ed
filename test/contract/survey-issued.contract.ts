// @module-tag heavy

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import {
  type AuditOptions,
  auditCluster,
  type BootstrapPlan,
  bootstrapCluster,
  listBackups,
  rekeyCluster,
  surveyCluster,
  surveyPolicy,
  takeBackup,
} from '../../src/lifecycle/index.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { finding } from '../unit/lifecycle/survey/findings.ts';
import { appRoleMethod, jwtMethod } from '../unit/lifecycle/survey/random-roles.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { start, target } from './target.ts';

const thorough = { lookUpTokens: true, timeoutMs: 60_000 };
const allow = (path: string, capability: string) => `path "${path}" { capabilities = ["${capability}"] }\n`;

async function audit(vault: VaultClient, options?: AuditOptions) {
  const findings = auditCluster(await surveyCluster(vault, thorough), options);
  return (id: string) => finding(findings, id);
}

/** Sends the commands of a fix that destroy a secret ID or revoke a token. */
async function replace(vault: VaultClient, { fix = '' }: { fix: string | undefined }): Promise<void> {
  for (const [, path = '', secret_id_accessor] of fix.matchAll(/ write (\S+) secret_id_accessor=(\S+)/g))
    await vault.write(path, { secret_id_accessor });
  for (const [, accessor] of fix.matchAll(/ token revoke -accessor (\S+)/g))
    await vault.write('auth/token/revoke-accessor', { accessor });
}

describe('auditCluster after a role or mount was tightened', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  let surveyor: VaultClient;
  beforeAll(async () => {
    subject = await startReady({ storage: 'inmem' });
    root = subject.connect({ token: subject.rootToken, clock: subject.clock });
    await root.sys.auth.enable('team/apps', { type: 'approle' });
    await root.sys.mounts.enable('kv', { type: 'kv' });
    await root.sys.policies.write('ops', allow('sys/policies/acl/*', 'update'));
    await root.sys.policies.write('all-kv', allow('kv/*', 'read'));
    await root.sys.policies.write(
      'survey',
      surveyPolicy({ lookUpTokens: true, authMethods: await root.sys.auth.list(), namespaces: { shop: {} } }),
    );
    const { auth } = await root.write('auth/token/create', { policies: ['survey'], no_default_policy: true });
    surveyor = root.withToken(auth?.client_token);
  }, 120_000);
  afterAll(() => subject.stop());
  // Disabling the auth method deletes the roles, secret IDs and tokens of the previous test.
  beforeEach(async () => {
    await root.sys.auth.disable('team/apps');
    await root.sys.auth.enable('team/apps', { type: 'approle' });
  });

  async function expectFailureUntilReplaced(id: string, evidence: string, vault = root): Promise<void> {
    const found = (await audit(surveyor))(id);
    expect(found).toMatchObject({ result: 'fail', evidence: [expect.stringContaining(evidence)] });
    expect(found.fix?.split('\n').filter(line => !line.startsWith('#'))).toEqual([]);
    await replace(vault, found);
    expect((await audit(surveyor))(id)).toMatchObject({ result: 'pass' });
  }

  it("reports each existing secret ID that the role's new TTL, use or CIDR limit does not restrict (APR-1, APR-2)", async () => {
    const approle = root.auth.approle('team/apps');
    const elsewhere = ['192.0.2.0/24'];
    for (const [role, id, secretId, correction] of [
      ['ttl', 'APR-1', { num_uses: 5 }, { secret_id_ttl: '1h', secret_id_num_uses: 5 }],
      ['uses', 'APR-2', {}, { secret_id_num_uses: 1 }],
      ['wide', 'APR-2', { token_bound_cidrs: ['0.0.0.0/0'] }, { token_bound_cidrs: elsewhere }],
    ] as const) {
      await approle.writeRole(role, {});
      const { secret_id } = await approle.createSecretId(role, secretId);
      await approle.writeRole(role, correction);
      const credentials = { role_id: await approle.readRoleId(role), secret_id };
      for (const _ of [1, 2]) {
        const { client_token } = await subject.vault.auth.approle('team/apps').login(credentials);
        await root.withToken(client_token).auth.token.lookupSelf();
      }
      expect(JSON.stringify(await surveyCluster(surveyor, thorough)).includes(secret_id)).toBe(false);
      await expectFailureUntilReplaced(id, `auth/team/apps/role/${role} `);
    }
  });

  it("does not report an existing secret ID that the role's new CIDRs also restrict (APR-2)", async () => {
    const approle = root.auth.approle('team/apps');
    for (const field of ['secret_id_bound_cidrs', 'token_bound_cidrs']) {
      await approle.writeRole(field, { role_id: field });
      const { secret_id } = await approle.createSecretId(field);
      await approle.writeRole(field, { [field]: ['192.0.2.0/24'] });
      const using = subject.vault.auth
        .approle('team/apps')
        .login({ role_id: field, secret_id })
        .then(({ client_token }) => root.withToken(client_token).auth.token.lookupSelf());
      await expect(using).rejects.toThrow(/CIDR|permission denied/);
    }
    expect((await audit(surveyor))('APR-2').result).toBe('pass');
  });

  it('reports the AppRole token lifetime check (APR-4) as "unknown" if tokens were issued and the survey did not look them up', async () => {
    const surveyBy = async (policy: string) => {
      await root.sys.policies.write('brief', policy);
      const { client_token } = await root.auth.token.create({ policies: ['brief'], ttl: '10m' });
      const survey = await surveyCluster(root.withToken(client_token), { timeoutMs: 60_000 });
      return [
        finding(auditCluster(survey), 'APR-4').result,
        JSON.stringify(survey.unseen).includes('leases/lookup'),
      ];
    };
    const policy = surveyPolicy({ authMethods: await root.sys.auth.list() });
    const role = { role_id: 'web', bind_secret_id: false, secret_id_bound_cidrs: '127.0.0.1/32' };
    await root.write('auth/team/apps/role/web', { ...role, token_ttl: '1h', token_max_ttl: '4h' });
    expect(await surveyBy(policy)).toEqual(['pass', false]);
    expect(await surveyBy(policy.replace(/.*leases\/lookup.*/, ''))).toEqual(['unknown', false]);
    await subject.vault.write('auth/team/apps/login', { role_id: 'web' });
    expect(await surveyBy(policy)).toEqual(['unknown', false]);
  });

  it('omits a secret ID that is destroyed during the survey, instead of failing', async () => {
    const approle = root.auth.approle('team/apps');
    await approle.writeRole('web', { secret_id_ttl: '1h' });
    const { secret_id_accessor } = await approle.createSecretId('web');
    const vault = subject.connect({
      token: subject.rootToken,
      async transport(request) {
        if (request.path.endsWith('secret-id-accessor/lookup'))
          await approle.destroySecretIdAccessor('web', secret_id_accessor);
        return await subject.transport(request);
      },
    });
    expect((await surveyCluster(vault, thorough)).settings.value?.secretIds).toEqual([]);
  });

  it.each([
    ['APR-4', 'auth/team/apps', appRoleMethod],
    ['AUT-3', 'auth/ci', jwtMethod],
  ])(
    'reports each token from an earlier login that keeps a longer TTL or wider policies (%s, POL-3)',
    async (id, mount, method) => {
      if (method.config) {
        await root.write(`sys/${mount}`, { type: method.type });
        await root.write(`${mount}/config`, method.config);
      }
      const logInAndCorrect = async (name: string, before: object, after?: object) => {
        const path = `${mount}/role/${name}`;
        await root.write(path, { ...method.role(name), ...before });
        const { auth } = await subject.vault.write(`${mount}/login`, method.login(name));
        await (after ? root.write(path, { ...method.role(name), ...after }) : root.delete(path));
        return auth?.client_token;
      };
      const hoursAfterRenewal = async (token?: string) => {
        const { auth } = await root.write('auth/token/renew', { token, increment: '99h' });
        return Math.round((auth?.lease_duration ?? 0) / 3600);
      };
      const [hour, short] = [{ token_ttl: '1h' }, { token_ttl: '1h', token_max_ttl: '2h' }];
      const capped = await logInAndCorrect('capped', hour, { token_explicit_max_ttl: '24h' });
      const lowered = await logInAndCorrect('lowered', hour, short);
      await logInAndCorrect('periodic', hour, { token_period: '1h', token_explicit_max_ttl: '24h' });
      await logInAndCorrect('long', { token_ttl: '48h' }, short);
      await logInAndCorrect('deleted', { token_ttl: '48h' });
      await logInAndCorrect('ops', { ...short, token_policies: 'ops' }, { token_policies: 'other' });
      await logInAndCorrect('reader', { ...short, token_policies: 'all-kv' }, { token_policies: 'other' });

      const found = await audit(surveyor);
      const problems = (check: string) =>
        found(check)
          .evidence.map(line => line.split('/role/')[1])
          .sort();
      expect(problems(id)).toEqual([
        'capped stays valid for up to 768h',
        'deleted stays valid for up to 48h',
        'long stays valid for up to 48h',
        expect.stringContaining('ops has "default", "ops"'),
        'periodic can be renewed forever',
      ]);
      expect(problems('POL-3')).toEqual(['reader can read all of kv/']);
      expect([await hoursAfterRenewal(capped), await hoursAfterRenewal(lowered)]).toEqual([99, 2]);

      for (const check of [id, 'POL-3']) await replace(root, found(check));
      const fixed = await audit(surveyor);
      expect([fixed(id).result, fixed('POL-3').result]).toEqual(['pass', 'pass']);
    },
  );

  it('reports a token as renewable forever if its role became periodic after the login (TOK-3)', async () => {
    const role = { role_id: 'web', bind_secret_id: false, secret_id_bound_cidrs: '0.0.0.0/0' };
    await root.write('auth/team/apps/role/web', role);
    await subject.vault.write('auth/team/apps/login', { role_id: 'web' });
    const later = async () => {
      const survey = { ...(await surveyCluster(surveyor, thorough)), at: '2999-01-01T00:00:00Z' };
      return finding(auditCluster(survey), 'TOK-3').result;
    };
    expect(await later()).toBe('pass');
    await root.write('auth/team/apps/role/web', { token_period: '1h' });
    expect(await later()).toBe('fail');
  });

  it('reports each existing token from auth/token/create that keeps a longer TTL or wider policies (TOK-4, AUT-2)', async () => {
    await root.write('auth/token/roles/ci', { allowed_policies: 'ops', token_type: 'service' });
    await root.write('auth/token/create/ci', { policies: ['ops'] });
    await root.write('auth/token/roles/ci', { allowed_policies: 'other' });
    await expectFailureUntilReplaced('TOK-4', '"ops"');
    for (const [id, path] of [
      ['TOK-4', 'auth/token/create/ci'],
      ['AUT-2', 'auth/token/create'],
    ] as const) {
      await root.write('sys/auth/token/tune', { max_lease_ttl: '9000h' });
      await root.write(path, { policies: ['other'], ttl: '8000h' });
      await root.write('sys/auth/token/tune', { max_lease_ttl: '768h' });
      await expectFailureUntilReplaced(id, 'up to 8000h');
    }
  });

  if (target().line.startsWith('openbao'))
    it('also reports existing secret IDs and tokens inside a namespace', async () => {
      await root.write('sys/namespaces/shop');
      const shop = root.withNamespace('shop');
      await shop.sys.auth.enable('approle', { type: 'approle' });
      await shop.auth.approle().writeRole('Web', { role_id: 'web', token_ttl: '1h' });
      const { secret_id } = await shop.auth.approle().createSecretId('Web');
      await shop.withToken(undefined).auth.approle().login({ role_id: 'web', secret_id });
      await shop.auth.approle().writeRole('Web', { secret_id_ttl: '1h', token_explicit_max_ttl: '2h' });
      await expectFailureUntilReplaced('APR-1', 'namespace shop/: ', shop);
      await expectFailureUntilReplaced('APR-4', 'up to 768h', shop);
    });
});

it('auditCluster fails its backup check (BKP-1) after a rekey until a new backup is taken', {
  timeout: 120_000,
}, async () => {
  const subject = await startReady();
  try {
    const root = subject.connect({ token: subject.rootToken, clock: subject.clock });
    const clientWith = async (name: string, policy: string) => {
      await root.sys.policies.write(name, policy);
      return root.withToken((await root.write('auth/token/create', { policies: [name] })).auth?.client_token);
    };
    const policy = surveyPolicy({ lookUpTokens: true });
    const withoutSnapshot = await clientWith('narrow', policy);
    const surveyor = await clientWith('survey', policy + allow('sys/storage/raft/snapshot', 'read'));
    const store = new MemoryStore();
    const results = async () => {
      const backups = await listBackups(store);
      return [
        (await audit(surveyor, { backups }))('BKP-1').result,
        (await audit(withoutSnapshot, { backups }))('BKP-1').result,
      ];
    };
    let shares = subject.unsealKeys;
    const rekey = (secret_shares: number) =>
      rekeyCluster(root, {
        backup: false,
        secret_shares,
        secret_threshold: 2,
        shares,
        onKeys({ keys = [] }) {
          shares = keys;
        },
      });

    await takeBackup(root, store);
    expect(await results()).toEqual(['pass', 'unknown']);
    await rekey(3);
    expect(await results()).toEqual(['fail', 'unknown']);
    await takeBackup(root, store);
    expect(await results()).toEqual(['pass', 'unknown']);
    await rekey(4);
    expect(await results()).toEqual(['fail', 'fail']);
  } finally {
    await subject.stop();
  }
});

it('auditCluster exempts the break-glass AppRole role from its TTL and CIDR checks until the role gets another policy', {
  timeout: 120_000,
}, async () => {
  const subject = await start();
  try {
    const vault = subject.connect({ clock: subject.clock });
    const nodes = subject.nodes.map(({ id }) => ({ id, vault }));
    const delivered: Record<string, { role_id: string; secret_id: string }> = {};
    const logIn = async (role: string, mount = 'approle') =>
      vault.withToken(
        (await vault.auth.approle(mount).login(delivered[role] ?? { role_id: '' })).client_token,
      );
    const plan: BootstrapPlan = {
      init: { secret_shares: 5, secret_threshold: 3 },
      onKeys() {},
      mounts: { secret: { type: 'kv-v2' } },
      policies: {
        admin: 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }',
        app: allow('secret/data/app/*', 'read'),
      },
      appRoles: { approle: { admin: { token_policies: ['admin'] }, app: { token_policies: ['app'] } } },
      emergencyLogin: true,
      deliver({ role, role_id, secret_id }) {
        delivered[role] = { role_id, secret_id };
      },
      admin: () => logIn('admin'),
    };
    await bootstrapCluster(nodes, plan);
    await logIn('emergency', 'emergency');

    let admin = await logIn('admin');
    const options = { adminPolicies: ['admin'] };
    const open = async () =>
      auditCluster(await surveyCluster(admin, thorough), options).filter(
        ({ id, result }) => /^(?:APR|AUT|TOK|POL|MNT|SEAL)-/.test(id) && result !== 'pass',
      );
    expect((await open()).map(({ id }) => id)).toEqual(['APR-1', 'APR-2', 'APR-4']);

    const limits = {
      secret_id_ttl: '720h',
      secret_id_bound_cidrs: ['127.0.0.0/8'],
      token_explicit_max_ttl: '8h',
    };
    for (const role of ['admin', 'app']) await admin.auth.approle().writeRole(role, limits);
    const older = await open();
    expect(older.map(({ id }) => id)).toEqual(['APR-1', 'APR-4']);

    const { secret_id } = await admin.auth.approle().createSecretId('admin');
    delivered['admin'] = { role_id: await admin.auth.approle().readRoleId('admin'), secret_id };
    admin = await logIn('admin');
    for (const found of older) await replace(admin, found);
    expect(await open()).toEqual([]);
    await logIn('emergency', 'emergency');

    await admin.auth.approle('emergency').writeRole('emergency', {
      token_policies: ['emergency-generate-root', 'app'],
    });
    expect((await open()).map(({ id }) => id)).toEqual(['APR-1', 'APR-2', 'APR-4']);
  } finally {
    await subject.stop();
  }
});
