import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { rekeyCluster } from '../../src/lifecycle/index.ts';
import type { CeremonyEvent } from '../../src/seal/ceremony-event.ts';
import { readKeyAges } from '../../src/seal/read-key-ages.ts';
import { rotateKeyring } from '../../src/seal/rotate-keyring.ts';
import { rehearseShares } from '../../src/seal/shares/rehearse-shares.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import { sysKeys } from '../../src/sys/sys-keys.ts';
import { envelopeStore, memoryStore } from '../unit/seal/memory-store.ts';
import { Gpg, skipWithoutGpg } from '../unit/testing/pgp/gpg.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

describe('rekeyCluster', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  /** The shares that are valid now. */
  let shares: readonly string[];
  beforeAll(async () => {
    subject = await startReady({ nodes: 3, shares: 5, threshold: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    shares = subject.unsealKeys;
  });
  afterAll(async () => await subject.stop());

  const scheme = { secret_shares: 5, secret_threshold: 3 };
  const proven = async (): Promise<number> => (await rehearseShares(root, shares)).proven.length;

  it('replaces 5 shares with 7, which unseal a restarted node', async () => {
    const store = memoryStore();
    const events: CeremonyEvent[] = [];
    const plan = { backup: false as const, shares, secret_shares: 7, secret_threshold: 4, keyStore: store };
    const report = await rekeyCluster(root, plan, { onEvent: event => events.push(event) });
    expect(report.valid).toBe('new');
    expect(store.keys?.keys).toHaveLength(7);
    expect(events.flatMap(event => (event.type === 'step' ? [event.step] : []))).toEqual([
      'new-shares-stored',
      'new-shares-valid',
    ]);
    const old = shares;
    shares = store.keys?.keys ?? [];
    expect(await proven()).toBe(7);

    const node = (await subject.standbys())[0] as SubjectNode;
    await node.kill();
    await node.start();
    const at = root.withNode(node.address);
    await subject.eventually('it is back', async () => (await at.sys.sealStatus()).initialized);
    expect((await failure(unsealNode(at, old))).code).toBe('SHARES_REJECTED');
    expect((await unsealNode(at, shares)).sealed).toBe(false);
  });

  it('raises the threshold, after which unsealNode advises restarting a sealed standby that still expects the old threshold', async () => {
    const node = (await subject.standbys())[0] as SubjectNode;
    const { t: counted } = await subject.at(node).sys.sealStatus();
    const store = memoryStore();
    const plan = {
      backup: false as const,
      shares,
      secret_shares: 7,
      secret_threshold: counted + 1,
      keyStore: store,
    };
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    const at = root.withNode(node.address);
    if (fact('sealOnStandby') !== 'seals itself') {
      expect((await failure(at.sys.seal())).message).toBe(fact('sealOnStandby'));
      return;
    }
    await at.sys.seal();
    const error = await failure(unsealNode(at, shares));
    expect(error.message).toContain(
      `belong together with a threshold of ${counted + 1}, and the node counts to ${counted}`,
    );
    expect(error.message).toContain('restart its process');
    await node.kill();
    await node.start();
    await subject.eventually('it is back', async () => (await at.sys.sealStatus()).initialized);
    expect((await unsealNode(at, shares)).sealed).toBe(false);
  });

  it('records the rekey date for readKeyAges, and reports the new shares as valid on a rerun', async () => {
    const store = memoryStore();
    const datePolicy = 'key-shares';
    const plan = { backup: false as const, ...scheme, shares, keyStore: store, datePolicy };
    expect((await readKeyAges(root, { datePolicy })).shares.madeAt).toBeUndefined();
    const sinceMs = subject.clock.nowMs();
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    const ages = await readKeyAges(root, { datePolicy });
    expect(ages.shares.madeAt?.getTime()).toBeGreaterThanOrEqual(sinceMs);
    expect(ages.encryptionKey.term).toBe(1);
    expect(ages.rootTokens).toEqual([]);
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    expect(await proven()).toBe(5);
    const error = await failure(rekeyCluster(root, { ...plan, shares }));
    expect(error.message).toMatch(/^keyStore: memory has the current shares; use an empty key store/);
  });

  it('reports on a rerun whether the encrypted shares in the key store are valid, given their plaintext in newShares', async () => {
    const store = envelopeStore();
    const old = shares;
    const plan = { backup: false as const, ...scheme, keyStore: store };
    expect((await rekeyCluster(root, { ...plan, shares: old })).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    const unclear = await failure(rekeyCluster(root, { ...plan, shares: old.slice(0, 3) }));
    expect(unclear.message).toMatch(/memory is not empty.* pass them as "newShares"/);
    // Rejected shares prove nothing about the store, whether they are passed as `shares` or as `newShares`.
    for (const newShares of [undefined, old])
      expect((await failure(rekeyCluster(root, { ...plan, shares: old, newShares }))).code).toBe(
        'NOT_CONVERGED',
      );
    expect((await rekeyCluster(root, { ...plan, shares: old, newShares: shares })).valid).toBe('new');
    const events: string[] = [];
    const prompt = async function* (who: string, entries: readonly string[]): AsyncGenerator<string> {
      events.push(`${who} prompted`);
      try {
        yield* entries;
      } finally {
        events.push(`${who} closed`);
      }
    };
    const prompting = { ...plan, shares: prompt('old', old), newShares: prompt('new', shares) };
    expect((await rekeyCluster(root, prompting)).valid).toBe('new');
    expect(events).toEqual(['new prompted', 'new closed', 'old prompted', 'old closed']);

    store.keys = { keys: old };
    expect((await rekeyCluster(root, { ...plan, shares })).valid).toBe('old');
    expect((await rekeyCluster(root, { ...plan, shares, newShares: old })).valid).toBe('old');
    expect(await proven()).toBe(5);
  });

  it('changes nothing when the new shares cannot be stored', async () => {
    for (const fails of ['before', 'after'] as const) {
      const store = Object.assign(memoryStore(), { fails });
      const error = await failure(rekeyCluster(root, { backup: false, ...scheme, shares, keyStore: store }));
      expect(error.code).toBe('KEYS_NOT_HANDED_OVER');
      expect(await proven()).toBe(5);
      if (fails === 'after')
        expect((await rekeyCluster(root, { backup: false, ...scheme, shares, keyStore: store })).valid).toBe(
          'old',
        );
    }
  });

  it('completes an interrupted rekey that is waiting for verification, using the shares in the key store', async () => {
    const store = memoryStore();
    const { api } = await leaderApi();
    const { nonce = '' } = await api.start({ ...scheme, require_verification: true });
    for (const key of shares.slice(0, 3)) {
      const update = await api.update({ key, nonce });
      if (update.complete) await store.save({ keys: update.keys, keys_base64: update.keys_base64 });
    }
    expect((await rekeyCluster(root, { backup: false, ...scheme, shares, keyStore: store })).valid).toBe(
      'new',
    );
    shares = store.keys?.keys ?? [];
    expect(await proven()).toBe(5);
  });

  it('fails and keeps the old shares valid unless the holders enter every new share for verification', async () => {
    const created: string[] = [];
    const onKeys = ({ keys = [] }: { readonly keys?: readonly string[] }): void => void created.push(...keys);
    // Both iterators may prompt at the same terminal, so they must not overlap.
    let isPrompting = false;
    const prompt = async function* (entries: () => readonly string[]): AsyncGenerator<string> {
      expect(isPrompting).toBe(false);
      isPrompting = true;
      try {
        yield* entries();
      } finally {
        isPrompting = false;
      }
    };
    const plan = {
      backup: false as const,
      ...scheme,
      shares: prompt(() => shares),
      onKeys,
      newShares: prompt(() => created.slice(0, 4)),
    };
    const error = await failure(rekeyCluster(root, plan));
    expect(error.message).toBe('newShares: 4 of 5 were read back; the old shares are still valid');
    expect(await proven()).toBe(5);
  });

  it('rejects a plan with no key store, a single share, a threshold above the share count, or invalid pgp_keys', async () => {
    const store = memoryStore();
    const messageFor = async (plan: Partial<Parameters<typeof rekeyCluster>[1]>): Promise<string> =>
      (await failure(rekeyCluster(root, { backup: false, ...scheme, shares, ...plan }))).message;
    expect(await messageFor({})).toMatch(/^keyStore: is missing/);
    expect(await messageFor({ keyStore: store, secret_shares: 1, secret_threshold: 1 })).toMatch(
      /^secret_threshold: is 1 of 1/,
    );
    expect(await messageFor({ keyStore: store, secret_threshold: 6 })).toMatch(
      /^secret_threshold: 6 is more than/,
    );
    expect(await messageFor({ keyStore: store, pgp_keys: ['AAAA'] })).toMatch(/^pgp_keys/);
  });

  it('is not needed after rotateKeyring, which rotates the encryption key and keeps the shares valid', async () => {
    const before = await root.sys.keyStatus();
    expect((await rotateKeyring(root)).term).toBe(before.term + 1);
    expect(await proven()).toBe(5);
  });

  async function leaderApi() {
    const sys = sysKeys(root.withNode((await subject.active()).address));
    const offered = await sys.rotate.root.status().catch(() => undefined);
    return { api: offered === undefined ? sys.rekey : sys.rotate.root };
  }

  describe('with PGP keys', () => {
    skipWithoutGpg();
    let gpg: Gpg;
    beforeAll(() => {
      gpg = new Gpg();
    });
    afterAll(async () => await gpg.stop());

    it('stores encrypted shares, and completes when newShares yields the shares that the holders have decrypted', {
      timeout: 60_000, // gpg generates keys.
    }, async () => {
      const names = ['anna', 'ben', 'carla'];
      const keys: string[] = [];
      for (const name of names) {
        const created = await gpg.makeKey(`${name}@example.org`, 'ed25519', { algorithm: 'cv25519' });
        keys.push(created.publicKey);
      }
      const store = memoryStore();
      const read: string[] = [];
      const holders = async function* () {
        for (const [index, message] of (store.keys?.keys ?? []).entries()) {
          const share = await gpg.decrypt(Buffer.from(message, 'hex'));
          read.push(share);
          yield { holder: names[index] ?? '', share };
        }
      };
      const plan = {
        backup: false as const,
        secret_shares: 3,
        secret_threshold: 2,
        pgp_keys: keys,
        shares,
        keyStore: store,
      };
      expect((await rekeyCluster(root, { ...plan, newShares: holders() })).valid).toBe('new');
      shares = read;
      expect(await proven()).toBe(3);
    });
  });
});
