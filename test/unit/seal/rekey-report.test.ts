import { describe, expect, it, vi } from 'vitest';
import { type RekeyOptions, type RekeyPlan, rekeyCluster } from '../../../src/lifecycle/index.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import {
  failWith,
  type InterceptedCluster,
  interceptedCluster,
  singleNode,
  withFields,
} from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

const scheme = { secret_shares: 3, secret_threshold: 2 };
const autoUnseal = { seal: { type: 'transit' } } as const;

const rekey = ({ vault, keys }: InterceptedCluster, plan: Partial<RekeyPlan> = {}, options?: RekeyOptions) =>
  rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore: memoryStore(), ...plan }, options);

const containing = (...texts: string[]): unknown[] => texts.map(text => expect.stringContaining(text));

describe('the nextSteps of rekeyCluster', () => {
  it('say that the keyring was not rotated, and which backups need the old shares', async () => {
    const cluster = interceptedCluster({ nodes: 1 });
    const { nextSteps, previousMark } = await rekey(cluster);
    expect(nextSteps).toEqual(
      containing(
        `Keep the old shares (3 of 5 unseal shares, generation ${previousMark?.generation})`,
        'Give the new shares to whatever unseals nodes',
        'The keyring was not rotated',
      ),
    );
    expect((await cluster.direct.sys.keyStatus()).term).toBe(1);
  });

  it('say that no new shares were created if an earlier run had already finished the rekey', async () => {
    const cluster = interceptedCluster({ nodes: 1 });
    const keyStore = memoryStore();
    const { mark } = await rekey(cluster, { keyStore });
    expect(await rekey(cluster, { keyStore })).toMatchObject({
      mark,
      previousMark: undefined,
      nextSteps: containing(
        'This run made no new shares',
        'Keep the old shares as long as',
        'Give the new shares',
        'This run did not rotate the keyring',
      ),
    });
  });

  it('advise a check of all members if the raft configuration cannot be read', async () => {
    const cluster = interceptedCluster({ nodes: 1 });
    cluster.intercept(/raft\/configuration$/, failWith(403));
    expect((await rekey(cluster)).nextSteps?.[0]).toContain('Check that every member was running');
  });
});

describe('in the report of rekeyCluster, a node that was down', () => {
  function withMemberDown(cluster = interceptedCluster()) {
    cluster.fake.kill('node3');
    cluster.intercept(/snapshot$/, failWith(403));
    return { cluster, down: cluster.fake.node('node3').url };
  }

  it('is listed once, as needing the old shares, even if compromised: true also rotated the keyring', async () => {
    const { cluster, down } = withMemberDown();
    expect(await rekey(cluster, { compromised: true })).toMatchObject({
      missedNodes: [down],
      nextSteps: containing(
        `${down} may have missed the rekey. Keep a former member stopped, because it can depose the leader. Unseal a member with the old shares`,
        'Take a backup',
        'Give the new shares',
        'The keyring was rotated first',
        'run findRootTokens',
      ),
    });
  });

  it('is not listed in missedNodes with auto-unseal', async () => {
    const { cluster } = withMemberDown(interceptedCluster(autoUnseal));
    expect(await rekey(cluster)).toMatchObject({
      missedNodes: [],
      nextSteps: containing('3 of 5 recovery shares', 'Without the KMS key'),
    });
  });

  it('is listed in missedNodes with auto-unseal if compromised: true has rotated the keyring', async () => {
    const { cluster, down } = withMemberDown(interceptedCluster(autoUnseal));
    const { missedNodes, nextSteps } = await rekey(cluster, { compromised: true });
    expect(missedNodes).toEqual([down]);
    expect(nextSteps?.[0]).toContain(`${down} may have missed the new encryption key`);
  });

  it('is not listed in missedNodes with Consul storage', async () => {
    const { cluster } = withMemberDown();
    cluster.intercept(/seal-status$/, withFields({ storage_type: 'consul' }));
    const { missedNodes, nextSteps } = await rekey(cluster, { compromised: true });
    expect(missedNodes).toEqual([]);
    expect(nextSteps?.join()).not.toMatch(/missed/);
    expect(cluster.sent(/storage\/raft\/configuration/)).toEqual([]);
  });

  it.each([
    ['is listed in nextSteps after a failed verification if the keyring was rotated', true],
    ['is not listed after a failed verification if the keyring is unchanged', false],
  ])('%s', async (_, compromised) => {
    const { cluster, down } = withMemberDown();
    cluster.intercept(/^POST .*verify$/, failWith(502));
    const rotation = compromised ? [`${down} may have missed the new encryption key`] : [];
    expect(await rekey(cluster, { compromised })).toMatchObject({
      valid: 'old',
      missedNodes: [],
      nextSteps: containing('Keep all shares', ...rotation),
    });
  });
});

describe('after a rekey, the key generation (KeyMark) that a key store records', () => {
  it('is passed to saveMark() even if the key store has no loadMark()', async () => {
    const saveMark = vi.fn(async () => {});
    const { mark } = await rekey(singleNode(), { keyStore: { ...memoryStore(), saveMark } });
    expect(saveMark).toHaveBeenLastCalledWith(mark);
  });

  it('is not saved again by a rerun if the key store already has it', async () => {
    const cluster = interceptedCluster({ nodes: 1 });
    const store = memoryStore();
    const { mark } = await rekey(cluster, { keyStore: store });
    const saveMark = vi.fn(async () => {});
    await rekey(cluster, { keyStore: { ...store, saveMark, loadMark: async () => mark } });
    expect(saveMark).not.toHaveBeenCalled();
  });

  it('is not saved if it cannot be read from the server', async () => {
    const cluster = interceptedCluster({ nodes: 1 });
    const saveMark = vi.fn(async () => {});
    const onKeys = (): void => cluster.intercept(/seal-status$/, failWith(400));
    await rekey(cluster, { keyStore: { ...memoryStore(), saveMark }, onKeys });
    expect(saveMark).not.toHaveBeenCalledWith(undefined);
  });
});

describe('with compromised: true, the wait of rekeyCluster between the keyring rotation and the rekey', () => {
  it('is extended while a snapshot shows that an old encryption key can still decrypt a newer one', async () => {
    const cluster = interceptedCluster({ nodes: 1 });
    const { clock } = cluster.fake;
    let rotatedMs = 0;
    cluster.intercept(
      /snapshot$/,
      async send => {
        await sysKeys(cluster.direct).rotate.keyring();
        rotatedMs = clock.now();
        return await send();
      },
      count => count === 2,
    );
    let storedMs = 0;
    const onKeys = (): void => {
      storedMs = clock.now();
    };
    await rekey(cluster, { compromised: true, onKeys });
    expect(storedMs - rotatedMs).toBeGreaterThanOrEqual(120_000);
  });

  it('ends after two minutes if the token cannot take a snapshot', async () => {
    const cluster = singleNode();
    const startMs = cluster.fake.clock.now();
    expect((await rekey(cluster, { compromised: true })).valid).toBe('new');
    expect(cluster.fake.clock.now() - startMs).toBeGreaterThan(120_000);
    expect(cluster.fake.clock.now() - startMs).toBeLessThan(180_000);
  });

  it('reports remainingMs to onProgress, and on an abort throws ABORTED before any new share is stored', async () => {
    const stop = new AbortController();
    const keyStore = memoryStore();
    const options: RekeyOptions = {
      signal: stop.signal,
      onProgress: ({ step, remainingMs }) => void (step === 'waiting' && remainingMs && stop.abort()),
    };
    const error = await failure(rekey(singleNode(), { keyStore, compromised: true }, options));
    expect([error.code, keyStore.keys]).toEqual(['ABORTED', undefined]);
  });
});

it.each([{ planOnly: true }, { wrapTtl: '5m' }])(
  'rekeyCluster rejects the unsupported option %j before it sends a request',
  async option => {
    const cluster = interceptedCluster({ nodes: 1 });
    expect((await failure(rekey(cluster, option as object))).code).toBe('INVALID_INPUT');
    expect(cluster.sent(/./)).toEqual([]);
  },
);
