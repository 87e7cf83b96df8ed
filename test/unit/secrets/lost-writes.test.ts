import { describe, expect, it, vi } from 'vitest';
import { type Transport, TransportTimeout } from '../../../src/http/transport.ts';
import { type Kv2, VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { createFakeCluster, createFakeVault } from '../../support/fakes.ts';
import { heavyUnless } from '../../support/heavy-tag.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { manualClock } from '../http/manual-clock.ts';
import { networkError, scriptedTransport } from '../http/scripted-transport.ts';

type Fake = ReturnType<typeof createFakeVault>;

const setUp = (retry?: { attempts: number }) => {
  const fake = createFakeVault({ seed: 7 });
  const random = () => 0;
  const vault = new VaultClient({
    address: fake.url,
    transport: fake.transport,
    token: fake.keys.root,
    random,
    retry,
  });
  const loseResponse = (method: string, phase: 'before' | 'after-commit' = 'after-commit') =>
    fake.faults.on({ method, path: 'secret/data/app' }).reset(phase).times(1);
  return { fake, vault, kv: vault.kv('secret'), loseResponse };
};

/** A fake with frozen time, and clients whose first write is reset. `meanwhile` runs before they notice. */
function interrupted(phase: 'before' | 'after-commit', meanwhile?: () => Promise<unknown>) {
  const { fake, kv } = setUp();
  fake.clock.freeze();
  const client = (options: Partial<VaultClientOptions> = {}, next: Transport = fake.transport) => {
    let isFirst = true;
    const transport: Transport = async request => {
      if (request.method === 'GET' || !isFirst) return await next(request);
      isFirst = false;
      if (phase === 'after-commit') await (await fake.transport(request)).text();
      await meanwhile?.();
      throw networkError('ECONNRESET');
    };
    const clock = movingClock(fake);
    return new VaultClient({ address: fake.url, transport, token: fake.keys.root, clock, ...options }).kv(
      'secret',
    );
  };
  return { fake, kv, client };
}

for (const aheadMs of [0, 30, 400, 5000, 3_600_000, -150, -400, -950, -5000, -3_600_000])
  describe(
    `a KV write whose response is lost, when the client's clock is ${aheadMs} ms ahead`,
    heavyUnless(Math.abs(aheadMs) === 5000),
    () => {
      let ticks = 0;
      const skewed = (fake: Fake) => ({
        clock: {
          ...movingClock(fake),
          nowMs: () => fake.clock.now() + aheadMs,
          // Like a real clock, it never shows the same time twice.
          monotonicMs: () => fake.clock.now() + ticks++ / 1000,
        },
      });
      /** The server's clock counts whole seconds, so each case runs at several points within a second. */
      const phasesMs = [0, 250, 500, 750, 990];

      it('is recognized as applied', async () => {
        for (const phaseMs of phasesMs) {
          const { fake, client } = interrupted('after-commit');
          fake.clock.advance(1000 - (fake.clock.now() % 1000) + phaseMs);
          expect(await client(skewed(fake)).write('app', { colour: 'red' })).toMatchObject({ version: 1 });
        }
      });

      it.each([
        [100, 'NETWORK', 'NETWORK'],
        [900, 'NETWORK', 'NETWORK'],
        [1100, 2, 'CHECK_AND_SET_FAILED'],
        [5000, 2, 'CHECK_AND_SET_FAILED'],
        [3_600_000, 2, 'CHECK_AND_SET_FAILED'],
      ])('is not confused with equal data written %i ms before the call', async (ageMs, ...expected) => {
        for (const phaseMs of phasesMs) {
          const results = [{}, { cas: 0 }].map(async options => {
            const { fake, kv, client } = interrupted('before');
            fake.clock.advance(1000 - (fake.clock.now() % 1000) + phaseMs);
            await kv.write('app', { colour: 'red' });
            fake.clock.advance(ageMs);
            const writing = client(skewed(fake)).write('app', { colour: 'red' }, options);
            return await writing.then(
              ({ version }) => version,
              ({ code }) => code,
            );
          });
          expect(await Promise.all(results)).toEqual(expected);
        }
      });
    },
  );

describe('a KV write whose response is lost, when version timestamps must show whether it was applied,', () => {
  /** A gateway that sets its own `Date` header, or none, and may block the health of the node. */
  const gateway =
    (fake: Fake, aheadMs: number | undefined, blocksHealth: boolean): Transport =>
    async request => {
      if (blocksHealth && request.path.includes('health'))
        return await scriptedTransport({ status: 403 })(request);
      const response = await fake.transport(request);
      const date = aheadMs === undefined ? undefined : new Date(fake.clock.now() + aheadMs).toUTCString();
      const header = (name: string) => (name === 'date' ? date : response.header(name));
      return {
        status: response.status,
        header,
        text: () => response.text(),
        stream: () => response.stream(),
      };
    };

  it.each([60_000, -60_000, undefined])(
    'is recognized as applied although the Date header of a gateway is %s ms ahead',
    async aheadMs => {
      const { fake, client } = interrupted('after-commit');
      expect(await client({}, gateway(fake, aheadMs, false)).write('app', {})).toMatchObject({ version: 1 });
    },
  );

  it.each([
    [0, 2],
    [undefined, 'NETWORK'],
  ])(
    'uses the Date header if sys/health is blocked, and throws NETWORK without it (header offset in ms: %s)',
    async (aheadMs, result) => {
      const { fake, kv, client } = interrupted('before');
      await kv.write('app', {});
      fake.clock.advance('5s');
      const clock = { ...movingClock(fake), nowMs: () => fake.clock.now() - 60_000 };
      const writing = client({ clock }, gateway(fake, aheadMs, true)).write('app', {});
      expect(
        await writing.then(
          ({ version }) => version,
          ({ code }) => code,
        ),
      ).toBe(result);
    },
  );

  it("throws NETWORK if the server's time is unknown and an earlier version has equal data", async () => {
    const { fake, kv, client } = interrupted('before');
    await kv.write('app', {});
    fake.clock.advance('5s');
    const writing = client({}, gateway(fake, undefined, true)).write('app', {});
    await expect(writing).rejects.toMatchObject({ code: 'NETWORK' });
  });

  it("uses the server's time to rule out an earlier version with equal data, even without a Date header", async () => {
    const { fake, kv, client } = interrupted('before', async () => fake.clock.advance('6s'));
    await kv.write('app', {});
    fake.clock.advance('5s');
    // By this clock, the earlier version with equal data was written during the call.
    const clock = { ...movingClock(fake), nowMs: () => fake.clock.now() - 8000 };
    expect(await client({ clock }, gateway(fake, undefined, false)).write('app', {})).toMatchObject({
      version: 2,
    });
  });

  it("is recognized as applied despite another client's newer write and a Date header that is 5 s ahead", async () => {
    for (const options of [{}, { cas: 0 }]) {
      const { fake, kv, client } = interrupted('after-commit', () => kv.write('app', { colour: 'green' }));
      const writing = client({}, gateway(fake, 5000, false)).write('app', { colour: 'red' }, options);
      expect(await writing).toMatchObject({ version: 1 });
    }
  });

  it('is recognized as applied, without hanging, when the client has a frozen test clock', async () => {
    const { fake, client } = interrupted('after-commit');
    const writing = client({ clock: fake.clock.forClient, random: () => 0 }).write('app', {});
    expect(await writing).toMatchObject({ version: 1 });
  });

  it('is recognized as applied although the machine slept during the call', async () => {
    const { fake, client } = interrupted('after-commit', async () => fake.clock.advance('1h'));
    const clock = { ...movingClock(fake), monotonicMs: () => 0, nowMs: () => fake.clock.now() + 5000 };
    expect(await client({ clock }).write('app', {})).toMatchObject({ version: 1 });
  });
});

describe('a KV write whose response is lost', () => {
  it("is recognized as applied, with the Date header as the server's time, if the sys/health request fails", async () => {
    const { fake, client } = interrupted('after-commit');
    const kv = client({}, async request => {
      if (request.path.includes('health')) throw networkError('ECONNRESET');
      return await fake.transport(request);
    });
    expect(await kv.write('app', {})).toMatchObject({ version: 1 });
  });

  it('succeeds without creating a second version if the server had applied it', async () => {
    const { kv, loseResponse } = setUp();
    loseResponse('POST');
    expect(
      await kv.write('app', { colour: 'blue', gone: undefined, list: [1, { b: 2, a: 1 }] }),
    ).toMatchObject({
      version: 1,
    });
    loseResponse('POST');
    expect(await kv.write('app', { colour: 'red' }, { cas: 1 })).toMatchObject({ version: 2 });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it('is retried if it was not applied', async () => {
    const { kv, loseResponse } = setUp();
    await kv.write('app', { colour: 'blue' });
    loseResponse('POST', 'before');
    expect(await kv.write('app', { colour: 'red' }, { cas: 1 })).toMatchObject({ version: 2 });
    expect((await kv.read('app')).data).toEqual({ colour: 'red' });
  });

  it('throws CHECK_AND_SET_FAILED if another client wrote first', async () => {
    const { kv, loseResponse } = setUp();
    await kv.write('app', { colour: 'blue' });
    await kv.write('app', { colour: 'green' });
    loseResponse('POST', 'before');
    await expect(kv.write('app', { colour: 'red' }, { cas: 1 })).rejects.toMatchObject({
      code: 'CHECK_AND_SET_FAILED',
    });
  });

  it('returns its own version, and overwrites nothing, if other clients have written newer versions since', async () => {
    for (const options of [{}, { cas: 0 }]) {
      const { kv, client } = interrupted('after-commit', async () => {
        for (const colour of ['green', 'grey']) await kv.write('app', { colour });
      });
      expect(await client().write('app', { colour: 'red' }, options)).toMatchObject({ version: 1 });
      expect((await kv.get('app')).data).toEqual({ colour: 'grey' });
    }
  });

  it.each([
    ['deleted', (kv: Kv2) => kv.delete('app', { versions: [1] })],
    ['pruned', (kv: Kv2) => kv.writeConfig({ max_versions: 1 })],
  ])('throws NETWORK, not a cas conflict, if the version that it created was %s', async (_, remove) => {
    for (const options of [{}, { cas: 0 }]) {
      const { kv, client } = interrupted('after-commit', async () => {
        await remove(kv);
        await kv.write('app', { colour: 'green' });
      });
      const writing = client().write('app', { colour: 'red' }, options);
      await expect(writing).rejects.toMatchObject({ code: 'NETWORK', unsent: false });
      expect((await kv.get('app')).metadata.version).toBe(2);
    }
  });

  it.each([
    ['a longer list', { hosts: ['a'] }, { hosts: ['a', 'b'] }],
    ['a list with one other item', { hosts: ['a', 'b'] }, { hosts: ['a', 'c'] }],
    ['a string in place of a list', { hosts: ['a'] }, { hosts: 'a' }],
    ['an additional field', { a: 1 }, { a: 1, b: 2 }],
  ])("is not confused with another client's write whose data differs only by %s", async (_, ours, theirs) => {
    const { kv, client } = interrupted('before', () => kv.write('app', theirs));
    expect(await client().write('app', ours)).toMatchObject({ version: 2 });
    expect((await kv.get('app')).data).toEqual(ours);
  });

  it('throws CHECK_AND_SET_FAILED if the version with equal data is not the one right after its cas version', async () => {
    const { kv, client } = interrupted('before', async () => {
      for (const colour of ['green', 'red']) await kv.write('app', { colour });
    });
    const writing = client().write('app', { colour: 'red' }, { cas: 0 });
    await expect(writing).rejects.toMatchObject({ code: 'CHECK_AND_SET_FAILED' });
  });

  it('is retried if it was not applied, even though its cas version has equal data', async () => {
    const { kv, client } = interrupted('before');
    await kv.write('app', { colour: 'red' });
    expect(await client().write('app', { colour: 'red' }, { cas: 1 })).toMatchObject({ version: 2 });
  });

  it.each([0, -60_000])('is retried without reading earlier versions (clock skew %i ms)', async aheadMs => {
    const { fake, kv, client } = interrupted('before');
    for (const colour of ['green', 'grey']) await kv.write('app', { colour });
    fake.clock.advance('5s');
    const clock = { ...movingClock(fake), nowMs: () => fake.clock.now() + aheadMs };
    const next = vi.fn(fake.transport);
    expect(await client({ clock }, next).write('app', {})).toMatchObject({ version: 3 });
    expect(next.mock.calls.filter(([{ path }]) => path.includes('version='))).toEqual([]);
  });

  it('returns its own version if it was a patch and another client has since patched other fields', async () => {
    const { kv, fake, client } = interrupted('after-commit', () => kv.patch('app', { size: 2 }));
    await kv.write('app', { colour: 'blue', shape: 'round' });
    fake.clock.advance('5s');
    expect(await client().patch('app', { colour: 'red', box: { a: 1 } })).toMatchObject({ version: 2 });
  });

  it('returns its own version if the same client has since written a newer one', async () => {
    const { client } = interrupted('after-commit', () => kv.write('app', { colour: 'green' }));
    const kv: Kv2 = client();
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 1 });
  });

  it("is retried if it was a patch that was not applied, even though another client's newer version has its values", async () => {
    const { kv, fake, client } = interrupted('before', () => kv.patch('app', { size: 2 }));
    await kv.write('app', { colour: 'red' });
    fake.clock.advance('5s');
    expect(await client().patch('app', { colour: 'red' })).toMatchObject({ version: 3 });
  });

  it('is recognized as applied if it was a patch and the server dropped a null field from one of its list items', async () => {
    const { kv, client } = interrupted('after-commit');
    await kv.write('app', {});
    expect(await client().patch('app', { users: [{ name: 'a', mail: null }] })).toMatchObject({ version: 2 });
  });

  it('is not confused with a version that the same client wrote a moment ago', async () => {
    const { fake, kv, loseResponse } = setUp();
    fake.clock.freeze();
    await kv.write('app', { colour: 'blue' });
    await kv.write('app', { colour: 'red' });
    loseResponse('POST', 'before');
    expect(await kv.write('app', { colour: 'blue' })).toMatchObject({ version: 3 });
  });

  it("is recognized as applied although it has the same timestamp as the client's previous write", async () => {
    const { fake } = setUp();
    fake.clock.freeze();
    let writes = 0;
    const kv = new VaultClient({
      address: fake.url,
      token: fake.keys.root,
      clock: movingClock(fake),
      transport: async request => {
        const response = await fake.transport(request);
        if (request.method === 'POST' && ++writes === 2) throw networkError('ECONNRESET');
        return response;
      },
    }).kv('secret');
    await kv.write('app', { colour: 'blue' });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 2 });
  });

  it('is not confused with an earlier version of the same client after a write to another secret', async () => {
    const { fake, kv, loseResponse } = setUp();
    fake.clock.freeze();
    for (const path of ['app', 'other']) await kv.write(path, { colour: 'blue' });
    loseResponse('POST', 'before');
    expect(await kv.write('app', { colour: 'blue' })).toMatchObject({ version: 2 });
  });

  it('is not confused with the version of a concurrent call of the same client', async () => {
    const { kv, loseResponse } = setUp();
    loseResponse('POST', 'before');
    const claims = await Promise.allSettled([1, 2].map(() => kv.write('app', { taken: true }, { cas: 0 })));
    expect(claims.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  it("is recognized as applied after deleteMetadata has reset the secret's version numbers", async () => {
    const { fake, kv, loseResponse } = setUp();
    await kv.write('app', { colour: 'blue' });
    await kv.deleteMetadata('app');
    fake.clock.advance('1s');
    loseResponse('POST');
    expect(await kv.write('app', { colour: 'blue' })).toMatchObject({ version: 1 });
  });

  it('is recognized as applied although the caller has since mutated the data object', async () => {
    const data = { count: 1 };
    const { client } = interrupted('after-commit', async () => data.count++);
    expect(await client().write('app', data)).toMatchObject({ version: 1 });
  });

  it('is recognized as applied if it was a patch, by comparing only the patched fields', async () => {
    const { kv, loseResponse } = setUp();
    await kv.write('app', { colour: 'blue', size: { x: 1, y: 2 }, old: 'yes' });
    loseResponse('PATCH');
    expect(await kv.patch('app', { size: { y: 3 }, old: null })).toMatchObject({ version: 2 });
    expect((await kv.read('app')).data).toEqual({ colour: 'blue', size: { x: 1, y: 3 } });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it('throws NETWORK if retries are disabled or the secret cannot be read', async () => {
    const { kv, loseResponse } = setUp({ attempts: 1 });
    loseResponse('POST');
    await expect(kv.write('app', { colour: 'blue' })).rejects.toMatchObject({ code: 'NETWORK' });

    const other = setUp();
    await other.vault.sys.policies.write(
      'write',
      'path "secret/data/app" { capabilities = ["create", "update"] }',
    );
    const { client_token } = await other.vault.auth.token.create({
      policies: ['write'],
      no_default_policy: true,
    });
    other.loseResponse('POST');
    const writing = other.vault.withToken(client_token).kv('secret').write('app', { colour: 'blue' });
    await expect(writing).rejects.toMatchObject({ code: 'NETWORK' });
  });
});

describe.each([
  ['the client', new TransportTimeout(1000)],
  ['a proxy', { status: 504 }],
  ['a proxy that responds with 408', { status: 408 }],
])('a KV write that is still in flight when %s times out', (_, timeout) => {
  /** The first write reaches the server after this many later requests. */
  function overtakenBy(requests: number) {
    const { fake, kv } = setUp();
    let held: Parameters<typeof fake.transport>[0] | undefined;
    let passed = 0;
    const arrive = async () => await (await fake.transport(held!)).text();
    const transport: typeof fake.transport = async request => {
      if (held === undefined && request.method === 'POST') {
        held = request;
        return await scriptedTransport(timeout)(request);
      }
      if (held !== undefined && passed++ === requests) await arrive();
      return await fake.transport(request);
    };
    const vault = new VaultClient({ address: fake.url, transport, token: fake.keys.root, random: () => 0 });
    return { kv: vault.kv('secret'), arrive, versions: async () => (await kv.get('app')).metadata.version };
  }

  it('is stored once, even if it reaches the server after the client has checked whether it was applied', async () => {
    const { kv, versions } = overtakenBy(1);
    expect([(await kv.write('app', {})).version, await versions()]).toEqual([1, 1]);
  });

  it('is not retried if it has no cas option', async () => {
    const { kv, arrive, versions } = overtakenBy(100);
    await expect(kv.write('app', {})).rejects.toMatchObject({ unsent: false });
    await arrive();
    expect(await versions()).toBe(1);
  });

  it('is retried if it has the cas option, which lets only one of the two attempts apply', async () => {
    const { kv, arrive, versions } = overtakenBy(100);
    await kv.write('app', {}, { cas: 0 });
    await arrive();
    expect(await versions()).toBe(1);
  });
});

describe.each([
  ['listed in the nodes option', ['http://leader:8200']],
  ['behind a load balancer', []],
])('a KV write that a standby redirects to a dead leader %s', (_, nodes) => {
  /** Returns an engine whose next write is redirected, after the standby has forwarded it or not. */
  async function redirectedOnce({
    forwarded = false,
    passes = 0,
    failedReads = 0,
    policy = 'path "*" { capabilities = ["read", "update"] }',
  }) {
    const { fake, vault: root, kv } = setUp();
    await root.sys.policies.write('app', policy);
    const { client_token: token } = await root.auth.token.create({ policies: ['app'] });
    await kv.write('app', { colour: 'blue' });
    // The client's clock is frozen, so a write would seem older than its call if the server's kept running.
    fake.clock.freeze();
    fake.clock.advance('5s');
    let redirected = false;
    const transport: typeof fake.transport = async request => {
      if (request.origin !== fake.url) throw networkError('ECONNREFUSED', 'connect');
      if (redirected && request.path.includes('/data/') && request.method === 'GET' && failedReads-- > 0)
        return await scriptedTransport({ status: 500, body: { errors: ['internal error'] } })(request);
      if (request.method !== 'POST' || redirected || passes-- > 0) return await fake.transport(request);
      redirected = true;
      if (forwarded) await (await fake.transport(request)).text();
      const headers = { location: `http://leader:8200${request.path}` };
      return await scriptedTransport({ status: 307, headers })(request);
    };
    const clock = manualClock(fake.clock.now());
    // With `reads: 'any'`, the client does not look for the active node, so a standby may forward its writes.
    const vault = new VaultClient({ address: fake.url, nodes, transport, token, clock, reads: 'any' });
    return vault.kv('secret');
  }

  it('is not duplicated if the leader had stored it', async () => {
    const kv = await redirectedOnce({ forwarded: true });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 2 });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it.each(['red', 'blue'])('is retried if it was not stored (old value: blue, new: %s)', async colour => {
    const kv = await redirectedOnce({});
    expect(await kv.write('app', { colour })).toMatchObject({ version: 2 });
  });

  it('is retried, and not mistaken for the client’s previous write of equal data', async () => {
    const kv = await redirectedOnce({ passes: 1 });
    await kv.write('app', { colour: 'red' });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 3 });
  });

  it('throws NO_ACTIVE_NODE without a retry if the check whether it was stored fails', async () => {
    const kv = await redirectedOnce({ forwarded: true, failedReads: 4 });
    await expect(kv.write('app', { colour: 'red' })).rejects.toMatchObject({ code: 'NO_ACTIVE_NODE' });
    expect((await kv.readMetadata('app')).current_version).toBe(2);
  });

  it('is retried if the token lacks the read capability to check whether it was stored', async () => {
    const kv = await redirectedOnce({ policy: 'path "*" { capabilities = ["update"] }' });
    expect(await kv.write('app', { colour: 'red' })).toMatchObject({ version: 2 });
  });
});

describe('a KV write that a standby redirects to a live leader', () => {
  const [ours, theirs] = [{ owner: 'us' }, { owner: 'them' }];

  /** `forwarded`: the leader has stored the write before the standby redirects it. */
  function redirected(options: { forwarded?: boolean; rival?: object; attempts?: number | undefined }) {
    const { fake, kv } = setUp();
    const [address, leader] = ['http://standby:8200', fake.url];
    const serve: Transport = request => fake.transport({ ...request, origin: leader });
    const transport: Transport = async request => {
      if (request.method === 'GET' || request.origin === leader) return await serve(request);
      if (options.forwarded) await (await serve(request)).text();
      if (options.rival) await kv.write('lock', { ...options.rival }, { cas: 0 });
      return await scriptedTransport({ status: 307, headers: { location: leader + request.path } })(request);
    };
    const vault = new VaultClient({
      address,
      nodes: [leader],
      transport,
      token: fake.keys.root,
      reads: 'any',
      retry: { attempts: options.attempts },
    });
    return { vault, versions: async () => (await kv.readMetadata('lock')).current_version };
  }
  const claim = (vault: VaultClient) => vault.kv('secret').write('lock', ours, { cas: 0 });
  const unknown = { code: 'NO_ACTIVE_NODE', unsent: false };

  it('is applied once if the standby had not forwarded it', async () => {
    expect(await claim(redirected({}).vault)).toMatchObject({ version: 1 });
  });

  it.each([undefined, 1])('is stored once if also forwarded (no cas, retry.attempts: %s)', async attempts => {
    const { vault, versions } = redirected({ forwarded: true, attempts });
    expect([(await vault.kv('secret').write('lock', ours)).version, await versions()]).toEqual([1, 1]);
  });

  it('with cas throws NO_ACTIVE_NODE, not a cas conflict, if the standby had already forwarded it', async () => {
    await expect(claim(redirected({ forwarded: true }).vault)).rejects.toMatchObject(unknown);
  });

  it('throws NO_ACTIVE_NODE from vault.write, not a cas conflict, if the standby had already forwarded it', async () => {
    const { vault } = redirected({ forwarded: true });
    const write = vault.write('secret/data/lock', { data: ours, options: { cas: 0 } });
    await expect(write).rejects.toMatchObject(unknown);
  });

  it("does not mistake another client's write of equal data for its own", async () => {
    await expect(claim(redirected({ rival: ours }).vault)).rejects.toMatchObject(unknown);
  });

  it('throws CHECK_AND_SET_FAILED if another client wrote different data first', async () => {
    const { vault } = redirected({ rival: theirs });
    await expect(claim(vault)).rejects.toMatchObject({ code: 'CHECK_AND_SET_FAILED' });
  });
});

it('a KV write with a lost response throws NETWORK, not a cas conflict, if a stale standby reports no such secret', async () => {
  const { fake, loseResponse } = setUp();
  const stale = scriptedTransport({ status: 404, body: { errors: [] } });
  const transport: Transport = request =>
    request.method === 'GET' && request.path.includes('/data/') ? stale(request) : fake.transport(request);
  const vault = new VaultClient({ address: fake.url, transport, token: fake.keys.root, random: () => 0 });
  loseResponse('POST');
  const claim = vault.kv('secret').write('app', { owner: 'us' }, { cas: 0 });
  await expect(claim).rejects.toMatchObject({ code: 'NETWORK', unsent: false });
});

it.each(['no-store', 'no-cache, no-store'])(
  'the first write of a KV secret succeeds despite a lost response and a lagging standby that sends Cache-Control: %s',
  async cacheControl => {
    const cluster = createFakeCluster({ seed: 7 });
    const { rootToken: token } = cluster.initAndUnseal();
    cluster.elect('node1');
    const options = { token, transport: cluster.transport, clock: movingClock(cluster) };
    const root = new VaultClient({ ...options, address: cluster.node('node1').url });
    await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
    cluster.clock.advance('5s');
    cluster.lag('node2', '1m');
    cluster.faults.on({ method: 'POST', path: 'secret/data/app' }).reset('after-commit').times(1);
    const transport: Transport = async request => {
      const response = await cluster.transport(request);
      const header = (name: string) => (name === 'cache-control' ? cacheControl : response.header(name));
      return {
        status: response.status,
        header,
        text: () => response.text(),
        stream: () => response.stream(),
      };
    };
    const vault = new VaultClient({ ...options, transport, address: cluster.node('node2').url });
    expect(await vault.kv('secret').write('app', { colour: 'red' })).toMatchObject({ version: 1 });
  },
);
