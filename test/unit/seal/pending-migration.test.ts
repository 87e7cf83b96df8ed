import { describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import type { Transport } from '../../../src/http/transport.ts';
import {
  type ClusterKeys,
  KeysExistError,
  migrateSeal,
  type RekeyPlan,
  rehearseShares,
  rekeyCluster,
  restoreSnapshot,
  rotateKeyring,
  type SealMigrationPlan,
  unsealNode,
  withRootToken,
} from '../../../src/lifecycle/index.ts';
import { formatShare, parseShare, split } from '../../../src/shamir/index.ts';
import type { FakeClusterOptions, FakeFlavor } from '../../../src/testing/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { responseOf } from '../../support/response-of.ts';

type Seal = 'shamir' | 'transit';

function site(flavor: FakeFlavor, from: Seal = 'shamir', options: FakeClusterOptions = {}) {
  const cluster = unsealedCluster(
    { flavor, seed: 1, seal: { type: from }, timing: { restoreMs: 0 }, ...options },
    { shares: 3, threshold: 2 },
  );
  const { fake, vault, nodeOf, token } = cluster;
  const to: Seal = from === 'shamir' ? 'transit' : 'shamir';
  const configure = (id: string, keepsPrevious = true): void =>
    fake.restart(id, {
      seal: { type: to },
      previousSeal: keepsPrevious && from !== 'shamir' ? { type: from } : undefined,
    });
  const created: string[] = [];
  const restarts: string[] = [];
  return {
    ...cluster,
    created,
    restarts,
    configure,
    /** Restarts a standby with the new seal, and unseals it with `migrate`. */
    async prepare(id: string, shares = cluster.shares) {
      configure(id);
      await unsealNode(nodeOf(id).vault, shares, { migrate: true });
      fake.clock.advance('10s');
    },
    elect(id: string) {
      fake.elect(id);
      fake.clock.advance('10s');
    },
    rekey(plan: Partial<RekeyPlan> = {}, options = {}, client: VaultClient = vault) {
      const onKeys = ({ keys, recovery_keys }: ClusterKeys): void =>
        void created.splice(0, 9, ...(keys?.length ? keys : (recovery_keys ?? [])));
      const scheme = { secret_shares: 3, secret_threshold: 2 };
      return rekeyCluster(
        client,
        { backup: false, shares: cluster.shares, ...scheme, onKeys, ...plan },
        options,
      );
    },
    migrate(plan: Partial<SealMigrationPlan> = {}, options = {}, transport: Transport = fake.transport) {
      const restart: SealMigrationPlan['restart'] = ({ id }, { keepPreviousSeal }) => {
        restarts.push(id);
        configure(id, keepPreviousSeal);
      };
      const nodes = cluster.allNodes({ token, transport });
      return migrateSeal(
        nodes,
        { backup: false, from, to, shares: cluster.shares, restart, ...plan },
        options,
      );
    },
    snapshot: async () => new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer()),
    works: async (shares: readonly string[]) => (await rehearseShares(vault, shares)).proven.length > 0,
  };
}

const isCheck = ({ path, headers }: Parameters<Transport>[0]): boolean =>
  /\/sys\/(seal-status|unseal)$/.test(path) && headers['X-Requested-With']?.includes('/check/') === true;

describe.each(['openbao-2.7', 'vault-2.0'] as const)('on %s', flavor => {
  describe('rekeyCluster during a migration from Shamir', () => {
    it.each([false, true])('refuses before it reads a share (compromised: %s)', async compromised => {
      const { prepare, rekey, fake, shares, vault } = site(flavor);
      await prepare('node3');
      const read = vi.fn();
      async function* prompt() {
        read();
        yield* shares;
      }
      const { code, message } = await failure(rekey({ shares: prompt(), compromised }));
      expect(code).toBe('CLUSTER_MISMATCH');
      expect(message).toContain(`pending on ${fake.node('node3').url},`);
      expect(read).not.toHaveBeenCalled();
      expect((await vault.sys.keyStatus()).term).toBe(1);
    });

    it('refuses if the standby is still sealed', async () => {
      const { configure, rekey } = site(flavor);
      configure('node3');
      expect((await failure(rekey())).code).toBe('CLUSTER_MISMATCH');
    });

    it('refuses if a gateway blocks sys/unseal', async () => {
      const { prepare, rekey, fake } = site(flavor);
      await prepare('node3');
      fake.faults.on({ path: 'sys/unseal' }).respond(403, '');
      expect((await failure(rekey())).code).toBe('CLUSTER_MISMATCH');
    });

    it('refuses before the verification if that standby is slow', async () => {
      const { prepare, rekey, connect, fake } = site(flavor);
      await prepare('node3');
      const transport: Transport = async request => {
        if (isCheck(request) && request.origin === fake.node('node3').url && Number(request.timeoutMs) < 5000)
          throw Object.assign(new Error('connect ETIMEDOUT'), { code: 'ETIMEDOUT' });
        return await fake.transport(request);
      };
      const { message } = await failure(rekey({}, {}, connect({ transport })));
      expect(message).toMatch(/is pending.*old shares are still valid$/);
    });

    it('refuses although the first connection to that standby breaks', async () => {
      const { prepare, rekey, connect, fake } = site(flavor);
      await prepare('node3');
      let broken = 0;
      const transport: Transport = async request => {
        if (isCheck(request) && request.origin === fake.node('node3').url && broken++ === 0)
          throw Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' });
        return await fake.transport(request);
      };
      const read = vi.fn();
      const onKeys = () => void read();
      expect((await failure(rekey({ onKeys }, {}, connect({ transport })))).code).toBe('CLUSTER_MISMATCH');
      expect(read).not.toHaveBeenCalled();
    });

    it('does not verify the new shares if the migration began while it waited for the holders', async () => {
      const { prepare, rekey, created, elect, works, shares } = site(flavor);
      async function* holders() {
        await prepare('node2');
        yield* created;
      }
      const { code, message } = await failure(rekey({ newShares: holders() }));
      expect([code, message]).toEqual([
        'CLUSTER_MISMATCH',
        expect.stringMatching(/old shares are still valid$/),
      ]);
      expect(await works(shares)).toBe(true);
      elect('node2');
      expect([await works(shares), await works(created)]).toEqual([true, false]);
    });

    it.each(['before', 'after'])('does not finish a resumed rekey, if it began %s the rerun', async when => {
      const { prepare, rekey, vault, shares, elect, works } = site(flavor);
      const path = flavor === 'vault-2.0' ? 'sys/rekey' : 'sys/rotate/root';
      const put = async (step: string, body: object) => {
        const reply = Object((await vault.send({ route: `POST /${path}/${step}`, body })).body);
        return reply.data ?? reply;
      };
      const { nonce } = await put('init', {
        secret_shares: 3,
        secret_threshold: 2,
        require_verification: true,
      });
      await put('update', { key: shares[0], nonce });
      const { keys } = await put('update', { key: shares[1], nonce });
      const keyStore = {
        name: 'envelopes',
        prepare: () => Promise.reject(new KeysExistError('envelopes', 'holds keys already')),
        load: async () => undefined,
        save: async () => {},
      };
      if (when === 'before') await prepare('node2');
      async function* holders() {
        expect(when).toBe('after');
        await prepare('node2');
        yield* keys;
      }
      expect((await failure(rekey({ keyStore, newShares: holders() }))).code).toBe('CLUSTER_MISMATCH');
      elect('node2');
      expect(await works(shares)).toBe(true);
    });

    it('says that the old shares are valid if it is aborted during its last check', async () => {
      const { rekey, connect, fake, created, works, shares } = site(flavor);
      const stop = new AbortController();
      const transport: Transport = request => {
        if (isCheck(request) && created.length > 0) stop.abort();
        return fake.transport(request);
      };
      const { code, message } = await failure(rekey({}, { signal: stop.signal }, connect({ transport })));
      expect([code, message]).toEqual(['ABORTED', expect.stringMatching(/old shares are still valid$/)]);
      expect(await works(shares)).toBe(true);
    });
  });

  it.each(['shamir', 'transit'] as const)(
    'rekeyCluster verifies no shares at a former leader that has missed the migration from %s',
    async from => {
      const { prepare, rekey, created, elect, works, shares } = site(flavor, from);
      async function* holders() {
        await prepare('node2');
        elect('node2');
        elect('node1');
        yield* created;
      }
      const { code, message } = await failure(rekey({ newShares: holders() }));
      expect([code, message]).toEqual([
        'CLUSTER_MISMATCH',
        expect.stringMatching(/old shares (?:are still valid$|could not be verified)/),
      ]);
      elect('node2');
      expect(await works(shares)).toBe(true);
    },
  );

  it('rekeyCluster refuses if the cluster has reached Shamir and begun to leave it during the prompts', async () => {
    const { prepare, rekey, elect, fake, shares, works, nodeOf } = site(flavor, 'transit');
    async function* prompt() {
      await prepare('node2');
      elect('node2');
      fake.restart('node3', { seal: { type: 'transit' } });
      await unsealNode(nodeOf('node3').vault, shares, { migrate: true });
      yield* shares;
    }
    expect((await failure(rekey({ shares: prompt() }))).code).toBe('CLUSTER_MISMATCH');
    expect(await works(shares)).toBe(true);
  });

  it('the rerun of a finished rekey reports the new shares during a migration', async () => {
    const { prepare, rekey } = site(flavor);
    let stored: ClusterKeys | undefined;
    const save = async (keys: ClusterKeys) => {
      stored = keys;
    };
    const keyStore = { name: 'memory', prepare: async () => {}, load: async () => stored, save };
    await rekey({ keyStore });
    await prepare('node2', stored?.keys);
    expect((await rekey({ keyStore })).valid).toBe('new');
  });

  describe('rekeyCluster replaces the shares', () => {
    it.each(['shamir', 'transit'] as const)('after the step-down of a migration from %s', async from => {
      const { prepare, rekey, elect, works, created } = site(flavor, from);
      await prepare('node2');
      await prepare('node3');
      elect('node2');
      expect((await rekey()).valid).toBe('new');
      elect('node3');
      expect(await works(created)).toBe(true);
    });

    it('during a migration to Shamir', async () => {
      const { prepare, rekey, elect, works, created, shares } = site(flavor, 'transit');
      await prepare('node2');
      expect((await rekey()).valid).toBe('new');
      elect('node2');
      expect([await works(created), await works(shares)]).toEqual([true, false]);
    });

    it('during a migration between two auto-unseals', async () => {
      const { fake, rekey } = site(flavor, 'transit');
      fake.restart('node2', { seal: { type: 'awskms' }, previousSeal: { type: 'transit' } });
      expect((await rekey()).valid).toBe('new');
    });

    it('while a standby is down', async () => {
      const { fake, rekey } = site(flavor);
      fake.kill('node3');
      const { valid, nextSteps } = await rekey();
      expect([valid, nextSteps?.[0]]).toEqual(['new', expect.stringContaining('pending seal migration')]);
    });

    it.each([403, 404, 501])('if sys/seal-status of the standbys responds with %i', async status => {
      const { fake, rekey, connect } = site(flavor);
      const transport: Transport = async request =>
        request.path.endsWith('/seal-status') && request.origin !== fake.node('node1').url
          ? responseOf(status, '{"errors":[]}')
          : await fake.transport(request);
      expect((await rekey({}, {}, connect({ transport }))).valid).toBe('new');
    });

    it('with a token that may only rekey, which is refused during a migration too', async () => {
      const { vault, rekey, prepare, created } = site(flavor);
      const path = flavor === 'vault-2.0' ? 'sys/rekey/*' : 'sys/rotate/root/*';
      const capabilities = '["create", "read", "update", "delete", "sudo"]';
      await vault.write('sys/policies/acl/rekey', {
        policy: `path "${path}" { capabilities = ${capabilities} }`,
      });
      const { client_token } = await vault.auth.token.create({
        policies: ['rekey'],
        no_default_policy: true,
      });
      const limited = vault.withToken(client_token);
      expect((await rekey({}, {}, limited)).valid).toBe('new');
      await prepare('node2', [...created]);
      expect((await failure(rekey({ shares: [...created] }, {}, limited))).code).toBe('CLUSTER_MISMATCH');
    });
  });

  describe('restoreSnapshot during a migration from Shamir', () => {
    it('refuses other shares, and restores once its advice is followed without the KMS', async () => {
      const { snapshot, rekey, prepare, created, vault, fake, nodeOf, shares, elect, works } = site(flavor);
      const file = await snapshot();
      await rekey();
      await prepare('node2', created);
      fake.faults.kms();
      const { code, message } = await failure(restoreSnapshot(vault, file, { force: true }));
      expect([code, message]).toEqual([
        'RESTORE_NOT_APPLIED',
        expect.stringContaining(fake.node('node2').url),
      ]);
      expect(await works(created)).toBe(true);

      fake.restart('node2', { seal: { type: 'shamir' } });
      await unsealNode(nodeOf('node2').vault, created);
      expect((await restoreSnapshot(vault, file, { force: true })).shares?.valid).toBe('snapshot');
      elect('node2');
      expect(await works(shares)).toBe(true);
    });

    it('refuses shares that it cannot compare', async () => {
      const { snapshot, prepare, vault, fake } = site(flavor);
      const file = await snapshot();
      await prepare('node2');
      fake.faults.on({ path: 'sys/storage/raft/snapshot', method: 'GET' }).respond(403);
      expect((await failure(restoreSnapshot(vault, file, { force: true }))).message).toContain('is pending');
    });

    it('refuses "restart", and restores the same shares without it', async () => {
      const { snapshot, prepare, vault, shares, elect, works } = site(flavor);
      const file = await snapshot();
      await prepare('node2');
      const restart = vi.fn();
      expect((await failure(restoreSnapshot(vault, file, { shares, restart }))).message).toContain(
        'is pending',
      );
      expect(restart).not.toHaveBeenCalled();
      expect((await restoreSnapshot(vault, file)).shares?.valid).toBe('same');
      elect('node2');
      expect(await works(shares)).toBe(true);
    });
  });

  it("restoreSnapshot undoes the restore of another seal's snapshot", async () => {
    const { snapshot, vault, works, shares, migrate } = site(flavor);
    const ofShamir = await snapshot();
    await migrate();
    const own = await snapshot();
    await restoreSnapshot(vault, ofShamir, { force: true });
    expect((await failure(vault.sys.sealStatus())).message).toContain('does not match');
    await restoreSnapshot(vault, own, { force: true });
    expect(await works(shares)).toBe(true);
  });

  it('a backup, a root token, a rehearsal and a rotation go on during a migration from Shamir', async () => {
    const { snapshot, prepare, vault, shares, works } = site(flavor);
    await prepare('node2');
    expect((await snapshot()).length).toBeGreaterThan(0);
    expect(await withRootToken(vault, shares, async () => 'done')).toBe('done');
    expect(await works(shares)).toBe(true);
    await rotateKeyring(vault);
    expect((await vault.sys.keyStatus()).term).toBe(2);
  });

  describe('migrateSeal after a standby has missed a rekey', () => {
    async function missed(id: string, plan?: Partial<RekeyPlan>) {
      const made = site(flavor);
      made.fake.kill(id);
      await made.rekey(plan);
      return made;
    }

    /** Lets this node win the election that follows the step-down. */
    const electing =
      ({ fake }: ReturnType<typeof site>, id: string): Transport =>
      async request => {
        if (!request.path.endsWith('/step-down') || fake.leader()?.id !== 'node1')
          return await fake.transport(request);
        fake.elect(id);
        return responseOf(204, '');
      };

    it('warns against the previous shares, and succeeds once its advice is followed', async () => {
      const { migrate, created, fake, nodeOf, shares, works } = await missed('node2');
      const { code, message } = await failure(migrate({ shares: created }));
      expect([code, message]).toEqual(['SHARES_REJECTED', expect.stringContaining('without the new seal')]);
      fake.restart('node2', { seal: { type: 'shamir' } });
      await unsealNode(nodeOf('node2').vault, shares);
      await migrate({ shares: created });
      expect(await works(created)).toBe(true);
    });

    it.each(['node2', 'node3'])('restarts it if it was unsealed by hand, and %s is elected', async id => {
      const made = await missed('node2');
      await made.prepare('node2');
      await made.migrate({ shares: made.created }, {}, electing(made, id));
      expect([await made.works(made.created), await made.works(made.shares)]).toEqual([true, false]);
    });

    it.each(['an array', 'an iterable'])('restarts it twice if both sets are given as %s', async kind => {
      // The rehearsal reads only as many shares of an iterable as the cluster has, and so finds no wrong one.
      const made = await missed('node2', { secret_shares: 2 });
      const both = [...made.created, ...made.shares];
      async function* iterate() {
        yield* both;
      }
      await made.migrate({ shares: kind === 'an array' ? both : iterate() }, {}, electing(made, 'node2'));
      expect(made.restarts.slice(0, 3)).toEqual(['node2', 'node2', 'node3']);
      expect([await made.works(made.created), await made.works(made.shares)]).toEqual([true, false]);
    });

    it('does not unseal it with a plan that has only the previous shares', async () => {
      const { migrate, configure, fake, nodeOf } = await missed('node2');
      configure('node2');
      expect((await failure(migrate())).code).toBe('SHARES_REJECTED');
      expect([fake.leader()?.id, (await nodeOf('node2').vault.sys.sealStatus()).sealed]).toEqual([
        'node1',
        true,
      ]);
    });

    /** The node is elected between its two restarts. */
    async function electedEarly(transportOf?: (made: ReturnType<typeof site>) => Transport) {
      const made = await missed('node2');
      let hasElected = false;
      const onProgress = ({ step }: { step: string }): void => {
        if (step !== 'unsealed' || hasElected) return;
        hasElected = true;
        made.fake.clock.advance('10s');
        made.elect('node2');
      };
      const shares = [...made.created, ...made.shares];
      return { ...made, run: made.migrate({ shares }, { onProgress }, transportOf?.(made)) };
    }

    it('throws and names the valid shares if an election has changed the keys all the same', async () => {
      const { run, works, shares, migrate, created } = await electedEarly();
      const { code, message } = await failure(run);
      expect(code).toBe('SHARES_REJECTED');
      expect(message).toContain('are now shares[3], shares[4], shares[5].');
      expect(message).not.toContain('unfinished');
      expect(await works(shares)).toBe(true);
      expect((await failure(migrate({ shares: created }))).message).toContain('the shares from before that');
    });

    it('throws if it is elected before its restart', async () => {
      const { prepare, migrate, created, elect, works, shares } = await missed('node2');
      await prepare('node2');
      const onProgress = ({ step }: { step: string }) => step === 'shares-proven' && elect('node2');
      const { message } = await failure(migrate({ shares: created }, { onProgress }));
      expect(message).toMatch(/no longer work.*the shares from before that are valid again/);
      expect(await works(shares)).toBe(true);
    });

    it('leaves a key that works again once it is split with the threshold of that rekey', async () => {
      const { prepare, elect, vault, shares } = await missed('node2', {
        secret_shares: 5,
        secret_threshold: 4,
      });
      await prepare('node2');
      elect('node2');
      await expect(rehearseShares(vault, shares)).rejects.toThrow();
      const again = split(combineAll(shares.map(parseShare)), { shares: 5, threshold: 4 });
      expect(
        (
          await rehearseShares(
            vault,
            again.map(share => formatShare(share, 'hex')),
          )
        ).proven,
      ).toHaveLength(5);
    });

    it('throws if "restart" skips it, and it is elected', async () => {
      const made = await missed('node2');
      await made.prepare('node2');
      const restart = ({ id }: { id: string }) => void (id === 'node2' || made.configure(id));
      const run = made.migrate({ shares: made.created, restart }, {}, electing(made, 'node2'));
      expect((await failure(run)).message).toContain('no longer work');
    });

    it('throws if it is elected during the rollback', async () => {
      const { prepare, migrate, created, elect, shares, fake } = await missed('node2');
      await prepare('node2');
      const onProgress = ({ step }: { step: string }) => step === 'shares-proven' && elect('node2');
      const restart: SealMigrationPlan['restart'] = ({ id }, { keepPreviousSeal }) =>
        fake.restart(id, {
          seal: { type: 'shamir' },
          previousSeal: keepPreviousSeal ? { type: 'transit' } : undefined,
        });
      const plan = { from: 'transit', to: 'shamir', shares: [...created, ...shares], restart };
      expect((await failure(migrate(plan, { onProgress }))).message).toContain('are now shares[3],');
    });

    it('says in its next steps that the token may not verify the recovery keys', async () => {
      const { run } = await electedEarly(
        ({ fake }) =>
          async request =>
            /recovery/.test(request.path)
              ? responseOf(403, '{"errors":["permission denied"]}')
              : await fake.transport(request),
      );
      expect((await run).nextSteps?.[0]).toMatch(/^Verify the shares with rehearseShares/);
    });
  });

  describe('migrateSeal with the current key on every node', () => {
    it.each([
      ['is healthy', () => {}],
      ['is down', ({ fake }: ReturnType<typeof site>) => fake.kill('node2')],
    ])('restarts a standby that %s once before the step-down', async (_, change) => {
      const made = site(flavor);
      change(made);
      await made.migrate();
      expect(made.restarts.slice(0, 3)).toEqual(['node2', 'node3', 'node1']);
    });

    it('restarts each standby once before the step-down if the shares are an iterable', async () => {
      const { migrate, shares, restarts } = site(flavor);
      async function* prompt() {
        yield* shares;
      }
      await migrate({ shares: prompt() });
      expect(restarts.slice(0, 3)).toEqual(['node2', 'node3', 'node1']);
    });

    it('restarts each standby once before the step-down if "restart" unseals it too', async () => {
      const { migrate, prepare, configure, fake } = site(flavor);
      const ids: string[] = [];
      const restart = ({ id }: { id: string }) => {
        ids.push(id);
        return fake.leader()?.id === 'node1' ? prepare(id) : configure(id);
      };
      await migrate({ restart });
      expect(ids.slice(0, 3)).toEqual(['node2', 'node3', 'node1']);
    });

    it('unseals two standbys first, without which the leader is about to lose its quorum', async () => {
      const { configure, migrate } = site(flavor);
      configure('node2');
      configure('node3');
      const steps: string[] = [];
      await migrate({}, { onProgress: ({ step }: { step: string }) => steps.push(step) });
      expect(steps.slice(0, 4)).toEqual(['checking', 'unsealed', 'unsealed', 'shares-proven']);
    });

    it('only unseals a standby that an earlier run has restarted', async () => {
      const { configure, migrate, restarts } = site(flavor);
      configure('node2');
      await migrate();
      expect(restarts.slice(0, 2)).toEqual(['node3', 'node1']);
    });

    it('resolves if a standby is elected before its restart', async () => {
      const { prepare, migrate, elect, works, shares } = site(flavor);
      await prepare('node2');
      const onProgress = ({ step }: { step: string }) => step === 'shares-proven' && elect('node2');
      expect((await migrate({}, { onProgress })).wrongShares).toEqual([]);
      expect(await works(shares)).toBe(true);
    });

    it('resolves if "restart" skips a node that has its configuration already', async () => {
      const { prepare, migrate, configure, works, shares } = site(flavor);
      await prepare('node2');
      await migrate({ restart: ({ id }) => void (id === 'node2' || configure(id)) });
      expect(await works(shares)).toBe(true);
    });
  });
});

it('restoreSnapshot refuses if a migration begins while holders enter shares for the audit check', async () => {
  const device = (file_path: string) => ({ audit: [{ type: 'file', path: 'file', options: { file_path } }] });
  const other = site('openbao-2.7', 'shamir', { seed: 2, ...device('/logs/audit.log') });
  const { prepare, vault } = site('openbao-2.7', 'shamir', device('/logs/audit.log'));
  async function* prompt() {
    await prepare('node2');
    yield* other.shares;
  }
  const restoring = restoreSnapshot(vault, await other.snapshot(), { force: true, shares: prompt() });
  expect((await failure(restoring)).message).toContain('is pending');
});
