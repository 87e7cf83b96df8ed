/** Until its first rekey, a cluster that Vault 1.2 or earlier initialized has shares of the root key itself. */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { openSnapshot, rekeyCluster, restoreSnapshot } from '../../src/lifecycle/index.ts';
import { split } from '../../src/shamir/index.ts';
import { mistyped } from '../support/wrong-share.ts';
import { editSnapshot } from '../unit/lifecycle/snapshot-reader/edit-snapshot.ts';
import { snapshotOf } from '../unit/lifecycle/snapshot-reader/random-tree.ts';
import { memoryStore } from '../unit/seal/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { type SubjectNode, target } from './target.ts';

const isVault = target().line.startsWith('vault');
const sharesOf = (key: Uint8Array): string[] =>
  split(key, { shares: 3, threshold: 2 }).map(share => Buffer.from(share).toString('hex'));
const otherShares = sharesOf(new Uint8Array(32).fill(7));

let old: { readonly snapshot: Uint8Array; readonly shares: string[]; readonly rootToken: string };
/** A snapshot with today's layout that has lost the record of its root key. */
let damaged: { readonly snapshot: Uint8Array; readonly shares: readonly string[] };

beforeAll(async () => {
  const subject = await startReady({ shares: 1, threshold: 1 });
  const { root, rootToken, unsealKeys } = subject;
  await root.sys.mounts.enable('app', { type: 'kv' });
  await root.kv1('app').write('a', { state: 'backed up' });
  const editor = await editSnapshot(await snapshotOf(root), Buffer.from(unsealKeys[0] as string, 'hex'));
  await subject.stop();
  editor.records.delete('core/hsm/barrier-unseal-keys');
  damaged = { snapshot: await editor.pack(), shares: unsealKeys };
  editor.records.delete('core/shamir-kek');
  const config = { type: 'shamir', secret_shares: 3, secret_threshold: 2, stored_shares: 0 };
  editor.records.set('core/seal-config', Buffer.from(JSON.stringify(config)));
  old = { snapshot: await editor.pack(editor.rootKey), shares: sharesOf(editor.rootKey), rootToken };
});

describe('openSnapshot', () => {
  it('opens a snapshot with shares of the root key, and names a mistyped share', async () => {
    const [first = '', ...others] = old.shares;
    await using backup = await openSnapshot(old.snapshot, { shares: [mistyped(first), ...others] });
    expect((await backup.secrets('app').get('a')).data).toEqual({ state: 'backed up' });
    expect(await backup.prove()).toMatchObject({
      ok: true,
      nextSteps: [expect.stringContaining('not a share')],
    });
  });

  it('rejects other shares for that snapshot', async () => {
    expect((await failure(openSnapshot(old.snapshot, { shares: otherShares }))).code).toBe('SHARES_REJECTED');
  });

  it('does not blame the shares for a newer snapshot that lacks the record of its root key', async () => {
    const error = await failure(openSnapshot(damaged.snapshot, { shares: damaged.shares }));
    expect(error.code).toBe('UNSUPPORTED_BY_SERVER');
  });
});

describe('restoreSnapshot, for a snapshot with shares of the root key,', () => {
  interface NewServer {
    readonly subject: ReadySubject;
    readonly uploads: readonly string[];
    readonly restart: () => Promise<void>;
    connect(token: string): VaultClient;
  }

  async function newServer(): Promise<NewServer> {
    const subject = await startReady({ timing: 'restore' });
    // The server does not respond while it restores, so the fake's time has to pass during a request too.
    const ticker = setInterval(() => subject.fake?.clock.advance(100), 1);
    onTestFinished(async () => {
      clearInterval(ticker);
      await subject.stop();
    });
    const node = subject.nodes[0] as SubjectNode;
    const uploads: string[] = [];
    return {
      subject,
      uploads,
      async restart() {
        await node.kill();
        await node.start();
      },
      connect: token =>
        subject.connect({
          token,
          clock: subject.clock,
          transport(request) {
            if (request.method !== 'GET' && request.path.includes('/snapshot')) uploads.push(request.path);
            return subject.transport(request);
          },
        }),
    };
  }

  it.runIf(isVault)('restores a new server, and rolls it back before and after its first rekey', async () => {
    const { subject, uploads, restart, connect } = await newServer();
    const options = { shares: old.shares, restart, allowDowntime: true };
    const forced = { ...options, force: true };
    const wrong = restoreSnapshot(connect(subject.rootToken), old.snapshot, {
      ...forced,
      shares: otherShares,
    });
    expect((await failure(wrong)).code).toBe('SHARES_REJECTED');
    expect(uploads).toEqual([]);

    const vault = connect(old.rootToken);
    const expectRestored = async ({ state }: { readonly state: string }): Promise<void> => {
      expect(state).toBe('applied');
      expect(await vault.kv1('app').read('a')).toEqual({ state: 'backed up' });
    };
    await expectRestored(await restoreSnapshot(connect(subject.rootToken), old.snapshot, forced));

    const backup = await snapshotOf(vault);
    await vault.kv1('app').write('a', { state: 'damaged' });
    await expectRestored(await restoreSnapshot(vault, backup, { ...options, rejectOtherCluster: true }));

    await rekeyCluster(vault, {
      backup: false,
      shares: old.shares,
      secret_shares: 3,
      secret_threshold: 2,
      keyStore: memoryStore(),
    });
    await vault.kv1('app').write('a', { state: 'damaged' });
    await expectRestored(await restoreSnapshot(vault, backup, forced));
    await restart();
    for (const key of old.shares.slice(1)) await vault.sys.unseal({ key });
    expect((await vault.sys.sealStatus()).sealed).toBe(false);
  });

  it.runIf(!isVault).for(['with', 'without'])(
    'refuses it on OpenBao before the upload, %s "restart", and advises a rekey on Vault',
    async mode => {
      const { subject, uploads, restart, connect } = await newServer();
      const options = {
        force: true,
        ...(mode === 'with' && { shares: old.shares, restart, allowDowntime: true }),
      };
      const error = await failure(restoreSnapshot(connect(subject.rootToken), old.snapshot, options));
      expect(error).toMatchObject({
        code: 'RESTORE_NOT_APPLIED',
        message: expect.stringMatching(/rekey.* on Vault/i),
      });
      expect(uploads).toEqual([]);
      await restart();
      await subject.unseal(subject.nodes[0] as SubjectNode);
    },
  );

  it.runIf(!isVault)(
    'has reason to refuse, because OpenBao stays sealed after an unchecked upload',
    async () => {
      const { subject, restart } = await newServer();
      await subject.root.raft.restore(old.snapshot, { force: true });
      await subject.eventually('it seals itself', async () => (await subject.vault.sys.sealStatus()).sealed);
      await restart();
      const [first = '', second = ''] = old.shares;
      await subject.vault.sys.unseal({ key: first });
      await expect(subject.vault.sys.unseal({ key: second })).rejects.toThrow('invalid key size 0');
      expect((await subject.vault.sys.sealStatus()).sealed).toBe(true);
    },
  );
});
