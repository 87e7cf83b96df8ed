import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient, VaultClientOptions } from '../../../../src/client.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import { rekeyCluster, restoreSnapshot, rotateKeyring, unsealNode } from '../../../../src/lifecycle/index.ts';
import type { RestoreReport } from '../../../../src/lifecycle/restore/restore-report.ts';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { AbortProbe, unabortedRekeyRequests } from '../../seal/abort-probe.ts';

/** A cluster of OpenBao that node1 leads, and a snapshot of it. `intercept` may respond in place of a node. */
async function backedUp(options: FakeClusterOptions = {}) {
  const running = unsealedCluster({ seed: 3, ...options }, { shares: 3, threshold: 2 });
  const { fake: cluster, shares } = running;
  cluster.elect('node1');
  const hurry = setInterval(() => cluster.clock.advance(100), 1);
  onTestFinished(() => clearInterval(hurry));
  const urls = cluster.nodes.map(({ url }) => url) as [string, ...string[]];
  const sent: string[] = [];
  const connect = (
    intercept?: (
      request: TransportRequest,
    ) => TransportResponse | undefined | Promise<TransportResponse | undefined>,
    more: Partial<VaultClientOptions> = {},
  ): VaultClient => {
    const transport: Transport = async request => {
      if (request.method !== 'GET') sent.push(request.path);
      return (await intercept?.(request)) ?? (await cluster.transport(request));
    };
    return running.connect({ transport, ...more });
  };
  const vault = connect();
  const save = async (): Promise<Uint8Array> =>
    new Uint8Array(await new Response(await vault.withNode(urls[0]).raft.snapshot()).arrayBuffer());
  const count = (path: string): number => sent.filter(one => one === `/v1/${path}`).length;
  return { cluster, shares, urls, vault, connect, count, save, snapshot: await save() };
}

function response(status: number, location?: string): TransportResponse {
  return {
    status,
    header: name => (name === 'location' ? location : undefined),
    text: async () => '{"errors":["permission denied"]}',
    stream: () => new ReadableStream(),
  };
}

const states = ({ nodes }: RestoreReport): string[] =>
  nodes.map(({ state, stale }) => (stale ? 'stale' : state));

describe('restoreSnapshot does not report OpenBao standbys with stale caches as "applied"', () => {
  it.each([
    ['denies', response(403)],
    ['redirects', response(302, 'https://login.example/v1/sso')],
  ])('when a gateway %s the reads of mounts, members and health', async (_, blocked) => {
    const { connect, snapshot } = await backedUp();
    const vault = connect(({ path }) =>
      /ui\/mounts|raft\/configuration|health/.test(path) ? blocked : undefined,
    );
    expect(states(await restoreSnapshot(vault, snapshot))).toEqual(['applied', 'stale', 'stale']);
  });

  it('but as not caught up, and reports the whole restore as "restart-needed"', async () => {
    const { vault, snapshot } = await backedUp();
    const report = await restoreSnapshot(vault, snapshot);
    expect(report.state).toBe('restart-needed');
    expect(report.nodes.map(({ state }) => state)).toEqual(['applied', 'away', 'away']);
  });

  it('when the client has only the address of the leader', async () => {
    const { connect, snapshot } = await backedUp();
    expect(await restoreSnapshot(connect(undefined, { nodes: [] }), snapshot)).toMatchObject({
      state: 'restart-needed',
      nextSteps: [
        expect.stringContaining('the cluster has 3 nodes (node1, node2, node3) and the client has 1'),
      ],
    });
    const limited = connect(({ path }) => (path.endsWith('configuration') ? response(403) : undefined), {
      nodes: [],
    });
    expect((await restoreSnapshot(limited, snapshot)).nextSteps).toEqual([
      expect.stringContaining('the snapshot lists 3 nodes and the client has 1'),
    ]);
  });
});

describe('restoreSnapshot with "shares" does not seal and unseal the standbys to clear their caches', () => {
  it('if the shares are wrong, in which case it restores nothing either', async () => {
    const { vault, snapshot, count } = await backedUp();
    const { shares } = await backedUp({ seed: 4 });
    expect((await failure(restoreSnapshot(vault, snapshot, { shares }))).code).toBe('SHARES_REJECTED');
    expect([count('sys/seal'), count('sys/storage/raft/snapshot')]).toEqual([0, 0]);
  });

  it('if the snapshot has other key shares, and advises testing those with rehearseShares before a restart', async () => {
    const { vault, snapshot, shares: old, count } = await backedUp();
    const shares: string[] = [];
    await rekeyCluster(vault, {
      backup: false,
      shares: old,
      secret_shares: 3,
      secret_threshold: 2,
      onKeys: ({ keys = [] }) => void shares.push(...keys),
    });
    const { nextSteps } = await restoreSnapshot(vault, snapshot, { shares, force: true });
    expect(count('sys/seal')).toBe(0);
    expect(nextSteps[0]).toContain('Prove them with rehearseShares before you restart');
    expect(nextSteps.at(-1)).toContain('restart and unseal');
  });

  it('if the standby expects the threshold from before a rekey', async () => {
    const { vault, save, shares: old, count } = await backedUp({ seal: { type: 'transit' } });
    const shares: string[] = [];
    await rekeyCluster(vault, {
      backup: false,
      shares: old,
      secret_shares: 5,
      secret_threshold: 3,
      onKeys: ({ recovery_keys = [] }) => void shares.push(...recovery_keys),
    });
    const { nextSteps } = await restoreSnapshot(vault, await save(), { shares });
    expect(count('sys/seal')).toBe(0);
    expect(nextSteps[0]).toContain('still expects 2 of 3 key shares');
  });

  it('while another voter is cut off from the leader', async () => {
    const { cluster, connect, snapshot, shares, urls, count } = await backedUp();
    const vault = connect(({ path }) => {
      if (path.endsWith('ui/mounts') && count('sys/storage/raft/snapshot') > 0)
        cluster.lag('node3', Number.POSITIVE_INFINITY);
      return undefined;
    });
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect(count('sys/seal')).toBe(0);
    expect(states(report)).toEqual(['applied', 'stale', 'stale']);
    expect(report.nextSteps[0]).toMatch(
      new RegExp(`must reach raft index (\\d+) .*${urls[2]} is a standby at raft index (?!\\1\\b)`),
    );
  });

  it.each<[string, (seen: object) => TransportResponse, string]>([
    [
      'claims to be the leader too',
      seen => responseOf(200, JSON.stringify({ ...seen, is_self: true })),
      'is active',
    ],
    ['stops responding', () => response(502), 'cannot be queried (GET /sys/leader: 502'],
  ])('while another voter %s', async (_, respond, state) => {
    const { cluster, connect, snapshot, shares, urls, count } = await backedUp();
    const vault = connect(async request => {
      const isProbed = count('sys/wrapping/wrap') > 0;
      if (!isProbed || request.origin !== urls[2] || !request.path.endsWith('/leader')) return undefined;
      return respond(JSON.parse(await (await cluster.transport(request)).text()));
    });
    const { nextSteps } = await restoreSnapshot(vault, snapshot, { shares });
    expect(count('sys/seal')).toBe(0);
    expect(nextSteps[0]).toContain(`${urls[2]} ${state}`);
  });

  it('if another node was down, which the report names without waiting for it', async () => {
    const { cluster, vault, snapshot, shares, urls, count } = await backedUp();
    cluster.kill('node3');
    const { nextSteps } = await restoreSnapshot(vault, snapshot, { shares });
    expect(nextSteps[0]).toContain(`${urls[2]} was sealed or unreachable`);
    expect(count('sys/seal')).toBe(0);
  });

  it('in a cluster of two voters', async () => {
    const { vault, snapshot, shares, count } = await backedUp({ nodes: 2 });
    expect((await restoreSnapshot(vault, snapshot, { shares })).nextSteps[0]).toContain(
      'fewer than three voters',
    );
    expect(count('sys/seal')).toBe(0);
  });

  it('if the client lacks the address of a member, whose health is therefore unknown', async () => {
    const { connect, snapshot, shares, urls, count } = await backedUp();
    const report = await restoreSnapshot(connect(undefined, { nodes: urls.slice(0, 2) }), snapshot, {
      shares,
    });
    expect(report.nextSteps[0]).toContain('the api_addr of every member');
    expect(count('sys/seal')).toBe(0);
  });

  it('through an address that may be a load balancer', async () => {
    const { cluster, connect, snapshot, shares, urls, count } = await backedUp();
    const balancer = 'http://balancer:8200';
    const vault = connect(
      request =>
        request.origin === balancer
          ? cluster.transport({ ...request, origin: urls[1] as string })
          : undefined,
      { nodes: [...urls.slice(0, 2), balancer] },
    );
    expect((await restoreSnapshot(vault, snapshot, { shares })).nextSteps[0]).toContain(
      'the api_addr of every member',
    );
    expect(count('sys/seal')).toBe(0);
  });
});

describe('the reload of standbys (seal, then unseal) that clears their stale caches after a restore', () => {
  it('is skipped for standbys that forward reads to the leader instead of serving them from a cache', async () => {
    const { connect, snapshot, urls } = await backedUp();
    const vault = connect(({ path, headers }) =>
      path.endsWith('ui/mounts') && new Headers(headers).has('X-Vault-No-Request-Forwarding')
        ? response(307, `${urls[0]}${path}`)
        : undefined,
    );
    expect(states(await restoreSnapshot(vault, snapshot))).toEqual(['applied', 'applied', 'applied']);
  });

  it('includes a standby that was unreachable before the upload, and has applied the snapshot', async () => {
    const { connect, snapshot, shares, urls, count } = await backedUp();
    const vault = connect(({ origin }) =>
      origin === urls[2] && count('sys/storage/raft/snapshot') === 0 ? response(502) : undefined,
    );
    expect(states(await restoreSnapshot(vault, snapshot, { shares }))).toEqual([
      'applied',
      'applied',
      'applied',
    ]);
  });

  it.each([
    ['the search for the leader', /mounts leader$/],
    ['the checks before the seal', /ha-status seal-status seal-status$/],
  ])('passes the abort signal to its requests, including %s', async (_, at) => {
    const { cluster, connect, snapshot, shares } = await backedUp();
    const probe = new AbortProbe(at);
    const vault = connect(probe.wrap(cluster.transport));
    await failure(restoreSnapshot(vault, snapshot, { shares, signal: probe.signal }));
    expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, unabortedRekeyRequests]);
  });

  it('reports the standbys as stale if the token may not seal them', async () => {
    const { connect, snapshot, shares } = await backedUp();
    const vault = connect(({ path }) => (path === '/v1/sys/seal' ? response(403) : undefined));
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect(states(report)).toEqual(['applied', 'stale', 'stale']);
    expect(report.nextSteps[0]).toContain('403');
    expect(report.nextSteps[0]).not.toMatch(/may still seal itself|kill it/);
  });

  it('reports a standby that fails to rejoin as stale, and advises restarting every node', async () => {
    const { cluster, connect, snapshot, shares, count } = await backedUp();
    const vault = connect(({ path }) => {
      if (path === '/v1/sys/unseal') cluster.partition(['node1', 'node3'], ['node2']);
      return undefined;
    });
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect([report.state, ...states(report)]).toEqual(['restart-needed', 'applied', 'stale', 'stale']);
    expect(report.nextSteps[1]).toMatch(/^restart every node/);
    expect(count('sys/seal')).toBe(1);
  });

  it('makes a restart of all nodes unnecessary although the snapshot has an older raft TLS key', async () => {
    const { cluster, vault, snapshot, shares } = await backedUp();
    cluster.clock.advance('25h');
    const rotated = await restoreSnapshot(vault, snapshot, { shares });
    expect(rotated).toMatchObject({ state: 'applied', nextSteps: [] });
    cluster.clock.advance('25h');
    expect((await restoreSnapshot(vault, snapshot)).nextSteps[0]).toMatch(/^restart every node/);
  });

  it('does not seal a standby that has become the leader', async () => {
    const { cluster, connect, snapshot, shares, urls } = await backedUp();
    const sealed: string[] = [];
    const vault = connect(({ origin, path }) => {
      if (path.endsWith('ha-status') && cluster.leader()?.url !== urls[1]) cluster.elect('node2');
      if (path === '/v1/sys/seal') sealed.push(origin);
      return undefined;
    });
    await restoreSnapshot(vault, snapshot, { shares });
    expect(sealed).toEqual([urls[2]]);
  });

  it('seals no further standby after one cannot be unsealed', async () => {
    const { connect, snapshot, shares, count } = await backedUp();
    const vault = connect(({ path }) => (path === '/v1/sys/unseal' ? response(403) : undefined));
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect(states(report)).toEqual(['applied', 'sealed', 'stale']);
    expect(count('sys/seal')).toBe(1);
  });

  it.each([
    ['the first share', [1]],
    ['the last share', [2]],
    ['several attempts', [1, 2, 4]],
  ])('retries the unseal if a gateway returns 502 for %s', async (_, failing) => {
    const { connect, snapshot, shares, count } = await backedUp();
    const vault = connect(({ path }) =>
      path === '/v1/sys/unseal' && failing.includes(count('sys/unseal')) ? response(502) : undefined,
    );
    expect(await restoreSnapshot(vault, snapshot, { shares })).toMatchObject({
      state: 'applied',
      nextSteps: [],
    });
    expect(count('sys/seal')).toBe(2);
  });

  it.each([
    [502, 'retries for a limited time', true],
    [403, 'does not retry', false],
  ])('if every unseal gets a %i, %s and names the sealed node', async (status, _, retries) => {
    const { connect, snapshot, shares, count } = await backedUp();
    const vault = connect(({ path }) => (path === '/v1/sys/unseal' ? response(status) : undefined));
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect(states(report)).toEqual(['applied', 'sealed', 'stale']);
    expect(report.nextSteps[0]).toMatch(new RegExp(`${status}.* does not respond, kill it`));
    expect(count('sys/unseal') > 1).toBe(retries);
  });

  it.each([
    [undefined, 'applied'],
    [25_000, 'restart-needed'],
  ])(
    'with the timeoutMs %s, a standby that loads its data for 40 s leads to "%s"',
    async (timeoutMs, state) => {
      const { connect, snapshot, shares, urls, cluster } = await backedUp();
      let loadedAtMs = 0;
      const vault = connect(({ origin, path }) => {
        if (origin !== urls[1]) return undefined;
        if (path === '/v1/sys/unseal') loadedAtMs = cluster.clock.now() + 40_000;
        return path === '/v1/sys/leader' && cluster.clock.now() < loadedAtMs ? response(504) : undefined;
      });
      const problems: unknown[] = [];
      const report = await restoreSnapshot(vault, snapshot, {
        shares,
        timeoutMs,
        onProgress: ({ problem }) => void problems.push(problem),
      });
      expect(report.state).toBe(state);
      expect(problems).toContainEqual(expect.stringContaining('504'));
    },
  );

  it.each([
    { loadsMs: 0, isLockedOut: true, age: '0s' },
    { loadsMs: 50_000, isLockedOut: true, age: '0s' },
    { loadsMs: 50_000, isLockedOut: false, age: '25h' },
  ])('waits for a standby only while it loads its data: %j', async ({ loadsMs, isLockedOut, age }) => {
    const { connect, snapshot, shares, urls, cluster } = await backedUp();
    cluster.clock.advance(age);
    let loadedAtMs = 0;
    const vault = connect(({ origin, path }) => {
      if (origin !== urls[1]) return undefined;
      if (path === '/v1/sys/unseal') {
        loadedAtMs = cluster.clock.now() + loadsMs;
        if (isLockedOut) cluster.partition(['node1', 'node3'], ['node2']);
      }
      return path === '/v1/sys/leader' && cluster.clock.now() < loadedAtMs ? response(504) : undefined;
    });
    const { state } = await restoreSnapshot(vault, snapshot, { shares });
    expect(state).toBe(isLockedOut ? 'restart-needed' : 'applied');
    expect(cluster.clock.now() - loadedAtMs).toBeLessThan(90_000);
  });

  it('retries an unseal that took a minute to fail', async () => {
    const { connect, snapshot, shares, count, cluster } = await backedUp();
    const vault = connect(({ path }) => {
      if (path !== '/v1/sys/unseal' || count('sys/unseal') !== 1) return undefined;
      cluster.clock.advance('1m');
      return response(504);
    });
    expect(await restoreSnapshot(vault, snapshot, { shares })).toMatchObject({ state: 'applied' });
  });

  it('names the sealed node when the caller aborts the retries', async () => {
    const { connect, snapshot, shares, urls, count } = await backedUp();
    const control = new AbortController();
    const vault = connect(({ path }) => {
      if (path !== '/v1/sys/unseal') return undefined;
      control.abort();
      return response(502);
    });
    const error = await failure(restoreSnapshot(vault, snapshot, { shares, signal: control.signal }));
    expect(error.code).toBe('ABORTED');
    expect(error.message).toContain(`${urls[1]} may still be sealed`);
    expect(count('sys/unseal')).toBe(1);
  });

  it('reports "restart-needed" if the last standby cannot be unsealed', async () => {
    const { connect, snapshot, shares, urls } = await backedUp();
    const vault = connect(({ origin, path }) =>
      origin === urls[2] && path === '/v1/sys/unseal' ? response(403) : undefined,
    );
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect([report.state, ...states(report)]).toEqual(['restart-needed', 'applied', 'applied', 'sealed']);
  });

  it.each(['the caller aborts', 'the response is lost'])(
    'still unseals the standby if %s during the seal request',
    async event => {
      const { cluster, connect, snapshot, shares, urls, count } = await backedUp();
      const control = new AbortController();
      const vault = connect(async request => {
        if (request.path !== '/v1/sys/seal') return undefined;
        const sealed = await cluster.transport(request);
        if (event === 'the response is lost') return response(504);
        control.abort();
        return sealed;
      });
      await Promise.allSettled([restoreSnapshot(vault, snapshot, { shares, signal: control.signal })]);
      expect(count('sys/seal')).toBe(1);
      expect((await vault.withNode(urls[1] as string).sys.sealStatus()).sealed).toBe(false);
    },
  );
});

describe('restoring a snapshot whose encryption key the cluster lost in an earlier rollback', () => {
  async function rolledBack(options: FakeClusterOptions, afterRotation: string) {
    const setup = await backedUp(options);
    await setup.vault.request('POST /sys/rotate');
    setup.cluster.clock.advance(afterRotation);
    const newer = await setup.save();
    await restoreSnapshot(setup.vault, setup.snapshot);
    return { ...setup, newer };
  }

  it('is rejected without "force" because it would seal every node, even if the token may not read the key status', async () => {
    const { connect, newer, count } = await rolledBack({}, '3m');
    const vault = connect(({ path }) => (path.endsWith('key-status') ? response(403) : undefined));
    expect((await failure(restoreSnapshot(vault, newer))).message).toMatch(
      /would seal every node.*may be another cluster's/,
    );
    expect(count('sys/storage/raft/snapshot')).toBe(1);
    expect(states(await restoreSnapshot(vault, newer, { force: true }))).toEqual([
      'sealed',
      'sealed',
      'sealed',
    ]);
  });

  it('requires "force" if the cluster\'s key has a later term than the snapshot\'s, but was installed before the snapshot', async () => {
    const { cluster, vault, snapshot, shares, save, count } = await backedUp({ nodes: 1 });
    const rotateAndSave = async (rotations: number): Promise<Uint8Array> => {
      for (let done = 0; done < rotations; done++) await vault.request('POST /sys/rotate');
      cluster.clock.advance('3m');
      return await save();
    };
    const atTerm3 = await rotateAndSave(2);
    await restoreSnapshot(vault, snapshot);
    const atTerm2 = await rotateAndSave(1);
    await restoreSnapshot(vault, atTerm3, { force: true });
    await unsealNode(vault, shares);

    expect((await failure(restoreSnapshot(vault, atTerm2))).message).toContain('may seal every node');
    expect(count('sys/storage/raft/snapshot')).toBe(1);
    expect(states(await restoreSnapshot(vault, atTerm2, { force: true }))).toEqual(['sealed']);
  });

  it.each([
    [
      'the snapshot was taken right after the rotation, and so has the core/upgrade/ entry for that key',
      {},
      '1s',
    ],
    ['a KMS unseals the cluster', { seal: { type: 'transit' } }, '3m'],
  ] as const)('needs no force if %s', async (_, options, afterRotation) => {
    const { vault, newer } = await rolledBack({ nodes: 1, ...options }, afterRotation);
    expect((await restoreSnapshot(vault, newer)).state).toBe('applied');
    // Now the cluster has the same key as the snapshot.
    expect((await restoreSnapshot(vault, newer)).state).toBe('applied');
  });
});

it('restoreSnapshot needs no force if the keyring was rotated just after the snapshot, whose timestamp servers round up', async () => {
  const { vault, connect, save } = await backedUp({ nodes: 1 });
  await vault.request('POST /sys/rotate');
  const snapshot = await save();
  const mtime = gunzipSync(snapshot).toString('latin1', 136, 148);
  const install_time = new Date(Number.parseInt(mtime, 8) * 1000 - 400).toISOString();
  await vault.request('POST /sys/rotate');
  const rounded = connect(request =>
    request.path.endsWith('key-status')
      ? { ...response(200), text: async () => JSON.stringify({ data: { term: 3, install_time } }) }
      : undefined,
  );
  expect((await restoreSnapshot(rounded, snapshot)).state).toBe('applied');
});

it('after a restore, a standby of the fake cluster serves a stale policy until it is rewritten, and stale mounts until the standby is elected', async () => {
  const { cluster, vault, snapshot, urls } = await backedUp();
  const node2 = vault.withNode(urls[1] as string);
  await vault.sys.mounts.enable('later', { type: 'kv' });
  await vault.sys.policies.write('later', '# before');
  await restoreSnapshot(vault, snapshot);
  expect(await node2.sys.policies.list()).toContain('later');
  await vault.sys.policies.write('later', '# after');
  cluster.heal();
  expect(JSON.stringify(await node2.sys.policies.read('later'))).toContain('# after');
  expect(await node2.sys.mounts.list()).toHaveProperty(['later/']);
  cluster.elect('node2');
  cluster.elect('node1');
  expect(await node2.sys.mounts.list()).not.toHaveProperty(['later/']);
});

describe('restoreSnapshot names every stale or sealed standby', () => {
  it('after restoring a Vault snapshot on a server that does not report its product', async () => {
    const { snapshot } = await backedUp({ flavor: 'vault-1.21' });
    const vault = (await backedUp()).connect(({ path }) =>
      path.includes('health') ? response(403) : undefined,
    );
    expect(states(await restoreSnapshot(vault, snapshot, { force: true }))).toEqual([
      'applied',
      'stale',
      'stale',
    ]);
  });

  it('in its error when the "probe" callback fails', async () => {
    const { connect, snapshot, shares, urls } = await backedUp();
    const vault = connect(({ path }) => (path.endsWith('sys/unseal') ? response(403) : undefined));
    const options = { shares, timeoutMs: 20_000, probe: async () => false };
    const { code, message } = await failure(restoreSnapshot(vault, snapshot, options));
    expect(code).toBe('NOT_CONVERGED');
    expect(message).toContain(`${urls[1]} was sealed`);
    expect(message).toContain(`restart and unseal ${urls[2]}`);
  });

  it('including one that may still seal itself because its sys/seal request timed out', async () => {
    const { connect, snapshot, shares, urls } = await backedUp();
    const vault = connect(({ path }) => (path.endsWith('sys/seal') ? response(504) : undefined));
    const { nextSteps } = await restoreSnapshot(vault, snapshot, { shares });
    expect(nextSteps[0]).toContain(`${urls[1]} may still seal itself`);
  });
});

it('restoreSnapshot seals no standby to clear its cache if another voter falls behind during the safety checks', async () => {
  const { cluster, connect, snapshot, shares, count } = await backedUp();
  const vault = connect(({ path }) => {
    if (path.endsWith('ha-status')) cluster.lag('node3', Number.POSITIVE_INFINITY);
    return undefined;
  });
  await restoreSnapshot(vault, snapshot, { shares });
  expect(count('sys/seal')).toBe(0);
});

describe.each(['openbao-2.7', 'vault-1.21'] as const)(
  'restoreSnapshot advises an extra restart for a node of %s that was down during the restore',
  flavor => {
    it.each([
      ['lacks the encryption key', false, /no decryption key/],
      ['has another key for the same key term', true, /message authentication failed/],
    ])('since it cannot yet decrypt the restored data if it %s', async (_, rotatesAgain, problem) => {
      const { cluster, shares, urls, vault, save, snapshot } = await backedUp({ flavor });
      await rotateKeyring(vault);
      cluster.clock.advance('3m');
      const rotated = await save();
      await restoreSnapshot(vault, snapshot);
      if (rotatesAgain) await rotateKeyring(vault);
      cluster.kill('node3');
      const { nextSteps } = await restoreSnapshot(vault, rotated, { force: true });
      expect(nextSteps).toContainEqual(
        expect.stringMatching(`^${urls[2]} was sealed or unreachable.* then restart it`),
      );

      for (const url of urls.slice(0, 2)) await unsealNode(vault.withNode(url), shares);
      await vault.sys.keyStatus();
      const node3 = vault.withNode(urls[2] as string);
      const restart = async (): Promise<void> => {
        cluster.restart('node3');
        await unsealNode(node3, shares);
      };
      await restart();
      await expect(node3.sys.leader()).rejects.toThrow(problem);
      await restart();
      expect((await node3.sys.leader()).leader_address).toBe(cluster.leader()?.url);
    });
  },
);

it('restoreSnapshot advises restarting a standby that was partitioned while the restore sealed the other nodes', async () => {
  const { cluster, vault, connect, urls, snapshot: first, save } = await backedUp();
  await vault.request('POST /sys/rotate');
  cluster.clock.advance('3m');
  const second = await save();
  await restoreSnapshot(vault, first);
  const cuttingOff = connect(({ path }) => {
    if (path.includes('snapshot-force')) cluster.partition(['node1', 'node2'], ['node3']);
    return undefined;
  });
  const report = await restoreSnapshot(cuttingOff, second, { force: true });
  expect(states(report)).toEqual(['sealed', 'sealed', 'away']);
  expect(report.nextSteps).toContainEqual(expect.stringMatching(new RegExp(`^${urls[2]} .*then restart it`)));
});
