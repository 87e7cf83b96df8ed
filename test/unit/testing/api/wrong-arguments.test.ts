import { describe, expect, it } from 'vitest';
import { isVaultError } from '../../../../src/core/errors.ts';
import {
  createFakeCluster,
  createFakeVault,
  type FakeCluster,
  type FakeVault,
} from '../../../../src/testing/index.ts';

/** Returns the message of the INVALID_INPUT error that a call throws. */
async function errorOf(call: () => unknown): Promise<string> {
  try {
    await call();
  } catch (error) {
    if (isVaultError(error, 'INVALID_INPUT')) return error.message;
    throw error;
  }
  return 'taken';
}

/** Bypasses the type check, as a caller in plain JavaScript does. */
const wrong = (value: unknown): never => value as never;

const steps = 'must be a number of milliseconds, 0 or more, or a string such as "30s" or "1h30m", not ';

describe('argument validation of faults', () => {
  const rows: readonly (readonly [string, (vault: FakeVault) => unknown])[] = [
    [
      'faults.respond status: must be a whole number from 200 to 599, not 99',
      v => v.faults.on({}).respond(99),
    ],
    [
      'faults.respond status: must be a whole number from 200 to 599, not 100',
      v => v.faults.on({}).respond(100),
    ],
    [
      'faults.respond status: must be a whole number from 200 to 599, not 600',
      v => v.faults.on({}).respond(600),
    ],
    [
      'faults.respond status: must be a whole number from 200 to 599, not 200.5',
      v => v.faults.on({}).respond(200.5),
    ],
    [
      'faults.respond status: must be a whole number from 200 to 599, not this string',
      v => v.faults.on({}).respond(wrong('503')),
    ],
    [
      'faults.respond body: must be a string, bytes, or a value that JSON can represent, not 1n',
      v => v.faults.on({}).respond(500, 1n),
    ],
    [
      'faults.respond body: must be a string, bytes, or a value that JSON can represent, not a function',
      v => v.faults.on({}).respond(500, () => 1),
    ],
    [
      'faults.respond headers: must be an object of header names and strings without line breaks, not this object',
      v => v.faults.on({}).respond(500, '', { 'a b': 'c' }),
    ],
    [
      'faults.respond headers: must be an object of header names and strings without line breaks, not this object',
      v => v.faults.on({}).respond(500, '', { a: 'b\nc' }),
    ],
    [`faults.delay by: ${steps}-1`, v => v.faults.on({}).delay(-1)],
    [`faults.delay by: ${steps}this string`, v => v.faults.on({}).delay('soon')],
    [`faults.delay by: ${steps}this string`, v => v.faults.on({}).delay('-1s')],
    [`faults.delay jitter: ${steps}NaN`, v => v.faults.on({}).delay(1, Number.NaN)],
    [
      'faults.reset: must be one of "before", "after-commit", or { midBody: a number of bytes }, not this string',
      v => v.faults.on({}).reset(wrong('x')),
    ],
    [
      'faults.reset: must be one of "before", "after-commit", or { midBody: a number of bytes }, not this object',
      v => v.faults.on({}).reset({ midBody: -1 }),
    ],
    [
      'faults.reset: must be one of "before", "after-commit", or { midBody: a number of bytes }, not undefined',
      v => v.faults.on({}).reset(wrong(undefined)),
    ],
    ['faults.corrupt: must be a function, not undefined', v => v.faults.on({}).corrupt(wrong(undefined))],
    [
      'faults.on.url: is not an option of faults.on; it takes method, path, node here',
      v => v.faults.on(wrong({ url: '/v1' })),
    ],
    ['faults.on: must be an object, not null', v => v.faults.on(wrong(null))],
    [
      'faults.on.path: must be a non-empty string, or a regular expression, not 5',
      v => v.faults.on(wrong({ path: 5 })),
    ],
    ['faults.on.node: unknown node; nodes are: node1', v => v.faults.on({ node: 'node2' })],
    [
      'faults.auditFailure: no audit device of this name is enabled (enabled: file/); enable it first, or use "all"',
      v => v.faults.auditFailure('fiel'),
    ],
    [
      'faults.auditFailure phase: must be one of "request", "response", not this string',
      v => v.faults.auditFailure('all', wrong('x')),
    ],
    [
      'faults.storage mode: must be one of "read-only", "full", "slow", not this string',
      v => v.faults.storage(wrong('x')),
    ],
    [`faults.storage by: ${steps}-1`, v => v.faults.storage('slow', -1)],
    [`faults.storage.by: ${steps}-1`, v => v.faults.storage('slow', { by: -1 })],
    ['faults.storage.node: unknown node; nodes are: node1', v => v.faults.storage('slow', { node: 'n' })],
    [
      'faults.storage.on: is not an option of faults.storage; it takes by, node here',
      v => v.faults.storage('slow', wrong({ on: 'node1' })),
    ],
    [
      'faults.rateLimit perSecond: must be a number greater than 0, not Infinity',
      v => v.faults.rateLimit(Number.POSITIVE_INFINITY),
    ],
  ];

  it.each(rows)('rejects an invalid fault (row %#) with the error: %s', async (message, set) => {
    const vault = createFakeVault({ audit: [{ type: 'file', path: 'file', options: { file_path: '/a' } }] });
    expect(await errorOf(() => set(vault))).toBe(message);
    expect((await vault.fetch('/v1/sys/health')).status).toBe(200);
  });

  it.each([
    ['fault.times: must be a whole number of 0 or more, not NaN', 'times', Number.NaN],
    ['fault.times: must be a whole number of 0 or more, not -1', 'times', -1],
    ['fault.times: must be a whole number of 0 or more, not 1.5', 'times', 1.5],
    ['fault.skip: must be a whole number of 0 or more, not -1', 'skip', -1],
    ['fault.probability: must be a number from 0 to 1, not 2', 'probability', 2],
    ['fault.probability: must be a number from 0 to 1, not NaN', 'probability', Number.NaN],
    [`fault.until: ${steps}-5`, 'until', -5],
    [`fault.until: ${steps}Infinity`, 'until', Number.POSITIVE_INFINITY],
  ] as const)('throws "%s", and leaves the fault unchanged', async (message, name, value) => {
    const vault = createFakeVault();
    const fault = vault.faults.on({}).respond(503).times(1);
    expect(await errorOf(() => fault[name](value))).toBe(message);
    const statuses = [
      (await vault.fetch('/v1/sys/health')).status,
      (await vault.fetch('/v1/sys/health')).status,
    ];
    expect(statuses).toEqual([503, 200]);
  });

  it('accepts in faults.auditFailure a device from the audit option or one enabled at sys/audit', async () => {
    const declared = createFakeVault({ state: 'uninitialized', audit: [{ type: 'file', path: 'file/' }] });
    expect(declared.faults.auditFailure('file').struck).toBe(0);
    const vault = createFakeVault({ flavor: 'vault-1.21' });
    expect(await errorOf(() => vault.faults.auditFailure('own'))).toContain('(none is enabled)');
    const fault = vault.faults.auditFailure('all');
    const enabled = await vault.fetch('/v1/sys/audit/own', {
      method: 'PUT',
      headers: { 'X-Vault-Token': vault.keys.root },
      body: '{"type":"file","options":{"file_path":"/a"}}',
    });
    expect(enabled.status).toBe(500);
    expect(fault.struck).toBeGreaterThan(0);
    fault.remove();
    vault.faults.auditFailure('own');
    expect(
      (await vault.fetch('/v1/sys/mounts', { headers: { 'X-Vault-Token': vault.keys.root } })).status,
    ).toBe(500);
  });

  it('accepts a node name in faults.on only once that node has been added to the cluster', async () => {
    const cluster = createFakeCluster();
    expect(await errorOf(() => cluster.faults.on({ node: 'node4' }))).toContain('node1, node2, node3');
    cluster.add();
    cluster.faults.on({ node: 'node4' }).respond(418);
    expect((await cluster.node('node4').fetch('/v1/sys/health')).status).toBe(418);
  });
});

describe('argument validation of the clock', () => {
  it.each([
    ['clock.advance', -5],
    ['clock.advance', Number.NaN],
    ['clock.advance', 'x'],
    ['clock.advance', '-5s'],
    ['clock.advanceUntil max', undefined],
  ] as const)('rejects %s with the duration %s, and does not move the clock', async (where, step) => {
    const vault = createFakeVault();
    vault.clock.freeze();
    const before = vault.clock.now();
    const move = (): void =>
      where === 'clock.advance' ? vault.clock.advance(step) : vault.clock.advanceUntil(() => false, -1);
    expect(await errorOf(move)).toContain(`${where}: ${steps}`);
    expect(vault.clock.now()).toBe(before);
  });
});

describe('argument validation of a single fake', () => {
  it.each([
    [
      'createFakeVault.storage: must be one of "inmem", "inmem_transactional", "file", "raft", not this string',
      { storage: 'xx' },
    ],
    [
      'createFakeVault.state: must be one of "dev", "uninitialized", "sealed", not this string',
      { state: 'xx' },
    ],
    [
      'createFakeVault.flavor: must be one of "openbao-2.7", "openbao-2.6", "vault-2.0", "vault-1.21", not this string',
      { flavor: 'xx' },
    ],
    ['createFakeVault.url: must be a URL such as "http://127.0.0.1:8200", not this string', { url: 'xx' }],
    [
      'createFakeVault.url: must be a URL such as "http://127.0.0.1:8200", not this string',
      { url: 'ftp://a' },
    ],
    ['createFakeVault.rootToken: must be a non-empty string, not an empty string', { rootToken: '' }],
    [
      'createFakeVault.rootToken: only a fake with state "dev" accepts a root token',
      { rootToken: 'root', state: 'sealed' },
    ],
    ['createFakeVault.shares: must be a whole number from 1 to 255, not 0', { shares: 0 }],
    [
      'createFakeVault: threshold cannot be larger than shares; give both shares and threshold',
      { state: 'sealed', shares: 2 },
    ],
    ['createFakeVault.timing.leaseMs: must be a number of 0 or more, not -1', { timing: { leaseMs: -1 } }],
    [
      'createFakeVault.diagnostics.pprof: is not an option of createFakeVault; it takes prometheus, openMetrics, introspection, rawStorage here',
      { diagnostics: { pprof: true } },
    ],
    [
      'createFakeVault.audit[0].path: must be a non-empty string, not 5',
      { audit: [{ type: 'file', path: 5 }] },
    ],
    ['createFakeVault.now: must be a function, not 5', { now: 5 }],
    ['createFakeVault.seed: must be a number, or a non-empty string, not NaN', { seed: Number.NaN }],
    [
      'createFakeVault.defaultLeaseTtl: must be a number of seconds, 0 or more, or a string such as "768h", not this string',
      { defaultLeaseTtl: 'long' },
    ],
    [
      'createFakeVault.unsupported: must be one of "throw", "respond-501", not this string',
      { unsupported: 'ignore' },
    ],
    ['createFakeVault.buggify: must be true or false, not this string', { buggify: 'yes' }],
  ])('rejects invalid options (row %#) with the error: %s', async (message, options) => {
    expect(await errorOf(() => createFakeVault(wrong(options)))).toBe(message);
  });

  it('rejects an unknown option, and null in place of the options object', async () => {
    expect(await errorOf(() => createFakeVault(wrong({ storge: 'raft' })))).toMatch(
      /^createFakeVault.storge: is not an option of createFakeVault; did you mean "storage"\?$/,
    );
    expect(await errorOf(() => createFakeVault(wrong(null)))).toBe(
      'createFakeVault: must be an object, not null',
    );
  });

  it('treats an undefined option as omitted', () => {
    expect(createFakeVault(wrong({ storage: undefined, seed: undefined })).flavor).toBe('openbao-2.7');
  });

  it('rejects a misspelt field in a request log filter, instead of matching every request', async () => {
    const vault = createFakeVault();
    await vault.fetch('/v1/sys/health', { headers: { 'X-Token': 'a secret' } });
    const misspelt = wrong({ pth: 'sys/unseal' });
    const problem = (call: string) => `${call}.pth: is not an option of ${call}; did you mean "path"?`;
    expect(await errorOf(() => vault.requests.match(misspelt))).toBe(problem('requests.match'));
    expect(await errorOf(() => vault.requests.assertNeverSent('a secret', misspelt))).toBe(
      problem('assertNeverSent'),
    );
  });

  it('rejects reset() with a checkpoint from another fake, or with a value that is no checkpoint', async () => {
    const vault = createFakeVault();
    const foreign = createFakeVault().mark();
    for (const mark of [foreign, {}, null, 5]) {
      expect(await errorOf(() => vault.reset(wrong(mark)))).toBe(
        'reset: this mark is not from this fake; pass what its mark() returned',
      );
    }
    vault.reset(vault.mark());
  });

  it('writes nothing in seed() if one field is unknown', async () => {
    const vault = createFakeVault();
    const state = { mounts: { kv: 'kv' }, secrets: {} };
    expect(await errorOf(() => vault.seed(state))).toMatch(
      /^seed.secrets: is not an option of seed; it takes mounts, /,
    );
    const response = await vault.fetch('/v1/sys/mounts/kv', {
      headers: { 'X-Vault-Token': vault.keys.root },
    });
    expect(response.status).toBe(400);
  });

  it('rejects a stub engine that is neither a function nor an object with handle', async () => {
    const vault = createFakeVault();
    expect(await errorOf(() => vault.stubEngine('db', wrong({})))).toBe(
      'stubEngine engine: must be a function, or an object with a function "handle", not this object',
    );
  });

  it('rejects invalid options of listen', async () => {
    const vault = createFakeVault();
    expect(await errorOf(() => vault.listen(wrong({ prot: 1 })))).toContain(
      'listen.prot: is not an option of listen; did you mean "port"?',
    );
    expect(await errorOf(() => vault.listen({ port: -1 }))).toContain(
      'listen.port: must be a whole number from 0',
    );
    expect(await errorOf(() => vault.listen({ tls: wrong('yes') }))).toContain(
      'listen.tls: must be true or false',
    );
    const cluster = createFakeCluster();
    expect(await errorOf(() => cluster.listen({ port: 65_530 }))).toBe(
      'listen: the last port: must be a whole number from 1 to 65535, not 65550',
    );
  });
});

describe('argument validation of a fake cluster', () => {
  it.each([
    ['createFakeCluster.nodes: must be a whole number from 1 to 99, not 0', { nodes: 0 }],
    ['createFakeCluster.nodes: must be a whole number from 1 to 99, not 2.5', { nodes: 2.5 }],
    [
      'basePort plus 10 for each node: must be a whole number from 1 to 65534, not 65540',
      { basePort: 65_520 },
    ],
    ['createFakeCluster.storage: is not an option of createFakeCluster', { storage: 'raft' }],
  ])('rejects invalid options with the error: %s', async (message, options) => {
    expect(await errorOf(() => createFakeCluster(wrong(options)))).toContain(message);
  });

  const unknown = (where: string, id: string): string =>
    `${where}: unknown node ${id}; nodes are: node1, node2, node3`;
  const rows: readonly (readonly [string, (cluster: FakeCluster) => unknown])[] = [
    [unknown('kill', '"node4"'), c => c.kill('node4')],
    [unknown('restart', '"node0"'), c => c.restart('node0')],
    [unknown('seal', '7'), c => c.seal(wrong(7))],
    [unknown('wipe', '""'), c => c.wipe('')],
    [unknown('pause', '"x"'), c => c.pause('x')],
    [unknown('resume', '"x"'), c => c.resume('x')],
    [unknown('elect', '"x"'), c => c.elect('x')],
    [unknown('partition', '"node9"'), c => c.partition(['node1'], ['node9'])],
    ['partition: node1 is in two groups; name it once', c => c.partition(['node1'], ['node1', 'node2'])],
    ['partition[0]: must be an array, not this string', c => c.partition(wrong('node1'))],
    [unknown('clog', '"x"'), c => c.clog('x')],
    [`clog step: ${steps}-1`, c => c.clog('node1', -1)],
    [unknown('lag', '"x"'), c => c.lag('x', 1)],
    [
      'lag behind: must be a whole number of writes, 0 or more, a time such as "2s", or Infinity, not -1',
      c => c.lag('node2', -1),
    ],
    [unknown('node', '"x"'), c => c.node('x')],
    ['lb: must be one of "round-robin", "health", "sticky", not this string', c => c.lb(wrong('random'))],
    [
      'initAndUnseal.keys: is not an option of initAndUnseal; it takes shares, threshold here',
      c => c.initAndUnseal(wrong({ keys: 1 })),
    ],
    [
      'initAndUnseal: threshold must be greater than one for multiple shares; give both shares and threshold',
      c => c.initAndUnseal({ shares: 5, threshold: 1 }),
    ],
  ];

  it.each(rows)('throws "%s", and leaves the cluster unchanged', async (message, change) => {
    const cluster = createFakeCluster();
    cluster.clock.freeze();
    const { keys } = cluster.initAndUnseal();
    expect(keys).toHaveLength(5);
    const before = JSON.stringify([cluster.trace(), cluster.nodes]);
    expect(await errorOf(() => change(cluster))).toBe(message);
    expect(JSON.stringify([cluster.trace(), cluster.nodes])).toBe(before);
  });
});
