import { describe, expect, it } from 'vitest';
import type {
  AppRoleCredentials,
  BootstrapPlan,
} from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import { failure } from '../../../support/failure.ts';
import { runningServers } from './servers.ts';

const keepRoot = { revokeRootToken: false };
const planOnly = { planOnly: true };
const noLeader = { errors: ['local node not active but active cluster node not found'] };

describe('the delivery of AppRole credentials by bootstrapCluster', () => {
  const register = { path: '/v1/auth/approle/role/app/custom-secret-id' };
  const appRoles = { approle: { app: {} } };

  it.each(['before', 'after-commit'] as const)(
    'creates and delivers exactly one secret_id even if the request that registers it is reset (reset phase: %s)',
    async phase => {
      const { fake, run, root } = runningServers();
      fake.faults.on(register).reset(phase).times(1);
      const delivered: AppRoleCredentials[] = [];
      await run({ appRoles, deliver: credentials => void delivered.push(credentials) });
      expect(delivered).toHaveLength(1);
      expect(await root.auth.approle().lookupSecretId('app', delivered[0]?.secret_id ?? '')).toBeDefined();
      expect(await root.auth.approle().listSecretIdAccessors('app')).toHaveLength(1);
    },
  );

  it.each([
    [403, /permission denied/],
    [500, /role app, which was delivered and does not work yet/],
  ])('fails if registering the secret_id gets status %i', async (status, message) => {
    const { fake, run } = runningServers();
    fake.faults.on(register).respond(status);
    expect((await failure(run({ appRoles, deliver() {} }, { timeoutMs: 1000 }))).message).toMatch(message);
  });

  it('skips a role with bind_secret_id: false', async () => {
    const app = { bind_secret_id: false, token_bound_cidrs: ['10.0.0.0/8'] };
    const plan = { appRoles: { approle: { app } }, deliver: () => expect.unreachable() };
    expect((await runningServers().run(plan)).changes?.map(({ kind }) => kind)).toEqual(['auth', 'role']);
  });
});

describe("a bootstrap plan's AppRole role with local_secret_ids, if reading the role is denied,", () => {
  const path = '/v1/auth/approle/role/app';
  const planOf = (local_secret_ids: boolean, token_ttl = 60): Partial<BootstrapPlan> => ({
    appRoles: { approle: { app: { local_secret_ids, token_ttl } } },
  });

  it('is updated if it exists', async () => {
    const { fake, run, root } = runningServers();
    await run(planOf(true));
    fake.faults.on({ method: 'GET', path }).respond(403).times(1);
    await run(planOf(true, 120));
    expect((await root.auth.approle().readRole('app')).token_ttl).toBe(120);
  });

  it('stops the run if the existing role has a different value for local_secret_ids', async () => {
    const { fake, run } = runningServers();
    await run(planOf(false));
    fake.faults.on({ method: 'GET', path }).respond(403).times(1);
    expect((await failure(run(planOf(true)))).message).toContain('has local_secret_ids: false');
  });
});

describe('a failed write of a bootstrap plan', () => {
  it.each<[string, Partial<BootstrapPlan>]>([
    ['sys/audit/log', { audit: { log: { type: 'file', options: { file_path: 'discard' } } } }],
    ['sys/mounts/kv/tune', { mounts: { kv: { type: 'kv', description: 'shop' } } }],
    ['auth/approle/role/app', { appRoles: { approle: { app: {} } } }],
  ])('fails the run with SERVER_ERROR if %s returns 500', async (path, plan) => {
    const { fake, run, root } = runningServers();
    await root.sys.mounts.enable('kv', { type: 'kv' });
    fake.faults
      .on({ path: `/v1/${path}` })
      .respond(500)
      .times(1);
    expect((await failure(run(plan))).code).toBe('SERVER_ERROR');
  });
});

describe('the audit devices of a bootstrap plan', () => {
  const log = { type: 'file', options: { file_path: 'discard' } };
  const declared = { audit: [{ ...log, path: 'log' }] };

  it('stop the run if one already exists with another type', async () => {
    const error = await failure(runningServers(declared).run({ audit: { log: { type: 'syslog' } } }));
    expect(error.message).toContain('audit device log/ is of type file, not syslog');
  });

  it('cause no conflict with an existing device if the plan only spells out default options', async () => {
    const options = { ...log.options, mode: '0600', format: 'json', hmac_accessor: 'true' };
    expect((await runningServers(declared).run({ audit: { log: { ...log, options } } })).conflicts).toEqual(
      [],
    );
  });

  it("are listed in nextSteps for a manual check if a dry run may not read OpenBao's server configuration", async () => {
    const { fake, run } = runningServers();
    fake.faults.on({ path: '/v1/sys/config/state/sanitized' }).respond(403);
    expect(await run({ ...keepRoot, audit: { log } }, planOnly)).toMatchObject({
      conflicts: [],
      nextSteps: [expect.stringContaining("check that audit device log/ is in the servers' configuration")],
    });
  });
});

describe('the autopilot settings of a bootstrap plan', () => {
  it("are each listed as a change by a dry run if they differ from the server's defaults", async () => {
    const autopilot = {
      dead_server_last_contact_threshold: '1h',
      last_contact_threshold: '5s',
      max_trailing_logs: 50,
      server_stabilization_time: '1s',
    };
    expect((await runningServers().run({ autopilot }, planOnly)).changes?.[0]?.fields).toEqual({
      dead_server_last_contact_threshold: { from: 86_400, to: 3600 },
      last_contact_threshold: { from: 10, to: 5 },
      max_trailing_logs: { from: 1000, to: 50 },
      server_stabilization_time: { from: 10, to: 1 },
    });
  });

  it('are rejected before any request if one is 0, which servers ignore', async () => {
    const { run, sent } = runningServers();
    await expect(run({ autopilot: { max_trailing_logs: 0 } })).rejects.toThrow('must be at least 1');
    expect(sent).toEqual([]);
  });

  it('are written again if there is briefly no active node', async () => {
    const { fake, run, root } = runningServers();
    fake.faults
      .on({ method: 'POST', path: /autopilot\/configuration/ })
      .respond(500, noLeader)
      .times(2);
    await run({ autopilot: { min_quorum: 3 } });
    expect((await root.raft.autopilot.configuration())?.min_quorum).toBe(3);
  });
});

it('bootstrapCluster calls "configure" only after a new KV v2 engine has finished its internal upgrade', async () => {
  const { fake, run } = runningServers();
  const errors = ['Upgrading from non-versioned to versioned data. This backend will be unavailable'];
  const upgrading = fake.faults.on({ path: '/v1/kv/config' }).respond(400, { errors }).times(3);
  const struck: number[] = [];
  await run({ mounts: { kv: { type: 'kv-v2' } }, configure: () => void struck.push(upgrading.struck) });
  expect(struck).toEqual([3]);
});

describe('a dry run of bootstrapCluster', () => {
  it("reports a policy that cannot be parsed, even if the dry run's own token has that policy", async () => {
    const { run, root } = runningServers();
    await root.sys.policies.write('admin', 'path "*" { capabilities = ["read", "update", "list", "sudo"] }');
    const { client_token: token } = await root.auth.token.create({ policies: ['admin'] });
    expect((await run({ policies: { admin: 'path "*" {' } }, { ...planOnly, token })).nextSteps).toEqual([
      expect.stringContaining('fix policy admin before the run'),
    ]);
  });

  it('reports a policy above the size limit', async () => {
    const { nextSteps } = await runningServers().run({ policies: { big: '#'.repeat(40_000_001) } }, planOnly);
    expect(nextSteps).toContainEqual(expect.stringContaining('fix policy big before the run: has 40000001'));
  });

  it('finds no change if the plan differs from the applied one only in notation, such as the order of policies', async () => {
    const { run } = runningServers();
    const policy = '# one\n# two';
    const planOf = (
      app: string,
      token_policies: string[],
      max_lease_ttl: string,
    ): Partial<BootstrapPlan> => ({
      policies: { app },
      appRoles: { approle: { app: { token_policies } } },
      mounts: { kv: { type: 'kv', config: { max_lease_ttl } } },
    });
    await run(planOf(policy, ['a', 'b'], '0'));
    const respelled = planOf(btoa(`${policy.replace('\n', '\r\n')}\n`), [' B', 'a', ''], 'system');
    expect((await run(respelled, planOnly)).changes).toEqual([]);
  });
});
