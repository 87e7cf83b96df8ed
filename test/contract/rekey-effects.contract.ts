import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { findLeader } from '../../src/cluster/find-leader.ts';
import { bootstrapCluster } from '../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { type RekeyPlan, rekeyCluster } from '../../src/lifecycle/index.ts';
import { keepUnsealed } from '../../src/seal/keep-unsealed.ts';
import { compareKeyGenerations } from '../../src/seal/key-generation/key-mark.ts';
import { readKeyGeneration } from '../../src/seal/key-generation/read-key-generation.ts';
import { generateRootToken } from '../../src/seal/root-token/generate-root-token.ts';
import { rotateKeyring } from '../../src/seal/rotate-keyring.ts';
import { rehearseShares } from '../../src/seal/shares/rehearse-shares.ts';
import { keyStores } from '../../src/seal/stores/key-stores.ts';
import { vaultKeyStore } from '../../src/seal/stores/vault-key-store.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import { sysKeys } from '../../src/sys/sys-keys.ts';
import { wrongShare } from '../support/wrong-share.ts';
import { memoryStore } from '../unit/seal/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { type SubjectNode, target } from './target.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };

describe('on a cluster with Shamir key shares', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  /** The shares that are valid now. */
  let shares: readonly string[];
  beforeAll(async () => {
    subject = await startReady({ shares: 5, threshold: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    shares = subject.unsealKeys;
    await root.sys.mounts.enable('safe', { type: 'kv', options: { version: '2' } });
    await subject.eventually('the engine is ready', () => root.kv('safe').write('ready', {}));
  });
  afterAll(async () => await subject.stop());

  async function rekey(more: Partial<RekeyPlan> = {}, vault = root) {
    const keyStore = memoryStore();
    const plan = { backup: false as const, ...scheme, shares, keyStore, ...more };
    const report = await rekeyCluster(vault, plan);
    shares = keyStore.keys?.keys ?? [];
    return { ...report, plan };
  }

  async function allowed(paths: readonly string[], capabilities = ['create', 'read', 'update', 'delete']) {
    const name = unique('rights');
    await root.sys.policies.write(
      name,
      paths.map(path => `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`).join('\n'),
    );
    return root.withToken((await root.auth.token.create({ policies: [name] })).client_token);
  }
  const operator = () => allowed(['sys/rotate/root/*', 'sys/rekey/*', 'sys/generate-root*']);

  it('rekeyCluster changes the result of readKeyGeneration, but rotateKeyring and rehearseShares do not', async () => {
    const first = await readKeyGeneration(root);
    await rotateKeyring(root);
    await rehearseShares(root, shares);
    const { mark, previousMark, nextSteps, missedNodes } = await rekey();
    expect([compareKeyGenerations(first, previousMark), compareKeyGenerations(first, mark)]).toEqual([
      'same',
      'different',
    ]);
    expect(missedNodes).toEqual([]);
    expect(nextSteps?.[0]).toMatch(
      new RegExp(`^Take a backup now. Keep the old shares.*${first.generation}`),
    );
    expect(nextSteps?.at(-1)).toContain('The keyring was not rotated');
  });

  it('rekeyCluster reports no key generation ID if its token cannot take a snapshot, from which that ID is read', async () => {
    const { mark, previousMark, nextSteps } = await rekey({}, await operator());
    expect(mark).toEqual({
      clusterId: expect.any(String),
      seal: 'shamir',
      shares: 5,
      threshold: 3,
    });
    expect(compareKeyGenerations(mark, previousMark)).toBe('unknown');
    expect(nextSteps?.[0]).toContain('Check that every member');
  });

  it('a second rekeyCluster with the same plan creates no new shares and keeps the rekey date recorded in datePolicy', async () => {
    const { plan } = await rekey({ datePolicy: 'date' });
    const date = await root.sys.policies.read('date');
    await subject.passTime(20);
    expect((await rekeyCluster(root, plan)).nextSteps?.[0]).toContain('This run made no new shares');
    expect(await root.sys.policies.read('date')).toEqual(date);
    const mistyped = [wrongShare(shares[0] ?? ''), ...shares.slice(1)];
    expect((await failure(rekeyCluster(root, { ...plan, shares: mistyped }))).message).toContain(
      'has the current shares',
    );
    const keyStore = { ...plan.keyStore, hasOtherHolders: async () => true } as RekeyPlan['keyStore'];
    expect((await failure(rekeyCluster(root, { ...plan, keyStore }))).message).toContain('other holders');

    const undated = await rekey();
    await rekeyCluster(root, { ...undated.plan, datePolicy: 'date' });
    expect((await root.sys.policies.read('date')).policy).toContain(undated.mark?.generation);
  });

  it('rekeyCluster does not overwrite existing ACL rules in the policy chosen to record the rekey date (datePolicy)', async () => {
    const rules = 'path "a" { capabilities = ["read"] }';
    await root.sys.policies.write('in-use', rules);
    expect((await rekey({ datePolicy: 'in-use' })).nextSteps?.at(-1)).toContain('has other content');
    expect((await root.sys.policies.read('in-use')).policy).toBe(rules);
  });

  it('rekeyCluster never stores the new shares in the cluster being rekeyed, even as one of several key stores', async () => {
    const inside = () => vaultKeyStore(root, 'safe', 'own');
    for (const keyStore of [inside(), keyStores([memoryStore(), Promise.resolve(inside())])])
      expect((await failure(rekey({ keyStore }))).message).toContain('is inside the cluster');
    const failing = Object.assign(memoryStore(), { fails: 'before' });
    const keyStore = keyStores([failing, inside()], { atLeast: 1 });
    expect((await failure(rekey({ keyStore }))).code).toBe('KEYS_NOT_HANDED_OVER');
    expect(await inside().load()).toBeUndefined();
  });

  it('vaultKeyStore needs the update capability on its KV path, and loads the shares and key generation that it saved', async () => {
    const weak = await allowed(['safe/*'], ['create', 'read']);
    const path = unique('keys');
    expect((await failure(vaultKeyStore(weak, 'safe', path).prepare())).code).toBe('PERMISSION_DENIED');
    const store = vaultKeyStore(root, 'safe', path);
    const mark = await readKeyGeneration(root);
    await store.save({ keys: shares });
    await store.saveMark?.(mark);
    expect([await store.loadMark?.(), (await store.load())?.keys]).toEqual([mark, shares]);
  });

  it('vaultKeyStore.saveMark adds the key generation to the KV secret that holds the shares, and keeps its other fields', async () => {
    const path = unique('keys');
    const data = { unseal_keys_hex: shares, note: 'copied from the safe' };
    const leader = root.withReads('leader');
    await leader.kv('safe').write(path, data);
    const mark = await readKeyGeneration(root);
    await vaultKeyStore(leader, 'safe', path).saveMark?.(mark);
    expect((await leader.kv('safe').get(path)).data).toEqual({ ...data, mark });
  });

  it.each(['rehearsal', 'root token', 'old shares', 'new shares'])(
    'a token revoked while holders enter shares (at the "%s" prompt) causes an error that says to log in again, except on Vault 1.x, which needs no token',
    async moment => {
      const vault = await operator();
      const keyStore = memoryStore();
      const late = (async function* () {
        await vault.auth.token.revokeSelf();
        yield* keyStore.keys?.keys ?? shares;
      })();
      const plan = { backup: false as const, ...scheme, shares, keyStore };
      const run = (): Promise<unknown> => {
        if (moment === 'rehearsal') return rehearseShares(vault, late);
        if (moment === 'root token') return generateRootToken(vault, late);
        return rekeyCluster(vault, { ...plan, [moment === 'old shares' ? 'shares' : 'newShares']: late });
      };
      const needsNoToken = (await root.sys.sealStatus()).version.startsWith('1.');
      if (needsNoToken) await run();
      else
        expect((await failure(run())).message).toMatch(
          /the token expired.* (?:may be valid|shares are still valid|has (?:changed|replaced) no share)\. Log in again/,
        );
      expect((await rekeyCluster(root, plan, { takeOver: true })).valid).toBe('new');
      shares = keyStore.keys?.keys ?? [];
    },
  );

  it('keepUnsealed with outdated shares does not reset the unseal progress while holders enter the new ones', async () => {
    const { plan } = await rekey();
    await root.sys.seal();
    const waiting = shares.slice(0, 3);
    const progress: number[] = [];
    let polls = 0;
    const hold = async (): Promise<boolean> => {
      const key = polls++ > 0 ? waiting.shift() : undefined;
      if (key !== undefined) progress.push((await root.sys.unseal({ key })).progress);
      if (waiting.length === 0) void keeper.close();
      return false;
    };
    const keeper = keepUnsealed(root, { shares: plan.shares, hold, intervalMs: 10 });
    await keeper;
    expect(progress).toEqual([1, 2, 0]);
    expect((await root.sys.sealStatus()).sealed).toBe(false);
  });
});

it('rekeyCluster lists a node that was down in missedNodes, and that node then unseals only with the old shares', {
  timeout: 180_000,
}, async () => {
  const subject = await startReady({ nodes: 3, shares: 5, threshold: 3 });
  onTestFinished(() => subject.stop());
  const root = subject.connect({ clock: subject.clock, token: subject.rootToken });
  const offline = (await subject.standbys())[0] as SubjectNode;
  await offline.kill();
  const keyStore = memoryStore();
  const plan = {
    backup: false as const,
    ...scheme,
    secret_threshold: 4,
    shares: subject.unsealKeys,
    keyStore,
  };
  expect((await rekeyCluster(root, plan)).missedNodes).toEqual([offline.address]);
  const leader = root.withNode((await subject.active()).address);
  expect((await rekeyCluster(leader, plan)).missedNodes).toEqual([offline.id]);

  await offline.start();
  const node = root.withNode(offline.address);
  const { message } = await failure(unsealNode(node, keyStore.keys?.keys ?? []));
  expect(message).toContain('needs the previous shares once');
  expect(message).not.toMatch(/delete|wipe/);
  expect((await unsealNode(node, plan.shares)).sealed).toBe(false);
});

it.each([3, 4])(
  'bootstrapCluster unseals the other nodes, and reports that a node that missed a rekey needs the old shares (new threshold: %i)',
  { timeout: 180_000 },
  async secret_threshold => {
    const subject = await startReady({ nodes: 3, shares: 5, threshold: 4 });
    onTestFinished(() => subject.stop());
    const root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    const nodes = subject.nodes.map(({ id, address }) => ({ id, vault: root.withNode(address) }));
    // The bootstrap begins with this node.
    const [offline, ...others] = subject.nodes as readonly [SubjectNode, ...SubjectNode[]];
    await offline.kill();
    const leader = await findLeader(root, { timeoutMs: 60_000 });
    const keyStore = memoryStore();
    await rekeyCluster(leader, {
      backup: false,
      ...scheme,
      secret_threshold,
      shares: subject.unsealKeys,
      keyStore,
    });
    // A standby learns of the rekey with the next entries.
    const goal = Number((await leader.sys.leader()).raft_committed_index);
    for (const { address } of others)
      while (Number((await root.withNode(address).sys.leader()).raft_applied_index) < goal)
        await subject.passTime(200);
    for (const node of others) await node.kill();
    for (const node of subject.nodes) await node.start();

    const plan = { init: { secret_shares: 5, secret_threshold }, onKeys: () => expect.unreachable() };
    const shares = keyStore.keys?.keys?.slice(0, secret_threshold);
    const error = await failure(bootstrapCluster(nodes, plan, { shares, token: subject.rootToken }));
    expect(error.message).toContain('needs the previous shares once');
    const statuses = await Promise.all(nodes.map(({ vault }) => vault.sys.sealStatus()));
    expect(statuses.map(status => status.sealed)).toEqual([true, false, false]);
    expect((await findLeader(root, { timeoutMs: 60_000 })).nodes).not.toContain(offline.address);
  },
);

it('rekeyCluster keeps the old shares if the leader steps down before the last share of the verification', async () => {
  const subject = await startReady({ nodes: 3, shares: 5, threshold: 3 });
  onTestFinished(() => subject.stop());
  const connection = { clock: subject.clock, token: subject.rootToken };
  const root = subject.connect(connection);
  const { address } = await subject.active();
  let sent = 0;
  const vault = subject.connect({
    ...connection,
    async transport(request) {
      if (request.path.endsWith('/verify') && request.method === 'POST' && ++sent === 3) {
        await root.withNode(address).sys.stepDown();
        await subject.eventually(
          'another node leads',
          async () => (await subject.active()).address !== address,
        );
      }
      return await subject.transport(request);
    },
  });
  const shares = subject.unsealKeys;
  // A former leader of OpenBao either forwards the next request, or still reports its own attempt.
  const outcome = await rekeyCluster(vault, {
    backup: false,
    ...scheme,
    shares,
    keyStore: memoryStore(),
  }).then(
    ({ valid }) => valid,
    ({ message }) => message,
  );
  expect(outcome).toMatch(/^old$|or the leader changed; the old shares are still valid$/);
  expect((await rehearseShares(root, shares)).proven).toHaveLength(5);
});

it.runIf(target().line.startsWith('openbao'))(
  'a former leader rejects wrong shares of its verification itself, forwards the right ones, and restarts after both',
  async () => {
    const subject = await startReady({ nodes: 3, shares: 1, threshold: 1 });
    onTestFinished(() => subject.stop());
    const { address } = await subject.active();
    const node = subject.connect({ clock: subject.clock, token: subject.rootToken }).withNode(address);
    const api = sysKeys(node).rotate.root;
    const { nonce = '' } = await api.start({
      secret_shares: 3,
      secret_threshold: 2,
      require_verification: true,
    });
    const { keys = [] } = await api.update({ key: subject.unsealKeys[0] as string, nonce });
    await node.sys.stepDown();
    await subject.eventually('another node leads', async () => (await subject.active()).address !== address);
    await subject.eventually('it serves reads', () => api.verifyStatus().then(Boolean, () => false));

    for (const [key, error] of [
      [wrongShare(...keys), /incorrect key shares supplied/],
      [keys[1] as string, /no rotation in progress|active cluster node not found/],
    ] as const) {
      const before = await api.verifyStatus();
      await api.verify({ key: keys[0] as string, nonce: before.nonce });
      await expect(api.verify({ key, nonce: before.nonce })).rejects.toThrow(error);
      const after = await api.verifyStatus();
      expect([after.progress, after.nonce === before.nonce]).toEqual([0, false]);
    }
  },
);

it('rekeyCluster replaces the shares of a server without raft storage', async () => {
  const subject = await startReady({ storage: 'inmem', shares: 5, threshold: 3 });
  onTestFinished(() => subject.stop());
  const root = subject.connect({ clock: subject.clock, token: subject.rootToken });
  const keyStore = memoryStore();
  const report = await rekeyCluster(root, { backup: false, ...scheme, shares: subject.unsealKeys, keyStore });
  expect(report).toMatchObject({ valid: 'new', missedNodes: [], mark: { seal: 'shamir' } });
  await root.sys.seal();
  expect((await unsealNode(root, keyStore.keys?.keys ?? [])).sealed).toBe(false);
});
