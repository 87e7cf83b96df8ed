import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { BootstrapPlan } from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/index.ts';
import { findRootTokens } from '../../../../src/seal/index.ts';
import { failure } from '../../../support/failure.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { init, runningServers } from './servers.ts';

const everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
const createOrphan = { path: '/v1/auth/token/create-orphan' };
const revokeSelf = { path: '/v1/auth/token/revoke-self' };

/** Runs that share one credential store. `before` runs in `deliver`, before it stores anything. */
function replicas() {
  const servers = runningServers({ seed: 7 });
  const stored = new Map<string, { role_id: string; secret_id: string }>();
  const logIn = async (role: string): Promise<VaultClient> => {
    const { client_token } = await servers.root.auth.approle().login(stored.get(role) ?? { role_id: 'none' });
    return servers.root.withToken(client_token);
  };
  const plan = (before?: (role: string) => unknown): Partial<BootstrapPlan> => ({
    policies: { admin: everything },
    appRoles: { approle: { admin: { token_policies: ['admin'] }, app: {} } },
    async deliver({ role, role_id, secret_id }) {
      await before?.(role);
      stored.set(role, { role_id, secret_id });
    },
    admin: () => logIn('admin'),
  });
  /** Sets a fault on the spare token's requests to a path, which a fault that names the path does not match. */
  const runWithFault = (
    { path }: { path: string },
    fail: (faults: ReturnType<typeof servers.fake.faults.on>) => { remove(): void },
    { times = Number.POSITIVE_INFINITY, before = (): void => {} } = {},
  ) => {
    const { fake, root, token } = servers;
    const vault = new VaultClient({
      address: root.nodes[0] as string,
      clock: root.clock,
      async transport(request) {
        const isHit = request.method === 'PUT' && request.path === path && times-- > 0;
        const fault = isHit ? fail(fake.faults.on({})) : undefined;
        return await fake.transport(request).finally(() => fault?.remove());
      },
    });
    return bootstrapCluster([{ id: 'node1', vault }], { init, onKeys() {}, ...plan(before) }, { token });
  };
  return { ...servers, plan, logIn, runWithFault };
}

describe('a bootstrap whose root token is revoked by another run', () => {
  it.each(['admin', 'app'])('while it delivers the credentials of %s leaves them working', async slow => {
    const { run, plan, logIn } = replicas();
    let rival: unknown;
    const overtake = async (role: string): Promise<void> => {
      if (role === slow) rival = await run(plan());
    };
    const error = await failure(run(plan(overtake)));
    expect(error.code).toBe('NOT_CONVERGED');
    expect(rival).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
    await logIn('app');
    expect(await findRootTokens(await logIn('admin'))).toEqual([]);
    expect(await run(plan())).toMatchObject({ rootTokenRevoked: true, changes: [], nextSteps: [] });
  });

  it('just before it would deliver overwrites nothing', async () => {
    const { run, plan, logIn, root, token, fake } = replicas();
    const vault = new VaultClient({
      address: root.nodes[0] as string,
      clock: root.clock,
      async transport(request) {
        if (request.path === createOrphan.path) await run(plan());
        return await fake.transport(request);
      },
    });
    const late = { init, onKeys() {}, ...plan(() => expect.unreachable()) };
    const error = await failure(bootstrapCluster([{ id: 'node1', vault }], late, { token }));
    expect(error.code).toBe('NOT_CONVERGED');
    await logIn('admin');
  });

  it('says that the stored credentials do not work if deliver has outlasted the spare token', async () => {
    const { run, plan, fake } = replicas();
    const error = await failure(run(plan(() => run(plan()).then(() => fake.clock.advance('16m')))));
    expect(error).toMatchObject({
      code: 'NOT_CONVERGED',
      missing: [expect.stringContaining('approle/admin')],
    });
  });
});

describe('the spare token of a bootstrap', () => {
  it('expires, cannot create tokens, and is revoked even if deliver throws', async () => {
    const { run, plan, root } = replicas();
    const spares: unknown[] = [];
    const lookUp = async (): Promise<never> => {
      for (const { accessor } of await findRootTokens(root))
        spares.push(await root.auth.token.lookupAccessor(accessor));
      throw new Error('the store is down');
    };
    await expect(run(plan(lookUp))).rejects.toThrow('the store is down');
    expect(spares).toMatchObject([{ orphan: true, renewable: false, creation_ttl: 900, num_uses: 3 }]);
    expect(await findRootTokens(root)).toEqual([]);
  });

  it('is not needed by a single run whose deliver outlasts it', async () => {
    const { run, plan, fake } = replicas();
    const report = await run(plan(() => fake.clock.advance('1h')));
    expect(report).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });

  it('does not hold up the run after one that was killed in deliver', async () => {
    const { run, plan, logIn } = replicas();
    await new Promise(killed => void run(plan(() => new Promise(killed))));
    expect(await run(plan())).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
    await logIn('app');
  });

  it.each([400, 403, 404, 500])('is done without if its creation gets a %i', async status => {
    const report = await replicas().runWithFault(createOrphan, on => on.respond(status));
    expect(report).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });

  it('is not reported if a mock throws at its creation', async () => {
    const report = await replicas().runWithFault(createOrphan, () => {
      throw new Error('no mock matches');
    });
    expect(report).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });

  it.each(['after-commit', { midBody: 5 }] as const)(
    'is reported if the response to its creation is lost (%j)',
    async phase => {
      const { runWithFault, logIn } = replicas();
      const { nextSteps } = await runWithFault(createOrphan, on => on.reset(phase), { times: 1 });
      expect(await findRootTokens(await logIn('admin'))).toHaveLength(1);
      expect(nextSteps).toEqual([expect.stringContaining('900s')]);
    },
  );

  it('is revoked after a brief outage', async () => {
    const { runWithFault, logIn } = replicas();
    const { nextSteps } = await runWithFault(revokeSelf, on => on.respond(503), { times: 2 });
    expect([nextSteps, await findRootTokens(await logIn('admin'))]).toEqual([[], []]);
  });

  it('is named in a warning if it cannot be revoked and deliver throws', async () => {
    const { runWithFault, root } = replicas();
    const warnings = captureWarnings();
    const before = (): never => {
      throw new Error('the store is down');
    };
    await expect(runWithFault(revokeSelf, on => on.respond(500), { before })).rejects.toThrow(
      'the store is down',
    );
    const [left] = await findRootTokens(root);
    expect(warnings).toEqual([expect.stringContaining(left?.accessor as string)]);
  });

  it('is named in the next steps if it cannot be revoked', async () => {
    const { runWithFault, logIn } = replicas();
    const { nextSteps } = await runWithFault(revokeSelf, on => on.respond(500));
    const left = await findRootTokens(await logIn('admin'));
    expect(nextSteps).toHaveLength(2);
    for (const { accessor } of left) expect(nextSteps).toContainEqual(expect.stringContaining(accessor));
  });

  it('is not created for a plan that keeps the root token', async () => {
    const { run, plan, sent } = replicas();
    await run({ ...plan(), revokeRootToken: false });
    expect(sent.filter(({ path }) => path === createOrphan.path)).toEqual([]);
  });

  it("uses up no mock of the program's own POST requests", async () => {
    const { run, plan, sent } = replicas();
    await run(plan());
    const posts = sent.filter(({ method, path }) => method === 'POST' && /token\/(create|revoke)/.test(path));
    expect(posts.map(({ path }) => path)).toEqual(['/v1/auth/token/revoke-self']);
  });
});

it('a bootstrap reports the steps "deliver" and "admin" before it revokes the root token', async () => {
  const { run, plan } = replicas();
  const events: string[] = [];
  await run(plan(), { onEvent: ({ step, status }) => events.push(`${step} ${status}`) });
  expect(events.filter(event => /^(deliver|admin|revoke-root) /.test(event))).toEqual([
    'deliver started',
    'deliver progress',
    'deliver progress',
    'deliver done',
    'admin started',
    'admin done',
    'revoke-root started',
    'revoke-root done',
  ]);
});
