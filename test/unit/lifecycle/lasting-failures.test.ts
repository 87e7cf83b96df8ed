import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Transport, TransportTimeout } from '../../../src/http/transport.ts';
import { appRole, openSession } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { members, Site } from '../../package/conventions/causes/site.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { memoryStore } from '../seal/memory-store.ts';
import { MemoryStore } from './memory-store.ts';
import { snapshotOf } from './snapshot-reader/random-tree.ts';

const failingWith =
  (code: string): Transport =>
  () =>
    Promise.reject(Object.assign(new Error(code), { code }));
const expired = failingWith('CERT_HAS_EXPIRED');
const refused = failingWith('ECONNREFUSED');
const denied: Transport = async () => responseOf(403, '{"errors":["permission denied"]}');
const gateway =
  (status: number): Transport =>
  async () =>
    responseOf(status, '<html></html>');
const init = { secret_shares: 3, secret_threshold: 2 };
const nodesOf = (site: Site) => members.map(id => site.node(id));

async function openSite(): Promise<Site> {
  const site = new Site('openbao-2.7');
  await site.issueToken();
  await site.clock.advance(15_000);
  return site;
}

const procedures = {
  joinNode: (site, call) =>
    lifecycle.joinNode(site.node('node4'), { member: site.vault, shares: site.shares }, call),
  addNode: (site, call) => lifecycle.addNode(site.vault, site.node('node4'), { shares: site.shares }, call),
  removeNode: ({ vault }, call) => lifecycle.removeNode(vault, 'node3', call),
  replaceNode: (site, call) =>
    lifecycle.replaceNode(
      site.vault,
      { oldId: 'node3', node: site.node('node4'), join: { shares: site.shares } },
      call,
    ),
  takeBackup: ({ vault }, call) => lifecycle.takeBackup(vault, new MemoryStore(), call),
  restoreSnapshot: async ({ vault, root }, call) =>
    lifecycle.restoreSnapshot(vault, await snapshotOf(root), call),
  rekeyCluster: ({ vault, shares }, call) =>
    lifecycle.rekeyCluster(vault, { backup: false, ...init, shares, keyStore: memoryStore() }, call),
  upgradeCluster: ({ vault, fake, shares }, call) =>
    lifecycle.upgradeCluster(vault, { shares, restart: ({ id }) => fake.restart(id) }, call),
  bootstrapCluster: (site, call) =>
    lifecycle.bootstrapCluster(
      nodesOf(site),
      { init, onKeys() {}, mounts: { a: { type: 'kv' } } },
      { token: site.token, ...call },
    ),
  migrateSeal: (site, call) =>
    lifecycle.migrateSeal(
      nodesOf(site),
      {
        backup: false,
        from: 'shamir',
        to: 'transit',
        shares: site.shares,
        restart: ({ id }) => site.fake.restart(id, { seal: { type: 'transit' } }),
      },
      call,
    ),
  withRootToken: ({ vault, shares }, call) => lifecycle.withRootToken(vault, shares, async () => {}, call),
  rotateKeyring: ({ vault }, call) => lifecycle.rotateKeyring(vault, call),
  initCluster: (site, call) => lifecycle.initCluster(site.node('node4'), init, { onKeys() {}, ...call }),
} satisfies Record<string, (site: Site, call: object) => Promise<unknown>>;

/** Lets `broken` handle all requests after the first write to a matching path. */
function breakAfter(site: Site, path: RegExp, broken: Transport): void {
  site.network = request => {
    if (request.method !== 'GET' && path.test(request.path)) site.network = broken;
    return site.fake.transport(request);
  };
}

it.each([
  'joinNode',
  'addNode',
  'removeNode',
  'replaceNode',
  'takeBackup',
  'restoreSnapshot',
  'rekeyCluster',
  'upgradeCluster',
  'bootstrapCluster',
  'migrateSeal',
] as const)(
  '%s reports an expired certificate while it waits, and succeeds once that is renewed',
  async name => {
    const site = await openSite();
    if (name === 'migrateSeal') breakAfter(site, /step-down/, expired);
    else site.network = expired;
    const problems: string[] = [];
    const listen = ({ problem, detail = '' }: { problem?: string; detail?: string }): void => {
      if (problem === undefined && !detail.includes('CERT')) return;
      problems.push(problem ?? detail);
      site.network = site.fake.transport;
    };
    await site.finish<unknown>(procedures[name](site, { onProgress: listen, onEvent: listen }));
    expect(problems).toEqual([expect.stringContaining('has expired')]);
  },
);

it('addNode blames the members that are down, not the seal of the new node', async () => {
  const site = await openSite();
  const { url } = site.fake.node('node4');
  site.network = request => (request.origin === url ? site.fake.transport : refused)(request);
  const problems: string[] = [];
  const onProgress = ({ problem }: { problem?: string }) => problem && problems.push(problem);
  const error = await site.finish(failure(procedures.addNode(site, { onProgress, timeoutMs: 5000 })));
  expect(error.cause).toMatchObject({ code: 'NETWORK' });
  expect(problems).toEqual([expect.stringMatching(/^no node is active: .*ECONNREFUSED/)]);
});

it('findLeader quotes a shared failure once, even if its last poll runs out of time', async () => {
  const site = await openSite();
  const lateMs = site.clock.monotonicMs() + 4500;
  site.network = request =>
    site.clock.monotonicMs() < lateMs ? expired(request) : Promise.reject(new TransportTimeout(1600, false));
  const { message } = await site.finish(failure(lifecycle.findLeader(site.vault, { timeoutMs: 5000 })));
  expect(message.match(/has expired/g)).toHaveLength(1);
  expect(message).not.toContain('planRecovery');
});

it('planRecovery expects no election if only the certificate of the leader has expired', async () => {
  const site = await openSite();
  const { url } = site.fake.node('node1');
  site.network = request => (request.origin === url ? expired : site.fake.transport)(request);
  const { reason, steps } = lifecycle.planRecovery(await site.finish(lifecycle.surveyCluster(site.vault)));
  expect(reason).not.toContain('election');
  expect(steps).toEqual([expect.stringContaining('has expired')]);
});

it('a change of members does not print a token in place of an ID, and rejects an address in place of a node', async () => {
  const site = await openSite();
  const { vault, token } = site;
  for (const change of [
    () => lifecycle.removeNode(vault, token),
    () => lifecycle.replaceNode(vault, { oldId: token, node: site.node('node4'), join: {} }),
    () => lifecycle.addNode(vault, 'https://node4' as never, {}),
    () => lifecycle.replaceNode(vault, { oldId: 'node3', node: 'https://node4' as never, join: {} }),
  ])
    expect(await site.finish(failure(change()))).toMatchObject({
      code: 'INVALID_INPUT',
      message: expect.not.stringContaining(token),
    });
});

describe('a procedure that stops halfway', () => {
  it.each([
    ['joinNode', /raft\/join/, denied, /The join of node4 is unfinished/],
    ['removeNode', /remove-peer/, denied, /remove node3 was accepted, but is not confirmed/],
    ['replaceNode', /raft\/join/, denied, /node3 was not removed/],
    ['replaceNode', /remove-peer/, denied, /node4 has joined, and node3 may still be a member/],
    ['restoreSnapshot', /snapshot/, expired, /has expired.*may still apply it(?!.*SIGKILL)/],
    ['restoreSnapshot', /snapshot/, refused, /ECONNREFUSED.*may still apply it.*SIGKILL/],
    ['rekeyCluster', /root\/init/, expired, /has expired.*This run has replaced no share/],
    ['rekeyCluster', /root\/verify/, expired, /has expired.*keep both/],
    ['upgradeCluster', /unseal/, expired, /has expired.*finished nodes: none/],
    ['bootstrapCluster', /mounts\/a/, expired, /has expired.*The bootstrap is unfinished/],
    ['rotateKeyring', /rotate/, denied, /The rotation was accepted/],
  ] as const)('%s says what is unfinished after %s (%#)', async (name, path, broken, message) => {
    const site = await openSite();
    breakAfter(site, path, broken);
    expect((await site.finish(failure(procedures[name](site, { timeoutMs: 20_000 })))).message).toMatch(
      message,
    );
  });

  it('migrateSeal names the nodes that are left when its token expires, and none before it has begun', async () => {
    const site = await openSite();
    const { token } = site;
    site.token = 'expired';
    expect((await site.finish(failure(procedures.migrateSeal(site, {})))).message).not.toContain(
      'unfinished',
    );
    site.token = token;
    const onProgress = (progress: object) =>
      'step' in progress && progress.step !== 'checking' && Object.assign(site, { token: 'expired' });
    expect(await site.finish(failure(procedures.migrateSeal(site, { onProgress })))).toMatchObject({
      code: 'PERMISSION_DENIED',
      status: 403,
      stack: expect.stringContaining('The migration is unfinished (not yet verified: node1'),
    });
  });

  it('rekeyCluster does not call the old shares valid if a finished plan fails when it runs again', async () => {
    const site = await openSite();
    const plan = { backup: false as const, ...init, shares: site.shares, keyStore: memoryStore() };
    await site.finish(lifecycle.rekeyCluster(site.vault, plan));
    site.token = 'expired';
    const { message } = await site.finish(failure(lifecycle.rekeyCluster(site.vault, plan)));
    expect(message).not.toMatch(/still valid|unfinished/);
  });

  it('rekeyCluster says to keep both sets if it cannot test the shares after a lost verification', async () => {
    const site = await openSite();
    let isComplete = false;
    site.network = async request => {
      if (isComplete && request.path.endsWith('update')) return failingWith('ECONNRESET')(request);
      const response = await site.fake.transport(request);
      if (!request.path.endsWith('verify')) return response;
      const text = await response.text();
      if (!text.includes('"complete":true')) return responseOf(response.status, text);
      isComplete = true;
      return failingWith('ECONNRESET')(request);
    };
    const { message } = await site.finish(failure(procedures.rekeyCluster(site, {})));
    expect(message).toContain('keep both');
    expect(message).not.toMatch(/(stay|still) valid/);
  });

  it('rekeyCluster names a gateway that blocks the verification', async () => {
    const site = await openSite();
    site.network = request => (request.path.endsWith('verify') ? gateway(403) : site.fake.transport)(request);
    expect(await site.finish(procedures.rekeyCluster(site, {}))).toMatchObject({
      valid: 'old',
      detail: expect.stringContaining('403'),
    });
  });

  it('initCluster says if it cannot tell whether the node was initialized', async () => {
    const site = await openSite();
    site.network = request => {
      if (request.method === 'GET') return site.fake.transport(request);
      site.network = expired;
      return gateway(504)(request);
    };
    expect((await site.finish(failure(procedures.initCluster(site, {})))).message).toMatch(
      /unknown whether .*has expired/,
    );
  });

  it.each([
    ['rekeyCluster', true, expired],
    ['rekeyCluster', false, refused],
    ['withRootToken', true, expired],
    ['withRootToken', false, refused],
  ] as const)(
    '%s reports "not-cancelled" only if the leader may still run (%s)',
    async (name, isReported, broken) => {
      const site = await openSite();
      breakAfter(site, /init|attempt/, broken);
      const steps: unknown[] = [];
      const onEvent = ({ step }: { step?: string }) => steps.push(step);
      await site.finish(failure(procedures[name](site, { onEvent, timeoutMs: 1000 })));
      expect(steps.includes('not-cancelled')).toBe(isReported);
    },
  );
});

it.each([
  ['a refused connection', 'fail', /^start /, refused],
  ["a gateway's 502", 'fail', /502/, gateway(502)],
  ["a gateway's 403", 'unknown', /may be running.*403/, gateway(403)],
  ['an expired certificate', 'unknown', /may be running.*has expired/, expired],
])(
  'with %s, the check for a leader has the result "%s", and the advice fits',
  async (_, result, step, network) => {
    const { vault } = Object.assign(await openSite(), { network });
    const survey = await lifecycle.surveyCluster(vault, { depth: 'status' });
    expect(lifecycle.auditCluster(survey).find(({ id }) => id === 'NODE-2')).toMatchObject({ result });
    expect(lifecycle.planRecovery(survey).steps[0]).toMatch(step);
    expect((await failure(lifecycle.findLeader(vault))).message.includes('planRecovery')).toBe(
      result === 'fail',
    );
  },
);

it("findLeader blames the leader's certificate, and not a standby that is down", async () => {
  const site = await openSite();
  const broken = { [site.fake.node('node1').url]: expired, [site.fake.node('node3').url]: refused };
  site.network = request => (broken[request.origin] ?? site.fake.transport)(request);
  expect(await failure(lifecycle.findLeader(site.vault))).toMatchObject({
    code: 'NO_ACTIVE_NODE',
    message: expect.not.stringContaining('planRecovery'),
    cause: { message: expect.stringContaining('has expired') },
  });
});

it('an abort names the failure of a request that a poll is still retrying', async () => {
  const site = await openSite();
  breakAfter(site, /remove-peer/, refused);
  const removing = lifecycle.removeNode(site.node('node1').vault, 'node3', { signal: site.deadline(15_000) });
  expect(await site.finish(failure(removing))).toMatchObject({
    code: 'ABORTED',
    message: expect.stringContaining('ECONNREFUSED'),
  });
});

it('findLeader names the failed login of a session that has no token', async () => {
  const site = await openSite();
  const session = await site.finish(openSession(site.vault, appRole({ roleId: 'app', secretId: 'app' })));
  onTestFinished(() => session.close({ revoke: false }));
  site.network = expired;
  await site.finish(site.sleep(70_000));
  const { message } = await failure(lifecycle.findLeader(session, { nodeTimeoutMs: 10 }));
  expect(message).toMatch(/has expired(?!.*planRecovery)/);
});

it.each([
  [
    'never becomes active',
    'unseal',
    'NO_ACTIVE_NODE',
    /sys\/leader/,
    200,
    '{"ha_enabled":true,"is_self":false,"leader_address":""}',
  ],
  ['fails every request', 'canary', 'RESTORE_NOT_APPLIED', /secret/, 500, '{"errors":["internal error"]}'],
])(
  'restoreDrill points to the audit devices if the restored server %s',
  async (_, step, code, path, status, body) => {
    // The last poll has a limit of 2 s on the system's timers, while its retries wait on the virtual clock.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const site = await openSite();
    const { fake, shares, clock } = site;
    const restart = async (): Promise<void> => {
      fake.restart('node4');
      site.network = async request =>
        path.test(request.path) ? responseOf(status, body) : fake.transport(request);
    };
    const plan: lifecycle.RestoreDrillPlan = {
      source: await snapshotOf(site.root),
      shares,
      start: async () => ({ nodes: [{ ...site.node('node4'), restart }], async stop() {} }),
      login: node => node,
      canary: async node => 'data' in (await node.read('secret/data/app/db')),
    };
    expect(
      await site.finish(failure(lifecycle.restoreDrill(plan, { clock, timeoutMs: 30_000 }))),
    ).toMatchObject({ step, code, message: expect.stringContaining('audit devices') });
  },
);
