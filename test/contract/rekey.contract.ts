import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { CeremonyEvent } from '../../src/seal/ceremony-event.ts';
import { readKeyAges } from '../../src/seal/read-key-ages.ts';
import { rekeyCluster } from '../../src/seal/rekey/rekey-cluster.ts';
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

  it('replaces 5 shares by 7, which open a node that restarts', async () => {
    const store = memoryStore();
    const events: CeremonyEvent[] = [];
    const plan = { shares, secret_shares: 7, secret_threshold: 4, keyStore: store };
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

  it('leaves running standbys with the old threshold, and unsealNode says what to do with one that is sealed', async () => {
    const node = (await subject.standbys())[0] as SubjectNode;
    const { t: counted } = await subject.at(node).sys.sealStatus();
    const store = memoryStore();
    const plan = { shares, secret_shares: 7, secret_threshold: counted + 1, keyStore: store };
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

  it('says so when it is run again after it was done, and keeps the date', async () => {
    const store = memoryStore();
    const plan = { ...scheme, shares, keyStore: store, datePolicy: 'key-shares' };
    expect((await readKeyAges(root, plan)).shares.madeAt).toBeUndefined();
    const sinceMs = subject.clock.nowMs();
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    const ages = await readKeyAges(root, plan);
    expect(ages.shares.madeAt?.getTime()).toBeGreaterThanOrEqual(sinceMs);
    expect(ages.encryptionKey.term).toBe(1);
    expect(ages.rootTokens).toEqual([]);
    expect((await rekeyCluster(root, plan)).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    expect(await proven()).toBe(5);
    const error = await failure(rekeyCluster(root, { ...plan, shares }));
    expect(error.message).toMatch(/^keyStore: memory has the current shares; use an empty key store/);
  });

  it('finds out what is valid when only the holders can read the new shares', async () => {
    const store = envelopeStore();
    const old = shares;
    const plan = { ...scheme, keyStore: store };
    expect((await rekeyCluster(root, { ...plan, shares: old })).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    const unclear = await failure(rekeyCluster(root, { ...plan, shares: old.slice(0, 3) }));
    expect(unclear.message).toMatch(/memory is not empty.* pass them as "newShares"/);
    // Shares that fail prove nothing about the store, whichever of the two they are given as.
    for (const newShares of [undefined, old])
      expect((await failure(rekeyCluster(root, { ...plan, shares: old, newShares }))).code).toBe(
        'NOT_CONVERGED',
      );
    expect((await rekeyCluster(root, { ...plan, shares: old, newShares: shares })).valid).toBe('new');
    const events: string[] = [];
    const ask = async function* (who: string, answers: readonly string[]): AsyncGenerator<string> {
      events.push(`${who} asked`);
      try {
        yield* answers;
      } finally {
        events.push(`${who} closed`);
      }
    };
    const asking = { ...plan, shares: ask('old', old), newShares: ask('new', shares) };
    expect((await rekeyCluster(root, asking)).valid).toBe('new');
    expect(events).toEqual(['new asked', 'new closed', 'old asked', 'old closed']);

    store.keys = { keys: old };
    expect((await rekeyCluster(root, { ...plan, shares })).valid).toBe('old');
    expect((await rekeyCluster(root, { ...plan, shares, newShares: old })).valid).toBe('old');
    expect(await proven()).toBe(5);
  });

  it('changes nothing when the new shares cannot be stored', async () => {
    for (const fails of ['before', 'after'] as const) {
      const store = Object.assign(memoryStore(), { fails });
      const error = await failure(rekeyCluster(root, { ...scheme, shares, keyStore: store }));
      expect(error.code).toBe('KEYS_NOT_HANDED_OVER');
      expect(await proven()).toBe(5);
      if (fails === 'after')
        expect((await rekeyCluster(root, { ...scheme, shares, keyStore: store })).valid).toBe('old');
    }
  });

  it('finishes, when it is run again, what waits for its verification', async () => {
    const store = memoryStore();
    const { api } = await leaderApi();
    const { nonce = '' } = await api.start({ ...scheme, require_verification: true });
    for (const key of shares.slice(0, 3)) {
      const update = await api.update({ key, nonce });
      if (update.complete) await store.save({ keys: update.keys, keys_base64: update.keys_base64 });
    }
    expect((await rekeyCluster(root, { ...scheme, shares, keyStore: store })).valid).toBe('new');
    shares = store.keys?.keys ?? [];
    expect(await proven()).toBe(5);
  });

  it('waits for all holders to read their new share back, and keeps the old ones when one cannot', async () => {
    const made: string[] = [];
    const onKeys = ({ keys = [] }: { readonly keys?: readonly string[] }): void => void made.push(...keys);
    // Both may ask at the same terminal.
    let isAsking = false;
    const ask = async function* (answers: () => readonly string[]): AsyncGenerator<string> {
      expect(isAsking).toBe(false);
      isAsking = true;
      try {
        yield* answers();
      } finally {
        isAsking = false;
      }
    };
    const plan = { ...scheme, shares: ask(() => shares), onKeys, newShares: ask(() => made.slice(0, 4)) };
    const error = await failure(rekeyCluster(root, plan));
    expect(error.message).toBe('newShares: 4 of 5 were read back; the old shares are still valid');
    expect(await proven()).toBe(5);
  });

  it('refuses a plan that loses keys before anything is sent', async () => {
    const store = memoryStore();
    const refused = async (plan: Partial<Parameters<typeof rekeyCluster>[1]>): Promise<string> =>
      (await failure(rekeyCluster(root, { ...scheme, shares, ...plan }))).message;
    expect(await refused({})).toMatch(/^keyStore: is missing/);
    expect(await refused({ keyStore: store, secret_shares: 1, secret_threshold: 1 })).toMatch(
      /^secret_threshold: is 1 of 1/,
    );
    expect(await refused({ keyStore: store, secret_threshold: 6 })).toMatch(
      /^secret_threshold: 6 is more than/,
    );
    expect(await refused({ keyStore: store, pgp_keys: ['AAAA'] })).toMatch(/^pgp_keys/);
  });

  it('changes the encryption key without touching the shares', async () => {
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

    it('hands out what only the holders can read, and is done when they have read it', {
      timeout: 60_000, // gpg makes keys
    }, async () => {
      const names = ['anna', 'ben', 'carla'];
      const keys: string[] = [];
      for (const name of names) {
        const made = await gpg.makeKey(`${name}@example.org`, 'ed25519', { algorithm: 'cv25519' });
        keys.push(made.publicKey);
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
      const plan = { secret_shares: 3, secret_threshold: 2, pgp_keys: keys, shares, keyStore: store };
      expect((await rekeyCluster(root, { ...plan, newShares: holders() })).valid).toBe('new');
      shares = read;
      expect(await proven()).toBe(3);
    });
  });
});
