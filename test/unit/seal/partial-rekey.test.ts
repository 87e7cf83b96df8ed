/**
 * The fake applies each request whole, so these tests imitate what a client sees of a server that fails between two
 * writes. `e2e/long/` cuts the requests of real servers.
 */
import { describe, expect, it } from 'vitest';
import { type RekeyOptions, type RekeyPlan, rekeyCluster } from '../../../src/lifecycle/index.ts';
import type { KeyMark } from '../../../src/seal/key-generation/key-mark.ts';
import { rekeyRoutes } from '../../../src/seal/rekey/rekey-routes.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { askShares } from '../../../src/seal/stores/ask-shares.ts';
import type { FakeClusterOptions } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import {
  failWith,
  type Handler,
  interceptedCluster,
  loseResponse,
  nth,
  withFields,
} from './intercepted-cluster.ts';
import { envelopeStore, type MemoryStore, memoryStore } from './memory-store.ts';

const scheme = { secret_shares: 3, secret_threshold: 3 };
const [verify, start, snapshot] = [/^POST .*verify$/, /^POST .*init$/, /snapshot$/];
const isLastShare = (count: number): boolean => count % 3 === 0;
const keepsEverything = /[Kk]eep both sets.*restart no node.*keep all older backups/;
const writeOnlyStore = (): MemoryStore => Object.assign(memoryStore(), { sealed: true });

function site(options: FakeClusterOptions = {}, store: MemoryStore = memoryStore()) {
  const cluster = interceptedCluster({ now: () => Date.UTC(2030, 0, 1), ...options });
  const { fake, vault, direct, keys, intercept } = cluster;
  let mark: KeyMark | undefined;
  const keyStore = Object.assign(store, {
    async saveMark(saved: KeyMark) {
      mark = saved;
    },
    loadMark: async () => mark,
  });
  const routes = () => rekeyRoutes(direct.withNode(fake.leader()?.url as string), 'test', {});
  const rekey = (plan: Partial<RekeyPlan> = {}, callOptions?: RekeyOptions) =>
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore, ...plan }, callOptions);
  /** The server has tried the shares, and has kept the rekey pending. */
  const failWrite: Handler = async (send, request) => {
    await (await routes()).api.restartVerification();
    const status = options.flavor === 'vault-2.0' ? 500 : 400;
    return await failWith(status, 'failed to perform rekey: failed to store keys')(send, request);
  };
  /** Leaves a cluster that accepts neither set, and has no pending rekey. */
  const loseBothSets = () =>
    rekeyCluster(direct, { backup: false, ...scheme, shares: keys, onKeys() {} }, { takeOver: true });
  return {
    ...cluster,
    rekey,
    failWrite,
    loseBothSets,
    mark: () => mark,
    /** Begins another operator's rekey, up to its verification. */
    async startOther(shares: readonly string[]) {
      const { api } = await routes();
      const { nonce = '' } = await api.start({ ...scheme, require_verification: true });
      for (const key of shares) await api.update({ key, nonce });
    },
    elect() {
      fake.stepDown();
      fake.clock.advance('30s');
    },
    newShares: () => store.keys?.keys ?? store.keys?.recovery_keys ?? [],
    isPending: async () => (await routes()).status.started,
    /** Leaves the rekey of a run that was killed before its verification. */
    abandon: () =>
      new Promise<void>(resolve => {
        const ask = () => new Promise<never>(() => resolve());
        void rekey({ newShares: askShares({ threshold: 3, ask }) });
      }),
    /** From now on, snapshots show the key generation of this moment. */
    async freezeGeneration() {
      const bytes = await new Response(await direct.raft.snapshot()).arrayBuffer();
      const stream = () => new Response(bytes).body as ReadableStream<Uint8Array>;
      intercept(snapshot, async send => {
        const response = await send();
        await response.stream().cancel();
        return { ...responseOf(200, ''), header: name => response.header(name), stream };
      });
    },
  };
}

describe.each([
  ['OpenBao', {}],
  ['Vault', { flavor: 'vault-2.0' }],
  ['OpenBao with auto-unseal', { seal: { type: 'transit' } }],
] as const)('rekeyCluster on %s', (_, options) => {
  it('names no set if the server accepts neither after the last share', async () => {
    const { rekey, intercept, loseBothSets, mark } = site(options);
    const cut: Handler = (send, request) => loseBothSets().then(() => failWith(500)(send, request));
    intercept(verify, cut, nth(3));
    const { code, message } = await failure(rekey());
    expect([code, mark()?.cancelled]).toEqual(['NOT_CONVERGED', undefined]);
    expect(message).toMatch(keepsEverything);
  });

  it('names the old shares if the leader fails before the last share, and the next one accepts them', async () => {
    const { fake, rekey, intercept } = site(options);
    const kill: Handler = send => {
      fake.kill('node1');
      return send();
    };
    intercept(verify, kill, nth(3));
    expect((await rekey()).valid).toBe('old');
  });

  it('names no set if someone else has changed the keys before it has sent a new share', async () => {
    const { rekey, loseBothSets } = site(options);
    const onKeys = async () => void (await loseBothSets());
    expect((await failure(rekey({ onKeys }))).code).toBe('NOT_CONVERGED');
  });

  it("sends no share to someone else's rekey that begins after its own has completed", async () => {
    const { rekey, intercept, startOther, newShares, sent } = site(options);
    intercept(verify, loseResponse, nth(3));
    intercept(/^GET .*verify$/, send => startOther(newShares()).then(send), nth(4));
    expect((await failure(rekey())).message).not.toContain('still valid');
    expect(sent(verify)).toHaveLength(3);
  });

  it.each<[string, Handler]>([
    ['never arrive', failWith(502)],
    ['do not complete it', async () => responseOf(200, '{"started":true}')],
  ])(
    'keeps the rekey pending if a write has failed, and the last shares of later rounds %s',
    async (_, later) => {
      const { rekey, intercept, failWrite, isPending, sent } = site(options);
      intercept(verify, (...args) => (sent(verify).length === 3 ? failWrite : later)(...args), isLastShare);
      expect([(await failure(rekey())).code, await isPending()]).toEqual(['NOT_CONVERGED', true]);
    },
  );

  it('keeps a resumed rekey pending, even with takeOver, if it cannot send any share', async () => {
    const { rekey, intercept, isPending, abandon } = site(options);
    await abandon();
    intercept(verify, failWith(502));
    const { code } = await failure(rekey({}, { takeOver: true }));
    expect([code, await isPending()]).toEqual(['NOT_CONVERGED', true]);
  });

  it('cancels a resumed rekey that no share can finish, because its last write has failed', async () => {
    const { rekey, intercept, isPending, abandon } = site(options);
    await abandon();
    intercept(/^GET .*verify$/, withFields({ started: false }));
    expect([(await rekey()).valid, await isPending()]).toEqual(['old', false]);
  });

  it('does not cancel its rekey after an abort if another run has left it with part of its keys', async () => {
    const { rekey, intercept, failWrite, isPending } = site(options);
    const stop = new AbortController();
    intercept(verify, failWrite, count => isLastShare(count) && count <= 12);
    async function* waiting(): AsyncGenerator<string> {
      await failure(rekey());
      stop.abort();
      yield await new Promise<never>(() => {});
    }
    const { message } = await failure(rekey({ newShares: waiting() }, { signal: stop.signal }));
    expect([message, await isPending()]).toEqual([expect.stringContaining('Do not cancel it'), true]);
    expect((await rekey()).valid).toBe('new');
  });

  it('sends the new shares again if one write fails', async () => {
    const { rekey, intercept, failWrite } = site(options);
    intercept(verify, failWrite, nth(3));
    expect((await rekey()).valid).toBe('new');
  });

  it.each(['first', 'resumed'])(
    'leaves the rekey pending while its writes fail, even with takeOver, so that the same plan finishes it (%s run)',
    async run => {
      const { rekey, intercept, failWrite, isPending, mark, abandon } = site(options);
      if (run === 'resumed') await abandon();
      intercept(verify, failWrite, count => isLastShare(count) && count <= 12);
      const { code, message } = await failure(rekey({}, { takeOver: true }));
      expect([code, await isPending(), mark()?.cancelled]).toEqual(['NOT_CONVERGED', true, undefined]);
      expect(message).toMatch(/failed to store keys.*Do not cancel it/);
      expect((await rekey()).valid).toBe('new');
    },
  );

  it('cancels the rekey and names the old shares if the server shows that the last share never arrived', async () => {
    const { rekey, intercept, isPending } = site(options);
    intercept(verify, failWith(502), isLastShare);
    expect([(await rekey()).valid, await isPending()]).toEqual(['old', false]);
  });

  it.each([0, 1])(
    'cancels the rekey, and proves the old shares, if the server says that a new share is wrong (%i lost responses)',
    async lost => {
      const { rekey, newShares, isPending, mark, sent, intercept } = site(options);
      intercept(verify, loseResponse, nth(3 * lost));
      async function* mistyped() {
        const two = newShares().slice(0, 2);
        yield* [...two, wrongShare(...two)];
      }
      const { code, message } = await failure(rekey({ newShares: mistyped() }));
      expect([code, await isPending(), mark()?.cancelled]).toEqual(['SHARES_REJECTED', false, true]);
      expect([message, sent(start).length]).toEqual([
        expect.stringMatching(/old shares are still valid$/),
        2,
      ]);
    },
  );
});

describe('if a former OpenBao leader forwards the last new share, and the new leader responds with 400, rekeyCluster', () => {
  it('rejects the new shares once the leader has accepted the old ones', async () => {
    const { rekey, mark, elect } = site();
    const { code } = await failure(rekey({ onKeys: elect }));
    expect([code, mark()?.cancelled]).toEqual(['SHARES_REJECTED', true]);
  });

  it('names no set if the leader accepts neither', async () => {
    const { rekey, mark, elect, loseBothSets } = site();
    const onKeys = async () => {
      elect();
      await loseBothSets();
    };
    expect([(await failure(rekey({ onKeys }))).code, mark()?.cancelled]).toEqual([
      'NOT_CONVERGED',
      undefined,
    ]);
  });
});

it('rekeyCluster says to restart no node, and cancels nothing, if no node is active after the last share', async () => {
  const { rekey, intercept, failWrite, isPending } = site();
  const cut: Handler = (send, request) => {
    intercept(/sys\/leader$/, withFields({ is_self: false, leader_address: '' }));
    return failWrite(send, request);
  };
  intercept(verify, cut, nth(3));
  expect((await failure(rekey())).message).toMatch(keepsEverything);
  expect(await isPending()).toBe(true);
});

it('rekeyCluster does not advise takeOver if its token expires after a write has failed', async () => {
  const { direct, rekey, intercept, failWrite } = site();
  const cut: Handler = (send, request) =>
    failWrite(send, request).finally(() => direct.auth.token.revokeSelf());
  intercept(verify, cut, nth(3));
  const { message } = await failure(rekey());
  expect(message).toMatch(/the token expired/);
  expect(message).toMatch(keepsEverything);
  expect(message).not.toContain('takeOver');
});

it.each([
  ['lowers the threshold', { secret_shares: 3, secret_threshold: 2 }, true],
  ['keeps the threshold', scheme, false],
  ['has too few shares for the old threshold', { secret_shares: 2, secret_threshold: 2 }, false],
])('says whether more of the new shares may work after a failed rekey that %s', async (_, plan, mayWork) => {
  const { rekey, intercept, loseBothSets } = site();
  const cut: Handler = (send, request) => loseBothSets().then(() => failWith(500)(send, request));
  intercept(verify, cut, nth(plan.secret_threshold));
  for (const run of ['first', 'resumed']) {
    const { code, message } = await failure(rekey(plan));
    expect([code, message.includes('kept the threshold of 3')], run).toEqual(['NOT_CONVERGED', mayWork]);
    expect(message).toContain('unseal no node, whatever an error advises');
  }
});

describe('a resumed rekey', () => {
  it.each([
    ['can be read', memoryStore],
    ['has share checksums', envelopeStore],
    ['is write-only', writeOnlyStore],
  ])('throws NOT_CONVERGED if the server accepts neither set, and the store %s', async (_, newStore) => {
    const { rekey, abandon, loseBothSets, newShares, mark } = site({}, newStore());
    await abandon();
    await loseBothSets();
    const { code, message } = await failure(rekey({ newShares: newShares() }));
    expect([code, mark()?.cancelled]).toEqual(['NOT_CONVERGED', undefined]);
    expect(message).toMatch(keepsEverything);
  });

  it('throws SHARES_REJECTED if both sets are outdated, and the store shows that its rekey had finished', async () => {
    const { direct, rekey, newShares } = site();
    const plan = { secret_shares: 5 };
    await rekey(plan);
    await rekeyCluster(direct, { backup: false, ...scheme, shares: newShares(), onKeys() {} });
    expect((await failure(rekey(plan))).code).toBe('SHARES_REJECTED');
  });

  it.each([
    ['is synchronous', () => undefined],
    ['fails', () => Promise.reject(new Error('disk gone'))],
  ])('finishes with shares that it can read if loadMark %s', async (_, loadMark) => {
    const store = memoryStore();
    const { rekey, abandon } = site({}, store);
    await abandon();
    Object.assign(store, { loadMark });
    expect((await rekey()).valid).toBe('new');
  });

  it.each([
    ['says to restart no node', 'pending', true],
    ['has no such advice', 'finished', false],
  ])('%s if no node is active, and the rekey of its store is %s', async (_, state, warns) => {
    const { rekey, abandon, intercept } = site();
    await (state === 'pending' ? abandon() : rekey());
    intercept(/sys\/leader$/, withFields({ is_self: false, leader_address: '' }));
    expect(keepsEverything.test((await failure(rekey())).message)).toBe(warns);
  });

  it('does not call the old shares valid if it is aborted, or cannot save the new ones', async () => {
    const store = memoryStore();
    const { rekey, abandon } = site({}, store);
    await abandon();
    store.fails = 'before';
    const unsaved = await failure(rekey());
    const stop = new AbortController();
    store.save = async () => stop.abort();
    const aborted = await failure(rekey({}, { signal: stop.signal }));
    expect([unsaved.code, aborted.code]).toEqual(['KEYS_NOT_HANDED_OVER', 'ABORTED']);
    expect(unsaved.message + aborted.message).not.toContain('still valid');
  });

  it('does not mark its store as cancelled if the server accepts the shares in it', async () => {
    const { fake, keys, rekey, newShares, mark, abandon, intercept } = site({}, envelopeStore());
    await abandon();
    // A server that fails at a late write accepts the new shares, and keeps their rekey pending.
    intercept(/update$/, (_, request) => {
      const body = JSON.parse(String(request.body));
      const key = keys[newShares().indexOf(body.key)];
      return fake.transport({ ...request, body: JSON.stringify({ ...body, key }) });
    });
    expect((await rekey({ shares: newShares() }, { takeOver: true })).valid).toBe('new');
    expect(mark()?.cancelled).toBeUndefined();
  });
});

describe('the error about a rekey that is in progress', () => {
  it('says what takeOver can cost if that rekey waits for its verification', async () => {
    const { vault, keys, rekey, abandon } = site({}, writeOnlyStore());
    await abandon();
    const calls = [
      () => rehearseShares(vault, keys),
      () => rekey({ keyStore: memoryStore() }),
      () => rekey({ newShares: keys.slice(0, 3) }),
    ];
    for (const call of calls) {
      const { message } = await failure(call());
      expect(message).toMatch(/part of the new keys.*"takeOver" cancels it, and with it that repair/);
      expect(message).not.toContain('changed no share');
    }
  });

  it('says that it has changed no share if it has no new shares yet', async () => {
    const { vault, direct, keys } = site();
    await (await rekeyRoutes(direct, 'test', {})).api.start({ ...scheme, require_verification: true });
    await expect(rehearseShares(vault, keys)).rejects.toThrow(/has changed no share.*set "takeOver"/);
  });
});

describe('if the server accepts the new shares', () => {
  const rekeyAgain = expect.stringMatching(/left the rekey unfinished\. Rekey again/);
  const anyDoubt = expect.stringMatching(/rekey again now/i);

  it.each([
    ['can be read', 'newShares', memoryStore],
    ['has share checksums', 'newShares', envelopeStore],
    ['has share checksums', 'shares', envelopeStore],
  ])(
    'but keeps its key generation, every run says to rekey again (the store %s, and they are passed as %s)',
    async (_, field, newStore) => {
      const { rekey, intercept, freezeGeneration, newShares, mark } = site({}, newStore());
      await freezeGeneration();
      intercept(verify, loseResponse, nth(3));
      for (const report of [await rekey(), await rekey({ [field]: newShares() })]) {
        expect([report.valid, report.nextSteps?.[0]]).toEqual(['new', rekeyAgain]);
        expect([report.mark?.generation, mark()?.generation]).toEqual([undefined, undefined]);
      }
    },
  );

  it('but keeps its key generation, a run that cannot test them says to rekey again if they work', async () => {
    const { rekey, freezeGeneration } = site({}, writeOnlyStore());
    await freezeGeneration();
    await rekey();
    await expect(rekey()).rejects.toThrow('If they work, the server has left that rekey unfinished');
  });

  it('but still reports the old number of shares, every run says to rekey again', async () => {
    const { rekey, intercept } = site();
    intercept(snapshot, failWith(403, 'permission denied'));
    intercept(/seal-status$/, withFields({ n: 5 }));
    intercept(verify, loseResponse, nth(3));
    for (const report of [await rekey(), await rekey()]) expect(report.nextSteps?.[0]).toEqual(rekeyAgain);
  });

  it('after a lost response, and has a new key generation, no run says to rekey again', async () => {
    const { rekey, intercept, mark } = site();
    intercept(verify, loseResponse, nth(3));
    for (const report of [await rekey(), await rekey()]) {
      expect(report.nextSteps).not.toContainEqual(anyDoubt);
      expect([report.mark?.generation, mark()]).toEqual([expect.any(String), report.mark]);
    }
  });

  it.each([
    ['says that it cannot tell whether the rekey has finished, if the response was lost', true],
    ['has no doubt if the server has confirmed the rekey', false],
  ])('and the token may take no snapshot, the report %s', async (_, isLost) => {
    const { rekey, intercept } = site();
    intercept(snapshot, failWith(403, 'permission denied'));
    if (isLost) intercept(verify, loseResponse, nth(3));
    expect((await rekey()).nextSteps?.some(step => /did not confirm/.test(step))).toBe(isLost);
  });
});
