// @module-tag heavy

import { afterEach, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { auditCluster, surveyCluster } from '../../../../src/lifecycle/survey/index.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { finding } from './findings.ts';
import { onFake } from './on-fake.ts';

afterEach(() => void vi.useRealTimers());

it('surveyCluster reports dead, hanging and sealed nodes, and still queries the leader in time', async () => {
  vi.useFakeTimers();
  const { cluster, vault } = onFake(7);
  await surveyCluster(vault, { depth: 'status' }); // the fake loads its endpoints in real time
  cluster.kill('node2');
  cluster.pause('node3');
  cluster.seal('node4');
  const states: string[] = [];
  const surveying = surveyCluster(vault, {
    depth: 'status',
    timeoutMs: 4000,
    onProgress: ({ state }) => states.push(state),
  });
  await vi.advanceTimersByTimeAsync(1999);
  expect(states).toHaveLength(6);
  await vi.advanceTimersByTimeAsync(1);
  const { nodes, members } = await surveying;
  expect(nodes.slice(0, 5).map(({ state }) => state)).toEqual([
    'active',
    'unreachable',
    'unreachable',
    'sealed',
    'standby',
  ]);
  expect(nodes[2]?.problem).toContain('within 2000 ms');
  expect(members.value).toHaveLength(7);
});

it("if the client's login hangs, surveyCluster times out only the authenticated reads, and auditCluster does not blame the leader", async () => {
  vi.useFakeTimers();
  const { vault } = onFake();
  await surveyCluster(vault);
  const surveying = surveyCluster(vault.withAuthority({ current: () => new Promise(() => {}) }));
  await vi.advanceTimersByTimeAsync(10_000);
  const survey = await surveying;
  expect(survey).toMatchObject({ leader: vault.nodes[0], members: { unseen: { code: 'TIMEOUT' } } });
  expect(finding(auditCluster(survey), 'AUD-8').result).toBe('unknown');
});

it.each([
  [60_000, [], 'pass'],
  [1000, ['RATE_LIMITED'], 'unknown'],
])(
  'under a rate limit, surveyCluster reads everything only if timeoutMs allows it (timeoutMs %d, errors %j)',
  async (timeoutMs, codes, result) => {
    vi.useFakeTimers();
    const { cluster, vault } = onFake(1);
    await surveyCluster(vault);
    await vault.write('sys/quotas/rate-limit/all', { rate: 4 });
    setInterval(() => cluster.clock.advance('1s'), 1000);
    const surveying = surveyCluster(vault, { timeoutMs });
    await vi.advanceTimersByTimeAsync(timeoutMs);
    const survey = await surveying;
    expect([...new Set(survey.unseen.map(({ code }) => code))].slice(0, 1)).toEqual(codes);
    expect(finding(auditCluster(survey), 'POL-1').result).toBe(result);
    expect(finding(auditCluster(survey), 'AUD-8').result).not.toBe('fail');
  },
);

it.each([
  [404, 'route entry found, but backend is nil.'],
  [500, 'plugin is shut down'],
])(
  'auditCluster fails the mount check (MNT-2) for an auth mount that returns %d "%s"',
  async (status, error) => {
    const { cluster, vault } = onFake(1);
    await vault.write('sys/auth/ci', { type: 'approle' });
    cluster.faults.on({ path: 'auth/ci/*' }).respond(status, { errors: [error] });
    const findings = auditCluster(await surveyCluster(vault, { timeoutMs: 60_000 }));
    expect(finding(findings, 'MNT-2')).toMatchObject({
      result: 'fail',
      evidence: [expect.stringContaining('auth/ci/')],
    });
    expect(finding(findings, 'APR-3').result).toBe('unknown');
  },
);

it('surveyCluster can be aborted, even with a transport that ignores signals', async () => {
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport: () => new Promise(() => {}) });
  await expect(surveyCluster(vault, { signal: AbortSignal.timeout(5) })).rejects.toMatchObject({
    code: 'ABORTED',
  });
});

it('surveyCluster records a malformed response as a PROTOCOL error in the survey, and does not throw', async () => {
  const { cluster, vault } = onFake();
  cluster.faults.on({ path: 'sys/storage/*' }).respond(200, { data: {} });
  const survey = await surveyCluster(vault, { timeoutMs: 60_000 });
  expect(survey.members.unseen?.code).toBe('PROTOCOL');
  const findings = auditCluster(survey);
  for (const id of ['RFT-1', 'RFT-3', 'RFT-5', 'RFT-6']) expect(finding(findings, id).result).toBe('unknown');
});

it('surveyCluster sends a node at most seven requests at a time', async () => {
  const { cluster, vault, token } = onFake(1);
  let inFlight = 0;
  let maxInFlight = 0;
  const counted = new VaultClient({
    address: vault.nodes[0] as string,
    token,
    transport(request) {
      maxInFlight = Math.max(maxInFlight, ++inFlight);
      return cluster.transport(request).finally(() => inFlight--);
    },
  });
  await surveyCluster(counted, { timeoutMs: 60_000, lookUpTokens: true });
  expect(maxInFlight).toBe(7);
});

it('auditCluster reports how many raft entries a standby is behind the leader (RFT-6)', async () => {
  const { cluster, vault } = onFake();
  await vault.raft.autopilot.configure({ max_trailing_logs: 2 });
  cluster.lag('node3', 5);
  for (let number = 0; number < 8; number++) await vault.write(`cubbyhole/${number}`, { number });
  const findings = auditCluster(await surveyCluster(vault, { depth: 'status', timeoutMs: 60_000 }));
  expect(finding(findings, 'RFT-6').evidence).toEqual(['node3 is 5 entries behind the leader']);
});

it('surveyCluster with depth "status" on 300 nodes sends three requests per node, and five for the cluster', {
  timeout: 120_000,
}, async () => {
  const { cluster, vault } = onFake(300);
  const survey = await surveyCluster(vault, { depth: 'status', timeoutMs: 100_000 });
  expect(survey.nodes.map(({ id }) => id)).toEqual(cluster.nodes.map(({ id }) => id));
  expect(cluster.requests.match({ method: 'GET' })).toHaveLength(905);
});

it.each([
  [{ timeoutMs: 0 }, 'timeoutMs'],
  [{ timeoutMs: Number.NaN }, 'timeoutMs'],
  [{ depth: 'deep' as 'full' }, 'must be "status" or "full"'],
])('surveyCluster rejects %o before anything is sent', async (options, message) => {
  const { cluster, vault } = onFake(1);
  await expect(surveyCluster(vault, options)).rejects.toThrow(message);
  expect(cluster.requests.match({})).toEqual([]);
});

it.each([
  [true, 'fail'],
  [false, 'pass'],
])('surveyCluster detects whether sys/raw is on with inmem storage (%s)', async (rawStorage, result) => {
  await using fake = createFakeVault({ rootToken: 'root', storage: 'inmem', diagnostics: { rawStorage } });
  const survey = await surveyCluster(
    new VaultClient({ address: fake.url, token: 'root', transport: fake.transport }),
  );
  expect(survey.unseen).toEqual([]);
  expect(survey.nodes[0]?.settings.value?.devRawStorage).toEqual({ value: rawStorage });
  expect(finding(auditCluster(survey), 'CFG-1').result).toBe(result);
});

it.each([
  ['the token is then gone', 400, 'invalid accessor', []],
  ['it is denied again', 403, 'permission denied', ['PERMISSION_DENIED']],
  ['the server then fails', 500, 'internal error', ['SERVER_ERROR']],
])(
  'if a token lookup gets a 403 and %s (%d %s), surveyCluster has the gaps %j',
  async (_, status, text, codes) => {
    const { cluster, vault } = onFake(1);
    const path = 'auth/token/lookup-accessor';
    cluster.faults
      .on({ path })
      .respond(403, { errors: ['permission denied'] })
      .times(1);
    cluster.faults.on({ path }).respond(status, { errors: [text] });
    const { unseen } = await surveyCluster(vault, { lookUpTokens: true, timeoutMs: 60_000 });
    expect(unseen.filter(gap => gap.path === path).map(({ code }) => code)).toEqual(codes);
  },
);

it('a token that may not look up tokens gets gaps', async () => {
  const { vault } = onFake(1);
  await vault.sys.policies.write(
    'lister',
    'path "auth/token/accessors*" { capabilities = ["list", "sudo"] }',
  );
  const { client_token } = await vault.auth.token.create({ policies: ['lister'] });
  const survey = await surveyCluster(vault.withToken(client_token), {
    lookUpTokens: true,
    timeoutMs: 60_000,
  });
  const gaps = survey.unseen.filter(({ path }) => path === 'auth/token/lookup-accessor');
  expect(gaps.map(({ code }) => code)).toEqual(['PERMISSION_DENIED', 'PERMISSION_DENIED']);
  expect(finding(auditCluster(survey), 'TOK-1').result).toBe('unknown');
});

it('surveyCluster waits before it looks up a token again, and reports a denial of that token alone', async () => {
  const { cluster, vault } = onFake(1);
  const { accessor } = await vault.auth.token.lookupSelf();
  const path = 'auth/token/lookup-accessor';
  await vault.sys.policies.write(
    'lister',
    `path "auth/token/accessors*" { capabilities = ["list", "sudo"] }
     path "${path}" { capabilities = ["update"], denied_parameters = { accessor = ["${accessor}"] } }`,
  );
  const lister = vault.withToken((await vault.auth.token.create({ policies: ['lister'] })).client_token);
  await surveyCluster(lister); // the fake loads its endpoints in real time
  vi.useFakeTimers();
  const surveying = surveyCluster(lister, { lookUpTokens: true });
  await vi.advanceTimersByTimeAsync(1000 + 499);
  const sent = cluster.requests.match({ path }).length;
  await vi.advanceTimersByTimeAsync(1);
  expect((await surveying).unseen.filter(gap => gap.path === path)).toMatchObject([
    { code: 'PERMISSION_DENIED' },
  ]);
  expect(cluster.requests.match({ path })).toHaveLength(sent + 1);
});
